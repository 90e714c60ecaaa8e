package key

import (
	"math/bits"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec/eval"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
)

// Set is a hash set of keys that grows batch by batch, for one goroutine.
type Set struct {
	exprs  []*eval.Evaluator
	memory column.Budget
	what   string
	ids    vector.Interner
	// A key has a word for each expression, and then their NULLs, 63 in a word. If it has only
	// small numbers, these are side by side in one word instead.
	wide, narrow wordTable
	rows         []int32
}

// wordTable is a hash table with open addressing. The last word of a key is never 0.
type wordTable struct {
	table    []uint64
	slots, n int
	words    [][]uint64 // the keys to insert
	rows     []int32    // the rows of the keys; after insert, those of the new keys
	hashes   []uint64
}

// NewSet returns an empty set for the values of exprs, or nil if there are none. It reserves
// memory, but releases only what it has outgrown.
func NewSet(exprs []plan.Expr, memory column.Budget, what string) *Set {
	if exprs == nil {
		return nil
	}
	s := &Set{memory: memory, what: what}
	s.wide.words, s.narrow.words = make([][]uint64, len(exprs)+len(exprs)/63+1), make([][]uint64, 1)
	for _, e := range exprs {
		s.exprs = append(s.exprs, eval.New(e))
	}
	return s
}

// Add adds the keys of b. It returns the rows whose keys are new, which are valid until the next
// call.
func (s *Set) Add(b *vector.Batch) ([]int32, error) {
	words := s.wide.words
	for w := range words {
		words[w] = Resize(words[w], b.Len())
		for i := range words[w] {
			words[w][i] = 1 << 63
		}
	}
	for k, e := range s.exprs {
		v, err := e.Eval(b)
		if err == nil {
			err = s.encode(words[k], v)
		}
		if err != nil {
			return nil, err
		}
		for i, null := range vector.BoolBytes(v.Null) {
			words[len(s.exprs)+k/63][i] |= uint64(null) << (k % 63)
		}
	}
	s.pack()
	s.rows = s.rows[:0]
	for _, set := range []*wordTable{&s.narrow, &s.wide} {
		if err := set.reserve(s.memory, s.what); err != nil {
			return nil, err
		}
		set.insert()
		s.rows = append(s.rows, set.rows...)
	}
	if len(s.wide.rows) > 0 {
		slices.Sort(s.rows)
	}
	return s.rows, nil
}

// pack moves the keys that fit in one word from wide to narrow.
func (s *Set) pack() {
	wide, narrow, width := &s.wide, &s.narrow, uint(63/len(s.exprs))
	wide.rows, narrow.rows, narrow.words[0] = wide.rows[:0], narrow.rows[:0], narrow.words[0][:0]
	for i := range wide.words[0] {
		packed, rest := uint64(1), uint64(0)
		for w, words := range wide.words {
			x := words[i] ^ 1<<63
			if w < len(s.exprs) {
				packed, rest = packed<<width|x, rest|x>>width
			} else {
				rest |= x
			}
		}
		if rest == 0 {
			narrow.rows, narrow.words[0] = append(narrow.rows, int32(i)), append(narrow.words[0], packed)
			continue
		}
		for _, words := range wide.words {
			words[len(wide.rows)] = words[i]
		}
		wide.rows = append(wide.rows, int32(i))
	}
}

func (s *Set) encode(dst []uint64, v *vector.Vec) error {
	if v.Type != column.String {
		OrderedWords(dst, v, nil)
		return nil
	}
	bytes := 0
	for i, text := range v.Strings() {
		if v.IsNull(i) {
			continue
		}
		id, isNew := s.ids.Code(text)
		if isNew {
			s.ids.Strings[id], bytes = strings.Clone(text), bytes+len(text)+48
		}
		dst[i] = uint64(id) | 1<<63
	}
	return s.memory.Grow(int64(bytes), s.what)
}

// insert adds the keys in words, and sets rows to the new ones.
func (s *wordTable) insert() {
	width, shift := len(s.words), 65-bits.Len(uint(s.slots))
	rows := s.rows
	s.hashes, s.rows = Resize(s.hashes, len(rows)), rows[:0]
	HashKeys(s.hashes, s.words)
	for _, h := range s.hashes { // prefetch, so that the cache misses overlap
		atomic.LoadUint64(&s.table[int(h>>shift)*width+width-1])
	}
	for i, h := range s.hashes {
		for at, differs := int(h>>shift), uint64(1); differs != 0; at = (at + 1) & (s.slots - 1) {
			slot := s.table[at*width:][:width]
			differs = 0
			if slot[width-1] == 0 {
				for w := range slot {
					slot[w] = s.words[w][i]
				}
				s.rows, s.n = append(s.rows, rows[i]), s.n+1
				break
			}
			for w, x := range slot {
				differs |= x ^ s.words[w][i]
			}
		}
	}
}

// reserve makes room for the keys in words.
func (s *wordTable) reserve(memory column.Budget, what string) error {
	n, width := s.n+len(s.rows), len(s.words)
	if 2*n <= s.slots {
		return nil
	}
	larger := wordTable{slots: 1 << bits.Len(uint(2*n)), words: make([][]uint64, width)}
	if err := memory.Grow(8*int64(larger.slots*width), what); err != nil {
		return err
	}
	larger.table = column.MakeHuge[uint64](larger.slots * width)
	for part := range slices.Chunk(s.table, vector.Size*width) {
		for w := range larger.words {
			larger.words[w] = larger.words[w][:0]
			for at := 0; at < len(part); at += width {
				if part[at+width-1] != 0 {
					larger.words[w] = append(larger.words[w], part[at+w])
				}
			}
		}
		larger.rows = Resize(larger.rows, len(larger.words[0]))
		larger.insert()
	}
	memory.Shrink(8 * int64(len(s.table)))
	s.table, s.slots = larger.table, larger.slots
	return nil
}
