package column

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
)

// storedDict returns a dictionary of n strings that has its ranks, as that of a table.
func storedDict(t *testing.T, r *rand.Rand, n int) *Dict {
	var strs []string
	for _, i := range r.Perm(n) {
		strs = append(strs, fmt.Sprintf("s%0*d", i%30, i))
	}
	frame, err := NewDict(strs).AppendPaged(nil)
	d, unread := ReadDict(frame)
	if err := errors.Join(err, unread); err != nil {
		t.Fatal(err)
	}
	return d
}

func TestASeededDictionaryIsLikeOneThatGotEachString(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	for round := range 60 {
		from := storedDict(t, r, 1+r.IntN(1<<(round%11)))
		unused := make([]byte, r.IntN(from.Len()/8+2))
		for i := range unused {
			unused[i] = byte(r.Uint32())
		}
		seeded, model := NewDictBuilder(0), NewDictBuilder(0)
		for c, code := range seeded.Seed(from, unused) {
			want := NoCode
			if c/8 >= len(unused) || unused[c/8]>>(c%8)&1 == 0 {
				want, _ = model.Code(from.Value(uint32(c)))
			}
			if code != want {
				t.Fatalf("round %d: code %d becomes %d, want %d", round, c, code, want)
			}
		}
		for _, more := range [][]string{nil, from.Strings(), {"", "new"}} {
			for _, s := range more {
				got, _ := seeded.Code(s)
				if want, _ := model.Code(s); got != want {
					t.Fatalf("round %d: %q has code %d, want %d", round, s, got, want)
				}
			}
			got, want := seeded.Dict(), model.Dict()
			if (got == nil) != (want == nil) || got != nil && (!slices.Equal(got.Strings(), want.Strings()) || !slices.Equal(got.Rank(), want.Rank())) {
				t.Fatalf("round %d: the strings or their ranks differ", round)
			}
		}
	}
}

func TestASeededBuilderHashesOnlyForOtherStrings(t *testing.T) {
	from := storedDict(t, rand.New(rand.NewPCG(1, 2)), 100)
	for _, refusal := range []error{nil, errors.New("no memory")} {
		d := NewDictBuilder(0)
		b := NewBuilder(String, d).FindTimes(NoKind)
		if !b.Seed(from) || b.Seed(from) {
			t.Fatal("only an empty dictionary takes a seed")
		}
		d.Ask(func(int64) error { return refusal })
		b.ExtendCoded(from, []uint32{7, 8, 99}, []bool{false, true, false})
		if !d.unindexed {
			t.Error("the strings were hashed")
		}
		b.AppendString("other")
		b.ExtendCoded(from, []uint32{3}, nil)
		a := b.Finish()
		a.Dict = d.Dict()
		for i, want := range []Value{StringValue(from.Value(7)), Null(String), StringValue(from.Value(99)), StringValue("other"), StringValue(from.Value(3))} {
			if a.Value(i) != want || (a.Layout == Plain) != (refusal != nil) {
				t.Errorf("%v: row %d is %v in layout %d", refusal, i, a.Value(i), a.Layout)
			}
		}
	}
}
