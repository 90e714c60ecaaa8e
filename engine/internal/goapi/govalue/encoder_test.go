package govalue

import (
	"cmp"
	"database/sql"
	"database/sql/driver"
	"encoding/json"
	"errors"
	"math"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// checkLoops sends values through the column of a type: with the loops, and without them.
func checkLoops[T any](t *testing.T, typ sqltype.Type, values ...T) {
	t.Helper()
	f := Whole(reflect.TypeFor[T]())
	var texts []string
	for way := range 4 {
		enc, _ := NewEncoder(f, "c", typ, Options{NilAsNull: true, TimeNumbers: true})
		dec := NewDecoder(f, "c", typ)
		if way&1 != 0 {
			enc.loop = nil
		}
		if way&2 != 0 {
			dec.loop = nil
		}
		v, got := new(vector.Vec), make([]T, len(values))
		if err := enc.Encode(v, SliceOf(values)); err != nil {
			t.Fatal(err)
		}
		if err := dec.Decode(SliceOf(got), v); err != nil || !reflect.DeepEqual(got, values) {
			t.Errorf("way %d: %v came back as %v, error %v", way, values, got, err)
		}
		col, text := vector.NewBatch(len(values), []*vector.Vec{v}).Col(0), ""
		for i := range values {
			text += col.Value(i).String() + ";"
		}
		texts = append(texts, text)
	}
	if texts[0] != texts[1] {
		t.Errorf("the loop gives %s, want %s", texts[0], texts[1])
	}
}

func TestLoopsAgreeWithSingleValues(t *testing.T) {
	ints, floats := sqltype.Type{Storage: column.Int}, sqltype.Type{Storage: column.Float}
	day := time.Date(1969, 2, 28, 0, 0, 0, 0, time.UTC)
	checkLoops[int8](t, ints, -128, 127)
	checkLoops(t, ints, new(uint32(math.MaxUint32)), nil)
	checkLoops(t, ints, sql.NullInt16{Int16: 3, Valid: true}, sql.NullInt16{})
	checkLoops[uint64](t, digitsType, 0, math.MaxUint64)
	checkLoops[uint64](t, ints.In(sqltype.HugeInt), 0, math.MaxUint64)
	checkLoops[float32](t, floats, 0.1, math.MaxFloat32)
	checkLoops(t, sqltype.Type{Storage: column.Bool}, nil, new(true))
	checkLoops(t, textType, new(""), nil, new("a"), new(strings.Repeat("b", 2*blockSize)))
	checkLoops(t, sqltype.Blob.Type(), []byte{}, nil, []byte{255})
	checkLoops(t, sqltype.UUID.Type(), nil, &[16]byte{1, 15: 2})
	checkLoops(t, sqltype.Kind{Of: column.Interval}.Type(), nil, new(-time.Microsecond), new(100*time.Hour))
	checkLoops(t, sqltype.Numeric.Stored(), nil, new(0.0), new(-12.5), new(1e-9), new(1e20))
	checkLoops(t, sqltype.ListOf(ints), nil, []int32{}, []int32{-1, 2})
	checkLoops(t, sqltype.ListOf(textType), nil, []string{"", "\"\n"})
	checkLoops(t, sqltype.Date.Type(), &day, nil, &time.Time{})
	checkLoops[*time.Time](t, sqltype.Date.Type(), nil)
	checkLoops(t, sqltype.Timestamp.Type(), []time.Time{}...)
	for _, step := range []time.Duration{time.Second, time.Millisecond, time.Microsecond, 1} {
		checkLoops(t, sqltype.Timestamp.Type(), &day, nil, new(day.Add(step)))
		checkLoops(t, sqltype.Timestamp.Type(), day.Add(step), time.Time{})
	}
}

func TestCodersAllocateNothingForARow(t *testing.T) {
	type row struct {
		Count   *int32
		Big     uint64
		Name    sql.NullString
		At      time.Time
		Took    time.Duration
		ID      [16]byte
		Data    []byte
		Corners [2]float64
		Part    struct{ A, B int }
	}
	one := row{Count: new(int32(1)), Big: 1 << 63, At: time.Unix(1e9, 5), Took: time.Hour, Data: []byte("a")}
	rows, v := SliceOf(slices.Repeat([]row{one}, vector.Size)), new(vector.Vec)
	for _, f := range Fields(reflect.TypeFor[row]()) {
		typ, _ := TypeOf(f.Type)
		enc, _ := NewEncoder(f, "c", typ, Options{})
		dec := NewDecoder(f, "c", typ)
		var encodeErr, decodeErr error
		encoding := testing.AllocsPerRun(1, func() { encodeErr = enc.Encode(v, rows) })
		decoding := testing.AllocsPerRun(1, func() { decodeErr = dec.Decode(rows, v) })
		if err := cmp.Or(encodeErr, decodeErr); err != nil || max(encoding, decoding) > vector.Size/20 {
			t.Errorf("%s: %v and %v allocations for %d rows, error %v", f.Name, encoding, decoding, vector.Size, err)
		}
	}
}

type fork struct{ Left, Right *fork }

func (fork) MarshalText() ([]byte, error) { return nil, nil }

type panicking struct{}

func (panicking) Value() (driver.Value, error) { panic("broken") }

func TestErrorsOfEncodersNameFieldAndColumn(t *testing.T) {
	type row struct{ Count any }
	var itself any
	itself = &itself
	cycle := new(fork)
	cycle.Left, cycle.Right = cycle, cycle
	ints := sqltype.Type{Storage: column.Int}
	record := sqltype.StructOf(sqltype.Member{Name: "a", Type: ints})
	for _, c := range []struct {
		value any
		to    sqltype.Type
		want  string
	}{
		{"x", ints, "STRING x is not INT"},
		{uint64(1 << 63), ints, "9223372036854775808 is not INT"},
		{math.NaN(), ints, "FLOAT has no NaN"},
		{[]any{1, "x"}, sqltype.ListOf(ints), "[2]: STRING x is not INT"},
		{[]int{1}, record, "a list is not STRUCT(a INT)"},
		{struct{ A, B int }{}, record, "has no member for B"},
		{[]json.RawMessage{[]byte("1,2")}, sqltype.AnyJSON, "is not JSON"},
		{panicking{}, ints, "panic in the method Value"},
		{cycle, ints, "nested more than 64 deep"},
		{itself, ints, "nested more than 64 deep"},
	} {
		enc, _ := NewEncoder(Fields(reflect.TypeFor[row]())[0], "n", c.to, Options{})
		err, ok := errors.AsType[*Error](enc.Encode(new(vector.Vec), SliceOf([]row{{}, {c.value}})))
		isPlaced := ok && err.Row == 1 && strings.HasPrefix(err.Error(), "field Count, column n: ")
		if !isPlaced || !strings.Contains(err.Error(), c.want) {
			t.Errorf("a %T: error %v, want %q", c.value, err, c.want)
		}
	}
}
