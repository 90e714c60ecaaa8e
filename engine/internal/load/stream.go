package load

import (
	"context"
	"errors"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/sor"
)

// ErrSchemaChanged means that the first rows of a file have other types or kinds than all rows.
var ErrSchemaChanged = errors.New("the first rows of the file are not like the others")

// ErrScanLimit means that a query needs more rows than Stream.MaxRows.
var ErrScanLimit = errors.New("the rows are far from the start of the file")

// streamRows is the number of rows in a chunk of a Stream. They are few, so that a LIMIT ends it
// soon.
const streamRows = 1 << 14

// Stream is a text file that a query reads without making a table of it.
type Stream struct {
	*Loader
	From    Input
	Options sor.Options
	Sample  *cluster.Table // its first rows, to which the query is bound
	MaxRows int64          // rows to read, about; 0 for all

	Report *sor.Report // of the last read that reached the end, or nil
}

// Read returns the operator that reads some columns of Sample from the whole file. It fails with
// ErrSchemaChanged as soon as the rows show that a table of the file would have other columns.
func (s *Stream) Read(cols []int) *plan.Read {
	n := &plan.Read{Name: s.From.Name}
	for _, c := range cols {
		n.Schema = append(n.Schema, s.Sample.Fields()[c])
	}
	n.Chunks = func(ctx context.Context, emit func(number, rows int, arrays []*column.Array) error) error {
		return s.read(ctx, cols, emit)
	}
	return n
}

func (s *Stream) read(ctx context.Context, cols []int, emit func(number, rows int, arrays []*column.Array) error) error {
	in, err := s.From.Open()
	if err != nil {
		return err
	}
	defer in.Close()
	o := s.textOptions(ctx, s.From, Options{Options: s.Options})
	o.Restart = func() error { return ErrSchemaChanged }
	o.ChunkRows = streamRows
	o.Use = &sor.Use{Columns: cols, First: int(s.Sample.Rows())}
	seen := &seenChunks{Stream: s, cols: cols, stats: map[int][]column.Stats{}}
	report, _, err := in.Read(ctx, o, func(c sor.Chunk) error {
		if !seen.add(c) {
			return ErrSchemaChanged
		}
		if s.MaxRows > 0 && int64(c.Seq)*streamRows > s.MaxRows {
			return ErrScanLimit
		}
		arrays := make([]*column.Array, len(cols))
		for i, col := range cols {
			arrays[i] = c.Arrays[col].Texts()
		}
		return emit(c.Seq, c.Arrays[0].N, arrays)
	})
	if err != nil {
		return err
	}
	if len(report.Fields) != len(s.Sample.Fields()) || !seen.sameKinds() {
		return ErrSchemaChanged
	}
	for _, c := range cols {
		if report.Fields[c] != s.Sample.Fields()[c] || report.Kind(c) != s.Sample.Declaration(c).Of {
			return ErrSchemaChanged
		}
	}
	s.Report = report
	return nil
}

// seenChunks has the statistics of the chunks of a Stream so far.
type seenChunks struct {
	*Stream
	cols []int

	mu    sync.Mutex
	stats map[int][]column.Stats // by the number of the chunk, for each of cols
}

// add notes a chunk, and reports whether the rows so far are like the first.
func (s *seenChunks) add(c sor.Chunk) bool {
	fields, stats := s.Sample.Fields(), make([]column.Stats, len(s.cols))
	for i, col := range s.cols {
		if len(c.Arrays) != len(fields) || c.Arrays[col].Type != fields[col].Type {
			return false
		}
		a := c.Arrays[col].Stats
		stats[i] = column.Stats{Rows: a.Rows, Nulls: a.Nulls, Times: a.Times}
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.stats[c.Seq] = stats
	return c.Seq&(c.Seq-1) != 0 || s.sameKinds() // each check scans all chunks
}

// sameKinds reports whether the chunks before the first missing one have the kinds of the Sample.
func (s *seenChunks) sameKinds() bool {
	kinds := s.Sample.Kinds()
	return s.stats[0] == nil || !slices.ContainsFunc(s.cols, func(col int) bool {
		i := slices.Index(s.cols, col)
		all := func(yield func(column.Stats) bool) {
			for n := 0; s.stats[n] != nil && yield(s.stats[n][i]); n++ {
			}
		}
		return s.Sample.Fields()[col].Type == column.String && s.Sample.Declaration(col).Decide(all, all) != kinds.At(col)
	})
}

// textOptions returns the options with which a text file is read on this node alone.
func (l *Loader) textOptions(ctx context.Context, from Input, o Options) sor.Options {
	progress, start := exec.ProgressOf(ctx), time.Now()
	if p := from.Partitions; p != nil {
		if o.Columns, p = p.As(o.Columns).Among(o.Columns); p != nil {
			o.FileFields, o.FileValues = p.Fields, p.Values
			given := o.Kinds
			o.Kinds = map[string]column.TextKind{}
			for _, f := range p.Fields {
				o.Kinds[f.Name] = p.Kind(f.Name)
			}
			maps.Copy(o.Kinds, given)
		}
	}
	so := l.readOptions(o)
	so.Progress = func(p sor.Progress) {
		progress(exec.Progress{Statement: "LOAD", Bytes: p.Bytes, Total: max(p.Total, from.Size), Rows: p.Rows, Elapsed: time.Since(start)})
	}
	return so
}
