package frame

import (
	"fmt"
	"slices"
	"strings"

	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/sql"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
)

// arithmetic has the operators between two operands that give no BOOL. Not among them is ^, which
// is the exclusive or in a call, and mostly the power between operands.
var arithmetic = map[string]form{
	"+": isSum, "-": isSum, "*": isProduct, "/": isProduct, "%": isProduct, "DIV": isOperation,
	"&": isOperation, "|": isOperation, "<<": isOperation, ">>": isOperation, "||": isOperation,
	"//": isOperation, "**": isOperation, "->>": isOperation, "AT TIME ZONE": isOperation,
}

var comparisons = []string{
	"=", "==", "<>", "!=", "<", "<=", ">", ">=", "<=>", "IS DISTINCT FROM", "IS NOT DISTINCT FROM",
	"LIKE", "ILIKE", "REGEXP", "SIMILAR TO", "GLOB", "~", "~*", "!~", "!~*", "~~", "~~*", "!~~", "!~~*", "^@",
	"@>", "<@", "&&",
}

// postgresOperators are comments or parameters in the other dialects.
var postgresOperators = []string{"#", "#>", "#>>", "#-", "?", "?|", "?&"}

// takesUnit has the functions that would take a column as the word for their unit.
var takesUnit = []string{"TIMESTAMPDIFF", "TIMESTAMPADD", "DATEDIFF", "DATE_DIFF", "DATEADD"}

// Call is a call of a function or an operator.
func Call(name string, args ...Expr) Expr {
	args = slices.Clone(args)
	upper := strings.ToUpper(name)
	if e := operator(upper, args); e.write != nil {
		return e.As(name)
	}
	if len(args) > 0 && args[0].form == isColumn && slices.Contains(takesUnit, upper) {
		args[0] = sequence("(", args[0], ")")
	}
	call := operation(isClosed, quote(name)+"(", args, ")")
	return Expr{Name: name, write: func(w *writer) {
		w.noteCall(upper, false)
		call.write(w)
	}}
}

// operator returns the call of an operator, or the zero Expr if none fits the arguments.
func operator(op string, args []Expr) Expr {
	if positive, ok := strings.CutPrefix(op, "NOT "); ok {
		if e := operator(strings.Replace(positive, "RLIKE", "REGEXP", 1), args); e.isBool {
			return unary("NOT", e)
		}
	}
	switch n := len(args); {
	case n > 0 && op == "IN":
		return In(args[0], args[1:])
	case n > 1 && (op == "AND" || op == "OR"):
		return logic(op, args)
	case n == 1:
		return unary(op, args[0])
	case n == 2:
		return binary(op, args[0], args[1])
	case n == 3 && op == "BETWEEN":
		return predicate(isOperation, args[0].operand(), " BETWEEN ", args[1].operand(), " AND ", args[2].operand())
	case n == 3 && slices.Contains([]string{"LIKE", "ILIKE", "SIMILAR TO"}, op):
		return predicate(isOperation, binary(op, args[0], args[1]), " ESCAPE ", args[2].operand())
	case n == 4 && op == "OVERLAPS":
		return predicate(isOperation, "(", args[:2], ") OVERLAPS (", args[2:], ")")
	}
	return Expr{}
}

func unary(op string, x Expr) Expr {
	switch op {
	case "-", "+", "~":
		return operation(isOperation, op, x.operand())
	case "IS NULL", "IS TRUE", "IS FALSE", "IS UNKNOWN", "IS NOT NULL", "IS NOT TRUE", "IS NOT FALSE", "IS NOT UNKNOWN":
		return predicate(isOperation, x.operand(), " "+op)
	case "NOT", "!":
		return predicate(isOperation, "NOT ", x.condition("").operand())
	case "EXISTS":
		return predicate(isOperation, "EXISTS ", x.operand())
	}
	return Expr{}
}

func binary(op string, x, y Expr) Expr {
	switch {
	case op == "IS":
		op = "<=>"
	case op == "IS NOT":
		op = "IS DISTINCT FROM"
	case op == "->": // as an argument it would be a lambda
		return operation(isClosed, "(", x.operand(), " -> ", y.operand(), ")")
	case slices.Contains(postgresOperators, op):
		return operation(isOperation, "(", x, ")", Expr{write: func(w *writer) {
			if w.Dialect != syntax.Postgres {
				w.fail(fmt.Errorf("the operator %s needs the dialect postgres", op))
			}
			w.print(" " + op + " ")
		}}, y.operand())
	}
	if chain, ok := arithmetic[op]; ok {
		return operation(chain, x.operandIn(chain), " "+op+" ", y.operand())
	} else if slices.Contains(comparisons, op) {
		return predicate(isOperation, x.operand(), " "+op+" ", y.operand())
	}
	return Expr{}
}

// logic joins conditions with AND or OR.
func logic(op string, args []Expr) Expr {
	chain := isAnd
	if op == "OR" {
		chain = isOr
	}
	var parts []any
	for _, x := range args {
		parts = append(parts, " "+op+" ", x.condition("").operandIn(chain))
	}
	return predicate(chain, parts[1:]...)
}

// Divide is x / y with its fraction, in any dialect.
func Divide(x, y Expr) Expr {
	return Call("/", x, Expr{write: func(w *writer) {
		if w.Dialect.Rules().IntegerDivision {
			w.print(Cast(y, "DOUBLE PRECISION"))
		} else {
			w.print(y.operand())
		}
	}})
}

// IsNull is x IS NULL.
func IsNull(x Expr) Expr { return predicate(isOperation, x.operand(), " IS NULL") }

// In is x IN (list).
func In(x Expr, list []Expr) Expr {
	if len(list) == 0 {
		list = []Expr{Value([]int64{})}
	} else if len(list) == 1 && list[0].rows != nil {
		return predicate(isOperation, x.operand(), " IN ", setOf(list[0].rows))
	}
	return predicate(isOperation, x.operand(), " IN (", list, ")")
}

// When is a CASE. If otherwise is another, they become one.
func When(cond, then, otherwise Expr) Expr {
	rest := sequence(" ELSE ", otherwise.whole())
	if otherwise.whens != nil {
		rest = *otherwise.whens
	}
	whens := sequence(" WHEN ", cond.condition("").whole(), " THEN ", then.whole(), rest)
	e := operation(isClosed, "CASE", whens, " END")
	e.whens = &whens
	return e
}

// Cast is x as the type that a text names.
func Cast(x Expr, to string) Expr {
	checked := Expr{write: func(w *writer) {
		name, err := w.Dialect.EmbedType(to)
		w.fail(err)
		w.print(name)
	}}
	return operation(isClosed, "CAST(", x.whole(), " AS ", checked, ")")
}

// Field is a member of a struct.
func Field(x Expr, name string) Expr { return operation(isClosed, "(", x, ")."+quote(name)) }

// Index is x[i].
func Index(x, i Expr) Expr { return operation(isClosed, "(", x, ")[", i.whole(), "]") }

// GoCall is a call of a function that is not registered.
func GoCall(f *function.Func, args ...Expr) Expr {
	call := operation(isClosed, sql.GoCall+"(", code("a Go function without a name", f), ", ", args, ")")
	return Expr{Name: f.Name, write: func(w *writer) {
		w.traits.mayVary = true
		call.write(w)
	}}
}
