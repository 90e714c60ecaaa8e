package exec

import (
	"cmp"
	"context"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec/key"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/system/task"
)

// comparer compares rows by their keys. Each key of each part is turned into a slice of words. If
// the words of two rows differ, they give the order. If they are equal and the key is exact, the
// rows are equal in this key. Otherwise the vectors of the key decide. This is necessary for NULLs,
// and for strings without a common dictionary.
type comparer struct {
	rows   *sortedRows
	keys   []plan.SortKey
	exact  []bool
	words  [][][]uint64    // indexed by key and part
	vecs   [][]*vector.Vec // likewise, for keys that are not exact
	text   []bool          // the words are the first bytes of strings
	packed bool            // the first key stands for several: see pack
}

// comparer returns a comparer for the rows, with the words of all keys.
func (r *sortedRows) comparer(each forEach) (*comparer, error) {
	n := len(r.by)
	c := &comparer{rows: r, keys: r.by, exact: make([]bool, n), text: make([]bool, n), words: make([][][]uint64, n), vecs: make([][]*vector.Vec, n)}
	for k := range r.by {
		if err := c.makeWords(k, each); err != nil {
			return nil, err
		}
	}
	return c, c.pack(each)
}

// makeWords computes the words of key k.
func (c *comparer) makeWords(k int, each forEach) error {
	dict, exact := c.rows.keyForm(k)
	c.exact[k] = exact
	c.words[k] = make([][]uint64, len(c.rows.parts))
	if !exact {
		c.vecs[k] = make([]*vector.Vec, len(c.rows.parts))
	}
	if dict != nil {
		dict.Rank()
	}
	c.text[k] = dict == nil && c.keys[k].Expr.Type() == column.String
	return each(len(c.rows.parts), func(p int) {
		v := c.rows.key(p, k)
		if !exact {
			c.vecs[k][p] = v
		}
		words := key.OrderedWords(make([]uint64, v.Len()), v, dict)
		if c.keys[k].Desc {
			for i, w := range words {
				words[i] = ^w
			}
		}
		c.words[k][p] = words
	})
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
	v := p.keys[k]
	if v == nil {
		i := e.(*plan.Column).Index
		if a := p.arrays[i]; a != nil {
			return a.Dict, a.Valid != nil, a.Type == column.String
		}
		if p.hasUUIDs(i) {
			return nil, p.own[i].Valid != nil, true
		}
		v = p.vecs[i]
	}
	return v.Dict, v.Null != nil, v.Type == column.String
}

// forEach calls f for the numbers below n. It fails if the query ends meanwhile.
type forEach func(n int, f func(i int)) error

// onThreads returns a forEach with several goroutines.
func onThreads(ctx context.Context, threads int) forEach {
	return func(n int, f func(int)) error {
		return task.ForEach(ctx, min(threads, n/2), n, func(_ context.Context, _, i int) error {
			f(i)
			return nil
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

// entries returns all rows in the order of their numbers.
func (c *comparer) entries(each forEach) ([]key.Entry, error) {
	starts := make([]int, len(c.rows.parts))
	for p := 1; p < len(starts); p++ {
		starts[p] = starts[p-1] + c.rows.parts[p-1].n
	}
	out := make([]key.Entry, c.rows.n)
	return out, each(len(starts), func(p int) {
		out := out[starts[p]:][:c.rows.parts[p].n]
		for i := range out {
			out[i].Row = uint32(p*sortStride + i)
		}
		if len(c.words) > 0 {
			for i, w := range c.words[0][p] {
				out[i].Word = w
			}
		}
	})
}

// compare compares two rows by all keys, and then by their numbers.
func (c *comparer) compare(a, b key.Entry) int {
	if d := cmp.Compare(a.Word, b.Word); d != 0 {
		return d
	}
	ab, ai := a.Row/sortStride, int(a.Row%sortStride)
	bb, bi := b.Row/sortStride, int(b.Row%sortStride)
	for k, words := range c.words {
		if d := cmp.Compare(words[ab][ai], words[bb][bi]); d != 0 {
			return d
		}
		if c.exact[k] {
			continue
		}
		if d := compareRows(c.vecs[k][ab], ai, c.vecs[k][bb], bi); d != 0 {
			if c.keys[k].Desc {
				return -d
			}
			return d
		}
	}
	return cmp.Compare(a.Row, b.Row)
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
