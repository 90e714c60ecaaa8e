package pgcatalog

import (
	"github.com/zeebo/xxh3"

	"github.com/eau2db/eau2/engine/internal/plan"
)

// Each table has a block of OIDs: its own, and then those of its keys.
const (
	firstOID  = 16384 // those below belong to the system
	blockSize = 32
	blocks    = (1<<31 - firstOID) / blockSize
)

// TableOID returns the OID of a table of the engine, and 0 for a file or a virtual table. It is the
// same on all nodes. In the rare case that two tables get the same one, the catalogue lists both
// under others, so that it never stands for the wrong table.
func TableOID(t plan.Table) uint32 {
	if stored, ok := t.(interface{ BaseID() string }); ok {
		return uint32(oidOf(stored.BaseID(), 0))
	}
	return 0
}

func oidOf(id string, attempt uint64) int64 {
	return firstOID + int64(xxh3.HashStringSeed(id, attempt)%blocks)*blockSize
}
