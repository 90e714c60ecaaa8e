package statement

import (
	"context"
	"fmt"
	"slices"
	"sync"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine/internal/load"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/plan/optimize"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/engine/internal/vector/loss"
	"github.com/eau2db/eau2/internal/files/readoptions"
	"github.com/eau2db/eau2/internal/system/task"
	"github.com/eau2db/eau2/internal/tables/names"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/sor"
)

// warningsKey is the key of a context's *warnings.
type warningsKey struct{}

// warnings collects the warnings of a statement in their order, each once. Any number of goroutines
// may use it.
type warnings struct {
	mu   sync.Mutex
	list []string

	losses loss.Tally
}

// attach returns a context whose warnings go to w.
func (w *warnings) attach(ctx context.Context) context.Context {
	return loss.With(context.WithValue(ctx, warningsKey{}, w), &w.losses)
}

// warningsOf returns the warnings of the statement that runs with ctx. Without a statement, nobody
// reads them.
func warningsOf(ctx context.Context) *warnings {
	if w, ok := ctx.Value(warningsKey{}).(*warnings); ok {
		return w
	}
	return new(warnings)
}

// Warn adds warnings to the statement that runs with ctx, if there is one.
func Warn(ctx context.Context, texts ...string) {
	if len(texts) == 0 {
		return
	}
	for _, follower := range load.Followers(ctx) {
		Warn(follower, texts...)
	}
	w := warningsOf(ctx)
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, text := range texts {
		if !slices.Contains(w.list, text) {
			w.list = append(w.list, text)
		}
	}
}

// countWarnings returns how many warnings s has so far.
func (s *statement) countWarnings() int { return len(warningsOf(s.ctx).all()) }

// keepWarnings drops all but the first n warnings, such as those of an attempt that has failed.
func (s *statement) keepWarnings(n int) {
	w := warningsOf(s.ctx)
	w.mu.Lock()
	defer w.mu.Unlock()
	w.list = slices.Clip(w.list[:min(n, len(w.list))])
}

// all returns the warnings.
func (w *warnings) all() []string {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.list
}

// manyPairs is the number of rows above which a join without a condition is probably a mistake.
const manyPairs = 1e10

func crossJoinWarnings(n plan.Node) []string {
	if rows := optimize.CrossRows(n); rows > manyPairs {
		return []string{fmt.Sprintf("a join without a condition makes about %.2g rows: is an ON missing?", rows)}
	}
	return nil
}

// warnOfFewReplicas warns if a new table has fewer replicas than it should have. A node without
// peers is meant to have one.
func (s *statement) warnOfFewReplicas(table string) {
	want, live := s.core.Node.Replicas(), len(s.core.Node.Members())
	if live < want && s.core.Node.Clustered() && !task.IsStarting(s.ctx) {
		Warn(s.ctx, fmt.Sprintf("%s has copies on %s instead of %d: there are no more nodes",
			table, plan.Plural(int64(live), "node"), want))
	}
}

// warnOfFiles warns of what was lost in the files that the queries of s have read.
func (s *statement) warnOfFiles() {
	Warn(s.ctx, s.planner.tables.files.Warnings(s.session.Settings().Dialect.NameInAdvice, "")...)
}

// loadWarnings returns the warnings about a file that a LOAD has read into a stored table.
func (s *statement) loadWarnings(st *syntax.Load, table, file string, r *sor.Report) []string {
	dialect := s.session.Settings().Dialect
	load := readoptions.Statement{
		File: file, Table: names.Quote(st.Table.Name, dialect.NameInAdvice), Appends: st.Append,
		HasList: st.Options.Columns != nil && st.Options.Types == nil, QuoteName: dialect.NameInAdvice,
	}
	if !st.Append {
		return r.WarningsFor(load)
	}
	var t *cluster.Table           // nil if it was dropped after the load
	open := sync.OnceFunc(func() { // most loads have no advice, and need no table
		if found, err := s.peek(table); err == nil {
			t = found
		}
	})
	load.QuoteName = func(column string) string {
		open()
		if t != nil {
			column = spellingIn(t, column)
		}
		return dialect.NameInAdvice(column)
	}
	load.IsConstrained = func(column string) bool {
		open()
		return t != nil && s.isConstrained(t, spellingIn(t, column))
	}
	warnings := r.WarningsFor(load)
	if t != nil {
		_ = t.Release() // it was only read
	}
	return warnings
}

// isConstrained reports whether a key, a CHECK or an index of a table uses a column.
func (s *statement) isConstrained(t *cluster.Table, column string) bool {
	d := &definition{Schema: t.Schema(), s: s, table: t.Name()}
	hasIt := func(k cluster.UniqueKey) bool { return slices.Contains(k.Columns, column) }
	return d.RetainBy == column || slices.ContainsFunc(d.Keys, hasIt) || d.strictUses(column) != nil
}

// spellingIn returns the name that a table has for a column of a file.
func spellingIn(t *cluster.Table, column string) string {
	return spelledAs(sqltype.FieldNames(t.Fields()), []sor.Column{{Name: column}})[0].Name
}
