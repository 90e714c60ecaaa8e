package main

import (
	"fmt"
	"hash/crc32"
	"math/rand/v2"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// callList is what sqltest/testdata/peers has for a dialect. Its common.txt describes the format.
type callList struct {
	pools       map[string]valuePool
	forms       []callForm
	absent      []string
	differences []*regexp.Regexp
	refusals    []*regexp.Regexp
}

// valuePool has the choices for a placeholder. With a type, they can be stored in a column.
type valuePool struct {
	typ     string
	choices []string
}

// callForm is one way to call a function.
type callForm struct {
	name, arguments string
	ofRows          bool // an aggregate or a window function
}

func readCallList(t *testing.T, dialect string) *callList {
	list := &callList{pools: map[string]valuePool{}}
	for _, name := range []string{"common", dialect, dialect + "_differences"} {
		text, err := os.ReadFile("../systest/sqltest/testdata/peers/" + name + ".txt")
		if err != nil {
			t.Fatal(err)
		}
		for entry := range strings.SplitSeq(strings.ReplaceAll(string(text), "\n\t", " "), "\n") {
			if entry != "" && entry[0] != '#' && !list.add(entry) {
				t.Fatalf("%s.txt has a bad entry: %s", name, entry)
			}
		}
	}
	return list
}

func (l *callList) add(entry string) bool {
	head, body, ok := strings.Cut(entry, ": ")
	words, choices := strings.Fields(head), strings.Split(body, "; ")
	switch words[0] {
	case "values":
		l.pools["<"+words[1]+">"] = valuePool{strings.Join(words[2:], " "), choices}
	case "call", "rows":
		for _, name := range words[1:] {
			for _, arguments := range choices {
				l.forms = append(l.forms, callForm{name, arguments, words[0] == "rows"})
			}
		}
	case "absent":
		l.absent = append(l.absent, words[1:]...)
	case "differs":
		l.differences = append(l.differences, regexp.MustCompile("(?s)"+body))
	case "refuses":
		l.refusals = append(l.refusals, regexp.MustCompile("(?s)"+body))
	case "skip":
	default:
		return false
	}
	return ok
}

func matchesAny(patterns []*regexp.Regexp, report string) bool {
	return slices.ContainsFunc(patterns, func(known *regexp.Regexp) bool { return known.MatchString(report) })
}

// source returns random numbers that do not change when other forms are added.
func (f callForm) source(seed uint64) *rand.Rand {
	return rand.New(rand.NewPCG(seed, uint64(crc32.ChecksumIEEE([]byte(f.name+f.arguments)))))
}

var poolName = regexp.MustCompile(`<\w+>`)

// fill replaces the placeholders in text with random choices, but those that have a type with what
// typed returns.
func (l *callList) fill(r *rand.Rand, text string, typed func(valuePool) string) string {
	return poolName.ReplaceAllStringFunc(text, func(name string) string {
		pool := l.pools[name]
		if pool.typ != "" {
			return typed(pool)
		}
		return l.fill(r, pool.choices[r.IntN(len(pool.choices))], typed)
	})
}

func (l *callList) constant(r *rand.Rand, pool valuePool) string {
	if r.IntN(12) == 0 {
		return "NULL::" + pool.typ
	}
	value := l.fill(r, pool.choices[r.IntN(len(pool.choices))], nil)
	if value[0] == '-' {
		value = "(" + value + ")"
	}
	return strings.ReplaceAll(value, "␤", "\n") + "::" + pool.typ
}

// sampleCall is a call on constants, and the statements that make it on the columns of a table.
type sampleCall struct {
	query   string
	onTable []string
}

func (l *callList) randomCall(r *rand.Rand, form callForm) sampleCall {
	rows := []string{"(1"}
	for more := r.IntN(6); form.ofRows && more > 0; more-- {
		rows = append(rows, "("+strconv.Itoa(len(rows)+1))
	}
	names, columns := "id", "id INTEGER"
	var constants []string // the name of each column, and its first value
	call := form.name + l.fill(r, form.arguments, func(pool valuePool) string {
		name := "arg" + strconv.Itoa(len(constants)/2)
		names += ", " + name
		columns += ", " + name + " " + pool.typ
		for i := range rows {
			value := l.constant(r, pool)
			rows[i] += ", " + value
			if i == 0 {
				constants = append(constants, name, value)
			}
		}
		return name
	})
	values, clauses := "VALUES "+strings.Join(rows, "), ")+")", ""
	query := "SELECT " + strings.NewReplacer(constants...).Replace(call)
	if form.ofRows {
		if strings.Contains(call, " OVER ") {
			clauses = " ORDER BY id LIMIT 9"
		} else if r.IntN(8) == 0 {
			clauses = " WHERE id < 0"
		}
		query = fmt.Sprintf("SELECT %s FROM (%s) t (%s)%s", call, values, names, clauses)
	}
	return sampleCall{query, []string{
		"CREATE OR REPLACE TABLE t (" + columns + ")",
		"INSERT INTO t " + values,
		"SELECT " + call + " FROM t" + clauses,
	}}
}
