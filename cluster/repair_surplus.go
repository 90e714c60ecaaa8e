package cluster

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"

	"github.com/eau2db/eau2/cluster/internal/storage"
)

// withdrawals are the chunks that this node is about to remove, if the homes of the chunks confirm
// that they have them. Other nodes must not rely on these replicas, from before this node asks
// until it decides to keep the chunk. The package documentation says why no chunk is lost.
type withdrawals struct {
	mu     sync.Mutex
	chunks map[string]map[int]bool // keyed by table and number
}

// add withdraws a chunk, and returns false if it was withdrawn already.
func (w *withdrawals) add(id string, chunk int) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.chunks == nil {
		w.chunks = map[string]map[int]bool{}
	}
	if w.chunks[id] == nil {
		w.chunks[id] = map[int]bool{}
	}
	old := w.chunks[id][chunk]
	w.chunks[id][chunk] = true
	return !old
}

func (w *withdrawals) end(id string, chunk int) {
	w.mu.Lock()
	defer w.mu.Unlock()
	delete(w.chunks[id], chunk)
	if len(w.chunks[id]) == 0 {
		delete(w.chunks, id)
	}
}

// of returns the withdrawn chunks of a table.
func (w *withdrawals) of(id string) map[int]bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return maps.Clone(w.chunks[id])
}

var errUnconfirmed = errors.New("surplus chunks stay for now, because not all of their homes have them yet")

// remove removes the surplus chunks of a table that all their homes have.
func (r *repairer) remove(ctx context.Context, t *tableRepair) error {
	n, m := r.node, t.content.manifest
	// Others were withdrawn before. They may be gone already, if their removal failed half way.
	added := map[int]bool{}
	for _, i := range t.surplus {
		added[i] = n.withdrawn.add(m.ID, m.Chunks[i])
	}
	confirmed := r.confirmed(ctx, t)
	removed := map[int]bool{}
	for _, i := range t.surplus {
		if confirmed[i] {
			removed[m.Chunks[i]] = true
		} else if added[i] {
			n.withdrawn.end(m.ID, m.Chunks[i])
		}
	}
	if len(removed) > 0 {
		if err := r.shrink(t, removed); err != nil {
			return err
		}
	}
	if len(removed) < len(t.surplus) {
		return fmt.Errorf("%w: %d of %d", errUnconfirmed, len(t.surplus)-len(removed), len(t.surplus))
	}
	return nil
}

func (r *repairer) shrink(t *tableRepair, removed map[int]bool) error {
	n, id := r.node, t.ID()
	s := t.stored
	c, err := s.loadLocal() // again, because chunks may have been copied
	if err != nil {
		return err
	}
	v, failed := n.backend.RemoveChunks(id, c.values, removed)
	damage := c.damageOf()
	if errors.Is(failed, ErrCorrupt) {
		damage = failed
	}
	if err := c.release(); err != nil {
		return storage.WithCleanup(failed, err)
	}
	if failed != nil { // some of the chunks may be gone
		now, err := n.loadContent(id)
		if err != nil {
			return storage.WithCleanup(failed, err) // the chunks stay withdrawn
		}
		v = now.values
	}
	err = storage.WithCleanup(failed, s.replaceValues(v, damage))
	for chunk := range removed {
		n.withdrawn.end(id, chunk)
	}
	r.updateProgress(func(p *Repair) { p.Removed += int64(len(removed)) })
	return err
}

// confirmed asks the homes of the surplus chunks, and returns the chunks that all their homes have.
// Of a patch for all nodes, the usual replicas are enough: the others may know its bases.
func (r *repairer) confirmed(ctx context.Context, t *tableRepair) map[int]bool {
	kept, _ := r.node.askDurableChunks(ctx, t.ID(), r.members)
	confirmed := map[int]bool{}
	for _, i := range t.surplus {
		homes := t.placed.homes(t.content.manifest.Chunks[i])
		needed := min(len(homes), t.replicas)
		holders := slices.DeleteFunc(homes, func(h Member) bool { return !kept[h.ID].has(i) })
		confirmed[i] = needed > 0 && len(holders) >= needed
	}
	return confirmed
}
