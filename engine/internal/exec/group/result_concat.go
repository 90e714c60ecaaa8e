package group

import (
	"bytes"
	"fmt"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec/key"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/engine/internal/vector/nested"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/types/shapes"
)

// concatResult is the result of GROUP_CONCAT.
type concatResult struct {
	agg    *plan.Agg
	concat *concat
	typ    column.Type
}

func (s *concatResult) emit(r *reader, state []uint64, off []uint32, out *vector.Vec) error {
	out.Reset(column.String, len(off))
	for i, o := range off {
		runs, err := r.sortedEntries(s.concat, state[o:])
		if err != nil {
			return err
		}
		if len(runs) == 0 {
			setNull(out, i)
			continue
		}
		text, err := s.join(r, out.Tail(), runs, int(state[s.concat.at+int(o)+listCount]))
		if err != nil {
			return fmt.Errorf("GROUP_CONCAT: %w", err)
		}
		out.SetTail(i, text)
	}
	return nil
}

// join appends the n strings of some runs.
func (s *concatResult) join(r *reader, dst []byte, runs [][]uint64, n int) ([]byte, error) {
	size, separator := s.concat.entryWords(), ""
	for left := n; left > 0; {
		r.handles, r.texts = key.Resize(r.handles, min(left, vector.Size)), key.Resize(r.texts, min(left, vector.Size))
		for i := range r.handles {
			if len(runs[0]) == 0 {
				runs = runs[1:]
			}
			r.handles[i], runs[0] = runs[0][1], runs[0][size:]
		}
		length := len(separator) + (len(r.handles)-1)*len(s.agg.Separator)
		if s.typ == column.String {
			r.textsOf(s.concat.value, r.handles)
		}
		for i, h := range r.handles {
			if s.typ != column.String {
				r.texts[i] = r.a.plainValue(s.concat.value, s.typ, h).String()
			}
			length += len(r.texts[i])
		}
		if err := column.CheckString(len(dst) + length); err != nil {
			return nil, err
		}
		if cap(dst)-len(dst) < length {
			expected := length + length/len(r.texts)*(left-len(r.texts))*9/8
			dst = slices.Grow(dst, max(length, min(expected, 16*len(dst))))
		}
		for _, text := range r.texts {
			dst = append(append(dst, separator...), text...)
			separator = s.agg.Separator
		}
		left -= len(r.texts)
	}
	return dst, nil
}

// collectResult is the result of LIST.
type collectResult struct{ concatResult }

func (s *collectResult) emit(r *reader, state []uint64, off []uint32, out *vector.Vec) error {
	out.Reset(column.String, len(off))
	var m nested.Maker
	m.Begin(out)
	n := 0
	for i, o := range off {
		count := int(state[s.concat.at+int(o)+listCount])
		n += count
		if count == 0 {
			setNull(out, i)
		}
		m.EndAt(i, n)
	}
	elements := s.numbers
	if s.typ == column.String {
		elements = s.strings
	}
	a, err := elements(r, state, off, n)
	if err == nil {
		lists := m.Finish(a)
		if s.agg.Separator != "," {
			nested.WithComma(lists, s.agg.Separator)
		}
	}
	return err
}

// values returns the plain words of the n entries of some records, and the bitmap of those that are
// not NULL. That is nil if all are.
func (s *collectResult) values(r *reader, state []uint64, off []uint32, n int) (words []uint64, valid []byte, err error) {
	if err := r.takeForLists(8 * int64(n)); err != nil {
		return nil, nil, err
	}
	words, size := column.MakeHuge[uint64](n)[:0], s.concat.entryWords()
	for _, o := range off {
		runs, err := r.sortedEntries(s.concat, state[o:])
		if err != nil {
			return nil, nil, err
		}
		for _, run := range runs {
			for at := 0; at < len(run); at += size {
				if run[at]&nullEntry != 0 {
					if valid == nil {
						valid = bytes.Repeat([]byte{0xff}, (n+7)/8)
						valid[len(valid)-1] >>= -n & 7
					}
					valid[len(words)>>3] &^= 1 << (len(words) & 7)
				}
				words = append(words, run[at+1])
			}
		}
	}
	return words, valid, nil
}

// numbers returns the n elements of some records, which are no strings.
func (s *collectResult) numbers(r *reader, state []uint64, off []uint32, n int) (*column.Array, error) {
	words, valid, err := s.values(r, state, off, n)
	switch {
	case err != nil:
		return nil, err
	case s.typ == column.Float:
		return column.Floats(floatBits(words), valid), nil
	case s.typ == column.Int:
		return column.Ints(intBits(words), valid), nil
	}
	bools := make([]bool, n)
	for i, w := range words {
		bools[i] = w != 0
	}
	return column.Bools(bools, valid), nil
}

// strings is numbers for strings.
func (s *collectResult) strings(r *reader, state []uint64, off []uint32, n int) (*column.Array, error) {
	handles, _, err := s.values(r, state, off, n)
	if err != nil {
		return nil, err
	}
	if a, err := r.nestedElements(s.concat.value, handles); a != nil || err != nil {
		return a, err
	}
	ends, valid, isJSON := make([]int32, 1, n+1), make([]byte, (n+7)/8), s.agg.Func == aggregate.CollectJSON
	var all []byte
	for some := range slices.Chunk(handles, vector.Size) {
		for i, text := range r.textsOf(s.concat.value, some) {
			row := len(ends) - 1
			if some[i] != 0 && !(isJSON && text == "null") {
				if err := r.takeForLists(int64(8*n + len(all) + len(text))); err != nil {
					return nil, err
				}
				if cap(all)-len(all) < len(text) {
					expected := len(all) / (row + 1) * (n - row) * 9 / 8
					all = slices.Grow(all, max(len(all)/4, min(expected, 16*len(all))))
				}
				all = append(all, text...)
				valid[row>>3] |= 1 << (row & 7)
			}
			ends = append(ends, int32(len(all)))
		}
	}
	a := column.Texts(ends, all, valid)
	a.JSON, a.Transient = isJSON, true
	return a, nil
}

// takeForLists reserves the memory for the elements of a batch of lists.
func (r *reader) takeForLists(bytes int64) error {
	if bytes <= r.listBytes {
		return nil
	}
	if bytes > shapes.MaxWeight {
		return sqlstate.New(sqlstate.ProgramLimitExceeded, "LIST: the lists of neighbouring groups would take more than 1 GiB")
	}
	more := max(bytes-r.listBytes, 64<<10)
	r.listBytes += more
	return r.memory.Use(more)
}
