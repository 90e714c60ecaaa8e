package cluster

import (
	"context"
	"sync"
	"sync/atomic"

	"github.com/eau2db/eau2/column"
)

// place is where a node keeps its data: memory or a directory. In a directory, changes are durable
// when a method returns nil.
type place interface {
	// begin returns a sink for a new table. For a segment whose publish follows, commit may
	// return nil as the values: then publish makes them durable, and load returns them.
	begin(id string, segment bool) sink
	// grow returns a sink for further chunks of a table whose values v are here already. The sink's
	// commit returns old and new values together. v stays valid for its readers.
	grow(id string, v values) sink
	// shrink removes chunks of a table whose values are v, and returns the values that stay. v
	// stays valid for its readers. After an error, the chunks may or may not be there at the next
	// Open.
	shrink(id string, v values, chunks map[int]bool) (values, error)
	// room returns an error if nothing more can be stored.
	room() error
	// scratch returns a Scratch.
	scratch() Scratch
	// load returns a table that existed when the node was opened. If none of its values is here the
	// error is ErrNoValue.
	load(id string) (*content, error)
	// unclaimed returns the ids of tables that other nodes may have an entry for, while there was none
	// here when the node was opened.
	unclaimed() []string
	// publish writes an entry of the catalogue, new or changed. The sink of a new table must have
	// committed.
	publish(e Entry) error
	// publishAll is publish for entries that other nodes have made.
	publishAll(entries []Entry) error
	// forget removes the entry of a table.
	forget(id string) error
	// discard is forget for a segment that no longer counts. It need not be durable, because the
	// next Open finds out again that the segment does not count.
	discard(id string)
	// aside removes the values of a table that is damaged here. Its files stay under other names.
	aside(id string) error
	// remove removes the values of a table that is not in the catalogue. If that fails, the next
	// Open does it.
	remove(id string)

	put(k Key, value []byte) error // ErrValueExists
	get(k Key) ([]byte, error)     // ErrNoValue
	// mend replaces a damaged value. If same is set, it refuses one that is not the value that was
	// there.
	mend(k Key, value []byte, same bool) error
	delete(k Key) error // ErrNoValue
	// keys returns the keys of all values and copies whose names begin with prefix. If some values
	// cannot be read, it returns the other keys and an error.
	keys(prefix string) ([]Key, error)

	// cluster returns the id of the node's cluster, or "".
	cluster() string
	setCluster(id string) error
	// peers returns the last bytes passed to setPeers, or nil. They may get lost.
	peers() []byte
	setPeers(b []byte) error

	close() error
}

// sink stores the values of a table.
type sink interface {
	// write stores the arrays of a chunk that is not empty. It may be called by several goroutines.
	write(chunk int, arrays []*column.Array) error
	// writeFrames is write for arrays that are encoded already: frames with the given sizes, each
	// with its padding.
	writeFrames(chunk int, sizes []int64, frames []byte) error
	// commit stores the dictionaries and the manifest, and returns the values for reading.
	commit(m *manifest, dicts []*column.Dict) (values, error)
	// abort removes everything that the sink has stored.
	abort() error
}

// values are the values of a table. Any number of goroutines may call the methods. close must be
// the last call.
type values interface {
	// array returns the array of the i-th chunk in the manifest and of column col. If only other
	// nodes have it the error is ErrNoValue.
	array(ctx context.Context, i, col int) (*column.Array, error)
	// has reports whether the arrays of the i-th chunk are here.
	has(i int) bool
	dict(ctx context.Context, col int) (*column.Dict, error)
	// raw returns the encoded bytes of a value, for other nodes. If it is not here the error is
	// ErrNoValue.
	raw(p part) ([]byte, error)
	bytes() int64
	close() error
}

// content is the manifest and the values of a table. It counts its holders. The first one needs no
// call of hold. The last call of release closes the values.
type content struct {
	manifest  *manifest
	values    values
	holders   atomic.Int64
	damage    damaged
	cached    atomic.Uint64         // part of the keys of cached arrays, which refer to these dictionaries
	fetched   atomic.Pointer[cache] // has its arrays from other nodes; nil before the first
	dictsOnce sync.Once             // sets dicts when rows were appended to the table
	dicts     *sharedDicts
}

var contents atomic.Uint64

// cacheKey returns a key for a value. Other contents have other keys, even for the same value.
func (c *content) cacheKey(p part) cacheKey {
	if c.cached.Load() == 0 {
		c.cached.CompareAndSwap(0, contents.Add(1))
	}
	return cacheKey{c.cached.Load(), p}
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
		fetched.forget(map[uint64]bool{c.cached.Load(): true})
	}
	return c.values.close()
}
