package cluster

import (
	"sync"
	"sync/atomic"

	"github.com/eau2db/eau2/cluster/internal/storage"
	"github.com/eau2db/eau2/internal/tables/summary"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// content is the manifest and the values of a table. It counts its holders. The first one needs no
// call of hold. The last call of release closes the values.
type content struct {
	manifest  *storage.Manifest
	values    storage.Values
	holders   atomic.Int64
	damage    damageState
	cached    atomic.Uint64                 // part of the keys of cached arrays, which refer to these dictionaries
	fetched   atomic.Pointer[storage.Cache] // has its arrays from other nodes; nil before the first
	live      atomic.Pointer[storage.Cache] // has the live rows and the Bloom filters of its chunks; likewise
	dictsOnce sync.Once                     // sets dicts when rows were appended to the table
	dicts     *sharedDicts
	sizing    sync.Once // sets widths
	widths    []float64 // see columnWidths

	summarizing sync.Once
	summaries   *summary.Cache // see Table.summaries
	deciding    sync.Once
	kinds       sqltype.Kinds // see Table.Kinds
}

// CacheKey returns a key for a value. Other contents have other keys, even for the same value.
func (c *content) cacheKey(p storage.ValueID) storage.CacheKey {
	if c.cached.Load() == 0 {
		c.cached.CompareAndSwap(0, storage.NewCacheOwner())
	}
	return storage.CacheKey{Owner: c.cached.Load(), Value: p}
}

// liveKey returns the key for the live rows of an array.
func (c *content) liveKey(chunk, col int) storage.CacheKey {
	return c.cacheKey(storage.ValueID{Chunk: chunk, Col: -1 - col})
}

// hold adds a holder. There must be one already.
func (c *content) hold() *content {
	c.holders.Add(1)
	return c
}

func (c *content) release() error {
	if c.holders.Add(-1) >= 0 {
		return nil
	}
	if c.dicts != nil {
		c.dicts.close()
	}
	for _, cache := range [...]*storage.Cache{c.fetched.Load(), c.live.Load()} {
		if cache != nil {
			cache.Invalidate(map[uint64]bool{c.cached.Load(): true})
		}
	}
	return c.values.Close()
}

// loadContent returns a table whose values are on this node. If none is, the error is ErrNoValue.
func (n *Node) loadContent(id string) (*content, error) {
	m, v, err := n.backend.Load(id)
	if err != nil {
		return nil, err
	}
	return &content{manifest: m, values: v}, nil
}

// columnWidths returns the mean bytes of a value in each column, with its leaves. They count one
// more, because a column takes time to write however well it compresses.
func (c *content) columnWidths() []float64 {
	c.sizing.Do(func() {
		m := c.manifest
		for col := range m.Columns() {
			c.widths = append(c.widths, 1+storage.ValueWidth(c.values, col))
		}
		for i, leaf := range m.Leaves {
			c.widths[leaf.Col] += storage.ValueWidth(c.values, len(c.widths)+i)
		}
	})
	return c.widths
}

// rowWidth returns the sum of the columnWidths.
func (c *content) rowWidth() (bytes float64) {
	for _, width := range c.columnWidths() {
		bytes += width
	}
	return bytes
}
