package format

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/files/parquet"
	"github.com/eau2db/eau2/internal/types/shapes"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// multiFile reads several files as one. It has the columns of all of them, matched by name. A
// column that a file does not have is NULL there.
type multiFile struct {
	names         []string // the names of the files
	readers       []Reader
	columns       [][]int // each column's number in a file, or -1, by file
	fields        []column.Field
	leaves        []shapes.Leaf
	leafColumns   [][]int // a leaf's number in each file, or -1, by leaf
	chunks        []fileChunk
	constants     map[int][]column.Value // a column's value in each file that lacks it, by column
	constantKinds sqltype.Kinds          // the kinds of columns from directories or from a table
	pruned        int                    // the number of files of a table that were not opened

	aligned  map[int]map[int]alignedColumn // keyed by column and file
	warnings []string                      // about columns whose values mean different things
}

// fileChunk is a chunk of a file.
type fileChunk struct{ file, chunk int }

// newMultiFile returns a Reader of several files. fileColumn is the name of a column with the names
// of the files, or "". The columns of p, which may be nil, take the place of those in the files.
func newMultiFile(names []string, readers []Reader, fileColumn string, p *Partitions) Reader {
	t := &multiFile{names: names, readers: readers, columns: make([][]int, len(readers)), constants: map[int][]column.Value{}}
	known, name := map[string]int{}, strings.ToLower
	if slices.ContainsFunc(readers, hasCaseVariants) {
		name = func(s string) string { return s }
	}
	for i, r := range readers {
		for _, f := range r.Fields() {
			if isExtra(r, f.Name) {
				continue
			}
			at, ok := known[name(f.Name)]
			if !ok {
				known[name(f.Name)] = len(t.fields)
				t.fields = append(t.fields, f)
			} else if have := &t.fields[at].Type; *have != f.Type {
				*have = common(*have, f.Type)
			}
		}
		for c := range r.Chunks() {
			t.chunks = append(t.chunks, fileChunk{i, c})
		}
	}
	for i, r := range readers {
		for range t.fields {
			t.columns[i] = append(t.columns[i], -1)
		}
		for c, f := range r.Fields() {
			if !isExtra(r, f.Name) {
				t.columns[i][known[name(f.Name)]] = c
			}
		}
	}
	if p != nil {
		for i, f := range p.Fields {
			at, ok := known[name(f.Name)]
			if !ok {
				at = len(t.fields)
				t.fields = append(t.fields, f)
			}
			t.fields[at].Type = f.Type
			if f.Type == column.String {
				t.constantKinds.Set(at, sqltype.Kind{Of: p.Kind(f.Name)})
			}
			for n, file := range names {
				if ok {
					t.columns[n][at] = -1
				}
				t.constants[at] = append(t.constants[at], p.Values(file)[i])
			}
		}
	}
	t.align()
	t.widen()
	t.findLeaves()
	t.addFileColumn(fileColumn)
	return t
}

// addFileColumn adds a column with the names of the files, unless its name is "".
func (t *multiFile) addFileColumn(name string) {
	if name == "" {
		return
	}
	for _, file := range t.names {
		t.constants[len(t.fields)] = append(t.constants[len(t.fields)], column.StringValue(file))
	}
	t.fields = append(t.fields, column.Field{Name: name, Type: column.String})
}

// Files returns the number of files that have some of the chunks, and that of all files.
func (t *multiFile) Files(chunks []int) (some, all int) {
	files := map[int]bool{}
	for _, c := range chunks {
		files[t.chunks[c].file] = true
	}
	return len(files), len(t.readers) + t.pruned
}

// PlaceOf returns the file of a chunk of a Reader from Open or OpenTable, and the number of rows
// before the chunk in that file. The name is "" for a Reader of a single file.
func PlaceOf(r Reader, chunk int) (file string, before int64) {
	if t, ok := r.(*multiFile); ok {
		at := t.chunks[chunk]
		file, r, chunk = t.names[at.file], t.readers[at.file], at.chunk
	}
	for earlier := range chunk {
		before += int64(r.ChunkRows(earlier))
	}
	return file, before
}

// hasCaseVariants reports whether names of columns differ only in case.
func hasCaseVariants(r Reader) bool {
	names := map[string]bool{}
	for _, f := range r.Fields() {
		names[strings.ToLower(f.Name)] = true
	}
	return len(names) < len(r.Fields())
}

// common returns the type of a column that has values of two types.
func common(a, b column.Type) column.Type {
	if a != column.Bool && a != column.String && b != column.Bool && b != column.String {
		return column.Float
	}
	return column.String
}

func (t *multiFile) Fields() []column.Field { return t.fields }
func (t *multiFile) Chunks() int            { return len(t.chunks) }

func (t *multiFile) ChunkRows(chunk int) int {
	c := t.chunks[chunk]
	return t.readers[c.file].ChunkRows(c.chunk)
}

func (t *multiFile) ChunkStats(chunk, col int) column.Stats {
	c, typ := t.chunks[chunk], TypeOf(t, col)
	r := t.readers[c.file]
	from, constant := t.locate(c.file, col)
	if from < 0 {
		s := column.Stats{Rows: int64(r.ChunkRows(c.chunk)), Min: constant, Max: constant}
		if !constant.Valid {
			s.Nulls = s.Rows
		}
		return s
	}
	if TypeOf(r, from) != typ || t.aligned[col][c.file].rewrite != nil {
		return column.Stats{Min: column.Null(typ), Max: column.Null(typ)}
	}
	return r.ChunkStats(c.chunk, from)
}

// locate returns the number of a column in a file, or -1 and the value that all rows of the file
// have.
func (t *multiFile) locate(file, col int) (from int, constant column.Value) {
	if leaf := col - len(t.fields); leaf >= 0 {
		return t.leafColumns[leaf][file], column.Null(TypeOf(t, col))
	}
	if values := t.constants[col]; values != nil && (col >= len(t.columns[file]) || t.columns[file][col] < 0) {
		return -1, values[file]
	}
	return t.columns[file][col], column.Null(TypeOf(t, col))
}

func (t *multiFile) ReadColumn(ctx context.Context, chunk, col int, b *column.Builder) error {
	c := t.chunks[chunk]
	r := t.readers[c.file]
	from, constant := t.locate(c.file, col)
	if from < 0 {
		for range r.ChunkRows(c.chunk) {
			b.Append(constant)
		}
		return nil
	}
	if rewrite := t.aligned[col][c.file].rewrite; rewrite != nil {
		r = alignedReader{r, rewrite}
	}
	if err := t.read(ctx, r, c.chunk, from, b); err != nil {
		return fmt.Errorf("%s: %w", t.names[c.file], err)
	}
	return nil
}

// read appends a column of a file to b, as values of the type of b.
func (t *multiFile) read(ctx context.Context, r Reader, chunk, col int, b *column.Builder) error {
	typ := TypeOf(r, col)
	if typ == b.Type() {
		return r.ReadColumn(ctx, chunk, col, b)
	}
	own := column.NewBuilder(typ, nil)
	if err := r.ReadColumn(ctx, chunk, col, own); err != nil {
		return err
	}
	a := own.Finish()
	for i := range a.N {
		v := a.Value(i)
		if v.Valid && b.Type() == column.String {
			v = column.StringValue(v.String())
		}
		if v.Valid && v.Type == column.Float && b.Type() == column.Int && v.Float >= -1<<63 && v.Float < 1<<63 { // see widen
			v = column.IntValue(int64(v.Float))
		}
		v, err := v.As(b.Type())
		if err != nil {
			return err
		}
		b.Append(v)
	}
	return nil
}

func (t *multiFile) Kinds() sqltype.Kinds {
	kinds, seen := slices.Clone(t.constantKinds), make([]bool, len(t.fields))
	for file, r := range t.readers {
		own, fields := r.Kinds(), r.Fields()
		for col, f := range t.fields {
			switch from, _ := t.locate(file, col); {
			case from < 0:
			case t.aligned[col][file].kind.IsNested():
				kinds.Set(col, kinds.At(col).With(t.aligned[col][file].kind))
			case t.constantKinds.At(col).RoundsDigits(): // see widen
			case f.Type == column.String && fields[from].Type == column.String:
				k := kinds.At(col).With(own.At(from))
				if !seen[col] && k == own.At(from).Coarse() {
					k = own.At(from)
				}
				kinds.Set(col, k)
				seen[col] = true
			case f.Type == column.Float && fields[from].Type != column.String:
				typ := sqltype.NewType(fields[from].Type, own.At(from))
				if seen[col] {
					typ = typ.With(sqltype.NewType(column.Float, kinds.At(col)))
				} else if typ.Storage == column.Int {
					typ = sqltype.Decimal(19, 0) // the type holds until a FLOAT comes
				}
				kinds.Set(col, typ.Kind)
				seen[col] = true
			}
		}
	}
	return kinds
}

func (t *multiFile) Decode(ctx context.Context, d *parquet.Decoder, chunk, col int, rows []int32) (*column.Array, error) {
	c := t.chunks[chunk]
	r := t.readers[c.file]
	from, constant := t.locate(c.file, col)
	if from < 0 {
		b := column.NewBuilder(TypeOf(t, col), d.Shared)
		b.Append(constant)
		return b.Finish().Gather(make([]int32, cmp.Or(len(rows), r.ChunkRows(c.chunk)))), nil
	}
	if TypeOf(r, from) != TypeOf(t, col) || t.aligned[col][c.file].rewrite != nil {
		return nil, nil
	}
	a, err := r.Decode(ctx, d, c.chunk, from, rows)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", t.names[c.file], err)
	}
	return a, nil
}
