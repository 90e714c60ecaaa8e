package sql

import (
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/types/jsontext"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// structTables has the functions that are an UNNEST of structs. In FROM, the members are columns.
var structTables = syntax.WordSet("json_each_text", "aclexplode")

// recordsOf returns a projection without columns, over a row for each element of a list.
func recordsOf(list plan.Expr) (_ *plan.Project, element plan.Expr) {
	f := &plan.FlatMap{Input: &plan.Values{Rows: [][]column.Value{{}}}}
	return &plan.Project{Input: f}, f.Add(plan.NewList(list))
}

// structTable binds one of structTables.
func (b *binder) structTable(call *ast.Call, outer *scope) (*rel, error) {
	x, err := b.expr(call, &scope{outer: outer, clause: inSelect})
	if err != nil {
		return nil, err
	}
	rows := asUnnest(x)
	if rows == nil || !plan.TypeOf(x).IsStruct() { // the user has given the name to something else
		return b.macroTable(call, strings.ToLower(call.Name), outer)
	}
	p, element := recordsOf(rows.Args[0])
	for _, member := range appendMembers(nil, item{expr: element}, 1, "", false) {
		p.Exprs, p.Names = append(p.Exprs, member.expr), append(p.Names, member.name)
	}
	return relOf(p), b.charge(call.Lo, tableSize)
}

// recordTable binds one of syntax.RecordFunctions, which cast the members of JSON objects to the
// columns that e defines.
func (b *binder) recordTable(e *ast.Source, call *ast.Call, outer *scope) (*rel, error) {
	definitions, err := b.recordDefinitions(e)
	if err != nil {
		return nil, err
	} else if len(definitions) == 0 || len(call.Args) != 1 {
		arguments := "(json) AS name(column type, …)"
		if strings.Contains(call.Name, "POPULATE") {
			arguments = "(NULL::table, json)"
		}
		return nil, b.CodedErrorf(sqlstate.SyntaxError, call.Lo, "", "the call must be %s%s", call.Name, arguments)
	}
	sc := &scope{outer: outer, clause: inFrom}
	b.want(jsonbType, call.Args[0])
	json, err := b.expr(call.Args[0], sc)
	if err != nil {
		return nil, err
	}
	json, isSet := plan.Convert(json, column.String), strings.HasSuffix(call.Name, "SET")
	if !isSet { // NULL gives a row, too
		json, _ = plan.NewCall("COALESCE", json, stringConst("{}"))
	}
	p, object := recordsOf(plan.TypedCall(function.OfPostgres("JSON_RECORDS"), sqltype.ListOf(sqltype.AnyJSON),
		json, &plan.Const{Value: column.BoolValue(isSet)}))
	for _, definition := range definitions {
		x, err := b.recordColumn(object, *definition, call, sc)
		if err != nil {
			return nil, err
		}
		p.Exprs, p.Names = append(p.Exprs, x), append(p.Names, definition.X.(*ast.Name).Name)
	}
	return relOf(p), b.charge(call.Lo, tableSize)
}

// recordDefinitions returns the columns of a record: those that are written, or those of a table.
func (b *binder) recordDefinitions(e *ast.Source) (all []*ast.Cast, _ error) {
	if e.RowType == nil {
		return e.Definitions, nil
	}
	table, err := b.table(e.RowType, nil)
	if err != nil {
		return nil, err
	}
	for _, i := range table.starIndexes() {
		c, at := table.cols[i], e.RowType.Span
		typ := &ast.Type{Span: at, Type: c.t, Named: c.t.Definition()}
		if c.t.Of == column.Decimal {
			typ.Named, _ = sqltype.Lookup("NUMERIC", b.Vocabulary())
		}
		all = append(all, &ast.Cast{Span: at, At: at.Lo, X: &ast.Name{Span: at, Name: c.name}, Type: typ})
	}
	return all, nil
}

// recordColumn returns the member of a JSON object that a definition names, in its type.
func (b *binder) recordColumn(object plan.Expr, definition ast.Cast, call *ast.Call, sc *scope) (plan.Expr, error) {
	body, path := "a ->> b", jsontext.Path{{Key: definition.X.(*ast.Name).Name}}
	if definition.Type.IsNested() {
		body = "IF((a ->> b) IS NULL, NULL, a -> b)"
	}
	member, err := b.formula(body, call, sc, object, stringConst(path.String()))
	if err != nil {
		return nil, err
	}
	definition.X = &bound{definition.X.Place(), member}
	return b.cast(&definition, sc)
}
