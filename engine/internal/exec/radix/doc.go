// Package radix sorts the numbers of rows by their keys, for sorts, windows and ordered aggregates.
//
// An [Entry] has a row and 96 bits of its key. [Sorter.SortCodes] is an MSD radix sort of entries,
// and [Parallel] shares one among workers. [Sorter.Sort] takes any number of keys of any type: it
// sorts by the first word of the keys, and then each run of equal words by the next.
// All are stable.
//
//	rows := radix.Numbered(nil, len(names))
//	err := sorter.Sort(rows, []radix.Key{{Texts: names}}, ctx.Err)
package radix
