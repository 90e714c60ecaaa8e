package backup

import (
	"context"
	"errors"
	"fmt"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/objstore"
	"github.com/eau2db/eau2/internal/task"
)

// Reader reads one backup. Ask for all chunks of its Objects in their order, and then close it.
type Reader struct {
	Index
	source source
}

// source has the rows of a Reader.
type source interface {
	// chunk returns the file of each column.
	chunk(ctx context.Context, o Object, seq int) ([][]byte, error)
	Close()
}

// NewReader opens a backup of the place at a location, or the directory of a BACKUP TO.
func NewReader(ctx context.Context, location string, c Choice) (*Reader, error) {
	p, err := Open(ctx, location)
	if errors.Is(err, errIsDirectory) && c == (Choice{}) {
		return readDirectory(ctx, objstore.Canonical(location))
	} else if err != nil {
		return nil, err
	}
	var x *Index
	name, err := p.choose(ctx, c)
	if err == nil {
		x, err = p.Index(ctx, name)
	}
	if err != nil {
		p.Close()
		return nil, withAdvice(err)
	}
	return &Reader{*x, p}, nil
}

// Close releases r.
func (r *Reader) Close() { r.source.Close() }

// Chunk returns the arrays of a chunk, each with a dictionary of its own.
func (r *Reader) Chunk(ctx context.Context, o Object, seq int) ([]*column.Array, error) {
	files, err := r.source.chunk(ctx, o, seq)
	if err != nil {
		return nil, err
	}
	arrays := make([]*column.Array, len(files))
	for col, c := range o.Schema.Columns {
		if arrays[col], err = decodeColumn(files[col], c.Type, o.Chunks[seq].Rows); err != nil {
			return nil, inColumn(o, col, err)
		}
	}
	return arrays, nil
}

func inColumn(o Object, col int, err error) error {
	return fmt.Errorf("%s, column %s: %w", o, o.Schema.Columns[col].Name, err)
}

func (p *Place) chunk(ctx context.Context, o Object, seq int) ([][]byte, error) {
	files := make([][]byte, len(o.Schema.Columns))
	g, ctx := task.WithContext(ctx)
	g.SetLimit(parallelFiles)
	for col, f := range o.Chunks[seq].files {
		g.Go(func() (err error) {
			if files[col], err = p.read(ctx, f); err != nil {
				return inColumn(o, col, err)
			}
			return nil
		})
	}
	return files, withAdvice(g.Wait())
}

// withAdvice says what to do if err is Damage.
func withAdvice(err error) error {
	if errors.As(err, new(*Damage)) {
		return fmt.Errorf("%w: VERIFY BACKUP finds the latest intact backup, and AT (…) chooses it", err)
	}
	return err
}
