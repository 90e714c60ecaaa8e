package foreign

import (
	"strings"
	"unicode/utf8"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/internal/types/decimal"
)

// Cond is a condition on one column.
type Cond struct {
	Col int
	// Op is =, <>, <, <=, > or >= with one value, IN or NOT IN with some, or IsNull or IsNotNull.
	Op string
	// Values have the column's type, and are not NULL. Strings are compared by their bytes.
	Values []column.Value
	// Typed means that the Values are the texts of times in UTC or of wide decimals, and are compared
	// as such.
	Typed bool
}

// The operators without values.
const IsNull, IsNotNull = "IS NULL", "IS NOT NULL"

// Orders reports whether c depends on the order of values, and not only on their equality.
func (c Cond) Orders() bool { return c.Op != "<>" && (c.Op[0] == '<' || c.Op[0] == '>') }

// SQL returns c for an operand, or "" if literal does so for one of the values.
func (c Cond) SQL(operand string, literal func(column.Value) string) string {
	values := make([]string, len(c.Values))
	for i, v := range c.Values {
		if values[i] = literal(v); values[i] == "" {
			return ""
		}
	}
	list := strings.Join(values, ", ")
	if strings.HasSuffix(c.Op, "IN") {
		list = "(" + list + ")"
	}
	return strings.TrimSpace(operand + " " + c.Op + " " + list)
}

// QuoteString returns a literal of standard SQL, or "" if s is no text that one can have.
func QuoteString(s string) string {
	if !utf8.ValidString(s) || strings.Contains(s, "\x00") {
		return ""
	}
	return "'" + strings.ReplaceAll(s, "'", "''") + "'"
}

// What goes beyond these limits is not pushed down, since other systems have limits, too.
const (
	maxConditions = 200
	maxDepth      = 16
	maxValues     = 10_000 // the longest list of an IN
	maxBytes      = 1 << 20
)

var opposite = map[string]string{
	"=": "<>", "<>": "=", "<": ">=", ">=": "<", ">": "<=", "<=": ">", "IN": "NOT IN", IsNull: IsNotNull,
}

// pushdown translates the filter of a scan.
type pushdown struct {
	scanner           Scanner
	scan              *plan.Scan
	conditions, bytes int
}

// condition is Scanner.Condition for e, or for NOT e. Negations move to the comparisons, so a part
// that passes too many rows never makes the whole pass too few.
func (p *pushdown) condition(e plan.Expr, not bool, depth int) (sql string, exact bool) {
	switch e := e.(type) {
	case *plan.Not:
		return p.condition(e.X, !not, depth)
	case *plan.Logic:
		if depth < maxDepth {
			return p.logic(e, not, depth)
		}
	case *plan.Column:
		return p.compare(e, "=", not, column.BoolValue(true))
	case *plan.IsNull:
		return p.compare(e.X, IsNull, not != e.Negate)
	case *plan.In:
		if values := valuesOf(e); len(values) > 0 {
			sql, exact = p.compare(e.X, "IN", not, values...)
			return sql, exact && !(not && e.HasNull)
		}
	case *plan.Call:
		if len(e.Args) != 2 {
			break
		}
		switch k, ok := e.Args[1].(*plan.Const); {
		case ok && e.Func.IsComparison() && opposite[e.Func.Name] != "":
			return p.compare(e.Args[0], e.Func.Name, not, k.Value)
		case ok && e.Func.Name == "LIKE" && !not:
			return p.prefix(e.Args[0], k.Value.Str), false
		}
	}
	return "", false
}

// valuesOf returns the values of an IN, unless they are too many.
func valuesOf(in *plan.In) (values []column.Value) {
	if in.Set == nil && len(in.List) <= maxValues {
		return in.List
	}
	if in.Set != nil && in.Set.Len() <= maxValues {
		for n := range in.Set.All() {
			values = append(values, column.IntValue(n))
		}
	}
	return values
}

func (p *pushdown) logic(e *plan.Logic, not bool, depth int) (sql string, exact bool) {
	var parts []string
	or, exact := e.Or != not, true
	for _, arg := range e.Args {
		part, same := p.condition(arg, not, depth+1)
		if part != "" {
			parts = append(parts, part)
		} else if or {
			return "", false
		}
		exact = exact && same
	}
	if or {
		return "(" + strings.Join(parts, " OR ") + ")", exact
	}
	return strings.Join(parts, " AND "), exact
}

// prefix returns the range of the strings that begin as all matches of a pattern of LIKE do.
func (p *pushdown) prefix(x plan.Expr, pattern string) string {
	if i := strings.IndexFunc(pattern, func(r rune) bool { return r > '~' || strings.ContainsRune(`%_\`, r) }); i >= 0 {
		pattern = pattern[:i]
	}
	if pattern == "" {
		return ""
	}
	end := []byte(pattern)
	end[len(end)-1]++
	from, _ := p.compare(x, ">=", false, column.StringValue(pattern))
	to, _ := p.compare(x, "<", false, column.StringValue(string(end)))
	if from == "" || to == "" {
		return ""
	}
	return from + " AND " + to
}

func (p *pushdown) compare(x plan.Expr, op string, not bool, values ...column.Value) (sql string, exact bool) {
	col, text := p.operand(x)
	if col == nil || p.conditions == maxConditions {
		return "", false
	}
	c := Cond{Col: p.scan.Cols[col.Index], Op: op, Typed: text != nil}
	if not {
		c.Op = opposite[op]
	}
	for _, v := range values {
		if !v.Valid || v.Type != x.Type() {
			return "", false
		}
		if c.Typed {
			if v = column.StringValue(text(v)); v.Str == "" {
				return "", false
			}
		}
		c.Values = append(c.Values, v)
	}
	if sql, exact = p.scanner.Condition(c); sql == "" || p.bytes+len(sql) > maxBytes {
		return "", false
	}
	p.conditions++
	p.bytes += len(sql)
	return sql, exact
}

// operand returns the column that x is, or nil. If x has the numbers of its times or the keys of
// its decimals, text returns what one of these stands for, or "".
func (p *pushdown) operand(x plan.Expr) (col *plan.Column, text func(column.Value) string) {
	if col := keyedColumn(x); col != nil && p.scan.Kinds.At(p.scan.Cols[col.Index]).StoresDigits() {
		return col, func(key column.Value) string { return decimal.OfKey(key.Str).String() }
	}
	col, ok := x.(*plan.Column)
	if !ok || p.scan.Views == nil || p.scan.Views[col.Index].Scale == nil {
		return col, nil
	}
	scale := p.scan.Views[col.Index].Scale // the scale has one form, and so no codes
	return col, func(n column.Value) string {
		if n.Int < scale.First() || n.Int > scale.Last() {
			return ""
		}
		return scale.Text(n.Int)
	}
}

// keyedColumn returns the column of whose text x is the key of a wide decimal, or nil.
func keyedColumn(x plan.Expr) *plan.Column {
	key, ok := x.(*plan.Call)
	if !ok || key.Func != function.WideKey {
		return nil
	}
	number, isCall := key.Args[0].(*plan.Call)
	shift, isConst := key.Args[1].(*plan.Const)
	if !isCall || number.Func != function.WideOfText || !isConst || shift.Value.Int != 0 {
		return nil
	}
	col, _ := number.Args[0].(*plan.Column)
	return col
}
