package plan

import "slices"

// Nested reports whether column col of n has only objects and arrays of JSON, and NULL: all of its
// values come unchanged from columns of tables that have a method Nested, which says so.
func Nested(n Node, col int) bool {
	switch n := n.(type) {
	case *Scan:
		t, ok := n.Table.(interface{ Nested(col int) bool })
		return ok && t.Nested(n.Cols[col])
	case *Union:
		return !slices.ContainsFunc(n.Ins, func(in Node) bool { return !Nested(in, col) })
	}
	s := Origin(n, &Column{Index: col})
	return s.Column() >= 0 && Nested(s.Input, s.Column())
}
