package engine

import (
	"database/sql"
	"fmt"
	"slices"
	"strings"

	"github.com/eau2db/eau2/engine/internal/goapi/frame"
	"github.com/eau2db/eau2/engine/internal/statement"
)

// Expr is an expression over the columns of a DataFrame, and means what it means in SQL. It is
// bound to their types where it is used; what does not fit is reported when the DataFrame runs.
// Make one with Col, Lit, Call, When, SQLExpr or Func1, and combine it with the methods.
//
// An operand of the type any is an Expr, an Agg, a Go value as in Lit, or a *DataFrame as a
// subquery.
type Expr struct{ x frame.Expr }

func unwrap(es []Expr) []frame.Expr {
	xs := make([]frame.Expr, len(es))
	for i, e := range es {
		xs[i] = e.x
	}
	return xs
}

// Col is the first column with exactly this name.
func Col(name string) Expr { return Expr{frame.Column(name)} }

// Cols stands for each column in whose name a regular expression finds a match, and that has one of
// the types, if any are given. "INT" and "FLOAT" have up to 64 bits, and "DECIMAL" has any scale.
// It is a mistake if there is no such column.
//
// An expression, aggregate or key with Cols is repeated for each of them, and a condition must hold
// for all. Several Cols in it are paired in their order. A result has the name of its column, and
// an aggregate a suffix, as in price_sum. In As, \0 is the column's name and \1 to \9 are the
// groups of the pattern. Without these, As gives the suffix if there are several columns.
func Cols(pattern string, sqlTypes ...string) Expr {
	return Expr{frame.Columns(pattern, slices.Clone(sqlTypes))}
}

// Lit is a constant: any Go value that Query takes as an argument. For a *DataFrame with one column
// and at most one row, it is that value.
func Lit(v any) Expr {
	name := "value"
	if arg, err := statement.Arg(v); err == nil && arg.Code == nil { // a cyclic one cannot be printed
		name = fmt.Sprint(v)
	}
	return operand(v).called(name)
}

// Call applies an SQL function, macro or operator by its name: Call("UPPER", Col("name")),
// Call("%", Col("n"), Lit(10)), Call("BETWEEN", x, low, high).
func Call(name string, args ...Expr) Expr { return Expr{frame.Call(name, unwrap(args)...)} }

// When is CASE WHEN cond THEN then ELSE otherwise END. otherwise may be another When.
func When(cond Expr, then, otherwise any) Expr {
	return Expr{frame.When(cond.x, operand(then).x, operand(otherwise).x)}.called("case")
}

// SQLExpr is an expression in SQL, for syntax that has no method. Its parameters are those of
// Query, and their arguments may also be Exprs and DataFrames. As an argument of Call or CallAgg,
// it may be whatever SQL allows there:
//
//	engine.SQLExpr("day + INTERVAL (?) MONTH", n)
//	engine.Call("LIST_FILTER", engine.Col("sizes"), engine.SQLExpr("x -> x > ?", least))
//	engine.CallAgg("LIST", engine.SQLExpr("DISTINCT name ORDER BY name"))
//
// A Col among the arguments is a column of the DataFrame, whatever a subquery or a lambda in the
// text calls so. So are the names in an SQLExpr among them, if all are columns and it has no
// aggregate or lambda. COLUMNS(…) works as Cols does.
func SQLExpr(text string, args ...any) Expr {
	all := make([]frame.Argument, len(args))
	for i, v := range args {
		if named, ok := v.(sql.NamedArg); ok {
			all[i].Name, v = named.Name, named.Value
		}
		all[i].Expr = operand(v).x
	}
	return Expr{frame.Text(text, all)}
}

// operand returns an operand of the type any as an Expr.
func operand(v any) Expr {
	switch v := v.(type) {
	case Expr:
		return v
	case Agg:
		return v.Expr()
	case *DataFrame:
		return Expr{frame.Subquery(v.step())}
	}
	return Expr{frame.Value(v)}
}

// As names the expression as a column.
func (e Expr) As(name string) Expr { return Expr{e.x.Alias(name)} }

// called gives e its default name.
func (e Expr) called(name string) Expr { return Expr{e.x.As(name)} }

// Agg returns an expression of aggregates as one, for Grouped.Agg, Pivot and Over. See Agg.Expr.
func (e Expr) Agg() Agg { return Agg{e.x.Agg()} }

// Cast is CAST(e AS sqlType), for a type such as "DECIMAL(10, 2)". It keeps the name of e.
func (e Expr) Cast(sqlType string) Expr { return Expr{frame.Cast(e.x, sqlType).NamedLike(e.x)} }

// Field is a member of a struct or of a JSON object, and has its name.
func (e Expr) Field(name string) Expr { return Expr{frame.Field(e.x, name)}.called(name) }

// Index is e[i]: an element of a list, counted from 1, or the value of a key in a map. It keeps the
// name of e.
func (e Expr) Index(i any) Expr { return Expr{frame.Index(e.x, operand(i).x).NamedLike(e.x)} }

// Eq is e = v.
func (e Expr) Eq(v any) Expr { return Call("=", e, operand(v)) }

// Ne is e <> v.
func (e Expr) Ne(v any) Expr { return Call("<>", e, operand(v)) }

// Lt is e < v.
func (e Expr) Lt(v any) Expr { return Call("<", e, operand(v)) }

// Le is e <= v.
func (e Expr) Le(v any) Expr { return Call("<=", e, operand(v)) }

// Gt is e > v.
func (e Expr) Gt(v any) Expr { return Call(">", e, operand(v)) }

// Ge is e >= v.
func (e Expr) Ge(v any) Expr { return Call(">=", e, operand(v)) }

// Add is e + v.
func (e Expr) Add(v any) Expr { return Call("+", e, operand(v)) }

// Sub is e - v.
func (e Expr) Sub(v any) Expr { return Call("-", e, operand(v)) }

// Mul is e * v.
func (e Expr) Mul(v any) Expr { return Call("*", e, operand(v)) }

// Div is e / v, a FLOAT.
func (e Expr) Div(v any) Expr { return Expr{frame.Divide(e.x, operand(v).x)} }

// And is e AND f.
func (e Expr) And(f Expr) Expr { return Call("AND", e, f).called("condition") }

// Or is e OR f.
func (e Expr) Or(f Expr) Expr { return Call("OR", e, f).called("condition") }

// Not is NOT e.
func (e Expr) Not() Expr { return Call("NOT", e).called("NOT " + e.x.Name) }

// IsNull is e IS NULL.
func (e Expr) IsNull() Expr { return Expr{frame.IsNull(e.x)}.called(e.x.Name + " IS NULL") }

// In is e IN (values). A slice stands for its elements, and a single DataFrame for its rows.
func (e Expr) In(values ...any) Expr {
	list := make([]frame.Expr, len(values))
	for i, v := range values {
		list[i] = operand(v).x
	}
	return Expr{frame.In(e.x, list)}.called(e.x.Name + " IN")
}

// Like is e LIKE pattern: % stands for any string, and _ for one character, unless they follow a
// backslash.
func (e Expr) Like(pattern string) Expr {
	if strings.Contains(pattern, `\`) {
		return Call("LIKE", e, operand(pattern), operand(`\`))
	}
	return Call("LIKE", e, operand(pattern))
}
