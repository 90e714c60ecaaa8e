package statement

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"strings"
	"time"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/plan/optimize"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/engine/internal/vector/loss"
	"github.com/eau2db/eau2/internal/system/schedule"
	"github.com/eau2db/eau2/internal/tables/names"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// explain returns the plan of a query, with a row for each operator and its inputs below it. With
// ANALYZE it runs the query, and adds the number of rows from each operator, the time it took, and
// the memory for the rows that it retained.
func (s *statement) explain(st *syntax.Explain) (*Result, error) {
	if st.Analyze && st.Change != nil {
		return s.analyzeChange(st)
	}
	s.planner.mode = planning
	if st.Analyze {
		s.planner.mode = analyzing
	}
	start := time.Now()
	root, err := s.explainedPlan(st)
	if err != nil {
		return nil, err
	}
	last, planTime, total := s.planner.addStep(root), time.Since(start), int64(0)
	if st.Analyze {
		last.keepsLittle = true
		err = s.core.runStep(s.ctx, last, func(b *vector.Batch) error {
			total += int64(b.Len())
			return nil
		})
	}
	if err != nil {
		return nil, err
	}
	return s.explainSteps(st, total, planTime, time.Since(start))
}

// analyzeChange makes a change, and returns the plan that has computed its rows. The times end
// before the commit.
func (s *statement) analyzeChange(st *syntax.Explain) (r *Result, _ error) {
	start, change := time.Now(), *st.Change
	change.All = false // a truncation has no plan
	changed, err := s.modifyWith(&change, func(m *modifier, n plan.Node) (err error) {
		planTime := time.Since(start)
		m.planner.mode = analyzing
		if err = m.stream(n); err == nil {
			r, err = s.explainSteps(st, m.inserted+m.matched.Len(), planTime, time.Since(start))
		}
		return err
	})
	if err != nil {
		return nil, err
	}
	changed.Close() // nobody reads the rows of RETURNING
	r.Affected = changed.Affected
	return r, nil
}

// explainSteps returns the result of st. The last step of s has given total rows, if it has run.
func (s *statement) explainSteps(
	st *syntax.Explain, total int64, planTime, elapsed time.Duration,
) (_ *Result, err error) {
	steps, estimate := make([]*operator, len(s.planner.steps)), optimize.Estimator(s.core.Runner.OptimizerOptions(s.ctx))
	for i := 0; i < len(steps) && err == nil; i++ {
		steps[i], err = s.planner.steps[i].operators(s.ctx, st.Analyze, estimate)
	}
	if err != nil {
		return nil, err
	}
	_, waits := schedule.JobOf(s.ctx).Waits()
	if st.Format != syntax.OperatorTable {
		return newPostgresPlan(st, steps, planTime, elapsed-planTime, waits).result(st)
	}
	r := s.operatorTable(st, steps)
	if st.Analyze {
		threads := s.core.Runner.Options(s.ctx).ThreadCount()
		r.Message = fmt.Sprintf("%s in %.3f ms on %d threads", plan.Plural(total, "row"), milliseconds(elapsed), threads)
		if n := loss.From(s.ctx).TakeTimeTexts(); n > 0 {
			r.Message += "; " + plan.Plural(n, "time") + " parsed or formatted"
		}
		r.Message += waitsText(waits)
	}
	return r, nil
}

// explainedPlan returns the optimized plan of the query or the change of st.
func (s *statement) explainedPlan(st *syntax.Explain) (plan.Node, error) {
	q := st.Query
	if st.Change != nil {
		t, err := s.planner.changed(s.ctx, st.Change.Table, "EXPLAIN")
		if err != nil {
			return nil, s.at(st.Change.Table, err)
		}
		target := s.targetOf(t)
		target.Patches = func(cols []int, rows float64) (bool, error) { return mayPatch(t, cols, rows), nil }
		q = st.Change.For(target)
	}
	bound, err := s.boundPlan(q)
	if err != nil {
		return nil, err
	}
	p, err := s.optimizedResult(bound)
	return p.root, err
}

// operatorTable returns the plans of the steps in eau2's own format.
func (s *statement) operatorTable(st *syntax.Explain, steps []*operator) *Result {
	var rows [][]any
	for _, op := range steps[:len(steps)-1] {
		rows = op.appendRows(append(rows, []any{"First, as " + op.step.name, nil, nil, nil}), 1, st.Analyze)
	}
	last := steps[len(steps)-1]
	rows = last.appendRows(rows, 0, st.Analyze)
	forPostgres := s.planner.strict && s.session.set.login != nil
	if forPostgres && !st.Analyze {
		rows[0][0] = fmt.Sprintf("%s  %s", rows[0][0], last.estimate())
	}
	columns := explainColumns(st).Columns
	for i := range rows {
		rows[i] = rows[i][:len(columns)]
	}
	return table(columns, rows...)
}

// explainColumns returns the columns of the result of st.
func explainColumns(st *syntax.Explain) (columns sqltype.Schema) {
	switch {
	case st.Format == syntax.PostgresJSON:
		columns.Add("QUERY PLAN", sqltype.AnyJSON)
	case st.Format == syntax.PostgresText:
		columns.Columns = []column.Field{{Name: "QUERY PLAN", Type: column.String}}
	case st.Analyze:
		columns.Columns = analyzed
	default:
		columns.Columns = analyzed[:1:1]
	}
	return columns
}

// analyzed are the columns of EXPLAIN ANALYZE. EXPLAIN has the first.
var analyzed = []column.Field{
	{Name: "plan", Type: column.String}, {Name: "rows", Type: column.Int},
	{Name: "cpu_ms", Type: column.Float}, {Name: "memory", Type: column.Int},
}

// operator is a node of a plan, with what EXPLAIN says of it.
type operator struct {
	step   *step
	node   plan.Node
	text   string
	inputs []*operator

	estimated func() float64 // the rows that the optimizer expects

	// If it has run:
	rows, memory int64
	busy         time.Duration // excludes the time of the inputs
}

// operators returns the root of those of s.
func (s *step) operators(ctx context.Context, hasRun bool, estimate func(plan.Node) float64) (*operator, error) {
	if !hasRun {
		if err := s.trace.Estimate(ctx, s.plan); err != nil {
			return nil, err
		}
	}
	return s.operator(ctx, cmp.Or(s.trace.Plan, s.plan), hasRun, estimate)
}

func (s *step) operator(ctx context.Context, n plan.Node, hasRun bool, estimate func(plan.Node) float64) (*operator, error) {
	op := &operator{step: s, node: n, text: names.Show(withRowID(n.String()))}
	op.estimated = func() float64 {
		const mostRows = 1e18 // JSON has no infinity
		return math.Round(min(estimate(n), mostRows))
	}
	if hasRun {
		op.addStats()
	} else {
		where, err := s.trace.Planned(ctx, n)
		if err != nil {
			return nil, err
		}
		op.text += where
	}
	inputs := n.Inputs()
	if x, ok := n.(*plan.Exchange); ok && x.Shows() {
		inputs = append([]plan.Node{x.Input}, inputs...)
	}
	for _, in := range inputs {
		input, err := s.operator(ctx, in, hasRun, estimate)
		if err != nil {
			return nil, err
		}
		op.inputs = append(op.inputs, input)
	}
	return op, nil
}

// withRowID gives the hidden column of row ids a readable name in the text of a plan.
func withRowID(text string) string { return strings.ReplaceAll(text, cluster.RowIDName, "rowid") }

// addStats adds what was measured while op ran.
func (op *operator) addStats() {
	op.text += op.step.trace.Ran(op.node)
	f := op.step.stats.Node(op.node)
	for _, cond := range f.RuntimeFilters {
		in, ok := cond.(*plan.In)
		if !ok {
			op.text += ", narrowed to " + cond.String()
			continue
		}
		values := int64(len(in.List))
		if in.Set != nil {
			values = in.Set.Len()
		}
		op.text += fmt.Sprintf(", narrowed by %s to %s", in.X, plan.Plural(values, "value"))
	}
	if passes := f.Passes.Load(); passes > 1 {
		op.text += fmt.Sprintf(", in %d passes", passes)
	}
	if b := f.Spilled.Load(); b > 0 {
		op.text += fmt.Sprintf(", %.1f MB to disk", float64(b)/1e6)
	}
	op.rows, op.memory, op.busy = f.Rows.Load(), f.Memory.Load(), time.Duration(max(0, f.Busy.Load()))
}

// totalBusy returns the time of op and of all operators below it.
func (op *operator) totalBusy() time.Duration {
	total := op.busy
	for _, input := range op.inputs {
		total += input.totalBusy()
	}
	return total
}

// appendRows appends the rows of EXPLAIN ANALYZE for op and its inputs.
func (op *operator) appendRows(rows [][]any, depth int, withEstimates bool) [][]any {
	var memory any // NULL if it took none
	if op.memory > 0 {
		memory = op.memory
	}
	text := strings.Repeat("  ", depth) + op.text
	if _, passesAll := op.node.(*plan.Project); withEstimates && !passesAll {
		text += " (expected " + plan.Plural(int64(op.estimated()), "row") + ")"
	}
	rows = append(rows, []any{text, op.rows, milliseconds(op.busy), memory})
	for _, input := range op.inputs {
		rows = input.appendRows(rows, depth+1, withEstimates)
	}
	return rows
}

func milliseconds(d time.Duration) float64 { return float64(d.Microseconds()) / 1000 }
