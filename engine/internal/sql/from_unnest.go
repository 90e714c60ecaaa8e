package sql

import (
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// listTables has the functions in FROM that make rows of nested values.
var listTables = syntax.WordSet("unnest", "generate_subscripts", "json_each")

// listTable binds one of listTables. The columns of UNNEST have the name of the table.
func (b *binder) listTable(e *ast.Source, call *ast.Call, name string, outer *scope) (r *rel, err error) {
	f, sc := &plan.FlatMap{Input: &plan.Values{Rows: [][]column.Value{{}}}}, &scope{outer: outer, clause: inFrom}
	if err := b.wantArgs(call.Lo, 1, maxColumns, call.Args, call.Name+"(list)"); err != nil {
		return nil, err
	}
	var written *ast.List
	if len(call.Args) == 1 && call.Name == unnestFunc.Name && !e.Ordinality {
		written, _ = call.Args[0].(*ast.List)
	}
	switch {
	case written != nil && written.Items != nil: // the values need not become JSON, and may be rows
		if r, err = b.values(written.Items, outer); err == nil {
			r.cols[0].name = name
		}
	case call.Name == "JSON_EACH":
		r, err = b.jsonEach(f, call, e.Ordinality, sc)
	default:
		r, err = b.unnestTable(f, e, call, name, sc)
	}
	if err != nil {
		return nil, err
	}
	return r.as(name), b.charge(call.Lo, tableSize)
}

var ordinality = plan.Part{Name: "ordinality", List: -1, Of: plan.Position, Type: intType}

// unnestTable gives f a column for each list of UNNEST, or that of GENERATE_SUBSCRIPTS.
func (b *binder) unnestTable(f *plan.FlatMap, e *ast.Source, call *ast.Call, name string, sc *scope) (*rel, error) {
	args := call.Args
	if call.Name == subscriptsFunc.Name {
		if _, err := b.unnestDepth(call); err != nil {
			return nil, err
		}
		args = args[:1]
	}
	for i, arg := range args {
		if named, ok := arg.(*ast.Named); ok {
			return nil, b.Errorf(start(arg), "write FROM t, LATERAL (SELECT "+b.TextOf(call)+")", "%s is an option of UNNEST in the SELECT list", named.Name)
		}
		x, err := b.expr(arg, sc)
		if err == nil {
			x, err = b.asList(x, arg)
		}
		if err != nil {
			return nil, err
		}
		l, p := plan.NewList(x)
		if call.Name == subscriptsFunc.Name {
			p = ordinality
		}
		p.List, p.Name = i, name
		if i < len(e.Columns) {
			p.Name = e.Columns[i].Name
		}
		f.Lists, f.Parts = append(f.Lists, l), append(f.Parts, p)
	}
	if e.Ordinality {
		f.Parts = append(f.Parts, ordinality)
	}
	return relOf(f), nil
}

// jsonEach binds JSON_EACH(json[, path]), which has a row for each member of an object or array.
func (b *binder) jsonEach(f *plan.FlatMap, call *ast.Call, numbered bool, sc *scope) (*rel, error) {
	if err := b.wantArgs(call.Lo, 1, 2, call.Args, "JSON_EACH(json[, path])"); err != nil {
		return nil, err
	}
	args, err := b.exprs(call.Args, sc)
	if err != nil {
		return nil, err
	}
	x := plan.Convert(args[0], column.String)
	if len(args) == 2 {
		if x, err = b.apply(call.Lo, "JSON_EXTRACT", args...); err != nil {
			return nil, err
		}
	}
	ofServer, valueType := b.Dialect.Rules().JsonOperators, sqltype.AnyJSON
	if ofServer && call.Synonym == "JSONB_EACH" {
		x, valueType = normalJSONB(x), jsonbType
	}
	l := plan.List{X: x, Members: true}
	key := f.Add(l, plan.Part{Name: "key", Of: plan.Key, Type: sqltype.Type{Storage: column.String}})
	value := f.Add(l, plan.Part{Name: "value", Of: plan.Text, Type: valueType})
	typ, err := b.apply(call.Lo, "JSON_TYPE", value)
	if err != nil {
		return nil, err
	}
	scalar := &plan.Not{X: &plan.In{X: typ, List: []column.Value{column.StringValue("ARRAY"), column.StringValue("NULL"), column.StringValue("OBJECT")}}}
	atom := &plan.Case{Whens: []plan.When{{Cond: scalar, Then: value}}, Else: &plan.Const{Value: column.Null(column.String)}, T: column.String}
	p := &plan.Project{Input: f, Exprs: []plan.Expr{key, value, typ, atom}, Names: strings.Fields("key value type atom")}
	shown := len(p.Exprs)
	if ofServer { // PostgreSQL has only key and value
		shown = 2
	}
	if numbered {
		p.Exprs = slices.Insert(p.Exprs, shown, plan.Expr(f.Add(l, ordinality)))
		p.Names = slices.Insert(p.Names, shown, ordinality.Name)
		shown++
	}
	return relOf(p).withSystemColumns(len(p.Exprs) - shown), nil
}

// named returns the rows of a table in FROM, with the names that e gives to its columns. It may
// leave out the last names.
func (b *binder) named(r *rel, e *ast.Source) (*rel, error) {
	call, _ := e.Of.(*ast.Call)
	if e.Ordinality && (call == nil || !listTables[strings.ToLower(call.Name)]) {
		number := scopeCol{table: r.cols[0].table, name: ordinality.Name, t: intType}
		r = &rel{node: plan.Numbered(r.node), cols: append(slices.Clip(r.cols), number),
			star: append(slices.Clip(r.starIndexes()), len(r.cols))}
	}
	names := slices.Clip(e.Columns)
	for i := len(names); i > 0 && i < len(r.cols); i++ {
		names = append(names, &ast.Name{Name: r.cols[i].name})
	}
	return b.rename(r, e.Alias, names)
}
