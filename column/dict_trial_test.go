package column

import (
	"slices"
	"strconv"
	"testing"
)

func TestOnlyStringsThatRepeatPassTheTrial(t *testing.T) {
	const rows = 30_000
	for period, want := range map[int]struct {
		layouts string // P for plain, and C for codes
		strings int    // at most
	}{
		12_000:  {"CC", 12_000},
		60_000:  {"PPCC", 60_000},
		1 << 30: {"PPPPPPPPPP", trialStrings + 1},
	} {
		dict := NewDictBuilder(0)
		b := NewBuilder(String, dict)
		for chunk, layout := range want.layouts {
			value := func(row int) Value {
				if row%100 == 0 {
					return Null(String)
				}
				return StringValue(strconv.Itoa((chunk*rows + row) % period))
			}
			for row := range rows {
				b.Append(value(row))
			}
			a := b.Finish()
			a.Dict = dict.Partial()
			if (a.Layout == Plain) != (layout == 'P') || dict.Len() > want.strings {
				t.Fatalf("period %d: chunk %d has layout %d, and %d strings", period, chunk, a.Layout, dict.Len())
			}
			for row := 0; row < rows; row += 25 {
				if a.Value(row) != value(row) {
					t.Fatalf("period %d: row %d of chunk %d is %v", period, row, chunk, a.Value(row))
				}
			}
		}
		if gaveUp := dict.full.Load(); gaveUp != (period > firstCheck) {
			t.Errorf("period %d: given up: %v", period, gaveUp)
		}
	}
}

func TestStringsOfAStoredDictionaryKeepTheirOrder(t *testing.T) {
	var strs []string
	var codes []uint32
	for i := range 2000 {
		strs, codes = append(strs, strconv.Itoa(i)), append(codes, uint32(i*34%2000))
	}
	ranked, _ := NewDict(strs).AppendBytes(nil)
	unranked, _ := NewDict(strs).AppendUnranked(nil)
	for i, c := range []struct {
		frame []byte
		more  string
	}{{ranked, "34"}, {ranked, "1 new"}, {unranked, "34"}} {
		from, _ := ReadDict(c.frame)
		to := NewDictBuilder(0)
		b := NewBuilder(String, to)
		b.ExtendCoded(from, codes, nil)
		b.AppendString(c.more)
		b.Finish()
		if d := to.Dict(); d.Ranked() != (i == 0) || !slices.Equal(d.Rank(), NewDict(d.Strings()).Rank()) {
			t.Errorf("case %d: ranked is %v, and the ranks begin with %v", i, d.Ranked(), d.Rank()[:5])
		}
	}
}
