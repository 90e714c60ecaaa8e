package shapes

import (
	"slices"
	"strings"
	"testing"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

func TestStoredDecimalsGiveTheirTextsAgain(t *testing.T) {
	for _, c := range []struct {
		kind  sqltype.Kind
		texts string
	}{
		{sqltype.Decimal(38, 9).Stored().Kind, "0,-1.5,0.000000001,100000000000000000000"},
		{sqltype.Decimal(18, 4).Stored().Kind, "99999999999999.9999,-0.01,7"},
		{sqltype.Decimal(38, 18).Stored().Kind, "-99999999999999999999.999999999999999999,9.223372036854775808,0"},
		{sqltype.TimeOfDay, "00:00:00,23:59:59"},
		{sqltype.Interval, "2 days 03:00:00,-00:00:01"},
	} {
		b, kinds := column.NewBuilder(column.String, nil), sqltype.Kinds{c.kind}
		b.AppendNull()
		for text := range strings.SplitSeq(c.texts, ",") {
			b.AppendString(text)
		}
		want := b.Finish()
		got := throughLeaves(t, throughLeaves(t, want, kinds), kinds) // from texts, and then from numbers
		for row := range want.N {
			if got.Value(row) != want.Value(row) {
				t.Errorf("got %v, want %v", got.Value(row), want.Value(row))
			}
		}
	}
}

// throughLeaves returns a column after its way through a frame and its leaves.
func throughLeaves(t *testing.T, a *column.Array, kinds sqltype.Kinds) *column.Array {
	t.Helper()
	leaves := WithUnits(ValueLeaves(kinds, 1, nil), kinds, nil)
	stored, arrays := NewSplitter(leaves, nil).Store(a.N, kinds, func(int) *column.Array { return a })
	if stored[0] == nil || stored[0].Children[0].Layout != column.Leaf {
		t.Fatalf("%v is stored beside its leaves", a.Value(1))
	}
	frame, err := stored[0].AppendBytes(nil)
	if err == nil {
		a, err = column.ReadArray(frame, nil)
	}
	if err == nil {
		a, err = JoinLeaves(a, func(path string) (*column.Array, error) {
			return arrays[slices.IndexFunc(leaves, func(l Leaf) bool { return l.Path == path })], nil
		})
	}
	if err != nil {
		t.Fatal(err)
	}
	return a
}
