package optimize

import (
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/internal/types/shapes"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/internal/types/times"
)

// A table may have the numbers of a column in a value leaf: see package shapes. Those of times of
// day and intervals give their strings again, so a scan reads them in place of the column. Those of
// spelled timestamps replace it only where its instants count, and those of intervals with months
// where their parts do.

// lengthLeaf returns the leaf that has a column of the table as the numbers of a scale. That is nil
// if there is none.
func lengthLeaf(n *plan.Scan, col int) (leaf int, _ *times.Scale) {
	for i, l := range plan.LeavesOf(n.Table) {
		if l.Col == col && !l.Unused && l.LengthScale() != nil && !plan.IsStream(n.Table) {
			return len(n.Table.Fields()) + i, l.LengthScale()
		}
	}
	return 0, nil
}

// withinDay returns t, the numbers of a leaf, marked as times of day if they are durations whose
// statistics show that.
func withinDay(n *plan.Scan, t scaled, leaf, col int) scaled {
	if t.Scale != times.Durations || n.Kinds.At(col).Of != column.Time {
		return t
	}
	b := (&plan.Scan{Table: n.Table, Cols: []int{leaf}}).Bounds(0)
	if b.Min.Valid && b.Min.Int >= 0 && b.Max.Int < times.DayMicros {
		t.Scale = times.ShortDurations
	}
	return t
}

// instantsIn returns the parts from which c could take the instants of its argument i.
func instantsIn(c *plan.Call, i int) []part {
	col, ok := c.Args[i].(*plan.Column)
	if !ok || col.T != column.String {
		return nil
	}
	var k sqltype.Kind
	if c.Func == function.Key || c.Func == function.ISO {
		k = sqltype.OfArg(plan.ConstAt(c, 1))
		ok = k.Of.IsTime()
	} else {
		_, native := c.Func.Native(c.Overload)
		ok = native != nil && native.Args[i] == column.Int
	}
	if !ok {
		return nil
	}
	// Years of four digits mean the same if the option dates allows those of two.
	return []part{
		{col: col.Index, path: shapes.InstantPath(k.Order)},
		{col: col.Index, path: shapes.InstantPath(k.Order &^ times.ShortYears)},
	}
}

// partsOfInterval returns the leaves from which e could be computed, if it is a part of an
// interval.
func partsOfInterval(e plan.Expr) (parts []part) {
	if args := plan.CallOf(function.IntervalPart, e); args != nil {
		if col, ok := args[0].(*plan.Column); ok {
			for _, l := range shapes.IntervalLeaves(col.Index) {
				parts = append(parts, part{col: l.Col, path: l.Path})
			}
		}
	}
	return parts
}

// computeOfInterval is compute for the leaves of intervals.
func (leaves leafColumns) computeOfInterval(e plan.Expr) plan.Expr {
	var args []plan.Expr
	for _, p := range partsOfInterval(e) {
		if leaves[p] == nil {
			return nil
		}
		args = append(args, plan.NewColumn(leaves[p].Index, firstArg(e.(*plan.Call)).String(), plan.IntType))
	}
	if args == nil {
		return nil
	}
	c := plan.TypedCall(function.PartOfLeaves, plan.IntType, append(args, e.(*plan.Call).Args[1])...)
	c.Try = e.(*plan.Call).Try
	return c
}

// wantedInstants returns the parts from which the topmost operator of e could take instants.
func wantedInstants(e plan.Expr) (wanted []part) {
	c, _ := e.(*plan.Call)
	for i := 0; c != nil && i < len(c.Args); i++ {
		wanted = append(wanted, instantsIn(c, i)...)
	}
	return wanted
}

// useInstants returns replaced, which is e over other columns, with leaves in place of the
// arguments whose instants it takes.
func (leaves leafColumns) useInstants(e, replaced plan.Expr) plan.Expr {
	c, _ := e.(*plan.Call)
	for i := 0; c != nil && len(leaves) > 0 && i < len(c.Args); i++ {
		parts := instantsIn(c, i)
		at := slices.IndexFunc(parts, func(p part) bool { return leaves[p] != nil })
		if at < 0 {
			continue
		}
		leaf := plan.NewColumn(leaves[parts[at]].Index, c.Args[i].String(), plan.IntType)
		text := scaled{Scale: plan.AllTimes, Numbers: leaf}.text()
		if c.Func == function.ISO {
			return plan.WithKind(text, c.Kind)
		}
		args := slices.Clone(replaced.(*plan.Call).Args)
		args[i] = text
		replaced = plan.WithChildren(replaced, args)
	}
	return replaced
}
