package cluster

import (
	"context"

	"github.com/eau2db/eau2/cluster/internal/storage"
)

// The parts of package storage that are in the API of this package.

// Key names a value. Home is the id of the node that stores the value; if Home is empty, it is the
// node whose method is called. Its fields are Name and Home, and String returns name@home.
type Key = storage.Key

// Error says what failed (Op), on what (Table, Chunk, Column, Key, File), and why (Err). Fields
// that do not apply are empty, but Chunk is -1 then.
type Error = storage.Error

// Entry is the record of a table or segment in the catalogue. The entry of a dropped table is a
// tombstone, which has only ID and Dropped. Check returns what is wrong with an entry that came
// from another node.
type Entry = storage.Entry

// Entries is a set of entries, one for each table, in which tombstones take little time and memory.
// The zero value is an empty set.
type Entries = storage.Entries

// Stamp is a logical time: the value of a Lamport counter (Count), and the id of the node that
// counted (Node). A node never makes the same Stamp twice.
type Stamp = storage.Stamp

// Limits of the fields of an entry, which Entry.Check enforces.
const (
	MaxID    = storage.MaxID    // bytes of the id of a table, node or cluster
	MaxMaker = storage.MaxMaker // bytes of the name of a node
)

// Merge returns an entry with all that a and b say of one table. The package documentation has the
// rules.
func Merge(a, b Entry) Entry { return storage.Merge(a, b) }

// Scratch buffers chunks that cannot be written to a table yet: Add them all, take them back with
// Chunk, and Close. They are in memory if the tables of the node are, and otherwise in a file. If
// Close is not called, the next Open removes the file.
type Scratch = storage.Scratch

// Once returns a context for a single scan of tables from beginning to end. The node does not cache
// the arrays that are read with it.
func Once(ctx context.Context) context.Context { return storage.BypassCache(ctx) }
