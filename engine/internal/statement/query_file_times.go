package statement

import (
	"context"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/files/columnfile"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/plan/optimize"
)

// withFileTimes returns n over Parquet and Arrow files whose dates and timestamps have scales,
// although the files have no statistics for them. That takes a pass over the columns, so it is done
// only for those of which the optimized plan reads many rows. It returns nil if there are none.
func (c *Core) withFileTimes(ctx context.Context, n, optimized plan.Node) plan.Node {
	var wanted map[*columnfile.File][]int
	eachWholeScan(optimized, false, func(s *plan.Scan) {
		if f, ok := s.Table.(*columnfile.File); ok {
			if wanted == nil {
				wanted = map[*columnfile.File][]int{}
			}
			wanted[f] = append(wanted[f], muchReadTimes(f, s)...)
		}
	})
	timed := map[*columnfile.File]plan.Table{}
	for f, cols := range wanted {
		if t := f.WithTimes(ctx, cols, c.Runner.ThreadsFor(ctx)); t != nil {
			timed[f] = t
		}
	}
	if len(timed) == 0 {
		return nil
	}
	return plan.Transform(n, func(n plan.Node) plan.Node {
		s, ok := n.(*plan.Scan)
		if !ok {
			return n
		}
		f, _ := s.Table.(*columnfile.File)
		if timed[f] == nil {
			return n
		}
		over := *s
		over.Table = timed[f]
		return &over
	})
}

// eachWholeScan visits the scans that no LIMIT ends early, and that no top-k by numbers leaves for
// its few rows. limited says that the reader of n does one of these.
func eachWholeScan(n plan.Node, limited bool, visit func(*plan.Scan)) {
	switch n := n.(type) {
	case *plan.Scan:
		if !limited {
			visit(n)
		}
	case *plan.Limit:
		limited = limited || n.Limit >= 0
	case *plan.Sort:
		limited = n.Limit >= 0 && !slices.ContainsFunc(n.Keys, func(k plan.SortKey) bool { return k.Expr.Type() == column.String })
	case *plan.Aggregate, *plan.Window:
		limited = false
	}
	for _, in := range n.Inputs() {
		eachWholeScan(in, limited, visit)
	}
}

// muchReadTimes returns the columns of dates and timestamps that a scan of f reads as strings, in
// many rows.
func muchReadTimes(f *columnfile.File, s *plan.Scan) (cols []int) {
	for i, field := range s.Fields() {
		if field.Type == column.String && f.TimeUnit(s.Cols[i]) != 0 && isMuchRead(s, i) {
			cols = append(cols, s.Cols[i])
		}
	}
	return cols
}

// isMuchRead reports whether s reads its column i in at least about an eighth of the table's rows.
func isMuchRead(s *plan.Scan, i int) bool {
	const share = 8
	rows := optimize.Rows(s)
	if s.Filter != nil && slices.Contains(plan.ColumnsIn(s.Filter), i) {
		kept, _ := optimize.Candidates(s)
		rows = float64(s.Within(kept).Rows())
	}
	return share*rows >= float64(s.Table.Rows())
}
