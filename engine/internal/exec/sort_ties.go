package exec

import (
	"context"
	"math"
	"slices"
	"sync"

	"github.com/eau2db/eau2/engine/internal/exec/key"
	"github.com/eau2db/eau2/engine/internal/exec/radix"
	"github.com/eau2db/eau2/internal/system/task"
)

// wordPlace says by which words the rows are compared. If from is 0, these are the words of key
// number key. Otherwise those words were equal but not exact, and the rows are compared by their
// bytes from byte from on (see tailWord).
type wordPlace struct{ key, from int }

// tieRows is the number of rows with equal codes that a worker gives their next words at a time.
const tieRows = 1 << 14

// sortParallel returns all rows of c, sorted, with their codes.
func sortParallel(ctx context.Context, threads int, c *comparer) ([]radix.Entry, error) {
	var recoded recodedRows
	p := radix.Parallel{Threads: threads}
	if c.code.rest.key < len(c.keys) {
		p.Ties = &sortTies{c, wordPlace{key: -1}, &recoded}
	}
	order, err := p.Sort(ctx, c.source())
	if err != nil {
		return nil, err
	}
	return order, task.ForEach(ctx, threads, len(recoded.runs), func(_ context.Context, _, i int) error {
		setCodes(recoded.runs[i], recoded.codes[i])
		return nil
	})
}

// sortTies is the radix.Ties of rows that have the words of a place, or for key -1 their codes.
type sortTies struct {
	*comparer
	at      wordPlace
	recoded *recodedRows
}

// recodedRows has runs of rows whose equal codes have been replaced by later words.
type recodedRows struct {
	mu    sync.Mutex
	runs  [][]radix.Entry
	codes []radix.Entry // the code of each run
}

func (t *sortTies) Break(s *radix.Sorter, rows []radix.Entry, stop func() error) error {
	return t.breakTies(s, rows, t.at, stop)
}

func (t *sortTies) Next(ctx context.Context, threads int, rows []radix.Entry) (radix.Ties, error) {
	next := t.after(t.at, rows[0].Order)
	if next.key == len(t.keys) {
		return nil, nil
	}
	if t.at.key < 0 {
		t.recoded.mu.Lock()
		for run := range slices.Chunk(rows, 8*tieRows) {
			t.recoded.runs, t.recoded.codes = append(t.recoded.runs, run), append(t.recoded.codes, run[0])
		}
		t.recoded.mu.Unlock()
	}
	common := slices.Repeat([]int{math.MaxInt}, threads)
	err := task.ForRanges(ctx, threads, len(rows), tieRows, func(worker, lo, hi int) {
		common[worker] = min(common[worker], t.common(next, rows[0], rows[lo:hi]))
	})
	if err != nil {
		return nil, err
	}
	next.from = slices.Min(common)
	err = task.ForRanges(ctx, threads, len(rows), tieRows, func(_, lo, hi int) { t.fill(rows[lo:hi], next) })
	return &sortTies{t.comparer, next, t.recoded}, err
}

// sort sorts rows that have their codes, on one thread. It ends when stop returns an error.
func (c *comparer) sort(rows []radix.Entry, stop func() error) error {
	var s radix.Sorter
	if err := s.SortCodes(rows, stop); err != nil || c.code.rest.key == len(c.keys) {
		return err
	}
	return c.breakTies(&s, rows, wordPlace{key: -1}, stop)
}

// breakTies sorts rows that are sorted by their words of a place by all places after it.
func (c *comparer) breakTies(s *radix.Sorter, rows []radix.Entry, at wordPlace, stop func() error) error {
	if at.key == len(c.keys)-1 && c.keys[at.key].exact {
		return nil
	}
	for i := 0; i < len(rows); {
		j := i + 1
		for j < len(rows) && rows[j].Order == rows[i].Order && rows[j].Partition == rows[i].Partition {
			j++
		}
		if j-i > 1 {
			if err := c.sortEqual(s, rows[i:j], at, stop); err != nil {
				return err
			}
		}
		i = j
	}
	return nil
}

// sortEqual sorts rows that have the same word at a place. Afterwards the rows have this word
// again.
func (c *comparer) sortEqual(s *radix.Sorter, rows []radix.Entry, at wordPlace, stop func() error) error {
	first := rows[0]
	next := c.after(at, first.Order)
	if next.key == len(c.keys) {
		return nil
	}
	if len(rows) < 4 {
		for i := 1; i < len(rows); i++ {
			for k := i; k > 0 && c.compare(rows[k], rows[k-1], next) < 0; k-- {
				rows[k], rows[k-1] = rows[k-1], rows[k]
			}
		}
		return nil
	}
	next.from = c.common(next, first, rows)
	c.fill(rows, next)
	err := s.SortCodes(rows, stop)
	if err == nil {
		err = c.breakTies(s, rows, next, stop)
	}
	setCodes(rows, first)
	return err
}

func setCodes(rows []radix.Entry, code radix.Entry) {
	for i := range rows {
		rows[i].Order, rows[i].Partition = code.Order, code.Partition
	}
}

// after returns the next place at which rows can differ if they have the same word at a place. That
// may be behind the last key.
func (c *comparer) after(at wordPlace, word uint64) wordPlace {
	if at.key < 0 {
		return c.code.rest
	}
	if by := &c.keys[at.key]; !by.exact && (at.from == 0 || by.text && continues(word^by.flip())) {
		return wordPlace{at.key, at.from + 1}
	}
	return wordPlace{key: at.key + 1}
}

// fill gives rows with equal codes their words of a place.
func (c *comparer) fill(rows []radix.Entry, at wordPlace) {
	by := &c.keys[at.key]
	flip := by.flip()
	if at.from == 0 {
		for i, e := range rows {
			p, row := placeOf(e)
			rows[i].Order = by.words[p][row] ^ flip
		}
		return
	}
	for i, e := range rows {
		rows[i].Order = by.tailWord(at.from, e) ^ flip
	}
}

// tailWord returns a word that orders rows whose key is equal up to byte from. It has the next
// seven bytes. Its last byte says whether there are more, or how many there were. It is 0 for NULL.
func (k *comparedKey) tailWord(from int, e radix.Entry) uint64 {
	p, i := placeOf(e)
	switch {
	case k.vecs[p].IsNull(i):
		return 0
	case !k.text:
		return 1
	}
	s := stringAt(k.vecs[p], i)
	return key.PrefixWord(s[min(from, len(s)):])&^0xff | uint64(max(0, min(len(s)-from, 8)+8)+1)
}

// continues reports whether the string has more bytes than those in word, a result of tailWord.
func continues(word uint64) bool { return word&0xff == 17 }

// common returns the number of bytes at the start of a key that all rows share with first, but at
// least at.from.
func (c *comparer) common(at wordPlace, first radix.Entry, rows []radix.Entry) int {
	if at.from == 0 || !c.keys[at.key].text {
		return at.from
	}
	text := func(e radix.Entry) string {
		p, i := placeOf(e)
		v := c.keys[at.key].vecs[p]
		if v.IsNull(i) {
			return ""
		}
		return stringAt(v, i)
	}
	all := text(first)
	for _, e := range rows {
		s := text(e)
		n := min(len(s), len(all))
		if n <= at.from {
			return at.from
		}
		if s[at.from:n] != all[at.from:n] {
			for n = at.from; s[n] == all[n]; n++ {
			}
		}
		all = all[:n]
	}
	return max(len(all), at.from)
}
