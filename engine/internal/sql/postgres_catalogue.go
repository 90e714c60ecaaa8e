package sql

import (
	"maps"
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/pg/pgcatalog"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// hasCatalog reports whether the query can use the catalogue of PostgreSQL.
func (b *binder) hasCatalog() bool {
	return b.Dialect.Rules().Catalog && b.cat.Session() != nil
}

func (b *binder) catalog() *pgcatalog.Catalog {
	b.varies = true
	return b.cat.Session().PGCatalog(b.ctx)
}

// emptyFunctions has the columns of the functions that return no rows, because nothing has options
// or partitions.
var emptyFunctions = map[string][]column.Field{
	"PG_OPTIONS_TO_TABLE":    {{Name: "option_name", Type: column.String}, {Name: "option_value", Type: column.String}},
	"PG_PARTITION_ANCESTORS": {{Name: "relid", Type: column.Int}},
}

// catalogFunctions has the functions that return the rows of a virtual table.
var catalogFunctions = map[string]string{
	"pg_show_all_settings":            "pg_settings",
	"pg_available_extensions":         "pg_available_extensions",
	"pg_available_extension_versions": "pg_available_extension_versions",
}

// keywordRows returns the rows of PG_GET_KEYWORDS().
func keywordRows() *plan.Values {
	v := &plan.Values{}
	for _, name := range []string{"word", "catcode", "catdesc"} {
		v.Add(name, stringType)
	}
	code, description := column.StringValue("R"), column.StringValue("reserved")
	for _, word := range slices.Sorted(maps.Keys(syntax.ReservedWords)) {
		v.Rows = append(v.Rows, []column.Value{column.StringValue(word), code, description})
	}
	return v
}

// isVirtual reports whether n, the name of e, can stand for a virtual table. In a dialect without
// Rules.Catalog, the user's tables and the short lists come first.
func (b *binder) isVirtual(e *ast.Source, n *ast.Name) bool {
	isPlain := e.At == nil && !n.IsFile()
	return isPlain && b.cat.Session() != nil && pgcatalog.Has(strings.Join(n.Qualifiers, "."), n.Name)
}

// catalogTable binds a virtual table. It returns nil for all others.
func (b *binder) catalogTable(e *ast.Source) (*rel, error) {
	n, ok := e.Of.(*ast.Name)
	if !ok || n.IsFile() {
		return nil, nil
	}
	schema := strings.Join(n.Qualifiers, ".")
	for w := e.With; w != nil && schema == ""; w = w.Before {
		if strings.EqualFold(w.Name.Name, n.Name) {
			return nil, nil
		}
	}
	if !pgcatalog.Has(schema, n.Name) {
		if strings.EqualFold(schema, "information_schema") {
			return nil, b.CodedErrorf(sqlstate.UndefinedTable, n.Hi, "", "unknown table information_schema.%s", n.Name)
		}
		return nil, nil
	}
	t := b.catalog().Table(schema, n.Name)
	t.Reader, t.BesideLists = b.reader, !b.hasCatalog()
	r, err := b.declaredScan(t)
	if err != nil {
		return nil, err
	}
	r.ofTable(t)
	return r.withSystemColumns(pgcatalog.SystemColumns).as(aliasOf(e, n.Name)), b.charge(n.Hi, tableSize)
}

// withSystemColumns makes * leave out the last n columns of r, and returns r.
func (r *rel) withSystemColumns(n int) *rel {
	for i := len(r.cols) - 1; i >= len(r.cols)-n; i-- {
		r.star, r.cols[i].system = r.starIndexes()[:i], true
	}
	return r
}

// isNamed reports whether e is a column with one of some names.
func isNamed(e ast.Expr, names ...string) bool {
	n, ok := ast.Bare(e).(*ast.Name)
	return ok && syntax.KeywordIn(n.Name, names...)
}

// isVector reports whether e is an int2vector or oidvector. These count from 0, and print with
// blanks.
func isVector(e ast.Expr) bool { return isNamed(e, "indkey", "indoption", "indclass", "indcollation") }

// isRegproc reports whether e is a column that has the name of a function.
func isRegproc(e ast.Expr) bool {
	return isNamed(e, "typreceive", "typsend", "typinput", "typoutput", "prosupport")
}

// isZeroOID reports whether e is 0 or 0::oid.
func isZeroOID(e ast.Expr) bool {
	cast, ok := e.(*ast.Cast)
	return ast.IsZero(e) || ok && ast.IsZero(cast.X)
}

// procName returns the column proname of the table whose column oid is e.
func procName(e ast.Expr) ast.Expr {
	n := *ast.Bare(e).(*ast.Name)
	n.Name = "proname"
	return &n
}

// catalogExpr binds the operators and casts that need the catalogue. It returns nil for all other
// expressions.
func (b *binder) catalogExpr(e ast.Expr, sc *scope) (plan.Expr, error) {
	switch e := e.(type) {
	case *ast.Cast:
		return b.catalogCast(e, sc)
	case *ast.Binary:
		if e.Op == "||" && (b.aliasType(e.Left) != "" || b.aliasType(e.Right) != "") {
			args, err := b.printedAll([]ast.Expr{e.Left, e.Right}, sc)
			if err != nil {
				return nil, err
			}
			return b.binary(&ast.Binary{Span: e.Span, Op: e.Op, Left: args[0], Right: args[1]}, sc)
		}
	case *ast.Index:
		if isVector(e.X) {
			next := &ast.Binary{Span: e.At.Place(), Op: "+", Left: e.At, Right: &ast.Value{Span: e.Span, Value: column.IntValue(1)}}
			return b.index(&ast.Index{Span: e.Span, X: e.X, At: next}, sc)
		}
	case *ast.Compare:
		c := *e
		if pgcatalog.IsAlias(b.aliasType(e.Left)) && ast.LiteralOf(e.Right, ast.String) != nil && e.Escape == nil {
			c.Right = &ast.Cast{Span: e.Right.Place(), X: e.Right, Type: ast.Bare(e.Left).(*ast.Cast).Type}
		} else if isRegproc(e.Left) && isZeroOID(e.Right) {
			c.Right = &ast.Value{Span: e.Right.Place(), Value: column.StringValue("-")} // the regproc for no function
		} else if isRegproc(e.Left) && isNamed(e.Right, "oid") {
			c.Right = procName(e.Right)
		} else if isRegproc(e.Right) && isNamed(e.Left, "oid") {
			c.Left = procName(e.Left)
		} else {
			return nil, nil
		}
		return b.comparison(&c, sc)
	}
	return nil, nil
}

// withCatalog returns bind for the statements that can use the catalogue.
func withCatalog(bind bindCall) bindCall {
	return func(b *binder, e *ast.Call, sc *scope) (plan.Expr, error) {
		if !b.hasCatalog() {
			return nil, nil
		}
		return bind(b, e, sc)
	}
}

// expandArray binds _PG_EXPANDARRAY(list), which makes a row of each element x and its position n.
func (b *binder) expandArray(e *ast.Call, sc *scope) (plan.Expr, error) {
	if len(e.Args) != 1 {
		return nil, nil
	}
	s := &ast.Struct{Span: e.Span, Keys: []ast.Expr{&ast.Name{Name: "x"}, &ast.Name{Name: "n"}}}
	for _, name := range []string{unnestFunc.Name, subscriptsFunc.Name} {
		x, err := b.unnestCall(&ast.Call{Span: e.Span, Name: name, Args: e.Args}, sc)
		if err != nil {
			return nil, err
		}
		s.Values = append(s.Values, &bound{e.Span, x})
	}
	return b.expr(s, sc)
}

// withPrintedAliases binds a call that prints its arguments, if one of them has an alias type.
func (b *binder) withPrintedAliases(e *ast.Call, sc *scope) (_ plan.Expr, err error) {
	if !slices.ContainsFunc(e.Args, func(a ast.Expr) bool { return b.aliasType(a) != "" }) {
		return nil, nil
	}
	call := *e
	if call.Args, err = b.printedAll(e.Args, sc); err != nil {
		return nil, err
	}
	return b.expr(&call, sc)
}

// toAlias binds TO_REGCLASS(name) and the like.
func (b *binder) toAlias(e *ast.Call, sc *scope) (plan.Expr, error) {
	if len(e.Args) != 1 {
		return nil, nil
	}
	x, err := b.expr(e.Args[0], sc)
	if err != nil {
		return nil, err
	}
	x, err = b.catalog().Cast(x, strings.TrimPrefix(strings.ToLower(e.Name), "to_"), true)
	if err == nil && !b.hasCatalog() { // the dialect has no alias types
		x = b.printed(x)
	}
	return x, b.at(e.Lo, err)
}

// catalogCall binds a call of a function of the catalogue.
func (b *binder) catalogCall(e *ast.Call, sc *scope) (plan.Expr, error) {
	if w := b.catalog().Warning(e.Name); w != "" {
		b.warn(w)
	}
	if e.Over != nil {
		return nil, nil
	}
	if syntax.KeywordIn(e.Name, syntax.TransactionLocks...) {
		b.want(intType, e.Args...)
	}
	args, err := b.exprs(e.Args, sc)
	if err != nil {
		return nil, err
	}
	x, err := b.catalog().Call(e.Name, args...)
	if err == nil && structTables[strings.ToLower(e.Name)] {
		return b.formula("UNNEST(a)", e, sc, x)
	}
	return x, b.at(e.Lo, err)
}

// aliasType returns the type in lower case if e is a cast to regclass or the like, and else "".
func (b *binder) aliasType(e ast.Expr) string {
	if c, ok := ast.Bare(e).(*ast.Cast); ok && !c.Type.IsList() {
		if name := strings.ToLower(c.Type.Word); pgcatalog.IsAlias(name) || strings.HasPrefix(name, "regproc") {
			return name
		}
	}
	return ""
}

// catalogCast binds a cast from or to an alias type.
func (b *binder) catalogCast(e *ast.Cast, sc *scope) (plan.Expr, error) {
	alias := b.aliasType(e)
	call, _ := ast.Bare(e.X).(*ast.Call)
	if alias == "" && b.aliasType(e.X) == "" && (call == nil || !strings.HasPrefix(call.Name, "TO_REG")) {
		return nil, nil
	}
	x, err := b.expr(e.X, sc)
	if err != nil {
		return nil, err
	}
	switch {
	case pgcatalog.IsAlias(alias):
		x, err = b.catalog().Cast(x, alias, false)
		return x, b.at(start(e), err)
	case alias != "":
		if c, ok := x.(*plan.Const); ok && c.Type() == column.String && c.Value.Valid {
			return &plan.Const{Value: column.StringValue(strings.TrimPrefix(c.Value.Str, "pg_catalog."))}, nil
		}
		return plan.Convert(x, column.String), nil
	case e.Type.Storage == column.String:
		x = b.printed(x)
	}
	cast := *e
	cast.X = &bound{Span: e.X.Place(), x: pgcatalog.Unwrap(x)}
	return b.cast(&cast, sc)
}

// printed returns the name for x if it has an alias type, and otherwise x.
func (b *binder) printed(x plan.Expr) plan.Expr {
	if pgcatalog.AliasOf(x) == "" {
		return x
	}
	return b.catalog().Print(x)
}

func (b *binder) printedAll(es []ast.Expr, sc *scope) (all []ast.Expr, err error) {
	xs, err := b.exprs(es, sc)
	for i, x := range xs {
		all = append(all, &bound{Span: es[i].Place(), x: b.printed(x)})
	}
	return all, err
}

// keepOIDs keeps the casts to regclass and the like in an operand of UNION from being printed,
// where the columns before it have numbers.
func (b *binder) keepOIDs(operand ast.Node, before []scopeCol) {
	s, ok := operand.(*ast.Select)
	for i := 0; ok && b.hasCatalog() && i < min(len(s.Items), len(before)); i++ {
		if before[i].t.Is(intType) && b.aliasType(s.Items[i].X) != "" {
			if b.asOID == nil {
				b.asOID = map[ast.Expr]bool{}
			}
			b.asOID[s.Items[i].X] = true
		}
	}
}

// shown returns an item of the SELECT list, which is written as e, as clients expect it.
func (s *selectBinder) shown(x plan.Expr, e ast.Expr) (plan.Expr, error) {
	switch {
	case !s.hasCatalog() || s.outer != nil:
		return x, nil
	case s.asOID[e]:
		return pgcatalog.Unwrap(x), nil
	case s.depth == 1 && isVector(e) && plan.TypeOf(x).Is(sqltype.ListOf(intType)):
		return s.apply(start(e), "ARRAY_TO_STRING", x, &plan.Const{Value: column.StringValue(" ")})
	}
	return s.printed(x), nil
}

// orderAttributes sorts a join with pg_attribute that asks for no order. Clients rely on the
// columns of a table coming in their own order.
func (s *selectBinder) orderAttributes() {
	_, joins := s.stmt.From.(*ast.Join)
	if !joins || !s.hasCatalog() || s.depth > 1 || s.order != nil || s.stmt.Distinct || s.aggs.grouped || len(s.aggs.list) > 0 {
		return
	}
	for i, c := range s.cols {
		if c.name == "attrelid" || c.name == "attnum" {
			s.order = append(s.order, orderKey{item: -1, expr: columnOf(s.cols, i), by: &ast.Key{NullsFirst: true}})
		}
	}
}
