package source

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/plan/optimize"
	"github.com/eau2db/eau2/internal/files/objstore"
	"github.com/eau2db/eau2/internal/tables/contract"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/sor"
)

// pruningTable stands for the files of partitioned directories while a query is bound, for
// partition pruning. Each file is a chunk, of which only the partition values are known.
type pruningTable struct {
	Table // a sample of the first file, for the columns
	files []string
	set   fileSet
}

// newPruningTable returns the pruningTable of a path, or nil if no files can be pruned.
func (c *Cache) newPruningTable(ctx context.Context, f fileSet) *pruningTable {
	infersFromAll := f.how != nil && (f.how.Sample < 0 || f.how.SQL.HasFormats())
	needsAllFiles := infersFromAll || f.unitesColumns() || f.isSlice()
	if f.partitions == nil || f.all > 0 || needsAllFiles {
		return nil
	}
	files := sor.Files(f.path)
	if len(files) < 2 {
		return nil
	}
	first := f
	first.some = files[:1]
	var t Table
	var err error
	if s := c.sample(ctx, first, firstSample); s != nil {
		t = s
	} else if t, _, err = c.text(ctx, first, nil); err != nil { // reading all files will report it
		return nil
	}
	return &pruningTable{Table: t, files: files, set: f}
}

func (s *pruningTable) Chunks() int       { return len(s.files) }
func (s *pruningTable) ChunkRows(int) int { return 1 }
func (s *pruningTable) Rows() int64       { return int64(len(s.files)) }

// Traits has nothing of the first file, whose rows are not those of s.
func (s *pruningTable) Traits() contract.Traits { return contract.Traits{} }

func (s *pruningTable) ChunkStats(chunk, col int) column.Stats {
	f := s.Fields()[col]
	i := slices.Index(s.set.partitions.Fields, f)
	if i < 0 {
		return column.Stats{Min: column.Null(f.Type), Max: column.Null(f.Type)}
	}
	v := s.set.partitions.Values(s.files[chunk])[i]
	stats := column.Stats{Rows: 1, Min: v, Max: v}
	if !v.Valid {
		stats.Nulls = 1
	}
	return stats
}

func (s *pruningTable) Column(context.Context, int, int) (*column.Array, error) {
	return nil, errors.New("a pruning table has no rows")
}

// needed returns the files that a plan needs. n is nil if the query could not be bound.
func (s *pruningTable) needed(n plan.Node) fileSet {
	f := s.set
	f.all = len(s.files)
	if n == nil {
		return f
	}
	if chunks := optimize.ReadChunks(n, s); len(chunks) < f.all {
		f.among, f.some = s.files, s.files[:1] // the first file gives the columns if no file is needed
		for i, c := range chunks {
			f.some = append(f.some[:i:i], s.files[c])
		}
	}
	return f
}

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

// prunedTable is text for files of which some may be pruned. A fault in one of those, such as
// other names of columns, does not fail the query.
func (c *Cache) prunedTable(ctx context.Context, f fileSet) (Table, *losses, error) {
	t, lost, err := c.text(ctx, f, nil)
	if err == nil || f.among == nil || ctx.Err() != nil {
		return t, lost, err
	}
	why := fmt.Sprintf("%s: the columns and their types are only those of the files that the query needs: %v", f.name(), err)
	f.among = nil
	t, lost, err = c.text(ctx, f, nil)
	if err != nil {
		return nil, nil, err
	}
	return t, &losses{texts: []string{why}, report: lost.report}, nil
}

// declarationIn returns what a load of f declares for a column of t, which stands for f.
func (f fileSet) declarationIn(t plan.Table, col int) sqltype.Declaration {
	if f.partitions == nil {
		return sqltype.Declaration{}
	}
	return sqltype.Declaration{Name: f.partitions.DeclaredName(t.Fields()[col].Name, t.Kinds().At(col))}
}

func (t *pruningTable) Declaration(col int) sqltype.Declaration { return t.set.declarationIn(t, col) }
func (t *projected) Declaration(col int) sqltype.Declaration    { return t.declarationIn(t, col) }
func (t *textTable) Declaration(col int) sqltype.Declaration    { return t.declarationIn(t, col) }
