package function

import (
	"cmp"
	"encoding/binary"
	"math"
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/nested"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/codec"
	"github.com/eau2db/eau2/internal/collate"
)

// MaxN and MinN return a list of the values in the n rows with the largest or smallest keys. Their
// arguments are the value, its key, n, and whether the value is nested. SQL cannot name them.
var MaxN, MinN = rankedBy("MAX N", -1), rankedBy("MIN N", 1)

func rankedBy(name string, sign int) *Aggregate {
	return &Aggregate{Name: name, Usage: name, Args: 4, Types: asText, Ordered: true, Grows: true, New: func() PortableState { return &ranked{sign: sign} }}
}

// ranked is the state of MaxN and MinN. It collects up to 2n rows, and then keeps the best n.
type ranked struct {
	sign, n int
	rows    []rankedRow
	full    bool // rows[n-1] is worse than the rows before it, so a row that is worse still is out
	size    int64
	reached int64 // the largest size that Grown has reported
}

type rankedRow struct {
	key      column.Value
	position int64
	json     string
}

func (r rankedRow) size() int64 { return int64(entrySize + len(r.key.Str) + len(r.json)) }

func (s *ranked) compare(a, b rankedRow) int {
	return cmp.Or(s.sign*a.key.Compare(b.key), cmp.Compare(a.position, b.position))
}

func (s *ranked) Add(args []*vector.Vec, i int) error {
	r := rankedRow{key: args[1].Value(i), position: args[4].Int[i]}
	if s.full && s.compare(r, s.rows[s.n-1]) > 0 {
		return nil
	}
	var t collate.Type
	if args[3].Bool[i] {
		t = collate.AnyJSON
	}
	r.key.Str, r.json = strings.Clone(r.key.Str), string(nested.Append(nil, args[0], i, &t))
	s.add(int(args[2].Int[i]), r)
	return nil
}

func (s *ranked) add(n int, r rankedRow) {
	if s.n == 0 {
		s.n = max(1, min(n, MaxRows))
	}
	s.rows, s.size = append(s.rows, r), s.size+r.size()
	if len(s.rows) >= 2*s.n {
		s.trim()
	}
}

func (s *ranked) trim() {
	slices.SortFunc(s.rows, s.compare)
	if len(s.rows) > s.n {
		for _, r := range s.rows[s.n:] {
			s.size -= r.size()
		}
		s.rows, s.full = slices.Delete(s.rows, s.n, len(s.rows)), true
	}
}

// Grown implements GrowingState.
func (s *ranked) Grown() int64 {
	n := max(s.size-s.reached, 0)
	s.reached += n
	return n
}

func (s *ranked) Merge(other State) {
	o := other.(*ranked)
	for _, r := range o.rows {
		s.add(o.n, r)
	}
}

func (s *ranked) Result(out *vector.Vec, i int) error {
	s.trim()
	b := append(out.Tail(), '[')
	for _, r := range s.rows {
		b = append(append(b, r.json...), ',')
	}
	return setText(out, i, closeList(b))
}

func (s *ranked) AppendBinary(b []byte) ([]byte, error) {
	b = binary.AppendUvarint(binary.AppendVarint(b, int64(s.n)), uint64(len(s.rows)))
	for _, r := range s.rows {
		b = codec.AppendText(binary.AppendVarint(AppendValue(b, r.key), r.position), r.json)
	}
	return b, nil
}

func (s *ranked) UnmarshalBinary(b []byte) error {
	r := codec.Reader{B: b}
	n := int(r.Varint())
	for rows := r.Count(math.MaxInt); rows > 0 && r.Err == nil; rows-- {
		s.add(n, rankedRow{ReadValue(&r), r.Varint(), r.Text()})
	}
	return r.End()
}

// discrete is the state of QUANTILE_DISC. Numbers are words with the order of their values.
type discrete struct {
	p     float64
	words []int64
	texts []string
	grown int64
}

// orderedBits converts between the bits of a FLOAT and a word with its order.
func orderedBits(w int64) int64 { return w ^ int64(uint64(w>>63)>>1) }

func (s *discrete) Add(args []*vector.Vec, i int) error {
	switch v := args[0].Value(i); v.Type {
	case column.String:
		s.texts, s.grown = append(s.texts, strings.Clone(v.Str)), s.grown+int64(32+len(v.Str))
	case column.Float:
		s.words, s.grown = append(s.words, orderedBits(int64(math.Float64bits(v.Float)))), s.grown+16
	default:
		s.words, s.grown = append(s.words, v.Int), s.grown+16
	}
	return nil
}

// Grown implements GrowingState.
func (s *discrete) Grown() (n int64) {
	n, s.grown = s.grown, 0
	return n
}

func (s *discrete) Merge(other State) {
	o := other.(*discrete)
	s.words, s.texts, s.grown = append(s.words, o.words...), append(s.texts, o.texts...), s.grown+max(o.grown, int64(16*(len(o.words)+len(o.texts))))
}

func (s *discrete) Result(out *vector.Vec, i int) error {
	n := len(s.words) + len(s.texts)
	k := max(n-int(float64(n)-float64(s.p*float64(n))), 1) - 1
	if out.Type == column.String {
		slices.Sort(s.texts)
		out.Str[i] = s.texts[k]
		return nil
	}
	slices.Sort(s.words)
	out.Set(i, column.Value{Valid: true, Int: s.words[k], Float: math.Float64frombits(uint64(orderedBits(s.words[k])))})
	return nil
}

func (s *discrete) AppendBinary(b []byte) ([]byte, error) {
	for _, w := range s.words {
		b = AppendValue(b, column.IntValue(w))
	}
	for _, text := range s.texts {
		b = AppendValue(b, column.StringValue(text))
	}
	return b, nil
}

func (s *discrete) UnmarshalBinary(b []byte) error {
	r, v := codec.Reader{B: b}, []*vector.Vec{new(vector.Vec)}
	for first := true; (first || len(r.B) > 0) && r.Err == nil; first = false {
		v[0].Fill(ReadValue(&r), 1)
		_ = s.Add(v, 0) // it never fails
	}
	return r.End()
}
