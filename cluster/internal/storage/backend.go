package storage

import (
	"context"

	"github.com/eau2db/eau2/column"
)

// Backend is where a node stores its data: memory or a directory. In a directory, changes are
// durable when a method returns nil.
type Backend interface {
	// NewTable returns a sink for a new table. For a segment whose PutEntry follows, Commit may return
	// nil as the values: then PutEntry makes them durable, and Load returns them.
	NewTable(id string, segment bool) Sink
	// AddChunks returns a sink for further chunks of a table whose values v are here already. The
	// sink's Commit returns old and new values together. v stays valid for its readers.
	AddChunks(id string, v Values) Sink
	// RemoveChunks removes chunks of a table whose values are v, and returns the values that stay. v
	// stays valid for its readers. After an error, the chunks may or may not be there at the next
	// Open.
	RemoveChunks(id string, v Values, chunks map[int]bool) (Values, error)
	// CheckSpace returns an error if nothing more can be stored.
	CheckSpace() error
	// Reserve sets aside the space that it takes to drop tables and delete rows on a full disk.
	Reserve()
	// Warnings says what was left out when the backend was opened.
	Warnings() []string
	// Scratch returns a Scratch.
	Scratch() Scratch
	// Load returns a table that existed when the node was opened. If none of its values is here the
	// error is ErrNoValue.
	Load(id string) (*Manifest, Values, error)
	// Orphans returns the ids of tables that other nodes may have an entry for, while there was none
	// here when the node was opened.
	Orphans() []string
	// PutEntry writes an entry of the catalogue, new or changed. The sink of a new table must have
	// committed.
	PutEntry(e Entry) error
	// PutEntries is PutEntry for entries that other nodes have made.
	PutEntries(entries []Entry) error
	// DeleteEntry removes the entry of a table.
	DeleteEntry(id string) error
	// DiscardEntry is DeleteEntry for an obsolete segment. It need not be durable, because the next
	// Open finds it obsolete again.
	DiscardEntry(id string)
	// Quarantine removes the values of a table that is damaged here. Its files stay under other names.
	Quarantine(id string) error
	// RemoveValues removes the values of a table that is not in the catalogue. If that fails, the next
	// Open does it.
	RemoveValues(id string)

	ReplicatedLog
	// Commit makes all edits or none, and returns the new state, which has their New pointers. Their
	// pieces must be durable. After a drop, call DeleteEntry, or PutEntry with a tombstone. Unless the
	// error is ErrUnknownOutcome, nothing has changed; it may be ErrConflict. The log must have no
	// other replicas.
	Commit(edits []Edit) (*State, error)
	// RemoveDamaged removes the files that Quarantine has left, or at which RemoveValues failed.
	RemoveDamaged() error

	Put(k Key, value []byte) error // ErrValueExists
	Get(k Key) ([]byte, error)     // ErrNoValue
	// Repair replaces a damaged value. If same is set, it refuses one that is not the value that was
	// there.
	Repair(k Key, value []byte, same bool) error
	Delete(k Key) error // ErrNoValue
	// Keys returns the keys of all values and replicas whose names begin with prefix. If some values
	// cannot be read, it returns the other keys and an error.
	Keys(prefix string) ([]Key, error)

	// ClusterID returns the id of the node's cluster, or "".
	ClusterID() string
	SetClusterID(id string) error
	// Peers returns the last bytes passed to SetPeers, or nil. They may get lost.
	Peers() []byte
	SetPeers(b []byte) error

	Close() error
}

// Sink stores the values of a table.
type Sink interface {
	// Write stores the arrays of a chunk that is not empty. It may be called by several goroutines.
	Write(chunk int, arrays []*column.Array) error
	// WriteFrames is Write for arrays that are encoded already: frames with the given sizes, each
	// with its padding.
	WriteFrames(chunk int, sizes []int64, frames []byte) error
	// Commit stores the dictionaries and the manifest, and returns the values for reading.
	Commit(m *Manifest, dicts []*column.Dict) (Values, error)
	// Abort removes everything that the sink has stored.
	Abort() error
}

// Values are the values of a table. Any number of goroutines may call the methods. Close must be
// the last call.
type Values interface {
	// Array returns the array of the i-th chunk in the manifest and of column col. If only other
	// nodes have it the error is ErrNoValue.
	Array(ctx context.Context, i, col int) (*column.Array, error)
	// Has reports whether the arrays of the i-th chunk are here.
	Has(i int) bool
	Dict(ctx context.Context, col int) (*column.Dict, error)
	// Raw returns the encoded bytes of a value, for other nodes. If it is not here the error is
	// ErrNoValue.
	Raw(p ValueID) ([]byte, error)
	Size() int64
	Close() error

	// The other methods are about values in packs, which may have to be unpacked before they are
	// used. Values that have no packs embed NoPacks.

	// InPacks reports whether the values are in the packs of a directory.
	InPacks() bool
	// Cached reports whether Array has nothing to unpack or check for an array of the i-th chunk.
	Cached(i, col int) bool
	// IsNested reports whether an array of the i-th chunk is a nested array in a pack. Cached and
	// ArraySize count its leaves as a part of it.
	IsNested(i, col int) bool
	// Uncache removes an unpacked array of the i-th chunk from the cache.
	Uncache(i, col int)
	// ArraySize returns the memory that an array of the i-th chunk takes when it is unpacked. It is
	// 0 if the array is used in place, is not here or cannot be read.
	ArraySize(i, col int) int64
	// DictSize is ArraySize for the dictionary of a column. It also returns its size in the pack.
	DictSize(col int) (unpacked, stored int64)
	// PackedDict returns a copy of the packed frame of a dictionary, or nil if there is no sound one.
	PackedDict(col int) []byte
	// Seekable reports whether reading an array of the i-th chunk in parts costs no more than
	// reading it at once.
	Seekable(i, col int) bool
	// HasFilters reports whether an array of a column, which may be -1, has a Bloom filter here.
	HasFilters(col int) bool
	// MayHave reports whether an array of the i-th chunk may have a value with one of the hashes of
	// package bloom, and whether it has a filter to tell.
	MayHave(i, col int, hashes []uint64) (may, filtered bool)
	// Verify checks every byte of the packs but the filters, and calls read after each value.
	Verify(read func(bytes int64) error) error
}

// NoPacks has the methods of Values for those that are in memory or on other nodes.
type NoPacks struct{}

func (NoPacks) InPacks() bool                         { return false }
func (NoPacks) Cached(int, int) bool                  { return true }
func (NoPacks) Seekable(int, int) bool                { return true }
func (NoPacks) IsNested(int, int) bool                { return false }
func (NoPacks) Uncache(int, int)                      {}
func (NoPacks) ArraySize(int, int) int64              { return 0 }
func (NoPacks) PackedDict(int) []byte                 { return nil }
func (NoPacks) DictSize(int) (unpacked, stored int64) { return 0, 0 }
func (NoPacks) Verify(func(int64) error) error        { return nil }
func (NoPacks) HasFilters(int) bool                   { return false }

func (NoPacks) MayHave(int, int, []uint64) (may, filtered bool) { return true, false }
