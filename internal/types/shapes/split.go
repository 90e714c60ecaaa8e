package shapes

import (
	"errors"
	"math"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"unicode/utf8"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/types/decimal"
	"github.com/eau2db/eau2/internal/types/jsontext"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// MaxLeaves is the greatest number of leaves of a table.
const MaxLeaves = 256

// LeavesOf returns the leaves for columns of some kinds: the members of structs that are not
// nested, and the lengths of lists. If there are too many, the deepest are left out.
func LeavesOf(kinds sqltype.Kinds) (leaves []Leaf) {
	var queue []Leaf
	for col, k := range kinds {
		if k.IsNested() {
			queue = append(queue, Leaf{Col: col, Path: "$", Type: k.Type()})
		}
	}
	for ; len(queue) > 0 && len(leaves) < MaxLeaves; queue = queue[1:] {
		switch l := queue[0]; {
		case l.Type.IsList():
			leaves = append(leaves, Leaf{Col: l.Col, Path: l.Path, Type: sqltype.Type{Storage: column.Int}, Length: true})
		case l.Type.Sub == sqltype.Blob: // the child holds a BLOB's text, not its bytes
		case !l.Type.IsNested():
			l.Type = l.Type.Coarse()
			leaves = append(leaves, l)
		default:
			for _, m := range l.Type.Members() {
				if utf8.ValidString(m.Name) {
					queue = append(queue, Leaf{Col: l.Col, Path: memberPath(l.Path, m.Name), Type: m.Type})
				}
			}
		}
	}
	return leaves
}

// Splitter makes the arrays of some leaves, and the stored form of nested columns. Any number of
// goroutines may use it.
type Splitter struct {
	dicts []leafDict // one for each leaf; only those with strings have a DictBuilder
	// For a stream: the kinds of the columns. A leaf is Unused as soon as the texts would widen a
	// type on its path.
	kinds sqltype.Kinds

	mu      sync.Mutex
	leaves  []Leaf
	idle    [][]*leafBuilder
	parsers map[int][]*Parser // idle parsers, by column
}

// NewSplitter returns a Splitter for the chunks of a table. grow reserves memory for dictionaries.
func NewSplitter(leaves []Leaf, grow func(bytes int64) error) *Splitter {
	return newSplitter(leaves, 0, grow)
}

// NewStreamSplitter returns a Splitter whose arrays are consumed at once, and have dictionaries
// that extend the earlier ones. The texts must have closed quotes and brackets, because it reads
// each only up to its last leaf.
func NewStreamSplitter(leaves []Leaf, kinds sqltype.Kinds) *Splitter {
	s := newSplitter(leaves, 1<<14, func(int64) error { return nil }) // more do not pay for one query
	s.kinds = kinds
	return s
}

func newSplitter(leaves []Leaf, dictLimit int, grow func(int64) error) *Splitter {
	s := &Splitter{leaves: slices.Clone(leaves), dicts: make([]leafDict, len(leaves)), parsers: map[int][]*Parser{}}
	for i, l := range leaves {
		d := &s.dicts[i]
		if l.Type.Storage == column.String {
			d.DictBuilder = column.NewDictBuilder(dictLimit)
			d.Ask(func(bytes int64) error {
				if d.unique.Load() {
					return errUnique
				}
				return grow(bytes)
			})
		}
	}
	return s
}

// Leaves returns the leaves. Those are Unused that some text so far did not fit.
func (s *Splitter) Leaves() []Leaf {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clone(s.leaves)
}

// Dicts returns the dictionary of each leaf, or nil.
func (s *Splitter) Dicts() []*column.DictBuilder {
	dicts := make([]*column.DictBuilder, len(s.dicts))
	for i := range s.dicts {
		dicts[i] = s.dicts[i].DictBuilder
	}
	return dicts
}

// Split returns an array of n rows for each leaf. texts returns the array of a nested column. If
// that is nil, its leaves become Unused.
func (s *Splitter) Split(n int, texts func(col int) *column.Array) []*column.Array {
	_, leaves := s.Store(n, nil, texts)
	return leaves
}

// Store is Split, and also returns what a table stores in place of the columns whose kinds are
// nested, or take Decimals. It is nil for those that stay text.
func (s *Splitter) Store(n int, kinds sqltype.Kinds, texts func(col int) *column.Array) (columns, leaves []*column.Array) {
	all := s.builders()
	byColumn := map[int][]*leafBuilder{}
	for _, b := range all {
		if !b.Unused {
			byColumn[b.Col] = append(byColumn[b.Col], b)
		}
	}
	columns = make([]*column.Array, len(kinds))
	for col, k := range kinds {
		if a := texts(col); a != nil && k.IsNested() {
			columns[col], byColumn[col] = s.store(col, k.Type(), a, byColumn[col])
		}
	}
	for col, some := range byColumn {
		if len(some) == 0 {
			continue
		}
		if a := texts(col); a != nil && a.Layout == column.Decimals && a.Lengths == some[0].LengthScale() {
			addDecimals(a, some)
		} else if a == nil || !s.split(textsOf(a), some) {
			markUnused(some)
		}
	}
	arrays := make([]*column.Array, len(all))
	for i, b := range all {
		arrays[i] = b.finish(n)
	}
	for col, k := range kinds {
		if a := texts(col); a != nil && TakesDecimals(k) && a.Padded == keepsSpelling(k) {
			columns[col] = storedDecimals(a, k.Scale, byColumn[col])
		}
	}
	s.release(all, arrays)
	return columns, arrays
}

// release takes back the builders of a chunk. It gives the arrays of a stream their dictionaries.
func (s *Splitter) release(all []*leafBuilder, arrays []*column.Array) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for i, b := range all {
		s.leaves[i].Unused = s.leaves[i].Unused || b.Unused
		if a := arrays[i]; s.kinds != nil && a.Layout >= column.Code8 && a.Layout <= column.Code32 {
			if b.dict.latest == nil || b.dict.latest.Len() < b.dict.Len() {
				b.dict.latest = b.dict.Partial()
			}
			a.Dict = b.dict.latest
		}
	}
	s.idle = append(s.idle, all)
}

func isInUse(b *leafBuilder) bool { return !b.Unused }

func markUnused(leaves []*leafBuilder) {
	for _, b := range leaves {
		b.Unused = true
	}
}

// textsOf returns a with texts in place of children.
func textsOf(a *column.Array) *column.Array {
	if a.Layout.IsNested() {
		return a.Texts()
	}
	return a
}

// store returns the stored form of a nested column, or nil, and those of its leaves that are none
// of its children, and so have no rows yet.
func (s *Splitter) store(col int, t sqltype.Type, a *column.Array, leaves []*leafBuilder) (_ *column.Array, rest []*leafBuilder) {
	if a.Weight(0, a.N) < int64(MinStoredBytes) || a.HasNumbers() {
		return nil, leaves
	}
	parsed := a
	if !a.Layout.IsNested() {
		p := s.takeParser(col, t)
		if parsed = p.Parse(a); parsed == nil {
			return nil, leaves
		}
		defer s.putParser(col, p)
	}
	to := storer{leaves: addMagnitude(parsed, leaves)}
	r := to.stored(parsed, sqltype.NewTree(t), "$")
	r.Stats.Min, r.Stats.Max, r.Stats.Distinct = a.Stats.Min, a.Stats.Max, a.Stats.Distinct
	r.Stats.Loose = a.Stats.Loose
	return r, to.leaves
}

func (s *Splitter) takeParser(col int, t sqltype.Type) (p *Parser) {
	s.mu.Lock()
	defer s.mu.Unlock()
	last := len(s.parsers[col]) - 1
	if last < 0 {
		return NewParser(t)
	}
	p, s.parsers[col] = s.parsers[col][last], s.parsers[col][:last]
	return p
}

func (s *Splitter) putParser(col int, p *Parser) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.parsers[col] = append(s.parsers[col], p)
}

// builders returns an empty builder for each leaf.
func (s *Splitter) builders() (all []*leafBuilder) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if last := len(s.idle) - 1; last >= 0 {
		all, s.idle = s.idle[last], s.idle[:last]
		return all
	}
	for i, l := range s.leaves {
		b := &leafBuilder{Leaf: l, dict: &s.dicts[i], Builder: column.NewBuilder(l.Type.Storage, s.dicts[i].DictBuilder)}
		if l.Type.Of.IsTime() {
			b.FindTimes(l.Type.Of)
		}
		all = append(all, b)
		if s.kinds != nil {
			b.Brief()
		}
	}
	return all
}

// split adds the parts of the texts in a to some leaves of its column. It returns false if that is
// not possible for any of them.
func (s *Splitter) split(a *column.Array, leaves []*leafBuilder) bool {
	if leaves = addMagnitude(a, leaves); len(leaves) == 0 {
		return true
	}
	if leaves[0].IsNumber() { // a number leaf fails independently of the units leaves after it
		leaves[0].Unused = !leaves[0].addNumbers(a)
		if len(leaves) > 1 && !addUnits(a, leaves[1:]) {
			markUnused(leaves[1:])
		}
		return true
	}
	if leaves[0].IsUnits() {
		return addUnits(a, leaves)
	}
	if leaves[0].IsOfInterval() {
		return addIntervals(a, leaves)
	}
	if leaves[0].IsValue() { // any other column has no more than one, and then no others
		return len(leaves) == 1 && leaves[0].addValues(a)
	}
	var t Tree
	for _, b := range leaves {
		path, err := jsontext.ParsePath(b.Path)
		b.node = &t.root
		if err != nil {
			return false
		}
		for _, step := range path {
			if b.node.named[step.Key] == nil {
				t.add(b.node, step.Key)
			}
			b.node = b.node.named[step.Key]
		}
		b.node.leaf = true
		if s.kinds == nil {
			b.node.seen = isText // keeps strings from being tried as dates
		}
	}
	t.fixed = true
	for row := range a.N {
		t.row, t.left = row+1, -1
		if s.kinds != nil {
			t.left = len(leaves)
		}
		text := textOf(a, row)
		if !slices.ContainsFunc(leaves, isInUse) || !a.IsNull(row) && !t.Add(text) {
			return false
		}
		for _, b := range leaves {
			if n := b.node; n.row == t.row {
				b.add(text[n.lo:n.hi])
			} else {
				b.add("null")
			}
		}
	}
	k := s.kinds.At(leaves[0].Col)
	return !k.IsNested() || Widen(k.Type(), t.Type()).Kind == k
}

// textOf returns a row of a without a copy.
func textOf(a *column.Array, row int) string {
	if a.HasNumbers() || a.IsNull(row) || a.Layout == column.Decimals {
		return a.Value(row).Str
	}
	return a.Text(row)
}

// leafDict is the dictionary of a leaf. It gives up sooner than that of a column if strings do not
// repeat, because nested values often have many unique ids.
type leafDict struct {
	*column.DictBuilder
	rows   atomic.Int64 // rows that are not NULL
	unique atomic.Bool
	latest *column.Dict // the latest snapshot of the dictionary, for a stream
}

var errUnique = errors.New("the strings do not repeat")

// countLookups notes that further strings were looked up.
func (d *leafDict) countLookups(n int) {
	const enough = 1 << 15
	if d.DictBuilder == nil {
		return
	}
	if rows := d.rows.Add(int64(n)); rows >= enough && rows-int64(n) < enough {
		d.unique.Store(int64(d.Len()) > rows-rows/64)
	}
}

// leafBuilder collects the values of a leaf. Strings wait in text, because a dictionary looks up
// many faster than one.
type leafBuilder struct {
	Leaf
	*column.Builder
	dict         *leafDict
	node         *node
	finished     *column.Array // the array of the last chunk
	strings      int           // the number of strings in text
	text         []byte
	starts, ends []uint32
}

// add adds the value of a part of a text, which the Tree has checked.
func (b *leafBuilder) add(part string) {
	switch storage := b.Leaf.Type.Storage; {
	case storage == column.String:
		start, end := uint32(1), uint32(0) // NULL
		if part != "null" {
			start, b.text = uint32(len(b.text)), append(b.text, jsontext.Text(part)...)
			end, b.strings = uint32(len(b.text)), b.strings+1
		}
		b.starts, b.ends = append(b.starts, start), append(b.ends, end)
		if len(b.starts) == 512 {
			b.flush()
		}
	case part == "null":
		b.AppendNull()
	case b.Length:
		b.AppendInt(int64(b.node.count))
		b.Unused = b.Unused || part[0] != '['
	case storage == column.Bool:
		b.AppendBool(part == "true")
		b.Unused = b.Unused || part != "true" && part != "false"
	case storage == column.Int:
		n, err := strconv.ParseInt(part, 10, 64)
		b.AppendInt(n)
		b.Unused = b.Unused || err != nil || part == "-0"
	default:
		f, err := strconv.ParseFloat(part, 64)
		b.AppendFloat(f)
		b.Unused = b.Unused || err != nil || math.IsNaN(f) || math.IsInf(f, 0)
		if b.Leaf.Type.IsWide() && !b.Unused {
			n, _, _ := decimal.Parse(part)
			_, exact := n.Float64()
			b.Unused = !exact
		}
	}
}

// finish returns the n rows of a chunk. Those of an Unused leaf are NULL.
func (b *leafBuilder) finish(n int) *column.Array {
	b.flush()
	if !b.Unused {
		b.finished = b.Finish()
	} else if last := b.finished; last == nil || last.N != n || !last.AllNull() {
		b.finished = nullsOf(b.Leaf.Type.Storage, n)
	}
	return new(*b.finished)
}

func nullsOf(t column.Type, n int) *column.Array {
	a := column.NewNulls(n)
	switch t {
	case column.Int:
		return column.NarrowInts(make([]int64, n), a.Valid)
	case column.Float:
		return column.Floats(make([]float64, n), a.Valid)
	case column.String:
		return column.Texts(make([]int32, n+1), []byte{}, a.Valid)
	}
	return a
}

func (b *leafBuilder) flush() {
	b.ExtendStrings(b.text, b.starts, b.ends)
	b.dict.countLookups(b.strings)
	b.text, b.starts, b.ends, b.strings = b.text[:0], b.starts[:0], b.ends[:0], 0
}
