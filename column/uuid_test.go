package column

import (
	"cmp"
	"crypto/md5"
	"fmt"
	"regexp"
	"slices"
	"testing"
)

func nthUUID(i int) string {
	b := md5.Sum(fmt.Append(nil, i))
	return fmt.Sprintf("%x-%x-%x-%x-%x", b[:4], b[4:6], b[6:8], b[8:10], b[10:])
}

func FuzzUUIDs(f *testing.F) {
	usual, id := regexp.MustCompile(`^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$`), nthUUID(-1)
	for i, odd := range []string{id, "", id + "0", "A" + id[1:], id[:35] + "g", id[:35] + ":", id[:8] + "0" + id[9:]} {
		f.Add(odd, uint8(40*i), uint8(i))
	}
	f.Fuzz(func(t *testing.T, odd string, at, gap uint8) {
		b, want := NewBuilder(String, nil).FindUUIDs(), make([]Value, 2*minUUIDRows)
		for i := range want {
			want[i] = StringValue(nthUUID(i))
			if i == int(at) {
				want[i].Str = odd
			}
			b.Append(want[i])
			if i%(int(gap)+3) == 1 && i != int(at) {
				want[i] = Null(String)
				b.SetNull(i)
			}
		}
		b.AppendString(id)
		b.Truncate(len(want))
		frame, err := b.Finish().AppendBytes(nil)
		if err != nil {
			t.Fatal(err)
		}
		a, err := ReadArray(AppendPaged(nil, frame), nil)
		if err != nil || (a.Layout == UUIDs) != usual.MatchString(odd) {
			t.Fatalf("%q gives %+v, %v", odd, a, err)
		}
		check := func(a *Array, want ...Value) {
			t.Helper()
			for i, v := range want {
				if a.N != len(want) || a.Value(i) != v {
					t.Fatalf("row %d of %d is %v, want %v", i, a.N, a.Value(i), v)
				}
			}
		}
		check(a, want...)
		check(a.Slice(int(at), 9), want[at:][:9]...)
		check(a.Gather([]int32{int32(at), 1, 0}), want[at], want[1], want[0])
		check(a.Without([]uint64{1}), want[1:]...)
		for _, from := range []*Array{a, a.Texts()} {
			for _, to := range []*Builder{b, NewBuilder(String, nil)} {
				to.AppendArray(from, 1, a.N)
				check(to.Finish(), want[1:]...)
			}
		}
		want = slices.DeleteFunc(want, func(v Value) bool { return !v.Valid })
		slices.SortFunc(want, Value.Compare)
		if a.Layout == UUIDs && (a.Stats.Min != want[0] || a.Stats.Max != want[len(want)-1]) {
			t.Errorf("the bounds are %v and %v", a.Stats.Min, a.Stats.Max)
		}
	})
}

func TestUUIDsThatRepeatGetCodes(t *testing.T) {
	for repeats, want := range map[int]Layout{1: UUIDs, 2: UUIDs, 4: Code16, minPlainRows / 3: Code8} {
		dict := NewDictBuilder(0)
		b := NewBuilder(String, dict).FindUUIDs()
		for i := range minPlainRows {
			b.AppendString(nthUUID(i / repeats))
		}
		a := b.Finish()
		a.Dict = dict.Dict()
		if a.Layout != want || a.Value(repeats).Str != nthUUID(1) {
			t.Errorf("%d rows of each value have the layout %d, want %d", repeats, a.Layout, want)
		}
	}
}

// Whatever the layouts in which the rows come, the dictionary has each of their strings once.
func TestCopiedUUIDsShareTheirCodes(t *testing.T) {
	source := func(first, distinct int) (bytes, coded *Array) {
		texts, valid := make([]string, minPlainRows), make([]bool, minPlainRows)
		for i := range texts {
			texts[i], valid[i] = nthUUID(first+i%distinct), i%7 > 0
		}
		coded = FromStrings(texts, valid)
		b := NewBuilder(String, nil).FindUUIDs()
		b.AppendArray(coded, 0, coded.N)
		return b.Finish(), coded
	}
	bytes, coded := source(0, 3000)
	moreBytes, moreCoded := source(2000, 2000)
	for _, limit := range []int{0, 3500} {
		for i, from := range [][]*Array{{bytes, moreBytes, coded}, {coded, moreCoded, bytes}, {bytes, moreCoded, moreBytes}} {
			dict := NewDictBuilder(limit)
			b := NewBuilder(String, dict).FindUUIDs()
			for k, want := range from {
				b.AppendArray(want, 0, 100)
				b.AppendArray(want, 100, want.N)
				got := b.Finish()
				got.Dict = dict.Dict()
				if k == 0 && !dict.unindexed {
					t.Errorf("copy %d has hashed the strings of its first chunk", i)
				}
				for row := range want.N {
					if got.Value(row) != want.Value(row) {
						t.Fatalf("copy %d, chunk %d: row %d is %v, want %v", i, k, row, got.Value(row), want.Value(row))
					}
				}
			}
			if want := cmp.Or(limit, 4000); dict.Len() != want {
				t.Errorf("copy %d has %d strings, want %d", i, dict.Len(), want)
			}
		}
	}
}
