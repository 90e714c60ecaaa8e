package statement

import (
	"cmp"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/lower"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/collate"
	"github.com/eau2db/eau2/internal/task"
)

// resultPlan is an optimized plan whose rows go to a user or a file, with all digits of their
// numbers.
type resultPlan struct {
	root   plan.Node
	schema collate.Schema // as users see it
	wide   []bool         // the columns that root has as the keys of wide decimals; may be nil
	highs  map[int]int    // for those that it has as words instead: see plan.WithWordColumns
	// numerics are the columns whose display scales root has as further columns.
	numerics    []int
	holdsArrays bool // see exec.Options
}

// newResultPlan returns the resultPlan for root, which is the optimized form of bound.
func newResultPlan(bound, root plan.Node, wide []bool) resultPlan {
	p := resultPlan{root: root, schema: collate.Schema{Columns: root.Fields(), Kinds: plan.Kinds(bound)}}
	if !slices.Contains(wide, true) {
		return p
	}
	p.wide, p.schema.Columns = wide, slices.Clone(p.schema.Columns)
	for i, f := range bound.Fields() {
		p.schema.Columns[i].Type = f.Type
	}
	isInt := func(col int) bool { return wide[col] && p.schema.Columns[col].Type == column.Int }
	p.root, p.highs = plan.WithWordColumns(root, isInt)
	return p
}

// withDisplayScales returns the resultPlan that optimize makes of a bound plan. If the dialect
// shows display scales, its vectors have them.
func (s *statement) withDisplayScales(bound plan.Node, optimize func(plan.Node) (resultPlan, error)) (resultPlan, error) {
	var numerics []int
	if s.session.Settings().Dialect.Rules().DisplayScales {
		bound, numerics = lower.WithDisplayScales(bound)
	}
	p, err := optimize(bound)
	if p.root != nil && numerics != nil {
		width := len(p.schema.Columns) - len(numerics)
		p.numerics, p.schema.Columns = numerics, p.schema.Columns[:width]
		p.schema.Kinds = p.schema.Kinds[:min(width, len(p.schema.Kinds))]
	}
	return p, err
}

// result returns a Result with the rows that p.root has computed.
func (p resultPlan) result(rows Batches) *Result {
	if p.wide != nil || p.numerics != nil {
		rows = &wideBatches{Batches: rows, columns: p.schema.Columns, wide: p.wide, highs: p.highs, numerics: p.numerics}
	}
	return &Result{Schema: collate.Schema{Columns: slices.Clone(p.schema.Columns), Kinds: p.schema.Kinds}, Batches: rows}
}

// wideBatches turns the keys of wide decimals into the types that their columns have for users.
type wideBatches struct {
	Batches
	columns  []column.Field
	wide     []bool
	highs    map[int]int
	numerics []int
	// staysWide, unless it is nil, chooses the columns that the reader converts itself, on many
	// threads. See format.Format.TakesWide.
	staysWide func(col int) bool
}

// Next returns the next batch, whose vectors may have Digits and Scales.
func (w *wideBatches) Next() (*vector.Batch, error) {
	b, err := w.Batches.Next()
	if err != nil {
		return nil, err
	}
	cols := make([]*vector.Vec, len(w.columns)) // nil for those that stay
	err = task.Read(func() error {
		for i := range cols {
			if high, ok := w.highs[i]; ok {
				if cols[i], ok = vector.OfWords(b.Col(i), b.Col(high)); !ok {
					return function.RangeError(column.Int)
				}
			} else if w.wide != nil && w.wide[i] && (w.staysWide == nil || !w.staysWide(i)) {
				cols[i] = vector.OfKeys(b.Col(i), w.columns[i].Type)
			}
		}
		for k, i := range w.numerics {
			scaled := *cmp.Or(cols[i], b.Col(i))
			scaled.Scales = b.Col(len(cols) + k).Int
			cols[i] = &scaled
		}
		b = b.Columns(0, cols)
		return nil
	})
	if err != nil {
		return nil, err
	}
	return b, nil
}

// batchesOf returns rows as batches, in which numbers have all their digits.
func batchesOf(columns []column.Field, rows [][]column.Value) Batches {
	var all batchList
	for part := range slices.Chunk(rows, vector.Size) {
		cols := make([]*vector.Vec, len(columns))
		for c, f := range columns {
			cols[c] = vector.Make(f.Type, len(part))
			for i, row := range part {
				cols[c].Set(i, row[c])
				if row[c].Valid && f.Type != column.String && row[c].Str != "" {
					cols[c].SetDigits(i, row[c].Str)
				}
			}
		}
		all = append(all, vector.NewBatch(len(part), cols))
	}
	return &all
}
