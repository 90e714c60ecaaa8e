package sql

import (
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/plan/optimize"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// conflictKeys returns the indexes of the keys of the table that u regards. values are those of a
// new row.
func (b *binder) conflictKeys(u *ast.Upsert, values []plan.Expr) ([]int, error) {
	named, err := b.targetColumns(u.Columns)
	if err != nil {
		return nil, err
	}
	var all, given []int
	for i, k := range b.Target.Keys {
		same := func(o int) bool { return sameColumns(k.Columns, b.Target.Keys[o].Columns) }
		if u.Columns != nil && !sameColumns(k.Columns, named) ||
			u.Constraint != nil && !strings.EqualFold(u.Constraint.Name, k.Name) || slices.ContainsFunc(all, same) {
			continue
		}
		all = append(all, i)
		if !slices.ContainsFunc(k.Columns, func(col int) bool { return plan.IsAlwaysNull(values[col]) }) {
			given = append(given, i)
		}
	}
	table, what, columns := syntax.Name(b.Change.Table.Name), "", "column, …"
	switch {
	case len(given) > 1 && (u.Replaces || u.Update.Set != nil):
		return nil, b.Errorf(u.At, "name one: INSERT INTO … ON CONFLICT (column, …) DO UPDATE SET …", "%s has several keys", table)
	case given != nil:
		return given, nil
	case all != nil: // no row can conflict
		return all[:1], nil
	case u.Constraint != nil:
		what = " called " + u.Constraint.Name
	case u.Columns != nil:
		columns = b.TextOf(ast.Span{Lo: u.Columns[0].Lo, Hi: u.Columns[len(u.Columns)-1].Hi})
		what = " (" + columns + ")"
	}
	return nil, b.CodedErrorf(sqlstate.InvalidColumnReference, u.At,
		"ALTER TABLE "+table+" ADD UNIQUE ("+columns+") declares one, and MERGE needs none", "%s has no key%s", table, what)
}

func sameColumns(a, b []int) bool {
	return len(a) == len(b) && !slices.ContainsFunc(a, func(col int) bool { return !slices.Contains(b, col) })
}

func (b *binder) upsert(u *ast.Upsert) (*changedRows, error) {
	given, err := b.insert(u.Insert)
	if err != nil {
		return nil, err
	}
	regarded, err := b.conflictKeys(u, given.values)
	if err != nil {
		return nil, err
	}
	keys, guaranteed := make([]optimize.UniqueKey, len(regarded)), make([]bool, len(b.Target.Keys))
	for i, k := range regarded {
		if keys[i], err = optimize.NewUniqueKey(b.targetRows().node, b.Target.Keys[k].Columns); err != nil {
			return nil, b.callError(u.At, err)
		}
		// The plan does not see the values that the writer generates or respells.
		guaranteed[k] = !slices.ContainsFunc(b.Target.Keys[k].Columns, func(col int) bool {
			return col == b.Target.Identity || !plan.TypeOf(given.values[col]).Is(b.Target.Type(col))
		})
	}
	if u.Update.Set == nil && !u.Replaces {
		rows := b.unlessConflict(given, keys)
		rows.guaranteed = guaranteed
		return rows, nil
	}
	rows, keepsKey, err := b.updateOnConflict(u, given, keys[0], b.Target.Keys[regarded[0]].Columns)
	if err == nil && keepsKey {
		rows.guaranteed = guaranteed
	}
	return rows, err
}

// unlessConflict returns the rows of an INSERT that have no key of the table or of an earlier one.
func (b *binder) unlessConflict(given *changedRows, keys []optimize.UniqueKey) *changedRows {
	source, written := b.excluded(given)
	for _, k := range keys {
		source = optimize.NarrowJoin(k.Join(plan.Anti, source, b.targetRows().node))
	}
	rows := &changedRows{from: relOf(source)}
	for _, col := range written {
		rows.values = append(rows.values, columnOf(rows.from.cols, col))
	}
	if len(keys) == 1 || plan.MaxRows(source) < 2 {
		rows.from.node = keys[0].OneEach(source, false)
		return rows
	}
	for _, k := range keys {
		var shared plan.Expr
		rows.from.node, shared = k.Shared(rows.from.node)
		exprs := slices.Clone(k.Exprs)
		for i, c := range k.Columns {
			if plan.TypeOf(c).IsWide() { // a result would round it
				exprs[i] = plan.DigitsOf(c)
			}
		}
		rows.keys, rows.candidate = append(rows.keys, exprs), plan.Or(rows.candidate, shared)
	}
	return rows
}

// updateOnConflict returns the changes of an upsert that updates or replaces the rows with the same
// key, which has the columns keyCols. keepsKey says that it leaves these as they are.
func (b *binder) updateOnConflict(u *ast.Upsert, given *changedRows, key optimize.UniqueKey, keyCols []int) (_ *changedRows, keepsKey bool, err error) {
	old, width := b.targetRows(), len(b.Target.Columns)
	source, written := b.excluded(given)
	first, cols := len(old.cols), old.cols
	for i, c := range relOf(source).cols {
		c.hidden = true
		if i < width {
			c.table, c.t = "excluded", b.Target.Type(i).Seen()
		}
		cols = append(cols, c)
	}
	update, _, err := b.branch(&u.Update, inInsert, cols)
	if err != nil {
		return nil, false, err
	}
	update.acts = true
	if u.Replaces {
		source, update.values = key.OneEach(source, true), b.replacedRow(u, cols, first, given.given)
	}
	several := plan.MaxRows(source) > 1
	ordered := several && b.Change.Returning != nil // programs pair these rows with theirs
	if ordered {
		source = plan.Numbered(source)
	}
	j, insert := key.Join(plan.Inner, old.node, source), action{when: ast.OnlySource, acts: true}
	joined, generated, keepsKey := plan.ColumnsOf(j), b.Target.Identity >= 0 && plan.IsAlwaysNull(given.values[b.Target.Identity]), true
	stays, excluded := b.storedRow(cols, 0), b.storedRow(cols, first)
	for col, x := range update.values {
		insert.values = append(insert.values, joined[first+written[col]])
		switch own := stays[col]; {
		case plan.Equal(x, excluded[col]) && col == b.Target.Identity: // no value is generated for a match
			update.values[col], _ = plan.NewCall("COALESCE", x, own)
		case generated && slices.Contains(plan.ColumnsIn(plan.Or(x, update.cond)), first+b.Target.Identity):
			return nil, false, b.Errorf(u.At, "",
				"excluded.%s has no value, because it is generated only for rows that are inserted", b.Target.Columns[b.Target.Identity].Name)
		case plan.Equal(x, excluded[col]):
			update.values[col] = insert.values[col]
		case !plan.Equal(x, own) && slices.Contains(keyCols, col):
			keepsKey = false
		}
	}
	rows := b.merged(j, cols, []action{update, insert})
	for i := 0; i < len(keyCols) && several && !u.Replaces; i++ {
		rows.insertedKey = append(rows.insertedKey, plan.OnlyWhere(&plan.IsNull{X: rows.id}, excluded[keyCols[i]]))
	}
	if ordered {
		rows.from.node = &plan.Sort{Input: rows.from.node, Keys: []plan.SortKey{{Expr: joined[len(joined)-1]}}, Limit: -1}
	}
	return rows, keepsKey, nil
}

// replacedRow returns the values of a row that u replaces. cols has the old row, and from
// first on the new one, for which the statement has given some columns.
func (b *binder) replacedRow(u *ast.Upsert, cols []scopeCol, first int, given []int) []plan.Expr {
	inserted := b.storedRow(cols, first)
	if given == nil || !u.HasOr || !b.Dialect.Rules().ReplaceKeepsColumns {
		return inserted
	}
	row := b.storedRow(cols, 0)
	for _, col := range given {
		row[col] = inserted[col]
	}
	return row
}

// excluded returns the new rows of an INSERT, first of all with the values that the table will
// have. written are the columns with the values for its writer, which warns if it changes them.
func (b *binder) excluded(given *changedRows) (_ plan.Node, written []int) {
	p := &plan.Project{Input: given.from.node, Exprs: slices.Clone(given.values)}
	for _, f := range b.Target.Columns {
		p.Names = append(p.Names, f.Name)
	}
	stored := &plan.Project{Input: p, Exprs: plan.ColumnsOf(p), Names: slices.Clone(p.Names)}
	for col, x := range plan.ColumnsOf(p) {
		if stored.Exprs[col] = asStored(x, b.Target.DeclaredType(col)); stored.Exprs[col] != x {
			col, stored.Exprs, stored.Names = len(stored.Exprs), append(stored.Exprs, x), append(stored.Names, p.Names[col])
		}
		written = append(written, col)
	}
	return stored, written
}

// asStored returns the value that a query will see if a column of the type t stores x.
func asStored(x plan.Expr, t sqltype.Type) plan.Expr {
	y, err, from := x, error(nil), plan.TypeOf(x)
	switch {
	case t.Seen().IsWide():
		y = plan.AsSeen(x, t)
	case t.Sub == sqltype.Float32 && t.Domain == sqltype.Real:
		y = toFloat32(x, true)
	case from.Is(t):
	case t.Of == column.Decimal:
		y = plan.ToDecimal(x, t)
	case t.IsNested():
		y, err = plan.ConvertNested(x, t.Base())
	case (t.Of == column.Date || t.Of == column.Time) && from.Of != t.Of:
		read := x
		if from.Of == column.NoKind {
			read = plan.WithKind(x, sqltype.Kind{Of: column.Timestamp, Order: t.Order})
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
