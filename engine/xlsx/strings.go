package xlsx

import (
	"slices"

	"github.com/eau2db/eau2/internal/files/workbook"
	"github.com/eau2db/eau2/internal/system/tempfile"
)

// heldText is the number of bytes of shared strings that stay in memory. Programs list the strings
// as they first occur, so those that repeat are mostly among the first.
const heldText = 4 << 20

// sharedStrings has the strings to which cells refer by their numbers.
type sharedStrings struct {
	ends []uint32 // each string's end offset; the size limit of a workbook keeps it in 32 bits
	held []byte   // the first strings
	rest *tempfile.File

	// window has the last strings while they are written to rest, and later those that were read last.
	window []byte
	from   int // offset of window in the text
}

// readStrings reads the part with the shared strings.
func (b *book) readStrings(x *scanner) {
	s := &b.strings
	flush := func() {
		var err error
		if s.rest == nil {
			s.rest, err = b.Temp.CreateTemp()
		}
		if err == nil {
			_, err = s.rest.Write(s.window)
		}
		x.fail(err)
		s.from, s.window = s.from+len(s.window), s.window[:0]
	}
	for name := range x.elements {
		if string(name) != "si" {
			continue
		}
		s.window = x.richText(s.window)
		b.use(x, 8)                                                       // an entry of s.ends, with room to grow
		if int64(s.from+len(s.window)) >= workbook.Limit(b.File.Size()) { // UTF-8 may be longer than UTF-16
			x.fail(workbook.TooLarge(b.File.Size()))
		}
		s.ends = append(s.ends, uint32(s.from+len(s.window)))
		if s.from+len(s.window) <= heldText {
			b.use(x, len(s.window))
			s.held, s.from, s.window = append(s.held, s.window...), s.from+len(s.window), s.window[:0]
		} else if len(s.window) >= 64<<10 {
			flush()
		}
	}
	if len(s.window) > 0 {
		flush()
	}
}

// at returns a string. It is valid until the next call.
func (s *sharedStrings) at(i int) ([]byte, error) {
	from, to := 0, int(s.ends[i])
	if i > 0 {
		from = int(s.ends[i-1])
	}
	if to <= len(s.held) {
		return s.held[from:to], nil
	}
	if from < s.from || to > s.from+len(s.window) {
		const ahead = 1 << 10 // the next new string follows this one
		n := min(to+ahead, int(s.ends[len(s.ends)-1])) - from
		s.from, s.window = from, slices.Grow(s.window[:0], n)[:n]
		if _, err := s.rest.ReadAt(s.window, int64(from-len(s.held))); err != nil {
			return nil, err
		}
	}
	return s.window[from-s.from : to-s.from], nil
}
