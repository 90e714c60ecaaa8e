package sor

import (
	"context"
	"encoding/json"
	"io"
	"reflect"
	"strings"
	"testing"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/files/readoptions"
)

func TestAllFieldsOfATallyAreSent(t *testing.T) {
	const others = 2 // shapes and causes
	if sent, all := len(new(tally).fields())+others, reflect.TypeFor[tally]().NumField(); sent != all {
		t.Errorf("%d of %d fields are sent", sent, all)
	}
}

func FuzzDealtParts(f *testing.F) {
	schema := &Schema{Fields: []column.Field{{Name: "a", Type: column.Int}}, Typed: []bool{true}}
	good, _ := json.Marshal(setup{Schema: schema, MaxRow: 100})
	counts, _ := (&tally{mismatches: []int64{0}, plain: []bool{true}}).encode()
	f.Add(good, "<1>\n<x\n", counts)
	f.Add(good, "<1>", []byte(`{"Fields":[null]}`))
	f.Add([]byte("{}"), "", []byte("{}"))
	f.Fuzz(func(t *testing.T, setup []byte, text string, counts []byte) {
		if decoded, err := decodeTally(counts, schema.report()); err == nil {
			_ = (&runningTotal{report: schema.report()}).add(decoded)
		}
		var o Options
		o.SQL.Hooks.Hand = &readoptions.Hand{Setup: setup, Parsed: func(int, int, []byte) error { return io.ErrClosedPipe }}
		o.SQL.Hooks.Hand.Next = func(_ context.Context, allocate func(int) ([]byte, error)) (readoptions.Part, error) {
			b, err := allocate(len(text))
			return readoptions.Part{Size: int64(len(text)), Len: copy(b, text)}, err
		}
		_, _, _ = FromSource("text", strings.NewReader("")).Read(t.Context(), o, func(Chunk) error { return nil })
	})
}
