package cluster

import (
	"cmp"
	"context"
	"slices"

	"github.com/eau2db/eau2/cluster/internal/storage"
	"github.com/eau2db/eau2/internal/sqlstate"
)

// Appends go on beside a transaction that changes their table. The rows that it has not seen are
// the table's tail. Those in segments simply stay there. Those in the log are found by
// storage.TableState.Tail, and the commit puts them after its own.

// splitTail returns the chunks of the committed state of t with the rows that an earlier state
// accounts for, and those with the others. Compaction may have merged both kinds, so a chunk can be
// in both lists, with opposite deletions.
func splitTail(ctx context.Context, t *Table, earlier *storage.TableState) (seen, tail []storage.Chunk, _ error) {
	g := t.version
	distances, known := g.state.Tail(earlier)
	if !known {
		return nil, nil, errChanged(t.name)
	}
	distance := int64(0)
	for i, c := range slices.Backward(g.state.Chunks) {
		all := storage.RowRange{Lo: distance, Hi: distance + int64(t.ChunkRows(i))}
		distance = all.Hi
		switch {
		case !distances.Overlaps(all):
			seen = append(seen, c)
		case distances.Contains(all):
			tail = append(tail, c)
		default:
			older, newer := splitRows(all, distances)
			before, err := g.withoutRows(ctx, g.chunks[i], c, newer)
			if err != nil {
				return nil, nil, err
			}
			after, err := g.withoutRows(ctx, g.chunks[i], c, older)
			if err != nil {
				return nil, nil, err
			}
			seen, tail = append(seen, before), append(tail, after)
		}
	}
	slices.Reverse(seen)
	slices.Reverse(tail)
	return seen, tail, nil
}

// splitRows returns the numbers of a chunk's rows outside a tail, and within it. The arguments are
// distances from the end of the table.
func splitRows(chunk storage.RowRange, tail storage.RowRanges) (outside, within []int32) {
	for row := range chunk.Len() {
		if tail.Contains(storage.RowRange{Lo: chunk.Hi - row - 1, Hi: chunk.Hi - row}) {
			within = append(within, int32(row))
		} else {
			outside = append(outside, int32(row))
		}
	}
	return outside, within
}

// openCommitted opens the table with an id as it is in m, without the changes of the transaction.
func (m Snapshot) openCommitted(ctx context.Context, id string) (*Table, error) {
	state, refs := m.version(m.nameOf(id))
	return m.openState(ctx, id, state, refs)
}

// openState opens a state of the table with an id, followed by some segments.
func (m Snapshot) openState(ctx context.Context, id string, state *storage.TableState, refs []string) (*Table, error) {
	m.changed = changes{}
	t, err := m.openPieces(ctx, m.nameOf(id), state, append(pieceIDs(state), refs...))
	return t, m.asConflict(m.nameOf(id), err)
}

// lacksRowsOf reports whether a state of the table, which may be nil, may have a tail for c.
func (c *change) lacksRowsOf(now *storage.TableState) bool {
	if now == nil || now.Version < c.Version {
		return false
	}
	return now.Version > c.Version || now.Adopted > c.Adopted || !c.AdoptedRows.ContainsAll(now.AdoptedRows)
}

// withLoggedTail returns c with the rows that commits have appended up to m.
func (m Snapshot) withLoggedTail(ctx context.Context, c *change) (*change, error) {
	now := m.logged.Get(c.ID)
	if !c.lacksRowsOf(now) {
		return c, nil
	}
	t, err := m.openCommitted(ctx, c.ID)
	if err != nil {
		return nil, err
	}
	defer t.Release()
	_, tail, err := splitTail(ctx, t, c.TableState)
	if err != nil {
		return nil, err
	}
	next := c.withState(*c.TableState)
	if next.Loaded, err = c.loadedWith(now); err != nil {
		return nil, err
	}
	next.AdoptedRows, next.Adopted = now.AdoptedRows.With(c.AdoptedRows...), max(now.Adopted, c.Adopted)
	next.TakeVersion(now)
	next.Vacuumed = now.Vacuumed
	if c.Vacuumed > c.Version { // c is a Vacuum
		next.Vacuumed = now.Version + 1
	}
	if err := m.appendTail(ctx, next, *now, tail); err != nil {
		return nil, err
	}
	next.base = new(*now)
	next.base.Chunks = slices.Concat(cmp.Or(c.base, &storage.TableState{}).Chunks, next.Chunks[len(c.Chunks):])
	return next, nil
}

// withTailOf returns m with withLoggedTail applied to a table, if the transaction has changed that.
func (m Snapshot) withTailOf(ctx context.Context, name string) (Snapshot, error) {
	c := m.changed.Get(name)
	if c == nil {
		return m, nil
	}
	all, err := m.withLoggedTail(ctx, c)
	if err != nil || all == c {
		return m, err
	}
	m.changed.Set(name, all)
	tx := m.tx
	tx.mu.Lock()
	defer tx.mu.Unlock()
	if tx.changed.Get(name) == c && tx.snapshotOf(c.ID).serial == m.serial { // an edit must find the same chunks
		tx.changed.Set(name, all)
	}
	return m, nil
}

// appendTail appends chunks of a state to c. It copies those whose pieces c has already, because
// no chunk may be twice in a list.
func (m Snapshot) appendTail(ctx context.Context, c *change, of storage.TableState, tail []storage.Chunk) error {
	own := map[string]bool{}
	for _, id := range pieceIDs(c.TableState) {
		own[id] = true
	}
	var runs []chunkRange
	for i, chunk := range tail {
		if own[chunk.Piece.ID] {
			runs = addChunk(runs, i)
		}
	}
	if runs == nil {
		c.Chunks = slices.Concat(c.Chunks, tail)
		return nil
	}
	of.Chunks, of.Revision = tail, 0
	t, err := m.openState(ctx, c.ID, &of, nil)
	if err != nil {
		return err
	}
	defer t.Release()
	r, err := rewriteChunks(ctx, t, runs, true)
	if err != nil {
		return err
	}
	defer r.piece.Release()
	if err := m.tx.keep(r.piece.stored); err != nil {
		return err
	}
	copied, err := r.apply(ctx, &of)
	if err != nil {
		return err
	}
	c.Chunks = slices.Concat(c.Chunks, copied.Chunks)
	return nil
}

// withTail is withLoggedTail. If c has another definition, it also adopts the later segments, whose
// rows could not follow it.
func (m Snapshot) withTail(ctx context.Context, c *change) (*change, error) {
	c, err := m.withLoggedTail(ctx, c)
	if err != nil || !m.isRedefined(c) {
		return c, err
	}
	later := m.segmentsAfter(c)
	if len(later) == 0 {
		return c, nil
	}
	t, err := m.openCommitted(ctx, c.ID)
	if err != nil {
		return nil, err
	}
	defer t.Release()
	empty := t.newState()
	empty.Chunks, empty.AdoptedRows = nil, c.AdoptedRows
	segments, err := m.openState(ctx, c.ID, empty, m.segmentRefs(empty, later))
	if err != nil {
		return nil, err
	}
	defer segments.Release()
	next := c.withState(*c.TableState)
	next.Chunks = slices.Concat(c.Chunks, segments.newState().Chunks)
	next.segments = m.segments.Get(c.ID)
	m.adopt(next.TableState, later)
	return next, nil
}

// isRedefined reports whether c has another definition than its committed table.
func (n nameIndex) isRedefined(c *change) bool {
	return c.SchemaVersion != schemaVersion(n.logged.Get(c.ID))
}

// segmentsAfter returns the segments with rows that c does not account for.
func (n nameIndex) segmentsAfter(c *change) []string {
	later := slices.Clone(difference(n.segments.Get(c.ID), c.segments))
	return slices.DeleteFunc(later, func(id string) bool { return c.HasAdopted(id, n.origins.Get(id)) })
}

// HasTail reports whether others have appended rows to a locked table that tx has not seen.
// HasTail is for package engine.
func (tx *Tx) HasTail(name string) bool {
	id, now := tx.snapshot().idOf(name), tx.node.Snapshot().nameIndex
	tx.mu.Lock()
	defer tx.mu.Unlock()
	return !tx.ended && tx.hasGrown(tx.snapshotOf(id).versionOf(id), now)
}

// checkSeenAll returns an error if a locked table has got rows since tx last read it. A client that
// drops or replaces the table then would lose rows of which it has no copy.
func (tx *Tx) checkSeenAll(ctx context.Context, name string) error {
	tx.warnOfUnread(ctx, name)
	tx.mu.Lock()
	defer tx.mu.Unlock()
	if tx.read[name].missed {
		return errTail(name)
	}
	return nil
}

// passMissed lets checkSeenAll find a table under its new name.
func (tx *Tx) passMissed(from, to string) {
	tx.mu.Lock()
	defer tx.mu.Unlock()
	v := tx.read[to]
	v.missed = tx.read[from].missed
	tx.read[to] = v
}

// losesTail reports whether rows that were written for old lack values under next, or lose some.
func losesTail(old, next *Schema) bool {
	needsValues := func(c Column) bool {
		isNew := !slices.ContainsFunc(old.Columns, func(was Column) bool { return was.ID == c.ID })
		return isNew && !c.Fill.Valid && (c.Default != "" || c.Identity != NoIdentity)
	}
	return dropsColumn(old, next) || slices.ContainsFunc(next.Columns, needsValues)
}

// checkTail checks the tail of a table that tx has altered from old against the new definition.
func (tx *Tx) checkTail(ctx context.Context, name string, old *Schema) error {
	latest := tx.latest()
	seen := latest.changed.Get(name)
	switch {
	case seen == nil:
		return errTxEnded
	case tx.isLegacy(), seen.losesTail: // the commit conflicts
		return nil
	case losesTail(old, seen.Schema):
		return tx.noteLostTail(name)
	case acceptsEarlierRows(old, withoutHistory(*seen.Schema)):
		return nil
	}
	all, err := latest.withTail(ctx, seen)
	if err != nil {
		return err
	}
	next := seen.withState(*seen.TableState)
	if next.NextIdentity, err = latest.checkRowsOf(ctx, all, len(seen.Chunks)); err != nil {
		return err
	}
	return tx.set(name, next)
}

// checkRowsOf checks all constraints for the rows of c from firstChunk on, and returns the next
// value of its identity column.
func (m Snapshot) checkRowsOf(ctx context.Context, c *change, firstChunk int) (nextIdentity int64, _ error) {
	t, err := m.openState(ctx, c.ID, c.TableState, nil)
	if err != nil {
		return 0, err
	}
	defer t.Release()
	t.name = c.Name
	if err := checkNoNulls(t, firstChunk); err != nil {
		return 0, err
	}
	keys, strict := storage.EnforcedKeys(c.Schema), storage.ChecksRows(c.Schema)
	return t.Schema().NextIdentity, m.node.checkAppended(m.tx.Context(ctx), t, firstChunk, keys, strict)
}

// noteLostTail makes the commit conflict, unless tx takes back its last change of a table.
func (tx *Tx) noteLostTail(name string) error {
	c := tx.snapshot().changed.Get(name)
	if c == nil {
		return errTxEnded
	}
	c = new(*c)
	c.losesTail = true
	return tx.set(name, c)
}

// checkNoNulls returns an error if t violates a NOT NULL from firstChunk on.
func checkNoNulls(t *Table, firstChunk int) error {
	s := t.definition()
	for col, c := range s.Columns {
		for chunk := firstChunk; s.Enforced && c.NotNull && chunk < t.Chunks(); chunk++ {
			if t.ChunkStats(chunk, col).Nulls > 0 {
				return sqlstate.Errorf(sqlstate.NotNullViolation, "%w: column %s of %s cannot be NOT NULL, "+
					"because rows that were inserted meanwhile have NULL there", ErrConstraint, c.Name, t.name)
			}
		}
	}
	return nil
}

// carryTails makes the changes of tx successors of the latest states of their tables. tx must have
// the commit locks.
func (tx *Tx) carryTails(ctx context.Context) error {
	latest := tx.latest()
	tx.mu.Lock()
	err := tx.checkReads(latest.nameIndex)
	tx.mu.Unlock()
	if err != nil {
		return err
	}
	for name, c := range latest.changed.All() {
		if c == nil || latest.nameOf(c.ID) == "" {
			continue
		}
		if c.losesTail {
			return errTail(name)
		}
		next, err := latest.withTail(ctx, c)
		if err != nil {
			return err
		} else if err := tx.set(name, next); err != nil {
			return err
		}
		tx.setSnapshotOf(c.ID, latest.nameIndex)
	}
	for name, c := range tx.snapshot().changed.All() { // statements after an ALTER have not seen the tail
		before := latest.changed.Get(name)
		if c == nil || TakesAppends(c.Schema) || len(c.Chunks) == len(before.Chunks) {
			continue
		}
		if _, err := latest.checkRowsOf(ctx, c, len(before.Chunks)); err != nil {
			return err
		}
	}
	return nil
}
