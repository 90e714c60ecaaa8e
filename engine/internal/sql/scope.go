package sql

import (
	"fmt"
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/tables/names"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// scope has the names that an expression can use.
type scope struct {
	outer  *scope // the scope around a subquery
	cols   []scopeCol
	index  columnIndex // an index of cols
	clause clause      // the clause in which the expression stands

	aggs    *aggregates // collects the aggregates; nil if they are not allowed
	windows *windows    // collects the calls with OVER; nil if they are not allowed
	over    *over       // the OVER of the aggregate that is being bound, or nil
	inAgg   bool        // inside the arguments of an aggregate
	filter  plan.Expr   // the condition of FILTER, for the aggregate that it follows, or nil
	cell    ast.Expr    // PIVOT's condition for the rows that all aggregates see, or nil
	used    []bool      // marks the columns that a PIVOT has referenced; may be nil
	aliases []item      // items of the SELECT list that can be used
	// order decides between a column and an alias of the same name.
	order        aliasOrder
	named        []item // items of the SELECT list whose aliases stand for them if nothing else has the name
	lambdaParams []item // the parameters of the lambdas around the expression, the innermost last
	// args collects the expressions of this scope that the subquery in it uses. Each subquery has
	// a copy of the scope.
	args      []plan.Expr
	fullNames bool // EXPLAIN shows the tables of columns, to tell them from those of the subquery
}

// aliasOrder is the order in which columns and aliases are searched.
type aliasOrder uint8

const (
	columnFirst aliasOrder = iota // GROUP BY
	aliasFirst                    // ORDER BY
	keyFirst                      // HAVING: columns in GROUP BY, then aliases, then columns
)

// scopeCol is a column that can be used. Its index in the scope is that in the operator's input.
type scopeCol struct {
	table, name string
	schema      string // the schema of a stored table, or ""
	t           sqltype.Type
	null        bool // the column is the constant NULL, which fits any type
	isDeclared  bool // see plan.Column
	system      bool // table.* leaves it out
	hidden      bool // USING or NATURAL merged it: its name alone means the other column

	implicitName string // see scope_implicit.go; may be ""
	repeated     bool   // an earlier column of its table has the same name

	origin origin
	stored *storedColumn // only for a Resolution
}

// belongsTo reports whether c is a column of a table, whose name may have a schema.
func (c *scopeCol) belongsTo(table string) bool { return c.isOf(names.Split(table)) }

// isOf is belongsTo for a name that has been split.
func (c *scopeCol) isOf(schema, own string) bool {
	return strings.EqualFold(c.table, own) && (schema == "" || c.schema == "" || names.SameSchema(c.schema, schema))
}

// withSchema returns [database.]schema.table.column with the table and its schema as one qualifier.
// Other names, such as column.member.member, stay as they are.
func (sc *scope) withSchema(n *ast.Name) *ast.Name {
	q := n.Qualifiers
	if len(q) < 2 || sc.has("", q[0]) {
		return n
	}
	for s := sc; s != nil; s = s.outer {
		if i, _ := s.find(q[0], q[1]); i >= 0 {
			return n
		}
	}
	for i := 1; i < min(len(q), 3); i++ {
		schemas := []string{q[i-1]}
		if i == 2 { // the database may be attached: see foreign.Name.In
			schemas = []string{q[0] + "." + q[1], q[1], q[0]}
			if names.IsPublic(q[1]) {
				schemas[1], schemas[2] = q[0], q[1]
			}
		}
		for _, schema := range schemas {
			if table := names.Qualified(schema, q[i]); sc.has(table, "") {
				short := *n
				short.Lo, short.Qualifiers = n.Lo+2*i, append([]string{table}, q[i+1:]...)
				return &short
			}
		}
	}
	return n
}

// item is an expression of a SELECT list.
type item struct {
	name  string
	alias bool // the name was given with AS
	tok   int
	expr  plan.Expr

	hasQuotients bool     // see hasQuotientParts, which cannot tell once the aggregates are columns
	inherited    bool     // the name is that of the column which COLUMNS(…) stands for in expr
	written      ast.Expr // the expression if it is not bound yet
}

// columnName resolves the name of a column, with or without a table.
func (b *binder) columnName(sc *scope, n *ast.Name) (plan.Expr, error) {
	table, name, at := "", n.Name, n.Hi
	if x := sc.lambdaParam(name); x != nil && n.Qualifiers == nil {
		return x, nil
	}
	if x, err := b.macroArg(sc, n); x != nil || err != nil {
		return x, err
	}
	if len(n.Qualifiers) > 1 {
		return nil, b.unknownQualifier(sc, strings.Join(n.Qualifiers, "."), name, n.Lo)
	}
	if n.Qualifiers != nil {
		table = n.Qualifiers[0]
		if !sc.hasTable(table) && !sc.outer.has(table, name) {
			return nil, b.unknownQualifier(sc, table, name, n.Lo)
		}
	}
	i, ambiguous := sc.find(table, name)
	if ambiguous {
		i = -1
	}
	if table == "" {
		if e, err := b.alias(sc, name, i, at); e != nil || err != nil {
			return e, err
		}
	}
	if ambiguous && b.Dialect.Rules().NumbersRepeatedNames {
		i, ambiguous = sc.findImplicit(table, name)
	}
	if ambiguous {
		return nil, b.ambiguous(sc, name, at)
	}
	if i >= 0 {
		return b.useColumn(sc, i, n), nil
	}
	if table == "" && b.cteOuter != nil && !sc.outer.hasBefore(b.cteOuter, "", name) {
		// The aliases in a CTE hide the columns around it.
		if x, err := b.namedItem(sc, name, at); x != nil || err != nil {
			return x, err
		}
	}
	if (table == "" || !sc.hasTable(table)) && sc.outer.has(table, name) {
		x, err := b.columnName(sc.outer, n)
		if err != nil {
			return nil, err
		}
		return sc.outer.param(x), nil
	}
	if table == "" {
		if x, err := b.namedItem(sc, name, at); x != nil || err != nil {
			return x, err
		}
		if n.Spelling == ast.InDoubleQuotes && b.Dialect.Rules().DoubleQuotedStrings {
			return &plan.Const{Value: column.StringValue(name)}, nil
		}
		if n.Spelling == ast.Unquoted && namesUser(name) {
			return b.call(&ast.Call{Span: n.Span, Name: strings.ToUpper(name)}, sc)
		}
	}
	if x, err := b.implicitColumn(sc, table, n); x != nil || err != nil {
		return x, err
	}
	return nil, b.unknownColumn(sc, n)
}

// useColumn returns column i of sc, to which n refers.
func (b *binder) useColumn(sc *scope, i int, n *ast.Name) plan.Expr {
	name, at := n.Name, n.Hi
	if sc.used != nil {
		sc.used[i] = true
	}
	c := columnOf(sc.cols, i)
	if table := sc.cols[i].table; sc.fullNames && table != "" {
		c.Name = table + "." + sc.cols[i].name
	}
	b.tokenOf[c] = at
	b.noteColumn(&sc.cols[i], at, n.IsIdentifier() && strings.EqualFold(name, sc.cols[i].name))
	if n.Spelling == ast.InDoubleQuotes && b.Dialect.Rules().DoubleQuotedStrings {
		b.warn(fmt.Sprintf("%s is the column %s: write '%s' for the string",
			b.TextOf(ast.Span{Lo: at, Hi: at}), sc.cols[i].name, name))
	}
	return c
}

// namedItem returns the item of the SELECT list with this alias, for WHERE and for later items. It
// returns nil if there is none.
func (b *binder) namedItem(sc *scope, name string, at int) (plan.Expr, error) {
	for i, it := range sc.named {
		if !it.alias || !strings.EqualFold(it.name, name) {
			continue
		}
		x := it.expr
		if x == nil {
			inner := *sc
			inner.named, inner.aggs = sc.named[:i], &aggregates{}
			var err error
			if x, err = b.expr(it.written, &inner); err != nil {
				return nil, err
			}
		}
		x = b.compacted(x)
		if it.expr != nil || sc.lambdaParams == nil { // the next use need not bind it
			sc.named[i].expr = x
		}
		switch {
		case hasAggregate(x) && (sc.inAgg || sc.aggs == nil):
			return nil, b.CodedErrorf(sqlstate.GroupingError, at, "filter in HAVING, or use a derived table",
				"%s is an aggregate, which cannot be used here", name)
		case sc.windows == nil && plan.HasExpr[*windowRef](x):
			return nil, b.noWindow(at, name, sc)
		case plan.VariesPerRow(x):
			return nil, b.Errorf(at, "use a derived table: SELECT … FROM (SELECT …)", "%s would have another value each time that it is used", name)
		}
		return x, nil
	}
	return nil, nil
}

// has reports whether sc or a scope around it has the name, or at least its table. sc may be nil.
func (sc *scope) has(table, name string) bool { return sc.hasBefore(nil, table, name) }

// hasBefore is has for the scopes within end.
func (sc *scope) hasBefore(end *scope, table, name string) bool {
	for ; sc != nil && sc != end; sc = sc.outer {
		if i, _ := sc.find(table, name); i >= 0 || table != "" && sc.hasTable(table) || table == "" && sc.lambdaParam(name) != nil {
			return true
		}
		for _, items := range [][]item{sc.aliases, sc.named} {
			if table == "" && slices.ContainsFunc(items, func(it item) bool { return it.alias && strings.EqualFold(it.name, name) }) {
				return true
			}
		}
	}
	return false
}

// param returns x, an expression of sc, as the subquery in sc sees it.
func (sc *scope) param(x plan.Expr) plan.Expr {
	if plan.IsAlwaysNull(x) {
		return &plan.Const{Value: column.Null(x.Type())}
	}
	if _, ok := x.(*plan.Const); ok {
		return x
	}
	i := plan.IndexOf(sc.args, x)
	if i < 0 {
		i = len(sc.args)
		sc.args = append(sc.args, x)
	}
	return &plan.Param{Index: i, Name: plan.ShortName(x), T: x.Type(), Kind: plan.TypeOf(x).Kind}
}

// columnOf returns column i. If there are several tables, EXPLAIN and errors show that of the
// column.
func columnOf(cols []scopeCol, i int) *plan.Column {
	name := cols[i].name
	if table := cols[i].table; table != "" && cols[0].table != cols[len(cols)-1].table {
		name = table + "." + name
	}
	c := &cols[i]
	return &plan.Column{Index: i, Name: name, T: c.t.Storage, Null: c.null, Kind: c.t.Kind, IsDeclared: c.isDeclared}
}

// find returns the index of a column, or -1 if there is none. It ignores case, but prefers an exact
// match.
func (sc *scope) find(table, name string) (at int, ambiguous bool) {
	exact, folded := -1, -1
	exacts, foldeds := 0, 0
	schema, own := names.Split(table)
	for i := range sc.candidates(name) {
		switch c := &sc.cols[i]; {
		case table == "" && c.hidden, table != "" && !c.isOf(schema, own):
		case c.name == name:
			exact = i
			exacts++
		case strings.EqualFold(c.name, name):
			folded = i
			foldeds++
		}
	}
	if exacts > 0 {
		return exact, exacts > 1
	}
	return folded, foldeds > 1
}

// alias returns the item of the SELECT list called name. It returns nil if there is none, or if the
// order of the scope prefers column i.
func (b *binder) alias(sc *scope, name string, i, at int) (plan.Expr, error) {
	if len(sc.aliases) == 0 || sc.inAgg || i >= 0 && sc.order == columnFirst {
		return nil, nil
	}
	if i >= 0 && sc.order == keyFirst {
		c := &plan.Column{Index: i, T: sc.cols[i].t.Storage}
		for _, k := range sc.aggs.keys {
			if plan.Equal(k, c) {
				return nil, nil
			}
		}
	}
	var found *item
	for j := range sc.aliases {
		it := &sc.aliases[j]
		if it.expr == nil || !it.alias && (i >= 0 || sc.order == columnFirst) || !strings.EqualFold(it.name, name) {
			continue
		}
		if found != nil && !plan.Equal(found.expr, it.expr) {
			return nil, b.CodedErrorf(sqlstate.AmbiguousColumn, at, "", "%s is ambiguous: two expressions of the SELECT list have that name", name)
		}
		found = it
	}
	if found == nil {
		return nil, nil
	}
	if sc.windows == nil && plan.HasExpr[*windowRef](found.expr) {
		return nil, b.noWindow(at, name, sc)
	}
	return found.expr, nil
}

// hasTable reports whether a column of the scope belongs to table.
func (sc *scope) hasTable(table string) bool {
	if schema, _ := names.Split(table); schema == "" && sc.indexed() {
		return sc.index.tables[names.Fold(table)]
	}
	schema, own := names.Split(table)
	for i := range sc.cols {
		if sc.cols[i].isOf(schema, own) {
			return true
		}
	}
	return false
}

// tablesOf returns the names of the tables that cols belong to, in order.
func tablesOf(cols []scopeCol) []string {
	var names []string
	for i, c := range cols {
		if c.table != "" && (i == 0 || c.table != cols[i-1].table) {
			names = append(names, c.table)
		}
	}
	return names
}

// ambiguous returns the error for a name, at token at, that several columns have.
func (b *binder) ambiguous(sc *scope, name string, at int) error {
	var full []string
	for _, c := range sc.cols {
		if !c.hidden && c.table != "" && strings.EqualFold(c.name, name) {
			full = append(full, c.table+"."+c.name)
		}
	}
	hint := ""
	if len(full) > 1 && full[0] != full[1] {
		hint = "write " + strings.Join(full, " or ")
	}
	return b.CodedErrorf(sqlstate.AmbiguousColumn, at, hint, "column %s is ambiguous", name)
}

// unknownQualifier returns the error for table.name, at token at, if table is unknown.
func (b *binder) unknownQualifier(sc *scope, table, name string, at int) error {
	hint, names := "", tablesOf(sc.cols)
	switch {
	case sc.clause == inOn:
		hint = "ON sees the two sides of its own JOIN only: " + strings.Join(names, ", ")
	case len(names) == 1:
		hint = "the table in FROM is called " + names[0]
	case len(names) > 1:
		hint = syntax.Listing("tables in FROM", names)
	}
	return b.CodedErrorf(sqlstate.UndefinedTable, at, hint, "unknown table %s in %s.%s", table, table, name)
}

func (b *binder) unknownColumn(sc *scope, n *ast.Name) error {
	name, at := n.Name, n.Hi
	var names, full []string
	for i, c := range sc.cols {
		if !c.hidden {
			names, full = append(names, c.name), append(full, columnOf(sc.cols, i).Name)
		}
	}
	for _, it := range slices.Concat(sc.aliases, sc.named) {
		if it.alias {
			names, full = append(names, it.name), append(full, it.name)
		}
	}
	quote := "strings are written in single quotes"
	if n.Spelling == ast.InDoubleQuotes {
		quote += ": '" + name + "'"
	}
	if len(sc.cols) == 0 && len(names) == 0 {
		return b.CodedErrorf(sqlstate.UndefinedColumn, at, quote, "unknown column %s: there is no FROM", name).Because(errUnknownColumn, errNoFrom)
	}
	near := syntax.DidYouMean(name, names)
	hint := near
	if n.Spelling == ast.InDoubleQuotes {
		hint = quote
		if near != "" {
			hint = near + " Or, for a string: '" + name + "'"
		}
	}
	if hint == "" {
		hint = syntax.Listing("columns", full)
	}
	return b.CodedErrorf(sqlstate.UndefinedColumn, at, hint, "unknown column %s", name).Because(errUnknownColumn)
}
