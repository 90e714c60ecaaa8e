package statement

import (
	"cmp"
	"context"
	"math"
	"slices"
	"strings"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/catalog"
	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/engine/internal/load"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/plan/optimize"
	"github.com/eau2db/eau2/engine/internal/sql"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/files/readoptions"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/system/schedule"
	"github.com/eau2db/eau2/internal/system/task"
	"github.com/eau2db/eau2/internal/tables/access"
	"github.com/eau2db/eau2/internal/tables/names"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// modify runs a statement that changes rows.
func (s *statement) modify(st *syntax.Change) (*Result, error) {
	return s.modifyWith(st, (*modifier).write)
}

// modifyWith is modify with a function that applies the rows of the bound query.
func (s *statement) modifyWith(st *syntax.Change, write func(*modifier, plan.Node) error) (*Result, error) {
	if st.All {
		onDelete := func(k childKey) (string, bool) { return k.OnDelete, true }
		return s.truncate(&syntax.Truncate{Tables: []syntax.Ref{st.Table}}, access.Delete, onDelete)
	}
	run := func(tx *cluster.Tx, name string) (*Result, error) {
		r, err := (&modifier{statement: s, st: st, tx: tx, name: name}).run(write)
		return r, s.withPlaceInFile(err)
	}
	if !st.Appends {
		return s.change(st.Table, false, run)
	}
	return s.inserting(st.Table, st.InsertsQuery(), run)
}

// truncate deletes all rows of some tables, in one transaction. It reads none of them. For action,
// see keepReferences.
func (s *statement) truncate(
	st *syntax.Truncate, needed access.Privilege, action func(childKey) (string, bool),
) (*Result, error) {
	return s.change(st.Tables[0], false, func(tx *cluster.Tx, _ string) (*Result, error) {
		var before []*cluster.Table
		var written []string
		r := &Result{}
		s.planner.tables.locks = true
		for refs := slices.Clone(st.Tables); len(refs) > 0; refs = refs[1:] {
			t, err := s.planner.changed(s.ctx, refs[0], "TRUNCATE")
			if err == nil {
				err = s.allow(needed, t.Name())
			}
			if err == nil && slices.ContainsFunc(before, func(b *cluster.Table) bool { return b.Name() == t.Name() }) {
				continue
			} else if err == nil {
				err = s.empty(tx, t, st.Restart)
			}
			if err != nil {
				return nil, s.at(refs[0], err)
			}
			before, written, r.Affected = append(before, t), append(written, t.Name()), r.Affected+t.Rows()
			for _, k := range s.referringTo(t.Name()) {
				if st.Cascade {
					if err := s.allow(needed, k.child); err != nil { // the check precedes the lock
						return nil, err
					}
					refs = append(refs, syntax.Ref{Name: names.Absolute(k.child), Pos: refs[0].Pos})
				}
			}
		}
		if err := s.keepReferences(action, before...); err != nil {
			return nil, s.at(st.Tables[0], err)
		}
		r.Message = strings.Join(written, ", ") + ": " + plan.Plural(r.Affected, "row") + " deleted"
		return r, nil
	})
}

// empty deletes the rows of t. With restart, its identity column and its sequences restart.
func (s *statement) empty(tx *cluster.Tx, t *cluster.Table, restart bool) (err error) {
	if t.Rows() > 0 {
		_, err = tx.Truncate(s.ctx, t.Name())
	}
	if err != nil || !restart {
		return err
	}
	for _, owned := range s.ownedSequences(t.Name()) {
		_, name := names.KindOf(names.Absolute(owned.Object))
		restart := &syntax.DefineSequence{Name: syntax.Ref{Name: name}, Alters: true, Restarts: true}
		if _, err := s.alterSequence(restart); err != nil {
			return err
		}
	}
	if schema := t.Schema(); schema.NextIdentity > identityStart(schema) {
		schema.NextIdentity = identityStart(schema)
		return tx.Alter(s.ctx, t.Name(), schema)
	}
	return nil
}

// changed returns a table that a kind of statement changes.
func (pl *planner) changed(ctx context.Context, ref syntax.Ref, kind string) (*cluster.Table, error) {
	name, err := pl.session.resolve(pl.tables.snapshot(), ref.Name)
	if err == nil {
		err = pl.tables.lock(ctx, name)
	}
	if err != nil {
		return nil, err
	}
	pl.spareUnread(ctx, name, kind)
	t, err := pl.core.Node.Table(ctx, name)
	if err != nil {
		return nil, err
	}
	pl.tables.hold(t)
	if t.View() != "" {
		return nil, errViewChanged(name)
	} else if err := catalog.CheckWritable(name, pl.tables.snapshot().LoggedSchema(name)); err != nil {
		return nil, err
	}
	warnOfRecovered(ctx, pl.tables.snapshot(), name)
	return t, nil
}

func errViewChanged(name string) error {
	return sqlstate.Errorf(sqlstate.WrongObjectType, "%s is a view, and only a table can be changed", name)
}

// targetOf returns a table as the target of a syntax.Change.
func (s *statement) targetOf(t *cluster.Table) *syntax.Target {
	schema := t.Schema()
	target := s.newTarget(t.Name(), t.Fields(), t.Kinds(), &schema)
	target.Rows, target.Declaration = t.WithRowIDs(), t.Declaration
	for _, k := range schema.Keys {
		target.Keys = append(target.Keys, keyOf(t, k))
	}
	return target
}

// newTarget returns a target without rows. schema may be nil.
func (s *statement) newTarget(
	name string, fields []column.Field, kinds sqltype.Kinds, schema *cluster.Schema,
) *syntax.Target {
	t := &syntax.Target{Name: name, Schema: sqltype.Schema{Columns: fields, Kinds: kinds}, Identity: -1}
	if schema == nil {
		return t
	}
	t.Strict = schema.Strict
	t.Constraints = func(col int) readoptions.Column { return load.DestinationOf(schema, col) }
	t.IsRestricted = func(col int) bool {
		d := &definition{Schema: *schema, s: s, table: name}
		name := schema.Columns[col].Name
		hasIt := func(k cluster.UniqueKey) bool { return slices.Contains(k.Columns, name) }
		if t.Kinds.At(col).Of.IsTime() { // times that differ may not do so without their offsets
			return slices.ContainsFunc(d.Keys, hasIt) || d.strictUses(name) != nil
		}
		d.Indexes = nil
		return d.strictUses(name) != nil
	}
	for i, c := range schema.Columns {
		t.Defaults, t.Declared = append(t.Defaults, c.Default), append(t.Declared, c.Declared.Name)
		if c.Identity != cluster.NoIdentity {
			t.Identity, t.Always = i, c.Identity == cluster.IdentityAlways
		}
	}
	return t
}

// modifier is one attempt of a syntax.Change. It streams the rows of its query into a set of
// deleted rows and a writer of new ones. A large update goes to a load.Updater: see
// write_update.go.
type modifier struct {
	*statement
	*sql.Changes
	st     *syntax.Change
	tx     *cluster.Tx // nil for a plain INSERT
	name   string
	table  *cluster.Table // nil if the statement only appends
	target *syntax.Target

	matched   cluster.RowSet // the rows with an id; without an updater, all of them are deleted
	updater   *load.Updater  // nil unless there are Patched columns
	w         *load.Writer   // nil if no row can be written
	inserted  int64          // rows without an id
	next      int64          // the next value of the identity column
	last      int64          // the identity value in the last inserted row
	generated int64          // the last value that it was not given, or 0
	returned  *exec.Table    // the input of RETURNING, or nil
}

func (m *modifier) run(write func(*modifier, plan.Node) error) (*Result, error) {
	defer func() {
		if m.w != nil {
			m.w.Abort()
		}
		m.closeUpdater()
	}()
	n, err := m.bind()
	if err == nil {
		err = write(m, n)
	}
	if err != nil {
		return nil, err
	}
	rows := m.inserted + m.matched.Len()
	r := done("%s: %s %s", m.st.Table.Name, plan.Plural(rows, "row"), m.st.Verb)
	r.Affected, r.LastInsertID = rows, m.last
	if m.Returning != nil {
		if err := m.computeReturning(r); err != nil {
			return nil, err
		}
	}
	if err := m.commit(); err != nil {
		r.Close()
		return nil, m.at(m.st.Table, err)
	}
	if m.generated != 0 {
		m.session.noteNextValue(m.planner.generatesFor, m.generated)
	}
	return r, nil
}

// commit changes the table, in the transaction if there is one.
func (m *modifier) commit() (err error) {
	var warnings []string
	deleted := &m.matched
	if m.updater != nil {
		deleted, err = &m.updater.Deleted, m.commitPatch()
	}
	if err == nil && deleted.Len() > 0 {
		err = m.tx.Delete(m.core.deleting(m.ctx, deleted), m.table, deleted)
	}
	if err == nil && m.w != nil && (m.w.Len() > 0 || m.tx == nil) {
		err = m.w.Commit(m.ctx)
		warnings = m.w.Warnings()
	}
	if err == nil && m.updater != nil {
		warnings = m.updater.Warnings()
	}
	Warn(m.ctx, warnings...)
	if err == nil && m.matched.Len() > 0 {
		err = m.keepReferences(m.action, m.table)
	}
	return err
}

// write applies the rows of a bound query.
func (m *modifier) write(n plan.Node) error {
	if m.Returning != nil || m.ID >= 0 || m.Keys != nil || m.target.Identity >= 0 {
		return m.stream(n)
	}
	err := m.insert(m.w, n)
	m.inserted = m.w.Len()
	return err
}

// bind opens the writer and, unless the statement only appends, the table. It returns the query.
func (m *modifier) bind() (_ plan.Node, err error) {
	if m.st.Appends {
		if err := m.openWriter(); err != nil {
			return nil, err
		}
		m.target = m.newTarget(m.name, m.w.Fields(), m.w.Kinds(), m.w.Schema())
		m.target.Declaration = m.w.Declared
	} else if m.table, err = m.planner.changed(m.ctx, m.st.Table, m.st.Kind); err != nil {
		return nil, m.at(m.st.Table, err)
	} else {
		m.target = m.targetOf(m.table)
		if m.table.Rows() >= int64(load.MinPatchRows) {
			m.target.Patches = m.openUpdater
		}
	}
	if m.target.Identity >= 0 && slices.Contains(m.st.Privileges(), access.Insert) {
		m.planner.generatesFor = m.now().Lookup(m.name).BaseID
	}
	b, err := m.bindChange(m.st.For(m.target))
	if err != nil {
		return nil, err
	}
	Warn(m.ctx, b.Warnings...)
	m.warnOfFilesFor(m.st.Table.Name)
	m.Changes = b.Changes
	if m.w == nil && m.Width > 0 {
		if err := m.openWriter(); err != nil {
			return nil, err
		}
	}
	m.describeRows()
	return b.Plan, nil
}

func (m *modifier) openWriter() (err error) {
	if m.restoresMaterialized() {
		return m.openMaterialized()
	}
	if m.w, err = m.core.loader.Open(m.ctx, load.Target{Name: m.name, Mode: load.Append}); err != nil {
		return m.noTable(m.st.Table, err)
	}
	if m.tx == nil && !m.w.Plain() { // the statement yields, and has lost a race with ALTER TABLE
		return m.at(m.st.Table, cluster.ErrReplaced)
	}
	if schema := m.w.Schema(); schema != nil {
		m.next = max(schema.NextIdentity, 1)
		m.warnOfEarlyExpiry(m.name, schema)
	}
	return nil
}

// bindChange binds the query of a syntax.Change.
func (s *statement) bindChange(q *syntax.Query) (*sql.Bound, error) {
	return s.bindFiles(func() (*sql.Bound, error) {
		b, err := s.planner.bind(s.ctx, q, s.args)
		if err == nil && b.Changes.Returning != nil && plan.Subqueries(b.Changes.Returning) != nil {
			s.planner.tables.files.ReadWhole() // the plan does not show what these read of them
			return s.planner.bind(s.ctx, q, s.args)
		}
		return b, err
	})
}

// isDumped reports whether the statement begins with dumpedInsert. Under EXECUTE, the position of
// its table is that in another text.
func (m *modifier) isDumped() bool {
	beforeTable := m.text[:min(max(m.st.Table.Pos, 0), len(m.text))]
	return m.st.OnlyValues() && strings.Contains(beforeTable, dumpedInsert)
}

// describeRows tells the writer what is known of the values that it will get.
func (m *modifier) describeRows() {
	if m.isDumped() {
		m.w.Dumped()
	}
	for col := 0; m.Width > 0 && col < len(m.target.Columns); col++ {
		if m.Unchanged != nil && m.Unchanged[col] {
			m.w.Unchanged(col)
		} else if k := m.Kinds.At(col); k.IsNested() {
			m.w.From(col, k)
		}
		if m.Converted[col] {
			m.w.Converted(col, m.planner.tables.files.HasChangedValues())
		}
	}
	if m.Unchanged == nil && m.Guaranteed == nil || m.w == nil || m.w.Schema() == nil {
		return
	}
	var checked []cluster.UniqueKey
	changed := func(col int) bool { return m.Unchanged == nil || !m.Unchanged[col] }
	for i, k := range m.target.Keys {
		if slices.ContainsFunc(k.Columns, changed) && (m.Guaranteed == nil || !m.Guaranteed[i]) {
			checked = append(checked, m.w.Schema().Keys[i])
		}
	}
	m.w.CheckKeys(checked)
}

// stream runs the bound query, and applies its rows.
func (m *modifier) stream(bound plan.Node) error {
	n, err := m.optimized(bound)
	if err != nil {
		return err
	}
	if m.Returning != nil {
		var kept []column.Field
		fields := n.Fields()
		for _, col := range m.Returned {
			kept = append(kept, fields[col])
		}
		m.returned = exec.NewTable("RETURNING", kept, m.core.Runner.Options(m.ctx))
		m.planner.tables.hold(m.returned)
	} else if m.Width == 0 && m.planner.mode != analyzing { // EXPLAIN ANALYZE should count all rows
		n = m.deleteChunks(n)
	}
	if m.InsertedKey != nil {
		return m.applyOnce(n, bound)
	} else if m.Keys != nil {
		return m.applyFirst(n)
	} else if m.mayShare(n) {
		return m.applyShared(n)
	}
	return m.applyAll(n, func(*vector.Batch) error { return nil })
}

// applyAll applies the rows of an optimized query, and first shows each batch to see.
func (m *modifier) applyAll(n plan.Node, see func(*vector.Batch) error) error {
	writesAll := m.Width > 0 && m.Writes < 0 && m.updater == nil
	if !writesAll || m.Returning != nil || m.target.Identity >= 0 || m.planner.mode == analyzing {
		apply := func(b *vector.Batch) error { return cmp.Or(see(b), m.apply(b)) }
		return m.core.runStep(m.ctx, m.planner.addStep(n), apply)
	}
	o := m.core.Runner.Options(m.ctx)
	ctx, stop := m.core.report(m.ctx, n, &o)
	defer stop()
	return m.w.QueryWith(ctx, n, o, func(b *vector.Batch) error { return cmp.Or(see(b), m.count(b)) })
}

// deleteChunks deletes the chunks whose statistics show that n returns all their rows, without
// reading them. It returns the query for the other rows.
func (m *modifier) deleteChunks(n plan.Node) plan.Node {
	input := n
	if p, ok := n.(*plan.Project); ok && len(p.Exprs) == 1 {
		input = p.Input
	}
	scan, ok := input.(*plan.Scan)
	if !ok || scan.Table != m.target.Rows {
		return n
	}
	kept, open := optimize.Candidates(scan)
	for _, chunk := range kept {
		if _, reads := slices.BinarySearch(open, chunk); !reads {
			m.matched.AddChunk(chunk, m.table.ChunkRows(chunk))
		}
	}
	return plan.Transform(n, func(n plan.Node) plan.Node {
		if n == input {
			return scan.Within(open)
		}
		return n
	})
}

// count adds some rows of the query to those that are matched or inserted.
func (m *modifier) count(b *vector.Batch) error {
	var ids []int64
	if m.ID >= 0 {
		v := b.Col(m.ID)
		ids = v.Int
		if v.Null != nil {
			ids = nil
			for row, id := range v.Int {
				if !v.Null[row] {
					ids = append(ids, id)
				}
			}
		}
	}
	m.inserted += int64(b.Len() - len(ids))
	if m.matched.Add(ids) && !m.Repeats {
		return m.changedTwice("")
	}
	return nil
}

// apply applies some rows of the query.
func (m *modifier) apply(b *vector.Batch) (err error) {
	if err := m.count(b); err != nil {
		return err
	}
	if m.Writes < 0 {
		return m.add(b, m.Width > 0)
	}
	var written, others []int32
	for row, writes := range b.Col(m.Writes).Bool[:b.Len()] {
		if writes {
			written = append(written, int32(row))
		} else {
			others = append(others, int32(row))
		}
	}
	for i, rows := range [][]int32{written, others} {
		part := new(vector.Batch)
		if rows != nil && err == nil {
			part.Sub(b, rows)
			err = m.add(part, i == 0)
		}
	}
	return err
}

// add keeps some rows for RETURNING, and writes them if they are new.
func (m *modifier) add(b *vector.Batch, writes bool) (err error) {
	if !writes && m.updater != nil {
		m.updater.Deleted.Add(b.Col(m.ID).Int)
	}
	mayGenerate := m.target.Identity >= 0 && !m.hasOnlyPatched()
	if writes && m.Returning == nil && !mayGenerate {
		return m.writeRows(b)
	}
	cols := make([]*vector.Vec, b.Width())
	for i := range cols {
		cols[i] = b.Native(i)
	}
	if writes {
		if col := m.target.Identity; col >= 0 {
			cols[col], err = m.identities(cols[col], b)
		}
		if err == nil && m.Returning != nil {
			err = m.w.Conform(cols)
		}
		if err == nil {
			err = m.writeRows(vector.NewBatch(b.Len(), cols))
		}
	}
	if err != nil || m.Returning == nil {
		return err
	}
	kept := make([]*vector.Vec, len(m.Returned))
	for i, col := range m.Returned {
		kept[i] = cols[col]
	}
	return m.returned.Add(vector.NewBatch(b.Len(), kept))
}

// identities returns the identity column of b with the next values for the NULLs of inserted rows.
func (m *modifier) identities(given *vector.Vec, b *vector.Batch) (*vector.Vec, error) {
	v := given.Clone()
	v.Const = false
	for row := range b.Len() {
		if m.ID < 0 || b.Col(m.ID).IsNull(row) {
			if v.IsNull(row) {
				if m.next == math.MaxInt64 {
					return nil, sqlstate.Errorf(sqlstate.NumericValueOutOfRange,
						"the identity column %s of %s has no more values", m.target.Columns[m.target.Identity].Name, m.name)
				}
				v.Int[row], v.Null[row] = m.next, false
				m.generated = m.next
			}
			m.last = v.Int[row]
		}
		if !v.IsNull(row) {
			m.next = max(m.next, min(v.Int[row], math.MaxInt64-1)+1)
		}
	}
	return v, nil
}

// deleting returns the context for cluster.Tx.Delete. It has threads if the rows are many. Each may
// read a column of a chunk, to count its NULLs.
func (c *Core) deleting(ctx context.Context, rows *cluster.RowSet) context.Context {
	if rows.Len() <= column.ChunkRows {
		return ctx
	}
	o := c.Runner.Options(ctx)
	threads := o.ThreadCount()
	if o.Memory != nil {
		threads = schedule.Workers(threads, o.Memory.Limit(), column.ChunkText)
	}
	schedule.Pause(ctx) // the team takes turns of its own
	return task.WithTeam(ctx, task.NewTeam(ctx, threads))
}
