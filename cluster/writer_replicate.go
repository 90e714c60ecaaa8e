package cluster

import (
	"bytes"
	"cmp"
	"context"
	"encoding/binary"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/eau2db/eau2/cluster/internal/storage"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/system/task"
)

// replicatingSink is the sink of a table whose chunks go to several nodes. Its members are the
// nodes that live when it begins; writer_losses.go says what happens if one is lost. Each chunk
// goes to its homes. The dictionaries and the manifest go to every member, because each needs them
// to plan and to read.
//
// A Part has one too. Its streams are of kindPart and end without a commit.
type replicatingSink struct {
	node    *Node
	id      string
	kind    string // the kind of request that opens the streams
	ctx     context.Context
	cancel  context.CancelFunc
	members []Member
	placed  *placement
	local   storage.Sink
	streams map[string]*replicaStream // keyed by member id

	packs     bool // the sink compresses a chunk once for all replicas, unlike a coordinator
	tolerant  bool // see tolerateLosses
	committed bool // members may have stored the table
}

// replicaStream is the stream to a member.
type replicaStream struct {
	mu   ctxMutex
	out  Outgoing              // opened for the first block
	lost atomic.Pointer[error] // why a tolerant sink goes on without the member
}

// newReplicatingSink begins a load, which ends with ctx.
func (n *Node) newReplicatingSink(
	ctx context.Context, id string, members []Member, replicas int,
) (*replicatingSink, error) {
	local, err := n.beginIncoming(id)
	if err != nil {
		return nil, err
	}
	s := &replicatingSink{node: n, id: id, kind: kindLoad, members: members, local: local}
	s.placed = newPlacement(id, members, replicas)
	s.begin(ctx)
	return s, nil
}

// begin prepares a stream for each other member. The streams are opened when they are first needed,
// and end with ctx.
func (s *replicatingSink) begin(ctx context.Context) {
	s.ctx, s.cancel = context.WithCancel(ctx)
	s.streams = map[string]*replicaStream{}
	for _, m := range s.members {
		if m.ID != s.node.id {
			s.streams[m.ID] = &replicaStream{mu: newCtxMutex()}
		}
	}
}

// homes returns the members that should store a chunk.
func (s *replicatingSink) homes(chunk int) []Member { return s.placed.homes(chunk) }

func (s *replicatingSink) Write(chunk int, arrays []*column.Array) error {
	homes := s.homes(chunk)
	if len(homes) == 1 && homes[0].ID == s.node.id {
		return s.node.atMember(homes[0], s.local.Write(chunk, arrays))
	}
	return storage.EncodeChunk(arrays, s.packs, func(sizes []int64, frames []byte) error { return s.WriteFrames(chunk, sizes, frames) })
}

func (s *replicatingSink) WriteFrames(chunk int, sizes []int64, frames []byte) error {
	var g task.Group
	for _, m := range s.homes(chunk) {
		g.Go(func() error {
			if m.ID == s.node.id {
				return s.node.atMember(m, s.local.WriteFrames(chunk, sizes, frames))
			}
			return s.survive(m, s.send(m, chunkHead(chunk, sizes), frames))
		})
	}
	return cmp.Or(g.Wait(), s.checkHomes(chunk))
}

// A load is sent in pairs of blocks. The first block begins with its kind. In blockChunk, the
// number of the chunk follows, then the number of its arrays and their sizes. The second block has
// the arrays. In blockEnd, the sizes of the manifest and of the dictionary of each column follow, 0
// for columns without one. The second block has the manifest and the dictionaries.
const (
	blockChunk = iota
	blockEnd
)

func chunkHead(chunk int, sizes []int64) []byte {
	return appendSizes(binary.AppendUvarint([]byte{blockChunk}, uint64(chunk)), sizes)
}

func appendSizes(b []byte, sizes []int64) []byte {
	b = binary.AppendUvarint(b, uint64(len(sizes)))
	for _, n := range sizes {
		b = binary.AppendUvarint(b, uint64(n))
	}
	return b
}

// send sends blocks to a member, without blocks of others between them.
func (s *replicatingSink) send(m Member, blocks ...[]byte) error {
	st := s.streams[m.ID]
	if err := st.mu.lock(s.ctx); err != nil {
		return atNode(m.ID, err)
	}
	defer st.mu.unlock()
	if err := s.lossOf(m); err != nil {
		return err
	} else if err := s.open(st, m); err != nil {
		return err
	}
	for _, b := range blocks {
		if err := st.out.Send(b); err != nil {
			return s.node.atMember(m, err)
		}
	}
	return nil
}

// open opens the stream to a member, unless it is open. st.mu must be held.
func (s *replicatingSink) open(st *replicaStream, m Member) (err error) {
	if st.out == nil {
		st.out, err = s.node.net.Send(s.ctx, m.ID, s.kind, []byte(s.id))
	}
	return s.node.atMember(m, err)
}

// openAll opens the streams to all members.
func (s *replicatingSink) openAll(ctx context.Context) error {
	var g task.Group
	for _, m := range s.members {
		if st := s.streams[m.ID]; st != nil {
			g.Go(func() error {
				if err := st.mu.lock(ctx); err != nil {
					return err
				}
				defer st.mu.unlock()
				return s.survive(m, s.open(st, m))
			})
		}
	}
	return g.Wait()
}

// end sends the last blocks to a member, and waits until it has stored all.
func (s *replicatingSink) end(m Member, head, tail []byte) error {
	if err := s.send(m, head, tail); err != nil {
		return err
	}
	_, err := s.streams[m.ID].out.Finish()
	return s.node.atMember(m, err)
}

// atMember adds the name of a node to err.
func atMember(m Member, err error) error { return atNode(cmp.Or(m.Name, m.ID), err) }

// atNode adds the id of a node to err.
func atNode(id string, err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("node %s: %w", id, err)
}

// endBlocks returns the two blocks that end a load.
func endBlocks(m *storage.Manifest, dicts []*column.Dict) (head, tail []byte, err error) {
	frames := make([][]byte, len(dicts))
	for col, d := range dicts {
		if d == nil {
			continue
		}
		if frames[col], err = d.AppendBytes(nil); err != nil {
			return nil, nil, fmt.Errorf("dictionary of column %s: %w", m.Fields[col].Name, err)
		}
	}
	head, tail = endBlocksOf(m, frames)
	return head, tail, nil
}

// endBlocksOf is endBlocks for the frames of the dictionaries.
func endBlocksOf(m *storage.Manifest, dicts [][]byte) (head, tail []byte) {
	frames := append([][]byte{m.Encode()}, dicts...)
	sizes := make([]int64, len(frames))
	for i, frame := range frames {
		sizes[i] = int64(len(frame))
	}
	return appendSizes([]byte{blockEnd}, sizes), bytes.Join(frames, nil)
}

// packedEndBlocks is endBlocks with dictionaries that are packed once for all members. It replaces
// each of dicts by one that has its packed frame.
func packedEndBlocks(m *storage.Manifest, dicts []*column.Dict) (head, tail []byte, err error) {
	frames, err := storage.PackDicts(m, dicts, nil)
	if err != nil {
		return nil, nil, err
	}
	for col, frame := range frames {
		if frame != nil {
			dicts[col] = dicts[col].WithPaged(frame)
		}
	}
	head, tail = endBlocksOf(m, frames)
	return head, tail, nil
}

// Commit makes every member store the table, and returns the values on this node.
func (s *replicatingSink) Commit(m *storage.Manifest, dicts []*column.Dict) (storage.Values, error) {
	m.Distributed = true
	end := endBlocks
	if s.node.onDisk() {
		end, dicts = packedEndBlocks, slices.Clone(dicts)
	}
	head, tail, err := end(m, dicts)
	if err != nil {
		return nil, err
	}
	s.committed = true
	var g task.Group
	var kept storage.Values
	for _, member := range s.members {
		g.Go(func() (err error) {
			if member.ID == s.node.id {
				kept, err = s.local.Commit(m, dicts)
				return s.node.atMember(member, err)
			}
			return s.survive(member, s.end(member, head, tail))
		})
	}
	if err = g.Wait(); err == nil {
		err = s.checkStored(m)
	}
	if err != nil {
		if kept != nil {
			err = storage.WithCleanup(err, kept.Close())
		}
		return nil, err
	}
	s.stop()
	if kept == nil { // this node is not one of the members
		return newRemoteValues(s.node.remote, m), s.local.Abort()
	}
	return kept, nil
}

// finish ends the streams of a part, and waits until the members have stored its chunks.
func (s *replicatingSink) finish() error {
	var g task.Group
	for _, m := range s.members {
		st := s.streams[m.ID]
		if st == nil || st.out == nil {
			continue
		}
		g.Go(func() error { return s.end(m, appendSizes([]byte{blockEnd}, nil), nil) })
	}
	return g.Wait()
}

// Abort breaks the streams, so that the members remove what they have stored. Members that have
// committed get a request to remove the table, unless the catalogue has an entry for it.
func (s *replicatingSink) Abort() error {
	s.stop()
	if _, announced := s.node.entry(s.id); s.committed && !announced {
		s.node.forgetAt(s.members, s.id)
	}
	return s.local.Abort()
}

// forgetAt makes the other members remove a prepared table. One that misses the request does so
// after prepareTimeout.
func (n *Node) forgetAt(members []Member, id string) {
	ctx, cancel := context.WithTimeout(context.Background(), rollbackTimeout)
	defer cancel()
	var g sync.WaitGroup
	for _, m := range members {
		if m.ID != n.id {
			g.Go(func() { _, _ = n.net.Call(ctx, m.ID, kindForget, []byte(id)) })
		}
	}
	g.Wait()
}

// stop breaks the streams that are still open.
func (s *replicatingSink) stop() {
	s.cancel()
	for _, st := range s.streams {
		_ = st.mu.lock(context.Background()) // the holder ends, because the context has ended
		if st.out != nil {
			st.out.Abort()
		}
		st.mu.unlock()
	}
}

// ctxMutex is a lock that may be held while waiting for other nodes. Unlike a sync.Mutex it can be
// taken with a context. Waiting for it lets the time of a synctest bubble pass.
type ctxMutex chan struct{}

func newCtxMutex() ctxMutex { return make(ctxMutex, 1) }

// lock waits for the mutex, or until ctx ends.
func (t ctxMutex) lock(ctx context.Context) error {
	select {
	case t <- struct{}{}:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

func (t ctxMutex) unlock() { <-t }
