package sqltype

import (
	"math/rand/v2"
	"testing"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/types/times"
)

var leafTypes = []Type{
	{Storage: column.Bool}, {Storage: column.Int}, {Storage: column.Float}, {Storage: column.String}, AnyJSON, Unknown, Decimal(10, 2),
	Date.Type(), Kind{Of: column.Date, Order: times.DayFirst}.Type(), Kind{Of: column.Timestamp, Local: true}.Type(),
	Kind{Of: column.Time}.Type(), Kind{Of: column.Interval}.Type(), Kind{Of: column.Amount, Point: ','}.Type(), Kind{Of: column.Digits}.Type(),
}

func randomType(r *rand.Rand, depth int) Type {
	switch r.IntN(2 + 3*min(depth, 1)) {
	case 2:
		return ListOf(randomType(r, depth-1))
	case 3:
		return MapOf(randomType(r, 0), randomType(r, depth-1))
	case 4:
		var members []Member
		for _, name := range []string{"a", "", `q"), [] \`, "é\n\xff"} {
			if r.IntN(2) == 0 {
				members = append(members, Member{name, randomType(r, depth-1)})
			}
		}
		return StructOf(members...)
	}
	return leafTypes[r.IntN(len(leafTypes))]
}

func TestEveryEncodingKeepsAType(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	for range 2000 {
		a, b := randomType(r, 3), randomType(r, 3)
		if got, err := DecodeType(a.Encode()); got != a || err != nil {
			t.Fatalf("%s is decoded as %s, %v", a.Encode(), got.Encode(), err)
		}
		if got := OfArg(a.Arg()); got != a.Kind {
			t.Fatalf("as an argument, %s is %v", a, got)
		}
		message := Kinds{a.Kind, JSON, b.Kind}.Bytes()
		if got := OfBytes(message); got.At(0) != a.Kind || got.At(1) != JSON || got.At(2) != b.Kind || len(got) > 3 {
			t.Fatalf("in a message, %s and %s are %v", a, b, got)
		}
		for _, c := range message[3:] {
			if OfByte(c) != (Kind{}) {
				t.Fatalf("an older release reads a kind in %q", message)
			}
		}
		if m := Merge(a, b); !m.valid(MaxDepth) || Merge(m, Unknown) != m {
			t.Fatalf("%s and %s give %s", a, b, m)
		}
	}
}

func TestTypesAreShownAsSQL(t *testing.T) {
	typ := ListOf(StructOf(Member{"day", leafTypes[8]}, Member{`a "b"`, MapOf(leafTypes[3], Decimal(10, 2))}))
	if got, want := typ.String(), `STRUCT(day DATE, "a ""b""" MAP(STRING, DECIMAL(10, 2)))[]`; got != want || typ.Depth() != 3 {
		t.Errorf("got %s of depth %d, want %s", got, typ.Depth(), want)
	}
}

func FuzzDecodeType(f *testing.F) {
	for _, s := range []string{`STRUCT("a" INT, "b" MAP(STRING, DATE#1))[]`, "MAP(", "MAP(INT)", `STRUCT("`, "DECIMAL(1, 2)", "[][]", "STRUCT(a,,b)", "MAP(,,)", "FLOAT;1,0,0,false,0"} {
		f.Add(s)
	}
	f.Fuzz(func(t *testing.T, s string) {
		if typ, err := DecodeType(s); err == nil && (typ.EncodeFull() != s || typ.String() == "" || typ.Depth() > MaxDepth) {
			t.Fatalf("%q is decoded as %q", s, typ.Encode())
		}
	})
}
