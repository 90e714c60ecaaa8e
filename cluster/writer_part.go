package cluster

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"github.com/eau2db/eau2/cluster/internal/storage"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/types/shapes"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// sharedLoad is what other nodes must know to write chunks of a table.
type sharedLoad struct {
	ID, Name string   // the table's id and name
	Members  []Member // over which the chunks are spread
	Replicas int
	Bases    storage.Bases `json:",omitempty"`

	// For Part.Buffer: see the fields of Writer.
	Appends, First bool
	Given          []bool
	DeclaredNames  [][]byte `json:",omitempty"`
	Leaves         []shapes.Leaf
}

// ID returns the id of the table.
func (w *Writer) ID() string { return w.id }

// Members returns the nodes over which the table is spread, in order of ids. If one of them is lost
// before Commit, the load may fail.
func (w *Writer) Members() []Member {
	switch s := w.sink.(type) {
	case *replicatingSink:
		return slices.Clone(s.members)
	case *pieceSink:
		return slices.Clone(s.writers())
	}
	return []Member{w.node.Self()}
}

// Share lets other members write chunks of the table. Pass the result to their Node.Part.
func (w *Writer) Share(ctx context.Context) ([]byte, error) {
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	s, err := w.spread(ctx)
	if err != nil {
		return nil, failTable("share the load of", w.name, err)
	}
	w.hasParts = true
	sh := sharedLoad{
		ID: w.id, Name: w.name, Members: s.members, Replicas: s.placed.copies, Bases: w.bases,
		Appends: w.fields != nil, First: w.first, Leaves: w.tableLeaves,
	}
	for _, d := range w.tableDeclared {
		sh.Given = append(sh.Given, d.Given)
		sh.DeclaredNames = append(sh.DeclaredNames, []byte(d.Name))
	}
	return json.Marshal(sh)
}

// spread makes all Members expect the table, and returns the sink that writes to them.
func (w *Writer) spread(ctx context.Context) (*replicatingSink, error) {
	defer w.cancelWith(ctx)()
	sink := w.sink
	if piece, ok := sink.(*pieceSink); ok {
		if err := piece.beginLarge(); err != nil {
			return nil, err
		}
		sink = piece.sink
	}
	s, ok := sink.(*replicatingSink)
	if !ok {
		return nil, errors.New("there is no other node")
	}
	return s, cmp.Or(s.openAll(ctx), s.firstLoss())
}

// PartError adds the name of a member to the error of its part, which may be nil. If some node
// could not be reached, the next table asks all members first. A full disk may be that of any
// replica, so nobody is suspected for it.
func (w *Writer) PartError(m Member, err error) error {
	if IsDiskError(err) {
		return atMember(m, err)
	}
	return w.node.atMember(m, err)
}

// Add adds the chunks of a part to the table. part is the result of Part.Finish.
func (w *Writer) Add(part []byte) error {
	w.end.RLock()
	defer w.end.RUnlock()
	if w.done {
		return failTable("load", w.name, ErrClosed)
	}
	m, err := storage.ReadManifest(part)
	if err == nil && m.ID != w.id {
		err = fmt.Errorf("%w: the part is of table %s", ErrGarbled, m.ID)
	}
	if err != nil {
		return failTable("load", w.name, err)
	}
	for i, seq := range m.Chunks {
		if err := w.register(seq, m.ChunkInfo(i)); err != nil {
			return w.fail(seq, err)
		}
	}
	return nil
}

// Part writes chunks of a table whose load another node coordinates. That node calls Writer.Share
// first, and Writer.Add for each part at the end. Write may be called by several goroutines. Finish
// or Abort must be called.
type Part struct {
	w     *Writer
	s     *replicatingSink
	local *incoming
	share *sharedLoad // a pointer keeps Part comparable
}

// Part begins a part of a table. share is the result of Writer.Share. The part ends with ctx.
func (n *Node) Part(ctx context.Context, share []byte) (*Part, error) {
	var sh sharedLoad
	if err := json.Unmarshal(share, &sh); err != nil {
		return nil, fmt.Errorf("%w: the description of a shared load: %w", ErrGarbled, err)
	}
	if !storage.IsTableID(sh.ID) || len(sh.Members) == 0 || slices.ContainsFunc(sh.Leaves, func(l shapes.Leaf) bool { return l.Col < 0 || l.Path == "" }) {
		return nil, fmt.Errorf("%w: the description of a shared load", ErrGarbled)
	}
	if !sh.Bases.IsValid() {
		return nil, fmt.Errorf("%w: the bases of shared patches", ErrGarbled)
	}
	if n.net == nil {
		return nil, fmt.Errorf("%w: no other node", ErrUnavailable)
	}
	local, err := n.joinIncoming(ctx, sh.ID)
	if err != nil {
		return nil, failTable("load a part of", sh.Name, err)
	}
	s := &replicatingSink{node: n, id: sh.ID, kind: kindPart, members: sh.Members, local: local}
	s.placed = new(placements).ofPiece(sh.ID, sh.Bases, sh.Members, sh.Replicas)
	s.packs = n.onDisk()
	s.begin(ctx)
	return &Part{w: &Writer{node: n, name: sh.Name, id: sh.ID, sink: s, leaves: &leafWriter{},
		chunks: map[int]*storage.ChunkInfo{}}, s: s, local: local, share: &sh}, nil
}

// Buffer returns a Writer that knows what the coordinator's knows of the table, given its columns,
// and makes its leaves. It passes the chunks to add. It cannot commit, and must be aborted.
func (p *Part) Buffer(fields []column.Field, kinds sqltype.Kinds, add func(seq int, arrays []*column.Array) error) *Writer {
	w := &Writer{node: p.w.node, name: p.w.name, sink: bufferSink{add: add}, leaves: &leafWriter{}, chunks: map[int]*storage.ChunkInfo{}}
	w.declared = (sqltype.Schema{Columns: fields, Kinds: kinds}).Declarations()
	if p.share.Appends {
		w.fields, w.kinds, w.first, w.tableLeaves = fields, kinds, p.share.First, p.share.Leaves
	}
	for col, given := range p.share.Given {
		d := sqltype.Declaration{Given: given}
		if col < len(p.share.DeclaredNames) {
			d.Name = string(p.share.DeclaredNames[col])
		}
		w.tableDeclared = append(w.tableDeclared, d)
	}
	return w
}

type bufferSink struct {
	storage.Sink // nil
	add          func(int, []*column.Array) error
}

func (s bufferSink) Write(seq int, arrays []*column.Array) error { return s.add(seq, arrays) }
func (s bufferSink) Abort() error                                { return nil }

// Write is like Writer.Write. Each chunk number may be used in one part only.
func (p *Part) Write(ctx context.Context, seq int, arrays []*column.Array) error {
	return p.w.write(ctx, seq, func() []*column.Array { return arrays })
}

// Finish waits until all chunks are stored, and returns the argument for Writer.Add. fields are the
// columns.
func (p *Part) Finish(ctx context.Context, fields []column.Field) ([]byte, error) {
	w := p.w
	w.end.Lock()
	defer w.end.Unlock()
	if w.done {
		return nil, failTable("load a part of", w.name, ErrClosed)
	}
	w.done = true
	err := w.err
	if err == nil {
		err = ctx.Err()
	}
	var m *storage.Manifest
	if err == nil {
		m, err = storage.NewPartialManifest(w.id, w.node.id, w.name, fields, w.chunks)
	}
	if err == nil {
		err = p.s.finish()
	}
	p.end(err)
	if err != nil {
		return nil, failTable("load a part of", w.name, err)
	}
	return m.Encode(), nil
}

// Abort makes the whole load fail. After Finish it does nothing.
func (p *Part) Abort() {
	p.w.end.Lock()
	defer p.w.end.Unlock()
	if p.w.done {
		return
	}
	p.w.done = true
	p.end(errPartAborted)
}

var errPartAborted = fmt.Errorf("a node has given up its part of the load")

// end closes the streams and ends the part on this node.
func (p *Part) end(err error) {
	p.s.stop()
	p.local.leave(err)
}

// receivePart stores chunks that a part on another node sends.
func (n *Node) receivePart(ctx context.Context, id string, next func() ([]byte, error)) (err error) {
	in, err := n.joinIncoming(ctx, id)
	if err != nil {
		return err
	}
	defer func() { in.leave(err) }()
	sizes, body, err := receiveChunks(in, next)
	if err == nil && (len(sizes) > 0 || len(body) > 0) {
		err = ErrGarbled
	}
	return err
}
