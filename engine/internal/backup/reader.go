package backup

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/files/objstore"
	"github.com/eau2db/eau2/internal/tables/contract"
)

// Reader reads one backup. Ask for all chunks of its Objects in their order, and then close it.
type Reader struct {
	Index
	Skipped []string // a warning for each backup, index or object that was passed over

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
	r := &Reader{}
	r.source = &placeSource{place: p, index: &r.Index}
	if err := r.readIndex(ctx, p, c); err != nil {
		p.Close()
		return nil, withAdvice(err)
	}
	return r, nil
}

// readIndex takes an empty backup only if c asks for it, or if there is no other.
func (r *Reader) readIndex(ctx context.Context, p *Place, c Choice) error {
	all, err := p.Backups(ctx)
	if err != nil {
		return err
	}
	name, err := c.among(all)
	if err != nil {
		return err
	}
	x, err := p.Index(ctx, name)
	if err != nil {
		return err
	}
	if len(x.Objects) == 0 && c == (Choice{}) {
		if earlier, err := p.latestFilled(ctx, all); err != nil {
			return err
		} else if earlier != nil {
			x = earlier
			r.Skipped = append(r.Skipped, "the latest backup, "+name+", is empty, so an earlier one is read")
		}
	}
	if x.Damage != nil {
		r.Skipped = append(r.Skipped, x.Damage.Error())
	}
	if c == (Choice{}) {
		r.warnOfLostIndexes(ctx, p, name)
		if isInFuture(name) {
			r.Skipped = append(r.Skipped, "the backup "+name+" is dated in the future, and may not be the latest: is a clock wrong?")
		}
	}
	r.Index = *x
	return nil
}

// warnOfLostIndexes names the backups after the latest of which only the copy is left. They are not
// read, since they may have been deleted on purpose, or never committed.
func (r *Reader) warnOfLostIndexes(ctx context.Context, p *Place, latest string) {
	copies, _ := p.namesIn(ctx, copiesDir) // the chosen backup needs none
	indexes, _ := p.namesIn(ctx, indexDir)
	for _, name := range copies {
		if name > latest && !slices.Contains(indexes, name) {
			r.Skipped = append(r.Skipped, fmt.Sprintf("a later backup has no index: to read it, copy %s/%s into %s/",
				copiesDir, name, indexDir))
		}
	}
}

// Close releases r.
func (r *Reader) Close() { r.source.Close() }

// Rows passes the chunks of o to f, or parts of those that are too large for the memory. Each array
// has a dictionary of its own.
func (r *Reader) Rows(ctx context.Context, o Object, f func([]*column.Array) error) error {
	if d, ok := r.source.(*directory); ok && len(o.Chunks) > 0 && HasLargeChunks(ctx, d.tables[o.Name]) {
		return d.rows(ctx, o, f)
	}
	for seq, chunk := range o.Chunks {
		files, err := r.source.chunk(ctx, o, seq)
		if err == nil {
			err = decodeChunk(ctx, o, chunk.Rows, files, f)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// decodeChunk is Rows for the files of one chunk.
func decodeChunk(ctx context.Context, o Object, rows int, files [][]byte, f func([]*column.Array) error) error {
	columns := make([]*columnRanges, len(files))
	for col, c := range o.Schema.Columns {
		ranges, err := openRanges(files[col], c.Type, rows, partBytes(ctx)/int64(len(files)))
		if err != nil {
			return inColumn(o, col, err)
		}
		defer ranges.close()
		columns[col] = ranges
	}
	for lo := 0; lo < rows; {
		n, size := contract.FitRows(rows-lo, partBytes(ctx), func(n int) (size int64) {
			for _, c := range columns {
				size += c.size(lo, n)
			}
			return size
		})
		release := reserve(ctx, size)
		err := passColumns(o, f, func(col int) (*column.Array, error) {
			a, err := columns[col].read(lo, n)
			if err != nil {
				return nil, inColumn(o, col, err)
			}
			return a, nil
		})
		release()
		if err != nil {
			return err
		}
		lo += n
	}
	return nil
}

// passColumns reads all columns of o, and passes them to f.
func passColumns(o Object, f func([]*column.Array) error, read ReadColumn) (err error) {
	arrays := make([]*column.Array, len(o.Schema.Columns))
	for col := range arrays {
		if arrays[col], err = read(col); err != nil {
			return err
		}
	}
	return f(arrays)
}

// CheckDefinitions returns an error if one of the Objects has Damage.
func (r *Reader) CheckDefinitions() error {
	for _, o := range r.Objects {
		if o.Damage != nil {
			return &skippable{o.Damage}
		}
	}
	return nil
}

// SkipDamaged reads all Objects, and removes the damaged ones. r must come from NewReader.
func (r *Reader) SkipDamaged(ctx context.Context, progress Progress) error {
	_, isDirectory := r.source.(*directory)
	var intact []Object
	for _, o := range r.Objects {
		err := r.check(ctx, o, progress)
		if damage, ok := errors.AsType[*skippable](err); ok {
			err = damage.cause
		} else if err != nil && !isDirectory && !errors.Is(err, column.ErrCorrupt) {
			return err // a server that fails is no reason to go without a table
		}
		if err == nil {
			intact = append(intact, o)
		} else {
			r.Skipped = append(r.Skipped, fmt.Sprintf("%s is not restored: %v", o, err))
		}
	}
	r.Objects = intact
	return ctx.Err()
}

// check reads and decodes the rows of o.
func (r *Reader) check(ctx context.Context, o Object, progress Progress) error {
	err := r.Rows(ctx, o, func(arrays []*column.Array) error {
		progress(arrays[0].N)
		return nil
	})
	return cmp.Or(err, o.Damage)
}

func inColumn(o Object, col int, err error) error {
	return fmt.Errorf("%s, column %s: %w", o, o.Schema.Columns[col].Name, err)
}

// skippable is the error for a damaged table, with advice.
type skippable struct{ cause error }

func (s *skippable) Unwrap() error { return s.cause }

func (s *skippable) Error() string {
	return withAdvice(s.cause).Error() + "; RESTORE … SKIP DAMAGED restores the rest"
}

// withAdvice says what to do if err is Damage.
func withAdvice(err error) error {
	if errors.As(err, new(*Damage)) {
		return fmt.Errorf("%w: VERIFY BACKUP finds the latest intact backup, and AT (…) chooses it", err)
	}
	return err
}
