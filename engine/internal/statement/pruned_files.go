package statement

import (
	"context"
	"fmt"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/internal/objstore"
	"github.com/eau2db/eau2/sor"
)

// Text has no schema, so the files that partition pruning skips still have a say in the
// columns, their types and their kinds. Their first rows become part of the table, and the
// condition removes them as it would if nothing were pruned.

// Up to sampledFiles files, evenly spread, share sampledBytes of text.
const (
	sampledFiles = 512
	sampledBytes = 8 << 20
)

// openSampled opens the files that the query needs, and the beginnings of the others.
func (f fileSet) openSampled() (*sor.Input, error) {
	needed, pruned := map[string]bool{}, map[string]bool{}
	for _, path := range f.some {
		needed[path] = true
	}
	var paths []string
	step := (len(f.among) + sampledFiles - 1) / sampledFiles
	for i, path := range f.among {
		if needed[path] || i%step == 0 {
			paths, pruned[objstore.Name(path)] = append(paths, path), !needed[path]
		}
	}
	in, err := sor.OpenFiles(f.path, paths)
	if err != nil {
		return nil, err
	}
	for _, file := range in.Files() {
		if pruned[file.Name()] {
			file.Shorten(sampledBytes * step / len(f.among))
		}
	}
	return in, nil
}

// prunedTable is fileTable for files of which some may be pruned. A fault in one of those, such as
// other names of columns, does not fail the query.
func (c *Core) prunedTable(ctx context.Context, f fileSet) (*cluster.Table, []string, error) {
	t, warnings, err := c.fileTable(ctx, f)
	if err == nil || f.among == nil || ctx.Err() != nil {
		return t, warnings, err
	}
	why := fmt.Sprintf("%s: the columns and their types are only those of the files that the query needs: %v", f.name(), err)
	f.among = nil
	t, warnings, err = c.fileTable(ctx, f)
	return t, append([]string{why}, warnings...), err
}
