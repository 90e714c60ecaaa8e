package window

import (
	"slices"
	"sync"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/engine/internal/vector/nested"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// frameLists is the result of LIST. It has only the frames, and Read makes the lists of a few rows
// at a time.
type frameLists struct {
	frames []listFrame // one for each row

	mu       sync.Mutex
	sections [][]int32 // the rows that FILTER leaves of each section, in their order
}

// listFrame says where the elements of a list are.
type listFrame struct {
	span
	section int32
	weight  int32 // about their bytes
}

const (
	listRowBytes = 24      // the memory of a frameLists for each row
	listCopies   = 3       // copies of the elements that exist while a list is made
	listsAtOnce  = 1 << 20 // the weight of the lists that Read makes at a time, apart from one
)

// collect computes LIST, which must have no DISTINCT, ORDER BY or EXCLUDE.
func (r *run) collect(to *frameLists) {
	counts := r.counterOf(r.values(r.call.Args[0]))
	var texts []string
	if x := r.call.Args[1]; x.Type() == column.String {
		texts = r.values(x).Strings()
	}
	rows, weights := make([]int32, 0, len(r.numbers)), make([]int, len(r.numbers)+1)
	for i, row := range r.numbers {
		weights[i+1] = weights[i]
		if !counts.has(int32(i)) {
			continue
		}
		rows = append(rows, row)
		weights[i+1] += 8
		if texts != nil {
			weights[i+1] += len(texts[i])
		}
	}
	to.mu.Lock()
	section := int32(len(to.sections))
	to.sections = append(to.sections, rows)
	to.mu.Unlock()
	heaviest := int32(0)
	for i := r.own.lo; i < r.own.hi; i++ {
		lo, hi := r.lo[i], r.hi[i]
		weight := int32(min(weights[hi]-weights[lo], 1<<30))
		to.frames[r.numbers[i]] = listFrame{span{counts.before(lo), counts.before(hi)}, section, weight}
		heaviest = max(heaviest, weight)
	}
	r.fail(r.grow(listCopies * int(heaviest))) // now, since Read cannot start again on disk
}

// listReader makes the lists of one call for one worker.
type listReader struct {
	*frameLists
	distinct []listFrame
	lists    []int32             // the index in distinct of each row's frame
	long     map[listFrame]int32 // the same for long frames, so that rows share their lists
	weight   int                 // the total weight of distinct
	picks    []int32
	elements vector.Vec
}

// choose takes the rows from lo on while their lists are small together, and returns their end.
func (l *listReader) choose(lo, hi int) (end int) {
	const longWeight = 256
	l.distinct, l.lists, l.long, l.weight = l.distinct[:0], l.lists[:0], map[listFrame]int32{}, 0
	for _, f := range l.frames[lo:hi] {
		at := int32(len(l.distinct) - 1)
		known := at >= 0 && l.distinct[at] == f
		if !known && f.weight >= longWeight {
			at, known = l.long[f]
		}
		if !known {
			if l.weight > listsAtOnce {
				break
			}
			at, l.distinct, l.weight = int32(len(l.distinct)), append(l.distinct, f), l.weight+int(f.weight)
			if f.weight >= longWeight {
				l.long[f] = at
			}
		}
		l.lists = append(l.lists, at)
	}
	return lo + len(l.lists)
}

// read makes out the lists of the first n rows that choose has taken.
func (l *listReader) read(w *Window, c *plan.WindowCall, n int, out *vector.Vec) error {
	lists := l.lists[:n]
	frames := l.distinct[:slices.Max(lists)+1]
	off := make([]int32, len(frames)+1)
	l.picks = slices.Grow(l.picks[:0], 1)
	for i, f := range frames {
		l.picks = append(l.picks, l.sections[f.section][f.lo:f.hi]...)
		off[i+1] = int32(len(l.picks))
	}
	w.load(&l.elements, c.Args[1], l.picks)
	out.Reset(column.String, 0)
	elements, err := nested.Child(out, &l.elements, &sqltype.Type{Storage: l.elements.Type})
	if err != nil {
		return err
	}
	a := column.NewList(off, nil, elements)
	nested.WithComma(a, c.Separator)
	out.SetNested(a, 0, n, lists)
	for i, at := range lists {
		if off[at] == off[at+1] {
			out.SetNull(i)
		}
	}
	return nil
}
