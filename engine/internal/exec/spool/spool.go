package spool

import (
	"slices"
	"sync"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
)

// Spool has rows in up to 256 partitions. The rows that one Writer adds to a partition keep their
// order.
type Spool struct {
	*File
	types []column.Type

	mu      sync.Mutex
	blocks  [][]Block // indexed by partition
	ends    [][]int64 // cumulative row counts, indexed by partition and block
	rows    []int64
	dicts   map[*column.Dict]bool // the dictionaries that blocks may refer to
	codings []coding              // indexed by column
}

// coding says whether all blocks of a column have codes of one dictionary.
type coding struct {
	dict        *column.Dict // may be nil
	seen, mixed bool
}

func (c *coding) add(d *column.Dict) {
	*c = coding{dict: d, seen: true, mixed: c.mixed || c.seen && c.dict != d}
}

// maxDicts is the number of dictionaries for each column that a Spool keeps alive.
const maxDicts = 8

// New returns a Spool without rows, which must be closed. Rows must have at least one column.
func (s *Space) New(fields []column.Field, parts int) (*Spool, error) {
	f, err := s.NewFile()
	p := &Spool{File: f, blocks: make([][]Block, parts), ends: make([][]int64, parts), rows: make([]int64, parts), dicts: map[*column.Dict]bool{}}
	for _, field := range fields {
		p.types, p.codings = append(p.types, field.Type), append(p.codings, coding{})
	}
	return p, err
}

// Rows returns the number of rows of each partition. All Writers must be done.
func (s *Spool) Rows() []int64 { return s.rows }

// Blocks returns the number of blocks of a partition.
func (s *Spool) Blocks(part int) int { return len(s.blocks[part]) }

// Ends returns for each block of a partition the number of rows in it and in those before.
func (s *Spool) Ends(part int) []int64 { return s.ends[part] }

// ReadBlock passes on the rows of a block of a partition, as copies. So whoever keeps them accounts
// for their memory, which nobody does for references into arrays.
func (s *Spool) ReadBlock(part, block int, push func(*vector.Batch) error) error {
	arrays, err := s.Read(s.blocks[part][block], s.types)
	for _, a := range arrays {
		a.Transient = true // a few strings must not keep the block
	}
	var b vector.Batch
	for lo := 0; err == nil && lo < arrays[0].N; lo += vector.Size {
		b.SetWindow(arrays, lo, min(vector.Size, arrays[0].N-lo))
		err = push(s.withoutMixedCodes(b.Detach(), part))
	}
	return err
}

// withoutMixedCodes turns codes into strings if other blocks have other dictionaries, or none. To
// compare these, an operator would hash the whole dictionary for each partition. That matters only
// if it is large, beside the partition, too. Other codes stay, since they take less memory.
func (s *Spool) withoutMixedCodes(b *vector.Batch, part int) *vector.Batch {
	if len(s.rows) == 1 {
		return b
	}
	large := max(s.rows[part]/2, blockRows)
	for i, c := range s.codings {
		if v := b.Col(i); c.mixed && v.Dict != nil && int64(v.Dict.Len()) > large {
			v.Str = v.Strings()
			v.Code, v.Dict = nil, nil
		}
	}
	return b
}

// keeps reports whether blocks may have codes of d.
func (s *Spool) keeps(d *column.Dict) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if d != nil && len(s.dicts) < maxDicts*len(s.types) {
		s.dicts[d] = true
	}
	return s.dicts[d]
}

// Writer adds rows to a Spool, for one goroutine.
type Writer struct {
	spool       *Spool
	most, bytes int64
	columns     []vector.Vec // the buffered rows
	parts       []uint8
	places      []int32
	spare       vector.Vec
	frame       []byte
	dicts       []*column.Dict // those of the last block
	arena       arena          // has the buffered strings
	texts       [][]byte       // each column's buffer for the strings of a block
}

// Writer returns a Writer that takes about the given memory.
func (s *Spool) Writer(memory int64) *Writer {
	n := len(s.types)
	return &Writer{spool: s, most: memory / 2, columns: make([]vector.Vec, n), texts: make([][]byte, n)}
}

// Add copies the first columns of each row of b to its partition. Flush must follow the last call.
func (w *Writer) Add(b *vector.Batch, parts []uint8) error {
	for i := range w.columns {
		to, v := &w.columns[i], b.Col(i)
		if len(w.parts) == 0 {
			to.Reset(v.Type, 0)
			if w.spool.keeps(v.Dict) {
				to.SetDict(v.Dict, 0)
			}
		}
		w.bytes += appendTo(to, v)
	}
	w.parts, w.bytes = append(w.parts, parts...), w.bytes+5*int64(len(parts))
	if w.bytes >= w.most {
		return w.Flush()
	}
	for i := range w.columns {
		if strs := w.columns[i].Str; len(strs) > 0 && b.Col(i).Dict == nil {
			w.arena.own(strs[len(strs)-len(parts):])
		}
	}
	return nil
}

// appendTo appends the values of v, and returns about how many bytes they take.
func appendTo(to, v *vector.Vec) (bytes int64) {
	if to.Null != nil || v.Null != nil {
		to.Null = append(to.Nulls(), make([]bool, v.Len())...)
		copy(to.Null[to.Len():], v.Null)
	}
	switch {
	case v.Type == column.Bool:
		to.Bool = append(to.Bool, v.Bool...)
	case v.Type == column.Int:
		to.Int = append(to.Int, v.Int...)
	case v.Type == column.Float:
		to.Float = append(to.Float, v.Float...)
	case to.Dict != nil && to.Dict == v.Dict:
		to.Code = append(to.Code, v.Code...)
	default:
		counted := len(to.Str)
		for _, code := range to.Code {
			to.Str = append(to.Str, to.Dict.Value(code))
		}
		to.Str, to.Code, to.Dict = append(to.Str, v.Strings()...), to.Code[:0], nil
		for _, s := range to.Str[counted:] {
			bytes += 8 + int64(len(s))
		}
	}
	return bytes + 8*int64(v.Len())
}

// Flush writes the buffered rows, in a block for each partition.
func (w *Writer) Flush() error {
	var ends [257]int32
	for _, p := range w.parts {
		ends[int(p)+1]++
	}
	for p := range 256 {
		ends[p+1] += ends[p]
	}
	w.places = slices.Grow(w.places[:0], len(w.parts))[:len(w.parts)]
	for i, p := range w.parts {
		w.places[i] = ends[p]
		ends[p]++
	}
	for i := range w.columns {
		v, spare := &w.columns[i], &w.spare
		move(&v.Bool, &spare.Bool, w.places)
		move(&v.Int, &spare.Int, w.places)
		move(&v.Float, &spare.Float, w.places)
		move(&v.Code, &spare.Code, w.places)
		move(&v.Str, &spare.Str, w.places)
		move(&v.Null, new([]bool), w.places)
	}
	w.parts, w.bytes = w.parts[:0], 0
	defer w.arena.reset()
	for p, lo := 0, 0; lo < len(w.places); p, lo = p+1, int(ends[p]) {
		if err := w.write(p, lo, int(ends[p])); err != nil {
			return err
		}
	}
	return nil
}

// move puts each value of *v at its position. It exchanges the memory of *v and *spare.
func move[T any](v, spare *[]T, places []int32) {
	if len(*v) != len(places) {
		return
	}
	to := slices.Grow((*spare)[:0], len(places))[:len(places)]
	for i, x := range *v {
		to[places[i]] = x
	}
	*v, *spare = to, *v
}

// A block has at most blockRows rows, and blockText bytes in a column unless it has one row.
const blockRows, blockText = 1 << 15, 4 << 20

// write adds the rows from lo to hi to a partition.
func (w *Writer) write(part, lo, hi int) error {
	for s := w.spool; lo < hi; {
		n, arrays := min(hi-lo, blockRows), make([]*column.Array, len(w.columns))
		for _, v := range w.columns {
			if len(v.Str) > 0 {
				n = vector.FirstText(v.Str[lo:lo+n], blockText)
			}
		}
		for i := range arrays {
			var v vector.Vec
			v.Slice(&w.columns[i], lo, lo+n)
			arrays[i] = v.ArrayIn(w.texts[i])
			if text := arrays[i].Data; int64(cap(text)*len(arrays)) <= w.most/8 {
				w.texts[i] = text
			}
		}
		b, err := s.Write(arrays, &w.frame)
		if err != nil {
			return err
		}
		if slices.Equal(b.dicts, w.dicts) { // with many columns, a list for each block adds up
			b.dicts = w.dicts
		}
		w.dicts = b.dicts
		s.mu.Lock()
		s.blocks[part], s.rows[part], lo = append(s.blocks[part], b), s.rows[part]+int64(n), lo+n
		s.ends[part] = append(s.ends[part], s.rows[part])
		for i, a := range arrays {
			s.codings[i].add(a.Dict)
		}
		s.mu.Unlock()
	}
	return nil
}
