package conform

import (
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec/eval"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/plan/lower"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/internal/types/times"
)

// strictCheck computes plan.Misfit for a column.
type strictCheck struct {
	misfit *eval.Evaluator // nil if the table takes all values
	code   string
}

// judge marks the values that the table refuses, or about which an option decides.
func (r *Rule) judge(stored *vector.Vec) (err error) {
	if r.IsStrict && !r.Widens {
		err = r.noteRefused(stored)
	}
	for i := 0; i < len(r.verdicts) && r.HasPolicy; i++ {
		v := &r.verdicts[i]
		isLost := v.Reason == Unreadable && !r.isBeyondDay(v.Value) || v.Reason == LostPart
		if v.Refusal != "" || isLost {
			v.Refusal, v.IsMismatch = "", true
		}
	}
	return err
}

// isBeyondDay reports whether v is a time such as 25:10 for a TIME column, which keeps it.
func (r *Rule) isBeyondDay(v column.Value) bool {
	return r.base.Of == column.Time && times.ClassOf(v.Str) == times.Elapsed
}

// noteRefused sets the Refusal of the rows that a strict table refuses.
func (r *Rule) noteRefused(stored *vector.Vec) error {
	if r.check == nil {
		misfit, code := plan.Misfit(plan.NewColumn(0, "x", r.Type), r.Type)
		r.check = &strictCheck{code: code}
		if misfit != nil {
			r.check.misfit = eval.New(lower.Expr(misfit))
		}
	}
	suspects := r.suspects(stored)
	if r.check.misfit == nil || len(suspects) == 0 {
		return nil
	}
	var some vector.Vec
	some.Gather(stored, suspects)
	isMisfit, err := r.check.misfit.Eval(vector.NewBatch(len(suspects), []*vector.Vec{&some}))
	for i := 0; err == nil && i < len(suspects); i++ {
		if isMisfit.Value(i).Bool() {
			r.verdictOf(int(suspects[i])).Refusal = r.check.code
		}
	}
	return err
}

// suspects returns the rows that may be outside of the column's type.
func (r *Rule) suspects(stored *vector.Vec) (rows []int32) {
	isNumber := r.base.Storage != column.String || r.base.Of.IsNumber()
	if !isNumber && !r.Type.HasScalar(hasLimits) {
		for _, v := range r.verdicts {
			if v.Reason == Unreadable {
				rows = append(rows, int32(v.Row))
			}
		}
		return rows
	}
	for row := range stored.Len() {
		if !stored.IsNull(row) && (!isNumber || r.Type.Overflows(stored.Value(row))) {
			rows = append(rows, int32(row))
		}
	}
	return rows
}

// hasLimits reports whether a text or a part of a nested value has a range, a length or labels.
func hasLimits(t sqltype.Type) bool {
	return t.IsEnum() || t.Length > 0 && t.IsPlain() || t.Storage == column.Int && t.Domain != sqltype.NoDomain
}

// verdictOf returns the Verdict of a row. If it has none, it gets one for a value outside its type.
func (r *Rule) verdictOf(row int) *Verdict {
	i, found := slices.BinarySearchFunc(r.verdicts, row, func(v Verdict, row int) int { return v.Row - row })
	if !found {
		r.verdicts = slices.Insert(r.verdicts, i, Verdict{Row: row, Reason: BeyondType, Value: r.given.Value(row)})
	}
	return &r.verdicts[i]
}
