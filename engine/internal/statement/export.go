package statement

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/format"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/destination"
	"github.com/eau2db/eau2/internal/elsewhere"
)

// Export writes the rows, which are those of a COPY, to its file. It returns the Result of the
// COPY. If it fails, a file stays as it was before.
func (r *Result) Export(ctx context.Context, st *sql.Copy) (*Result, error) {
	path := st.Path.Name
	rows, err := r.export(ctx, st)
	if r.err != nil {
		return nil, r.err
	}
	if err != nil {
		return nil, fmt.Errorf("COPY TO %s: %w", path, withoutPath(err))
	}
	if path == destination.Standard {
		path = "standard output"
	}
	copied := done("%s written to %s", plan.Plural(rows, "row"), path)
	copied.Affected, copied.Warnings = rows, r.Warnings
	return copied, nil
}

func (r *Result) export(ctx context.Context, st *sql.Copy) (rows int64, err error) {
	if elsewhere.Is(st.Path.Name) {
		return r.upload(ctx, *st)
	}
	o := st.Options
	o.Nested, o.Times = r.AllNested(), r.TypedTimes(st.Times)
	if st.PartitionBy != nil {
		return rows, newDirectory(st.Path.Name, 0o777, func(temp string) error {
			rows, err = (&partitions{Result: r, copy: st, options: o, dir: temp}).write()
			return err
		})
	}
	f, err := destination.Create(ctx, st.Path.Name)
	if err != nil {
		return 0, err
	}
	if rows, err = write(f, r.Columns, st.Format, o, func() (*vector.Batch, error) { return r.Next(), r.err }); err != nil {
		f.Abort()
		return 0, err
	}
	return rows, f.Commit()
}

// write writes the batches that next returns to a file, and returns the number of rows.
func write(f io.Writer, columns []column.Field, in *format.Format, o format.Options, next func() (*vector.Batch, error)) (rows int64, err error) {
	b := bufio.NewWriterSize(f, 1<<20)
	if rows, err = in.Copy(b, columns, o, next); err != nil {
		return 0, err
	}
	return rows, b.Flush()
}

// upload is export for an address. It writes temporary files first, so that a query that fails
// changes nothing, and a request can be tried again.
func (r *Result) upload(ctx context.Context, st sql.Copy) (rows int64, err error) {
	address := strings.TrimSuffix(st.Path.Name, "/")
	store, err := elsewhere.StoreOf(address)
	if err != nil {
		return 0, err
	}
	if st.PartitionBy != nil {
		if old, err := store.List(ctx, address+"/", false); err == nil && len(old) > 0 {
			return 0, errors.New("it has files already")
		}
	}
	dir, err := os.MkdirTemp("", "eau2-*")
	if err != nil {
		return 0, err
	}
	defer os.RemoveAll(dir)
	st.Path.Name = filepath.Join(dir, "copy")
	if rows, err = r.export(ctx, &st); err != nil || r.err != nil {
		return 0, err
	}
	return rows, filepath.Walk(st.Path.Name, func(path string, info fs.FileInfo, err error) error {
		if err != nil || info.IsDir() {
			return err
		}
		f, err := os.Open(path)
		if err != nil {
			return err
		}
		defer f.Close()
		return store.Put(ctx, address+filepath.ToSlash(strings.TrimPrefix(path, st.Path.Name)), io.NewSectionReader(f, 0, info.Size()))
	})
}
