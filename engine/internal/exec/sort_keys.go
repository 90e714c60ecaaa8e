package exec

import (
	"cmp"
	"context"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec/key"
	"github.com/eau2db/eau2/engine/internal/exec/radix"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/system/task"
)

// comparer compares rows by their keys. Each key of a row has a word. If the words of two rows
// differ, they give the order. If they are equal and the key is exact, the rows are equal in this
// key. Otherwise the vectors of the key decide. This is necessary for NULLs, and for strings
// without a common dictionary.
//
// The entry of a row has the leading keys side by side: see sortCode. Only later keys have their
// words stored, and those that are costly to compute.
type comparer struct {
	rows *sortedRows
	keys []comparedKey
	code sortCode
}

// comparedKey is a key of a comparer.
type comparedKey struct {
	plan.SortKey
	dict  *column.Dict // its ranks are the words; may be nil
	exact bool
	text  bool          // the words are the first bytes of strings
	words [][]uint64    // by part; may be nil
	vecs  []*vector.Vec // set with words, unless the key is exact
}

// comparer returns a comparer for the rows, whose code has at most width bits.
func (r *sortedRows) comparer(each forEach, width int) (*comparer, error) {
	c := &comparer{rows: r, keys: make([]comparedKey, len(r.by))}
	for k, by := range r.by {
		dict, exact := r.keyForm(k)
		if dict != nil {
			dict.Rank()
		}
		text := dict == nil && by.Expr.Type() == column.String
		c.keys[k] = comparedKey{SortKey: by, dict: dict, exact: exact, text: text}
	}
	if err := c.chooseCode(each, width); err != nil {
		return nil, err
	}
	for k := c.code.rest.key; k < len(c.keys); k++ {
		if err := c.storeWords(k, each); err != nil {
			return nil, err
		}
	}
	return c, nil
}

// storeWords computes the words of key k for all rows, unless they are there.
func (c *comparer) storeWords(k int, each forEach) error {
	by := &c.keys[k]
	if by.words != nil {
		return nil
	}
	by.words = make([][]uint64, len(c.rows.parts))
	if !by.exact {
		by.vecs = make([]*vector.Vec, len(c.rows.parts))
	}
	return each(len(c.rows.parts), func(p int) {
		v := c.rows.key(p, k)
		if !by.exact {
			by.vecs[p] = v
		}
		by.words[p] = key.OrderedWords(make([]uint64, v.Len()), v, by.dict)
	})
}

// flip returns the bits that are inverted in the words of k, for the order of its rows.
func (k *comparedKey) flip() uint64 {
	if k.Desc {
		return ^uint64(0)
	}
	return 0
}

// keyForm returns the form of key k in all parts. exact is true if its words are enough to compare.
// dict is the dictionary if all strings are codes of the same one, and enough to pay for its ranks.
func (r *sortedRows) keyForm(k int) (dict *column.Dict, exact bool) {
	exact = true
	for p := range r.parts {
		d, null, text := r.parts[p].form(r.by[k].Expr, k)
		exact = exact && !null
		if !text {
			continue
		}
		if p == 0 {
			dict = d
		}
		if d == nil || d != dict || r.by[k].Tie && d.Len() > r.n/16 && !d.Ranked() || r.n <= min(d.Len()/4, 4*vector.Size) {
			dict, exact = nil, false
		}
	}
	return dict, exact
}

// form returns the form of key k in a part, without loading it.
func (p *sortPart) form(e plan.Expr, k int) (dict *column.Dict, null, text bool) {
	if v := p.keys[k]; v != nil {
		return v.Dict, v.Null != nil, v.Type == column.String
	}
	return p.columnForm(e.(*plan.Column).Index)
}

// columnForm is form for column i.
func (p *sortPart) columnForm(i int) (dict *column.Dict, null, text bool) {
	if a := p.array(i); a != nil {
		return a.Dict, a.Valid != nil, a.Type == column.String
	}
	v := p.vecs[i]
	return v.Dict, v.Null != nil, v.Type == column.String
}

// forEach calls f for the numbers below n. It fails if the query ends meanwhile.
type forEach func(n int, f func(i int)) error

// onThreads returns a forEach with several goroutines.
func onThreads(ctx context.Context, threads int) forEach {
	return func(n int, f func(int)) error {
		const step = 4 // batches that are worth a goroutine
		return task.ForRanges(ctx, threads, n, step, func(_, lo, hi int) {
			for i := lo; i < hi; i++ {
				f(i)
			}
		})
	}
}

// serially returns a forEach in the caller's goroutine, which ends when stop returns an error.
func serially(stop func() error) forEach {
	return func(n int, f func(int)) error {
		for i := range n {
			if err := stop(); err != nil {
				return err
			}
			f(i)
		}
		return nil
	}
}

// compare compares two rows that are equal before a place, and then their numbers.
func (c *comparer) compare(a, b radix.Entry, at wordPlace) int {
	ap, ai := placeOf(a)
	bp, bi := placeOf(b)
	for k := at.key; k < len(c.keys); k++ {
		by := &c.keys[k]
		d := cmp.Compare(by.words[ap][ai], by.words[bp][bi])
		if d == 0 && !by.exact {
			d = compareRows(by.vecs[ap], ai, by.vecs[bp], bi)
		}
		if d != 0 && by.Desc {
			return -d
		} else if d != 0 {
			return d
		}
	}
	return cmp.Compare(uint32(a.Row), uint32(b.Row))
}

// compareRows compares two values that have the same word.
func compareRows(a *vector.Vec, i int, b *vector.Vec, j int) int {
	if an, bn := a.IsNull(i), b.IsNull(j); an || bn {
		switch {
		case an && bn:
			return 0
		case an:
			return -1
		}
		return 1
	}
	if a.Type != column.String {
		return 0
	}
	return strings.Compare(stringAt(a, i), stringAt(b, j))
}

func stringAt(v *vector.Vec, i int) string {
	if v.Dict != nil {
		return v.Dict.Value(v.Code[i])
	}
	return v.Str[i]
}
