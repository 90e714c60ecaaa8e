package cluster

import (
	"iter"
	"slices"

	"github.com/eau2db/eau2/cluster/internal/storage"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/collate"
	"github.com/eau2db/eau2/internal/shapes"
	"github.com/eau2db/eau2/internal/times"
)

// Declare says what is known of the columns of a new table, by their positions. Call it
// before Commit. Without it their values decide.
func (w *Writer) Declare(columns []collate.Declaration) { w.declared = columns }

// SetNested declares STRING columns to be of the kind column.JSON. Call it before Commit.
//
// Deprecated: Declare sets all kinds.
func (w *Writer) SetNested(columns []bool) {
	declared := make([]collate.Declaration, max(len(columns), len(w.declared)))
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
	return k == collate.JSON || k.IsNested()
}

// Kinds returns the kinds of the table to which w appends, or those that were declared.
func (w *Writer) Kinds() (kinds collate.Kinds) {
	if w.fields != nil {
		return w.kinds
	}
	for i, d := range w.declared {
		kinds.Set(i, d.Kind)
	}
	return kinds
}

// Declared returns what the maker of the table to which w appends has said about a column.
func (w *Writer) Declared(col int) collate.Declaration {
	return (&storage.Manifest{Declared: w.tableDeclared}).Declaration(col)
}

// First reports whether w appends to a table that had no rows when it began.
func (w *Writer) First() bool { return w.first }

// Declared returns the declarations for a copy of t that has the same kinds.
func (t *Table) Declared() []collate.Declaration {
	all := collate.Schema{Columns: t.Fields(), Kinds: t.Kinds()}.Declarations()
	for col := range all {
		if t.Rows() == 0 || all[col].Order != 0 && !t.content.manifest.Legacy { // later rows have a say
			all[col] = t.content.manifest.Declaration(col)
		} else if all[col].IsNested() {
			all[col].Given = t.Declaration(col).Given
		}
	}
	return all
}

// Declaration returns what the maker of t has said about a column.
func (t *Table) Declaration(col int) collate.Declaration { return t.content.manifest.Declaration(col) }

// Kinds returns the kinds of the columns. The rows with which the table was made decide
// permanently, if they have values.
func (t *Table) Kinds() (kinds collate.Kinds) {
	m, pieces := t.content.manifest, t.pieces()
	for col, f := range t.Fields() {
		if f.Type != column.String {
			kinds.Set(col, collate.NewType(f.Type, m.Declaration(col).Kind).Kind)
			continue
		}
		d, first := m.Declaration(col), pieces
		if slices.ContainsFunc(m.Stats[col], func(s column.Stats) bool { return s.Nulls < s.Rows }) {
			first = pieces[:1]
		} else if len(pieces) > 1 && !d.Given && !d.IsNested() {
			d.Kind = collate.Kind{Order: d.Order} // NULLs alone do not make later strings JSON
		}
		for _, p := range pieces[1:] {
			if own := p.Declaration(col); d.IsNested() && own.IsNested() && !d.Given {
				d.Kind = shapes.Widen(d.Type(), own.Type()).Kind
			}
		}
		k := d.Decide(statsOf(first, col), statsOf(pieces, col))
		if len(first) > 1 && k.Of.IsTime() && k.Order == 0 { // ISO dates of later rows do not take away the order of earlier ones
			d.Order = times.Unclear
			if ordered := d.Decide(statsOf(first, col), statsOf(pieces, col)); ordered.Order.Known() {
				k = ordered
			}
		}
		kinds.Set(col, k)
	}
	return kinds
}

func statsOf(pieces []*Table, col int) iter.Seq[column.Stats] {
	return func(yield func(column.Stats) bool) {
		for _, p := range pieces {
			for _, s := range p.content.manifest.Stats[col] {
				if !yield(s) {
					return
				}
			}
		}
	}
}

// OnlyTexts reports whether plans must read times as strings, because a node knows no scales.
func (t *Table) OnlyTexts() bool {
	return t.Shared() && slices.ContainsFunc(t.stored.node.Members(), lacksKinds)
}

// lacksKinds reports whether a node runs a release that cannot read kinds, nor the numbers of times
// that have no column.TimeForm.
func lacksKinds(m Member) bool { return m.Protocol != 0 && m.Protocol < kindsProtocol }

// Typed reports whether t has types or leaves, so that a member that LacksTypes cannot read it.
func (t *Table) Typed() bool {
	return slices.ContainsFunc(t.pieces(), func(p *Table) bool { return p.content.manifest.Typed() })
}

// declarations returns those of w as all nodes can read them.
func (w *Writer) declarations() []collate.Declaration {
	if s, ok := w.sink.(*replicatingSink); !ok || !slices.ContainsFunc(s.members, Member.LacksTypes) {
		return w.declared
	}
	declared := slices.Clone(w.declared)
	for i, d := range declared {
		declared[i].Kind = collate.OfByte(d.Byte())
	}
	return declared
}

// needsLegacyFormat reports whether w must write what a node can read that lacks kinds.
func (w *Writer) needsLegacyFormat() bool {
	s, ok := w.sink.(*replicatingSink)
	return ok && slices.ContainsFunc(s.members, lacksKinds)
}

// withLegacyForms returns arrays that a node can read that lacks kinds.
func withLegacyForms(arrays []*column.Array) []*column.Array {
	arrays = slices.Clone(arrays)
	for i, a := range arrays {
		if a.Stats.Time == 0 {
			arrays[i] = a.Texts()
		}
	}
	return arrays
}
