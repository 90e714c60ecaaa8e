package cluster

import (
	"context"
	"errors"

	"github.com/eau2db/eau2/cluster/internal/storage"
)

// publisher commits the piece that a Writer has written.
type publisher interface {
	// newSink returns the place for the chunks of the piece with an id.
	newSink(ctx context.Context, w *Writer, id string) (storage.Sink, error)
	// prepare is called before the manifest is stored. It returns the errors that are known by then.
	prepare(ctx context.Context, w *Writer) error
	// publish takes over the stored piece, and returns it as a table that the caller holds.
	publish(ctx context.Context, w *Writer, s *stored) (*Table, error)
}

// logPublisher is a function that takes a piece for the log. If it needs the piece later, it adds
// a reference, and is responsible for the files.
type logPublisher func(context.Context, *Writer, *Table) error

func (logPublisher) newSink(ctx context.Context, w *Writer, id string) (storage.Sink, error) {
	return w.newPieceSink(ctx, id), nil
}

func (logPublisher) prepare(context.Context, *Writer) error { return nil }

func (take logPublisher) publish(ctx context.Context, w *Writer, s *stored) (*Table, error) {
	if w.node.net != nil {
		w.node.pending.add(s, w.sink.(*pieceSink))
	}
	t := &Table{stored: s, content: s.content.hold(), name: w.name}
	if err := take(ctx, w, t); err != nil {
		return nil, storage.WithCleanup(err, t.Release())
	}
	return t, nil
}

// entryPublisher gives a table or a segment an entry in the catalogue.
type entryPublisher struct{}

func (entryPublisher) newSink(ctx context.Context, w *Writer, id string) (storage.Sink, error) {
	n := w.node
	if n.net == nil || n.hasLog() && n.commitsAlone() {
		return n.backend.NewTable(id, w.entry.Of != ""), nil
	}
	lasting := context.WithoutCancel(ctx) // Commit gets a context of its own
	return n.newReplicatingSink(lasting, id, n.writableMembers(ctx), w.homes())
}

// appends reports whether w adds rows to a table. A merge of segments does not.
func (w *Writer) appends() bool { return w.entry.Of != "" && w.entry.From == 0 }

func (entryPublisher) prepare(ctx context.Context, w *Writer) error {
	if w.appends() {
		w.node.stall(ctx, w.entry.Of)
		if err := ctx.Err(); err != nil {
			return err
		}
		if w.needsRowCheck(ctx) {
			storage.MakeReadable(w.sink)
		}
	}
	if w.target != nil {
		return w.follow(ctx)
	}
	e := w.entry
	return w.node.checkCommit(&e, w)
}

func (entryPublisher) publish(ctx context.Context, w *Writer, s *stored) (*Table, error) {
	if w.appends() && w.needsRowCheck(ctx) {
		if err := w.checkSegment(ctx, s); err != nil {
			return nil, storage.WithCleanup(err, s.release(), w.sink.Abort())
		}
	}
	s.size.Store(w.knownSize())
	copies := 1
	if spread, ok := w.sink.(*replicatingSink); ok {
		copies = spread.placed.copies
	}
	t, err := w.node.publish(ctx, w, s, copies)
	if errors.Is(err, ErrUnknownOutcome) { // the table stays prepared
		return nil, failTable("load", w.name, storage.WithCleanup(err, s.release()))
	} else if err != nil {
		return nil, failTable("load", w.name, storage.WithCleanup(err, s.release(), w.sink.Abort()))
	}
	if w.appends() {
		w.node.scheduleCompaction(w.entry.Of)
	}
	if w.superseded != "" {
		w.node.dropSuperseded(ctx, w.superseded, func(string) bool { return true })
	}
	return t, nil
}
