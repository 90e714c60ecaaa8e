package sql

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec/eval"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/plan/optimize"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/engine/internal/vector/loss"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// Changes describes the plan of a Change. Each of its rows deletes a row of the table, writes a new
// one, or does both.
type Changes struct {
	// Width is the number of leading columns with the values of the new row: one for each column of
	// the table, or 0 if rows are only deleted. A NULL in the identity column of a row without an id
	// stands for the next value.
	Width     int
	ID        int           // the column with the id of the row to delete, or NULL; -1 if none is deleted
	Writes    int           // the BOOL column that says whether a row is written; -1 if Width decides
	Repeats   bool          // an id may come twice, and counts once; otherwise that is an error
	Unchanged []bool        // marks the columns in which all new rows have stored values; may be nil
	Kinds     sqltype.Kinds // the kinds of the new rows, by column of the table
	// Converted has the columns of the table whose values the readers of files have all converted.
	Converted map[int]bool
	// Patched is nil, or has the columns of the table for which Target.Patches has returned true. Rows
	// with an id then need no values in the others. If no row does, Width counts only these columns.
	Patched []int

	// Reads means that an UPDATE, a DELETE or RETURNING uses columns of the table.
	Reads bool

	Guaranteed []bool // marks the keys that the new rows cannot violate; may be nil
	// InsertedKey is nil, or the columns with a key of the inserted rows, and NULLs in the others. It
	// is an error if two have the same.
	InsertedKey []int
	// Keys is nil, or has the columns to compare for each of several keys. A row is skipped if an
	// earlier one that stays has one of its keys. That needs the BOOL column Candidate to be set.
	Keys      [][]int
	Candidate int

	// Returning is nil, or computes RETURNING. Its input stands for the columns Returned of the plan,
	// with the values as they are stored, and as Scan.Seen shows those of the ReturnedKinds.
	Returning     plan.Node
	Returned      []int
	ReturnedKinds sqltype.Kinds
}

// changedRows is what the body of a Change binds to. Its expressions refer to from.
type changedRows struct {
	from        *rel
	values      []plan.Expr // each column's new value, or the old one if none is written
	given       []int       // the columns for which an INSERT has values; nil for DEFAULT VALUES
	id          plan.Expr   // nil if no row is deleted
	writes      plan.Expr   // nil if onlyDeletes decides
	onlyDeletes bool
	reads       bool
	repeats     bool
	unchanged   []bool
	updated     []int       // the columns that may change in the rows with an id
	inserted    []plan.Expr // values, but NULL in the rows with an id; nil if all have one
	guaranteed  []bool
	insertedKey []plan.Expr
	keys        [][]plan.Expr
	candidate   plan.Expr
	others      []int // the columns of from that RETURNING sees besides those of the table
	tableFirst  bool  // RETURNING's * and column names mean the table alone
}

// changeBody binds what a Change does to its rows. An upsert is bound as a MERGE.
func (b *binder) changeBody() (*changedRows, error) {
	switch body := b.Change.Body.(type) {
	case *ast.Insert:
		return b.insert(body)
	case *ast.Upsert:
		return b.upsert(body)
	case *ast.Update:
		return b.update(body)
	case *ast.Merge:
		return b.mergeInto(body)
	}
	return b.copyIn(b.Change.Body.(*syntax.CopyStream))
}

// bindChange binds the query of a Change, and sets b.changes.
func (b *binder) bindChange() (*rel, error) {
	b.losses = new(loss.Tally)
	var err error
	if b.Target.Rows != nil && !b.Change.Appends {
		if b.targetKinds, err = b.declaredKinds(b.Target.Rows); err != nil {
			return nil, err
		}
	}
	rows, err := b.changeBody()
	if err != nil {
		return nil, err
	}
	loss.From(b.ctx).Merge(b.losses.Take()...)
	p := &plan.Project{Input: rows.from.node}
	add := func(x plan.Expr, name string) int {
		if x == nil {
			return -1
		}
		p.Exprs, p.Names = append(p.Exprs, x), append(p.Names, name)
		return len(p.Exprs) - 1
	}
	c := &Changes{Repeats: rows.repeats, Unchanged: rows.unchanged, Reads: rows.reads}
	if rows.id == nil { // an upsert may compute other values
		c.Converted = b.inserted.converted
	}
	if c.Patched, err = b.patchedColumns(rows); err != nil {
		return nil, err
	}
	for col := 0; !rows.onlyDeletes && col < len(rows.values); col++ {
		c.Kinds.Set(col, plan.KindOf(rows.values[col]))
		add(b.writtenValue(rows, col, c.Patched), b.Target.Columns[col].Name)
	}
	c.Width = len(p.Exprs)
	c.ID, c.Writes, b.changes = add(rows.id, "rowid"), add(rows.writes, "writes"), c
	addKey := func(key []plan.Expr) (cols []int) {
		for _, x := range key {
			cols = append(cols, add(x, "key"))
		}
		return cols
	}
	c.Guaranteed, c.InsertedKey, c.Candidate = rows.guaranteed, addKey(rows.insertedKey), add(rows.candidate, "candidate")
	for _, key := range rows.keys {
		c.Keys = append(c.Keys, addKey(key))
	}
	if b.Change.Returning == nil {
		return &rel{node: p}, nil
	}
	in, sources := relOf(&plan.Values{Schema: b.Target.Seen()}).as(b.Change.Alias), slices.Clip(rows.values)
	for i, name := range b.Target.Declared {
		if in.cols[i].t.Kind, err = b.withLabels(in.cols[i].t.AsDeclared(name).Kind); err != nil {
			return nil, err
		}
	}
	table := &scope{cols: slices.Clip(in.cols)}
	if rows.tableFirst {
		in.star = in.starIndexes()
	}
	for _, i := range rows.others {
		other := rows.from.cols[i]
		other.hidden = other.hidden || rows.tableFirst && table.has("", other.name)
		in.cols, sources = append(in.cols, other), append(sources, columnOf(rows.from.cols, i))
	}
	list, err := b.query(&ast.Select{Items: b.Change.Returning, From: boundFrom{rel: in}}, nil)
	if err != nil {
		return nil, err
	}
	if len(list.cols) == 0 {
		return nil, b.Errorf(start(b.Change.Returning[0].X), "", "RETURNING has no column left")
	} else if list.node.Inputs()[0] != in.node {
		return nil, b.Errorf(start(b.Change.Returning[0].X), "", "RETURNING cannot have aggregates, window functions or UNNEST")
	}
	read := plan.ColumnsIn(plan.Exprs(list.node)...)
	c.Reads = c.Reads || read != nil
	if read == nil { // rows are counted in a column
		read = []int{0}
	}
	at := make([]int, len(sources))
	for k, i := range read {
		at[i] = k
		c.ReturnedKinds.Set(k, b.Target.Kinds.At(i))
		if i >= c.Width {
			i = add(sources[i], in.cols[i].name)
		} else {
			p.Exprs[i] = sources[i] // even if it is not written
		}
		c.Returned = append(c.Returned, i)
	}
	c.Returning = plan.Renumber(list.node, in.node, at)
	if out, ok := c.Returning.(*plan.Project); ok {
		for i, x := range out.Exprs {
			if t := list.cols[i].t; plan.TypeOf(x) != t {
				out.Exprs[i] = plan.WithKind(x, t.Kind)
			}
			out.Exprs[i] = b.shownValue(out.Exprs[i])
		}
	}
	if c.Repeats {
		return &rel{node: optimize.FirstRows(p, len(p.Fields()), plan.ColumnsOf(p)[c.ID:c.ID+1])}, nil
	}
	return &rel{node: p}, nil
}

// patchedColumns returns Changes.Patched.
func (b *binder) patchedColumns(rows *changedRows) ([]int, error) {
	if b.Target.Patches == nil || rows.updated == nil {
		return nil, nil
	}
	if ok, err := b.Target.Patches(rows.updated, optimize.Rows(optimize.PushFilters(rows.from.node))); !ok {
		return nil, err
	}
	return rows.updated, nil
}

// writtenValue returns what the plan has for a column of the table, or nil.
func (b *binder) writtenValue(rows *changedRows, col int, patched []int) plan.Expr {
	switch {
	case patched == nil || slices.Contains(patched, col):
		return rows.values[col]
	case rows.inserted != nil:
		return rows.inserted[col]
	case b.Change.Returning != nil:
		return &plan.Const{Value: column.Null(b.Target.Columns[col].Type)}
	}
	return nil
}

// updatedColumns returns the columns in which one of some new rows differs from the old one.
func updatedColumns(old []plan.Expr, rows ...[]plan.Expr) (cols []int) {
	for col, x := range old {
		if slices.ContainsFunc(rows, func(row []plan.Expr) bool { return !plan.Equal(row[col], x) }) {
			cols = append(cols, col)
		}
	}
	return cols
}

// storedRow returns the columns of the table, from index first of cols on, for its writer.
func (b *binder) storedRow(cols []scopeCol, first int) []plan.Expr {
	row := make([]plan.Expr, len(b.Target.Columns))
	for col := range row {
		row[col] = plan.AsStored(columnOf(cols, first+col), b.Target.Type(col))
	}
	return row
}

// targetRows returns the rows of the table. No name refers to the last column, which has their ids.
func (b *binder) targetRows() *rel { return b.asTarget(scanOf(b.Target.Rows, b.targetKinds)) }

// asTarget is targetRows for a scan, which may have system columns after the ids.
func (b *binder) asTarget(scan *rel) *rel {
	r, id := scan.as(b.Change.Alias), len(b.Target.Columns)
	(&rel{cols: r.cols[:id]}).ofTable(b.Target.Rows)
	r.star = r.starIndexes()[:id]
	r.cols[id] = scopeCol{name: "rowid", t: intType, hidden: true}
	return r
}

func (b *binder) givenTwice(column *ast.Name) error {
	return b.CodedErrorf(sqlstate.DuplicateColumn, column.Lo, "", "column %s is given twice", column.Name)
}

// targetColumns returns the indexes of some columns of the table, or of all if there are no names.
func (b *binder) targetColumns(names []*ast.Name) (of []int, err error) {
	all := relOf(&plan.Values{Schema: b.Target.Schema}).as(b.Change.Alias)
	if names == nil {
		return all.starIndexes(), nil
	}
	sc, given := &scope{cols: all.cols}, make([]bool, len(all.cols))
	for _, n := range names {
		i, ambiguous := sc.find(strings.Join(n.Qualifiers, "."), n.Name)
		switch {
		case i < 0 || ambiguous:
			return nil, b.CodedErrorf(sqlstate.UndefinedColumn, n.Lo, syntax.DidYouMean(n.Name, plan.NamesOf(all.node)),
				"%s has no column %s", b.Change.Table.Name, strings.Join(append(slices.Clip(n.Qualifiers), n.Name), "."))
		case given[i]:
			return nil, b.givenTwice(n)
		}
		given[i] = true
		of = append(of, i)
	}
	return of, nil
}

// isDefault reports whether e is the word DEFAULT.
func isDefault(e ast.Expr) bool { return ast.IsKeyword(e, "default") }

// assigned binds the value of a column of the table, and converts it. If e is nil or DEFAULT, it
// binds the column's default.
func (b *binder) assigned(e ast.Expr, col int, sc *scope) (plan.Expr, error) {
	if e == nil {
		return b.columnDefault(col, b.Change.At)
	} else if isDefault(e) {
		return b.columnDefault(col, start(e))
	}
	x, err := b.valueFor(e, col, sc)
	if err != nil {
		return nil, err
	}
	return b.fitColumn(x, col, start(e))
}

// fitColumn converts x for a column of the table. An expression without columns becomes a constant,
// and then only its value must fit. Errors refer to token at.
func (b *binder) fitColumn(x plan.Expr, col, at int) (plan.Expr, error) {
	if plan.ColumnsIn(x) != nil || plan.NeedsOtherQuery(x) || plan.VariesPerRow(x) {
		return b.assignable(x, col, at)
	}
	v, err := b.computed(x, col, at)
	return &plan.Const{Value: v}, err
}

// valueFor binds e for a column of the table.
func (b *binder) valueFor(e ast.Expr, col int, sc *scope) (x plan.Expr, err error) {
	name, t := b.Target.Columns[col].Name, b.Target.Type(col)
	b.want(t, e)
	written, literal := ast.Bare(e).(*ast.Literal)
	b.longNumbers = literal && t.Of.IsNumber()
	x, err = b.expr(e, sc)
	b.longNumbers = false
	if err != nil {
		return nil, err
	}
	x = b.argAs(x, t)
	if c, ok := x.(*plan.Const); ok && literal && t.AnyScale && plan.TypeOf(c).Is(floatType) {
		v, err := t.Convert(c.Value) // outside the dialect postgres, the constant has no scale
		return &plan.Const{Value: withWrittenScale(v, t, written), Kind: t.Kind}, err
	}
	if k := plan.KindOf(x); t.IsStruct() && k.IsStruct() && k.Members()[0].Name == sqltype.RowMember(0) { // a ROW has no names
		if b.Dialect.Rules().Parts != 0 {
			x = b.assignParts(x, t)
		}
		if x, err = plan.ConvertNested(x, t); err != nil {
			return nil, b.Wrap(start(e), "", fmt.Errorf("column %s: %w", name, err))
		}
	}
	return x, nil
}

// convertToColumn is convertFor without its warnings.
func (b *binder) convertToColumn(x plan.Expr, col int) (plan.Expr, error) {
	switch t := b.Target.Type(col); {
	case b.Target.Declaration == nil:
	case t.IsNested() && !t.IsAnyJSON() && !b.Target.Declaration(col).Given: // its type widens instead
		return b.fitOpenShape(x, t)
	case x.Type() != column.Int && (t.Storage == column.Int || t.RoundsDigits()), plan.KindOf(x).IsAnyJSON():
		// Only here the domain matters: it says how a number is rounded, or that a text is a label.
		return b.convert(x, t.AsDeclared(b.Target.Declaration(col).Name), assignmentCast)
	}
	return b.convert(x, b.Target.Type(col), assignmentCast)
}

// computed returns the value of x for a column of the table. Errors refer to token at.
func (b *binder) computed(x plan.Expr, col, at int) (column.Value, error) {
	name, t := b.Target.Columns[col].Name, b.Target.Type(col)
	x, err := b.convertFor(x, col)
	if err != nil {
		return column.Value{}, b.Wrap(at, "", fmt.Errorf("column %s: %w", name, err))
	}
	if y, err := plan.Assign(x, t); err == nil && (plan.KindOf(x).Of != column.NoKind || t.AnyScale && isDecimal(x)) { // else Convert says what is wrong
		x = y
	}
	return b.evalCell(x, col, at)
}

// evalCell is computed for an expression that is converted already.
func (b *binder) evalCell(x plan.Expr, col, at int) (column.Value, error) {
	name, t := b.Target.Columns[col].Name, b.Target.Type(col)
	v, err := eval.Cell(x, name, b.losses)
	if err == nil {
		v, err = t.Convert(v)
	}
	if err != nil {
		return v, b.Wrap(at, b.wideningFor(x, col), fmt.Errorf("column %s: %w", name, err))
	}
	return b.valueWithoutPadding(v, col), nil
}

// assignable returns x for a column of the table, which its type must fit.
func (b *binder) assignable(x plan.Expr, col, at int) (plan.Expr, error) {
	advice := b.wideningFor(x, col)
	x, err := b.convertFor(x, col)
	if err == nil {
		x, err = plan.Assign(x, b.Target.Type(col))
	}
	if err != nil {
		e := b.callError(at, fmt.Errorf("column %s %w", b.Target.Columns[col].Name, b.withTypeNames(err)))
		e.Hint = cmp.Or(advice, e.Hint)
		return nil, e
	}
	return b.withoutPadding(x, col), nil
}
