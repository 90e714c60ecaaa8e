package aggregate

import (
	"encoding/binary"
	"math"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/engine/internal/vector/nested"
	"github.com/eau2db/eau2/internal/codec"
	"github.com/eau2db/eau2/internal/types/jsontext"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// MaxN and MinN return a list of the values in the n rows with the largest or smallest keys. Their
// arguments are the value, its key, n, and whether the value is nested. SQL cannot name them.
var MaxN, MinN = rankedBy("MAX N", -1), rankedBy("MIN N", 1)

func rankedBy(name string, sign int8) *Func {
	return &Func{Name: name, Usage: name, Args: 4, Types: asText, Ordered: true, Grows: true, New: func() PortableState { return &ranked{sign: sign} }}
}

// ranked is the state of MaxN and MinN: a heap of the best n rows, with the worst first.
type ranked struct {
	rows    []rankedRow
	texts   []rankedTexts // indexed by rankedRow.slot; empty as long as no row has any
	size    int64
	reached int64 // the largest size that Grown has reported
	n       int32
	sign    int8
	keyType column.Type
}

// rankedRow has the words of a key and a value.
type rankedRow struct {
	key, value, position int64
	slot                 int32
	valueType            column.Type
	form                 valueForm
}

// valueForm says how a value becomes an element of the list.
type valueForm uint8

const (
	plainValue valueForm = iota
	nestedValue
	formattedValue // the text is the element already
)

type rankedTexts struct{ key, value string }

const rankedRowSize = 128 // a row, its texts, and the room to grow

func (s *ranked) textsOf(r *rankedRow) rankedTexts {
	if int(r.slot) < len(s.texts) {
		return s.texts[r.slot]
	}
	return rankedTexts{}
}

// worse reports whether a row with the string key comes after b, a row of s.
func (s *ranked) worse(a *rankedRow, key string, b *rankedRow) bool {
	if a.key != b.key {
		return a.key > b.key == (s.sign > 0)
	}
	if order := strings.Compare(key, s.textsOf(b).key); order != 0 {
		return order > 0 == (s.sign > 0)
	}
	return a.position > b.position
}

// worseAt is worse for two rows of the heap.
func (s *ranked) worseAt(i, k int) bool {
	a, b := &s.rows[i], &s.rows[k]
	if a.key != b.key {
		return a.key > b.key == (s.sign > 0)
	}
	return s.worse(a, s.textsOf(a).key, b)
}

// wants reports whether a row is among the best n so far.
func (s *ranked) wants(r *rankedRow, key string) bool {
	return len(s.rows) < int(s.n) || !s.worse(r, key, &s.rows[0])
}

// begin must be called before a row is added.
func (s *ranked) begin(n int64, keyType column.Type) {
	if s.n == 0 {
		s.n, s.keyType = int32(max(1, min(n, MaxRows))), keyType
		s.rows = make([]rankedRow, 0, min(s.n, 4))
	}
}

func (s *ranked) Add(args []*vector.Vec, i int) error {
	values, keys := args[0], args[1]
	s.begin(args[2].Int[i], keys.Type)
	r := rankedRow{key: keyWordAt(keys, i), position: args[4].Int[i], valueType: values.Type}
	var texts rankedTexts
	if keys.Type == column.String {
		texts.key = keys.Text(i)
	}
	if !s.wants(&r, texts.key) {
		return nil
	}
	r.value = wordAt(values, i)
	if keys.Type == column.String {
		texts.key = keptText(keys, i)
	}
	if values.Type == column.String {
		texts.value = keptText(values, i)
	}
	if args[3].Bool[i] {
		r.form = nestedValue
	}
	s.insert(&r, texts)
	return nil
}

// AddToEach implements BatchState.
func (*ranked) AddToEach(states []PortableState, args []*vector.Vec) (grown int64) {
	for _, state := range states { // many cache misses overlap in so short a loop
		if rows := state.(*ranked).rows; len(rows) > 0 {
			atomic.LoadInt64(&rows[0].key)
		}
	}
	for i, state := range states {
		s := state.(*ranked)
		if n := len(s.rows); n > 0 && n == int(s.n) {
			if key := keyWordAt(args[1], i); key != s.rows[0].key && key > s.rows[0].key == (s.sign > 0) {
				continue // most rows end here
			}
		}
		_ = s.Add(args, i) // Add never fails
		grown += s.Grown()
	}
	return grown
}

// insert adds a row that s wants. In a full heap, it takes the place of the worst.
func (s *ranked) insert(r *rankedRow, texts rankedTexts) {
	at := len(s.rows)
	if at < int(s.n) {
		r.slot = int32(at)
		s.rows, s.size = append(s.rows, *r), s.size+rankedRowSize
	} else {
		at, r.slot = 0, s.rows[0].slot
		s.rows[0] = *r
	}
	if len(s.texts) > 0 || texts != (rankedTexts{}) {
		if more := cap(s.rows) - len(s.texts); more > 0 {
			s.texts = append(s.texts, make([]rankedTexts, more)...)
		}
		old := &s.texts[r.slot]
		s.size += int64(len(texts.key) + len(texts.value) - len(old.key) - len(old.value))
		*old = texts
	}
	for ; at > 0 && s.worseAt(at, (at-1)/2); at = (at - 1) / 2 {
		s.rows[at], s.rows[(at-1)/2] = s.rows[(at-1)/2], s.rows[at]
	}
	s.sink(at, len(s.rows))
}

// sink moves a row down to its place in the heap of the first n.
func (s *ranked) sink(at, n int) {
	for child := 2*at + 1; child < n; at, child = child, 2*child+1 {
		if child+1 < n && s.worseAt(child+1, child) {
			child++
		}
		if !s.worseAt(child, at) {
			return
		}
		s.rows[at], s.rows[child] = s.rows[child], s.rows[at]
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
		s.begin(int64(o.n), o.keyType)
		if texts := o.textsOf(&r); s.wants(&r, texts.key) {
			s.insert(&r, texts)
		}
	}
}

// elementBuffers has vectors for appendElement.
var elementBuffers = sync.Pool{New: func() any { return new(vector.Vec) }}

// appendElement appends the value of a row in JSON.
func (s *ranked) appendElement(b []byte, r *rankedRow) []byte {
	value := ValueOfWord(r.valueType, r.value)
	value.Str = s.textsOf(r).value
	if r.form == formattedValue {
		return append(b, value.Str...)
	}
	var t sqltype.Type
	if r.form == nestedValue {
		t = sqltype.AnyJSON
	}
	v := elementBuffers.Get().(*vector.Vec)
	defer elementBuffers.Put(v)
	v.Fill(value, 1)
	return nested.Append(b, v, 0, &t)
}

func (s *ranked) Result(out *vector.Vec, i int) error {
	for n := len(s.rows) - 1; n > 0; n-- { // heapsort
		s.rows[0], s.rows[n] = s.rows[n], s.rows[0]
		s.sink(0, n)
	}
	b := append(out.Tail(), '[')
	for k := range s.rows {
		b = append(s.appendElement(b, &s.rows[k]), ',')
	}
	slices.Reverse(s.rows) // a heap again, since a window may add more
	return out.SetText(i, jsontext.CloseList(b))
}

func (s *ranked) AppendBinary(b []byte) ([]byte, error) {
	b = binary.AppendUvarint(binary.AppendVarint(b, int64(s.n)), uint64(len(s.rows)))
	for _, r := range s.rows {
		key := ValueOfWord(s.keyType, r.key)
		key.Str = s.textsOf(&r).key
		b = codec.AppendText(binary.AppendVarint(AppendValue(b, key), r.position), string(s.appendElement(nil, &r)))
	}
	return b, nil
}

func (s *ranked) UnmarshalBinary(b []byte) error {
	r := codec.Reader{B: b}
	n := r.Varint()
	var keys vector.Vec
	for rows := r.Count(math.MaxInt); rows > 0 && r.Err == nil; rows-- {
		key := ReadValue(&r)
		keys.Fill(key, 1)
		s.begin(n, key.Type)
		row := rankedRow{key: keyWordAt(&keys, 0), position: r.Varint(), form: formattedValue}
		texts := rankedTexts{key.Str, r.Text()}
		if s.wants(&row, key.Str) {
			s.insert(&row, texts)
		}
	}
	return r.End()
}
