// Package sorting sorts lists that are short or seldom sorted, such as those of SHOW.
//
// The compiler makes a copy of slices.SortFunc for each type of struct, which adds about 20 KB to a
// program. The functions here share one copy, and are slower. Rows, pointers and numbers should use
// package slices.
//
//	sorting.Sort(tables, func(a, b Table) int { return cmp.Compare(a.Name, b.Name) })
package sorting
