package cluster

import (
	"iter"
	"slices"

	"github.com/eau2db/eau2/cluster/internal/storage"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/tables/summary"
	"github.com/eau2db/eau2/internal/types/shapes"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/internal/types/times"
)

// Declare says what is known of the columns of a new table, by their positions. Call it
// before Commit. Without it their values decide.
func (w *Writer) Declare(columns []sqltype.Declaration) { w.declared = columns }

// SetNested declares STRING columns to be of the kind column.JSON. Call it before Commit.
//
// Deprecated: Declare sets all kinds.
func (w *Writer) SetNested(columns []bool) {
	declared := make([]sqltype.Declaration, max(len(columns), len(w.declared)))
	copy(declared, w.declared)
	for i, nested := range columns {
		if nested {
			declared[i].Of = column.JSON
		} else if declared[i].Of == column.JSON {
			declared[i].Of = column.NoKind
		}
	}
	w.Declare(declared)
}

// Nested reports whether a column is of the kind column.JSON.
//
// Deprecated: Use Kinds.
func (t *Table) Nested(col int) bool {
	k := t.Kinds().At(col)
	return k.Is(sqltype.JSON) || k.IsNested()
}

// Kinds returns the kinds of the table to which w appends, or those that were declared.
func (w *Writer) Kinds() (kinds sqltype.Kinds) {
	if w.fields != nil {
		return w.kinds
	}
	for i, d := range w.declared {
		kinds.Set(i, d.Kind)
	}
	return kinds
}

// Declared returns what the maker of the table to which w appends has said about a column.
func (w *Writer) Declared(col int) sqltype.Declaration {
	return (&storage.Manifest{Declared: w.tableDeclared}).Declaration(col)
}

// First reports whether w appends to a table that had no rows when it began.
func (w *Writer) First() bool { return w.first }

// Declared returns the declarations for a copy of t that has the same kinds.
func (t *Table) Declared() []sqltype.Declaration {
	all := sqltype.Schema{Columns: t.Fields(), Kinds: t.Kinds()}.Declarations()
	for col := range all {
		all[col].Name = t.Declaration(col).Name
		if t.Rows() == 0 || all[col].Order != 0 && !t.content.manifest.Legacy { // later rows have a say
			all[col] = t.Declaration(col)
		} else if all[col].IsNested() {
			all[col].Given = t.Declaration(col).Given
		}
	}
	return all
}

// Declaration returns what the maker of t has said about a column.
// The integers of a table that a query has made are as wide as their values need by now.
func (t *Table) Declaration(col int) sqltype.Declaration {
	d := t.storedDeclaration(col)
	if d.Name == "" {
		return d
	}
	if d.IsNested() && t.version != nil {
		for i, p := range t.pieces() {
			if at := t.version.positions[i][col]; at >= 0 {
				d = d.WidenedBy(p.content.manifest.Declaration(at))
			}
		}
	}
	return summary.Whole(t.summaries(), summary.Key{Name: "declaration", Col: col}, func() sqltype.Declaration {
		return d.Widened(t.statsOf(len(t.pieces()), col))
	})
}

func (t *Table) storedDeclaration(col int) sqltype.Declaration {
	if state := t.state(); state != nil && col < len(state.Schema.Columns) {
		return state.Schema.Columns[col].Declared
	}
	return t.content.manifest.Declaration(col)
}

// Kinds returns the kinds of the columns. The rows with which the table was made decide
// permanently, if they have values.
func (t *Table) Kinds() sqltype.Kinds {
	if g := t.version; g != nil {
		g.deciding.Do(func() { g.kinds = t.decideKinds(g.fields) })
		return slices.Clone(g.kinds)
	}
	c := t.content
	c.deciding.Do(func() { c.kinds = t.decideKinds(c.manifest.Columns()) })
	return slices.Clone(c.kinds)
}

func (t *Table) decideKinds(fields []column.Field) (kinds sqltype.Kinds) {
	pieces := t.pieces()
	for col, f := range fields {
		d := t.storedDeclaration(col)
		if f.Type != column.String {
			kinds.Set(col, sqltype.NewType(f.Type, d.Kind).Kind)
			continue
		}
		first, all := t.statsOf(min(1, len(pieces)), col), t.statsOf(len(pieces), col)
		later := len(pieces) > 0 && pieces[0].stored.id != t.stored.id // the rows that decide came later
		if !hasValues(first) && len(pieces) > 1 {
			first, later = all, true
			if !d.Given && !d.IsNested() {
				d.Kind = sqltype.Kind{Order: d.Order} // NULLs alone do not make later strings JSON
			}
		}
		for i := 0; t.version != nil && d.IsNested() && !d.Given && i < len(pieces); i++ {
			if at := t.version.positions[i][col]; at >= 0 && pieces[i].stored.id != t.stored.id && pieces[i].Declaration(at).IsNested() {
				d.Kind = shapes.Widen(d.Type(), pieces[i].Declaration(at).Type()).Kind
			}
		}
		k := d.Decide(first, all)
		if later && k.Of.IsTime() && k.Order == 0 { // ISO dates of later rows do not take away the order of earlier ones
			d.Order = times.Unclear
			if ordered := d.Decide(first, all); ordered.Order.Known() {
				k = ordered
			}
		}
		kinds.Set(col, k)
	}
	return kinds
}

// statsOf returns the statistics of a column in the first n pieces, with their deleted rows.
func (t *Table) statsOf(n, col int) iter.Seq[column.Stats] {
	return func(yield func(column.Stats) bool) {
		for i, p := range t.pieces()[:n] {
			var all []column.Stats
			if g := t.version; g == nil {
				all = p.content.manifest.Stats[col]
			} else if at := g.positions[i][col]; at >= 0 {
				all = p.content.manifest.Stats[at]
			} else if !g.isPatch(i) {
				all = []column.Stats{g.fill(col).Stats}
			}
			for _, s := range all {
				if !yield(s) {
					return
				}
			}
		}
	}
}

func hasValues(all iter.Seq[column.Stats]) bool {
	for s := range all {
		if s.Nulls < s.Rows {
			return true
		}
	}
	return false
}
