package statement

import (
	"context"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/engine/internal/files/columnfile"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/plan/optimize"
	"github.com/eau2db/eau2/engine/internal/vector/loss"
	"github.com/eau2db/eau2/internal/system/task"
	"github.com/eau2db/eau2/internal/tables/contract"
	"github.com/eau2db/eau2/internal/types/jsontext"
	"github.com/eau2db/eau2/internal/types/shapes"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/internal/types/times"
)

// tableColumn is a column or a leaf of a table.
type tableColumn struct {
	table plan.Table
	col   int
}

// withListTimes is withFileTimes for the times within the lists of tables and files. In a cluster,
// the pass would fetch the chunks of other nodes.
func (c *Core) withListTimes(ctx context.Context, n, optimized plan.Node) plan.Node {
	var scales map[tableColumn]map[string]*times.Scale // the inner key is a path
	eachWholeScan(optimized, false, func(s *plan.Scan) {
		for i, col := range s.Cols {
			at := tableColumn{s.Table, col}
			if k := at.kindIn(s); !k.IsNested() || !mayHaveNumbers(ctx, s.Table, k) || !isMuchRead(s, i) {
				continue
			}
			if scales == nil {
				scales = map[tableColumn]map[string]*times.Scale{}
			}
			scales[at] = map[string]*times.Scale{}
		}
	})
	if len(scales) == 0 || len(c.Node.Members()) > 1 {
		return nil
	}
	return optimize.UseListScales(n, func(t plan.Table, col int, path jsontext.Path) *times.Scale {
		at := tableColumn{t, col}
		scale, known := scales[at][path.String()]
		if !known && scales[at] != nil {
			scale = at.scaleAt(ctx, path)
			scales[at][path.String()] = scale
		}
		return scale
	})
}

// mayHaveNumbers reports whether a cheap pass may find the numbers of times in a nested column of
// the kind k. The dates of a file have a dictionary instead.
func mayHaveNumbers(ctx context.Context, t plan.Table, k sqltype.Kind) bool {
	if f := columnfile.Of(t); f != nil {
		isTimestamp := func(part sqltype.Type) bool { return part.Of == column.Timestamp }
		return k.Type().HasScalar(isTimestamp) && f.AllowsPass(ctx)
	}
	return k.HasTimes() && t.Traits().BaseID != "" && !t.Traits().OnlyTexts
}

// kindIn returns the kind that the column has in a scan of its table.
func (c tableColumn) kindIn(s *plan.Scan) sqltype.Kind {
	if leaf := c.col - len(c.table.Fields()); leaf >= 0 {
		return plan.LeavesOf(c.table)[leaf].Type.Kind
	}
	return s.Kinds.At(c.col)
}

// scaleAt reads all chunks. It returns nil after an error, which the query then finds itself.
func (c tableColumn) scaleAt(ctx context.Context, path jsontext.Path) *times.Scale {
	ctx = task.WithChildren(loss.With(ctx, nil))
	survey := shapes.TimeSurvey{Path: path}
	sized, _ := c.table.(contract.RangeTable)
	for chunk := range c.table.Chunks() {
		if ctx.Err() != nil || sized != nil && !exec.FitsUnpacked(ctx, sized.UnpackedSize(chunk, c.col)) {
			return nil
		}
		if a, err := c.table.Column(ctx, chunk, c.col); err != nil || !survey.Add(a) {
			return nil
		}
	}
	return survey.Scale()
}
