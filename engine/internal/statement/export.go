package statement

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/engine/internal/files/format"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/files/destination"
	"github.com/eau2db/eau2/internal/files/objstore"
	"github.com/eau2db/eau2/internal/files/workbook"
	"github.com/eau2db/eau2/internal/system/tempfile"
)

// Export writes the rows, which are those of a COPY, to its file. It returns the Result of the
// COPY. If it fails, a file stays as it was before. If the nodes have encoded the rows, they are in
// encoded, which may be nil. With 0 threads it uses all cores.
func (r *Result) Export(ctx context.Context, st *syntax.Copy, encoded *EncodedFile, threads int) (*Result, error) {
	path := objstore.Parse(st.Path.Name).String()
	e := &exporter{Result: r, copy: st, options: st.Options}
	e.memory = limitExport(ctx, exec.MemoryOf(ctx, nil), st.Format, &e.options, threads)
	defer e.memory.release()
	var err error
	if encoded != nil && r.Affected > 0 {
		err = e.commit(encoded)
	} else {
		err = e.run(ctx)
	}
	if r.err != nil {
		return nil, r.err
	}
	if err != nil {
		return nil, exportError(st.Path.Name, err)
	}
	if path == destination.Standard {
		path = "standard output"
	}
	rows, copied := r.returned, &Result{}
	if st.ReturnsFiles {
		copied = fileList(rows, path, e.files)
	}
	copied.Message = plan.Plural(rows, "row") + " written to " + path
	c := r.Converter(st.Options.Typing)
	if st.Format.Open != nil {
		if names := c.LeftAsText(r.Columns, len(st.PartitionBy)); names != nil {
			copied.Message += "; other programs read " + strings.Join(names, ", ") + " as text, unless you add WITH (typed)"
		}
	}
	copied.Affected, copied.Warnings = rows, r.Warnings
	return copied, nil
}

func exportError(path string, err error) error {
	return fmt.Errorf("COPY TO %s: %w", objstore.Parse(path).String(), withoutPath(err))
}

// SetDialect makes r write its values as a dialect does.
func (r *Result) SetDialect(d syntax.Dialect) {
	r.Naming.Vocabulary = d.Vocabulary()
	rules := d.Rules()
	r.ShowsScales, r.EscapesBytes, r.WideIntegers = rules.ShowsScales, rules.EscapedBytes, rules.DeclaredNumbers
	r.LocalTimes = rules.SessionZones
}

// exporter writes the rows of a COPY.
type exporter struct {
	*Result
	copy    *syntax.Copy
	options format.Options
	memory  *exportMemory
	rest    *vector.Batch // the rows that are read, but not written
	files   []string      // what follows the path in the name of each file
}

// commit is run for rows that the nodes have encoded.
func (e *exporter) commit(f *EncodedFile) error {
	e.files, e.returned = []string{""}, e.Affected
	if e.Next() != nil || e.err != nil { // the statement must have ended well
		return cluster.ErrGarbled
	}
	return f.commit()
}

func (e *exporter) run(ctx context.Context) error {
	defer e.Hold()()
	st := e.copy
	e.options.Converter = e.Converter(st.Options.Typing)
	if st.SkipsEmpty {
		e.rest = e.Next()
	}
	switch {
	case st.SkipsEmpty && e.rest == nil && !st.IsDirectory:
		return nil
	case objstore.Is(st.Path.Name):
		return e.upload(ctx)
	case !st.IsDirectory:
		return e.replaceFile(ctx)
	}
	return intoDirectory(st, func(temp string) error {
		files := &partitions{exporter: e, create: createIn(temp), folders: newPartitionFolders(st, temp)}
		if err := files.write(); err != nil {
			return err
		}
		if err := checkNames(temp, e.files); err != nil {
			return err
		}
		return destination.SyncTree(ctx, temp) // faster than a sync after each file
	})
}

func (e *exporter) replaceFile(ctx context.Context) error {
	st, o := e.copy, e.options
	if o.Sheet != "" && !destination.InPlace(st.Path.Name) {
		if other := otherSheet(ctx, st.Path.Name, o.Sheet); other != "" {
			return fmt.Errorf("COPY cannot add a sheet: it would replace the whole workbook, with its sheet %q; choose another file, or remove this one", other)
		}
	}
	f, err := destination.Create(ctx, st.Path.Name)
	if err != nil {
		return err
	}
	if err := e.writeAll(f); err != nil {
		f.Abort()
		return err
	}
	return f.Commit()
}

// writeAll writes all rows to one file.
func (e *exporter) writeAll(f io.Writer) error {
	e.files = []string{""}
	return e.writeFile(f, e.options, e.take)
}

// take returns the next rows that are not written, or nil.
func (e *exporter) take() (b *vector.Batch, _ error) {
	b, e.rest = e.rest, nil
	if b == nil {
		b = e.Next()
	}
	return b, e.err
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

// writeFile writes the batches that next returns, which lack the keys of partitions.
func (e *exporter) writeFile(f io.Writer, o format.Options, next func() (*vector.Batch, error)) error {
	var b interface {
		io.Writer
		Flush() error
	}
	if len(e.copy.PartitionBy) == 0 && !destination.InPlace(e.copy.Path.Name) {
		b = destination.NewBuffer(f)
	} else { // there are many, or a reader waits
		b = bufio.NewWriterSize(f, 64<<10)
	}
	if _, err := e.copy.Format.Copy(b, e.Columns[len(e.copy.PartitionBy):], o, e.memory.counting(next)); err != nil {
		return err
	}
	return b.Flush()
}

// upload is run for a URL. A query that fails changes nothing there.
func (e *exporter) upload(ctx context.Context) error {
	st := e.copy
	u, err := objstore.NewUpload(ctx, objstore.Parse(st.Path.Name))
	if err != nil {
		return err
	}
	defer u.Close()
	switch {
	case !st.IsDirectory:
		err = e.uploadFile(u)
	case st.Existing == syntax.KeepExisting || !u.HasFiles():
		err = (&partitions{exporter: e, create: u.Create}).write()
	case st.Existing == syntax.RemoveExisting:
		err = errors.New("OVERWRITE cannot remove the files at a URL: use OVERWRITE_OR_IGNORE")
	default:
		err = errors.New("it has files already")
	}
	if err != nil {
		return err
	}
	return u.Commit()
}

func (e *exporter) uploadFile(u *objstore.Upload) error {
	f, err := u.Create("")
	if err != nil {
		return err
	}
	if err := e.writeAll(f); err != nil {
		return err
	}
	return f.Close()
}

// CopyOf returns a COPY as s runs it. In a strict session, a format that has types gets them unless
// an option says otherwise.
func (s *Session) CopyOf(st *syntax.Copy) *syntax.Copy {
	own, settings := *st, s.Settings()
	hasTypes := st.Format.Open != nil || st.Format == format.XLSX
	if hasTypes && settings.Strict && !st.HasTyping {
		own.Options.Typing = format.Typed
	}
	own.Options.KeepsEmpty = settings.Dialect.Rules().CanonicalText
	return &own
}
