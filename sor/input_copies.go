package sor

import (
	"context"
	"errors"
	"io"
	"sync"

	"github.com/eau2db/eau2/internal/system/tempfile"
)

// copies is one temporary file for what is unpacked from the files of an input, since there may be
// more of these than the process may have open.
type copies struct {
	mu   sync.Mutex     // held while one copy is written
	file *tempfile.File // nil until then
}

// sharedCopies returns the copies of the input, which its files may share until it is closed.
func (in *Input) sharedCopies() *copies {
	if in.copies == nil {
		c, closeInput := &copies{}, in.close
		in.copies, in.close = c, func() error { return errors.Join(closeInput(), c.close()) }
	}
	return in.copies
}

// add returns what write has written, even if it fails. It returns nil if there is no temporary
// file; temp is as in Content.
func (c *copies) add(ctx context.Context, temp string, write func(io.Writer) error) (_ *io.SectionReader, err error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.file == nil {
		if c.file, err = tempfile.SpaceOf(ctx, temp).CreateTemp(); err != nil {
			return nil, err
		}
	}
	start := c.file.Size()
	err = write(c.file)
	return io.NewSectionReader(c.file, start, c.file.Size()-start), err
}

func (c *copies) close() error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.file == nil {
		return nil
	}
	return c.file.Close()
}
