package join

import (
	"cmp"
	"context"
	"slices"
	"sync"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec/key"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/plan/optimize"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/system/task"
)

// builder stores the build rows of one worker.
type builder struct {
	batches []*vector.Batch
	current *vector.Batch // the batch in the survey
	narrow  int64         // the sum of their vector.NarrowBytes
	enc     key.Encoder
	memory  key.Account
	room    *vector.Room // memory for strings in the keys
}

// Build stores the rows of b, a batch of worker w. After an error, it has none of them.
func (j *Join) Build(w int, b *vector.Batch) error {
	k := &j.builders[w]
	d := b.Retain()
	d.Stop = b.Stop
	narrow := vector.NarrowBytes(d)
	k.narrow += narrow
	if err := k.memory.Use(d.Bytes() - narrow + int64(d.Width())*vector.VecBytes); err != nil {
		return err
	}
	k.batches = append(k.batches, d)
	if j.survey == nil || j.surveysLast {
		return nil
	}
	k.current = d
	err := k.room.Run(d)
	if err != nil {
		k.batches = k.batches[:len(k.batches)-1]
	}
	return err
}

// TakeRows returns all build rows, in place of Finish or after that has failed.
func (j *Join) TakeRows() []*vector.Batch {
	all := append(j.unfinished, j.batches()...)
	j.unfinished, j.build, j.index = nil, nil, nil
	return all
}

// surveyAll adds all build batches to the survey. They have n rows.
func (j *Join) surveyAll(ctx context.Context, all []*vector.Batch, n int) error {
	build, probe := Sides(j.node)
	sameDict := make([]bool, len(j.buildKeys.exprs))
	for i, e := range j.buildKeys.exprs {
		from := sourceOf(build, e)
		sameDict[i] = from != tableColumn{} && from == sourceOf(probe, j.probeKeys.exprs[i])
	}
	j.survey.Expect(n, sameDict)
	return task.ForEach(ctx, j.threads, len(all), func(ctx context.Context, w, i int) error {
		k := &j.builders[w]
		k.current, all[i].Stop = all[i], ctx.Err
		return k.room.Run(all[i])
	})
}

// tableColumn is a column of the table with a name. Its number counts from 1.
type tableColumn struct {
	table  string
	number int
}

// sourceOf returns the column from which all values of e come unchanged, or else the zero value.
// Unlike plan.ScanOf, it looks through a union, whose scans have different filters and rows.
func sourceOf(n plan.Node, e plan.Expr) (source tableColumn) {
	c, ok := e.(*plan.Column)
	if !ok {
		return source
	}
	switch n := n.(type) {
	case *plan.Scan:
		return tableColumn{n.Table.Name(), n.Cols[c.Index] + 1}
	case *plan.Union:
		for i, in := range n.Ins {
			from := sourceOf(in, c)
			if i > 0 && from != source {
				return tableColumn{}
			}
			source = from
		}
		return source
	}
	if from := plan.OriginBelowJoins(n, c); from.Input != nil {
		return sourceOf(from.Input, from.Expr)
	}
	return source
}

// surveyKeys adds b, the current batch of k or a part of it, to the survey.
func (j *Join) surveyKeys(k *builder, b *vector.Batch) error {
	isWhole := b == k.current
	k.current = nil
	if err := j.survey.Add(&k.enc, b); err != nil || !isWhole {
		return err
	}
	ids, err := k.enc.IDs()
	if ids != nil {
		j.stringIDs.Store(b, ids)
	}
	return err
}

// batches returns the build batches in the order of the input.
func (j *Join) batches() (all []*vector.Batch) {
	for w := range j.builders {
		all = append(all, j.builders[w].batches...)
		j.builders[w].batches = nil
	}
	slices.SortStableFunc(all, func(a, b *vector.Batch) int { return cmp.Compare(a.Seq, b.Seq) })
	return all
}

// reserveWidened reserves memory for the narrow columns that gather must widen, because their
// batches differ. It returns the vector.NarrowBytes of the others.
func (j *Join) reserveWidened(all []*vector.Batch) (narrow int64, err error) {
	narrow = vector.NarrowBytes(all...)
	widened := -narrow
	for w := range j.builders {
		widened += j.builders[w].narrow
	}
	return narrow, j.builders[0].memory.Use(max(widened, 0))
}

// maxDictRows is the number of rows up to which strings get a dictionary if each has several
// matches.
const maxDictRows = 1 << 18

// maxDictText is the most text of a build column that gets a dictionary.
const maxDictText = 64 * maxDictRows

// gather makes one batch of all build rows, of which there are n.
func (j *Join) gather(ctx context.Context, all []*vector.Batch, n int) error {
	build, _ := Sides(j.node)
	fields := build.Fields()
	arrays, vecs := make([]*column.Array, len(fields)), make([]*vector.Vec, len(fields))
	wantsCodes := sync.OnceValue(func() bool {
		isSmall := n > 0 && n <= maxDictRows
		return isSmall && !j.IsPartition && optimize.Rows(j.node) >= 3*float64(n)
	})
	var nested []int
	var flat []vector.Whole
	for i := range fields {
		if n > 0 && all[0].IsNested(i) {
			nested = append(nested, i)
		} else if n > maxDictRows && j.isOnlyKey(all[0], fields[i].Type, i) {
			arrays[i] = emptyStrings(n)
			j.equal = slices.DeleteFunc(j.equal, func(k KeyColumns) bool { return k.Build == i })
		}
	}
	workers := 1
	if n > vector.Size { // else a goroutine takes longer than a column
		workers = j.threads
	}
	err := task.ForEach(ctx, workers, len(nested), func(_ context.Context, _, k int) error {
		arrays[nested[k]] = vector.GatherNested(all, nested[k])
		return nil
	})
	for i, f := range fields {
		if arrays[i] == nil {
			flat = append(flat, vector.Whole{Index: i, Type: f.Type, UUIDs: hasUUIDs(all, i) && !wantsCodes()})
		}
	}
	if err := cmp.Or(err, vector.Gather(ctx, workers, all, flat)); err != nil {
		return err
	}
	var coded []int
	for _, c := range flat {
		arrays[c.Index], vecs[c.Index] = c.Array, c.Vec
		if c.Vec != nil && wantsCodes() && c.Vec.TextLen() <= maxDictText {
			coded = append(coded, c.Index) // cheaper to pass on, and to group by
		}
	}
	err = task.ForEach(ctx, workers, len(coded), func(_ context.Context, _, k int) error {
		arrays[coded[k]], vecs[coded[k]] = vecs[coded[k]].Coded(), nil
		return nil
	})
	if err == nil {
		j.build = vector.NewRows(n, arrays, vecs)
	}
	return err
}

// isOnlyKey reports whether a column of the build rows has strings without a dictionary, and nothing
// but the index reads them. They are too many for a runtime filter.
func (j *Join) isOnlyKey(first *vector.Batch, t column.Type, col int) bool {
	if t != column.String || j.Reader == nil || first.SharesStrings(col) {
		return false
	}
	if !j.node.BuildLeft {
		col += plan.WidthOf(j.node.Left)
	}
	readers := slices.Clone(j.Reader)
	_, residual := j.node.Keys()
	for _, e := range []plan.Expr{residual, j.node.Test} {
		if e != nil {
			readers = append(readers, e)
		}
	}
	return !slices.Contains(plan.ColumnsIn(readers...), col)
}

func emptyStrings(n int) *column.Array {
	a := &column.Array{Type: column.String, Layout: column.Code8, N: n, C8: make([]uint8, n), Dict: column.NewDict([]string{""})}
	a.Stats = column.Stats{Rows: int64(n), Min: column.Null(column.String), Max: column.Null(column.String)}
	return a
}

// hasUUIDs reports whether the first of some batches has the bytes of UUIDs in a column.
func hasUUIDs(all []*vector.Batch, col int) (ok bool) {
	if len(all) > 0 {
		_, _, _, ok = all[0].UUIDs(col)
	}
	return ok
}
