package backup

import (
	"cmp"
	"context"
	"encoding/binary"
	"fmt"
	"io"

	"github.com/eau2db/eau2/column"
)

// A client sends a backup to a node as a stream of files: an index, and then the columns of all its
// chunks. Before each file is its size, in four bytes, little-endian. It has no deleted rows.

// Send passes the stream of r to send, which may keep the bytes.
func (r *Reader) Send(ctx context.Context, send func([]byte) error) error {
	sendFiles := func(files ...[]byte) error {
		var b []byte
		for _, f := range files {
			b = append(binary.LittleEndian.AppendUint32(b, uint32(len(f))), f...)
		}
		return send(b)
	}
	if err := sendFiles(r.encodeIn(plainFormat)); err != nil {
		return err
	}
	for _, o := range r.Objects {
		for seq := range o.Chunks {
			files, err := r.source.chunk(ctx, o, seq)
			if err != nil {
				return err
			} else if err := sendFiles(files...); err != nil {
				return err
			}
		}
	}
	return nil
}

// Receive returns a Reader of a stream. The index and the files of one chunk count against memory.
func Receive(ctx context.Context, in io.Reader, memory column.Budget) (*Reader, error) {
	s := &stream{in: in, memory: memory}
	var x *Index
	index, err := s.next(ctx)
	if err == nil {
		x, err = decodeIndex(index)
	}
	if err != nil {
		s.Close()
		return nil, err
	}
	s.indexBytes = s.held
	return &Reader{Index: *x, source: s}, nil
}

// stream is the source for what Send has sent.
type stream struct {
	in               io.Reader
	memory           column.Budget
	held, indexBytes int64
}

func (s *stream) next(ctx context.Context) ([]byte, error) {
	var head [4]byte
	if err := s.fill(ctx, head[:]); err != nil {
		return nil, err
	}
	size := int64(binary.LittleEndian.Uint32(head[:]))
	if size > maxFileBytes {
		return nil, fmt.Errorf("%w: a file of %d bytes", column.ErrCorrupt, size)
	} else if err := s.memory.Grow(size, "the backup of a client"); err != nil {
		return nil, err
	}
	s.held += size
	content := make([]byte, size)
	return content, s.fill(ctx, content)
}

func (s *stream) fill(ctx context.Context, b []byte) error {
	_, err := io.ReadFull(s.in, b)
	if err == io.EOF {
		err = io.ErrUnexpectedEOF
	}
	return cmp.Or(ctx.Err(), err)
}

func (s *stream) chunk(ctx context.Context, o Object, _ int) (files [][]byte, _ error) {
	s.memory.Shrink(s.held - s.indexBytes)
	s.held = s.indexBytes
	for range o.Schema.Columns {
		content, err := s.next(ctx)
		if err != nil {
			return nil, err
		}
		files = append(files, content)
	}
	return files, nil
}

func (s *stream) Close() { s.memory.Shrink(s.held) }
