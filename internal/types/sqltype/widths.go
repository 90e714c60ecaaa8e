package sqltype

import (
	"iter"
	"strings"

	"github.com/eau2db/eau2/column"
)

// A table of the rows of a query has the widths of its integers until a later value exceeds them.
// Statistics show that for a column of integers. Nested values have none for their parts, so the
// segment with such a value declares its column without widths.

// widensMark ends the Name of an integer that was not declared, but comes from a query.
const widensMark = "+"

// Widened returns d without a width that a query has given, if one of the chunks exceeds it.
func (d Declaration) Widened(chunks iter.Seq[column.Stats]) Declaration {
	if !strings.HasSuffix(d.Name, widensMark) {
		return d
	}
	t := intIn(NoDomain).AsDeclared(d.Name)
	for s := range chunks {
		if s.Min.Valid && !(t.Holds(s.Min.Int) && t.Holds(s.Max.Int)) {
			d.Name = ""
			break
		}
	}
	return d
}

// MayBeInferred reports whether a file or a query may have chosen the type of a column of numbers
// or BOOLs, and not a user. strict describes its table.
func (d Declaration) MayBeInferred(strict bool) bool {
	isDeclared := d.Name != "" || strict && d.Given
	return strings.HasSuffix(d.Name, widensMark) || !isDeclared
}

// IsNarrow reports whether t is an integer with fewer bits than INT.
func (t Type) IsNarrow() bool {
	_, _, narrow := t.Definition().Range()
	return narrow
}

// WithoutWidths returns d, which is nested, with plain INTs for its narrow parts.
func (d Declaration) WithoutWidths() Declaration {
	d.Name = mapShapeDomains(d.Name, func(name string) string {
		if intIn(NoDomain).inNamedDomain(name).IsNarrow() {
			return ""
		}
		return name
	})
	return d
}

// WidenedBy returns d, which is nested, without its widths if a segment of the table has none.
func (d Declaration) WidenedBy(segment Declaration) Declaration {
	if d.Given || segment.Name == "" || segment != segment.WithoutWidths() {
		return d
	}
	return d.WithoutWidths()
}

// ExceedsWidths reports whether a, which has values of the type, has an integer beyond its width.
func (t *Tree) ExceedsWidths(a *column.Array) bool {
	switch {
	case !t.HasScalar(Type.IsNarrow):
		return false
	case a.Layout == column.List:
		return t.Inner.ExceedsWidths(a.Children[0])
	case a.Layout == column.Map && t.IsMap():
		return t.Key.ExceedsWidths(a.Children[0]) || t.Inner.ExceedsWidths(a.Children[1])
	case a.Layout == column.Struct && t.IsStruct():
		for i, name := range a.Names {
			if at := t.Index(name); at >= 0 && t.Parts[at].ExceedsWidths(a.Children[i]) {
				return true
			}
		}
		return false
	}
	a = a.Texts()
	for row := range a.N {
		v := a.Value(row)
		if v.Valid && v.Type == column.Int && !t.Holds(v.Int) {
			return true
		} else if v.Str == "" {
			continue
		}
		if _, _, outside := t.outside(v.Str, Type.IsNarrow); outside {
			return true
		}
	}
	return false
}
