package cluster

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/eau2db/eau2/cluster/internal/locks"
	"github.com/eau2db/eau2/cluster/internal/storage"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/codec"
	"github.com/eau2db/eau2/internal/system/task"
)

// incoming is the sink for the part of a new table that this node will store. It exists from the
// first block until the coordinator of the load commits or aborts. Several nodes may write chunks
// into it: each calls what it writes a part.
type incoming struct {
	node *Node
	id   string
	sink storage.Sink

	end   sync.RWMutex // writers hold it for reading, close for writing
	ended bool

	mu     sync.Mutex
	parts  int   // parts that are being written
	failed error // the error of the first part that failed
}

// beginIncoming returns a sink for a new table.
func (n *Node) beginIncoming(id string) (*incoming, error) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.tables == nil {
		return nil, ErrClosed
	}
	if n.loads[id] != nil {
		return nil, fmt.Errorf("table %s is being loaded already", id)
	}
	in := &incoming{node: n, id: id, sink: n.backend.NewTable(id, false)}
	n.loads[id] = in
	close(n.loading)
	n.loading = make(chan struct{})
	return in, nil
}

// joinIncoming returns the sink of a table that another node loads, to write chunks into it. The
// first block of that node may arrive later, so part waits for it. The caller must call leave.
func (n *Node) joinIncoming(ctx context.Context, id string) (*incoming, error) {
	late := time.NewTimer(prepareTimeout)
	defer late.Stop()
	for {
		n.mu.RLock()
		in, changed := n.loads[id], n.loading
		n.mu.RUnlock()
		if in != nil {
			in.mu.Lock()
			defer in.mu.Unlock()
			in.parts++
			return in, nil
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return nil, context.Cause(ctx)
		case <-late.C:
			return nil, fmt.Errorf("%w: nobody loads table %s", ErrNoTable, id)
		}
	}
}

// leave ends a part. If err is not nil the table cannot be committed.
func (in *incoming) leave(err error) {
	in.mu.Lock()
	defer in.mu.Unlock()
	in.parts--
	if in.failed == nil {
		in.failed = err
	}
}

var errLoadEnded = errors.New("the load has ended")

// hold keeps the sink from closing until release is called.
func (in *incoming) hold() (release func(), err error) {
	in.end.RLock()
	if in.ended {
		in.end.RUnlock()
		return nil, errLoadEnded
	}
	return in.end.RUnlock, nil
}

func (in *incoming) Write(chunk int, arrays []*column.Array) error {
	release, err := in.hold()
	if err != nil {
		return err
	}
	defer release()
	return in.sink.Write(chunk, arrays)
}

func (in *incoming) WriteFrames(chunk int, sizes []int64, frames []byte) error {
	release, err := in.hold()
	if err != nil {
		return err
	}
	defer release()
	return in.sink.WriteFrames(chunk, sizes, frames)
}

// close waits for the writers, and refuses others.
func (in *incoming) close() {
	in.end.Lock()
	defer in.end.Unlock()
	if in.ended {
		return
	}
	in.ended = true
	in.node.mu.Lock()
	defer in.node.mu.Unlock()
	delete(in.node.loads, in.id)
}

func (in *incoming) Commit(m *storage.Manifest, dicts []*column.Dict) (storage.Values, error) {
	in.close()
	in.mu.Lock()
	err := in.failed
	if err == nil && in.parts > 0 {
		err = fmt.Errorf("%d nodes have not finished their parts of the table", in.parts)
	}
	in.mu.Unlock()
	if err != nil {
		return nil, err
	}
	return in.sink.Commit(m, dicts)
}

func (in *incoming) Abort() error {
	in.close()
	return in.sink.Abort()
}

// receive stores the part of a table that this node will store. If the stream breaks, it removes
// everything.
func (n *Node) receive(ctx context.Context, id string, next func() ([]byte, error)) (err error) {
	if !storage.IsTableID(id) {
		return fmt.Errorf("%w: the id %q of a table", ErrGarbled, id)
	}
	release, err := n.lockHere(ctx, locks.Storing.Shared(id))
	if err != nil {
		return err
	}
	defer release()
	if n.isLive(id) { // the coordinator has given up on this node
		return errLoadEnded
	}
	s, err := n.beginIncoming(id)
	if err != nil {
		return err
	}
	defer func() {
		if err != nil {
			err = storage.WithCleanup(err, s.Abort())
		}
	}()
	sizes, body, err := receiveChunks(s, next)
	if err != nil {
		return err
	}
	if err := n.prepareIncoming(id, s, sizes, body); err != nil {
		return err
	}
	if ctx.Err() != nil { // the load was given up, and kindForget may have come too early
		return storage.WithCleanup(ctx.Err(), n.forgetPrepared(id))
	}
	return nil
}

// receiveChunks writes the chunks of a load to s. It returns the last two blocks, which end the
// load.
func receiveChunks(s storage.Sink, next func() ([]byte, error)) (sizes []int64, body []byte, err error) {
	for {
		head, err := next()
		if err != nil {
			return nil, nil, fmt.Errorf("the load has ended early: %w", err)
		}
		if len(head) == 0 || head[0] > blockEnd {
			return nil, nil, ErrGarbled
		}
		kind, chunk := head[0], 0
		r := codec.Reader{B: append([]byte{}, head[1:]...)}
		if kind == blockChunk {
			chunk = r.Count(storage.MaxChunks)
		}
		sizes := readSizes(&r)
		if r.End() != nil {
			return nil, nil, ErrGarbled
		}
		body, err := next()
		if err != nil {
			return nil, nil, fmt.Errorf("the load has ended early: %w", err)
		}
		if kind == blockEnd {
			return sizes, body, nil
		}
		if err = checkFrames(sizes, body); err == nil {
			err = s.WriteFrames(chunk, sizes, body)
		}
		if err != nil {
			return nil, nil, storage.Wrap(Error{Op: "keep", Chunk: chunk}, err)
		}
	}
}

// readSizes reads sizes that appendSizes wrote.
func readSizes(r *codec.Reader) []int64 {
	sizes := make([]int64, r.Count(len(r.B)))
	for i := range sizes {
		sizes[i] = r.Size()
	}
	return sizes
}

// checkFrames checks the arrays of a chunk, and the padding between them.
func checkFrames(sizes []int64, b []byte) error {
	for _, size := range sizes {
		if size > int64(len(b)) || storage.Aligned(size) > int64(len(b)) {
			return ErrGarbled
		}
		if _, err := column.ReadFrame(b[:size], column.KindArray); err != nil {
			return err
		}
		for _, c := range b[size:storage.Aligned(size)] {
			if c != 0 {
				return ErrGarbled
			}
		}
		b = b[storage.Aligned(size):]
	}
	if len(b) > 0 {
		return ErrGarbled
	}
	return nil
}

// prepareIncoming ends a load. body has the manifest and then the dictionaries, with the given
// sizes.
func (n *Node) prepareIncoming(id string, s storage.Sink, sizes []int64, body []byte) error {
	cut := func() ([]byte, error) {
		if len(sizes) == 0 || sizes[0] > int64(len(body)) {
			return nil, ErrGarbled
		}
		b := body[:sizes[0]:sizes[0]]
		sizes, body = sizes[1:], body[sizes[0]:]
		return b, nil
	}
	b, err := cut()
	if err != nil {
		return err
	}
	m, err := storage.ReadManifest(b)
	if err != nil {
		return err
	}
	if m.ID != id || !m.Distributed || len(sizes) != len(m.Fields) {
		return ErrGarbled
	}
	dicts := make([]*column.Dict, len(m.Fields))
	for col, has := range m.HasDict {
		if b, err = cut(); err != nil {
			return err
		}
		if has != (len(b) > 0) {
			return ErrGarbled
		}
		if !has {
			continue
		}
		if dicts[col], err = column.ReadDict(append([]byte{}, b...)); err != nil {
			return err
		}
		if column.IsPacked(b) && n.onDisk() {
			dicts[col] = dicts[col].WithPaged(b)
		}
	}
	v, err := s.Commit(m, dicts)
	if err != nil {
		return err
	}
	st := newStored(id, n, &content{manifest: m, values: v})
	if err := n.prepare(st, prepareTimeout); err != nil {
		return errors.Join(err, st.release())
	}
	return nil
}

// prepareTimeout is how long a table that is stored waits for its entry in the catalogue before
// this node asks the coordinator of its load.
const prepareTimeout = time.Minute

// prepared is a table that is stored durably but is not in the catalogue: not yet, or no longer
// (see sweep).
type prepared struct {
	node    *Node
	timer   *time.Timer
	awaited bool          // the table's entry may still come
	orphan  bool          // the table was found when the node was opened
	ttl     time.Duration // how long it is retained

	mu     sync.Mutex
	stored *stored // nil after take
}

// prepare retains a table until its entry comes, or removes it after some time.
func (n *Node) prepare(s *stored, ttl time.Duration) error {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.tables == nil {
		return ErrClosed
	}
	if n.pieces[s.id] != nil { // the coordinator has given up on this node
		return errLoadEnded
	}
	n.retain(s, ttl, true)
	return nil
}

// retain is prepare for a caller that holds n.mu. If awaited is not set, no entry will come.
func (n *Node) retain(s *stored, ttl time.Duration, awaited bool) {
	p := &prepared{node: n, stored: s, awaited: awaited, ttl: ttl}
	p.timer = time.AfterFunc(ttl, func() { _ = task.Run(p.expire) })
	n.prepared[s.id] = p
	if !awaited {
		n.retire(s)
	}
}

// retainOrphans retains the tables that this node had stored when it ended, and whose entries had
// not come. Other nodes may have them.
func (n *Node) retainOrphans() {
	n.mu.Lock()
	defer n.mu.Unlock()
	for _, id := range n.backend.Orphans() {
		if c, err := n.loadContent(id); err == nil { // else installEntries tries again
			n.retain(newStored(id, n, c), prepareTimeout, true)
			n.prepared[id].orphan = true
		}
	}
}

// expire removes the table, unless its entry may still come, or a member says that it reads it.
func (p *prepared) expire() error {
	s := p.acquire()
	if s == nil {
		return nil
	}
	needed := p.awaited && p.node.mayStillCommit(s)
	if err := s.release(); err != nil {
		return err
	}
	if !p.awaited {
		used, _ := p.node.askInUse([]string{s.id}) // a member that does not answer has had its time
		needed = used[0]
	}
	if !needed {
		return p.discard() // the next Open makes up for an error
	}
	p.node.mu.RLock()
	defer p.node.mu.RUnlock()
	p.timer.Reset(p.ttl)
	return nil
}

// evictRetained removes a table that is only retained for queries of other nodes. It returns false
// if there is none.
func (n *Node) evictRetained() bool {
	n.mu.RLock()
	var gone *prepared
	for _, p := range n.prepared {
		if !p.awaited && (gone == nil || p.ttl < gone.ttl) {
			gone = p
		}
	}
	n.mu.RUnlock()
	return gone != nil && gone.discard() == nil
}

// evictIfFull returns err. If it says that the disk is full, evictIfFull removes the tables that
// are only retained for queries of other nodes, so that the next attempt succeeds.
func (n *Node) evictIfFull(err error) error {
	for IsDiskError(err) && n.evictRetained() {
	}
	return err
}

// forgetPrepared removes the values of a table whose load has failed.
func (n *Node) forgetPrepared(id string) error {
	n.mu.RLock()
	p := n.prepared[id]
	n.mu.RUnlock()
	if p == nil {
		return nil
	}
	return p.discard()
}

// acquire returns the table with a new reference, or nil after take.
func (p *prepared) acquire() *stored {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.stored == nil || !p.stored.acquire() {
		return nil
	}
	return p.stored
}

// take returns the table and gives up its ownership. A second call returns nil.
func (p *prepared) take() *stored {
	p.timer.Stop()
	p.mu.Lock()
	defer p.mu.Unlock()
	s := p.stored
	p.stored = nil
	return s
}

// close ends the use of the table. Its values stay if its entry may still come.
func (p *prepared) close() error { return p.end(!p.awaited) }

// end ends the use of the table, and removes its values if remove is set.
func (p *prepared) end(remove bool) error {
	s := p.take()
	if s == nil {
		return nil
	}
	err := s.release()
	if remove {
		p.node.backend.RemoveValues(s.id)
	}
	return err
}

// discard removes the table, unless its entry has come.
func (p *prepared) discard() error {
	p.mu.Lock()
	s := p.stored
	p.mu.Unlock()
	if s == nil {
		return nil
	}
	p.node.mu.Lock()
	if p.node.prepared[s.id] == p {
		delete(p.node.prepared, s.id)
	}
	p.node.mu.Unlock()
	return p.end(true)
}
