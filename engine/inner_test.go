package engine

import (
	"fmt"
	"strings"
	"testing"

	"github.com/apache/arrow-go/v18/arrow/array"

	"github.com/eau2db/eau2/engine/internal/goapi/frame"
	"github.com/eau2db/eau2/engine/internal/sql"
)

func FuzzFoldRequest(f *testing.F) {
	q := foldRequest{program: "p", name: "words", arg: []byte("arg"), fragment: []byte("plan")}
	f.Add(q.bytes())
	f.Add([]byte{0})
	f.Fuzz(func(t *testing.T, b []byte) {
		q, err := cutFold(b)
		if err != nil {
			return
		}
		again, err := cutFold(q.bytes())
		if err != nil || fmt.Sprint(again) != fmt.Sprint(q) {
			t.Errorf("%v becomes %v, %v", q, again, err)
		}
	})
}

// FoldBlock is how many bytes of a result go in a block, for tests.
const FoldBlock = foldBlock

func TestPairsThatDoNotMatchAreNoMap(t *testing.T) {
	b, err := encodePairs(map[string]int{"a": 1, "b": 2})
	if err != nil {
		t.Fatal(err)
	}
	if m, err := decodePairs[string, int](b); err != nil || len(m) != 2 || m["b"] != 2 {
		t.Errorf("%v, %v", m, err)
	}
	for _, bad := range [][]byte{nil, b[:len(b)-1], []byte("garbage")} {
		if m, err := decodePairs[string, int](bad); err == nil {
			t.Errorf("%q is %v", bad, m)
		}
	}
	short, err := encodeValue(pairs[string, int]{Keys: []string{"a"}})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := decodePairs[string, int](short); err == nil || !strings.Contains(err.Error(), "1 keys and 0 values") {
		t.Errorf("error is %v", err)
	}
}

// SetRecordText sets how many bytes the strings of a record may have.
func SetRecordText(r array.RecordReader, text int) { r.(*arrowReader).text = text }

// Broken returns a pipeline that panics when it is bound.
func Broken(e *Engine) *DataFrame {
	return &DataFrame{last: frame.GoRows(e, "Broken", func() (*sql.GoRows, error) { panic("broken") })}
}
