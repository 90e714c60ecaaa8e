package format

import (
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/collate"
	"github.com/eau2db/eau2/sor"
)

// Schema is what the metadata of a table says about the columns of its files.
type Schema struct {
	Fields []column.Field
	Kinds  collate.Kinds
	Files  int // their number
	// Constants has the partition columns: for the number of each, its value in each file.
	Constants map[int][]column.Value
}

// OpenAs is Open for files that have the columns of a schema. Those that a file lacks are NULL
// there, and its other columns are left out.
func OpenAs(ctx context.Context, in *sor.Input, s *Schema, fileColumn, temp string) (r Reader, size int64, err error) {
	t := &multiFile{fields: slices.Clone(s.Fields), constants: maps.Clone(s.Constants), constantKinds: s.Kinds}
	if t.names, t.readers, size, err = openEach(ctx, in.Files()[:s.Files], temp); err != nil {
		return nil, 0, err
	}
	for file, r := range t.readers {
		places := map[string]int{}
		for col, f := range r.Fields() {
			places[strings.ToLower(f.Name)] = col + 1
		}
		columns := make([]int, len(s.Fields))
		for col, f := range s.Fields {
			columns[col] = places[strings.ToLower(f.Name)] - 1
		}
		t.columns = append(t.columns, columns)
		for c := range r.Chunks() {
			t.chunks = append(t.chunks, fileChunk{file, c})
		}
	}
	t.align(s.Kinds)
	t.widen()
	t.findLeaves()
	t.addFileColumn(fileColumn)
	return t, size, nil
}
