package aggregate

import (
	"encoding/binary"
	"hash/maphash"
	"math"
	"math/bits"
	"slices"
	"strconv"
	"sync/atomic"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/codec"
	"github.com/eau2db/eau2/internal/kernel"
	"github.com/eau2db/eau2/internal/types/jsontext"
)

// frequencies is the state of MODE and HISTOGRAM: the count of each value.
type frequencies struct {
	counts []frequency
	texts  []string // the values of counts, if they are strings
	index  []uint32 // a hash table of the indexes in counts, plus 1; nil while there are few
	typ    column.Type
	grown  int64 // bytes, since the last call of Grown
	result func(s *frequencies) (column.Value, error)
}

// frequency has the word of a value, or the hash of a string.
type frequency struct{ word, rows int64 }

func newFrequencies(result func(s *frequencies) (column.Value, error)) func() PortableState {
	return func() PortableState { return &frequencies{result: result} }
}

const (
	frequencySize  = 80 // roughly the bytes for a value, besides its string
	fewFrequencies = 8  // need no index
)

var frequencySeed = maphash.MakeSeed()

// home returns the place in the index at which the search for a word begins.
func (s *frequencies) home(word int64) int {
	hi, lo := bits.Mul64(uint64(word), 0x9e3779b97f4a7c15)
	return int((hi^lo)*0x9e3779b97f4a7c15>>32) & (len(s.index) - 1)
}

// add counts rows of a value, and reports whether it is new.
func (s *frequencies) add(f frequency, text string) bool {
	found := func(k int) bool { return s.counts[k].word == f.word && (s.texts == nil || s.texts[k] == text) }
	if s.index == nil {
		for k := range s.counts {
			if found(k) {
				s.counts[k].rows += f.rows
				return false
			}
		}
	} else {
		at := s.home(f.word)
		for ; s.index[at] != 0; at = (at + 1) & (len(s.index) - 1) {
			if k := int(s.index[at] - 1); found(k) {
				s.counts[k].rows += f.rows
				return false
			}
		}
		s.index[at] = uint32(len(s.counts) + 1)
	}
	s.counts = append(kernel.Doubled(s.counts), f)
	if s.typ == column.String {
		s.texts = append(kernel.Doubled(s.texts), text)
	}
	s.grown += frequencySize + int64(len(text))
	if len(s.counts) > max(fewFrequencies, len(s.index)/2) {
		s.rehash()
	}
	return true
}

func (s *frequencies) rehash() {
	s.index = make([]uint32, 4<<bits.Len(uint(len(s.counts))))
	for k, f := range s.counts {
		at := s.home(f.word)
		for s.index[at] != 0 {
			at = (at + 1) & (len(s.index) - 1)
		}
		s.index[at] = uint32(k + 1)
	}
}

// addRows counts value i of v several times.
func (s *frequencies) addRows(v *vector.Vec, i int, rows int64) {
	if s.counts == nil {
		s.typ = v.Type
	}
	if v.Type != column.String || s.typ != column.String {
		s.add(frequency{keyWordAt(v, i), rows}, "")
	} else if text := v.Text(i); s.add(frequency{int64(maphash.String(frequencySeed, text)), rows}, text) {
		s.texts[len(s.texts)-1] = keptText(v, i)
	}
}

func (s *frequencies) value(k int) column.Value {
	if s.typ == column.String {
		return column.StringValue(s.texts[k])
	}
	return ValueOfWord(s.typ, s.counts[k].word)
}

func (s *frequencies) Add(args []*vector.Vec, i int) error {
	s.addRows(args[0], i, 1)
	return nil
}

// AddToEach implements BatchState. A second argument says how often each row counts.
func (*frequencies) AddToEach(states []PortableState, args []*vector.Vec) (grown int64) {
	for _, state := range states { // many cache misses overlap in so short a loop
		if counts := state.(*frequencies).counts; len(counts) > 0 {
			atomic.LoadInt64(&counts[0].word)
		}
	}
	for i, state := range states {
		s := state.(*frequencies)
		rows := int64(1)
		if len(args) > 1 {
			rows = args[1].Int[i]
		}
		s.addRows(args[0], i, rows)
		grown += s.Grown()
	}
	return grown
}

func (s *frequencies) Grown() int64 {
	n := s.grown
	s.grown = 0
	return n
}

func (s *frequencies) Merge(other State) {
	o := other.(*frequencies)
	if s.counts == nil {
		s.typ = o.typ
	}
	for k, f := range o.counts {
		s.add(f, o.value(k).Str)
	}
}

func (s *frequencies) Result(out *vector.Vec, i int) error {
	v, err := s.result(s)
	out.Set(i, v)
	return err
}

func (s *frequencies) AppendBinary(b []byte) ([]byte, error) {
	b = binary.AppendUvarint(b, uint64(len(s.counts)))
	for k, f := range s.counts {
		b = binary.AppendVarint(AppendValue(b, s.value(k)), f.rows)
	}
	return b, nil
}

func (s *frequencies) UnmarshalBinary(b []byte) error {
	r := codec.Reader{B: b}
	var v vector.Vec
	for n := r.Count(math.MaxInt); n > 0 && r.Err == nil; n-- {
		v.Fill(ReadValue(&r), 1)
		s.addRows(&v, 0, r.Varint())
	}
	return r.End()
}

// mode returns the most frequent value, the smallest if there is a tie.
func (s *frequencies) mode() (column.Value, error) {
	var best column.Value
	most := int64(0)
	for k, f := range s.counts {
		if f.rows > most || f.rows == most && s.value(k).Compare(best) < 0 {
			best, most = s.value(k), f.rows
		}
	}
	return best, nil
}

// histogram returns an object in JSON that has the number of rows for each value.
func (s *frequencies) histogram() (column.Value, error) { return s.histogramOf(column.Value.String) }

// histogramOf returns the counts as a map, in the order of the values. name gives its keys.
func (s *frequencies) histogramOf(name func(column.Value) string) (column.Value, error) {
	order := vector.Range(0, len(s.counts))
	slices.SortFunc(order, func(a, b int32) int { return s.value(int(a)).Compare(s.value(int(b))) })
	b := []byte{'{'}
	for i, k := range order {
		if i > 0 {
			b = append(b, ", "...)
		}
		b = append(jsontext.AppendString(b, name(s.value(int(k)))), ": "...)
		b = strconv.AppendInt(b, s.counts[k].rows, 10)
		if err := column.CheckString(len(b)); err != nil {
			return column.Value{}, err
		}
	}
	return column.StringValue(string(append(b, '}'))), nil
}
