package pgcatalog

import (
	"github.com/zeebo/xxh3"

	"github.com/eau2db/eau2/engine/internal/plan"
)

// Each table has a block of OIDs: its own, and then those of its keys, indexes and constraints.
const (
	firstOID  = 16384 // lower OIDs belong to the system
	blockSize = 256
	blocks    = (1<<31 - firstOID) / blockSize

	maxMembers     = blockSize - 2
	identityOffset = blockSize - 1 // the sequence of an identity column
	ruleOffset     = 1             // the rule of a view
)

// TableOID returns the OID of a table of the engine, and 0 for a file or a virtual table. It is the
// same on all nodes. In the rare case that two tables get the same one, the catalogue lists both
// under others, so that it never stands for the wrong table.
func TableOID(t plan.Table) uint32 {
	if id := t.Traits().BaseID; id != "" {
		return uint32(oidOf(id, 0))
	}
	return 0
}

func oidOf(id string, attempt uint64) int64 {
	return firstOID + int64(xxh3.HashStringSeed(id, attempt)%blocks)*blockSize
}

// assignOIDs gives each table an OID of its own, and returns the tables by these.
func assignOIDs(all []*relation) map[int64]*relation {
	byOID, uses := make(map[int64]*relation, len(all)), make(map[int64]int, len(all))
	for _, r := range all {
		r.oid = oidOf(r.BaseID, 0)
		uses[r.oid]++
	}
	for _, r := range all {
		for attempt, moves := uint64(1), uses[r.oid] > 1; moves; attempt++ {
			r.oid = oidOf(r.BaseID, attempt)
			moves = uses[r.oid] > 0 || byOID[r.oid] != nil
		}
		byOID[r.oid] = r
	}
	return byOID
}

// The OIDs of objects that every database has.
const (
	catalogOID = 11
	publicOID  = 2200
	schemaOID  = 13000 // information_schema
	heapOID    = 2
	btreeOID   = 403

	classOID, namespaceOID, rewriteOID, defaultOID = 1259, 2615, 2618, 2604
	constraintOID                                  = 2606
	firstProcOID                                   = 9000
)
