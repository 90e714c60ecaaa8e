package gossip

import (
	"cmp"
	"fmt"
	"iter"
	"maps"
	"slices"
	"sync"

	"github.com/zeebo/xxh3"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/cluster/internal/storage"
	"github.com/eau2db/eau2/internal/sorting"
)

// buckets is the number of parts of a digest.
const buckets = 256

// digest represents a set of entries. It has a hash for each bucket of entries. Where two digests
// differ, the sets differ.
type digest [buckets]uint64

func compareIDs(a, b cluster.Entry) int { return cmp.Compare(a.ID, b.ID) }

func bucketOf(id string) int { return int(xxh3.HashString(id) % buckets) }

// catalogue is the set of entries. An entry is only ever replaced by the result of Merge. Entries
// that are obsolete are removed, and not accepted again: see cluster.Entries.
type catalogue struct {
	changing chanMutex            // held from looking for changes until they are made, also while store runs
	keeps    func(id string) bool // see Options
	pruned   int                  // live entries after the last prune

	mu      sync.Mutex
	entries cluster.Entries
	buckets [buckets]map[string]uint64 // hashes of the entries, by id
	digest  digest                     // the sums of these hashes
}

// chanMutex is a mutex whose holder may wait for other nodes. Waiting for a sync.Mutex would stop
// the clock of a simulation.
type chanMutex chan struct{}

func (m chanMutex) lock()   { m <- struct{}{} }
func (m chanMutex) unlock() { <-m }

func newCatalogue(entries []cluster.Entry) (*catalogue, error) {
	c := &catalogue{changing: make(chanMutex, 1)}
	if err := c.apply(entries, nil); err != nil {
		return nil, err
	}
	return c, nil
}

// apply merges entries. It calls store with the entries that change, in their new form. If store
// fails nothing changes. apply may be called concurrently.
func (c *catalogue) apply(entries []cluster.Entry, store func([]cluster.Entry) error) error {
	for _, e := range entries {
		if err := e.Check(); err != nil {
			return fmt.Errorf("catalogue entry %.64q: %w", e.ID, err)
		}
	}
	c.changing.lock()
	defer c.changing.unlock()
	changed := c.changes(entries)
	if len(changed) == 0 {
		return nil
	}
	if store != nil {
		if err := store(changed); err != nil {
			return fmt.Errorf("store %d catalogue entries: %w", len(changed), err)
		}
	}
	c.put(changed)
	if len(storage.LiveEntries(&c.entries)) > c.pruned+max(pruneEvery, c.pruned/8) {
		c.prune()
	}
	return nil
}

// pruneEvery is the number of new entries after which a small catalogue is pruned.
const pruneEvery = 16

// prune removes the entries that the node no longer keeps. c.changing must be held.
func (c *catalogue) prune() {
	if c.keeps == nil {
		return
	}
	for id := range storage.LiveEntries(&c.entries) {
		if !c.keeps(id) {
			c.mu.Lock()
			c.remove(id)
			c.mu.Unlock()
		}
	}
	c.pruned = len(storage.LiveEntries(&c.entries))
}

// changes returns the entries that would change by merging, in order of ids.
func (c *catalogue) changes(entries []cluster.Entry) []cluster.Entry {
	c.mu.Lock()
	defer c.mu.Unlock()
	next := map[string]cluster.Entry{}
	for _, e := range entries {
		old, ok := next[e.ID]
		if !ok {
			old, ok = c.entries.Get(e.ID)
		}
		if !ok {
			next[e.ID] = cluster.Merge(e, e)
		} else if merged := cluster.Merge(old, e); merged != old {
			next[e.ID] = merged
		}
	}
	for _, e := range next {
		if e.Of != "" || e.Replaces != "" {
			for id := range c.obsoleteWith(next) {
				delete(next, id)
			}
			break
		}
	}
	return sorting.Sorted(maps.Values(next), compareIDs)
}

// obsoleteWith returns the ids of the entries that would become obsolete with those of next.
func (c *catalogue) obsoleteWith(next map[string]cluster.Entry) map[string]bool {
	for id, e := range next {
		if old, known := c.entries.Get(id); known {
			defer c.entries.Put(old)
		} else {
			defer c.entries.Delete(id)
		}
		c.entries.Put(e)
	}
	return c.obsoleteBy(maps.Values(next))
}

// obsoleteBy returns the ids of the entries that are obsolete now that some have come.
func (c *catalogue) obsoleteBy(entries iter.Seq[cluster.Entry]) map[string]bool {
	affected, obsolete := map[string]bool{}, map[string]bool{}
	for e := range entries {
		storage.AddAffected(affected, e)
	}
	for id := range affected {
		storage.AddObsolete(obsolete, &c.entries, id)
	}
	return obsolete
}

func (c *catalogue) put(changed []cluster.Entry) {
	c.mu.Lock()
	defer c.mu.Unlock()
	var frame []byte
	for _, e := range changed {
		frame = appendEntry(frame[:0], e)
		hash, b := xxh3.Hash(frame), bucketOf(e.ID)
		if c.buckets[b] == nil {
			c.buckets[b] = map[string]uint64{}
		}
		c.digest[b] += hash - c.buckets[b][e.ID]
		c.buckets[b][e.ID] = hash
		c.entries.Put(e)
	}
	if e := changed[0]; len(changed) == 1 && e.Of != "" && e.From == 0 && e.Replaces == "" {
		return // an append makes nothing obsolete
	}
	for id := range c.obsoleteBy(slices.Values(changed)) {
		c.remove(id)
	}
}

// remove removes an entry. c.mu must be held.
func (c *catalogue) remove(id string) {
	b := bucketOf(id)
	c.digest[b] -= c.buckets[b][id]
	delete(c.buckets[b], id)
	c.entries.Delete(id)
}

// clear removes all entries.
func (c *catalogue) clear() {
	c.changing.lock()
	defer c.changing.unlock()
	c.mu.Lock()
	defer c.mu.Unlock()
	c.entries, c.buckets, c.digest = cluster.Entries{}, [buckets]map[string]uint64{}, digest{}
}

func (c *catalogue) sum() digest {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.digest
}

// differing returns the entries that a node with the digest d may lack, in order of ids.
func (c *catalogue) differing(d digest) []cluster.Entry {
	c.changing.lock()
	c.prune()
	c.changing.unlock()
	c.mu.Lock()
	defer c.mu.Unlock()
	var entries []cluster.Entry
	for b := range d {
		if d[b] != c.digest[b] {
			for id := range c.buckets[b] {
				e, _ := c.entries.Get(id)
				entries = append(entries, e)
			}
		}
	}
	sorting.Sort(entries, compareIDs)
	return entries
}
