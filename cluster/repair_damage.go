package cluster

import (
	"context"
	"errors"
	"fmt"
	"sync"

	"github.com/eau2db/eau2/column"
)

// A node of a cluster whose replica of a table is damaged reads what it cannot read here from other
// nodes. As soon as they have all chunks, the node quarantines its own files of the table and
// copies the table again.

// damageState is what a node knows about the damage of a table.
type damageState struct {
	mu     sync.Mutex
	err    error         // the first error
	others *remoteValues // stands in for dictionaries that are damaged here
}

// markDamaged notes that c is damaged, and wakes the repairer.
func (c *content) markDamaged(r *remote, err error) *remoteValues {
	c.damage.mu.Lock()
	defer c.damage.mu.Unlock()
	if c.damage.err == nil {
		c.damage.err, c.damage.others = err, newRemoteValues(r, c.manifest)
		r.node.repairer().recheck()
	}
	return c.damage.others
}

// damageOf returns the first error of damage that was found in c, or nil.
func (c *content) damageOf() error {
	c.damage.mu.Lock()
	defer c.damage.mu.Unlock()
	return c.damage.err
}

// dict returns a dictionary from this node, or from others if it is damaged here.
func (c *content) dict(ctx context.Context, r *remote, col int) (*column.Dict, error) {
	d, err := c.values.Dict(ctx, col)
	if r == nil || !errors.Is(err, ErrCorrupt) {
		return d, err
	}
	return c.markDamaged(r, err).Dict(ctx, col)
}

// recheck makes the repairer look at all tables again.
func (r *repairer) recheck() {
	if r != nil {
		r.damage.Store(true)
		r.notify()
	}
}

// restore quarantines the damaged files of a table, and copies its chunks from other nodes. If
// these do not have all chunks, it changes nothing.
func (r *repairer) restore(ctx context.Context, t *tableRepair) error {
	kept, _ := r.node.askDurableChunks(ctx, t.ID(), r.node.Members())
	if len(kept) == 0 {
		return fmt.Errorf("no other node keeps the table: %w", t.damage)
	}
	for i := range t.content.manifest.Chunks {
		some := false
		for _, b := range kept {
			some = some || b.has(i)
		}
		if !some {
			return fmt.Errorf("no other node keeps chunk %d: %w", i, t.damage)
		}
	}
	if !r.node.isLive(t.ID()) {
		return ErrNoTable
	}
	if e, known := r.node.entry(t.ID()); known && r.node.logged(e.ID) == nil {
		if err := r.node.backend.PutEntry(e); err != nil { // the entry may be in one of the files
			return err
		}
	}
	if err := r.node.backend.Quarantine(t.ID()); err != nil {
		return err
	}
	if err := t.stored.replaceValues(newRemoteValues(r.node.remote, t.content.manifest), nil); err != nil {
		return err
	}
	fresh, err := r.node.TableOf(ctx, t.ID())
	if err != nil {
		return err
	}
	defer fresh.Release()
	lacks, _ := r.node.misplaced(fresh, t.placed)
	r.updateProgress(func(p *Repair) { p.Renewed++ })
	return r.copy(ctx, fresh, lacks)
}
