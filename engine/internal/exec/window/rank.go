package window

import (
	"fmt"

	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/engine/internal/vector"
)

// rank computes a ranking function, such as ROW_NUMBER or RANK.
func (r *run) rank() {
	f, out := r.call.Func, &r.out
	switch f {
	case aggregate.RowNumber:
		for lo, hi := range r.partitions {
			for i := lo; i < hi; i++ {
				out.Int[i] = int64(r.skipped) + int64(i-lo+1)
			}
		}
		return
	case aggregate.Ntile:
		r.computeTiles(r.values(r.call.Args[0]))
		return
	}
	before := r.carry.before.count + r.firstGroups()
	for starts := range r.groups {
		first, n := starts[0]-r.skipped, max(starts[len(starts)-1]-starts[0], r.size)
		for g, hi := range starts[1:] {
			lo := starts[g]
			peers := span{lo - first, hi - first} // in the partition
			if r.group.hi > 0 {
				peers = r.group
			}
			switch f {
			case aggregate.Rank:
				fill(out.Int[lo:hi], int64(peers.lo+1))
			case aggregate.DenseRank:
				fill(out.Int[lo:hi], int64(before+int32(g)))
			case aggregate.PercentRank:
				fill(out.Float[lo:hi], float64(peers.lo)/float64(max(n-1, 1)))
			case aggregate.CumeDist:
				fill(out.Float[lo:hi], float64(peers.hi)/float64(n))
			}
		}
	}
}

// firstGroups returns 1 if a group of peers begins with the first row of s, and else 0.
func (s *section) firstGroups() int32 {
	if s.group.hi > 0 && s.group.lo < s.skipped {
		return 0
	}
	return 1
}

// computeTiles computes NTILE.
func (r *run) computeTiles(tiles *vector.Vec) {
	for lo, hi := range r.partitions {
		for i, n := int(lo), int64(max(hi-lo, r.size)); i < int(hi); i++ {
			switch k, at := tiles.Int[i], int64(i)-int64(lo-r.skipped); {
			case tiles.IsNull(i):
				r.out.SetNull(i)
			case k < 1:
				r.fail(errTiles(k))
				return
			default:
				r.out.Int[i] = tileOf(at, n, k)
			}
		}
	}
}

// tileOf returns the tile of a row among n rows in k tiles. The first tiles have one row more than
// the others.
func tileOf(at, n, k int64) int64 {
	if at < n%k*(n/k+1) {
		return at/(n/k+1) + 1
	}
	return (at-n%k)/(n/k) + 1
}

func errTiles(k int64) error { return fmt.Errorf("the number of groups must be at least 1, not %d", k) }
