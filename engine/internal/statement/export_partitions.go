package statement

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"golang.org/x/sync/semaphore"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/files/format"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/system/task"
	"github.com/eau2db/eau2/internal/types/decimal"
	"github.com/eau2db/eau2/internal/types/sqltype"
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
	if len(cols) == len(fields) && !st.KeepsColumns {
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
		if st.KeepsColumns || !slices.Contains(cols, i) {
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
		p.Exprs[i] = s.partitionKey(st, p.Exprs[i])
		sorted.Keys = append(sorted.Keys, plan.SortKey{Expr: &plan.Column{Index: i, Name: p.Names[i], T: fields[cols[i]].Type}})
	}
	return sorted, nil
}

// partitions writes the rows of a COPY, which byPartition has put in order, to the files of a
// directory. Without PARTITION_BY, all rows are one partition.
type partitions struct {
	*exporter
	create  createFile
	folders *partitionFolders // nil at a URL, which keeps all names
	dir     string            // the directory of the last file
	number  int               // the number for the next file in dir

	// ending limits the bytes of the files that have all their rows, but are not complete.
	ending     *semaphore.Weighted
	mostEnding int64
}

// write writes all files. While the rows of one are read, earlier ones are completed, up to a
// number of open files and a share of the budget.
func (p *partitions) write() error {
	defer p.options.Join()
	g, ctx := task.WithContext(context.Background())
	g.SetLimit(p.options.Threads.Threads() + 1)
	p.mostEnding = cmp.Or(p.options.Budget/8, math.MaxInt64)
	p.ending = semaphore.NewWeighted(p.mostEnding)
	p.rest, _ = p.take()
	needsFile := p.copy.PartitionBy == nil && !p.copy.SkipsEmpty
	for ; ctx.Err() == nil && (p.rest != nil || needsFile); needsFile = false {
		o, read := p.options, make(chan struct{})
		o.Converter = *p.options.Fork()
		g.Go(func() error { return p.writeOne(o, sync.OnceFunc(func() { close(read) })) })
		select {
		case <-read:
		case <-ctx.Done():
		}
	}
	err := g.Wait()
	return cmp.Or(err, p.err)
}

// writeOne writes a file for the partition of the first row of rest. It calls hasRead when it has
// taken the last of its rows.
func (p *partitions) writeOne(o format.Options, hasRead func()) error {
	by, dir := len(p.copy.PartitionBy), ""
	values := make([]column.Value, by)
	for i := range values {
		values[i] = p.rest.Col(i).Value(0)
		dir += "/" + escapePartition(p.Columns[i].Name) + "=" + p.keyText(&o, i, values[i])
	}
	o.Kinds, o.Nanos = o.Kinds[min(by, len(o.Kinds)):], o.Nanos[min(by, len(o.Nanos)):]
	f, err := p.createNext(dir)
	if err != nil {
		return withoutPath(err)
	}
	room := cmp.Or(p.copy.RowsPerFile, math.MaxInt64)
	bytes, taken := int64(0), int64(0)
	defer func() { p.ending.Release(taken) }()
	err = p.writeFile(f, o, func() (*vector.Batch, error) {
		b, err := p.next(values, room)
		if b == nil {
			taken = min(bytes, p.mostEnding)
			_ = p.ending.Acquire(context.Background(), taken) // the other files need nothing to end
			hasRead()
		} else {
			room, bytes = room-int64(b.Len()), bytes+b.Bytes()
		}
		return b, err
	})
	if err == nil { // a file that has reached its size does not ask for more rows
		hasRead()
	}
	return errors.Join(err, f.Close())
}

// createNext makes the next file of a directory. Several partitions can have one directory, as
// NULL and the empty string may.
func (p *partitions) createNext(dir string) (io.WriteCloser, error) {
	if p.folders != nil {
		var err error
		if dir, err = p.folders.create(dir); err != nil {
			return nil, err
		}
	}
	if dir != p.dir {
		p.dir, p.number = dir, 0
	}
	for {
		name := dir + "/" + fileName(p.copy.Pattern, p.number)
		p.number++
		if f, err := p.create(name); !errors.Is(err, fs.ErrExist) {
			p.files = append(p.files, name)
			return f, err
		}
	}
}

// next returns at most room further rows with these keys, without the keys. It returns nil after
// the last.
func (p *partitions) next(values []column.Value, room int64) (*vector.Batch, error) {
	b := p.rest
	if b == nil || p.err != nil {
		return nil, p.err
	}
	n := int(min(int64(b.Len()), room))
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

// createIn returns a createFile for a local directory, in which the folders exist.
func createIn(dir string) createFile {
	return func(name string) (io.WriteCloser, error) {
		return os.OpenFile(filepath.Join(dir, name), os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o666)
	}
}

// keyText returns the value of a key for the name of a directory, as Hive and Spark write it.
func (p *partitions) keyText(o *format.Options, col int, v column.Value) string {
	const null = "__HIVE_DEFAULT_PARTITION__"
	text := v.String()
	switch scale := p.ShownScale(col); {
	case !v.Valid:
		return null
	case text == "" && !o.KeepsEmpty:
		o.Lose(p.Columns[col].Name, "empty strings became NULL in the names of partitions", text)
		return null
	case scale >= 0:
		text = decimal.WithScale(text, scale)
	case p.Kinds.At(col).Sub == sqltype.Blob:
		text = o.BlobText(text)
	}
	return escapePartition(text)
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
