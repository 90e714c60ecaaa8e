package cluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
	"sync"

	"github.com/eau2db/eau2/cluster/internal/storage"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/system/schedule"
	"github.com/eau2db/eau2/internal/system/task"
	"github.com/eau2db/eau2/internal/tables/access"
	"github.com/eau2db/eau2/internal/types/shapes"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// Writer writes the chunks of a new table. Write may be called by several goroutines. The table is
// visible after Commit. Abort removes everything. Call one of the two. If a Write fails, Commit
// returns its error.
type Writer struct {
	node           *Node
	name, home, id string
	entry          Entry          // what the catalogue will say, apart from what publish adds
	fields         []column.Field // the columns that the rows must have; nil if any will do
	replacement    *Replacement   // nil if it does not matter what the table replaces
	superseded     string         // id of the table that Commit has superseded
	sink           storage.Sink
	declared       []sqltype.Declaration // see Declare
	kinds          sqltype.Kinds         // the kinds of the target of an append
	tableDeclared  []sqltype.Declaration // likewise
	first          bool                  // the target table has no rows
	size           *segmentSize          // set for a merged segment
	tableLeaves    []shapes.Leaf         // the target's leaves; for a new table, further ones
	skipsLeaves    bool
	hasParts       bool // Share was called; there are no leaves unless SetLeaves is, too
	leaves         *leafWriter

	rights        *access.Rights     // a new table's rights, whatever Define gets; may be nil
	condition     Condition          // a new table's Prerequisites; may be nil
	schema        *Schema            // see Schema
	options       TableOptions       // those of a new table
	schemaVersion uint64             // taken from the target of an append
	columnIDs     []int              // likewise; see storage.Origin
	mergedRows    []storage.RowRange // the rows of a merged segment
	target        *appendTarget      // nil unless the rows follow their table when it is replaced
	keys          []UniqueKey        // the keys that Commit checks

	publisher publisher // begin makes it an entryPublisher, unless it is set
	buffered  bool      // the piece may stay in memory
	isCopy    bool      // the rows replace stored ones, and so must not get fewer replicas
	isBlind   bool      // the publisher is appendAlone, only because the table has a history
	isPatch   bool
	bases     storage.Bases // the chunks that a patch belongs to
	partOf    string        // the id of the table of a patch or a copy
	sortedBy  []int         // see storage.Manifest

	end  sync.RWMutex // Write holds it for reading, Commit and Abort for writing
	done bool

	mu     sync.Mutex
	chunks map[int]*storage.ChunkInfo
	err    error // the first error of Write
}

// Fields returns the columns that the rows must have, or nil if the table is new.
func (w *Writer) Fields() []column.Field { return w.fields }

// Of returns the id of the table to which w appends, or "" if the table is new.
func (w *Writer) Of() string { return w.entry.Of }

// SchemaVersion counts the ALTERs that the table had when w began to append. Writers with the same
// Of and SchemaVersion have the same columns.
func (w *Writer) SchemaVersion() uint64 { return w.schemaVersion }

// begin starts an empty table with a new id.
func (w *Writer) begin(ctx context.Context) error {
	if err := w.node.awaitDisk(ctx); err != nil {
		return err
	}
	if w.publisher == nil {
		w.publisher = entryPublisher{}
	}
	id := w.node.tableID(ctx) + w.home
	s, err := w.publisher.newSink(ctx, w, id)
	if err != nil {
		return err
	}
	w.node.noteLoad(w.id, false) // forgets an earlier attempt
	w.id, w.sink, w.chunks, w.err = id, s, map[int]*storage.ChunkInfo{}, nil
	w.hasParts = false
	w.node.noteLoad(id, true)
	w.resetLeaves()
	return nil
}

// homes returns the number of nodes that should store each chunk, given enough nodes.
func (w *Writer) homes() int {
	if w.isPatch && w.bases == nil {
		return math.MaxInt
	}
	return w.node.replicasFor(cmp.Or(w.entry.Of, w.partOf))
}

// Restart removes everything that was written, and starts over with another id. After an error w
// is aborted.
func (w *Writer) Restart(ctx context.Context) error {
	w.end.Lock()
	defer w.end.Unlock()
	if w.done {
		return failTable("load", w.name, ErrClosed)
	}
	w.resetLeaves()
	err := w.sink.Abort()
	if err == nil {
		err = w.begin(ctx)
	}
	if err != nil {
		w.done = true
		w.stopFollowing()
	}
	return failTable("load", w.name, err)
}

// Write stores chunk seq. Chunks are numbered 0, 1, …, and may be written in any order. There is
// one array for each column. All have the same number of rows, and must not change any more. Arrays
// with codes need no Dict before Commit. A chunk without rows needs a number too, but will not be
// in the table.
func (w *Writer) Write(ctx context.Context, seq int, arrays []*column.Array) error {
	return w.WriteNested(ctx, seq, arrays, nil, nil)
}

// write is Write with a function that returns the arrays to store, with those of the leaves.
func (w *Writer) write(ctx context.Context, seq int, stored func() []*column.Array) error {
	w.end.RLock()
	defer w.end.RUnlock()
	if w.done {
		return w.fail(seq, ErrClosed)
	}
	if err := w.add(ctx, seq, stored()); err != nil {
		err = w.fail(seq, err)
		w.mu.Lock()
		defer w.mu.Unlock()
		if w.err == nil {
			w.err = err
		}
		return err
	}
	return nil
}

func (w *Writer) fail(seq int, err error) error {
	return storage.Wrap(Error{Op: "load", Table: w.name, Chunk: seq}, err)
}

func (w *Writer) add(ctx context.Context, seq int, arrays []*column.Array) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	c, err := storage.DescribeChunk(arrays)
	if err != nil {
		return err
	}
	if err := w.register(seq, c); err != nil || c.Rows == 0 {
		return err
	}
	defer w.cancelWith(ctx)()
	team := task.TeamOf(ctx)
	storage.SetTeam(w.sink, team)
	if team != nil { // that takes turns of its own
		schedule.Pause(ctx)
	}
	return w.sink.Write(seq, arrays)
}

// cancelWith makes the whole load end if ctx does before stop is called, because another node may
// take nothing more.
func (w *Writer) cancelWith(ctx context.Context) (stop func() bool) {
	if s, ok := w.sink.(*replicatingSink); ok {
		return context.AfterFunc(ctx, s.cancel)
	} else if s, ok := w.sink.(*pieceSink); ok && s.replicates {
		return context.AfterFunc(ctx, s.cancel)
	}
	return func() bool { return true }
}

// register notes a chunk before it is written. It returns an error if there is one with the same
// number.
func (w *Writer) register(seq int, c *storage.ChunkInfo) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.err != nil {
		return fmt.Errorf("the load has failed: %w", w.err)
	}
	if seq < 0 || seq > storage.MaxChunks {
		return fmt.Errorf("chunks are numbered from 0 to %d", storage.MaxChunks)
	}
	if w.chunks[seq] != nil {
		return errors.New("a chunk of that number was written before")
	}
	w.chunks[seq] = c
	return nil
}

// Commit stores the dictionaries and the manifest, and publishes the table. dicts has an entry for
// each column, nil for columns without a dictionary. When Commit returns nil the table is durable.
// After an error nothing is left of it, unless that is ErrUnknownOutcome.
func (w *Writer) Commit(ctx context.Context, fields []column.Field, dicts []*column.Dict) (*Table, error) {
	w.end.Lock()
	defer w.end.Unlock()
	if w.done {
		return nil, failTable("load", w.name, ErrClosed)
	}
	w.done = true
	defer w.node.noteLoad(w.id, false)
	defer w.resetLeaves()
	defer w.stopFollowing()
	s, err := w.finish(ctx, fields, dicts)
	if errors.Is(err, ErrConstraint) { // the error names the table
		return nil, storage.WithCleanup(err, w.sink.Abort())
	} else if err != nil {
		return nil, failTable("load", w.name, storage.WithCleanup(err, w.sink.Abort()))
	}
	return w.publisher.publish(ctx, w, s)
}

// knownSize returns the size of a segment that was merged or is too large for that, or else nil.
// So compaction need not read it, maybe from another node.
func (w *Writer) knownSize() *segmentSize {
	if size := w.writtenSize(); w.size == nil && isLarge(size.rows, size.bytes, w.node.mergeLimit()) {
		return &size
	}
	return w.size
}

func (w *Writer) writtenSize() (size segmentSize) {
	for _, c := range w.chunks {
		size.rows, size.bytes = size.rows+int64(c.Rows), size.bytes+c.Bytes
	}
	return size
}

// finish stores everything that a table needs before it can be published.
func (w *Writer) finish(ctx context.Context, fields []column.Field, dicts []*column.Dict) (*stored, error) {
	if w.err != nil {
		return nil, w.err
	}
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	if err := w.publisher.prepare(ctx, w); err != nil {
		return nil, err
	}
	if w.fields != nil && !slices.Equal(fields, w.fields) {
		return nil, fmt.Errorf("the table has the columns %s, and the new rows have %s", formatFields(w.fields), formatFields(fields))
	}
	fields, dicts, leaves := w.withLeaves(fields, dicts)
	m, err := storage.NewManifest(w.id, w.node.id, w.name, fields, dicts, w.chunks)
	if err != nil {
		return nil, err
	}
	m.SortedBy = w.sortedBy
	if err := w.checkNotNull(m); err != nil {
		return nil, err
	}
	if stored, err := w.storesSchema(); err != nil {
		return nil, err
	} else if stored {
		m.Schema = w.schema
		m.Schema.Columns = columnsOf(m.Schema.Columns, fields[:len(fields)-len(leaves)])
	}
	m.Declared, m.Leaves, m.Bases = w.declared, leaves, w.bases.For(m.Chunks)
	defer w.cancelWith(ctx)()
	v, err := w.sink.Commit(m, dicts)
	if err != nil {
		return nil, err
	}
	if v == nil {
		return newStored(w.id, w.node, nil), nil
	}
	return newStored(w.id, w.node, &content{manifest: m, values: v}), nil
}

// formatFields returns the names and types of columns.
func formatFields(fields []column.Field) string {
	var all []string
	for _, f := range fields {
		all = append(all, f.Name+" "+f.Type.String())
	}
	return strings.Join(all, ", ")
}

// Abort removes everything that was written. After Commit it does nothing.
func (w *Writer) Abort() error {
	w.end.Lock()
	defer w.end.Unlock()
	if w.done {
		return nil
	}
	w.done = true
	w.node.noteLoad(w.id, false)
	w.resetLeaves()
	w.stopFollowing()
	return failTable("abort load of", w.name, w.sink.Abort())
}
