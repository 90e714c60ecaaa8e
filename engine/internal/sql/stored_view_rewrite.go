package sql

import (
	"cmp"
	"errors"
	"maps"
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
)

// This file rewrites a view so that it keeps its meaning when the columns of a table change. It
// trusts no edit: the new text is bound, and must resolve to the same columns.

// Resolver is Resolve with its catalogue.
type Resolver func(view string) (*Resolution, error)

// ColumnChange says that the table or view with a stored name has other columns now.
type ColumnChange struct {
	Table string
	// Renamed has the new names by the exact old ones. "" stands for a column that is gone, although
	// another has its name.
	Renamed map[string]string
}

// newName returns the name of a used column after c, if c has one for it.
func (r *Resolution) newName(u columnUse, c ColumnChange) (string, bool) {
	to, renamed := c.Renamed[u.name]
	return to, renamed && r.isOf(u, c.Table, u.name)
}

// WithoutStars returns the view with the columns in the place of each plain *, or "" if it has none
// or the columns cannot be named.
func (r *Resolution) WithoutStars(resolve Resolver) string {
	if len(r.stars) == 0 {
		return ""
	}
	text := r.query.EditedViewText(r.starEdits())
	if now, err := resolve(text); err != nil || !r.agrees(now, ColumnChange{}) {
		return ""
	}
	return text
}

var errOtherColumns = errors.New("it would have other columns")

// Follow returns a text of the view that means after a change what r meant before, or "" if the
// present one does. resolve must see the change.
func (r *Resolution) Follow(c ColumnChange, resolve Resolver) (string, error) {
	for from, to := range c.Renamed {
		if to == "" && r.Uses(c.Table, from) {
			return "", errOtherColumns
		}
	}
	if edits, ok := r.renameEdits(c); ok {
		for i, more := range [][]syntax.Edit{nil, r.starEdits(), r.qualifierEdits()} { // the least that works
			if i > 0 && more == nil {
				continue
			}
			edits = append(more, edits...)
			text := r.query.EditedViewText(edits)
			if now, err := resolve(text); err != nil || !r.agrees(now, c) {
				continue
			} else if edits == nil {
				return "", nil
			}
			return text, nil
		}
	}
	text := r.query.EditedViewText(r.derivedTableEdits(c))
	now, err := resolve(text)
	if err == nil && !r.hasNamesOf(now) {
		err = errOtherColumns
	}
	return text, err
}

// agrees reports whether now uses the same columns after a change as r, for the same result.
func (r *Resolution) agrees(now *Resolution, c ColumnChange) bool {
	return r.hasNamesOf(now) && (len(c.Renamed) == 0 || r.hasShapesOf(now)) &&
		slices.Equal(r.targets(c), now.targets(ColumnChange{}))
}

// hasShapesOf compares nested types, since the name of a column may become that of a member.
func (r *Resolution) hasShapesOf(other *Resolution) bool {
	for i := range r.result.Columns {
		if t := r.result.Type(i); t.IsNested() && t.Shape != other.result.Type(i).Shape {
			return false
		}
	}
	return true
}

func (r *Resolution) hasNamesOf(other *Resolution) bool {
	sameName := func(a, b column.Field) bool { return a.Name == b.Name }
	return slices.EqualFunc(r.result.Columns, other.result.Columns, sameName)
}

// columnTarget is a storedColumn in a form that does not depend on the tokens.
type columnTarget struct {
	source int // among the tables of the query
	name   string
}

// targets returns the stored columns that the query uses, in order, with their names after c.
func (r *Resolution) targets(c ColumnChange) (all []columnTarget) {
	sources := r.query.TableSources()
	for _, u := range r.columns {
		if to, renamed := r.newName(u, c); renamed {
			u.name = to
		}
		if u.source != nil {
			all = append(all, columnTarget{slices.Index(sources, u.source), u.name})
		}
	}
	return all
}

// renameEdits puts in the new names of columns. The items that have one keep their own names. ok is
// false if the query also uses such a column without naming it.
func (r *Resolution) renameEdits(c ColumnChange) (edits []syntax.Edit, ok bool) {
	q, unnamed := r.query, maps.Clone(r.unnamed)
	for _, u := range r.columns {
		to, renamed := r.newName(u, c)
		if !renamed || u.hasAlias() {
			continue
		} else if !u.named {
			return nil, false
		}
		last := u.at
		if alias := r.aliases[u.at]; alias != nil && alias.Name == to { // a rename is undone
			last = alias.Hi
		}
		edits = append(edits, q.Replacing(u.at, last, q.Dialect.QuoteName(to)))
		for item, name := range unnamed {
			if item.Lo <= u.at && u.at <= item.Hi {
				edits = append(edits, q.After(item.Hi, " AS "+q.Dialect.QuoteName(name)))
				delete(unnamed, item)
			}
		}
	}
	return edits, true
}

func (r *Resolution) starEdits() (edits []syntax.Edit) {
	for star, columns := range r.stars {
		edits = append(edits, r.query.Expanding(star, columns))
	}
	return edits
}

// qualifierEdits writes each column with its table.
func (r *Resolution) qualifierEdits() (edits []syntax.Edit) {
	q := r.query
	for _, u := range r.columns {
		if u.named && u.table != "" {
			edits = append(edits, q.Qualifying(u.at, u.table)...)
		}
	}
	return edits
}

// derivedTableEdits replaces the changed table by a query for the columns that the view uses, under
// their old names. That also works for USING, NATURAL, COLUMNS and PIVOT.
func (r *Resolution) derivedTableEdits(c ColumnChange) (edits []syntax.Edit) {
	q, quote := r.query, r.query.Dialect.QuoteName
	for source, table := range r.sources {
		if table != c.Table {
			continue
		}
		used := map[int]string{}
		for _, u := range r.columns {
			if to, renamed := c.Renamed[u.name]; u.source == source && renamed {
				used[u.position] = quote(to) + " AS " + quote(u.name)
			} else if u.source == source {
				used[u.position] = quote(u.name)
			}
		}
		var items []string
		for _, position := range slices.Sorted(maps.Keys(used)) {
			items = append(items, used[position])
		}
		name := source.Of.Place()
		text := "(SELECT " + cmp.Or(strings.Join(items, ", "), "1") + " FROM " + q.TextOf(name) + ")"
		if source.Alias == nil {
			text += " AS " + q.TextOf(ast.Span{Lo: name.Hi, Hi: name.Hi})
		}
		edits = append(edits, q.Replacing(name.Lo, name.Hi, text))
	}
	return edits
}
