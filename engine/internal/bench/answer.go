package main

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/zeebo/xxh3"
)

// keepRows is the greatest number of rows of an answer that is compared row by row.
const keepRows = 300_000

// tolerance is the relative difference allowed between two floating-point numbers, because sums
// depend on the order of addition.
const tolerance = 1e-9

// An answer is a result in a form that can be compared with the answers of other systems.
type answer struct {
	Rows int
	Kept [][]any // all rows if there are at most keepRows
	Sums []columnSum
}

// A columnSum identifies a column, whatever the order of its rows. Numbers that are not exact are
// summed twice: plainly, and weighted by the exact values of their row, so that two swapped numbers
// are noticed.
type columnSum struct {
	Hash            uint64
	Float, Weighted float64
}

// hashOf returns the hash of an exact value, which is the same in every process.
func hashOf(v any) uint64 {
	switch v := v.(type) {
	case int64:
		r := random(v)
		return r.Uint64()
	case string:
		return xxh3.HashString(v)
	}
	return ^xxh3.HashString(fmt.Sprint(v))
}

// A system is eau2 or DuckDB.
type system interface {
	Name() string
	// Run runs a statement to the end of its result, as cheaply as the system can.
	Run(ctx context.Context, sql string) error
	// Rows passes each row of a result to row, as bool, int64, float64, string or nil. The slice is
	// valid only during the call.
	Rows(ctx context.Context, sql string, row func([]any) error) error
	Close() error
}

// read runs a query and returns its answer. If ascending is set, the first column must be in
// ascending order.
func read(ctx context.Context, s system, sql string, ascending bool) (*answer, error) {
	a := &answer{}
	var last any
	err := s.Rows(ctx, sql, func(row []any) error {
		if a.Sums == nil {
			a.Sums = make([]columnSum, len(row))
		}
		if ascending {
			if a.Rows > 0 && compareValues(last, row[0]) > 0 {
				return fmt.Errorf("%s: %s: %v after %v", s.Name(), sql, row[0], last)
			}
			last = row[0]
		}
		a.add(row)
		return nil
	})
	return a, err
}

func (a *answer) add(row []any) {
	var key uint64
	for i, v := range row {
		if _, inexact := v.(float64); !inexact {
			h := hashOf(v)
			a.Sums[i].Hash += h
			key = key*31 + h
		}
	}
	weight := 1 + float64(key>>32)/(1<<32)
	for i, v := range row {
		if f, inexact := v.(float64); inexact {
			a.Sums[i].Float += f
			a.Sums[i].Weighted += f * weight
		}
	}
	if a.Rows++; a.Rows > keepRows {
		a.Kept = nil
		return
	}
	row = slices.Clone(row)
	for i, v := range row {
		if s, ok := v.(string); ok {
			row[i] = strings.Clone(s)
		}
	}
	a.Kept = append(a.Kept, row)
}

// withoutTies leaves only the sort key of the rows that a LIMIT or an OFFSET may have chosen from
// several with that key.
func (a *answer) withoutTies(q query) *answer {
	key := q.Ties - 1
	for _, row := range a.Kept {
		if q.Ties < 0 {
			clear(row)
		} else if q.Ties > 0 && (row[key] == a.Kept[a.Rows-1][key] || row[key] == a.Kept[0][key] && strings.Contains(q.SQL, " OFFSET ")) {
			clear(row[:key])
			clear(row[key+1:])
		}
	}
	return a
}

// differs returns an error that says how b differs from a, or nil. Rows may come in any order, and
// numbers may differ by slack.
func (a *answer) differs(b *answer, slack float64) error {
	if a.Rows != b.Rows {
		return fmt.Errorf("%d rows and %d rows", a.Rows, b.Rows)
	}
	if len(a.Sums) != len(b.Sums) {
		return fmt.Errorf("%d columns and %d columns", len(a.Sums), len(b.Sums))
	}
	if a.Kept == nil {
		slack *= float64(a.Rows)
		for i, s := range a.Sums {
			t := b.Sums[i]
			if s.Hash != t.Hash || !near(s.Float, t.Float, slack) || !near(s.Weighted, t.Weighted, slack) {
				return fmt.Errorf("column %d: the sums of %d rows differ: %v and %v", i+1, a.Rows, s, t)
			}
		}
		return nil
	}
	slices.SortFunc(a.Kept, compareRows)
	slices.SortFunc(b.Kept, compareRows)
	for i, row := range a.Kept {
		if !slices.EqualFunc(row, b.Kept[i], func(v, w any) bool { return same(v, w, slack) }) {
			return fmt.Errorf("row %d of %d, sorted: %v and %v", i+1, a.Rows, row, b.Kept[i])
		}
	}
	return nil
}

// compareRows orders rows by their exact values and then by the floating-point numbers, which may
// differ a little.
func compareRows(a, b []any) int {
	for _, inexact := range []bool{false, true} {
		for i, v := range a {
			if _, ok := v.(float64); ok == inexact {
				if c := compareValues(v, b[i]); c != 0 {
					return c
				}
			}
		}
	}
	return 0
}

func compareValues(a, b any) int {
	switch a := a.(type) {
	case int64:
		if b, ok := b.(int64); ok {
			return cmp.Compare(a, b)
		}
	case float64:
		if b, ok := b.(float64); ok {
			return cmp.Compare(a, b)
		}
	case string:
		if b, ok := b.(string); ok {
			return cmp.Compare(a, b)
		}
	}
	return cmp.Compare(fmt.Sprint(a), fmt.Sprint(b)) // bool, nil, and types that differ
}

func same(v, w any, slack float64) bool {
	f, ok1 := v.(float64)
	g, ok2 := w.(float64)
	if ok1 && ok2 {
		return near(f, g, slack)
	}
	return v == w
}

func near(f, g, slack float64) bool {
	return f == g || math.Abs(f-g) <= max(slack, tolerance*max(math.Abs(f), math.Abs(g)))
}
