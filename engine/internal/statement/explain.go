package statement

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/loss"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/engine/internal/vector"
)

// explain returns the plan of a query, with a row for each operator and its inputs below it. With
// ANALYZE it runs the query, and adds the number of rows from each operator, the time it took, and
// the memory for the rows that it retained.
func (s *statement) explain(st *syntax.Explain) (*Result, error) {
	s.planOnly, s.tables.planOnly, s.tables.explains = !st.Analyze, !st.Analyze, true
	start, q := time.Now(), st.Query
	if st.Change != nil {
		t, err := s.tables.changed(s.ctx, st.Change.Table)
		if err != nil {
			return nil, s.at(st.Change.Table, err)
		}
		q = st.Change.For(targetOf(t))
	}
	bound, err := s.boundPlan(q)
	if err != nil {
		return nil, err
	}
	p, err := s.optimizedResult(bound)
	if err != nil {
		return nil, err
	}
	last, total := s.tables.addStep(p.root), int64(0)
	if st.Analyze {
		err = s.core.runStep(s.ctx, last, func(b *vector.Batch) error {
			total += int64(b.Len())
			return nil
		})
	}
	elapsed, columns := time.Since(start), analyzed
	if !st.Analyze {
		columns = analyzed[:1:1]
	}
	var rows [][]any
	for _, step := range s.tables.steps {
		depth := 0
		if step != last {
			rows, depth = append(rows, []any{"First, as " + step.name, nil, nil, nil}[:len(columns)]), 1
		}
		if !st.Analyze && err == nil {
			err = step.trace.Estimate(s.ctx, step.plan)
		}
		walkPlan(cmp.Or(step.trace.Plan, step.plan), depth, func(n plan.Node, depth int) {
			text := strings.Repeat("  ", depth) + strings.ReplaceAll(n.String(), cluster.RowIDName, "rowid")
			if st.Analyze {
				rows = append(rows, step.analyzeRow(n, text))
				return
			}
			where := ""
			if err == nil {
				where, err = step.trace.Planned(s.ctx, n)
			}
			rows = append(rows, []any{text + where})
		})
	}
	if err != nil {
		return nil, err
	}
	if s.tables.strict && s.session.set.login != nil && !st.Analyze {
		rows[0][0] = rows[0][0].(string) + postgresCost(p.root)
	}
	r := table(columns, rows...)
	if st.Analyze {
		r.Message = fmt.Sprintf("%s in %.3f ms on %d threads", plan.Plural(total, "row"), milliseconds(elapsed), s.core.Runner.Options(s.ctx).ThreadCount())
		if n := loss.From(s.ctx).TakeTimeTexts(); n > 0 {
			r.Message += "; " + plan.Plural(n, "time") + " parsed or formatted"
		}
	}
	return r, nil
}

// postgresCost returns the end of the first line of a plan as PostgreSQL has it, where postgres_fdw
// and some tools read the estimates. The unit is the cost of reading a hundred rows.
func postgresCost(n plan.Node) string {
	return fmt.Sprintf("  (cost=0.00..%.2f rows=%.0f width=%d)", float64(scanRows(n))/100, plan.Rows(n), 8*len(n.Fields()))
}

// analyzed are the columns of EXPLAIN ANALYZE. EXPLAIN has the first.
var analyzed = []column.Field{
	{Name: "plan", Type: column.String}, {Name: "rows", Type: column.Int}, {Name: "cpu_ms", Type: column.Float}, {Name: "memory", Type: column.Int},
}

// analyzeRow returns the row of EXPLAIN ANALYZE for an operator of s, whose line is text.
func (s *step) analyzeRow(n plan.Node, text string) []any {
	text += s.trace.Ran(n)
	f := s.stats.Node(n)
	for _, cond := range f.RuntimeFilters {
		in, ok := cond.(*plan.In)
		if !ok {
			text += ", narrowed to " + cond.String()
			continue
		}
		values := int64(len(in.List))
		if in.Set != nil {
			values = in.Set.Len()
		}
		text += fmt.Sprintf(", narrowed by %s to %s", in.X, plan.Plural(values, "value"))
	}
	if b := f.Spilled.Load(); b > 0 {
		text += fmt.Sprintf(", %.1f MB to disk", float64(b)/1e6)
	}
	var memory any // NULL if it took none
	if b := f.Memory.Load(); b > 0 {
		memory = b
	}
	return []any{text, f.Rows.Load(), milliseconds(time.Duration(max(0, f.Busy.Load()))), memory}
}

func milliseconds(d time.Duration) float64 { return float64(d.Microseconds()) / 1000 }

func walkPlan(n plan.Node, depth int, f func(plan.Node, int)) {
	f(n, depth)
	if x, ok := n.(*plan.Exchange); ok && x.Shows() {
		walkPlan(x.Input, depth+1, f)
	}
	for _, in := range n.Inputs() {
		walkPlan(in, depth+1, f)
	}
}
