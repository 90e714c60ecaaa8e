package statement

import (
	"context"
	"errors"
	"io"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/catalog"
	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/plan/lower"
	"github.com/eau2db/eau2/engine/internal/plan/optimize"
	"github.com/eau2db/eau2/engine/internal/sql"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/system/task"
	"github.com/eau2db/eau2/internal/tables/access"
	"github.com/eau2db/eau2/internal/tables/names"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// The plan cache: a repeated statement is not parsed again, and a repeated query reuses its plan.
// Nothing invalidates a plan: it names the versions of its tables, and each use compares them.

// Limits of the plan cache, in bytes of SQL text.
const (
	maxCachedText  = 32 << 10
	planCacheBytes = 256 << 10
	minCachedText  = 256 // a shorter statement counts as this long
)

// planCache holds recently parsed statements and their plans.
type planCache struct {
	mu    sync.RWMutex
	all   map[statementKey]*cachedStatement
	bytes int
}

type statementKey struct {
	dialect syntax.Dialect
	text    string
	isFrame bool // text is the Key of a frame.Query
}

func (k statementKey) bytes() int { return max(len(k.text), minCachedText) }

// cachedStatement is a parsed statement.
type cachedStatement struct {
	syntax.Reusable
	template    atomic.Pointer[template]
	description atomic.Pointer[Description]
	open        atomic.Pointer[openArgs] // only for a DataFrame
}

func (k *planCache) find(key statementKey) *cachedStatement {
	k.mu.RLock()
	defer k.mu.RUnlock()
	return k.all[key]
}

// add caches a statement if that is possible and may pay.
func (k *planCache) add(key statementKey, st syntax.Statement, hasParams bool) {
	if _, changes := st.(*syntax.Change); len(key.text) > maxCachedText || changes && !hasParams {
		return
	}
	r, ok := syntax.Reuse(st)
	if !ok {
		return
	}
	cached := &cachedStatement{Reusable: r}
	if q := r.Select(); q != nil {
		q.Cached = cached
	}
	k.store(key, cached)
}

// store adds an entry unless its key has one. It evicts others at random.
func (k *planCache) store(key statementKey, cached *cachedStatement) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.all[key] != nil {
		return
	}
	if k.all == nil {
		k.all = map[statementKey]*cachedStatement{}
	}
	k.bytes += key.bytes()
	for old := range k.all {
		if k.bytes <= planCacheBytes {
			break
		}
		k.bytes -= old.bytes()
		delete(k.all, old)
	}
	k.all[key] = cached
}

// template is the plan of a query for some versions of its tables.
type template struct {
	plan     resultPlan
	lookup   *exec.Lookup // nil if the plan has another shape
	tables   []tableVersion
	args     []argType
	warnings []string
	strict   bool
	zone     zoneSettings

	allowed atomic.Pointer[permit] // the last one; may be nil
}

// permit says that a role may read the tables of a template, while the catalogue has a Serial.
type permit struct {
	role   catalog.RoleID
	serial uint64
}

// tableVersion is all that a plan assumes about a table or view.
type tableVersion struct {
	name, id string // the name as the query has it
	absent   bool   // no macro takes the place of a built-in function
	reader   access.Reader
}

func (a askedTable) version() tableVersion {
	if a.table == nil {
		return tableVersion{name: a.name, absent: true}
	}
	return tableVersion{name: a.name, id: a.table.ID(), reader: a.reader}
}

// argType is all that a plan assumes about the value of a parameter.
type argType struct {
	name  string
	typ   column.Type
	typed bool
	plain bool // the argument is one value without a kind, and not NULL
	exact bool // the argument is a decimal number that a FLOAT holds

	isCode    bool
	goForm    int // see govalue.Datum.Form
	sub       sqltype.Subtype
	otherUUID bool // the argument is a UUID in an unusual text, which the binder may replace
}

func typeOf(a syntax.Arg) argType {
	usual, _ := sqltype.UsualUUID(a.Value.Str)
	one := a.Value.Valid && a.Set == nil && a.List == nil && !hasDigits(a)
	return argType{
		name: a.Name, typ: a.Value.Type, typed: a.Typed, goForm: a.Go.Form(), isCode: a.Code != nil,
		plain: one && a.Kind.Is(sqltype.Kind{Sub: a.Kind.Sub}),
		exact: one && a.Kind.Is(sqltype.Numeric.Kind),
		sub:   a.Kind.Sub, otherUUID: usual != a.Value.Str,
	}
}

// hasDigits reports whether a is a number that a FLOAT or INT does not hold.
func hasDigits(a syntax.Arg) bool { return a.Value.Type != column.String && a.Value.Str != "" }

// runCached runs a query from the plan cache.
func (s *statement) runCached(k *cachedStatement) (*Result, error) {
	if t := k.template.Load(); t != nil {
		if tables := s.tablesOf(t); tables != nil {
			return s.runTemplate(t, tables)
		}
		s.planner.asked = nil
	}
	st, err := k.With(s.args)
	if err != nil {
		return nil, err
	}
	b, err := s.bindWithWarnings(st.(*syntax.Select).Query)
	if err != nil {
		return nil, err
	}
	return s.runAndCache(k, b)
}

// runAndCache runs a bound query, and stores its plan in k if that can be reused.
func (s *statement) runAndCache(k *cachedStatement, b *sql.Bound) (_ *Result, err error) {
	var p resultPlan
	switch _, whole := b.Plan.(*plan.Scan); {
	case whole, b.Varies, b.Args == nil, s.planner.uncacheable, s.core.Optimize != nil:
	case len(s.args) == 0:
		if p, err = s.optimizedResult(b.Plan); err != nil {
			return nil, err
		}
		if s.planner.uncacheable { // the plan has the results of steps
			return s.planner.start(s.ctx, p, s.end), nil
		}
		b.Warnings = append(b.Warnings, crossJoinWarnings(p.root)...)
	default:
		if s.needsDigitsOfArgs(b.Plan) {
			break
		}
		p, _ = s.withDisplayScales(b.Plan, func(bound plan.Node) (resultPlan, error) {
			n := optimize.WithParams(bound, b.Args)
			if n == nil {
				return resultPlan{}, nil
			}
			n, wide := lower.Results(n)
			return newResultPlan(bound, optimize.Optimize(fold(s.ctx, plan.AddChecks(n))), wide), nil
		})
	}
	if p.root == nil || s.ctx.Err() != nil {
		return s.rowsOf(b.Plan, s.end)
	}
	t, tables := s.newTemplate(p)
	t.warnings = b.Warnings
	k.template.Store(t)
	return s.runTemplate(t, tables)
}

// needsDigitsOfArgs reports whether a bound plan may use the digits of a FLOAT argument of s. A
// Param would stand only for its binary value.
func (s *statement) needsDigitsOfArgs(bound plan.Node) bool {
	if slices.ContainsFunc(s.args, hasDigits) {
		return true
	}
	if !slices.ContainsFunc(s.args, func(a syntax.Arg) bool { return a.Value.Type == column.Float }) {
		return false
	}
	n, _ := lower.Results(bound)
	return plan.UsesWideDecimals(n)
}

// emptyTemplate returns a template with all that the binding of s depends on, and its tables.
func (s *statement) emptyTemplate() (t *template, tables []plan.Table) {
	t = &template{strict: s.planner.strict, zone: s.planner.zone}
	for _, a := range s.planner.asked {
		t.tables = append(t.tables, a.version())
		if a.table != nil {
			tables = append(tables, a.table)
		}
	}
	for _, a := range s.args {
		t.args = append(t.args, typeOf(a))
	}
	return t, tables
}

// newTemplate returns an optimized plan of s as a template, and its tables.
func (s *statement) newTemplate(p resultPlan) (*template, []plan.Table) {
	t, tables := s.emptyTemplate()
	t.plan = p
	t.plan.root = optimize.Template(p.root, func(table plan.Table) int { return slices.Index(tables, table) })
	isNoEnum := func(t plan.Table) bool { return !names.Type.Has(t.Name()) }
	if len(tables) > 0 && isNoEnum(tables[0]) && !slices.ContainsFunc(tables[1:], isNoEnum) {
		t.lookup = exec.NewLookup(t.plan.root)
	}
	return t, tables
}

// tablesOf returns the tables for a template, or nil if it is not right for s.
func (s *statement) tablesOf(t *template) []plan.Table {
	sameSettings := t.strict == s.planner.strict && t.zone == s.planner.zone
	if !sameSettings || !slices.EqualFunc(t.args, s.args, func(t argType, a syntax.Arg) bool { return t == typeOf(a) }) {
		return nil
	}
	if !s.planner.limited || s.planner.tables.tx != nil {
		return s.planner.versions(s.ctx, t.tables, s.planner.allowRead)
	}
	return s.permittedTables(t)
}

// permittedTables is planner.versions, but repeats no checks of privileges while nothing changes.
func (s *statement) permittedTables(t *template) []plan.Table {
	wanted, last := permit{s.session.CurrentRole(s.ctx), s.planner.tables.snapshot().Serial()}, t.allowed.Load()
	if last != nil && *last == wanted {
		return s.planner.versions(s.ctx, t.tables, func(context.Context, access.Reader, string) error { return nil })
	}
	tables := s.planner.versions(s.ctx, t.tables, s.planner.allowRead)
	// Another call on the session may have set a role meanwhile.
	if tables != nil && s.session.CurrentRole(s.ctx) == wanted.role {
		t.allowed.Store(new(wanted))
	}
	return tables
}

// versions returns some tables, or nil if one has another version by now, or may not be read.
func (pl *planner) versions(ctx context.Context, of []tableVersion, allow readCheck) []plan.Table {
	tables := make([]plan.Table, 0, len(of))
	for _, v := range of {
		table, err := pl.tableIf(ctx, sql.TableRef{Name: v.name, Reader: v.reader}, allow)
		if v.absent && errors.Is(err, sql.ErrNoTable) {
			continue
		}
		if stored, ok := table.(*cluster.Table); err != nil || !ok || stored.ID() != v.id {
			return nil
		}
		tables = append(tables, table)
	}
	return tables
}

// runTemplate runs a template with the values of s.
func (s *statement) runTemplate(t *template, tables []plan.Table) (*Result, error) {
	Warn(s.ctx, t.warnings...)
	values := make([]column.Value, len(s.args))
	for i, a := range s.args {
		values[i] = a.Value
	}
	if t.lookup != nil && (!tables[0].(*cluster.Table).Shared() || !s.core.Node.Clustered()) {
		var found []*vector.Batch
		err := task.Run(func() (err error) {
			found, err = t.lookup.Run(s.ctx, tables[0], values)
			return err
		})
		if err == nil {
			s.end()
			r := t.plan.result((*batchList)(&found))
			r.End = s.planner.tables.release
			return r, nil
		}
	}
	p := t.plan
	p.root = optimize.Fill(p.root, tables, values)
	return s.planner.start(s.ctx, p, s.end), nil
}

// batchList is a Batches whose rows are already computed.
type batchList []*vector.Batch

func (l *batchList) Next() (*vector.Batch, error) {
	if len(*l) == 0 {
		return nil, io.EOF
	}
	b := (*l)[0]
	*l = (*l)[1:]
	return b, nil
}

func (l *batchList) Close() error { return nil }
