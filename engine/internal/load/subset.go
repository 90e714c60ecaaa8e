package load

import (
	"slices"
	"sync"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/files/readoptions"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/sor"
)

// Subset says that a file has only some columns of its table. A nil Subset stands for all.
type Subset struct {
	Columns []int // the position in the table of each column of the file
	// Defaults returns the values of the other columns for the next rows, by their positions in the
	// table. It is called in the order of the rows, by one goroutine at a time.
	Defaults func(rows int) ([]*vector.Vec, error)
	// Restart says that the next rows are the first again. It may be nil.
	Restart func()

	builders []*column.Builder // nil for the Columns
	dicts    []*column.DictBuilder
	filled   sync.Map // the []*column.Array of the chunks that are on their way, by number
}

// width returns the number of columns of the file, given that of the table.
func (s *Subset) width(all int) int {
	if s == nil {
		return all
	}
	return len(s.Columns)
}

// column returns the position in the table of column i of the file.
func (s *Subset) column(i int) int {
	if s == nil {
		return i
	}
	return s.Columns[i]
}

// lacks reports whether a column of the table gets its default.
func (s *Subset) lacks(col int) bool { return s != nil && s.builders[col] != nil }

// begin prepares s for the table of w.
func (s *Subset) begin(w *cluster.Writer) {
	s.builders, s.dicts = make([]*column.Builder, len(w.Fields())), make([]*column.DictBuilder, len(w.Fields()))
	for col, f := range w.Fields() {
		if slices.Contains(s.Columns, col) {
			continue
		}
		if f.Type == column.String {
			s.dicts[col] = column.NewDictBuilder(vector.Size) // defaults are constant, or all differ
		}
		s.builders[col] = w.Kinds().At(col).NewBuilder(f.Type, s.dicts[col])
	}
}

// fill computes the defaults of the next chunk.
func (s *Subset) fill(seq, rows int) error {
	if s == nil {
		return nil
	}
	for ; rows > 0; rows -= vector.Size {
		n := min(rows, vector.Size)
		values, err := s.Defaults(n)
		if err != nil {
			return err
		}
		for col, b := range s.builders {
			if b != nil {
				values[col].AppendTo(b, 0, n)
			}
		}
	}
	arrays := make([]*column.Array, len(s.builders))
	for col, b := range s.builders {
		if b != nil {
			arrays[col] = b.Finish()
		}
	}
	s.filled.Store(seq, arrays)
	return nil
}

// spread puts what belongs to the columns of the file in its places among all, and returns that.
func spread[T any](s *Subset, all, ofFile []T) []T {
	for i, x := range ofFile[:min(len(ofFile), len(s.Columns))] {
		all[s.Columns[i]] = x
	}
	return all
}

// widen returns a chunk of the file, for which fill was called, with all columns of the table.
func (s *Subset) widen(c sor.Chunk) sor.Chunk {
	if s == nil {
		return c
	}
	defaults, _ := s.filled.LoadAndDelete(c.Seq)
	c.Arrays = spread(s, defaults.([]*column.Array), c.Arrays)
	c.Shapes = spread(s, make(sqltype.Kinds, len(s.dicts)), c.Shapes)
	c.Spellings = spread(s, make([]readoptions.Spelling, len(s.dicts)), c.Spellings)
	c.Admitted = spread(s, make([]bool, len(s.dicts)), c.Admitted)
	c.Dicts = spread(s, slices.Clone(s.dicts), c.Dicts)
	return c
}
