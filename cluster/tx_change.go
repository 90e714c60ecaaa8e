package cluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"math/bits"
	"slices"
	"unicode/utf8"

	"github.com/eau2db/eau2/cluster/internal/locks"
	"github.com/eau2db/eau2/cluster/internal/storage"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/system/schedule"
	"github.com/eau2db/eau2/internal/system/spare"
	"github.com/eau2db/eau2/internal/system/task"
	"github.com/eau2db/eau2/internal/tables/access"
)

// edit locks a table, and calls f with it and with its next state, which f changes. rewrites
// means that f does more than to append or rename.
func (tx *Tx) edit(ctx context.Context, name string, rewrites bool, f func(t *Table, next *storage.TableState) error) error {
	if err := tx.LockLocal(ctx, name); err != nil {
		return err
	}
	now, err := tx.snapshot().forWriting(name).withTailOf(ctx, name)
	if err != nil {
		return err
	}
	t, err := now.Table(ctx, name)
	if err != nil {
		return err
	}
	defer t.Release()
	c := cmp.Or(now.changed.Get(name), &change{base: t.state()}).withState(*t.newState())
	c.rewrites = c.rewrites || rewrites
	if !now.isRedefined(c) { // else t has no further segments
		now.adopt(c.TableState, difference(now.segments.Get(c.ID), c.segments))
		c.segments = now.segments.Get(c.ID)
	}
	if err := f(t, c.TableState); err != nil {
		return err
	}
	return tx.set(name, c)
}

// adopt notes in the next state of a table that it has the rows of its last segments in m.
func (m Snapshot) adopt(next *storage.TableState, segments []string) {
	if m.tx == nil || m.tx.isLegacy() {
		return
	}
	next.AdoptedRows = m.adopting(next.AdoptedRows, slices.DeleteFunc(slices.Clone(segments), m.isAdoptedByStamp))
	if m.adoptsByStamp() {
		next.Adopted = max(next.Adopted, m.watermarks.Get(next.ID))
	}
}

// adoptsByStamp reports whether the transaction of m raises storage.TableState.Adopted.
func (m Snapshot) adoptsByStamp() bool {
	return m.node.net == nil && m.tx != nil && m.tx.begin() == localLog
}

func (m Snapshot) isAdoptedByStamp(segment string) bool {
	return m.origins.Get(segment) == nil && m.adoptsByStamp()
}

// editRows is edit for a table that must not be a view.
func (tx *Tx) editRows(ctx context.Context, name string, f func(t *Table, next *storage.TableState) error) error {
	if err := tx.Lock(ctx, name); err != nil {
		return err
	}
	tx.noteRead(tx.snapshot().nameIndex, name, true)
	return tx.edit(ctx, name, true, func(t *Table, next *storage.TableState) error {
		if t.View() != "" {
			return errIsView
		}
		return f(t, next)
	})
}

// setView changes the text of a view in its place. A sequence changes with each reservation, and a
// replacement would leave a tombstone on every node each time.
func (tx *Tx) setView(ctx context.Context, name, text string) error {
	if err := tx.Lock(ctx, name); err != nil {
		return err
	}
	return tx.edit(ctx, name, true, func(_ *Table, next *storage.TableState) error {
		next.View, next.Vacuumed = text, next.Version+1
		return nil
	})
}

var errIsView = sqlstate.New(sqlstate.WrongObjectType, "it is a view, which has no rows of its own")

// set changes the table that has a name. c may give it another one, and nil drops it.
func (tx *Tx) set(name string, c *change) error {
	now := tx.snapshot()
	all := now.changed
	all.Set(name, nil)
	if c != nil {
		all.Set(c.Name, c)
	}
	if tx.logError() != nil {
		if _, err := tx.singleChange(now, all); err != nil {
			return err
		}
	}
	tx.mu.Lock()
	defer tx.mu.Unlock()
	if tx.ended {
		return errTxEnded
	}
	tx.changed = all
	return nil
}

// RowSet is a set of the row ids of Table.WithRowIDs. It takes a bit for each row of the chunks
// that it has rows of. The zero value is empty.
type RowSet struct {
	chunks map[int][]uint64 // nil for all rows
	n      int64
}

// Add adds rows, and reports whether the set had one of them before.
func (s *RowSet) Add(ids []int64) (repeated bool) {
	if s.chunks == nil {
		s.chunks = map[int][]uint64{}
	}
	for len(ids) > 0 {
		chunk := ids[0] >> 32
		set := s.chunks[int(chunk)]
		if len(set) > 64 { // the set grows with each batch
			set = slices.Grow(set, max(column.ChunkRows/64-len(set), 0))
		}
		for len(ids) > 0 && ids[0]>>32 == chunk {
			first, added, n := ids[0], uint64(0), 0
			for ; n < len(ids) && ids[n]>>6 == first>>6; n++ { // a word in a register is faster
				added |= 1 << (ids[n] & 63)
			}
			word := int(uint32(first) >> 6)
			if word >= len(set) {
				set = append(set, make([]uint64, word+1-len(set))...)
			}
			fresh := bits.OnesCount64(added &^ set[word])
			set[word] |= added
			s.n, repeated, ids = s.n+int64(fresh), repeated || fresh < n, ids[n:]
		}
		s.chunks[int(chunk)] = set
	}
	return repeated
}

// AddChunk adds all n rows of a chunk, of which the set must have none. Add must get none, either.
func (s *RowSet) AddChunk(chunk, n int) {
	s.Add(nil)
	s.chunks[chunk], s.n = nil, s.n+int64(n)
}

// Has reports whether the set has a row.
func (s *RowSet) Has(id int64) bool {
	set, ok := s.chunks[int(id>>32)]
	if set == nil {
		return ok
	}
	word := int(uint32(id) >> 6)
	return word < len(set) && set[word]>>(id&63)&1 != 0
}

// Len returns the number of rows.
func (s *RowSet) Len() int64 { return s.n }

// appendRows appends the rows that s has of a chunk.
func (s *RowSet) appendRows(rows []int32, chunk int) []int32 {
	for i, word := range s.chunks[chunk] {
		for ; word != 0; word &= word - 1 {
			rows = append(rows, int32(64*i+bits.TrailingZeros64(word)))
		}
	}
	return rows
}

// Delete deletes rows of t, which must be the version of its table that tx has, opened after Lock.
func (tx *Tx) Delete(ctx context.Context, t *Table, rows *RowSet) error {
	if rows.Len() == 0 {
		return nil
	}
	read := t.asVersion()
	return failTable("delete from", t.name, tx.editRows(ctx, t.name, func(now *Table, next *storage.TableState) (err error) {
		g, chunks, team := now.asVersion(), slices.Sorted(maps.Keys(rows.chunks)), task.TeamOf(ctx)
		err = team.Do(func(w *schedule.Worker) error {
			return team.Each(w, len(chunks), func(i int) (err error) {
				chunk := chunks[i]
				if !sameChunk(g, read, chunk) {
					return errChanged(t.name)
				}
				next.Chunks[chunk], err = rows.deleteFrom(ctx, g, chunk, next.Chunks[chunk])
				return err
			})
		})
		next.Chunks = slices.DeleteFunc(next.Chunks, isGone)
		return err
	}))
}

// rowLists has the memory of deleteFrom.
var rowLists spare.List[[]int32]

// deleteFrom returns c, which is a chunk of g, without the rows of s.
func (s *RowSet) deleteFrom(ctx context.Context, g *tableVersion, chunk int, c storage.Chunk) (storage.Chunk, error) {
	if s.chunks[chunk] == nil {
		return storage.Chunk{}, nil
	}
	rows := rowLists.Get()
	defer rowLists.Put(rows)
	*rows = s.appendRows((*rows)[:0], chunk)
	if last := (*rows)[len(*rows)-1]; int(last) >= g.liveRows(g.chunks[chunk]) {
		return c, fmt.Errorf("chunk %d has no row %d", chunk, last)
	}
	return g.withoutRows(ctx, g.chunks[chunk], c, *rows)
}

// sameChunk reports whether two versions have the same rows in a chunk.
func sameChunk(g, h *tableVersion, chunk int) bool {
	if chunk < 0 || chunk >= min(len(g.chunks), len(h.chunks)) {
		return false
	}
	c, d := g.chunks[chunk], h.chunks[chunk]
	return g.pieces[c.piece].stored == h.pieces[d.piece].stored && c.index == d.index && c.deleted == d.deleted
}

// Truncate deletes all rows of a table, and returns their number.
func (tx *Tx) Truncate(ctx context.Context, name string) (rows int64, err error) {
	err = tx.editRows(ctx, name, func(t *Table, next *storage.TableState) error {
		rows, next.Chunks = t.Rows(), nil
		return nil
	})
	return rows, failTable("delete from", name, err)
}

// maxFill limits the length of Column.Fill, which an array may repeat for each of its rows.
const maxFill = 1024

// Alter gives a table another schema. It checks only the appended rows that tx does not see. A
// column with the ID 0 is new; the others keep their types and their Fill, and the table its
// Rights. Tables that are held stay as they are.
func (tx *Tx) Alter(ctx context.Context, name string, s Schema) error {
	if err := tx.LockSchema(ctx, name); err != nil {
		return failTable("alter", name, err)
	}
	before, hasTail := tx.Savepoint(), tx.HasTail(name)
	defer tx.Release(before)
	var old *Schema
	err := tx.editRows(ctx, name, func(_ *Table, next *storage.TableState) error {
		old = next.Schema
		if len(s.Columns) < len(old.Columns) {
			tx.warnOfUnread(ctx, name)
		}
		return tx.redefine(next, storage.CloneSchema(s), hasTail || len(next.Chunks) > 0)
	})
	if err == nil && hasTail {
		err = tx.checkTail(ctx, name, old)
	}
	if err != nil {
		tx.RollbackTo(before)
	}
	return failTable("alter", name, err)
}

// redefine gives the next state of a table the schema s.
func (tx *Tx) redefine(next *storage.TableState, s Schema, hasRows bool) error {
	if len(s.Columns) == 0 {
		return errors.New("a table needs a column")
	}
	old := map[int]Column{}
	for _, c := range next.Schema.Columns {
		old[c.ID] = c
	}
	for i := range s.Columns {
		c := &s.Columns[i]
		was, known := old[c.ID]
		delete(old, c.ID)
		switch {
		case !utf8.ValidString(c.Name):
			return fmt.Errorf("the name of column %d is not UTF-8: %q", i, c.Name)
		case known:
			was.Declared.Name = c.Declared.Name // no value depends on it
			c.Type, c.Declared, c.Fill = was.Type, was.Declared, was.Fill
		case c.ID != 0 || c.Fill.Valid && c.Fill.Type != c.Type:
			return fmt.Errorf("column %s has a wrong id or a wrong value for older rows", c.Name)
		case len(c.Fill.Str) > maxFill && hasRows:
			return fmt.Errorf("the value of column %s for the existing rows is longer than %d bytes: add it without a "+
				"default, and then use UPDATE", c.Name, maxFill)
		default:
			next.LastColumn++
			if !hasRows {
				c.Fill = column.Value{}
			}
			c.ID = next.LastColumn
			was = tx.retypedColumn(next.Schema, &s, i)
		}
		storage.SetPredecessor(c, was)
	}
	next.NextIdentity, s.NextIdentity = cmp.Or(s.NextIdentity, next.NextIdentity), 0
	next.SchemaVersion++
	if tx.node.net != nil && !acceptsEarlierRows(next.Schema, &s) {
		next.OldestSchema = next.SchemaVersion
	}
	s.Rights, next.Schema = next.Schema.Rights, &s
	for i, c := range next.Chunks {
		next.Chunks[i].Patches = patchesInUse(c.Patches, &s)
	}
	return nil
}

// claim locks the name of a new table, which must be free unless the table replaces another.
func (tx *Tx) claim(ctx context.Context, name string, replaces bool) error {
	if replaces {
		return tx.LockSchema(ctx, name)
	}
	hasOwners := access.CreatorOf(ctx) != nil
	if hasOwners && tx.Preview(false).Has(name) && tx.Preview(true).Has(name) {
		return ErrTableExists // no lock is taken, as the table may be another role's
	}
	err := tx.lockOrBypass(ctx, name)
	if err == nil && tx.snapshot().Has(name) {
		err = ErrTableExists
	}
	return err
}

// lockName locks a table that is about to lose its name. In a cluster that needs no other node.
func (tx *Tx) lockName(ctx context.Context, name string) error {
	if err := tx.lockOrBypass(ctx, name, locks.Deferring); err != nil || tx.logError() != nil {
		return err
	}
	return tx.LockSchema(ctx, name)
}

func (tx *Tx) drop(ctx context.Context, name string) error {
	if err := tx.lockName(ctx, name); err != nil {
		return err
	}
	if !tx.snapshot().Has(name) {
		return ErrNoTable
	}
	if err := tx.checkSeenAll(ctx, name); err != nil {
		return err
	}
	return tx.set(name, nil)
}

func (tx *Tx) rename(ctx context.Context, from, to string) error {
	if from != to {
		if err := cmp.Or(storage.CheckName(to), tx.lockName(ctx, from)); err != nil {
			return err
		}
		if err := tx.claim(ctx, to, false); err != nil {
			return failTable("to", to, err)
		}
		tx.guard.add(tx.node.conditionOf(ctx, to, access.Rights{}))
		tx.passMissed(from, to)
		if err := tx.inheritHistory(ctx, from, to); err != nil {
			return err
		}
	}
	return tx.edit(ctx, from, false, func(_ *Table, next *storage.TableState) error {
		next.Name = to
		return nil
	})
}

// create adds the new table that w has written.
func (tx *Tx) create(ctx context.Context, w *Writer, p *Table) error {
	if err := cmp.Or(tx.keep(p.stored), tx.claim(ctx, w.name, w.entry.Replaces != "")); err != nil {
		return err
	}
	if tx.snapshot().Has(w.name) {
		if err := tx.checkSeenAll(ctx, w.name); err != nil {
			return err
		}
	}
	tx.guard.add(w.condition)
	state := p.newState()
	state.Name, state.View = w.name, w.entry.View
	state.Schema.History = tx.snapshot().periodFor(w.name, state, w.options)
	return tx.set(w.name, &change{TableState: state})
}

// append adds the rows that w has written to their table.
func (tx *Tx) append(ctx context.Context, w *Writer, p *Table) error {
	if err := tx.keep(p.stored); err != nil || p.Rows() == 0 {
		return err
	}
	before, first := tx.Savepoint(), 0
	defer tx.Release(before)
	err := tx.edit(ctx, w.name, false, func(_ *Table, next *storage.TableState) error {
		if next.ID != w.entry.Of || next.SchemaVersion != w.schemaVersion {
			return tx.errOutdatedWriter(w.name)
		}
		first, next.Chunks = len(next.Chunks), append(next.Chunks, chunksOf(p, next.Schema)...)
		return nil
	})
	if errors.Is(err, ErrNoTable) {
		return ErrReplaced
	}
	if err == nil && (len(w.keys) > 0 || w.needsRowCheck(ctx)) {
		err = tx.checkRows(ctx, w, first)
	}
	if err == nil {
		err = tx.mergePending(ctx, w.name)
	}
	if err != nil {
		tx.RollbackTo(before)
	}
	return err
}

// checkRows checks the rows that w has appended to its table, from firstChunk on.
func (tx *Tx) checkRows(ctx context.Context, w *Writer, firstChunk int) error {
	t, err := tx.snapshot().forWriting(w.name).Table(ctx, w.name)
	if err != nil {
		return err
	}
	defer t.Release()
	return tx.node.checkAppended(tx.Context(ctx), t, firstChunk, w.keys, w.needsRowCheck(ctx))
}

// checkAppended runs the KeyCheck, and if strict is set the RowCheck.
func (n *Node) checkAppended(ctx context.Context, t *Table, firstChunk int, keys []UniqueKey, strict bool) (err error) {
	switch {
	case len(keys) > 0 && n.checkKeys == nil:
		return errors.New("the table has enforced keys, which only package engine can check")
	case strict && n.checkRows == nil:
		return errNoRowCheck
	case strict:
		err = n.checkRows(ctx, t, firstChunk)
	}
	if err == nil && len(keys) > 0 {
		err = n.checkKeys(ctx, t, firstChunk, keys)
	}
	return err
}

// appendAlone is Tx.append in a transaction of its own.
func (n *Node) appendAlone(ctx context.Context, w *Writer, p *Table) error {
	tx := n.Begin()
	defer tx.Rollback()
	if err := tx.lockForWriter(ctx, w); err != nil {
		n.removeValues(p.stored)
		return err
	}
	if err := tx.append(ctx, w, p); err != nil {
		return err
	}
	if p.Chunks() >= minCommitChunks && storage.HasSortKey(w.schema) && tx.appendsTo() != "" {
		if err := tx.sortUnlocked(ctx, w.name); err != nil {
			return err
		}
	}
	return tx.Commit(ctx)
}
