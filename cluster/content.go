package cluster

import (
	"sync"
	"sync/atomic"

	"github.com/eau2db/eau2/cluster/internal/storage"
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
	dictsOnce sync.Once                     // sets dicts when rows were appended to the table
	dicts     *sharedDicts
}

// CacheKey returns a key for a value. Other contents have other keys, even for the same value.
func (c *content) cacheKey(p storage.ValueID) storage.CacheKey {
	if c.cached.Load() == 0 {
		c.cached.CompareAndSwap(0, storage.NewCacheOwner())
	}
	return storage.CacheKey{Owner: c.cached.Load(), Value: p}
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
	if fetched := c.fetched.Load(); fetched != nil {
		fetched.Invalidate(map[uint64]bool{c.cached.Load(): true})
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
