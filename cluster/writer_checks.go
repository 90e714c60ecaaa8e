package cluster

import (
	"context"
	"errors"
	"slices"

	"github.com/eau2db/eau2/cluster/internal/storage"
	"github.com/eau2db/eau2/internal/system/task"
)

// Types and CHECKs depend on one row only, so they need no lock. A plain append is checked when its
// segment is stored, and before that gets an entry. Writer.fits keeps it from a table that has got
// other constraints meanwhile, and acceptsEarlierRows does so for a late segment.

var errNoRowCheck = errors.New("the table is strict, which only package engine can check")

// needsRowCheck reports whether the rows that w appends have yet to pass the RowCheck.
func (w *Writer) needsRowCheck(ctx context.Context) bool {
	return storage.ChecksOtherRows(w.schema) || storage.ChecksRows(w.schema) && !task.IsChecked(ctx)
}

// checkSegment runs the RowCheck on an uncommitted version of the table that has only the rows of
// the new segment s. The nodes that store the chunks of a large one read them.
func (w *Writer) checkSegment(ctx context.Context, s *stored) error {
	n := w.node
	if w.writtenSize().rows == 0 {
		return nil
	} else if n.checkRows == nil {
		return errNoRowCheck
	}
	piece, err := s.hold(ctx, w.name)
	if err != nil {
		return failTable("load", w.name, err)
	}
	state := &storage.TableState{ID: w.entry.Of, Name: w.name, Schema: w.schema, Chunks: chunksOf(piece, w.schema)}
	for _, c := range w.schema.Columns {
		state.LastColumn = max(state.LastColumn, c.ID)
	}
	t, err := newHead(state.ID, n).version(ctx, w.name, state, nil, []*Table{piece})
	if err != nil {
		return err
	}
	defer t.Release()
	n.pending.all.Store(s.id, pendingPiece{stored: s}) // the fragments of a query find it there
	defer n.pending.all.Delete(s.id)
	if _, spread := w.sink.(*replicatingSink); spread && t.Chunks() > 1 {
		t.Share()
	}
	return n.checkRows(ctx, t, 0)
}

// addsRowChecks reports whether a row that obeys old may violate a type or a CHECK of next.
func addsRowChecks(old, next *Schema) bool {
	if !storage.ChecksRows(next) {
		return false
	}
	isNew := func(c Check) bool {
		same := func(was Check) bool { return was.Dialect == c.Dialect && was.Condition == c.Condition }
		return !slices.ContainsFunc(old.Checks, same)
	}
	hasOtherType := func(c Column) bool {
		differs := func(was Column) bool { return was.ID == c.ID && was.Declared.Name != c.Declared.Name }
		return slices.ContainsFunc(old.Columns, differs)
	}
	return !old.Strict || slices.ContainsFunc(next.Checks, isNew) || slices.ContainsFunc(next.Columns, hasOtherType)
}
