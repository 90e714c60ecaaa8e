package statement

import (
	"github.com/eau2db/eau2/engine/internal/goapi/frame"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/plan/optimize"
	"github.com/eau2db/eau2/engine/internal/sql"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// DataFrames in the plan cache. All values of a frame are parameters of its SQL, also those that a
// user would write as literals. Those for which a template can have a Param are open, and the
// others are a part of its key. The entry whose key has no values says which are open.

// openArgs has the indexes of the open values of a frame.
type openArgs map[int]bool

// key returns the key of the template of q. Its text is "" if q cannot be cached.
func (open openArgs) key(q *frame.Query) statementKey {
	return statementKey{q.Dialect, q.Key(maxCachedText, func(i int) bool { return open[i] }), true}
}

// args returns the arguments with which the template of q is made and run.
func (open openArgs) args(q *frame.Query) []syntax.Arg {
	if len(open) == 0 {
		return nil
	}
	return q.Args
}

func keyWithoutValues(q *frame.Query) statementKey {
	return statementKey{q.Dialect, q.Key(maxCachedText, func(int) bool { return true }), true}
}

// collectFrame runs the query of a DataFrame.
func (s *statement) collectFrame(q *syntax.Query) (*Result, error) {
	var t *template
	var tables []plan.Table
	f := q.Frame.(*frameQuery)
	f.describe = s.cachedSchema
	f.hasPlan = func() bool {
		t, tables = s.frameTemplate(f.generated)
		return tables != nil
	}
	b, err := s.bindWithWarnings(q)
	if err != nil {
		return nil, err
	}
	if tables != nil {
		return s.runTemplate(t, tables)
	}
	if cached := s.frameEntry(f.generated, b); cached != nil {
		return s.runAndCache(cached, b)
	}
	return s.rowsOf(b.Plan, s.end)
}

// cachedSchema returns the columns of a part of a DataFrame. It caches them as a template without
// operators.
func (s *statement) cachedSchema(q *frame.Query) (sqltype.Schema, error) {
	if t, tables := s.frameTemplate(q); tables != nil {
		return t.plan.schema, nil
	}
	b, err := s.planner.bindSteps(s.ctx, q, false)
	if err != nil {
		return sqltype.Schema{}, err
	}
	schema := plan.SchemaOf(b.Plan)
	if cached := s.frameEntry(q, b); cached != nil {
		t, _ := s.emptyTemplate()
		t.plan.schema = schema
		cached.template.Store(t)
	}
	return schema, nil
}

// frameTemplate returns the template of q and its tables, and sets s.args for it. The tables are
// nil if q must be bound.
func (s *statement) frameTemplate(q *frame.Query) (*template, []plan.Table) {
	defer func() { s.planner.asked = nil }()
	if s.planner.uncacheable {
		return nil, nil
	}
	var open openArgs
	cached := s.core.plans.find(keyWithoutValues(q))
	if cached != nil && cached.open.Load() != nil {
		open = *cached.open.Load()
	}
	if len(open) < len(q.Args) {
		cached = s.core.plans.find(open.key(q))
	}
	if cached == nil || cached.template.Load() == nil {
		return nil, nil
	}
	t := cached.template.Load()
	s.args = open.args(q)
	return t, s.tablesOf(t)
}

// frameEntry returns the entry for the template of q, which has been bound as b, and sets s.args
// and b.Args for it. If there is none, it adds one for the next time, where that is possible.
func (s *statement) frameEntry(q *frame.Query, b *sql.Bound) *cachedStatement {
	if b.Varies || s.planner.uncacheable {
		return nil
	}
	s.args, b.Args = q.Args, optimize.PossibleParams(b.Plan, b.Args)
	if len(b.Args) > 0 && s.needsDigitsOfArgs(b.Plan) {
		clear(b.Args)
	}
	open := openArgs{}
	for _, i := range b.Args {
		open[i] = true
	}
	s.args = open.args(q)
	plans, key, general := &s.core.plans, open.key(q), keyWithoutValues(q)
	if key.text == "" {
		return nil
	}
	cached := plans.find(key)
	plans.store(key, new(cachedStatement))
	if len(open) > 0 {
		plans.store(general, new(cachedStatement))
	}
	if entry := plans.find(general); entry != nil {
		entry.open.Store(&open)
	}
	return cached
}
