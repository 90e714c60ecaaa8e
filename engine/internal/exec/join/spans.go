package join

import (
	"unsafe"

	"github.com/eau2db/eau2/engine/internal/exec/key"
	"github.com/eau2db/eau2/internal/kernel"
)

// spans has a range of positions in an index for some probe rows.
type spans struct {
	rows     []int32  // probe rows that may have a match
	from, to []uint32 // each row's range; len(from) is the number of spans
	row      int      // the index of the next one to look at
	end      []uint32 // see untilFound
}

// spanSearch is a search whose candidates are those of spans.
type spanSearch interface {
	untilFound(found []bool, drain func() error) error
}

// reset gives each of some rows all positions.
func (s *spans) reset(rows, positions int) {
	s.row, s.rows = 0, append(s.rows[:0], each[:rows]...)
	s.from, s.to = key.Resize(s.from, rows), key.Resize(s.to, rows)
	clear(s.from)
	kernel.Affine32(s.to, s.from, 1, uint32(positions))
}

func (s *spans) done() bool { return s.row == len(s.from) }

// dropEmpty removes the rows without a position.
func (s *spans) dropEmpty() {
	rows, from, to, n := s.rows[:len(s.from)], s.from, s.to[:len(s.from)], 0
	for n < len(from) && from[n] < to[n] {
		n++
	}
	for i := n; i < len(from); i++ {
		rows[n], from[n], to[n] = rows[i], from[i], to[i]
		n += int((from[i] - to[i]) >> 31)
	}
	s.from = s.from[:n]
}

// slack is the capacity that the arguments of next have beyond their length.
const slack = 4

// positions is search.next for all positions of the spans.
func (s *spans) positions(p, k []int32) (n int) {
	const long = 32 // kernels are faster from this length on
	i := s.row
	for ; i < len(s.from) && n < len(p); i++ {
		row, from, count := s.rows[i], int32(s.from[i]), int(s.to[i]-s.from[i])
		// Most spans are short, and the end of a loop over them would be mispredicted.
		rows, at := (*[slack]int32)(p[n:n+slack]), (*[slack]int32)(k[n:n+slack])
		rows[0], rows[1], rows[2], rows[3] = row, row, row, row
		at[0], at[1], at[2], at[3] = from, from+1, from+2, from+3
		fit := min(count, len(p)-n)
		if fit >= long {
			kernel.Affine32(unsigned(p[n:n+fit]), each[:fit], 0, uint32(row))
			kernel.Affine32(unsigned(k[n:n+fit]), each[:fit], 1, uint32(from))
		} else {
			for c := slack; c < fit; c++ {
				p[n+c], k[n+c] = row, from+int32(c)
			}
		}
		n += fit
		if fit < count {
			s.from[i] += uint32(fit)
			break
		}
	}
	s.row = i
	return n
}

func unsigned(s []int32) []uint32 {
	return unsafe.Slice((*uint32)(unsafe.Pointer(unsafe.SliceData(s))), len(s))
}

// untilFound is for joins that need only one match of a probe row. It calls drain for ever longer
// parts of the spans, and leaves out the rows that drain has marked in found.
func (s *spans) untilFound(found []bool, drain func() error) error {
	s.end = append(s.end[:0], s.to[:len(s.from)]...)
	for quota := uint32(2); len(s.from) > 0; quota = min(4*quota, 1<<28) {
		for i, from := range s.from {
			s.to[i] = min(from+quota, s.end[i])
		}
		if err := drain(); err != nil {
			return err
		}
		n := 0
		for i, to := range s.to[:len(s.from)] {
			if to < s.end[i] && !found[s.rows[i]] {
				s.rows[n], s.from[n], s.end[n] = s.rows[i], to, s.end[i]
				n++
			}
		}
		s.row, s.from = 0, s.from[:n]
	}
	return nil
}
