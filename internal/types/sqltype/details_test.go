package sqltype

import (
	"strings"
	"testing"

	"github.com/eau2db/eau2/column"
)

func TestDetailsStayBesideTheCoarseType(t *testing.T) {
	digits := Kind{Of: column.LongDigits, Point: '.'}.Type()
	wide, anyScale, huge := digits, digits, digits
	wide.Precision, wide.Scale, wide.SeenAs = 38, 18, column.Float
	anyScale.AnyScale, anyScale.SeenAs = true, column.Float
	huge.Precision, huge.SeenAs = 38, column.Int
	float, text := Type{Storage: column.Float}, Type{Storage: column.String}
	for full, coarse := range map[Type]Type{
		wide: digits, anyScale: digits, huge: digits, Numeric: float,
		Float32.Type(): float, Blob.Type(): text, UUID.Type(): text, WithZone.Type(): Timestamp.Type(),
	} {
		name := full.EncodeFull()
		if got, err := DecodeType(name); got != full || err != nil {
			t.Errorf("%s is decoded as %+v, %v", name, got, err)
		}
		if full.Encode() != coarse.Encode() || full.Arg() != coarse.Arg() || ListOf(full).Encode() != ListOf(coarse).Encode() {
			t.Errorf("older releases get %s as %s and %v", name, full.Encode(), full.Arg())
		}
		if got := coarse.WithDetails(full.Details()); got != full.Kind {
			t.Errorf("%s is refined to %+v", name, got)
		}
		if got := Date.WithDetails(full.Details()); got != Date {
			t.Errorf("a DATE takes the details of %s", name)
		}
		message := Kinds{Interval, full.Kind, Date}.Bytes()
		if got := OfBytes(message); len(got) != 3 || got[0] != Interval || got[1] != full.Kind || got[2] != Date {
			t.Errorf("in a message, %s is %+v", name, got)
		}
		if older := (Kinds{Interval, coarse.Kind, Date}).Bytes(); !strings.HasPrefix(string(message), string(older)) {
			t.Errorf("the message with %s does not begin with that of its coarse kind", name)
		}
	}
}

func TestDetailsThatDoNotFitAreRefused(t *testing.T) {
	for _, s := range []string{"STRING;1,0,0,false,0", "FLOAT;2,0,0,false,0", "DATE;4,0,0,false,0", "STRING;9,0,0,false,0", "INT;0,5,0,false,0", "STRING;", "STRING;2,0,0,false,0[]"} {
		if got, err := DecodeType(s); err == nil {
			t.Errorf("%s is decoded as %+v", s, got)
		}
	}
}
