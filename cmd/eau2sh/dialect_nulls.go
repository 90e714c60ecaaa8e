package main

import (
	"context"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/eau2db/eau2/cmd/eau2sh/internal/display"
	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/internal/system/task"
)

// sortKey is an item of an ORDER BY that sorts upwards, and does not say where NULLs go.
type sortKey struct {
	tokens
	end     int  // the offset in the statement after the key, and after its ASC
	isFirst bool // the key is the first of the outermost query
}

// sortKeys returns those of a statement. With DESC, NULLs come last in both dialects.
func sortKeys(ts tokens) (keys []sortKey) {
	for i := range ts {
		if !ts.is(i, "ORDER") || !ts.is(i+1, "BY") {
			continue
		}
		for n, item := range ts.list(i+2, "LIMIT", "OFFSET", "FETCH", "FOR", "ROWS", "RANGE", "GROUPS", "SEPARATOR", ";") {
			last := item.at(len(item) - 1)
			if item.is(len(item)-1, "ASC") {
				item = item[:len(item)-1]
			}
			if len(item) > 0 && item.find(0, "DESC", "NULLS") == len(item) {
				keys = append(keys, sortKey{item, last.pos + len(last.text), n == 0 && ts[i].depth == 0})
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
// other values. A quick query runs again with NULLS LAST, to see whether its answer changes. For
// other statements, only the rows of the result can tell.
func (sh *shell) sortedNullsFirst(ctx context.Context, st statement, took time.Duration) bool {
	if st.result == nil || !st.result.ran || traitsOf(st).listing {
		return false
	}
	ts := tokensOf(st.text)
	keys := sortKeys(ts)
	if keys != nil && st.result.repeatable && took < sh.completionTime/3 {
		ctx, cancel := context.WithTimeout(ctx, sh.completionTime)
		defer cancel()
		// A view, a macro or the options of a file may have an effect.
		ctx = task.Rereading(engine.ReadOnly(ctx), filesOnDisk(ts))
		differs, err := sh.differs(ctx, withNullsLast(st.text, keys), st.result.rows)
		if err == nil && !differs {
			return false
		}
		// The answer may also differ because the data does, as outside of the open transaction.
		if err == nil {
			if varies, err := sh.differs(ctx, st.text, st.result.rows); err == nil && !varies {
				return true
			}
		}
	}
	isCut := ts.find(0, "LIMIT", "FETCH") < len(ts) || st.result.room <= 0
	return slices.ContainsFunc(keys, func(k sortKey) bool { return k.isFirst && k.showsNullFirst(st.result, isCut) })
}

// showsNullFirst reports whether k is NULL in the first row of a result, and may be a value later.
func (k sortKey) showsNullFirst(r *retained, isCut bool) bool {
	columns := k.columns(r.columns)
	if columns == nil || len(r.rows) == 0 {
		return false
	}
	first, last := r.rows[0][columns[0]], r.rows[len(r.rows)-1][columns[0]]
	return !first.Valid && (last.Valid || isCut)
}

// withNullsLast returns a statement with NULLS LAST after some of its keys.
func withNullsLast(text string, keys []sortKey) string {
	var ends []int
	for _, k := range keys {
		ends = append(ends, k.end)
	}
	slices.Sort(ends) // one key may be inside another
	for _, end := range slices.Backward(ends) {
		text = text[:end] + " NULLS LAST " + text[end:]
	}
	return text
}

// filesOnDisk returns the files that a statement names, except for pipes and those of servers.
func filesOnDisk(ts tokens) (paths []string) {
	for _, ref := range tableRefs(ts) {
		paths = append(paths, ref.paths()...)
	}
	return slices.DeleteFunc(paths, func(path string) bool { return !isOnDisk(path) })
}

// differs reports whether the result of a query begins with other rows than want.
func (sh *shell) differs(ctx context.Context, text string, want [][]engine.Value) (bool, error) {
	rows, err := sh.queryAside(ctx, text, sh.arguments(text)...)
	if err != nil {
		return false, err
	}
	defer rows.Close()
	isSame := func(a, b engine.Value) bool { return a.Valid == b.Valid && a.String() == b.String() }
	for _, row := range want {
		if !rows.Next() || !slices.EqualFunc(row, display.CurrentRow(rows), isSame) {
			return true, rows.Err()
		}
	}
	return false, nil
}
