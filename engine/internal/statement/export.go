package statement

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"runtime"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/format"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/destination"
	"github.com/eau2db/eau2/internal/objstore"
	"github.com/eau2db/eau2/internal/tempfile"
	"github.com/eau2db/eau2/internal/workbook"
)

// Export writes the rows, which are those of a COPY, to its file. It returns the Result of the
// COPY. If it fails, a file stays as it was before.
func (r *Result) Export(ctx context.Context, st *syntax.Copy) (*Result, error) {
	path := objstore.Parse(st.Path.Name).String()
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
	c := r.Converter(st.Options.Typing)
	if st.Format.Open != nil {
		if names := c.LeftAsText(r.Columns, len(st.PartitionBy)); names != nil {
			copied.Message += "; other programs read " + strings.Join(names, ", ") + " as text, unless you add WITH (typed)"
		}
	}
	copied.Affected, copied.Warnings = rows, r.Warnings
	return copied, nil
}

func (r *Result) export(ctx context.Context, st *syntax.Copy) (rows int64, err error) {
	defer r.Hold()()
	o := st.Options
	o.Converter, o.ShowsScales = r.Converter(o.Typing), r.ShowsScales
	if objstore.Is(st.Path.Name) {
		return r.upload(ctx, st, o)
	}
	if st.PartitionBy != nil {
		write := func(temp string) error {
			p := &partitions{Result: r, copy: st, options: o, create: createIn(temp)}
			rows, err = p.write(runtime.GOMAXPROCS(0) + 1)
			return err
		}
		if st.Overwrites {
			err = intoDirectory(st.Path.Name, write)
		} else {
			err = newDirectory(st.Path.Name, 0o777, write)
		}
		return rows, err
	}
	if o.Sheet != "" && !destination.InPlace(st.Path.Name) {
		if other := otherSheet(ctx, st.Path.Name, o.Sheet); other != "" {
			return 0, fmt.Errorf("COPY cannot add a sheet: it would replace the whole workbook, with its sheet %q; choose another file, or remove this one", other)
		}
	}
	f, err := destination.Create(ctx, st.Path.Name)
	if err != nil {
		return 0, err
	}
	if rows, err = write(f, r.Columns, st.Format, o, r.nextOrError); err != nil {
		f.Abort()
		return 0, err
	}
	return rows, f.Commit()
}

func (r *Result) nextOrError() (*vector.Batch, error) {
	b := r.Next()
	return b, r.err
}

// otherSheet returns the name of a sheet with values that a workbook has besides one, or "" if it
// has none or cannot be read.
func otherSheet(ctx context.Context, path, sheet string) string {
	f, err := os.Open(path)
	if err != nil {
		return ""
	}
	defer f.Close()
	size, _ := f.Seek(0, io.SeekEnd)
	request := workbook.Request{File: io.NewSectionReader(f, 0, size), Temp: tempfile.SpaceOf(ctx, "")}
	s, _ := workbook.Read(ctx, request, func(workbook.Row) error { return io.EOF })
	for _, name := range append(s.Others, s.Name) {
		if !strings.EqualFold(name, sheet) {
			return name
		}
	}
	return ""
}

// write writes the batches that next returns to a file, and returns the number of rows.
func write(f io.Writer, columns []column.Field, in *format.Format, o format.Options, next func() (*vector.Batch, error)) (rows int64, err error) {
	b := bufio.NewWriterSize(f, 64<<10)
	if rows, err = in.Copy(b, columns, o, next); err != nil {
		return 0, err
	}
	return rows, b.Flush()
}

// upload is export for a URL. It writes a temporary file first, so that a query that fails
// changes nothing, and a request can be retried.
func (r *Result) upload(ctx context.Context, st *syntax.Copy, o format.Options) (rows int64, err error) {
	address := objstore.Parse(st.Path.Name)
	store, err := objstore.StoreOf(address)
	if err != nil {
		return 0, err
	}
	if st.PartitionBy != nil && !st.Overwrites && store.HasFiles(ctx, address) {
		return 0, errors.New("it has files already")
	}
	temp, err := tempfile.SpaceOf(ctx, "").CreateTemp()
	if errors.As(err, new(*fs.PathError)) { // Export would drop the path, as if the URL were meant
		return 0, fmt.Errorf("make a temporary file: %v", err)
	} else if err != nil {
		return 0, err
	}
	defer temp.Close()
	files := &staged{File: temp, starts: map[string]int64{}}
	if st.PartitionBy != nil {
		rows, err = (&partitions{Result: r, copy: st, options: o, create: files.create}).write(1)
	} else {
		files.names = []string{""}
		rows, err = write(temp, r.Columns, st.Format, o, r.nextOrError)
	}
	for i := 0; i < len(files.names) && err == nil; i++ {
		err = store.Put(ctx, address.Join(files.names[i]), files.content(i))
	}
	return rows, err
}

// staged has the files of an upload, one after the other in a temporary file.
type staged struct {
	*tempfile.File
	names  []string
	starts map[string]int64
}

// create is a createFile.
func (s *staged) create(name string) (io.WriteCloser, error) {
	if _, ok := s.starts[name]; ok {
		return nil, fs.ErrExist
	}
	s.names, s.starts[name] = append(s.names, name), s.Size()
	return s, nil
}

// Close ends the current file, and leaves the temporary file open.
func (*staged) Close() error { return nil }

// content returns the bytes of file i.
func (s *staged) content(i int) *io.SectionReader {
	start, end := s.starts[s.names[i]], s.Size()
	if i+1 < len(s.names) {
		end = s.starts[s.names[i+1]]
	}
	return io.NewSectionReader(s, start, end-start)
}

// CopyOf returns a COPY as s runs it. In a strict session, a format that has types gets them unless
// an option says otherwise.
func (s *Session) CopyOf(st *syntax.Copy) *syntax.Copy {
	if st.HasTyping || st.Format.Open == nil && st.Format != format.XLSX || !s.Settings().Strict {
		return st
	}
	typed := *st
	typed.Options.Typing = format.Typed
	return &typed
}
