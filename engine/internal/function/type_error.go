package function

import (
	"fmt"
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// TypeError is an error whose message names types. Its maker knows no dialect, so the binder sets
// the Vocabulary.
type TypeError struct {
	Vocabulary sqltype.Vocabulary
	NoOverload bool // the message begins with "no", and a call that does not exist

	code, format string
	args         []any
}

// TypeErrorf is sqlstate.Errorf for a message in which some args are of type sqltype.Type.
func TypeErrorf(code, format string, args ...any) error {
	return &TypeError{code: code, format: format, args: args}
}

func (e *TypeError) Error() string {
	args := slices.Clone(e.args)
	for i, arg := range args {
		if t, ok := arg.(sqltype.Type); ok {
			args[i] = t.DisplayNameIn(e.Vocabulary)
		}
	}
	return fmt.Sprintf(e.format, args...)
}

// SQLState returns PostgreSQL's code of the error.
func (e *TypeError) SQLState() string { return e.code }

// Mismatch returns an error that explains why no overload takes the types.
func (f *Func) Mismatch(types []sqltype.Type, isNull []bool) error {
	if !slices.ContainsFunc(f.Overloads, func(o Overload) bool { return o.takes(len(types)) }) {
		return sqlstate.Errorf(sqlstate.UndefinedFunction, "%s does not take %s: %s", f.Name, plural(len(types), "argument"), f.Usage)
	}
	var given []any
	var known []sqltype.Type
	for i, t := range types {
		if isNull != nil && isNull[i] {
			given = append(given, "NULL")
		} else {
			given, known = append(given, t), append(known, t)
		}
	}
	call := "%s(" + strings.TrimSuffix(strings.Repeat("%s, ", len(given)), ", ") + ")"
	args := append([]any{f.Name}, given...)
	if f.Class == "operator" && len(given) == 2 {
		call, args = "%s %s %s", []any{given[0], f.Name, given[1]}
	}
	return &TypeError{NoOverload: true, code: sqlstate.UndefinedFunction, format: "no " + call + ": the arguments are %s%s",
		args: append(args, f.Usage, f.conversionHint(known, len(types)))}
}

// conversionHint returns the end of the message of Mismatch, given the types of those of the n
// arguments that are not NULL.
func (f *Func) conversionHint(types []sqltype.Type, n int) string {
	var texts, numbers, dates bool
	for _, t := range types {
		texts, numbers = texts || t.Storage == column.String, numbers || t.Storage != column.String
		dates = dates || t.Of.IsTime()
	}
	switch takes := f.takesText(); {
	case dates && !takes:
		return "; " + DateAsNumberHint
	case texts && numbers:
		return "; there is no conversion between STRING and numbers unless you write it: CAST(x AS BIGINT), CAST(x AS DOUBLE) or CAST(x AS STRING)"
	case texts && !takes:
		return "; turn text into numbers with CAST(x AS DOUBLE), or CAST(x AS BIGINT), which rounds"
	case numbers && takes && f.Class == classDate && n == 1:
		return "; " + NumberAsDateHint
	case numbers && takes:
		return "; turn numbers into text with CAST(x AS STRING)"
	}
	return ""
}

// DateAsNumberHint is the hint for a date or timestamp where a number is needed.
const DateAsNumberHint = "YEAR(x) and EPOCH(x) turn a date into a number, and DATE_DIFF('day', a, b) counts days"

func (f *Func) takesText() bool {
	for i := range f.Overloads {
		if slices.Contains(f.Overloads[i].Args, column.String) {
			return true
		}
	}
	return false
}
