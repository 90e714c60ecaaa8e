package prefetch

import (
	"cmp"
	"io"
	"os"
	"slices"
)

// Range is N bytes of a file, from an offset.
type Range struct {
	File  io.ReaderAt
	At, N int64
}

// Joined is a file that consists of parts of others.
type Joined interface {
	// AppendRanges appends those that have n of its bytes, from an offset.
	AppendRanges(dst []Range, at, n int64) []Range
}

// resolve returns the same bytes as ranges of remote and local files. It leaves out those of any
// other reader, such as bytes in memory.
func resolve(dst []Range, ranges ...Range) []Range {
	for _, r := range ranges {
		switch f := r.File.(type) {
		case *io.SectionReader:
			outer, at, size := f.Outer()
			dst = resolve(dst, Range{outer, at + r.At, min(r.N, size-r.At)})
		case Joined:
			dst = resolve(dst, f.AppendRanges(nil, r.At, r.N)...)
		case *File, *os.File, Local:
			if r.N > 0 {
				dst = append(dst, r)
			}
		}
	}
	return dst
}

// IsRemote reports whether reading the first byte of a file may take a request.
func IsRemote(file io.ReaderAt) bool {
	return slices.ContainsFunc(resolve(nil, Range{file, 0, 1}), func(r Range) bool {
		_, ok := r.File.(*File)
		return ok
	})
}

// Size counts the different bytes of ranges. The zero value has none.
type Size struct {
	files map[io.ReaderAt]spans
	bytes int64
}

// Add adds some ranges, and returns the bytes of all so far.
func (s *Size) Add(ranges []Range) int64 {
	if s.files == nil {
		s.files = map[io.ReaderAt]spans{}
	}
	for _, r := range resolve(nil, ranges...) {
		all := s.files[r.File]
		s.bytes += all.add(span{r.At, r.At + r.N})
		s.files[r.File] = all
	}
	return s.bytes
}

// span is the bytes of a file from lo to before hi.
type span struct{ lo, hi int64 }

func (s span) size() int64 { return s.hi - s.lo }

// spans is a set of bytes. Its elements ascend, and do not touch.
type spans []span

// add adds s, and returns the number of its bytes that are new.
func (all *spans) add(s span) int64 {
	from, _ := slices.BinarySearchFunc(*all, s.lo, func(e span, lo int64) int { return cmp.Compare(e.hi, lo) })
	to, old := from, int64(0)
	for ; to < len(*all) && (*all)[to].lo <= s.hi; to++ {
		e := (*all)[to]
		s, old = span{min(s.lo, e.lo), max(s.hi, e.hi)}, old+e.size()
	}
	*all = slices.Replace(*all, from, to, s)
	return s.size() - old
}
