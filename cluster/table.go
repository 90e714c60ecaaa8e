package cluster

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"

	"github.com/eau2db/eau2/cluster/internal/storage"
	"github.com/eau2db/eau2/column"
)

// Table is one version of a table: later changes are not in it. It has no deleted rows. Release it
// when you are done with it. It may be used by any number of goroutines. Arrays and dictionaries
// are in memory that belongs to the table. Do not use them, or strings from them, after Release.
type Table struct {
	stored   *stored
	content  *content
	name     string
	version  *tableVersion // nil if it is as it was made; else content is that of the first piece, or noContent
	released atomic.Bool
}

// Name returns the name with which the table was opened.
func (t *Table) Name() string { return t.name }

// ID returns the id of this version of the table, for TableOf. No other table ever has the same id,
// and Rename does not change it unless the table is in the log.
func (t *Table) ID() string {
	if t.hasRowIDs() {
		return t.version.id + rowIDSuffix
	} else if t.version != nil {
		return t.version.id
	}
	return t.stored.id
}

// Home returns the id of the node that the table was made for, or "".
func (t *Table) Home() string { return storage.HomeOf(t.stored.id) }

// Fields returns the columns. The caller must not change them.
func (t *Table) Fields() []column.Field {
	if t.hasRowIDs() {
		return t.version.withIDs
	} else if t.version != nil {
		return t.version.fields
	}
	return t.content.manifest.Columns()
}

func (t *Table) hasRowIDs() bool { return t.version != nil && t.version.withIDs != nil }

// View returns the query if the table is a view, and otherwise "".
func (t *Table) View() string {
	if state := t.state(); state != nil {
		return state.View
	}
	return t.stored.view
}

// Shared reports whether other nodes know of this version of the table.
func (t *Table) Shared() bool {
	n := t.stored.node
	if state := t.state(); state != nil {
		return t.version.shared && state.Revision > 0 || t.version.published.Load()
	}
	return n.net != nil && (!t.hasRowIDs() || n.replicatesLog())
}

// Rows returns the number of rows.
func (t *Table) Rows() int64 {
	if t.version != nil {
		return t.version.rows
	}
	return t.content.manifest.TotalRows
}

// Chunks returns the number of chunks. None of them is empty.
func (t *Table) Chunks() int {
	if t.version != nil {
		return len(t.version.chunks)
	}
	return len(t.content.manifest.Chunks)
}

// pieces returns the tables and segments that have the rows of t.
func (t *Table) pieces() []*Table {
	if t.version == nil {
		return []*Table{t}
	}
	return t.version.pieces
}

// location is where a column of a chunk is stored.
type location struct {
	piece      *Table
	chunk, col int // positions in the piece; col is -1 for row ids and later columns
	deleted    *storage.Deletions
}

func (t *Table) locate(chunk, col int) location {
	g := t.version
	if g == nil {
		return location{t, chunk, col, nil}
	} else if g.isRowID(col) {
		return t.locateChunk(chunk)
	}
	c := g.source(chunk, col)
	return location{g.pieces[c.piece], c.index, g.positions[c.piece][col], c.deleted}
}

// locateChunk returns where a chunk is stored, apart from its patches. The result has no column.
func (t *Table) locateChunk(chunk int) location {
	g := t.version
	if g == nil {
		return location{t, chunk, -1, nil}
	}
	c := g.chunks[chunk]
	return location{g.pieces[c.piece], c.index, -1, c.deleted}
}

// Has reports whether a chunk is on this node. If so, it stays readable here until Release.
func (t *Table) Has(chunk int) bool {
	if chunk < 0 || chunk >= t.Chunks() {
		return false
	}
	at := t.locateChunk(chunk)
	return at.piece.content.values.Has(at.chunk)
}

// ChunkRows returns the number of rows of a chunk.
func (t *Table) ChunkRows(chunk int) int {
	if g := t.version; g != nil {
		return g.liveRows(g.chunks[chunk])
	}
	return t.content.manifest.Rows[chunk]
}

// ChunkStats returns the statistics of one column of one chunk. If rows were deleted from it, the
// bounds are Loose.
func (t *Table) ChunkStats(chunk, col int) column.Stats {
	g := t.version
	if g == nil {
		return t.content.manifest.Stats[col][chunk]
	} else if g.isRowID(col) {
		n := t.ChunkRows(chunk)
		return rowIDStats(rowID(chunk, 0), rowID(chunk, n-1), n)
	}
	return g.stats(g.source(chunk, col), col)
}

// TimeForm returns the form of the times in a STRING column, if all its arrays have numbers of that
// form in their place, or no values. Otherwise it returns 0.
//
// Deprecated: chunks may differ in their forms. Use the Time of ChunkStats.
func (t *Table) TimeForm(col int) column.TimeForm {
	form := column.TimeForm(0)
	for chunk := range t.Chunks() {
		if s := t.ChunkStats(chunk, col); s.Nulls < s.Rows {
			if s.Time == 0 || form != 0 && form != s.Time {
				return 0
			}
			form = s.Time
		}
	}
	return form
}

// Bytes returns the size of the table on this node, in memory or in files.
func (t *Table) Bytes() int64 {
	if t.version == nil {
		return t.content.values.Size()
	}
	n := int64(0)
	for _, p := range t.version.pieces {
		n += p.Bytes()
	}
	return n
}

// Column returns the array of one column of one chunk. Arrays in a directory are checked when they
// are first read. Errors name the table, chunk, column and file.
func (t *Table) Column(ctx context.Context, chunk, col int) (*column.Array, error) {
	var a *column.Array
	err := t.check(ctx, col)
	if err == nil && (chunk < 0 || chunk >= t.Chunks()) {
		err = fmt.Errorf("there are %d chunks", t.Chunks())
	}
	if err == nil {
		a, err = t.array(ctx, chunk, col)
	}
	if err == nil {
		a, err = forReader(ctx, a)
	}
	if err != nil {
		return nil, storage.Wrap(Error{Op: "read", Table: t.name, Chunk: chunk, Column: t.columnName(col)}, err)
	}
	return a, nil
}

// array returns an array from this node or another.
func (t *Table) array(ctx context.Context, chunk, col int) (*column.Array, error) {
	if t.version != nil {
		return t.version.array(ctx, chunk, col)
	}
	a, err := t.storedArray(ctx, chunk, col)
	if err != nil {
		return nil, err
	}
	return t.withLeaves(a, col, func(col int) (*column.Array, error) { return t.storedArray(ctx, chunk, col) })
}

// storedArray is array for a piece, without the leaves of a nested array.
func (t *Table) storedArray(ctx context.Context, chunk, col int) (*column.Array, error) {
	a, err := t.content.values.Array(ctx, chunk, col)
	r := t.stored.node.remote
	if errors.Is(err, ErrCorrupt) && r != nil {
		t.content.markDamaged(r, err)
		if a, other := r.array(ctx, t.content, chunk, col); other == nil {
			return a, nil
		}
	}
	if !errors.Is(err, ErrNoValue) {
		return a, err
	}
	if r == nil {
		return nil, fmt.Errorf("%w here: the table belongs to a cluster, and other nodes have this part of it", err)
	}
	return r.array(ctx, t.content, chunk, col)
}

// Dict returns the dictionary of a column, or nil if it has none.
func (t *Table) Dict(ctx context.Context, col int) (*column.Dict, error) {
	var d *column.Dict
	err := t.check(ctx, col)
	switch {
	case err != nil:
	case t.version != nil:
		var m *mergedDict
		if m, err = t.version.dict(ctx, col); err == nil {
			d = m.dict
		}
	default:
		d, err = t.content.dict(ctx, t.stored.node.remote, col)
	}
	if err != nil {
		return nil, storage.Wrap(Error{Op: "read dictionary of", Table: t.name, Chunk: -1, Column: t.columnName(col)}, err)
	}
	return d, nil
}

// PackedDict returns the frame in which this node stores the dictionary of a column, for
// column.Dict.WithPaged. It returns nil if there is none, as for a table with segments.
func (t *Table) PackedDict(ctx context.Context, col int) []byte {
	if t.check(ctx, col) != nil || t.version != nil {
		return nil
	}
	return t.content.values.PackedDict(col)
}

func (t *Table) check(ctx context.Context, col int) error {
	if err := ctx.Err(); err != nil {
		return err
	}
	if t.released.Load() {
		return ErrClosed
	}
	if col < 0 || col >= len(t.Fields())+len(t.Leaves()) {
		return fmt.Errorf("there are %d columns", len(t.Fields()))
	}
	return nil
}

func (t *Table) columnName(col int) string {
	if fields, leaves := t.Fields(), t.Leaves(); col >= 0 && col < len(fields) {
		return fields[col].Name
	} else if col >= 0 && col < len(fields)+len(leaves) {
		return leaves[col-len(fields)].Field(fields).Name
	}
	return fmt.Sprint(col)
}

// Acquire returns the same table with a Release of its own. t must not have been released.
func (t *Table) Acquire() (*Table, error) {
	if t.version != nil && !t.released.Load() {
		return t.version.acquire(t)
	}
	if !t.released.Load() && t.stored.acquire() {
		return &Table{stored: t.stored, content: t.content.hold(), name: t.name}, nil
	}
	return nil, failTable("acquire", t.name, ErrClosed)
}

// Release says that the caller no longer needs the table. The files or memory of a table are freed
// when the table has been dropped, or its Node closed, and all who hold it have released it. A
// second Release does nothing.
func (t *Table) Release() error {
	if t.released.Swap(true) {
		return nil
	}
	if t.version != nil {
		return releaseAll(t.version.pieces)
	}
	return failTable("release", t.name, errors.Join(t.content.release(), t.stored.release()))
}

// stored is a table of a node, shared by all who hold it. It counts references, one of them for the
// catalogue. The last release closes the values.
type stored struct {
	id   string
	node *Node
	view string // see Entry
	refs atomic.Int64

	head  bool   // see newHead
	of    string // the id of the table of a piece in Node.pieces, which Node.mu guards
	birth uint64 // counts those of the node; see Node.handOver

	arrival uint64 // the count of Node.arrivals when its entry came, which Node.mu guards

	isPatch atomic.Bool // see storage.Piece

	layout  atomic.Pointer[layout] // the layout of the version that was opened last
	holders atomic.Pointer[knownHolders]

	backlog atomic.Int64                // a table's new segments that wait for compaction
	size    atomic.Pointer[segmentSize] // a segment's size; nil if it is not known yet
	runEnds atomic.Pointer[[]int]       // see copyRuns; nil unless this process has rewritten the piece

	knowsMerges atomic.Bool   // see Node.learnEarlierMerges
	compactedAt atomic.Uint64 // a head's version; see Node.historyIsDue
	sortBackoff sortBackoff   // guarded by locks.Rewriting

	mu      sync.Mutex // held while content is loaded or replaced
	content *content
}

// newStored returns a table with one reference, for the catalogue. If c is nil the content is
// loaded when it is first needed.
func newStored(id string, n *Node, c *content) *stored {
	s := &stored{id: id, node: n, content: c, birth: n.births.Add(1)}
	s.refs.Store(1)
	return s
}

// acquire adds a reference. It returns false if there is none left.
func (s *stored) acquire() bool {
	for {
		refs := s.refs.Load()
		if refs == 0 {
			return false
		}
		if s.refs.CompareAndSwap(refs, refs+1) {
			return true
		}
	}
}

func (s *stored) release() error {
	if s.refs.Add(-1) > 0 {
		return nil
	}
	s.node.retention.forget(s)
	defer s.node.abandon(s)
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.content == nil {
		return nil
	}
	return s.content.release()
}

// load returns the content and holds it. If this node has none, load reads it from other nodes.
func (s *stored) load(ctx context.Context) (*content, error) {
	c, err := s.loadLocal()
	corrupt := errors.Is(err, ErrCorrupt)
	if !corrupt && !errors.Is(err, ErrNoValue) || s.node.remote == nil {
		return c, err
	}
	here := err
	if c, err = s.node.remote.content(ctx, s.id); err != nil {
		if corrupt {
			err = here
		}
		return nil, err
	}
	if corrupt {
		c.markDamaged(s.node.remote, here)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.content == nil {
		s.content = c
	}
	return s.content.hold(), nil
}

// manifest returns the manifest if the table has been read, or nil.
func (s *stored) manifest() *storage.Manifest {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.content == nil {
		return nil
	}
	return s.content.manifest
}

// replaceValues replaces the content by one with other values. Those who hold the old content can
// go on reading it. damage is what is known to be damaged in the new values, or nil.
func (s *stored) replaceValues(v storage.Values, damage error) error {
	s.mu.Lock()
	old := s.content
	s.content = &content{manifest: old.manifest, values: v}
	s.mu.Unlock()
	s.markDamaged(damage)
	return old.release()
}

// markDamaged notes that the values on this node are damaged, unless err is nil.
func (s *stored) markDamaged(err error) {
	s.mu.Lock()
	c := s.content
	s.mu.Unlock()
	if err != nil && c != nil {
		c.markDamaged(s.node.remote, err)
	}
}

// loadLocal is stored.load without other nodes. If nothing is here the error is ErrNoValue.
func (s *stored) loadLocal() (*content, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.content == nil {
		c, err := s.node.loadContent(s.id)
		if errors.Is(err, ErrNoValue) && s.node.remote == nil {
			err = fmt.Errorf("%w: %w", ErrCorrupt, err)
		}
		if err != nil {
			return nil, err
		}
		s.content = c
	}
	return s.content.hold(), nil
}

// table returns a Table that takes over a reference of the caller. After an error the reference is
// released.
func (s *stored) table(ctx context.Context, name string) (*Table, error) {
	c, err := s.load(ctx)
	if err != nil {
		_ = s.release() // the error of loading is more useful
		return nil, err
	}
	return &Table{stored: s, content: c, name: name}, nil
}

// hold returns a Table with a new reference.
func (s *stored) hold(ctx context.Context, name string) (*Table, error) {
	if !s.acquire() {
		return nil, ErrClosed
	}
	return s.table(ctx, name)
}
