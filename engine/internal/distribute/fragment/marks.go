package fragment

import (
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/internal/types/times"
)

// Marks says which expressions of a fragment report conversion losses, and what their errors are
// labeled with. It travels beside the encoded plan.
type Marks struct {
	// ByExpr has the marks by the number of their Cast or Call, in the order of the encoding.
	ByExpr map[int]Mark `json:",omitempty"`
	// Labels has the labels by their numbers, which start at 1.
	Labels map[int]*plan.Label `json:",omitempty"`
	// AggLabels has the number of the label of each aggregate, in the order of the encoding.
	AggLabels map[int]int `json:",omitempty"`
}

// Mark has the fields of a plan.Call or plan.Cast that change only its warnings and errors.
type Mark struct {
	Try      bool           `json:",omitempty"`
	Check    function.Check `json:",omitempty"`
	Scale    []byte         `json:",omitempty"`
	Implicit bool           `json:",omitempty"`
	Label    int            `json:",omitempty"`
	// IsChecked says that it has a plan.JoinCheck, whose failure goes back among the losses.
	IsChecked bool `json:",omitempty"`
}

// mark notes the mark of x if it is a Cast or a Call. Those within it must have been written.
func (e *encoder) mark(x plan.Expr) {
	var m Mark
	switch x := x.(type) {
	case *plan.Cast:
		m.Try = x.Try
	case *plan.Call:
		m.Try, m.Check, m.Implicit, m.IsChecked = x.Try, x.Check, x.Implicit, x.JoinCheck != nil
		if x.Scale != nil {
			m.Scale = []byte(x.Scale.Encode())
		}
	default:
		return
	}
	e.lossy = e.lossy || plan.MayLose(x) || m.IsChecked
	e.marked++
	m.Label = e.label(plan.LabelOf(x))
	isFlagged := m.Try || m.Implicit || m.IsChecked
	isAnnotated := m.Check != function.NoCheck || m.Scale != nil || m.Label != 0
	if isFlagged || isAnnotated {
		if e.marks.ByExpr == nil {
			e.marks.ByExpr = map[int]Mark{}
		}
		e.marks.ByExpr[e.marked] = m
	}
}

// label returns the number of a label, or 0 for nil.
func (e *encoder) label(l *plan.Label) int {
	if l == nil {
		return 0
	}
	if e.labels == nil {
		e.labels, e.marks.Labels, e.marks.AggLabels = map[*plan.Label]int{}, map[int]*plan.Label{}, map[int]int{}
	}
	if e.labels[l] == 0 {
		number := len(e.labels) + 1
		e.labels[l], e.marks.Labels[number] = number, l
	}
	return e.labels[l]
}

// markAgg notes the label of the next aggregate.
func (e *encoder) markAgg(a plan.Agg) {
	e.markedAggs++
	if number := e.label(a.Label); number != 0 {
		e.marks.AggLabels[e.markedAggs] = number
	}
}

// aggLabel returns the label of the next aggregate, or nil.
func (d *decoder) aggLabel() *plan.Label {
	d.markedAggs++
	return d.marks.Labels[d.marks.AggLabels[d.markedAggs]]
}

// mark gives its mark to x, which has just been read.
func (d *decoder) mark(x plan.Expr) {
	switch x := x.(type) {
	case *plan.Cast:
		d.marked++
		m := d.marks.ByExpr[d.marked]
		x.Try, x.Label = m.Try, d.marks.Labels[m.Label]
	case *plan.Call:
		d.marked++
		m := d.marks.ByExpr[d.marked]
		x.Try, x.Check, x.Implicit = m.Try, m.Check, m.Implicit && len(x.Args) > 0
		x.Label = d.marks.Labels[m.Label]
		if m.IsChecked {
			x.JoinCheck = &d.joinCheck
		}
		if m.Check != function.NoCheck && x.Func != function.Key && x.Func != function.Sortable &&
			function.SkipOf(x.Func) == nil && (x.Func.Name != "COALESCE" || len(x.Args) != 1) {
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
