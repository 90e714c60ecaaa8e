package main

import (
	"context"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/eau2db/eau2/engine"
)

// sortKey is an item of an ORDER BY that sorts upwards, and does not say where NULLs go.
type sortKey struct {
	tokens
	isFirst bool // the key is the first of the outermost query
}

// sortKeys returns those of a statement. With DESC, NULLs come last in both dialects.
func sortKeys(ts tokens) (keys []sortKey) {
	for i := range ts {
		if !ts.is(i, "ORDER") || !ts.is(i+1, "BY") {
			continue
		}
		for n, item := range ts.list(i+2, "LIMIT", "OFFSET", "FETCH", "FOR", "ROWS", "RANGE", "GROUPS", ";") {
			if item.is(len(item)-1, "ASC") {
				item = item[:len(item)-1]
			}
			if len(item) > 0 && item.find(0, "DESC", "NULLS") == len(item) {
				keys = append(keys, sortKey{item, n == 0 && ts[i].depth == 0})
			}
		}
	}
	return keys
}

// columns returns the columns of a result that k names.
func (k sortKey) columns(all []engine.Column) (found []int) {
	last := len(k.tokens) - 1
	name := k.tokens[last].text
	if unquoted := k.name(last); unquoted != "" {
		name = unquoted
	}
	isOutermost := last == 0 && k.tokens[0].depth == 0
	for col, c := range all {
		isNamed := (last == 0 || last == 2 && k.is(1, ".")) && strings.EqualFold(c.Name, name)
		if isNamed || isOutermost && k.is(0, "ALL", strconv.Itoa(col+1)) {
			found = append(found, col)
		}
	}
	return found
}

// sortedNullsFirst reports whether an ORDER BY of a statement that has run has put a NULL before
// other values. If the result lacks the first key, a statement that was quick runs again with it.
func (sh *shell) sortedNullsFirst(ctx context.Context, st statement, took time.Duration) bool {
	if st.result == nil || !st.result.ran || traitsOf(st).listing {
		return false
	}
	ts := tokensOf(st.text)
	for _, key := range sortKeys(ts) {
		columns := key.columns(st.result.columns)
		for _, row := range st.result.rows {
			if slices.ContainsFunc(columns, func(col int) bool { return !row[col].Valid }) {
				return true
			}
		}
		mayRepeat := st.result.repeatable && took < sh.completionTime
		if columns == nil && key.isFirst && mayRepeat && sh.beginsWithNull(ctx, st, ts, key) {
			return true
		}
	}
	return false
}

// beginsWithNull reports whether a key is NULL in the first row of a query with the tokens ts.
func (sh *shell) beginsWithNull(ctx context.Context, st statement, ts tokens, key sortKey) bool {
	from := ts.find(ts.find(0, "SELECT"), "FROM")
	if from == len(ts) || !ts.is(0, "SELECT", "WITH") {
		return false
	}
	ctx, cancel := context.WithTimeout(ctx, sh.completionTime)
	defer cancel()
	ctx = engine.ReadOnly(ctx) // a view, a macro or the options of a file may have an effect
	text := st.text[:ts[from].pos] + ", (" + key.source(st.text) + ") " + st.text[ts[from].pos:]
	rows, err := sh.queryAside(ctx, text, sh.arguments(text)...)
	if err != nil {
		return false
	}
	defer rows.Close()
	return rows.Next() && !rows.Value(len(rows.Columns())-1).Valid
}
