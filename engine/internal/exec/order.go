package exec

import (
	"math"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
)

const allRows = math.MaxInt64

// orderedPrefix returns the number of leading rows whose order matters to s: none, those of a
// limit, or allRows.
func orderedPrefix(s sink) int64 {
	for rowByRow := true; ; s = downstream(s) {
		switch k := s.(type) {
		case *filterSink, *flatSink, probeSink, *ownerSink, *routeSink:
			rowByRow = false
		case *ordered:
			if rowByRow {
				return k.want
			}
		case interface{ Ordered() bool }:
			if !k.Ordered() {
				return 0
			}
		case nil:
			return allRows
		}
	}
}

// streams reports whether the rows of s reach a LIMIT or the result before the pipeline ends.
func streams(s sink) bool {
	_, ok := s.(*ordered)
	return ok || s != nil && streams(downstream(s))
}

// downstream returns the sink to which s passes its rows at once, or nil if it may retain them.
func downstream(s sink) sink {
	switch k := s.(type) {
	case *observedSink:
		return k.sink
	case *countSink:
		return k.sink
	case *nestedResult:
		return k.ordered
	case *seqSink:
		return k.down
	case *projectSink:
		return k.down
	case *filterSink:
		return k.down
	case *flatSink:
		return k.down
	case *ownerSink:
		return k.down
	case *routeSink:
		return k.down
	case probeSink:
		return k.down
	}
	return nil
}

// anyOrder is a sink to which the order of its rows does not matter.
type anyOrder struct{ sink }

func (anyOrder) Ordered() bool { return false }

func number(n plan.Node) plan.Node { return plan.Numbered(n) }

// positionSink runs a plan.Window with Positions. The number of a row begins with its global Seq.
type positionSink struct {
	sink // downstream
	q    *query
}

func (s positionSink) worker(w int) (_ sinkWorker, err error) {
	k := &positionWorker{q: s.q}
	k.sinkWorker, err = s.sink.worker(w)
	return k, err
}

type positionWorker struct {
	sinkWorker // downstream
	q          *query
	last       int64
	out        vector.Batch
}

func (k *positionWorker) push(b *vector.Batch) error {
	const rowBits = 31 // a join can make many rows of a morsel
	seq := b.Seq
	if k.q.globalSeq != nil {
		seq = k.q.globalSeq(seq)
	}
	if k.last>>rowBits != int64(seq) {
		k.last = int64(seq) << rowBits
	}
	numbers := vector.Make(column.Int, b.Len())
	for i := range numbers.Int {
		k.last++
		numbers.Int[i] = k.last
	}
	from := plan.Identity(b.Width())
	k.out.Project(b, append(make([]*vector.Vec, b.Width()), numbers), from)
	return k.sinkWorker.push(&k.out)
}
