package plan

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
)

// String returns the column's name.
func (e *Column) String() string { return e.Name }

// String returns the name of the column that it stands for.
func (e *Param) String() string { return e.Name }

// String returns the value as an SQL literal.
func (e *Const) String() string { return cmp.Or(e.Shown, literal(e.Value)) }

func literal(v column.Value) string {
	if v.Valid && v.Type == column.String {
		if !utf8.ValidString(v.Str) { // such as the key of a wide decimal
			return fmt.Sprintf("x'%x'", v.Str)
		}
		return "'" + strings.ReplaceAll(v.Str, "'", "''") + "'"
	}
	return v.String()
}

// String returns NAME(args), or the operator between its arguments.
func (e *Call) String() string {
	if s := cmp.Or(scaledString(e), pathString(e), literalString(e)); s != "" {
		return s
	}
	if e.Func == function.Units || e.Func == function.OfUnits {
		return e.Args[0].String()
	}
	if e.Func.Class == function.ClassWide {
		return wideString(e)
	}
	if e.Func == function.AsDecimal {
		return "ROUND(" + list(e.Args[:2]) + ")"
	}
	if e.Func.Signature != nil {
		return e.Func.Name + "(" + list(e.Args[1:]) + ")"
	}
	if IsLet(e) {
		return e.Body.String() // the body's columns are named after their values
	}
	if e.Body != nil {
		return lambdaString(e)
	}
	if e.Func.Class == "operator" {
		switch len(e.Args) {
		case 1:
			sign := e.Func.Name
			if sign == "NEG" {
				sign = "-"
			}
			return "(" + sign + e.Args[0].String() + ")"
		case 2:
			return "(" + e.Args[0].String() + " " + e.Func.Name + " " + e.Args[1].String() + ")"
		case 3: // LIKE
			return "(" + e.Args[0].String() + " " + e.Func.Name + " " + e.Args[1].String() + " ESCAPE " + e.Args[2].String() + ")"
		}
	}
	return e.Func.Name + "(" + list(e.Args) + ")"
}

// wideString returns a call of function.ClassWide as what it stands for.
func wideString(e *Call) string {
	name := e.Func.Name[strings.LastIndexByte(e.Func.Name, ' ')+1:]
	switch {
	case isArithmetic(name) || name == "DIV":
		return "(" + e.Args[0].String() + " " + name + " " + e.Args[1].String() + ")"
	case e.Func == function.WideRound || e.Func == function.WideAbs:
		return name + "(" + e.Args[0].String() + ")"
	case e.Func == function.MulAddLow, e.Func == function.MulAddHigh, e.Func == function.CompareWords:
		return name + "(" + list(e.Args) + ")"
	}
	return e.Args[0].String()
}

// String returns CAST(x AS type).
func (e *Cast) String() string { return "CAST(" + e.X.String() + " AS " + e.To.String() + ")" }

// String returns the arguments joined by AND or OR.
func (e *Logic) String() string {
	op := " AND "
	if e.Or {
		op = " OR "
	}
	s := make([]string, len(e.Args))
	for i, a := range e.Args {
		s[i] = a.String()
	}
	return "(" + strings.Join(s, op) + ")"
}

// String returns NOT x.
func (e *Not) String() string { return "NOT " + e.X.String() }

// String returns x IS [NOT] NULL.
func (e *IsNull) String() string {
	if e.Negate {
		return e.X.String() + " IS NOT NULL"
	}
	return e.X.String() + " IS NULL"
}

// String returns CASE ... END.
func (e *Case) String() string {
	var b strings.Builder
	b.WriteString("CASE")
	for _, w := range e.Whens {
		fmt.Fprintf(&b, " WHEN %s THEN %s", w.Cond, w.Then)
	}
	fmt.Fprintf(&b, " ELSE %s END", e.Else)
	return b.String()
}

// String returns x IN (...), shortened when the list is long.
func (e *In) String() string {
	var s []string
	shown := e.List
	if e.Shown != nil {
		shown = e.Shown
	}
	for i, v := range shown {
		if i == 5 && len(shown) > 6 {
			s = append(s, fmt.Sprintf("… %d more", len(shown)-i))
			break
		}
		s = append(s, literal(v))
	}
	if e.Set != nil {
		s = append(s, fmt.Sprintf("%d numbers", e.Set.Len()))
	}
	if e.HasNull {
		s = append(s, "NULL")
	}
	return e.X.String() + " IN (" + strings.Join(s, ", ") + ")"
}

// String returns how the subquery is used.
func (e *Subquery) String() string {
	name := "(" + cmp.Or(e.Step, "subquery") + ")"
	switch e.Kind {
	case Exists:
		return "EXISTS " + name
	case InRows:
		return e.X.String() + " IN " + name
	case AnyRow:
		return e.Test.String() + " for any row of " + name
	}
	return name
}

func list(es []Expr) string {
	s := make([]string, len(es))
	for i, e := range es {
		s[i] = e.String()
	}
	return strings.Join(s, ", ")
}

func keys(ks []SortKey) string {
	s := make([]string, len(ks))
	for i, k := range ks {
		s[i] = k.Expr.String()
		if k.Desc {
			s[i] += " DESC"
		} else if k.Tie && i > 0 && !ks[i-1].Tie {
			s[i] = "ties by " + s[i]
		}
	}
	return strings.Join(s, ", ")
}

// String returns the table, its columns, the filter, and the number of chunks that are read.
func (n *Scan) String() string {
	names := make([]string, len(n.Cols))
	for i, f := range n.Fields() {
		names[i] = f.Name
		if n.View(i).Codes {
			names[i] = "form of " + f.Name
		}
	}
	s := fmt.Sprintf("Scan %s (%s)", n.Table.Name(), strings.Join(names, ", "))
	if n.Filter != nil {
		s += " where " + n.Filter.String()
	}
	if n.Chunks != nil {
		s += fmt.Sprintf(", %d of %d chunks", len(n.Chunks), n.Table.Chunks())
	}
	if files := n.Table.Traits().Files; files != nil {
		if some, all := files(n.ChunkList()); all > 1 {
			s += fmt.Sprintf(", %d of %d files", some, all)
		}
	}
	return s
}

// String returns the number of literal rows.
func (n *Values) String() string { return "Values " + strconv.Itoa(len(n.Rows)) + " rows" }

// String returns the condition.
func (n *Filter) String() string { return "Filter " + n.Cond.String() }

// String returns the expressions, with AS if the name of a column is not the text of its
// expression, or the end of it as in t.a.
func (n *Project) String() string {
	s := make([]string, len(n.Exprs))
	for i, e := range n.Exprs {
		if s[i] = e.String(); s[i] != n.Names[i] && isWord(n.Names[i]) && !strings.HasSuffix(s[i], "."+n.Names[i]) {
			s[i] += " AS " + n.Names[i]
		}
	}
	return "Project " + strings.Join(s, ", ")
}

func isWord(s string) bool {
	for _, r := range s {
		if r != '_' && !unicode.IsLetter(r) && !unicode.IsDigit(r) {
			return false
		}
	}
	return true
}

// String returns the keys and the aggregates.
func (n *Aggregate) String() string {
	aggs := make([]string, len(n.Aggs))
	for i, a := range n.Aggs {
		aggs[i] = a.String()
	}
	s := "Aggregate " + strings.Join(aggs, ", ")
	if len(n.Aggs) == 0 {
		s = "Distinct"
	}
	if len(n.Keys) > 0 {
		s += " by " + list(n.Keys)
	}
	return s
}

// String returns the keys, and the number of rows kept.
func (n *Sort) String() string {
	s := "Sort " + keys(n.Keys)
	if n.Limit >= 0 {
		return fmt.Sprintf("Top %d of %s", n.Limit+n.Offset, s)
	}
	return s
}

// String returns the range of rows kept.
func (n *Limit) String() string {
	s := "Limit"
	if n.Limit >= 0 {
		s += " " + strconv.FormatInt(n.Limit, 10)
	}
	if n.Offset > 0 {
		s += " offset " + strconv.FormatInt(n.Offset, 10)
	}
	return s
}

// String returns the number of inputs.
func (n *Union) String() string { return "Union of " + strconv.Itoa(len(n.Ins)) }

// Plural returns a number of things as people read it: 1 row, 1,234 rows.
func Plural(n int64, what string) string {
	s := strconv.FormatInt(n, 10)
	for i := len(s) - 3; i > 0; i -= 3 {
		s = s[:i] + "," + s[i:]
	}
	if n != 1 {
		what += "s"
	}
	return s + " " + what
}
