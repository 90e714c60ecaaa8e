package group

import (
	"slices"
	"sync"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec/eval"
	"github.com/eau2db/eau2/engine/internal/exec/key"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/types/shapes"
)

// keepsNested reports whether an operand may have the form key.Nested.
func (p *program) keepsNested(operand int) bool {
	return !p.formatted[operand] && !slices.Contains(p.keys, operand) && eval.MayBeNested(p.exprs[operand])
}

// nestedValues has what a worker keeps of the lists, structs and maps of one operand.
type nestedValues struct {
	// The entries of a LIST refer to the rows of these arrays, which are numbered throughout.
	parts  []*column.Array
	rows   int
	weight int64

	array     *column.Array // the array that formatter reads
	formatter *column.Formatter
	row       int32
	text      string // the formatted value of row
	buffer    []byte
}

// format returns the text of a row that is not NULL.
func (n *nestedValues) format(a *column.Array, row int32) string {
	if a != n.array {
		n.array, n.formatter, n.text = a, column.NewFormatter(a), ""
	}
	if row != n.row || n.text == "" {
		n.buffer = n.formatter.Append(n.buffer[:0], int(row))
		n.row, n.text = row, string(n.buffer)
	}
	return n.text
}

// nestedHandles is handles for the form key.Nested. It keeps the children of the values while those
// of all workers fit in one array, and then their texts.
func (s *stringHandles) nestedHandles(v *key.Values, w *Worker) (_ []uint64, err error) {
	w.wordBuf = key.Resize(w.wordBuf, v.N)
	n, weight := &s.nested, vector.WeightOf(v.Array, v.I32)
	if n.weight+weight > shapes.MaxWeight/2/int64(len(w.a.workers)) {
		for i := 0; i < v.N && err == nil; i++ {
			w.wordBuf[i], err = s.keep(n.format(v.Array, v.I32[i]))
		}
		return w.wordBuf, err
	}
	part := v.Array.Gather(v.I32)
	first := nestedRow | uint64(s.store)<<storeShift | uint64(n.rows)
	for i := range w.wordBuf {
		w.wordBuf[i] = first + uint64(i)
	}
	n.parts, n.rows, n.weight = append(n.parts, part), n.rows+v.N, n.weight+weight
	return w.wordBuf, s.memory.Use(part.Size() + weight) // the weight is for keptRows
}

// keptRows has the nestedValues of all workers in one array. The first reader makes it.
type keptRows struct {
	once  sync.Once
	all   *column.Array // nil if there are none
	first []int32       // the first row of each store
}

func (k *keptRows) join(stores []*store, operand int) {
	var parts []*column.Array
	rows := 0
	for _, from := range stores {
		k.first = append(k.first, int32(rows))
		if s := from.strs[operand]; s != nil {
			parts, rows = append(parts, s.nested.parts...), rows+s.nested.rows
			s.nested.parts = nil
		}
	}
	if rows > 0 {
		k.all = shapes.Concat(parts)
	}
}

// row returns the row of all for a handle with the nestedRow bit.
func (k *keptRows) row(h uint64) int32 { return k.first[h&^nestedRow>>storeShift] + int32(h) }

// nestedElements returns the values of some handles as the child of a list. It returns nil if some
// are texts.
func (r *reader) nestedElements(operand int, handles []uint64) (*column.Array, error) {
	kept := &r.a.kept[operand]
	kept.once.Do(func() { kept.join(r.a.usedStores(), operand) })
	if kept.all == nil {
		return nil, nil
	}
	rows := make([]int32, len(handles))
	for i, h := range handles {
		if h&nestedRow == 0 {
			return nil, nil
		}
		rows[i] = kept.row(h)
	}
	if err := r.takeForLists(12*int64(len(rows)) + vector.WeightOf(kept.all, rows)); err != nil {
		return nil, err
	}
	return kept.all.Gather(rows), nil
}
