package workbook

import (
	"context"
	"errors"
	"fmt"
	"io"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/system/tempfile"
)

// ErrNotLinked is the error of a program that does not import engine/xlsx.
var ErrNotLinked = errors.New(`a Go program reads and writes Excel workbooks only with import _ "github.com/eau2db/eau2/engine/xlsx"`)

// ErrEmpty is the error for a workbook without values.
var ErrEmpty = errors.New("it has no sheet with values")

// Read passes the rows of a sheet to yield, from top to bottom. It leaves out rows without cells.
// A Row is valid only during the call. Importing engine/xlsx sets Read.
var Read = func(ctx context.Context, r Request, yield func(Row) error) (Sheet, error) {
	return Sheet{}, ErrNotLinked
}

// Request names a sheet.
type Request struct {
	File *io.SectionReader
	// Sheet is a name, or a number from 1. "" is the first visible sheet that has values.
	Sheet  string
	Memory column.Budget   // nil means no limit
	Temp   *tempfile.Space // spill space for strings beyond some megabytes
}

// Sheet is what Read has found besides the rows.
type Sheet struct {
	Name   string
	Others []string // the other sheets with values, if the Request named none
	Merged []Range  // merged cells that span several rows
}

// Row has the cells of a row that have a value or a formula, from left to right.
type Row struct {
	Number int // 1-based
	Cells  []Cell
}

// Cell is a value of a sheet.
type Cell struct {
	Column  int // 1-based
	Type    Type
	Formula bool
	Terms   Terms // set for a formula that adds up other rows of its column
	Text    []byte
	Unit    string // the currency or other text that the format of a number shows
}

// Terms describes the cells of its own column that a formula adds up, or otherwise summarizes.
type Terms struct {
	Top, Bottom int32 // rows of the first and the last
	Count       int32
}

// Sums reports whether the formula of the cell adds up other rows of its column.
func (c Cell) Sums() bool { return c.Terms.Count > 0 }

// Type is the type of a cell, which says how its Text is spelled.
type Type uint8

// The types.
const (
	Text       Type = iota
	Number          // 12, 0.5, 1e+21; 00123 if its format pads it
	Bool            // true or false
	Time            // 2024-01-05, 2024-01-05 09:30:00 or 09:30:00
	Duration        // 36:00:00
	Error           // such as #DIV/0!
	Uncomputed      // a formula without a stored result; it has no Text
)

// Limit returns the number of bytes to which a workbook of a size may unpack.
func Limit(size int64) int64 { return min(max(200*size, 256<<20), 4<<30) }

// TooLarge returns the error for a workbook of a size that unpacks beyond its Limit.
func TooLarge(size int64) error {
	return fmt.Errorf("it unpacks to more than %d MiB, the limit for a workbook of its size: save the sheet as CSV", Limit(size)>>20)
}
