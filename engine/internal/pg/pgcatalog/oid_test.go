package pgcatalog

import (
	"strconv"
	"testing"

	"github.com/eau2db/eau2/cluster"
)

func TestCollidingTablesBothGetOtherOIDs(t *testing.T) {
	all, plain := make([]*relation, 40_000), map[int64]int{}
	for i := range all {
		all[i] = &relation{Listed: cluster.Listed{BaseID: strconv.Itoa(i)}}
		plain[oidOf(all[i].BaseID, 0)]++
	}
	if len(plain) == len(all) {
		t.Fatal("the ids have no collision")
	}
	byOID := assignOIDs(all)
	for _, r := range all {
		own := oidOf(r.BaseID, 0)
		if byOID[r.oid] != r || r.oid < firstOID || r.oid+blockSize > 1<<31 || (plain[own] == 1) != (byOID[own] == r) || plain[own] > 1 && byOID[own] != nil {
			t.Fatalf("table %s has the OID %d, and %d tables share its %d", r.BaseID, r.oid, plain[own], own)
		}
	}
}
