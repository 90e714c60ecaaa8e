package sor

import (
	"bufio"
	"cmp"
	"errors"
	"fmt"
	"io"
	"slices"
	"sync/atomic"

	"github.com/eau2db/eau2/internal/system/tempfile"
)

// spoolMemory is the number of bytes of a stream that a spool keeps in memory.
const spoolMemory = 16 << 20

// spoolBlock is the size of the writes to a spool's file. Aligned ones take half as long as others.
const spoolBlock = 256 << 10

// ErrNotKept is the error of a Read that needs a second pass over text of [FromFirstReading].
var ErrNotKept = errors.New("the text must be sent again")

// spool keeps the text that is read from a stream, so that it can be read again from its beginning.
// It keeps the first bytes in memory and the others in a temporary file.
type spool struct {
	rest   io.ReadCloser
	last   bool            // no further read follows, so new text is not kept
	space  *tempfile.Space // the file counts against this space
	noFile bool            // text beyond the memory is not kept
	limit  int             // the most bytes in memory, for tests; 0 is spoolMemory
	memory []byte
	file   *tempfile.File // the text after that in memory
	writer *bufio.Writer  // writes to the file
	size   int64          // bytes kept, in memory and in the file
	pos    int64          // place of the next Read in what is kept
	lost   error          // why some text was not kept

	hasFailed atomic.Bool // the file has lost text; any goroutine may ask
}

func (s *spool) Read(p []byte) (n int, err error) {
	if left := s.size - s.pos; left > 0 {
		p = p[:min(int64(len(p)), left)]
		if s.pos < int64(len(s.memory)) {
			n = copy(p, s.memory[s.pos:])
		} else if n, err = s.file.ReadAt(p, s.pos-int64(len(s.memory))); n > 0 {
			err = nil
		}
		s.pos += int64(n)
		return n, err
	}
	n, err = s.rest.Read(p)
	if !s.last && s.lost == nil {
		s.lost = s.keep(p[:n])
		s.hasFailed.Store(s.lost != nil && !s.noFile)
		if s.lost != nil && s.file != nil {
			_ = s.file.Close() // others need the space
		}
	}
	return n, err
}

func (s *spool) keep(p []byte) (err error) {
	limit := cmp.Or(s.limit, spoolMemory)
	if s.file == nil && len(s.memory)+len(p) <= limit {
		if len(s.memory) > limit/64 { // growing step by step would take longer than the read
			s.memory = slices.Grow(s.memory, limit-len(s.memory))
		}
		s.memory = append(s.memory, p...)
	} else if s.noFile {
		return ErrNotKept
	} else {
		if s.file == nil {
			if s.file, err = s.space.CreateTemp(); err != nil {
				return err
			}
			s.writer = bufio.NewWriterSize(s.file, spoolBlock)
		}
		if _, err := s.writer.Write(p); err != nil {
			return err
		}
	}
	s.size += int64(len(p))
	s.pos = s.size
	return nil
}

// rewind makes the next Read begin with the first byte of the stream. last says that rewind will
// not be called again.
func (s *spool) rewind(last bool) error {
	if s.lost == nil && s.writer != nil {
		s.lost = s.writer.Flush()
	}
	if s.lost != nil {
		return fmt.Errorf("the types of all rows need a second look at the text, which could not be kept "+
			"(given types, or those of a sample, need none): %w", s.lost)
	}
	s.pos, s.last = 0, last
	return nil
}

// Close closes the stream and removes what was kept.
func (s *spool) Close() error {
	err := s.rest.Close()
	if s.file != nil {
		err = errors.Join(err, s.file.Close())
	}
	return err
}
