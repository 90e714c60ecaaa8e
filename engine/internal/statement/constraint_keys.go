package statement

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/catalog"
	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/plan/lower"
	"github.com/eau2db/eau2/engine/internal/plan/optimize"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/engine/internal/vector/loss"
)

// checkKeys returns an error that wraps cluster.ErrConstraint if a row of t from chunk firstChunk
// on has the same key as another row. It joins the new rows with those older chunks whose
// statistics and Bloom filters allow a match.
func (c *Core) checkKeys(ctx context.Context, t *cluster.Table, firstChunk int, keys []cluster.UniqueKey) error {
	added, old := plan.NewScan(t), plan.NewScan(t)
	chunks := added.ChunkList()
	if firstChunk >= len(chunks) {
		return nil
	}
	kinds := added.Kinds
	added.Kinds = lower.ForEquality(kinds)
	old.Kinds = added.Kinds
	old.Chunks, added.Chunks = chunks[:firstChunk], chunks[firstChunk:]
	for _, k := range keys {
		cols := keyOf(t, k).Columns
		key, err := optimize.NewUniqueKey(added, cols)
		if err != nil {
			return err
		}
		var twice []column.Value
		if added.Rows() > 1 {
			twice, err = c.firstRow(ctx, key.Repeated(added))
		}
		if near := key.Overlapping(old, added); err == nil && twice == nil && len(near.Chunks) > 0 {
			twice, err = c.firstRow(ctx, &plan.Project{Input: optimize.NarrowJoin(key.Join(plan.Semi, near, added)), Exprs: key.Columns, Names: key.Names})
		}
		if err != nil {
			return err
		}
		if twice != nil {
			for i, col := range cols {
				twice[i] = kinds.At(col).SeenValue(twice[i])
			}
			twice = shownRow(ctx, t.Name(), twice)
			return fmt.Errorf("%w: %s of %s would have %s twice", cluster.ErrConstraint, keyName(k), t.Name(), keyText(twice))
		}
	}
	return nil
}

// firstRow returns the first row of a bound plan, or nil. It makes no warnings.
func (c *Core) firstRow(ctx context.Context, n plan.Node) ([]column.Value, error) {
	return c.firstRowAmong(ctx, n, nil)
}

// errFoundRow ends the scan of firstRowAmong.
var errFoundRow = errors.New("the first row was found")

// firstRowAmong is firstRow for the rows whose last column is one of ids. It leaves that column
// out. If ids is nil, all rows and columns count.
func (c *Core) firstRowAmong(ctx context.Context, n plan.Node, ids *cluster.RowSet) (row []column.Value, err error) {
	ctx, pl := loss.With(ctx, nil), c.newPlanner()
	defer pl.tables.release()
	width := len(n.Fields()) - 1
	if ids == nil {
		n, width = &plan.Limit{Input: n, Limit: 1}, width+1
	}
	if n, err = pl.optimize(ctx, n); err != nil {
		return nil, err
	}
	err = exec.InOrder(ctx, n, c.Runner.Options(ctx), func(b *vector.Batch) error {
		for i := range b.Len() {
			if ids != nil && !ids.Has(b.Col(width).Int[i]) {
				continue
			}
			for col := range width {
				row = append(row, b.Col(col).Value(i))
				row[col].Str = strings.Clone(row[col].Str)
			}
			return errFoundRow
		}
		return nil
	})
	if errors.Is(err, errFoundRow) {
		return row, nil
	}
	return row, err
}

// keyOf returns a key of t for the binder.
func keyOf(t *cluster.Table, k cluster.UniqueKey) syntax.Key {
	key := syntax.Key{Name: catalog.KeyName(t.Name(), k)}
	for _, name := range k.Columns {
		key.Columns = append(key.Columns, slices.IndexFunc(t.Fields(), func(f column.Field) bool { return f.Name == name }))
	}
	return key
}

// keyName returns a key as it is declared, for messages.
func keyName(k cluster.UniqueKey) string {
	names := make([]string, len(k.Columns))
	for i, c := range k.Columns {
		names[i] = syntax.Name(c)
	}
	what := "UNIQUE"
	if k.Primary {
		what = "PRIMARY KEY"
	}
	return strings.TrimSpace(k.Name + " " + what + " (" + strings.Join(names, ", ") + ")")
}

// keyText returns the values of a key in parentheses.
func keyText(values []column.Value) string {
	texts := make([]string, len(values))
	for i, v := range values {
		texts[i] = fmt.Sprintf("%.100s", &plan.Const{Value: v})
	}
	return "(" + strings.Join(texts, ", ") + ")"
}
