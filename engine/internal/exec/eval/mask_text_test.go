package eval

import (
	"math/rand/v2"
	"slices"
	"strconv"
	"testing"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
)

func TestEqualityOfStringsWhileDictionariesAreSearched(t *testing.T) {
	strs, r := []string{""}, rand.New(rand.NewPCG(1, 2))
	for i := range 20 * searchedPerRow {
		strs = append(strs, strconv.Itoa(i))
	}
	dicts := []*column.Dict{column.NewDict(strs), column.NewDict(strs[:1]), column.NewDict(strs[4000:])}
	for _, text := range []string{"", "0", "4500", strs[len(strs)-1], "none"} {
		for _, op := range []string{"=", "<>"} {
			e, err := plan.NewCall(op, &plan.Column{T: column.String}, &plan.Const{Value: column.StringValue(text)})
			if err != nil {
				t.Fatal(err)
			}
			ev := New(e)
			for round := range 120 {
				d, in, want := dicts[round/20%3], &vector.Vec{}, []int32{}
				in.SetDict(d, 1+r.IntN(5))
				for i := range in.Code {
					in.Code[i], _ = d.Find(text)
					if r.IntN(2) == 0 {
						in.Code[i] = r.Uint32N(uint32(d.Len()))
					}
					if r.IntN(5) == 0 {
						in.SetNull(i)
					} else if (in.Text(i) == text) == (op == "=") {
						want = append(want, int32(i))
					}
				}
				if got, err := ev.Filter(vector.NewBatch(in.Len(), []*vector.Vec{in})); err != nil || !slices.Equal(got, want) {
					t.Fatalf("%s in round %d: got %v and %v, want %v", e, round, got, err, want)
				}
			}
		}
	}
}

func TestEqualityOfPlainStrings(t *testing.T) {
	strs, r := []string{"", "a", "b", "ab", "abc", "abd"}, rand.New(rand.NewPCG(1, 2))
	in := vector.Make(column.String, 500)
	for i := range in.Str {
		in.Str[i] = strs[r.IntN(len(strs))]
		if r.IntN(5) == 0 {
			in.SetNull(i)
		}
	}
	for round := range 200 {
		op, text := []string{"=", "<>"}[round%2], strs[r.IntN(len(strs))]
		e, err := plan.NewCall(op, &plan.Column{T: column.String}, &plan.Const{Value: column.StringValue(text)})
		if err != nil {
			t.Fatal(err)
		}
		b, lo, want := &vector.Batch{}, r.IntN(200), []int32{}
		b.SetWindow([]*column.Array{in.Array()}, lo, 1+r.IntN(300))
		for i := range b.Len() {
			if !in.IsNull(lo+i) && (in.Str[lo+i] == text) == (op == "=") {
				want = append(want, int32(i))
			}
		}
		if got, err := New(e).Filter(b); err != nil || !slices.Equal(got, want) {
			t.Fatalf("%s from row %d on: got %v and %v, want %v", e, lo, got, err, want)
		}
	}
}
