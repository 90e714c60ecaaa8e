package codec

import (
	"encoding/binary"
	"math"
	"reflect"
	"testing"
)

// written has a value of each kind. readAll reads them.
func written() []byte {
	b := AppendFlag(AppendFlag(AppendText(nil, "text"), true), false)
	b = binary.AppendUvarint(binary.AppendVarint(b, math.MinInt64), math.MaxUint64)
	b = binary.AppendUvarint(binary.AppendUvarint(b, 7), math.MaxInt64)
	return append(binary.LittleEndian.AppendUint64(b, 1<<63), 'b')
}

func readAll(r *Reader) []any {
	return []any{r.Text(), r.Flag(), r.Flag(), r.Varint(), r.Uvarint(), r.Count(7), r.Size(), r.Uint64(), r.Byte()}
}

func TestValuesAreReadAsWritten(t *testing.T) {
	r := &Reader{B: written()}
	want := []any{"text", true, false, int64(math.MinInt64), uint64(math.MaxUint64), 7, int64(math.MaxInt64), uint64(1 << 63), byte('b')}
	if got := readAll(r); r.End() != nil || !reflect.DeepEqual(got, want) {
		t.Fatalf("got %v, %v", got, r.Err)
	}
}

func TestNothingIsReadAfterAnError(t *testing.T) {
	for n := range written() {
		r := &Reader{B: written()[:n]}
		readAll(r)
		if r.Err == nil || len(r.B) > 0 {
			t.Errorf("%d bytes: %v, %d are left", n, r.Err, len(r.B))
		}
	}
	for name, read := range map[string]func(r *Reader){
		"flag":  func(r *Reader) { r.Flag() },
		"count": func(r *Reader) { r.Count(1) },
		"text":  func(r *Reader) { r.Text() },
		"end":   func(r *Reader) { r.End() },
	} {
		r := &Reader{B: []byte{2, 1}}
		read(r)
		first := r.Err
		r.Failf("another")
		if first == nil || r.Err != first || r.Text() != "" || r.Size() != 0 {
			t.Errorf("%s: %v, then %v", name, first, r.Err)
		}
	}
}
