package function

import (
	"cmp"
	"encoding/binary"
	"maps"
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
	if s.rows, s.size = append(s.rows, r), s.size+r.size(); len(s.rows) >= 2*s.n {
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
	l := lists{out: out}
	b := l.open('[')
	for _, r := range s.rows {
		b = append(append(b, r.json...), ',')
	}
	return l.close(i, b, ']')
}

func (s *ranked) AppendBinary(b []byte) ([]byte, error) {
	b = binary.AppendUvarint(binary.AppendVarint(b, int64(s.n)), uint64(len(s.rows)))
	for _, r := range s.rows {
		b = codec.AppendText(binary.AppendVarint(appendValue(b, r.key), r.position), r.json)
	}
	return b, nil
}

func (s *ranked) UnmarshalBinary(b []byte) error {
	r := codec.Reader{B: b}
	n := int(r.Varint())
	for rows := r.Count(math.MaxInt); rows > 0 && r.Err == nil; rows-- {
		s.add(n, rankedRow{readValue(&r), r.Varint(), r.Text()})
	}
	return r.End()
}

// discrete returns a state of QUANTILE_DISC.
func discrete(p float64) PortableState {
	return newFrequencies(func(s *frequencies) (value column.Value, _ error) {
		all := int64(0)
		for _, rows := range s.rows {
			all += *rows
		}
		left := all - int64(float64(all)-float64(p*float64(all)))
		for _, value = range slices.SortedFunc(maps.Keys(s.rows), column.Value.Compare) {
			if left -= *s.rows[value]; left <= 0 {
				break
			}
		}
		return value, nil
	})()
}
