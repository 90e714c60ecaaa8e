package join

import (
	"cmp"
	"context"
	"errors"
	"math"
	"math/bits"
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec/eval"
	"github.com/eau2db/eau2/engine/internal/exec/key"
	"github.com/eau2db/eau2/engine/internal/plan/optimize"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/kernel"
)

// A bound is an inequality of a join in one form for all types and signs: the word of a build row
// must be at most the limit of the probe row.
type bound struct {
	optimize.Inequality // Left is the build side
	probe               *eval.Program
	strings             sortedStrings // build values
	words               []uint64      // build words: first by row, later by position in the index

	// These serve all bounds but the one by which the index is sorted.
	least []uint64 // the running minimum of words within each slot
	tree  minTree  // nil if the words of each slot descend, so that least decides
}

// load computes the words of the n rows of all, and excludes those that match nothing. It returns
// false if the expression fails for a row: other conditions may keep that row from it.
func (c *bound) load(ctx context.Context, j *Join, all []*vector.Batch, excluded bitmap, n int) (ok bool, err error) {
	c.words = column.MakeHuge[uint64](n)
	var texts []string
	values, null, row, failed := eval.New(c.Left), newBitmap(n), 0, false
	room := vector.NewRoom(j.memory, func(b *vector.Batch) error {
		v, err := values.Eval(b)
		if err != nil {
			failed = !errors.Is(err, vector.ErrRoom)
			return err
		}
		for i, is := range v.Null {
			if is {
				null.set(row + i)
			}
		}
		row += b.Len()
		if v.Type != column.String {
			key.OrderedWords(c.words[row-b.Len():row], v, nil)
			return nil
		}
		texts = append(texts, v.Owned().Strings()...)
		return j.builders[0].memory.Use(v.TextLen() + 48*int64(b.Len()))
	})
	for _, b := range all {
		b.Stop = ctx.Err
		err := cmp.Or(room.Run(b), ctx.Err())
		if failed {
			return false, ctx.Err()
		}
		if err != nil {
			return false, err
		}
	}
	if err := c.rankStrings(ctx, texts); err != nil {
		return false, err
	}
	for i := range c.words {
		switch {
		case !null.has(i):
			c.words[i] ^= c.flip()
		case c.OpenLeft:
			c.words[i] = 0
		case c.OpenRight:
			c.words[i] = math.MaxUint64
		default:
			excluded.set(i)
		}
	}
	return true, nil
}

// flip returns the bits that turn >= into <=.
func (c *bound) flip() uint64 {
	if c.Greater {
		return math.MaxUint64
	}
	return 0
}

// rankStrings gives the strings odd words in their order. Even words are for those between them.
func (c *bound) rankStrings(ctx context.Context, texts []string) error {
	rows := vector.Range(0, len(texts))
	if err := kernel.SortFunc(rows, ctx.Err, func(a, b int32) int { return strings.Compare(texts[a], texts[b]) }); err != nil {
		return err
	}
	distinct := make([]string, 0, len(rows))
	for i, row := range rows {
		if i == 0 || texts[row] != distinct[len(distinct)-1] {
			distinct = append(distinct, texts[row])
		}
		c.words[row] = uint64(2*len(distinct) - 1)
	}
	c.strings = newSortedStrings(distinct)
	return nil
}

// setLimits sets the limits of probe rows with the values v, and excludes those that match nothing.
// The limits of an open bound may let some rows too many pass.
func (c *bound) setLimits(limits []uint64, excluded []bool, v *vector.Vec) {
	if v.Type == column.String {
		for i, s := range v.Strings() {
			rank, found := c.strings.search(s)
			limits[i] = uint64(2 * rank)
			if found {
				limits[i]++
			}
		}
	} else {
		key.OrderedWords(limits, v, nil)
	}
	flip, open := c.flip(), c.OpenLeft || c.OpenRight
	for i, w := range limits {
		w ^= flip
		switch {
		case !c.Strict:
		case w > 0:
			w--
		case !open:
			excluded[i] = true
		}
		limits[i] = w
	}
	for i, null := range v.Null {
		switch {
		case !null:
		case c.OpenLeft:
			limits[i] = 0
		case c.OpenRight:
			limits[i] = math.MaxUint64
		default:
			excluded[i] = true
		}
	}
}

// summarize sets least and tree from the words, whose slots begin at start.
func (c *bound) summarize(start []uint32) {
	c.least = column.MakeHuge[uint64](len(c.words))
	for slot, from := range start[:len(start)-1] {
		least := uint64(math.MaxUint64)
		for at := from; at < start[slot+1]; at++ {
			least = min(least, c.words[at])
			c.least[at] = least
		}
	}
	if !slices.Equal(c.least, c.words) {
		c.tree = newMinTree(c.words)
	}
}

// leafWords is the number of words for which a leaf of a minTree stands.
const leafWords = 16

// minTree is a segment tree of minima, in the layout of a binary heap.
type minTree []uint64

func newMinTree(words []uint64) minTree {
	leaves := 1 << bits.Len(uint(len(words)/leafWords))
	t := slices.Repeat(minTree{math.MaxUint64}, 2*leaves)
	for at := 0; at < len(words); at += leafWords {
		t[leaves+at/leafWords] = slices.Min(words[at:min(at+leafWords, len(words))])
	}
	for i := leaves - 1; i > 0; i-- {
		t[i] = min(t[2*i], t[2*i+1])
	}
	return t
}

// seek returns the first position from at on whose leaf has a word of at most limit, or
// math.MaxUint32.
func (t minTree) seek(at uint32, limit uint64) uint32 {
	leaves := uint32(len(t) / 2)
	i := leaves + at/leafWords
	for t[i] > limit {
		i = (i + 1) >> bits.TrailingZeros32(i+1) // the largest subtree that begins after this one
		if i == 1 {
			return math.MaxUint32
		}
	}
	for i < leaves {
		i = 2*i + above(t[2*i], limit)
	}
	return max(at, (i-leaves)*leafWords)
}

// above returns 1 if word is above limit and else 0, without a branch.
func above(word, limit uint64) uint32 {
	_, borrow := bits.Sub64(limit, word, 0)
	return uint32(borrow)
}
