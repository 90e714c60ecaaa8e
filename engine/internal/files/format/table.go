package format

import (
	"strconv"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/files/parquet"
	"github.com/eau2db/eau2/engine/internal/files/typetext"
	"github.com/eau2db/eau2/internal/types/decimal"
)

// TableFile is an open data file of a table whose metadata has its schema.
type TableFile struct {
	Name string
	// File and Columns are the results of parquet.OpenAs.
	File    *parquet.File
	Columns []int
	// Constants has the values of the columns that the file lacks, other than NULL. That of a DECIMAL
	// is a STRING with its digits.
	Constants map[int]column.Value
	// Deleted has a bit for each row, which is set if the row is deleted. It may be nil.
	Deleted []uint64
}

// OpenTable returns a Reader of the live rows in some files of a table, which has all files in
// total. fileColumn is the name of a column with the names of the files, or "".
func OpenTable(fields []*parquet.Field, files []*TableFile, all int, fileColumn string) Reader {
	t := &multiFile{constants: map[int][]column.Value{}, pruned: max(all-len(files), 0)}
	for i, f := range files {
		r := named{Reader: withoutDeleted(f.File, f.Deleted), fields: f.File.Fields(), annotations: annotationsOf(f.File)}
		t.names, t.readers, t.columns = append(t.names, f.Name), append(t.readers, r), append(t.columns, f.Columns)
		for c := range r.Chunks() {
			t.chunks = append(t.chunks, fileChunk{i, c})
		}
		for col, v := range f.Constants {
			if f.Columns[col] >= 0 {
				continue
			}
			if t.constants[col] == nil {
				t.constants[col] = make([]column.Value, len(files))
			}
			t.constants[col][i] = v
		}
	}
	for col, f := range fields {
		typ := f.Type
		if typ.Of == column.Decimal {
			typ = widthOf(t.constants[col], typ.Scale).Type(typ)
		}
		t.fields = append(t.fields, column.Field{Name: f.Name, Type: typ.Storage})
		t.constantKinds.Set(col, typ.Kind)
	}
	t.widen()
	for col, values := range t.constants {
		for i, v := range values {
			values[i] = constantAs(v, t.fields[col].Type)
		}
	}
	t.findLeaves()
	t.addFileColumn(fileColumn)
	return t
}

// widthOf returns the width that the constants of a DECIMAL need.
func widthOf(constants []column.Value, scale uint8) (width typetext.Width) {
	for _, v := range constants {
		n, _, _ := decimal.Parse(v.Str)
		whole, isInt := n.Int64()
		_, exact := n.Float64()
		switch {
		case scale > 0 && !exact, scale == 0 && !isInt:
			return typetext.WideDigits
		case scale == 0 && (whole > 1<<53 || whole < -1<<53):
			width = typetext.WideInt
		}
	}
	return width
}

// constantAs returns a constant in the storage type of its column, which is wide enough for it.
func constantAs(v column.Value, to column.Type) column.Value {
	text := v.Str
	switch {
	case !v.Valid:
		return column.Null(to)
	case v.Type == to:
		return v
	case v.Type != column.String:
		text = v.String()
	}
	switch to {
	case column.Int:
		n, _ := strconv.ParseInt(text, 10, 64)
		return column.IntValue(n)
	case column.Float:
		x, _ := strconv.ParseFloat(text, 64)
		return column.FloatValue(x)
	}
	return column.StringValue(text)
}
