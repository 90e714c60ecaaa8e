package statement

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/plan/lower"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// expiryCheck finds out whether a refresh of all rows erases totals whose source has expired. It
// compares the earliest row of the view, or without times the number of its rows, and then the
// counts or sums of its groups. It misses a loss that new rows make up for.
type expiryCheck struct {
	s            *statement
	view, source string    // source is "" if none has a retention
	cutoff       time.Time // earlier rows of source expire
	times, keys  []string  // the columns that are no aggregates; times come from retain_by
	before       viewSummary
	query        *refreshQuery
}

type viewSummary struct {
	all      plan.Node
	rows     int64
	earliest []column.Value // the times, and then all columns; nil if there is no such row
}

// newExpiryCheck looks at a view before q replaces its rows.
func (s *statement) newExpiryCheck(view string, q *refreshQuery) (c *expiryCheck, err error) {
	c = &expiryCheck{s: s, view: view, query: q}
	for _, asked := range s.planner.asked {
		if asked.table == nil || asked.table.Schema().Retain == "" {
			continue
		}
		text, _ := retentionOf(new(asked.table.Schema())).cutoff(time.Now()) // else nothing expires
		if at, ok := sqltype.Timestamp.Time(text); ok && at.UTC().After(c.cutoff) {
			c.source, c.cutoff = asked.table.Name(), at.UTC()
		}
	}
	if c.source == "" {
		return c, nil
	}
	for i, f := range q.plan.Fields() {
		switch l := q.columns[i]; {
		case l.has(fromAggregate):
		case l.has(fromRetainColumn):
			c.times = append(c.times, f.Name)
		default:
			c.keys = append(c.keys, f.Name)
		}
	}
	c.before, err = c.summarize()
	return c, err
}

// finish looks at the refreshed view, and warns.
func (c *expiryCheck) finish() error {
	if c.before.rows == 0 {
		return nil
	}
	after, err := c.summarize()
	if err != nil {
		return err
	}
	if c.hasLost(after) {
		Warn(c.s.ctx, fmt.Sprintf("%s no longer includes the rows that have expired from %s; "+
			"a REFRESH with WHERE keeps earlier totals", c.view, c.source))
	} else if c.hasShrunk(after) {
		Warn(c.s.ctx, fmt.Sprintf("totals of %s have shrunk, perhaps by rows that have expired from %s", c.view, c.source))
	}
	return nil
}

// hasShrunk reports whether a group has a smaller count now, or without counts a smaller sum. It is
// false if that cannot be computed: a warning is not worth a failed refresh.
func (c *expiryCheck) hasShrunk(after viewSummary) bool {
	if old := c.before.earliest; old != nil {
		if at, ok := sqltype.Timestamp.Time(old[0].Str); ok && !at.UTC().Before(c.cutoff) {
			return false
		}
	}
	cols := c.query.columns.with(isCount)
	if cols == nil {
		cols = c.query.columns.with(isSum)
	}
	if cols == nil || c.query.key == nil || !slices.Equal(c.before.all.Fields(), after.all.Fields()) {
		return false
	}
	j, err := c.query.key.join(plan.Semi, c.before.all, after.all)
	if err != nil {
		return false
	}
	shrunk, err := compareSides(j, ">", cols[0])
	if err != nil {
		return false
	}
	j.On = plan.And(j.On, shrunk)
	row, _ := c.onlyRow(&plan.Limit{Input: j, Limit: 1})
	return row != nil
}

func (c *expiryCheck) hasLost(after viewSummary) bool {
	old, next, n := c.before.earliest, after.earliest, len(c.times)
	if old == nil || next == nil {
		return after.rows < c.before.rows
	}
	if at, ok := sqltype.Timestamp.Time(old[0].Str); ok && at.UTC().Before(c.cutoff) {
		return slices.CompareFunc(old, next, column.Value.Compare) != 0 // a part may have expired
	}
	return slices.CompareFunc(old[:n], next[:n], column.Value.Compare) < 0
}

func (c *expiryCheck) summarize() (summary viewSummary, err error) {
	t, err := c.s.peek(c.view)
	if err != nil {
		return summary, err
	}
	c.s.planner.tables.hold(t)
	summary.all, summary.rows = plan.AllOf(t), t.Rows()
	if n := c.earliestRow(summary.all); n != nil && summary.rows > 0 {
		summary.earliest, err = c.onlyRow(n)
	}
	return summary, err
}

// onlyRow runs a plan of at most one row.
func (c *expiryCheck) onlyRow(n plan.Node) (row []column.Value, err error) {
	n, _ = lower.Results(n)
	st, err := c.s.planner.newStep(c.s.ctx, n)
	if err != nil {
		return nil, err
	}
	err = c.s.core.runStep(c.s.ctx, st, func(b *vector.Batch) error {
		for col := 0; col < b.Width() && b.Len() > 0; col++ {
			v := b.Col(col).Value(0)
			v.Str = strings.Clone(v.Str)
			row = append(row, v)
		}
		return nil
	})
	return row, err
}

// earliestRow returns the plan for viewSummary.earliest, or nil if rows lacks the columns.
func (c *expiryCheck) earliestRow(rows plan.Node) plan.Node {
	if c.times == nil {
		return nil
	}
	columns, names := plan.ColumnsOf(rows), sqltype.FieldNames(rows.Fields())
	sorted := &plan.Sort{Limit: -1}
	var keys []plan.Expr
	for _, name := range slices.Concat(c.times, c.keys) {
		col := slices.Index(names, name)
		if col < 0 {
			return nil
		}
		keys = append(keys, columns[col])
		sorted.Keys = append(sorted.Keys, plan.SortKey{Expr: columns[col]})
	}
	sorted.Input = &plan.Filter{Input: rows, Cond: &plan.IsNull{X: keys[0], Negate: true}}
	return &plan.Project{
		Input: &plan.Limit{Input: sorted, Limit: 1},
		Exprs: slices.Concat(keys[:len(c.times)], columns), Names: slices.Concat(c.times, names),
	}
}
