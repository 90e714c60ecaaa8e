package eval

import (
	"math/rand/v2"
	"strconv"
	"sync"
	"testing"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
)

func TestWorkersComputeALargeDictionaryTogether(t *testing.T) {
	strs := make([]string, 5*smallDict+3)
	for i := range strs {
		strs[i] = strconv.Itoa(i)
	}
	dict, s := column.NewDict(strs), &plan.Column{T: column.String}
	e, err := plan.NewCall("REGEXP_SUBSTR", s, &plan.Const{Value: column.StringValue("7.$")})
	if err != nil {
		t.Fatal(err)
	}
	p := Prepare(e)
	var workers sync.WaitGroup
	for w := range uint64(3) {
		workers.Go(func() {
			ev, r, in := p.New(), rand.New(rand.NewPCG(w, 1)), &vector.Vec{}
			for range 40 {
				in.SetDict(dict, 1+r.IntN(100))
				for i := range in.Code {
					in.Code[i] = r.Uint32N(uint32(len(strs)))
				}
				v, err := ev.Eval(vector.NewBatch(in.Len(), []*vector.Vec{in}))
				for i, code := range in.Code {
					if matches := code/10%10 == 7; err != nil || v.IsNull(i) == matches || matches && v.Text(i) != strs[code%100] {
						t.Errorf("code %d has a wrong value: %v", code, err)
						return
					}
				}
			}
		})
	}
	workers.Wait()
	if d := p.dicts[e].list[0]; d.done.Load() == nil || d.vals.Dict.Len() != 11 {
		t.Errorf("%d values are stored, with %d strings", d.stored, d.vals.Dict.Len())
	}
}
