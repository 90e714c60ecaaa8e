package source

import (
	"context"
	"errors"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/files/lakehouse"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/plan/optimize"
	"github.com/eau2db/eau2/internal/tables/contract"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// snapshot is an Iceberg or Delta table in a statement. A query is first bound to its schema alone.
// The filters of that plan choose the files, and the query is bound again to these.
type snapshot struct {
	*lakehouse.Snapshot
	ctx context.Context // the files are found in this context

	planned bool             // filter and limit are known
	filter  lakehouse.Filter // nil for all files
	limit   int64            // the number of rows that suffice, or 0
	earlier []Table          // the tables with the files of earlier queries of the statement
}

// describedFiles is the number of files up to which DESCRIBE reads their statistics.
const describedFiles = 256

// openSnapshot returns the schema of the table f, or the files that the purpose needs.
func (s *Files) openSnapshot(f *file) (Table, *losses, error) {
	snap := f.snapshot
	if s.purpose == forQuery && !snap.planned || s.purpose == forSchema && snap.Count() > describedFiles {
		return newSummaryTable(f), nil, nil
	}
	if snap.limit > 0 { // the first file often has enough rows
		t, lost, err := s.openSelection(f, lakehouse.Choice{{1}})
		if err != nil || t.Rows() >= snap.limit {
			return t, lost, err
		}
		_ = t.Release() // releasing a table that was only read loses nothing
	}
	return s.openSelection(f, snap.filter)
}

func (s *Files) openSelection(f *file, filter lakehouse.Filter) (Table, *losses, error) {
	files, err := f.snapshot.Select(f.snapshot.ctx, filter)
	if err != nil {
		return nil, nil, err
	}
	t, err := s.Cache.columnTable(f.snapshot.ctx, f, files)
	if err != nil {
		return nil, nil, err
	}
	return t, &losses{types: columnsOf(t).Warnings()}, nil
}

// plan notes what n needs of t. n is nil if the query could not be bound.
func (s *snapshot) plan(n plan.Node, t *summaryTable, run Runner) {
	s.planned = true
	if n != nil {
		s.filter, s.limit = scanFilter{t, optimize.ConditionsOf(run.Fold(n), t)}, rowsNeeded(n)
	}
}

// forgetPlan makes the next query of the statement choose its own files of a snapshot.
func (f *file) forgetPlan() {
	s := f.snapshot
	if s.filter != nil && f.table != nil {
		s.earlier, f.table = append(s.earlier, f.table), nil
	}
	s.planned, s.filter, s.limit = false, nil, 0
}

// rowsNeeded returns the number of rows that a plan takes from the start of its only table, or 0 if
// it may need all.
func rowsNeeded(n plan.Node) (rows int64) {
	for ; plan.Subqueries(n) == nil; n = n.Inputs()[0] {
		switch n := n.(type) {
		case *plan.Project:
		case *plan.Limit:
			if n.Limit < 0 {
				return 0
			}
			rows = max(n.Limit, 1) + n.Offset // negative if it overflows
		case *plan.Scan:
			if n.Filter != nil {
				return 0
			}
			return max(rows, 0)
		default:
			return 0
		}
	}
	return 0
}

// scanFilter is the lakehouse.Filter for some scans of a summaryTable.
type scanFilter struct {
	table *summaryTable
	scans [][]optimize.Condition
}

func (f scanFilter) Manifest(m int, s lakehouse.Summary) bool {
	return s == nil || len(f.Files(m, []*lakehouse.File{{Summary: s}})) > 0
}

func (f scanFilter) Files(_ int, files []*lakehouse.File) (needed []int) {
	t := *f.table
	t.files = files
	for _, conditions := range f.scans {
		kept := plan.NewScan(&t).ChunkList()
		for _, c := range conditions {
			kept = c.Candidates(&t, kept, t.mayHave)
		}
		needed = append(needed, kept...)
	}
	slices.Sort(needed)
	return slices.Compact(needed)
}

// summaryTable has the schema of a snapshot, and a chunk without rows for each of some files.
type summaryTable struct {
	name     string
	snapshot *lakehouse.Snapshot
	schema   sqltype.Schema
	files    []*lakehouse.File // nil stands for any rows
}

func newSummaryTable(f *file) *summaryTable {
	t := &summaryTable{name: f.name(), snapshot: f.snapshot.Snapshot, files: []*lakehouse.File{nil}}
	for _, field := range t.snapshot.Fields {
		t.schema.Add(field.Name, field.Type)
	}
	if name := f.loadOptions().FileColumn; name != "" {
		t.schema.Add(name, sqltype.Type{Storage: column.String})
	}
	return t
}

func (t *summaryTable) Name() string            { return t.name }
func (t *summaryTable) Fields() []column.Field  { return t.schema.Columns }
func (t *summaryTable) Kinds() sqltype.Kinds    { return slices.Clone(t.schema.Kinds) }
func (t *summaryTable) Traits() contract.Traits { return contract.Traits{Typed: true} }
func (t *summaryTable) Chunks() int             { return len(t.files) }
func (t *summaryTable) ChunkRows(int) int       { return column.ChunkRows }
func (t *summaryTable) Rows() int64             { return int64(len(t.files)) * column.ChunkRows }
func (t *summaryTable) Release() error          { return nil }

func (t *summaryTable) ChunkStats(chunk, col int) column.Stats {
	if col >= len(t.snapshot.Fields) {
		return column.Stats{}
	}
	field, bounds := t.snapshot.Fields[col], lakehouse.Bounds{}
	if f := t.files[chunk]; f != nil {
		bounds = f.Summary.Bounds(col)
	} else if field.Unit != 0 { // gives the column a scale
		bounds = lakehouse.AllTimes(field.Unit)
	}
	return bounds.Stats(field)
}

func (t *summaryTable) mayHave(file, col int, v column.Value) bool {
	return col >= len(t.snapshot.Fields) || t.files[file].Summary.MayHave(col, v)
}

func (t *summaryTable) Column(context.Context, int, int) (*column.Array, error) {
	return nil, errors.New("the files of the table have not been chosen")
}
