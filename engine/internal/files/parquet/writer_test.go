package parquet

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/memory"
	"github.com/apache/arrow-go/v18/parquet"
	"github.com/apache/arrow-go/v18/parquet/pqarrow"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

func vectorOf(values ...column.Value) *vector.Vec {
	v := vector.Make(values[0].Type, len(values))
	for i, x := range values {
		v.Set(i, x)
	}
	return v
}

func batchOf(columns ...*vector.Vec) *vector.Batch { return vector.NewBatch(columns[0].Len(), columns) }

// TestOthersReadOurFiles writes each type with few and with many values, and with NULLs.
func TestOthersReadOurFiles(t *testing.T) {
	value := func(typ column.Type, i int) column.Value {
		switch typ {
		case column.Bool:
			return column.BoolValue(i%3 == 0)
		case column.Int:
			return column.IntValue(int64(i))
		case column.Float:
			return column.FloatValue(float64(i) / 4)
		}
		return column.StringValue(strings.Repeat("é", i%5) + fmt.Sprint(i))
	}
	rows := testsize.Of(5000, column.ChunkRows+1000, column.ChunkRows+1000)
	fields, columns := []column.Field{{Name: "none", Type: column.Int}}, [][]column.Value{slices.Repeat([]column.Value{column.Null(column.Int)}, rows)}
	for typ := column.Bool; typ <= column.String; typ++ {
		for _, distinct := range []int{300, rows} {
			for _, nulls := range []int{0, 7} {
				var values []column.Value
				for i := range rows {
					if nulls > 0 && i%nulls == 0 {
						values = append(values, column.Null(typ))
					} else {
						values = append(values, value(typ, i%distinct))
					}
				}
				fields = append(fields, column.Field{Name: fmt.Sprint(typ, distinct, nulls), Type: typ})
				columns = append(columns, values)
			}
		}
	}
	var b bytes.Buffer
	w := NewWriter(&b, plainColumns(fields))
	for lo := 0; lo < rows; lo += 1001 {
		vecs := make([]*vector.Vec, len(fields))
		for i := range vecs {
			vecs[i] = vectorOf(columns[i][lo:min(rows, lo+1001)]...)
			if vecs[i].Type == column.String && lo%3 == 0 {
				coded := vecs[i].Coded()
				vector.Load(vecs[i], coded, 0, coded.N, nil)
			}
		}
		if err := w.Write(batchOf(vecs...)); err != nil {
			t.Fatal(err)
		}
	}
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	table, err := pqarrow.ReadTable(context.Background(), bytes.NewReader(b.Bytes()), parquet.NewReaderProperties(nil), pqarrow.ArrowReadProperties{}, memory.DefaultAllocator)
	if err != nil {
		t.Fatal(err)
	}
	ours, err := Open(bytes.NewReader(b.Bytes()), int64(b.Len()))
	if err != nil {
		t.Fatal(err)
	}
	for i, f := range fields {
		var got []string
		for _, a := range table.Column(i).Data().Chunks() {
			for row := range a.Len() {
				switch a := a.(type) {
				case *array.Float64:
					if a.IsValid(row) {
						got = append(got, column.FloatValue(a.Value(row)).String())
						continue
					}
				}
				got = append(got, strings.Replace(a.ValueStr(row), array.NullValueStr, "NULL", 1))
			}
		}
		var want []string
		for _, v := range columns[i] {
			want = append(want, v.String())
		}
		if !slices.Equal(got, want) {
			t.Errorf("column %s: arrow-go reads other values", f.Name)
		}
		if got, err := texts(ours, i); err != nil || !slices.Equal(got, want) {
			t.Errorf("column %s: we read other values: %v", f.Name, err)
		}
		for chunk := range ours.Chunks() {
			values := slices.Clone(columns[i][chunk*column.ChunkRows:][:ours.ChunkRows(chunk)])
			values = slices.DeleteFunc(values, func(v column.Value) bool { return !v.Valid })
			s := ours.ChunkStats(chunk, i)
			// The reader does not trust the number of NULLs of a FLOAT, since NaN becomes NULL.
			if f.Type != column.Float && s.Rows-s.Nulls != int64(len(values)) || len(values) > 0 &&
				(s.Min != slices.MinFunc(values, column.Value.Compare) || s.Max != slices.MaxFunc(values, column.Value.Compare)) {
				t.Errorf("column %s, row group %d: the statistics are %+v", f.Name, chunk, s)
			}
		}
	}
}

// TestDamagedPagesAreFound changes each byte before the footer. Pages have checksums, and their
// headers must fit them.
func TestDamagedPagesAreFound(t *testing.T) {
	fields := []column.Field{{Name: "n", Type: column.Int}, {Name: "s", Type: column.String}}
	for _, compression := range []string{"snappy", "zstd", "none"} {
		var b bytes.Buffer
		w := NewWriter(&b, plainColumns(fields))
		w.Compress(compression)
		for row := range 20 {
			n, s := column.IntValue(int64(row*row)), column.StringValue(fmt.Sprint("text ", row%3))
			if err := w.Write(batchOf(vectorOf(n), vectorOf(s))); err != nil {
				t.Fatal(err)
			}
		}
		if err := w.Close(); err != nil {
			t.Fatal(err)
		}
		file := b.Bytes()
		read := func(file []byte) (all []string, err error) {
			f, err := Open(bytes.NewReader(file), int64(len(file)))
			for i := 0; i < len(fields) && err == nil; i++ {
				var values []string
				values, err = texts(f, i)
				all = append(all, values...)
			}
			return all, err
		}
		want, err := read(file)
		if err != nil {
			t.Fatal(err)
		}
		end := len(file) - 8 - int(binary.LittleEndian.Uint32(file[len(file)-8:]))
		for i := len(magic); i < end; i++ {
			broken := slices.Clone(file)
			broken[i] ^= 0x55
			if got, err := read(broken); err == nil && !slices.Equal(got, want) {
				t.Errorf("%s: damage at byte %d of %d changes values: %q", compression, i, end, got)
			} else if err != nil && !errors.Is(err, ErrDamaged) {
				t.Errorf("%s: damage at byte %d: %v", compression, i, err)
			}
		}
	}
}

func plainColumns(fields []column.Field) (columns []Column) {
	types := [...]arrow.DataType{arrow.FixedWidthTypes.Boolean, arrow.PrimitiveTypes.Int64, arrow.PrimitiveTypes.Float64, arrow.BinaryTypes.String}
	for _, f := range fields {
		columns = append(columns, Column{Name: f.Name, Type: types[f.Type]})
	}
	return columns
}
