package statement

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/format"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/sqltype"
	"github.com/eau2db/eau2/internal/task"
)

// partitionColumns returns the positions of the columns of PARTITION_BY among fields.
func (s *statement) partitionColumns(st *syntax.Copy, fields []column.Field) (cols []int, err error) {
	names := sqltype.FieldNames(fields)
	for _, by := range st.PartitionBy {
		col := slices.Index(names, by.Name)
		if col < 0 {
			col = slices.IndexFunc(names, func(name string) bool { return strings.EqualFold(name, by.Name) })
		}
		switch {
		case col < 0:
			return nil, syntax.NewCodedError(sqlstate.UndefinedColumn, s.text, by.Pos, "unknown column "+by.Name,
				syntax.DidYouMean(by.Name, names), nil)
		case slices.Contains(cols, col):
			return nil, syntax.NewError(s.text, by.Pos, fmt.Sprintf("PARTITION_BY has column %s twice", by.Name), "", nil)
		}
		cols = append(cols, col)
	}
	if len(cols) == len(fields) {
		return nil, syntax.NewError(s.text, st.PartitionBy[0].Pos, "PARTITION_BY leaves no column for the files", "", nil)
	}
	return cols, nil
}

// byPartition returns n with its columns and rows in the order of the partitions: their columns
// come first, and the rows of one follow each other. So only a few files are open at a time.
func (s *statement) byPartition(st *syntax.Copy, n plan.Node) (plan.Node, error) {
	fields := n.Fields()
	cols, err := s.partitionColumns(st, fields)
	if err != nil {
		return nil, err
	}
	for i := range fields {
		if !slices.Contains(cols, i) {
			cols = append(cols, i)
		}
	}
	columns := plan.ColumnsOf(n)
	p := &plan.Project{Input: n}
	for _, i := range cols {
		p.Names = append(p.Names, fields[i].Name)
		p.Exprs = append(p.Exprs, columns[i])
	}
	sorted := &plan.Sort{Input: p, Limit: -1}
	for i := range st.PartitionBy {
		sorted.Keys = append(sorted.Keys, plan.SortKey{Expr: &plan.Column{Index: i, Name: p.Names[i], T: fields[cols[i]].Type}})
	}
	return sorted, nil
}

// partitions writes the rows of a COPY, which byPartition has put in order, to a file for each
// partition.
type partitions struct {
	*Result
	copy    *syntax.Copy
	options format.Options
	create  createFile
	rest    *vector.Batch // the rows of the last batch that begin another partition
}

// write writes all partitions. While the rows of one are read, earlier ones are completed, up to a
// number of open files.
func (p *partitions) write(files int) (int64, error) {
	defer p.options.Join()
	g, ctx := task.WithContext(context.Background())
	g.SetLimit(files)
	for p.rest = p.Next(); ctx.Err() == nil && p.rest != nil; {
		o, read := p.options, make(chan struct{})
		o.Converter = *p.options.Fork()
		g.Go(func() error { return p.writeOne(o, read) })
		select {
		case <-read:
		case <-ctx.Done():
		}
	}
	err := g.Wait()
	return p.returned, cmp.Or(err, p.err)
}

// writeOne writes the partition of the first row of rest. It closes read when it has taken the last
// of its rows.
func (p *partitions) writeOne(o format.Options, read chan<- struct{}) (err error) {
	by, dir := len(p.copy.PartitionBy), ""
	values := make([]column.Value, by)
	for i := range values {
		values[i] = p.rest.Col(i).Value(0)
		dir += "/" + partitionDir(p.Columns[i].Name, values[i])
	}
	o.Kinds, o.Nanos = o.Kinds[min(by, len(o.Kinds)):], o.Nanos[min(by, len(o.Nanos)):]
	// Several partitions can have one directory, because NULL and the empty string have the same name.
	var f io.WriteCloser
	for i := 0; i == 0 || errors.Is(err, fs.ErrExist); i++ {
		f, err = p.create(fmt.Sprintf("%s/data_%d%s", dir, i, p.copy.Format.Ending(o)))
	}
	if err != nil {
		return withoutPath(err)
	}
	_, err = write(f, p.Columns[by:], p.copy.Format, o, func() (*vector.Batch, error) {
		b, err := p.next(values)
		if b == nil {
			close(read)
		}
		return b, err
	})
	return errors.Join(err, f.Close()) // syncing thousands of files would take long, and none replaces another
}

// next returns the next rows with these values in the columns of PARTITION_BY, without those
// columns. It returns nil after the last.
func (p *partitions) next(values []column.Value) (*vector.Batch, error) {
	b := p.rest
	if b == nil || p.err != nil {
		return nil, p.err
	}
	n := b.Len()
	for i, v := range values {
		n = leadingRows(b.Col(i), n, v)
	}
	switch n {
	case 0:
		return nil, nil
	case b.Len():
		p.rest = p.Next()
	default:
		p.rest, b = b.Part(n, b.Len()), b.Part(0, n)
	}
	return b.Columns(len(values), make([]*vector.Vec, b.Width()-len(values))), nil
}

// leadingRows returns how many of the first n rows of col have a value, up to one that has another.
func leadingRows(col *vector.Vec, n int, v column.Value) int {
	isInt := col.Type == column.Int && col.Digits == nil
	for row := range n {
		if row > 0 && col.IsNull(row) == col.IsNull(0) {
			sameCode := col.Dict != nil && col.Code[row] == col.Code[0]
			if sameCode || isInt && col.Int[row] == col.Int[0] {
				continue
			}
		}
		if col.Value(row).Compare(v) != 0 {
			return row
		}
	}
	return n
}

// createFile makes a new file with a name such as /k=1/data_0.csv, or returns fs.ErrExist.
type createFile func(name string) (io.WriteCloser, error)

// createIn returns a createFile for a local directory.
func createIn(dir string) createFile {
	return func(name string) (io.WriteCloser, error) {
		path := filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o777); err != nil {
			return nil, err
		}
		return os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o666)
	}
}

// partitionDir returns the name of the directory for the rows with a value, as Hive and Spark write
// it.
func partitionDir(column string, v column.Value) string {
	value := "__HIVE_DEFAULT_PARTITION__"
	if text := v.String(); v.Valid && text != "" {
		value = escapePartition(text)
	}
	return escapePartition(column) + "=" + value
}

// escapePartition returns a string with %2F in place of a slash, and so on.
func escapePartition(text string) string {
	var b strings.Builder
	for i := range len(text) {
		if c := text[i]; c < ' ' || c == 0x7f || strings.IndexByte("\"#%'*/:=?\\{[]^", c) >= 0 {
			fmt.Fprintf(&b, "%%%02X", c)
		} else {
			b.WriteByte(c)
		}
	}
	return b.String()
}
