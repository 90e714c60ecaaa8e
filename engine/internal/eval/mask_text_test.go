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
