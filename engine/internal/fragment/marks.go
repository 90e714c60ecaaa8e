package fragment

import (
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/internal/times"
)

// Marks says which expressions of a fragment report conversion losses. It travels beside the
// encoded plan.
type Marks struct {
	// ByExpr has the marks by the number of their Cast or Call, in the order of the encoding.
	ByExpr map[int]Mark `json:",omitempty"`
}

// Mark has the fields of a plan.Call or plan.Cast that change only its warnings.
type Mark struct {
	Try      bool           `json:",omitempty"`
	Check    function.Check `json:",omitempty"`
	Scale    []byte         `json:",omitempty"`
	Implicit bool           `json:",omitempty"`
}

// mark notes the mark of x if it is a Cast or a Call. Those within it must have been written.
func (e *encoder) mark(x plan.Expr) {
	var m Mark
	switch x := x.(type) {
	case *plan.Cast:
		m.Try = x.Try
	case *plan.Call:
		m.Try, m.Check, m.Implicit = x.Try, x.Check, x.Implicit
		if x.Scale != nil {
			m.Scale = []byte(x.Scale.Encode())
		}
	default:
		return
	}
	e.lossy = e.lossy || plan.MayLose(x)
	e.marked++
	if m.Try || m.Implicit || m.Check != function.NoCheck || m.Scale != nil {
		if e.marks.ByExpr == nil {
			e.marks.ByExpr = map[int]Mark{}
		}
		e.marks.ByExpr[e.marked] = m
	}
}

// mark gives its mark to x, which has just been read.
func (d *decoder) mark(x plan.Expr) {
	switch x := x.(type) {
	case *plan.Cast:
		d.marked++
		x.Try = d.marks.ByExpr[d.marked].Try
	case *plan.Call:
		d.marked++
		m := d.marks.ByExpr[d.marked]
		x.Try, x.Check, x.Implicit = m.Try, m.Check, m.Implicit && len(x.Args) > 0
		if m.Check != function.NoCheck && x.Func != function.Key && x.Func != function.Sortable && function.SkipOf(x.Func) == nil && (x.Func.Name != "COALESCE" || len(x.Args) != 1) {
			d.Failf("a check on %s", x.Func.Name)
		}
		if m.Scale != nil {
			var err error
			if x.Scale, err = times.DecodeScale(string(m.Scale)); err != nil {
				d.Fail(err)
			}
		}
	}
}
