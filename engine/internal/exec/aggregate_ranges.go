package exec

import (
	"cmp"
	"math"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec/group"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/plan/optimize"
)

// A table that is clustered by a key, as by an id or a time, is partitioned by it already. So an
// aggregate with very many groups runs for one range of that key after the other, each over its own
// chunks. It then needs the memory of one range, and spills nothing.

const (
	minRangeGroups = 1 << 22 // fewer groups are not worth it, if they fit in memory
	rangeChunks    = 8       // chunks in a range, for each worker, if its groups fit
)

// byKeyRanges returns the union of n over ranges of a key, or nil if n should run as it is.
func (q *query) byKeyRanges(n *plan.Aggregate) plan.Node {
	isFragment := q.opt.Chunks != nil || q.opt.GlobalSeq
	groupsScan := len(n.Keys) > 0 && scansOnly(n.Input)
	if !groupsScan || q.loop != nil || isFragment {
		return nil
	}
	fitting := q.fittingGroups(n)
	least := min(cmp.Or(q.opt.Trial.RangeGroups, minRangeGroups), fitting)
	if plan.MaxRows(n.Input) < least || !plan.Rescannable(n.Input) || q.hasRuntimeFilter(n.Input) {
		return nil
	}
	for _, key := range n.Keys {
		ranges := plan.Ranges(n.Input, key)
		if len(ranges) < 3*q.threads || !plan.BoundsOf(n.Input, key).NonNull {
			continue
		}
		groups := min(group.EstimateOf(n).Groups, optimize.Rows(n.Input))
		if groups < float64(least) || group.MayBeDense(n) {
			return nil
		}
		step, rereads := rangeChunks*q.threads, len(ranges)/4
		if share := float64(fitting) / groups; share < 1 { // a second read is faster than spilling
			chunksEach := int(share * float64(len(ranges)/q.threads))
			step, rereads = min(max(chunksEach, 1)*q.threads, step), len(ranges)
		} else if len(ranges) < 3*step {
			continue
		}
		scan, col := plan.ScanOf(n.Input, key)
		all := &plan.Union{}
		for _, part := range splitScan(scan, col, ranges, step, rereads) {
			all.Ins = append(all.Ins, q.withScan(n, part))
		}
		if len(all.Ins) > 1 {
			return partitionUnion{all, n}
		}
	}
	return nil
}

// fittingGroups estimates how many groups of n fit in memory.
func (q *query) fittingGroups(n *plan.Aggregate) int64 {
	if q.opt.Memory == nil {
		return math.MaxInt64
	}
	bytes := q.opt.Memory.available() - int64(q.threads)*workerMargin
	return max(bytes, 0) / 3 * 2 / keptBytes(n.Fields())
}

// scansOnly reports whether n is a scan below filters and projections.
func scansOnly(n plan.Node) bool {
	switch n.(type) {
	case *plan.Scan:
		return true
	case *plan.Filter, *plan.Project:
		return scansOnly(n.Inputs()[0])
	}
	return false
}

// splitScan returns scans of about step chunks each, which have disjoint ranges of an INT column
// without NULLs. It returns nil if chunks would be read again more than rereads times.
func splitScan(scan *plan.Scan, col int, ranges []plan.ChunkRange, step, rereads int) (parts []*plan.Scan) {
	var starts []int64 // the smallest key of each part but the first
	for i := step; i < len(ranges); i += step {
		starts = append(starts, ranges[i].From)
	}
	starts = slices.Compact(starts)
	partOf := func(v column.Value) int {
		i, found := slices.BinarySearch(starts, v.Int)
		if found {
			i++
		}
		return i
	}
	all, chunks, reads := scan.ChunkList(), make([][]int, len(starts)+1), 0
	for _, c := range all {
		s := scan.Stats(c, col)
		for i := partOf(s.Min); i <= partOf(s.Max); i++ {
			chunks[i], reads = append(chunks[i], c), reads+1
		}
		if !s.Min.Valid || !s.Max.Valid || reads > len(all)+rereads {
			return nil
		}
	}
	key := plan.ColumnsOf(scan)[col]
	for i, some := range chunks {
		var within []plan.Expr
		if i > 0 {
			within = append(within, compared(">=", key, column.IntValue(starts[i-1])))
		}
		if i < len(starts) {
			within = append(within, compared("<", key, column.IntValue(starts[i])))
		}
		if some != nil {
			parts = append(parts, optimize.Narrow(scan.Within(some), within...))
		}
	}
	return parts
}

// withScan returns n, whose operators have one input each, over another scan. The statistics of the
// copies count for their originals.
func (q *query) withScan(n plan.Node, scan *plan.Scan) plan.Node {
	var other plan.Node = scan
	if ins := n.Inputs(); len(ins) > 0 {
		other = n.WithInputs([]plan.Node{q.withScan(ins[0], scan)})
	}
	q.opt.Stats.alias(other, n)
	return other
}
