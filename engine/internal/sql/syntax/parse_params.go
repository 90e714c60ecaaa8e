package syntax

import (
	"slices"
	"strconv"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/goapi/govalue"
	"github.com/eau2db/eau2/engine/internal/vector/set"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// paramNumber returns the number of a parameter such as $1, or 0 for ? and :name.
func paramNumber(raw string) int {
	if raw[0] == ':' {
		return 0
	}
	n, _ := strconv.Atoi(raw[1:])
	return n
}

// Assign returns the values of the parameters, by token. A statement has one kind of parameters: ?,
// $1 or :name.
func (s *Tokens) Assign(args []Arg) (map[int]Arg, error) {
	var marks, numbers, names []int
	for i := range s.all {
		switch {
		case s.kind(i) != paramToken:
		case s.raw(i) == "?":
			marks = append(marks, i)
		case s.raw(i)[0] == ':', s.dollarParams:
			names = append(names, i)
		default:
			numbers = append(numbers, i)
		}
	}
	for _, kinds := range [][2][]int{{marks, names}, {marks, numbers}, {numbers, names}} {
		if a, b := kinds[0], kinds[1]; len(a) > 0 && len(b) > 0 {
			return nil, s.Errorf(max(a[0], b[0]), "", "a statement cannot have both %s and %s", kindOfParam(s.raw(a[0])), kindOfParam(s.raw(b[0])))
		}
	}
	if len(names) > 0 {
		return s.assignNames(names, args)
	}
	if hasNamedArg(args) {
		return nil, s.Errorf(-1, "", "named values were given, but the statement has no :name")
	}
	of := make(map[int]Arg, len(marks)+len(numbers))
	most := len(marks)
	used := make([]bool, len(args))
	for n, t := range append(marks, numbers...) {
		if len(numbers) > 0 {
			n = paramNumber(s.raw(t)) - 1
			most = max(most, n+1)
		}
		switch {
		case n < 0:
			return nil, s.CodedErrorf(sqlstate.UndefinedParameter, t, "", "parameters are counted from 1")
		case n < len(args):
			of[t], used[n] = args[n].at(n), true
		case len(numbers) > 0:
			return nil, s.CodedErrorf(sqlstate.UndefinedParameter, t, "", "no value was given for %s: there are %d", s.raw(t), len(args))
		}
	}
	for i, a := range args {
		if a.Typed {
			used[i], most = true, max(most, i+1)
		}
	}
	if len(args) != most {
		at := -1
		if len(args) < len(marks) {
			at = marks[len(args)]
		}
		return nil, s.CodedErrorf(sqlstate.UndefinedParameter, at, "", "the statement has %s, but %s given", Count(most, "parameter"), were(len(args), "value"))
	}
	if i := slices.Index(used, false); i >= 0 {
		return nil, s.Errorf(numbers[0], "", "a value was given for $%d, which the statement does not have", i+1)
	}
	return of, nil
}

// mayEndSlice reports whether the next token, a parameter such as :n, may rather be the end of the
// slice x[:n]. It is if the statement is known to get no values with names.
func (s *Tokens) mayEndSlice(param string) bool {
	last := len(s.all) - 1
	if param[0] != ':' || s.kind(last) != bracketToken || s.is(0, "prepare") {
		return false
	}
	return s.isOperandEnd(last-1) && !s.is(last-1, "array") && !s.is(last-1, beforeOperand...)
}

// findDollarParams turns each $name into a parameter if the values have names, and the statement
// has no other parameter that could take them. Otherwise $name is an ordinary name.
func (s *Tokens) findDollarParams(namedArgs bool) {
	isParam := func(t token) bool { return t.kind == paramToken }
	if !strings.Contains(s.Source, "$") || s.is(0, "prepare") || slices.ContainsFunc(s.all, isParam) {
		return
	}
	for i, t := range s.all {
		name, hasDollar := strings.CutPrefix(s.raw(i), "$")
		switch {
		case t.kind != wordToken, !hasDollar, name == "", s.kind(i-1) == dotToken:
		case namedArgs:
			s.all[i].kind, s.dollarParams = paramToken, true
		default:
			s.dollarNames = true
		}
	}
}

func hasNamedArg(args []Arg) bool {
	return slices.ContainsFunc(args, func(a Arg) bool { return a.Name != "" })
}

func (a Arg) at(index int) Arg {
	a.Index = index
	return a
}

// kindOfParam returns ?, $1 or :name.
func kindOfParam(raw string) string {
	switch {
	case raw == "?":
		return raw
	case raw[0] == ':':
		return ":name"
	}
	return "$1"
}

// assignNames is assign for parameters with names, at the tokens names.
func (s *Tokens) assignNames(names []int, args []Arg) (map[int]Arg, error) {
	named := map[string]Arg{}
	for i, a := range args {
		if a.Name == "" {
			return nil, s.Errorf(names[0], "", "the parameters have names, so the values need names too")
		}
		named[a.Name] = a.at(i)
	}
	of, used := map[int]Arg{}, map[string]bool{}
	for _, t := range names {
		name := s.raw(t)[1:]
		v, ok := named[name]
		if !ok {
			return nil, s.CodedErrorf(sqlstate.UndefinedParameter, t, "", "no value was given for %s", s.raw(t))
		}
		of[t], used[name] = v, true
	}
	for _, a := range args {
		if !used[a.Name] {
			param := s.raw(names[0])[:1] + a.Name
			return nil, s.Errorf(-1, "", "a value was given for %s, which the statement does not have", param)
		}
	}
	return of, nil
}

// unknownString stands for the value of a parameter while a statement is only checked. As the name
// of a file it has a format.
const unknownString = "?.csv"

// ParamString returns the string that token i, a parameter, stands for where only a string is
// allowed, such as the name of a file.
func (s *Tokens) ParamString(i int) (text string, ok bool) {
	if !s.parsed {
		s.parsedArgs = true
	}
	if s.Args == nil {
		return unknownString, true
	}
	a := s.Args[i]
	return a.Value.Str, a.Value.Valid && a.Value.Type == column.String && a.Set == nil && a.List == nil
}

// Count returns a number with a noun, in the plural unless it is 1.
func Count(n int, noun string) string {
	if n == 1 {
		return "1 " + noun
	}
	return strconv.Itoa(n) + " " + noun + "s"
}

func were(n int, noun string) string {
	if n == 1 {
		return "1 " + noun + " was"
	}
	return Count(n, noun) + " were"
}

// Params returns the parameters of a statement in their order: "" for each ? and for each number up
// to the largest $1, and name for :name. It returns each name only once.
func Params(statement string) ([]string, error) { return Standard.Params(statement) }

// Params is the function Params in this dialect.
func (d Dialect) Params(statement string) ([]string, error) {
	escapes, err := usesEscapes(statement, d)
	if err != nil {
		return nil, err
	}
	s, err := scan(statement, Limits{}, d, escapes)
	if err != nil {
		return nil, err
	}
	var names []string
	for i := range s.all {
		if s.kind(i) != paramToken {
			continue
		}
		switch r := s.raw(i); {
		case r == "?":
			names = append(names, "")
		case r[0] != ':':
			for len(names) < min(paramNumber(r), maxParams) {
				names = append(names, "")
			}
		case !slices.Contains(names, r[1:]):
			names = append(names, r[1:])
		}
	}
	return names, nil
}

// maxParams is the largest number of a parameter, as in PostgreSQL.
const maxParams = 65535

// Arg is the value of a parameter: of the next ?, or of :Name. An invalid Value is NULL, of any
// type.
type Arg struct {
	Name  string
	Value column.Value
	Kind  sqltype.Kind   // the kind of Value, or of the values of List
	Set   *set.Set       // the right side of IN; used instead of Value
	List  []column.Value // values in the right side of IN; not nil means that it is used instead of Value
	Go    *govalue.Datum // the Go value, if Value or List does not say all of it

	// Typed means that the value has exactly the type of Value and Kind, even if it is NULL, and that
	// the statement need not use it.
	Typed bool

	Code *GoCode // used instead of Value; may be nil

	Index int // among the values of the statement
}

// Argument returns a as the value of a Go program.
func (a Arg) Argument() govalue.Argument {
	return govalue.Argument{Value: a.Value, List: a.List, Kind: a.Kind, Datum: a.Go}
}

// GoCode is an argument that is no value: Go code, or the rows or files of a program.
type GoCode struct {
	What    string // errors call the code so
	Value   any    // see sql.GoCall
	IsFrame bool   // the code is a whole DataFrame or its source, which stands for a table
}

// IsDecimal reports whether a is a decimal number, and not the nearest FLOAT of some number.
func (a Arg) IsDecimal() bool {
	return a.Value.Valid && a.Value.Type != column.String && (a.Kind.Is(sqltype.Numeric.Kind) || a.Value.Str != "")
}
