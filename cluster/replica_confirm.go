package cluster

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"syscall"

	"github.com/eau2db/eau2/cluster/internal/storage"
	"github.com/eau2db/eau2/internal/system/task"
)

// chunkBits has a bit for each chunk of a table. Missing bits are 0.
type chunkBits []byte

func (b chunkBits) has(i int) bool { return i/8 < len(b) && b[i/8]>>(i%8)&1 == 1 }

// hasAll reports whether the first n bits are 1.
func (b chunkBits) hasAll(n int) bool {
	for i := range n {
		if !b.has(i) {
			return false
		}
	}
	return true
}

// union returns the bits that b or other has. It may change b.
func (b chunkBits) union(other chunkBits) chunkBits {
	b = append(b, make(chunkBits, max(0, len(other)-len(b)))...)
	for i, bits := range other {
		b[i] |= bits
	}
	return b
}

// bitsOf returns a bit for each chunk of c: 1 if it is here.
func bitsOf(c *content) chunkBits {
	bits := make(chunkBits, (len(c.manifest.Chunks)+7)/8)
	for i := range c.manifest.Chunks {
		if c.values.Has(i) {
			bits[i/8] |= 1 << (i % 8)
		}
	}
	return bits
}

// durableChunks returns a bit for each chunk of a table: 1 if others can rely on the replica of
// this node. It must be stored durably, with the entry of the table, and not be withdrawn or known
// to be damaged. For a table without chunks it returns an error unless others can rely on its
// manifest.
func (n *Node) durableChunks(id string) (chunkBits, error) {
	leaving := n.withdrawn.of(id) // read before the chunks: see the package documentation
	n.mu.RLock()
	s, owed := n.piece(nil, id), n.dirty[id]
	if s != nil && !s.acquire() {
		s = nil
	}
	n.mu.RUnlock()
	if s == nil {
		return nil, ErrNoTable
	}
	defer s.release()
	if owed {
		return nil, fmt.Errorf("the entry of the table is not on disk: %w", syscall.ENOSPC)
	}
	c, err := s.loadLocal()
	if err != nil {
		return nil, err
	}
	bits, unfit := bitsOf(c), c.damageOf()
	if _, nothing := c.values.(*remoteValues); nothing {
		unfit = ErrNoValue
	}
	if unfit != nil && len(bits) == 0 {
		return nil, storage.WithCleanup(unfit, c.release())
	}
	if unfit != nil {
		clear(bits)
	}
	for i, chunk := range c.manifest.Chunks {
		if leaving[chunk] {
			bits[i/8] &^= 1 << (i % 8)
		}
	}
	return bits, c.release()
}

// askDurableChunks asks members for their durableChunks of a table, and returns them by their ids.
// Those that do not have the table, or do not answer, are left out, and one of them is in the
// error.
func (n *Node) askDurableChunks(ctx context.Context, id string, members []Member) (map[string]chunkBits, error) {
	kept := map[string]chunkBits{}
	var mu sync.Mutex
	var g task.Group
	for _, m := range members {
		g.Go(func() error {
			bits, err := n.call(ctx, m, kindKeep, []byte(id))
			if err == nil {
				mu.Lock()
				defer mu.Unlock()
				kept[m.ID] = bits
			}
			return n.atMember(m, err)
		})
	}
	return kept, g.Wait()
}

// A new table is safe when as many nodes as it should have replicas can lose nothing of it in a
// crash: they have stored the entry, the dictionaries, and each chunk. A node that was cut off,
// killed or very slow while a table was loaded may have removed its part before the entry came. So
// the coordinator of a load asks the others before it acknowledges it.

// replicaCount is what the members have confirmed of a table.
type replicaCount struct {
	copies  int                  // the number of members on which every chunk is safe
	holders map[string]chunkBits // see askDurableChunks
}

// durableReplicas asks members what is safe of a table. The error says why one does not answer.
func (n *Node) durableReplicas(ctx context.Context, s *stored, members []Member) (replicaCount, error) {
	kept, err := n.askDurableChunks(ctx, s.id, members)
	if s.manifest() == nil { // a small segment that could not be stored
		return replicaCount{holders: kept}, err
	}
	nodes := len(kept)
	for c := range s.manifest().Chunks {
		safe := 0
		for _, b := range kept {
			if b.has(c) {
				safe++
			}
		}
		nodes = min(nodes, safe)
	}
	if errors.Is(err, ErrNoTable) {
		err = nil
	}
	return replicaCount{nodes, kept}, err
}

// confirm returns an error that wraps ErrUnavailable if the new table s is safe on fewer than
// copies nodes, and on how many it is.
func (n *Node) confirm(ctx context.Context, s *stored, copies int) (nodes replicaCount, err error) {
	nodes, err = n.durableReplicas(ctx, s, staying(n.Members()))
	switch {
	case nodes.copies >= copies:
		return nodes, nil
	case err != nil:
		return nodes, fmt.Errorf("%w: %w", ErrUnavailable, err)
	}
	return nodes, fmt.Errorf("%w: a node was lost or cut off before it had stored its part", ErrUnavailable)
}

// liveReplicas returns on how many members all chunks of s are safe, even if ctx has ended.
func (n *Node) liveReplicas(ctx context.Context, s *stored) replicaCount {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), rollbackTimeout)
	defer cancel()
	nodes, _ := n.durableReplicas(ctx, s, staying(n.Members())) // one that does not answer does not count
	return nodes
}

// mayStillCommit reports whether the entry or the record of a prepared table may still come. Only
// the coordinator of its load can say that it will not. While that node does not answer, and is not
// permanently lost, the table is retained. Otherwise a fence decides what it has proposed.
func (n *Node) mayStillCommit(s *stored) bool {
	m := s.manifest()
	if n.net == nil || m == nil {
		return false
	}
	ctx, cancel := context.WithTimeout(context.Background(), rollbackTimeout)
	defer cancel()
	answer, err := n.call(ctx, Member{ID: m.Home}, kindAwait, []byte(s.id))
	if len(answer) > 0 || err != nil && !n.permanentlyLost(m.Home) {
		return true
	} else if err == nil || n.backend.Replica() == nil {
		return false
	}
	g, err := n.logGroup()
	return err != nil || g.Fence(ctx, m.Home) != nil
}

// permanentlyLost reports whether a node has left permanently, or has been away for lostTime.
func (n *Node) permanentlyLost(id string) bool {
	if n.isMember(id) {
		return false
	}
	return !slices.ContainsFunc(n.Lost(), func(l Lost) bool { return l.ID == id })
}

// commitStatus returns a byte if this node loads a piece, has it, or cannot know yet whether its
// record has been committed. Otherwise it returns nothing.
func (n *Node) commitStatus(ctx context.Context, id string) []byte {
	n.mu.RLock()
	needed := n.piece(nil, id) != nil || n.coordinating[id] || n.pending.get(id).stored != nil
	n.mu.RUnlock()
	if !needed && id != "" && n.backend.Replica() != nil {
		g, err := n.logGroup()
		needed = err != nil || g.Settle(ctx) != nil || n.isLive(id)
	}
	if needed {
		return []byte{1}
	}
	return nil
}

// noteLoad notes whether this node loads a table.
func (n *Node) noteLoad(id string, runs bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if runs {
		n.coordinating[id] = true
	} else {
		delete(n.coordinating, id)
	}
}
