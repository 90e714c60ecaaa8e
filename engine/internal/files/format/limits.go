package format

import (
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/files/buffers"
)

// IsCut reports whether the limits of a Reader from Open or OpenTable have changed its chunks.
func IsCut(r Reader) bool {
	switch r := r.(type) {
	case named:
		return IsCut(r.Reader)
	case numbered:
		return IsCut(r.Reader)
	case *liveRows:
		return IsCut(r.Reader)
	case *multiFile:
		return slices.ContainsFunc(r.readers, IsCut)
	}
	return r.(interface{ IsCut() bool }).IsCut()
}

func (n numbered) ColumnSize(col int) buffers.Size {
	if col == n.col {
		return constantSize
	}
	return n.Reader.ColumnSize(n.inFile(col))
}

// constantSize is that of a column that is not in the file.
var constantSize = buffers.Size{Array: 4 * column.ChunkRows}

func (t *multiFile) ColumnSize(col int) (size buffers.Size) {
	for file, r := range t.readers {
		if from, _ := t.locate(file, col); from >= 0 {
			size = size.Max(r.ColumnSize(from))
		} else {
			size = size.Max(constantSize)
		}
	}
	return size
}
