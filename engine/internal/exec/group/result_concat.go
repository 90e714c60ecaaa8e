package group

import (
	"cmp"
	"fmt"
	"strings"
	"unsafe"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/nested"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/kernel"
	"github.com/eau2db/eau2/internal/shapes"
	"github.com/eau2db/eau2/internal/sqlstate"
)

// concatResult is the result of GROUP_CONCAT.
type concatResult struct {
	agg    *plan.Agg
	concat *concat
	typ    column.Type
}

// ordered calls f with each entry of the record whose state is at p, in the order of the result.
func (s *concatResult) ordered(r *reader, p []uint64, f func(entry []uint64) error) error {
	size, sorted := s.concat.entryWords(), true
	var last []uint64
	runs := r.entryRuns[:0]
	err := r.entries(p[s.concat.at:][:listWords], size, func(run []uint64) {
		runs = append(runs, run)
		for ; sorted && len(run) > 0; last, run = run[:size], run[size:] {
			sorted = last == nil || s.compare(r, last, run) <= 0
		}
	})
	r.entryRuns = runs
	if err == nil && !sorted {
		runs, err = s.sort(r, runs)
	}
	for _, run := range runs {
		for ; err == nil && len(run) > 0; run = run[size:] {
			err = f(run)
		}
	}
	return err
}

// sort returns the entries of some runs in their order. The result is valid until the next call.
func (s *concatResult) sort(r *reader, runs [][]uint64) ([][]uint64, error) {
	size, n := s.concat.entryWords(), 0
	for _, run := range runs {
		n += len(run) / size
	}
	const sliceBytes = 24
	if more := n - cap(r.sortedEntries); more > 0 {
		if err := r.memory.Use(sliceBytes * int64(more)); err != nil {
			return nil, err
		}
		r.sortedEntries = make([][]uint64, n)
	}
	entries := r.sortedEntries[:0]
	for _, run := range runs {
		for ; len(run) > 0; run = run[size:] {
			entries = append(entries, run[:size])
		}
	}
	return entries, kernel.SortFunc(entries, r.ctx.Err, func(x, y []uint64) int { return s.compare(r, x, y) })
}

func (s *concatResult) compare(r *reader, x, y []uint64) int {
	for k, key := range s.concat.keys {
		a, b := 2+2*k, 3+2*k
		c := cmp.Compare(x[a], y[a])
		if c == 0 && x[a] == 1 && x[b] != y[b] {
			operand, typ := s.concat.order[k], key.Expr.Type()
			c = r.a.plainValue(operand, typ, x[b]).Compare(r.a.plainValue(operand, typ, y[b]))
		}
		if c != 0 {
			if key.Desc {
				return -c
			}
			return c
		}
	}
	return cmp.Compare(x[0]&^nullEntry, y[0]&^nullEntry)
}

func (s *concatResult) emit(r *reader, state []uint64, off []uint32, out *vector.Vec) error {
	out.Reset(column.String, len(off))
	for i, o := range off {
		var b strings.Builder
		empty := true
		err := s.ordered(r, state[o:], func(e []uint64) error {
			if !empty {
				b.WriteString(s.agg.Separator)
			}
			empty = false
			b.WriteString(r.a.plainValue(s.concat.value, s.typ, e[1]).String())
			if err := column.CheckString(b.Len()); err != nil {
				return fmt.Errorf("GROUP_CONCAT: %w", err)
			}
			return nil
		})
		if err != nil {
			return err
		}
		out.Str[i] = b.String()
		if empty {
			setNull(out, i)
		}
	}
	return nil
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

// each calls f with the entries of some records.
func (s *collectResult) each(r *reader, state []uint64, off []uint32, f func(entry []uint64) error) (err error) {
	for i := 0; i < len(off) && err == nil; i++ {
		err = s.ordered(r, state[off[i]:], f)
	}
	return err
}

// numbers returns the n elements of some records, which are no strings.
func (s *collectResult) numbers(r *reader, state []uint64, off []uint32, n int) (*column.Array, error) {
	if err := r.takeForLists(8 * int64(n)); err != nil {
		return nil, err
	}
	words, valid := make([]uint64, 0, n), make([]byte, (n+7)/8)
	err := s.each(r, state, off, func(e []uint64) error {
		valid[len(words)>>3] |= byte(^e[0]>>63) << (len(words) & 7)
		words = append(words, e[1])
		return nil
	})
	switch {
	case err != nil:
		return nil, err
	case s.typ == column.Float:
		return column.Floats(floatBits(words), valid), nil
	case s.typ == column.Int:
		return column.Ints(unsafe.Slice((*int64)(unsafe.Pointer(unsafe.SliceData(words))), n), valid), nil
	}
	bools := make([]bool, n)
	for i, w := range words {
		bools[i] = w != 0
	}
	return column.Bools(bools, valid), nil
}

// strings is numbers for strings.
func (s *collectResult) strings(r *reader, state []uint64, off []uint32, _ int) (*column.Array, error) {
	var texts nested.Texts
	isJSON := s.agg.Func == function.CollectJSON
	err := s.each(r, state, off, func(e []uint64) error {
		if e[0]&nullEntry != 0 {
			texts.AddNull()
			return nil
		}
		text := r.a.text(s.concat.value, e[1])
		if err := r.takeForLists(texts.Weight() + int64(len(text))); err != nil {
			return err
		}
		if isJSON {
			texts.AddJSON(text)
		} else {
			texts.Add(text)
		}
		return nil
	})
	return texts.Child(isJSON), err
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
