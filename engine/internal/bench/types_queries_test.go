package main

import (
	_ "embed"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
)

//go:embed testdata/operators.txt
var operatorList string

// operatorsOf returns the forms of all queries for a type.
func operatorsOf(s sqlType) (forms []string) {
	applies := false
	for line := range strings.SplitSeq(operatorList, "\n") {
		aggregates, grouped := strings.CutPrefix(line, "group: ")
		switch {
		case classesLine.MatchString(line):
			applies = slices.ContainsFunc(strings.Fields(strings.Trim(line, "[]")), s.is)
		case !applies || line == "":
		case strings.HasPrefix(line, "SELECT"):
			forms = append(forms, line)
		case grouped:
			for x := range strings.SplitSeq(aggregates, " ; ") {
				forms = append(forms, "SELECT g AS id, "+x+" AS x FROM t GROUP BY g")
			}
		default:
			for x := range strings.SplitSeq(line, " ; ") {
				forms = append(forms, "SELECT id, "+x+" AS x FROM t")
			}
		}
	}
	return forms
}

var (
	classesLine = regexp.MustCompile(`^\[[a-z ]+\]$`)
	placeholder = regexp.MustCompile(`\$[ksT]`)
	alternative = regexp.MustCompile(`«.*?»`)
	anyWord     = regexp.MustCompile(`\w+`)

	// operands have the type and the value of a.
	operands = []string{
		"coalesce(a, NULL, a)", "(CASE WHEN id > 0 THEN a ELSE b END)", "greatest(a, a)", "([a, b][1])", "({'f': a}).f",
	}
)

// typedQuery is an operator with its table.
type typedQuery struct {
	table   sampleTable
	form    string
	text    string // the form with all choices made but that for $a
	operand string
}

func newTypedQuery(r *rand.Rand, t sampleTable, form string) typedQuery {
	q := typedQuery{table: t, form: form, operand: "a"}
	if r.IntN(3) == 0 {
		q.operand = choice(r, operands)
	}
	q.text = alternative.ReplaceAllStringFunc(form, func(s string) string {
		return choice(r, strings.Split(strings.Trim(s, "«»"), "¦"))
	})
	q.text = placeholder.ReplaceAllStringFunc(q.text, func(s string) string {
		switch s {
		case "$T":
			return t.other.name
		case "$s":
			return t.own.literal(r, true)
		}
		return t.own.literal(r, true) + "::" + t.own.name
	})
	return q
}

func (q typedQuery) String() string { return strings.ReplaceAll(q.text, "$a", q.operand) }

// columns returns the columns that the query names.
func (q typedQuery) columns() []string {
	words := anyWord.FindAllString(q.String(), -1)
	return slices.DeleteFunc(slices.Clone(typedColumns), func(c string) bool { return !slices.Contains(words, c) })
}

// inValues is the source whose rows are a part of the query.
const inValues = "VALUES"

var (
	tableWithAlias = regexp.MustCompile(`(FROM|JOIN) t u\b`)
	tableAlone     = regexp.MustCompile(`FROM t\b`)
)

// on returns the statement for a source. It gives the id, the type and the text of each value.
func (q typedQuery) on(source string) string {
	names := ""
	if source == inValues {
		source, names = "("+q.table.values(q.columns())+")", "("+strings.Join(q.columns(), ", ")+")"
	}
	text := tableWithAlias.ReplaceAllString(q.String(), "$1 "+source+" u"+names)
	text = tableAlone.ReplaceAllLiteralString(text, "FROM "+source+" t"+names)
	return "SELECT id, typeof(x), x::VARCHAR FROM (" + text + ")"
}

// shrunk returns the query with as few rows and as plain an operand as still fail.
func (q typedQuery) shrunk(fails func(typedQuery) bool) typedQuery {
	plain := q
	plain.operand = "a"
	if q.operand != plain.operand && fails(plain) {
		q = plain
	}
	first := q
	first.table.rows = q.table.rows[:1]
	if fails(first) {
		return first
	}
	for i := len(q.table.rows) - 1; i >= 0 && len(q.table.rows) > 1; i-- {
		fewer := q
		fewer.table.rows = slices.Delete(slices.Clone(q.table.rows), i, i+1)
		if fails(fewer) {
			q = fewer
		}
	}
	return q
}
