package statement

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/format"
	"github.com/eau2db/eau2/engine/internal/load"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql"
	"github.com/eau2db/eau2/internal/objstore"
	"github.com/eau2db/eau2/sor"
)

// fileSet has the text files that a path stands for, or those of them that a query needs.
type fileSet struct {
	path       string
	partitions *format.Partitions
	some       []string     // nil for all files
	among      []string     // all files, if those beyond some count for the types; see openSampled
	all        int          // the number of files, if it is known
	how        *sor.Options // to read them with; may be nil
}

// fileSetTable is the table that was made from a fileSet.
type fileSetTable struct {
	*cluster.Table
	fileSet
}

// counted returns t, which was made from f, with the number of files if there may be several.
func (f fileSet) counted(t *cluster.Table) heldTable {
	if f.all == 0 {
		return t
	}
	return &fileSetTable{t, f} // plans compare their tables
}

// Files returns how many of the files were read, for EXPLAIN.
func (t fileSetTable) Files([]int) (some, all int) {
	if t.some == nil {
		return t.all, t.all
	}
	return len(t.some), t.all
}

// key returns what tells the files, and how they are read, from all others. For a single file it is
// its absolute path.
func (f fileSet) key() (string, error) {
	if f.path == "-" {
		return f.path + f.options(), nil
	}
	path, err := filepath.Abs(f.path)
	if objstore.Is(f.path) {
		path = f.path
	}
	if f.among != nil {
		path += "\n" // a name that no file has
	}
	return strings.Join(append([]string{path}, f.some...), "\n") + f.options(), err
}

// options returns a string that differs for different options. It is empty for none.
func (f fileSet) options() string {
	if f.how == nil {
		return ""
	}
	return fmt.Sprintf("%+v", *f.how)
}

// name returns the path for messages.
func (f fileSet) name() string { return objstore.Name(f.path) }

func (f fileSet) open() (*sor.Input, error) {
	if f.some == nil {
		return sor.Open(f.path)
	}
	if f.among != nil {
		return f.openSampled()
	}
	return sor.OpenFiles(f.path, f.some)
}

func (f fileSet) input() load.Input {
	return load.Input{Name: f.name(), Partitions: f.partitions, Open: f.open}
}

// pruningTable stands for the files of partitioned directories while a query is bound, for
// partition pruning. Each file is a chunk, of which only the partition values are known.
type pruningTable struct {
	heldTable // a sample of the first file, for the columns
	files     []string
	fileSet
}

// newPruningTable returns the pruningTable of a path, or nil if no files can be pruned.
func (c *Core) newPruningTable(ctx context.Context, f fileSet) *pruningTable {
	files := sor.Files(f.path)
	if f.partitions == nil || len(files) < 2 || f.how != nil && f.how.Sample < 0 {
		return nil
	}
	first := f
	first.some = files[:1]
	t, err := c.sample(ctx, first, sampleSizes[0])
	if t == nil && err == nil {
		t, _, err = c.fileTable(ctx, first)
	}
	if err != nil { // reading all files will report it
		return nil
	}
	return &pruningTable{heldTable: t, files: files, fileSet: f}
}

func (s *pruningTable) Chunks() int       { return len(s.files) }
func (s *pruningTable) ChunkRows(int) int { return 1 }
func (s *pruningTable) Rows() int64       { return int64(len(s.files)) }

func (s *pruningTable) ChunkStats(chunk, col int) column.Stats {
	f := s.Fields()[col]
	i := slices.Index(s.partitions.Fields, f)
	if i < 0 {
		return column.Stats{Min: column.Null(f.Type), Max: column.Null(f.Type)}
	}
	v := s.partitions.Values(s.files[chunk])[i]
	stats := column.Stats{Rows: 1, Min: v, Max: v}
	if !v.Valid {
		stats.Nulls = 1
	}
	return stats
}

func (s *pruningTable) Column(context.Context, int, int) (*column.Array, error) {
	return nil, errors.New("a pruning table has no rows")
}

// prunePartitions finds out which files of its pruning tables a query needs. b is the query, bound
// to them, or nil if that was not possible. It returns false if there were none.
func (s *Tables) prunePartitions(b *sql.Bound) bool {
	pruning := s.pruning
	s.pruning = nil
	for key, v := range pruning {
		f := v.fileSet
		f.all = len(v.files)
		if b != nil {
			if chunks := plan.ReadChunks(b.Plan, v); len(chunks) < f.all {
				f.among, f.some = v.files, v.files[:1] // for the columns, if no file is needed
				for i, c := range chunks {
					f.some = append(f.some[:i:i], v.files[c])
				}
			}
		}
		if s.chosen == nil {
			s.chosen = map[string]fileSet{}
		}
		s.chosen[key] = f
		delete(s.named, key)
	}
	return len(pruning) > 0
}
