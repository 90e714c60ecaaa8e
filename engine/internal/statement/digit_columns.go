package statement

import (
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/lower"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/internal/collate"
)

// forTable returns a bound plan for a new table of the rows of n, and the columns of that. A
// DECIMAL or a HUGEINT stores its digits as a declared one does, since later rows may need them,
// and also if these rows may exceed its precision.
func (c *Core) forTable(n plan.Node) (_ plan.Node, stored collate.Schema) {
	seen := plan.SchemaOf(n)
	if !c.Loader.StoresDigits() {
		return n, seen
	}
	wide := lower.WideColumns(n)
	for i, f := range seen.Columns {
		t := seen.Type(i)
		if t.Stored().StoresDigits() || wide != nil && wide[i] {
			t = t.AsDigits()
		}
		stored.Add(f.Name, t)
	}
	return asStored(n, stored.Kinds), stored
}

// asStored returns the rows of a bound plan with digits where a kind stores them.
func asStored(n plan.Node, kinds collate.Kinds) plan.Node {
	if !slices.ContainsFunc(kinds, collate.Kind.StoresDigits) {
		return n
	}
	p := &plan.Project{Input: n, Names: plan.NamesOf(n)}
	for i, x := range plan.ColumnsOf(n) {
		p.Exprs = append(p.Exprs, plan.AsStored(x, kinds.At(i).Type()))
	}
	return p
}

// seenValue returns what queries see for a value of a column of the kind k.
func seenValue(v column.Value, k collate.Kind) column.Value {
	if k.StoresDigits() && v.Valid {
		v, _ = k.NumberOf(v.Str)
	}
	return v
}
