package exec

import (
	"math/rand/v2"
	"slices"
	"strconv"
	"testing"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
)

func TestTextCutoffDropsTheSameRowsWithRanks(t *testing.T) {
	r, strs := rand.New(rand.NewPCG(1, 2)), []string{""}
	for _, i := range r.Perm(40) {
		strs = append(strs, strconv.Itoa(i))
	}
	plain := column.NewDict(strs)
	frame, _ := plain.AppendBytes(nil)
	ranked, err := column.ReadDict(frame)
	if err != nil || !ranked.Ranked() || plain.Ranked() {
		t.Fatalf("only a dictionary that was read has ranks: %v", err)
	}
	for round := range 40 {
		key := plan.SortKey{Expr: &plan.Column{T: column.String}, Desc: round%2 == 0}
		lasts := slices.Sorted(slices.Values(append([]string{"~", "25x"}, strs...)))
		if !key.Desc {
			slices.Reverse(lasts)
		}
		var c textCutoff
		dict := ranked
		for _, last := range lasts {
			if r.IntN(10) == 0 {
				dict = []*column.Dict{plain, ranked}[r.IntN(2)]
			}
			v := &vector.Vec{}
			v.SetDict(dict, 1+r.IntN(70))
			var want []int32
			for i := range v.Code {
				v.Code[i] = r.Uint32N(uint32(len(strs)))
				if round%4 < 2 && r.IntN(9) == 0 {
					v.Code[i], v.Nulls()[i] = 0, true
				}
				if s := strs[v.Code[i]]; v.IsNull(i) || s == last || s > last == key.Desc {
					want = append(want, int32(i))
				}
			}
			b := vector.NewBatch(v.Len(), []*vector.Vec{v})
			c.narrow(b, []plan.SortKey{key}, &threshold{mark: &mark{keys: []column.Value{column.StringValue(last)}}})
			if !slices.Equal(c.rows, want) {
				t.Fatalf("round %d, up to %q: rows %v instead of %v", round, last, c.rows, want)
			}
		}
	}
}
