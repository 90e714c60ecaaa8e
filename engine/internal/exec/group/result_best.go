package group

import (
	"fmt"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/engine/internal/vector/nested"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// maxBest is the largest n of MAX(x, n) and the like for which the rows are in the record.
const maxBest = 10

// bestListResult is the result of aggregate.MinN and aggregate.MaxN.
type bestListResult struct {
	of      *best
	element sqltype.Type
}

// bestList returns the result of a, or nil if it needs a aggregate.State.
func (p *program) bestList(ph int, a *plan.Agg) result {
	n, _ := a.Args[2].(*plan.Const)
	isNested, _ := a.Args[3].(*plan.Const)
	if !p.local || n == nil || isNested == nil || n.Value.Int < 1 || n.Value.Int > maxBest {
		return nil
	}
	s := &bestListResult{of: p.best(ph, a, int(n.Value.Int))}
	if isNested.Value.Int != 0 {
		s.element = sqltype.AnyJSON
	}
	return s
}

func (s *bestListResult) emit(r *reader, state []uint64, off []uint32, out *vector.Vec) error {
	out.Reset(column.String, len(off))
	f := s.of
	value := vector.Make(r.a.exprs[f.args[0]].Type(), 1)
	for i, o := range off {
		rec, list := state[f.at+int(o):], out.Tail()
		for end := f.words(); end > 0 && rec[end-2] != 0; end -= f.rowWords() {
			value.Set(0, r.a.plainValue(f.args[0], value.Type, rec[end-1]))
			list = nested.Append(append(list, ','), value, 0, &s.element)
		}
		if len(list) == 0 {
			setNull(out, i)
			continue
		}
		list[0] = '['
		if err := column.CheckString(len(list) + 1); err != nil {
			return fmt.Errorf("%s: %w", f.agg.Name, err)
		}
		out.SetTail(i, append(list, ']'))
	}
	return nil
}
