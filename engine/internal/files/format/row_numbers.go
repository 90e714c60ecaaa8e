package format

import (
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/files/parquet"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/internal/types/times"
)

const rowNumberColumn = "file_row_number"

// numbered is a Reader of one file with a further column, which counts its rows from 0.
type numbered struct {
	Reader
	col    int     // the position of that column; the leaves follow it
	starts []int64 // the number of the first row of each chunk
}

// withRowNumbers returns a file with the column file_row_number.
func withRowNumbers(file named) (named, error) {
	if slices.ContainsFunc(file.fields, func(f column.Field) bool { return strings.EqualFold(f.Name, rowNumberColumn) }) {
		return file, errors.New("it has a column file_row_number already")
	}
	n := numbered{Reader: file.Reader, col: len(file.fields), starts: []int64{0}}
	for chunk := range n.Chunks() {
		n.starts = append(n.starts, n.starts[chunk]+int64(n.ChunkRows(chunk)))
	}
	declared := file.annotations.declared
	file.annotations.declared = func(col int) sqltype.Type {
		if col == n.col {
			return sqltype.Type{Storage: column.Int}
		}
		return declared(col)
	}
	file.Reader = n
	file.fields = append(slices.Clip(file.fields), column.Field{Name: rowNumberColumn, Type: column.Int})
	return file, nil
}

// inFile returns the position that one of the other columns or a leaf has in the file.
func (n numbered) inFile(col int) int {
	if col > n.col {
		return col - 1
	}
	return col
}

func (n numbered) ChunkStats(chunk, col int) column.Stats {
	if col != n.col {
		return n.Reader.ChunkStats(chunk, n.inFile(col))
	}
	lo, hi := n.starts[chunk], n.starts[chunk+1]
	return column.Stats{Rows: hi - lo, Min: column.IntValue(lo), Max: column.IntValue(hi - 1)}
}

func (n numbered) ReadColumn(ctx context.Context, chunk, col int, b *column.Builder) error {
	if col != n.col {
		return n.Reader.ReadColumn(ctx, chunk, n.inFile(col), b)
	}
	numbers := b.ExtendInts(n.ChunkRows(chunk))
	for i := range numbers {
		numbers[i] = n.starts[chunk] + int64(i)
	}
	return nil
}

func (n numbered) Decode(ctx context.Context, d *parquet.Decoder, chunk, col int, rows []int32) (*column.Array, error) {
	if col == n.col {
		return nil, nil
	}
	return n.Reader.Decode(ctx, d, chunk, n.inFile(col), rows)
}

func (n numbered) TimeUnit(col int) times.Unit {
	if col == n.col {
		return 0
	}
	return n.Reader.TimeUnit(n.inFile(col))
}

func (n numbered) DecodeTimes(
	ctx context.Context, d *parquet.Decoder, chunk, col int, rows []int32,
) (*column.Array, error) {
	return n.Reader.DecodeTimes(ctx, d, chunk, n.inFile(col), rows)
}
