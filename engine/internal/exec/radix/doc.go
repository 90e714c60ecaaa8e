// Package radix sorts the numbers of rows by their keys, for windows and ordered aggregates.
//
// An [Entry] has a row and 96 bits of its key. [Sorter.Step] is an MSD radix sort of entries, which
// several workers can share. [Sorter.Sort] uses it for any number of keys of any type: it sorts by
// the first word of the keys, and then each run of equal words by the next. Both are stable.
//
//	rows := radix.Numbered(nil, len(names))
//	err := sorter.Sort(rows, []radix.Key{{Texts: names}}, ctx.Err)
package radix
