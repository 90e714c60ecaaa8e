package sql

import (
	"context"
	"errors"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/engine/internal/vector/loss"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/tables/access"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// Bound is a query with resolved names and types.
type Bound struct {
	Plan     plan.Node
	Nulls    []bool // columns that are the constant NULL, which fits any type; or nil
	Warnings []string
	// Ambiguities are those Warnings that name stored SQL with two possible meanings.
	Ambiguities []string

	// Varies means that the plan has values that may differ the next time, such as that of NOW().
	Varies bool
	// ShowsTypes means that the plan has the type of a value as a constant, from TYPEOF.
	ShowsTypes bool
	// AllMembers means that the plan has a path for each member of a struct, as from s.*.
	AllMembers bool
	// Args has the constants that were made of the values of parameters, with the index of each
	// value. It is nil if a value was used in another way, except that BindSteps only omits that.
	Args map[*plan.Const]int

	Changes *Changes // nil unless the query is that of a Change
}

// Bind resolves the names of a query with a catalogue, and returns its typed plan. The plan is not
// optimised yet. Errors are *Error. Bind asks the catalogue once for a table or file, and again
// in the views of each owner.
//
// LOAD makes a column without values STRING. So if a query fails to bind with the types of its
// tables, such columns may have any type.
func Bind(ctx context.Context, q *syntax.Query, cat Catalogue, args []syntax.Arg) (*Bound, error) {
	return purpose{}.bindQuery(ctx, q, cat, args)
}

// purpose says what a binder finds out besides the plan. It does not hold within views and macros.
type purpose struct {
	resolution *Resolution // nil unless the binder reports what it resolves
	noValues   bool        // see BindTypes
	steps      *Steps      // nil unless the query is that of a DataFrame
	inference  *inference  // nil unless it finds the types of the parameters
}

func (p purpose) bindQuery(ctx context.Context, q *syntax.Query, cat Catalogue, args []syntax.Arg) (*Bound, error) {
	b := newBinder(ctx, q, cat)
	b.purpose = p
	return b.bindStatement(args)
}

// bindStatement binds the query of a new binder, in as many attempts as that takes.
func (b *binder) bindStatement(args []syntax.Arg) (*Bound, error) {
	attempts := 0
	o, err := b.fallback.readStatement(b.Query, func(reading syntax.Reading) (outcome, error) {
		next := b
		if attempts > 0 {
			next = b.again()
		}
		attempts++
		next.reading = reading
		return next.bindOrRelax(args)
	})
	if err != nil {
		return nil, err
	}
	return o.binder.finish(o.rel)
}

// again returns a binder for another attempt at the query of b.
func (b *binder) again() *binder {
	v := newBinder(b.ctx, b.Query, b.cat)
	v.purpose, v.tables, v.allowed, v.fallback, v.reading = b.purpose, b.tables, b.allowed, b.fallback, b.reading
	v.reader = b.reader
	return v
}

// bindOrRelax is bind with a second attempt for a query that is too large or has empty columns.
func (b *binder) bindOrRelax(args []syntax.Arg) (outcome, error) {
	o, err := b.bind(args)
	_, canRun := b.cat.(Runner)
	if canRun && errors.Is(err, errTooLarge) && b.purpose == (purpose{}) {
		again := b.again()
		again.runsCTEs = true
		clear(b.fallback.chosen)
		return again.bind(args)
	}
	if err != nil && b.hasEmpty() {
		again := b.again()
		again.untyped = true
		if o, err := again.bind(args); err == nil {
			return o, nil
		}
	}
	return o, err
}

// hasEmpty reports whether a table of the query has a STRING column without values.
func (b *binder) hasEmpty() bool {
	for _, t := range b.tables {
		kinds := t.Kinds()
		for i, f := range t.Fields() {
			if sqltype.NewType(f.Type, kinds.At(i)).Seen().Storage == column.String && isEmpty(t, i) {
				return true
			}
		}
	}
	return false
}

func (b *binder) bind(args []syntax.Arg) (outcome, error) {
	q := b.Query
	if err := b.bindParams(args); err != nil {
		return outcome{}, err
	}
	bind := func() (*rel, error) { return b.query(q.Body, nil) }
	if q.Change != nil {
		bind = b.bindChange
	} else if b.steps != nil {
		bind = b.bindSteps
	}
	r, err := bind()
	if err == nil {
		r = b.withDistinctNames(r)
	}
	return outcome{binder: b, rel: r}, err
}

// finish makes r the result of the statement.
func (b *binder) finish(r *rel) (*Bound, error) {
	q := b.Query
	b.warnings = append(b.warnings, b.fallback.ambiguities...)
	if q.Stored == nil && (b.reading != nil || q.HasFormerPrecedence) {
		b.warn(formerPrecedenceWarning)
	}
	if q.UniqueNames {
		if err := b.unique(r); err != nil {
			return nil, err
		}
	}
	isPart := q.Change != nil || b.steps != nil && b.steps.IsArgument
	if b.zone.exists() && !isPart && !q.UniqueNames {
		r.node = b.withShownValues(r.node)
		if b.infinite && b.Dialect.Rules().FiniteResults {
			r.node = withFiniteFloats(r.node)
		}
	}
	nulls := make([]bool, len(r.cols))
	for i, c := range r.cols {
		nulls[i] = c.null
	}
	return &Bound{
		Plan: r.node, Nulls: nulls, Warnings: b.warnings, Ambiguities: b.fallback.ambiguities, Changes: b.changes,
		Varies: b.varies, ShowsTypes: b.showsTypes, AllMembers: b.allMembers, Args: b.argConstants(),
	}, nil
}

// newBinder returns the binder for the text of a statement.
func newBinder(ctx context.Context, q *syntax.Query, cat Catalogue) *binder {
	all := &shared{
		ctx: ctx, zoneName: zoneNameOf(cat), budget: maxSize, fallback: &fallback{},
		allowed: map[tableUse]bool{}, once: map[*function.Func]plan.Expr{}, sizes: map[plan.Expr]int{},
	}
	return all.binderFor(q, inherited{cat: cat, tables: map[string]plan.Table{}, zone: all.zoneIn(q.Dialect)})
}

// binderFor returns a binder for one of the texts of the statement.
func (s *shared) binderFor(q *syntax.Query, around inherited) *binder {
	return &binder{
		Query: q, shared: s, inherited: around,
		tokenOf: map[plan.Expr]int{}, ctes: map[*ast.With]boundCTE{}, cteScopes: map[*ast.With]*scope{},
		params: map[int]syntax.Arg{}, fromArgs: map[*plan.Const]int{}, settledArgs: map[*plan.Const]bool{},
	}
}

// unique checks that all columns have distinct names, as a new table requires.
func (b *binder) unique(r *rel) error {
	seen := map[string]bool{}
	for _, f := range r.node.Fields() {
		if seen[f.Name] {
			return b.CodedErrorf(sqlstate.DuplicateColumn, b.Lo, "give one of them another name with AS", "two columns of the table would be called %s", f.Name)
		}
		seen[f.Name] = true
	}
	return nil
}

const (
	maxDepth   = 1000    // nesting of an expression; ANDs or ORs side by side count once
	maxColumns = 4096    // columns of a SELECT list, unless its table has more
	maxSize    = 250_000 // columns of a plan and their subexpressions, counted at each use
	tableSize  = 125     // size of a table besides its columns
)

// shared is the state of a whole statement. The binders of all its texts point to the same one.
type shared struct {
	ctx      context.Context
	zoneName string // the session's time zone, as package times names it
	fallback *fallback
	allowed  map[tableUse]bool            // see find
	once     map[*function.Func]plan.Expr // values of functions such as NOW(): one in a statement
	sizes    map[plan.Expr]int            // sizes of bound expressions
	budget   int                          // remainder of maxSize; a CTE counts each time it is used

	defining bool // the first of views is a macro that is being created
	untyped  bool // STRING columns of tables that have no values fit any type
	runsCTEs bool // see isWorthRunning

	warnings    []string
	losses      *loss.Tally // counts what a Change loses of the values that it computes while it is bound
	varies      bool        // see Bound
	readsClock  bool        // the current step of a DataFrame depends on NOW() or its like
	showsTypes  bool        // see Bound
	allMembers  bool        // see Bound
	infinite    bool        // the statement has an infinite FLOAT; see the rule FiniteResults
	hasUBigInts bool        // the statement reads a UBIGINT as digits; see asResult
}

// inherited is the state of a place in a statement. Stored SQL starts with a copy of it.
type inherited struct {
	cat      Catalogue
	tables   map[string]plan.Table // the tables found in cat so far; a file has the key '+name
	reader   access.Reader
	zone     sessionZone
	views    []string // the views and macros around the place, the innermost last
	depth    int
	trying   bool // the place is within TRY(…)
	inBranch bool // the place may never be evaluated
	inRound  bool // see round
}

// binder binds one text: a statement, or stored SQL that the statement uses.
type binder struct {
	*syntax.Query
	*shared
	inherited
	purpose

	reading     syntax.Reading       // nil unless the text has the former precedence
	macro       *expansion           // nil unless the text is that of a macro or a formula
	params      map[int]syntax.Arg   // the value at the token of each parameter
	fromArgs    map[*plan.Const]int  // the token of each constant that a parameter has become
	settledArgs map[*plan.Const]bool // the constants of fromArgs that have been converted for a type
	inspected   []plan.Expr          // see dependOn
	tokenOf     map[plan.Expr]int    // the token of each column in an expression
	asOID       map[ast.Expr]bool    // see keepOIDs; may be nil
	labels      stepLabels
	ctes        map[*ast.With]boundCTE
	cteScopes   map[*ast.With]*scope // the enclosing scope of each WITH in a subquery
	cteOuter    *scope               // the enclosing scope of the CTE that is being bound, or nil
	column      chosenColumn         // what COLUMNS(…) stands for; zero outside its expression
	longNumbers bool                 // see allowLongNumbers
	notesParts  bool                 // casts have function.NotedParts
	counted     []string             // the countedTables of the SELECT whose FROM is being bound
	described   *ast.Source          // see describedRows; may be nil
	inserted    insertedFiles        // see withDestination
	inExpr      bool                 // the expression to bind is part of another one
	changes     *Changes             // see Bound
	targetKinds sqltype.Kinds        // the declaredKinds of the table of a Change that reads it
}

func (b *binder) isStrict() bool {
	session := b.cat.Session()
	return session != nil && session.Strict()
}

// strictCasts reports whether a cast that fails is an error.
func (b *binder) strictCasts() bool { return b.Dialect.Rules().StrictCasts || b.isStrict() }

// charge adds size to the size of the plan. It returns an error at token at if the plan is then too
// large.
func (b *binder) charge(at, size int) error {
	if b.budget -= size; b.budget < 0 {
		return b.CodedErrorf(sqlstate.StatementTooComplex, at, syntax.MaterializeHint,
			"the query is too large, counting each use of a table, an alias and a WITH query").Because(errTooLarge)
	}
	return nil
}

// size returns the number of subexpressions of e. One that e uses twice counts twice.
func (b *binder) size(e plan.Expr) int {
	n, known := b.sizes[e]
	if known {
		return n
	}
	parts := plan.Children(e)
	if c, ok := e.(*plan.Call); ok && c.Body != nil {
		parts = append(slices.Clip(parts), c.Body)
	}
	if a, ok := e.(*aggRef); ok {
		parts = slices.Clone(a.agg.Args)
		for _, k := range a.agg.OrderBy {
			parts = append(parts, k.Expr)
		}
	}
	n = 1
	for _, c := range parts {
		n = min(n+b.size(c), maxSize+1)
	}
	b.sizes[e] = n
	return n
}

// rel is a bound query or table.
type rel struct {
	node plan.Node
	cols []scopeCol
	star []int // the columns of *, in order; nil means all
}

// starIndexes returns the indexes of the columns of *.
func (r *rel) starIndexes() []int {
	if r.star != nil {
		return r.star
	}
	return plan.Identity(len(r.cols))
}

// query binds a query or its body. outer is the enclosing scope of a subquery, or nil.
func (b *binder) query(n ast.Node, outer *scope) (*rel, error) {
	if b.depth++; b.depth > maxDepth {
		return nil, b.CodedErrorf(sqlstate.StatementTooComplex, start(n), "", "the query is nested too deeply")
	}
	defer func() { b.depth-- }()
	if err := b.ctx.Err(); err != nil {
		return nil, err
	}
	defer func(in bool) { b.inExpr = in }(b.inExpr)
	b.inExpr = false
	q, ok := n.(*ast.Query)
	if !ok {
		q = &ast.Query{Body: n}
	}
	b.enter(q, outer)
	var r *rel
	var err error
	switch body := q.Body.(type) {
	case *ast.Select:
		return b.selectStmt(body, q, outer)
	case *ast.Pivot:
		return b.pivot(body, q, outer)
	case *ast.Unpivot:
		r, err = b.unpivot(body, outer)
	case *ast.Describe:
		r, err = b.describe(body)
	case *ast.Show:
		r, err = b.show(body)
	case *ast.Set:
		r, err = b.union(body, outer)
	default:
		r, err = b.query(body, outer)
	}
	if err != nil {
		return nil, err
	}
	return b.orderUnion(r, q, outer)
}
