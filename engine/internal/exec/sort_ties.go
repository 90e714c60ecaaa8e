package exec

import (
	"slices"

	"github.com/eau2db/eau2/engine/internal/exec/key"
)

// wordPlace says by which words the rows are compared. If from is 0, these are the words of key
// number key. Otherwise those words were equal but not exact, and the rows are compared by their
// bytes from byte from on (see tailWord).
type wordPlace struct{ key, from int }

// sort sorts rows by their words, which are those of place at, and then by all places after it. tmp
// must be as long as rows. The sort ends when stop returns an error.
func (c *comparer) sort(rows, tmp []key.Entry, at wordPlace, stop func() error) error {
	if len(rows) < 4 {
		slices.SortFunc(rows, c.compare)
		return nil
	}
	many := len(rows) >= 64
	if many {
		if err := stop(); err != nil {
			return err
		}
	}
	key.RadixSort(rows, tmp)
	if at.key == len(c.keys)-1 && c.exact[at.key] {
		if many {
			return stop()
		}
		return nil
	}
	for i := 0; i < len(rows); {
		j := i + 1
		for j < len(rows) && rows[j].Word == rows[i].Word {
			j++
		}
		if j-i > 1 {
			if err := c.sortEqual(rows[i:j], tmp[i:j], at, stop); err != nil {
				return err
			}
		}
		i = j
	}
	return nil
}

// sortEqual sorts rows that have the same word at a place. Afterwards the rows have this word
// again.
func (c *comparer) sortEqual(rows, tmp []key.Entry, at wordPlace, stop func() error) error {
	word := rows[0].Word
	next, more := c.after(at, word)
	if !more {
		return nil
	}
	next.from = c.common(next, rows[0], rows)
	c.fill(rows, next)
	err := c.sort(rows, tmp, next, stop)
	for i := range rows {
		rows[i].Word = word
	}
	return err
}

// after returns the next place at which rows can differ if they have the same word at a place. more
// is false after the last key.
func (c *comparer) after(at wordPlace, word uint64) (next wordPlace, more bool) {
	if !c.exact[at.key] && (at.from == 0 || c.text[at.key] && c.continues(at.key, word)) {
		return wordPlace{at.key, at.from + 1}, true
	}
	return wordPlace{key: at.key + 1}, at.key+1 < len(c.keys)
}

// fill gives the rows their words of a place.
func (c *comparer) fill(rows []key.Entry, at wordPlace) {
	words := c.words[at.key]
	if at.from == 0 {
		for i, e := range rows {
			rows[i].Word = words[e.Row/sortStride][e.Row%sortStride]
		}
		return
	}
	for i, e := range rows {
		rows[i].Word = c.tailWord(at, e.Row)
	}
}

// tailWord returns a word that orders rows whose key is equal up to byte from. It has the next
// seven bytes. Its last byte says whether there are more, or how many there were. It is 0 for NULL.
func (c *comparer) tailWord(at wordPlace, row uint32) uint64 {
	v, i := c.vecs[at.key][row/sortStride], int(row%sortStride)
	w := uint64(0)
	switch {
	case v.IsNull(i):
	case !c.text[at.key]:
		w = 1
	default:
		s := stringAt(v, i)
		w = key.PrefixWord(s[min(at.from, len(s)):])&^0xff | uint64(max(0, min(len(s)-at.from, 8)+8)+1)
	}
	if c.keys[at.key].Desc {
		return ^w
	}
	return w
}

// continues reports whether the string has more bytes than those in word, a result of tailWord.
func (c *comparer) continues(key int, word uint64) bool {
	if c.keys[key].Desc {
		word = ^word
	}
	return word&0xff == 17
}

// common returns the number of bytes at the start of a key that all rows share with first, but at
// least at.from.
func (c *comparer) common(at wordPlace, first key.Entry, rows []key.Entry) int {
	if at.from == 0 || !c.text[at.key] {
		return at.from
	}
	text := func(e key.Entry) string {
		v, i := c.vecs[at.key][e.Row/sortStride], int(e.Row%sortStride)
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
