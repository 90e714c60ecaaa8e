package sql

import (
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/internal/collate"
)

const upsertUsage = "INSERT INTO t … ON CONFLICT [(column, …) | ON CONSTRAINT name] DO NOTHING | DO UPDATE SET column = excluded.column, … [WHERE condition]"

// Key is a unique key of a Target.
type Key struct {
	Name    string // may be ""
	Columns []int
}

// upsert is an INSERT with ON CONFLICT, OR IGNORE or OR REPLACE. It is bound as a MERGE.
type upsert struct {
	insert     *insert
	at         int         // the token that makes it an upsert
	columns    []*ast.Name // of the key, or nil
	constraint *ast.Name   // or its name, or nil
	update     branch      // for rows that match
	replaces   bool
}

// orConflict reads the words before INTO that make an INSERT an upsert, or returns nil.
func (p *queryParser) orConflict() *upsert {
	if p.is(p.i-1, "replace") || p.acceptWords("or", "replace") || p.acceptWords("or", "ignore") || p.accept("ignore") {
		return &upsert{at: p.i - 1, replaces: p.is(p.i-1, "replace")}
	}
	return nil
}

// conflictClause returns the first token of ON CONFLICT, or the end of the statement.
func (p *queryParser) conflictClause() int {
	i := p.i
	for ; i < p.end; i = p.skip(i) {
		if p.is(i, "on") && (p.is(i+1, "conflict") && (p.kind(i+2) == open || p.is(i+2, "do", "on")) || p.is(i+1, "duplicate") && p.is(i+2, "key")) {
			break
		}
	}
	return i
}

// onConflict reads ON CONFLICT after the rows of in, if it is there. u is what orConflict has read.
func (p *queryParser) onConflict(c *Change, in *insert, u *upsert) {
	if p.is(p.i, "on") && p.is(p.i+1, "duplicate") {
		p.fail(p.i, "the statement is "+upsertUsage, "ON DUPLICATE KEY is not supported")
	}
	if u == nil && p.acceptWords("on", "conflict") {
		if u = (&upsert{at: p.i - 2, columns: p.columnNames()}); u.columns == nil && p.acceptWords("on", "constraint") {
			u.constraint = p.name()
		}
		if p.require("DO", upsertUsage); !p.accept("nothing") {
			p.require("UPDATE", upsertUsage)
			if u.update.set = p.assignments(upsertUsage); p.accept("where") {
				p.expr(&u.update.cond)
			}
		}
	}
	if u != nil {
		u.insert, c.Verb, c.Appends, c.action = in, "changed", false, u.bind
	}
}

// keys returns the indexes of the keys of the table that u regards. values are those of a new row.
func (u *upsert) keys(b *binder, values []plan.Expr) ([]int, error) {
	named, err := b.targetColumns(u.columns)
	if err != nil {
		return nil, err
	}
	var all, given []int
	for i, k := range b.target.Keys {
		same := func(o int) bool { return sameColumns(k.Columns, b.target.Keys[o].Columns) }
		if u.columns != nil && !sameColumns(k.Columns, named) || u.constraint != nil && !strings.EqualFold(u.constraint.Name, k.Name) || slices.ContainsFunc(all, same) {
			continue
		}
		if all = append(all, i); !slices.ContainsFunc(k.Columns, func(col int) bool { return plan.IsAlwaysNull(values[col]) }) {
			given = append(given, i)
		}
	}
	table, what, columns := Name(b.change.Table.Name), "", "column, …"
	switch {
	case len(given) > 1 && (u.replaces || u.update.set != nil):
		return nil, b.errorf(u.at, "name one: INSERT INTO … ON CONFLICT (column, …) DO UPDATE SET …", "%s has several keys", table)
	case given != nil:
		return given, nil
	case all != nil: // no row can conflict
		return all[:1], nil
	case u.constraint != nil:
		what = " called " + u.constraint.Name
	case u.columns != nil:
		columns = b.source.between(u.columns[0].Lo, u.columns[len(u.columns)-1].Hi+1)
		what = " (" + columns + ")"
	}
	return nil, b.errorf(u.at, "ALTER TABLE "+table+" ADD UNIQUE ("+columns+") declares one, and MERGE needs none", "%s has no key%s", table, what)
}

func sameColumns(a, b []int) bool {
	return len(a) == len(b) && !slices.ContainsFunc(a, func(col int) bool { return !slices.Contains(b, col) })
}

func (u *upsert) bind(b *binder) (*changedRows, error) {
	given, err := u.insert.bind(b)
	if err != nil {
		return nil, err
	}
	regarded, err := u.keys(b, given.values)
	if err != nil {
		return nil, err
	}
	old, width := b.targetRows(), len(b.target.Columns)
	source, written := b.excluded(given)
	keys, guaranteed := make([]plan.UniqueKey, len(regarded)), make([]bool, len(b.target.Keys))
	for i, k := range regarded {
		if keys[i], err = plan.NewUniqueKey(old.node, b.target.Keys[k].Columns); err != nil {
			return nil, b.callError(u.at, err)
		}
		// The plan does not see the values that the writer generates or respells.
		guaranteed[k] = !slices.ContainsFunc(b.target.Keys[k].Columns, func(col int) bool {
			return col == b.target.Identity || plan.TypeOf(given.values[col]) != b.target.Type(col)
		})
	}
	if u.update.set == nil && !u.replaces {
		for _, k := range keys {
			source = k.Join(plan.Anti, source, b.targetRows().node).Narrowed()
		}
		rows := &changedRows{from: relOf(source), guaranteed: guaranteed}
		for _, col := range written {
			rows.values = append(rows.values, columnOf(rows.from.cols, col))
		}
		rows.from.node, rows.duplicates = withoutDuplicates(source, keys, 0, skipLater)
		return rows, nil
	}

	policy, first, cols := refuse, width+1, old.cols
	if u.replaces {
		policy = skipEarlier
	}
	for i, c := range relOf(source).cols {
		if c.hidden = true; i < width {
			c.table, c.t = "excluded", b.target.Type(i)
		}
		cols = append(cols, c)
	}
	source, repeated := withoutDuplicates(source, keys, first, policy)
	if repeated != nil {
		repeated.refused = &b.target.Keys[regarded[0]]
	}
	ordered := b.change.returning != nil && plan.MaxRows(source) > 1 // programs pair the rows with theirs
	if ordered {
		source = plan.Numbered(source)
	}
	update, _, err := b.branch(&u.update, cols)
	if err != nil {
		return nil, err
	}
	insert := action{when: onlySource, acts: true}
	if update.acts = true; u.replaces {
		update.values = columnsOf(cols, first, width)
	}
	j := keys[0].Join(plan.Inner, old.node, source)
	joined := plan.ColumnsOf(j)
	for col, x := range update.values {
		own, excluded := columnOf(cols, col), columnOf(cols, first+col)
		insert.values = append(insert.values, joined[first+written[col]])
		if plan.Equal(x, excluded) {
			update.values[col] = insert.values[col]
		} else if !plan.Equal(x, own) && slices.Contains(b.target.Keys[regarded[0]].Columns, col) {
			guaranteed[regarded[0]] = false
		}
		if col == b.target.Identity && plan.Equal(x, excluded) { // no value is generated for a match
			if update.values[col], err = plan.NewCall("COALESCE", x, own); err != nil {
				return nil, err
			}
		}
	}
	rows := b.merged(j, cols, []action{update, insert})
	if rows.duplicates, rows.guaranteed = repeated, guaranteed; ordered {
		rows.from.node = &plan.Sort{Input: rows.from.node, Keys: []plan.SortKey{{Expr: joined[len(joined)-1]}}, Limit: -1}
	}
	return rows, nil
}

// excluded returns the new rows of an INSERT, first of all with the values that the table will have.
// written are the columns with the values for its writer, which warns if it changes them.
func (b *binder) excluded(given *changedRows) (_ plan.Node, written []int) {
	p := &plan.Project{Input: given.from.node, Exprs: slices.Clone(given.values)}
	for _, f := range b.target.Columns {
		p.Names = append(p.Names, f.Name)
	}
	stored := &plan.Project{Input: p, Exprs: plan.ColumnsOf(p), Names: slices.Clone(p.Names)}
	for col, x := range plan.ColumnsOf(p) {
		if stored.Exprs[col] = asStored(x, b.target.Type(col)); stored.Exprs[col] != x {
			col, stored.Exprs, stored.Names = len(stored.Exprs), append(stored.Exprs, x), append(stored.Names, p.Names[col])
		}
		written = append(written, col)
	}
	return stored, written
}

// asStored returns x as a column of the type t stores it.
func asStored(x plan.Expr, t collate.Type) plan.Expr {
	y, err, from := x, error(nil), plan.TypeOf(x)
	switch {
	case from == t:
	case t.Of == column.Decimal:
		y = plan.ToDecimal(x, t)
	case t.IsNested():
		y, err = plan.ConvertNested(x, t)
	case (t.Of == column.Date || t.Of == column.Time) && from.Of != t.Of:
		read := x
		if from.Of == column.NoKind {
			read = plan.WithKind(x, collate.Kind{Of: column.Timestamp, Order: t.Order})
		}
		if y, err = plan.ApplyNamed(t.Brief(), read); err == nil {
			y, err = plan.NewCall("COALESCE", plan.Try(y, x), x) // other text stays as it is
		}
	}
	if err != nil {
		return x
	}
	return plan.Try(y, x)
}

// duplicatePolicy says what becomes of new rows with the same key.
type duplicatePolicy uint8

const (
	skipLater duplicatePolicy = iota
	skipEarlier
	refuse
)

// Duplicates says how to find the rows of a plan that have a key of an earlier row.
type Duplicates struct {
	Candidate int     // the BOOL column that says whether another row may have one of the keys
	Keys      [][]int // the columns to compare, for each key
	Refused   *Key    // the only key, if a duplicate is an error; otherwise it is skipped
}

// duplicates has the expressions for Duplicates.
type duplicates struct {
	candidate plan.Expr
	keys      [][]plan.Expr
	refused   *Key
}

// columns returns d, which may be nil, as the columns that add makes.
func (d *duplicates) columns(add func(plan.Expr, string) int) *Duplicates {
	if d == nil {
		return nil
	}
	found := &Duplicates{Candidate: add(d.candidate, "candidate"), Keys: make([][]int, len(d.keys)), Refused: d.refused}
	for i, key := range d.keys {
		for _, x := range key {
			found.Keys[i] = append(found.Keys[i], add(x, "key"))
		}
	}
	return found
}

// withoutDuplicates returns the rows of n with further columns. It drops those that the policy skips
// for a single key. The rest is left to Duplicates, with the rows of n from column first on.
func withoutDuplicates(n plan.Node, keys []plan.UniqueKey, first int, policy duplicatePolicy) (plan.Node, *duplicates) {
	if plan.MaxRows(n) < 2 {
		return n, nil
	}
	r := &duplicates{}
	for _, k := range keys {
		w := &plan.Window{Input: n, Partition: k.Exprs}
		over := func(f *function.Aggregate) plan.Expr {
			return w.Add(plan.WindowCall{Agg: plan.Agg{Func: f, T: column.Int}, Frame: plan.DefaultFrame}, w.Result)
		}
		var kept plan.Expr = &plan.Const{Value: column.IntValue(1)}
		if n = w; len(keys) == 1 && policy != refuse {
			if policy == skipEarlier {
				kept = over(function.Count)
			}
			other, _ := plan.NewCall("<>", over(function.RowNumber), kept) // of two INTs
			return &plan.Filter{Input: w, Cond: &plan.Not{X: plan.And(other, k.NotNull())}}, nil
		}
		several, _ := plan.NewCall("<>", over(function.Count), kept)
		r.candidate = plan.Or(r.candidate, plan.And(several, k.NotNull()))
		r.keys = append(r.keys, plan.Shifted(first, k.Exprs...))
	}
	r.candidate = plan.Shifted(first, r.candidate)[0]
	return n, r
}
