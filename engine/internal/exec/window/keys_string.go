package window

import (
	"cmp"
	"context"

	"github.com/zeebo/xxh3"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec/radix"
	"github.com/eau2db/eau2/internal/system/task"
)

const (
	stringBytes = 56      // about what stringFields takes for each string that it sorts
	fewStrings  = 1 << 14 // up to this number of distinct strings, each is sorted only once
)

// stringFields is fieldsOf for any strings, which it replaces by their ranks.
func (w *Window) stringFields(ctx context.Context, col int, anyOrder bool) ([]field, error) {
	ids, texts, err := w.stringsOf(ctx, col)
	if err != nil {
		return nil, err
	}
	defer w.shrink(stringBytes * cap(texts))
	sorted, err := w.sortStrings(ctx, texts, anyOrder)
	if err != nil {
		return nil, err
	}
	ranks, most, err := w.denseRanks(ctx, sorted)
	if err != nil {
		return nil, err
	}
	err = task.ForRanges(ctx, w.threads, len(ids), rangeRows, func(_, lo, hi int) {
		for i, id := range ids[lo:hi] {
			if id > 0 {
				ids[lo+i] = ranks[id-1] + 1
			}
		}
	})
	return []field{w.ranked(ids, most+1)}, err
}

// stringsOf returns the strings of a column, and for each row the number of its string, from 1, or
// 0 for NULL. It reserves memory for the capacity of texts.
func (w *Window) stringsOf(ctx context.Context, col int) (ids []uint32, texts []string, err error) {
	if err := w.grow(4 * w.rows()); err != nil {
		return nil, nil, err
	}
	ids = column.MakeHuge[uint32](w.rows())
	known, c := map[string]uint32{}, newCoder()
	defer c.release()
	for batch, b := range w.batches {
		few, room := len(texts) < fewStrings, w.rows()-w.first[batch]
		if few {
			room = min(room, 2*b.Len()+len(texts))
		}
		if cap(texts)-len(texts) < b.Len() {
			if err := w.grow(stringBytes * (len(texts) + room - cap(texts))); err != nil {
				return nil, nil, err
			}
			texts = append(make([]string, 0, len(texts)+room), texts...)
		}
		v := c.column(b, col)
		for i, text := range v.Strings() {
			if v.IsNull(i) {
				continue
			}
			id := &ids[w.first[batch]+i]
			if few {
				*id = known[text]
			}
			if *id > 0 {
				continue
			}
			texts = append(texts, text)
			*id = uint32(len(texts))
			if few {
				known[text] = *id
			}
		}
		if err := ctx.Err(); err != nil {
			return nil, nil, err
		}
	}
	return ids, texts, nil
}

// sortStrings returns sorted entries for texts, whose codes are equal only for equal strings. With
// anyOrder, their hashes are compared first.
func (w *Window) sortStrings(ctx context.Context, texts []string, anyOrder bool) ([]entry, error) {
	sorted := radix.Numbered(nil, len(texts))
	word, common := xxh3.HashString, 0
	if !anyOrder {
		word, common = radix.TextWord, radix.CommonPrefix(sorted, texts, 0)
	}
	err := task.ForRanges(ctx, w.threads, len(texts), runRows, func(_, lo, hi int) {
		for i := lo; i < hi; i++ {
			sorted[i].Order = word(texts[i][common:])
		}
	})
	if err = cmp.Or(err, w.parallel().SortEntries(ctx, sorted)); err != nil {
		return nil, err
	}
	// The strings with the same word become a partition, which is sorted on its own.
	for i := 1; i < len(sorted); i++ {
		sorted[i].Partition = sorted[i-1].Partition + uint32(min(sorted[i].Order-sorted[i-1].Order, 1))
	}
	runs, sorters, keys := runsOf(sorted), make([]radix.Sorter, w.threads), []radix.Key{{Texts: texts}}
	return sorted, task.ForEach(ctx, w.threads, len(runs), func(ctx context.Context, worker, i int) (err error) {
		for rows := runs[i]; len(rows) > 0 && err == nil; {
			n, partition := 1, rows[0].Partition
			for n < len(rows) && rows[n].Partition == partition {
				n++
			}
			if n > 1 {
				err = sorters[worker].Sort(rows[:n], keys, ctx.Err)
			}
			for k := range n {
				rows[k].Partition = partition
			}
			rows = rows[n:]
		}
		return err
	})
}
