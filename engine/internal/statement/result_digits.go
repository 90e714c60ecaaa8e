package statement

import (
	"cmp"
	"maps"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/plan/lower"
	"github.com/eau2db/eau2/engine/internal/plan/optimize"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/system/task"
	"github.com/eau2db/eau2/internal/types/shapes"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// resultPlan is an optimized plan whose rows go to a user or a file, with all digits of their
// numbers.
type resultPlan struct {
	root   plan.Node
	schema sqltype.Schema // the columns as users see them
	wide   []bool         // the columns that root has as the keys of wide decimals; may be nil
	highs  map[int]int    // the columns that the plan has as words instead; see optimize.WithWordColumns
	// numerics are the columns whose display scales root has as further columns.
	numerics    []int
	holdsArrays bool // see exec.Options
	// staysWide has the wide columns that the reader converts itself: see format.Format.TakesWide.
	staysWide map[int]bool
}

// newResultPlan returns the resultPlan for root, which is the optimized form of bound.
func newResultPlan(bound, root plan.Node, wide []bool) resultPlan {
	p := resultPlan{root: root, schema: sqltype.Schema{Columns: root.Fields(), Kinds: plan.Kinds(bound)}}
	if !slices.Contains(wide, true) {
		return p
	}
	p.wide, p.schema.Columns = wide, slices.Clone(p.schema.Columns)
	for i, f := range bound.Fields() {
		p.schema.Columns[i].Type = f.Type
	}
	isInt := func(col, scale int) bool { return wide[col] && scale == 0 && p.schema.Columns[col].Type == column.Int }
	p.root, p.highs = optimize.WithWordColumns(root, isInt)
	return p
}

// forCopy returns p for a writer that loads and converts the columns on many threads.
func (p resultPlan) forCopy(st *syntax.Copy) resultPlan {
	p.holdsArrays, p.staysWide = true, map[int]bool{}
	for col := len(st.PartitionBy); col < min(len(p.wide), len(p.schema.Columns)); col++ {
		_, hasWords := p.highs[col]
		p.staysWide[col] = p.wide[col] && !hasWords && st.Format.TakesWide(st.Options.Typing, p.schema.Kinds.At(col))
	}
	root, highs := optimize.WithWordColumns(p.root, func(col, scale int) bool {
		return p.staysWide[col] && scale == int(p.schema.Kinds.At(col).Scale)
	})
	maps.Copy(highs, p.highs)
	p.root, p.highs = root, highs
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
		rows = &wideBatches{rows, p}
	}
	schema := sqltype.Schema{Columns: slices.Clone(p.schema.Columns), Kinds: p.schema.Kinds}
	return &Result{Schema: schema, Batches: rows, narrow: p.narrowColumns()}
}

// narrowColumns reports for each column whether it is a HUGEINT whose bounds fit 64 bits, as those
// of most sums do.
func (p resultPlan) narrowColumns() (narrow []bool) {
	for col := range p.schema.Columns {
		narrow = append(narrow, p.schema.Type(col).IsHuge() && (p.wide == nil || !p.wide[col]))
	}
	return narrow
}

// wideBatches turns the keys of wide decimals into the types that their columns have for users.
type wideBatches struct {
	Batches
	resultPlan
}

// Next returns the next batch, whose vectors may have Digits and Scales.
func (w *wideBatches) Next() (*vector.Batch, error) {
	b, err := w.Batches.Next()
	if err != nil {
		return nil, err
	}
	cols := make([]*vector.Vec, len(w.schema.Columns)) // nil for those that stay
	err = task.Read(func() error {
		for i := range cols {
			if cols[i], err = w.column(b, i); err != nil {
				return err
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

// column returns what replaces a column of b, or nil.
func (w *wideBatches) column(b *vector.Batch, col int) (v *vector.Vec, _ error) {
	switch high, hasWords := w.highs[col]; {
	case hasWords && w.staysWide[col]:
		low, scale := b.Col(col), int(w.schema.Kinds.At(col).Scale)
		v = new(vector.Vec)
		v.SetNested(shapes.OfWords(low.Int, b.Col(high).Int, low.Valid(), scale), 0, b.Len(), nil)
	case hasWords:
		var fits bool
		if v, fits = vector.OfWords(b.Col(col), b.Col(high)); !fits {
			return nil, aggregate.RangeError(column.Int)
		}
	case w.wide != nil && w.wide[col] && !w.staysWide[col]:
		v = vector.OfKeys(b.Col(col), w.schema.Columns[col].Type)
	}
	return v, nil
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
