package exec

import (
	"slices"
	"strconv"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec/eval"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/engine/internal/vector/loss"
	"github.com/eau2db/eau2/engine/internal/vector/nested"
	"github.com/eau2db/eau2/internal/types/jsontext"
	"github.com/eau2db/eau2/internal/types/shapes"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// unnestWorker returns the elements of lists, a batch at a time.
type unnestWorker struct {
	flatOutput
	node   *plan.FlatMap
	room   *vector.Room
	step   int // rows of a batch
	lists  []listReader
	parts  []*vector.Vec
	paths  []jsontext.Path // the path of each part
	finder nested.Finder

	rows    []int32 // the input row of each row of the next batch
	indexes []int32 // each row's element index, from 0; -1 if it has no element
	// dense says that the output has all elements of each list's array from some row on, in their
	// order. passed of these have been passed on.
	dense  bool
	passed int
}

// listReader has one of the lists for a batch of the input.
type listReader struct {
	plan.List
	nested.Lists
	eval   *eval.Evaluator
	memory vector.Vec // takes the room for parsed texts

	// For the next batch: where the elements are, and which rows have none.
	places  []int32
	absent  []bool
	located bool // places and absent are up to date
}

func newUnnestWorker(f *flatSink) *unnestWorker {
	u := &unnestWorker{node: f.node, step: f.q.rows}
	for _, l := range f.node.Lists {
		u.lists = append(u.lists, listReader{List: l, eval: eval.New(l.X)})
	}
	for _, p := range f.node.Parts {
		var path jsontext.Path
		if p.Of <= plan.Length {
			path, _ = jsontext.ParsePath(p.Path)
		}
		u.parts, u.paths = append(u.parts, new(vector.Vec)), append(u.paths, path)
	}
	u.room = vector.NewRoom(f.q.opt.Memory, u.run)
	return u
}

func (u *unnestWorker) push(b *vector.Batch) error { return u.room.Run(b) }

func (u *unnestWorker) run(b *vector.Batch) error {
	for i := range u.lists {
		if err := u.lists[i].open(b); err != nil {
			return err
		}
	}
	u.dense, u.passed = u.areDense(), 0
	if u.dense {
		return u.runDense(b)
	}
	rows, indexes := u.rows[:0], u.indexes[:0]
	for row := range b.Len() {
		at, end := int32(0), int32(0)
		for i := range u.lists {
			end = max(end, int32(u.lists[i].Len(row)))
		}
		if end == 0 && u.node.Outer {
			at = -1
		}
		for ; at < end; at++ {
			rows, indexes = append(rows, int32(row)), append(indexes, at)
			if len(rows) < u.step {
				continue
			}
			if err := u.flush(b, rows, indexes); err != nil {
				return err
			}
			rows, indexes = rows[:0], indexes[:0]
		}
	}
	return u.flush(b, rows, indexes)
}

// areDense reports whether all lists have the same lengths, and no gaps between their elements.
func (u *unnestWorker) areDense() bool {
	first := &u.lists[0]
	for i := range u.lists {
		l := &u.lists[i]
		if n := len(l.Start); n == 0 || !slices.Equal(l.Start[1:], l.End[:n-1]) || l.Start[0] != first.Start[0] || !slices.Equal(l.End, first.End) {
			return false
		}
	}
	return !u.node.Outer
}

// runDense is run for dense lists. It marks where each row begins, and then fills the gaps, because
// a loop for each row would often be mispredicted.
func (u *unnestWorker) runDense(b *vector.Batch) error {
	starts, ends := u.lists[0].Start, u.lists[0].End
	row, last := 0, ends[len(ends)-1]
	for lo := starts[0]; lo < last; lo += int32(u.step) {
		n := min(u.step, int(last-lo))
		rows, indexes := slices.Grow(u.rows[:0], n)[:n], slices.Grow(u.indexes[:0], n)[:n]
		clear(rows)
		rows[0] = int32(row)
		for r := row; r < len(starts) && starts[r] < lo+int32(n); r++ {
			rows[max(starts[r]-lo, 0)], row = int32(r), r // the last row with a start wins: the others are empty
		}
		at := int32(0)
		for i, marked := range rows {
			at = max(at, marked)
			rows[i], indexes[i] = at, lo+int32(i)-starts[at]
		}
		if err := u.flush(b, rows, indexes); err != nil {
			return err
		}
		u.passed += n
	}
	return nil
}

// open finds the elements of the lists of b.
func (l *listReader) open(b *vector.Batch) error {
	v, err := l.eval.EvalNested(b)
	if err != nil {
		return err
	}
	l.memory.Reset(column.Bool, 0)
	l.memory.For(b)
	effect, advice := "UNNEST found no whole JSON array in", "JSON_EACH takes objects, and STRING_SPLIT makes a list of a text"
	switch {
	case l.Separator != "":
		err = l.OpenSplit(v, &l.memory, l.Separator)
	case l.Members:
		effect, advice = "JSON_EACH found no whole JSON in", "JSON_VALID tells which values are"
		err = l.OpenMembers(v, &l.memory)
	default:
		err = l.Open(v, &l.memory)
	}
	for i := 0; i < len(l.Wrong) && err == nil; i++ {
		if text := v.Text(int(l.Wrong[i])); !function.IsBlank(text) && text != "null" {
			lose(b, l, l.X.String(), effect, text, advice)
		}
	}
	return err
}

// locate finds the elements with some indexes in the lists of some rows.
func (l *listReader) locate(rows, indexes []int32) {
	if l.located {
		return
	}
	l.located = true
	l.places, l.absent = slices.Grow(l.places[:0], len(rows))[:len(rows)], slices.Grow(l.absent[:0], len(rows))[:len(rows)]
	for i, row := range rows {
		place := l.Start[row] + indexes[i]
		absent := indexes[i] < 0 || place >= l.End[row]
		if absent {
			place = 0
		}
		l.places[i], l.absent[i] = place, absent
	}
}

// lose counts a value for a warning.
func lose(b *vector.Batch, site any, name, effect, value, advice string) {
	b.Lose(site, loss.Loss{Column: name, Effect: effect, Example: strings.Clone(function.Quote(value)), Advice: advice, Rows: 1})
}

// flush passes on some rows of b, each with the elements at an index.
func (u *unnestWorker) flush(b *vector.Batch, rows, indexes []int32) error {
	u.rows, u.indexes = rows, indexes
	if len(rows) == 0 {
		return nil
	}
	for i := range u.lists {
		u.lists[i].located = false
	}
	for i := range u.node.Parts {
		if p := &u.node.Parts[i]; p.Of == plan.Position || p.Of == plan.Key {
			u.number(u.parts[i], p)
		} else {
			u.fill(b, u.parts[i], p, u.paths[i])
		}
	}
	u.added.SetCols(len(rows), u.parts)
	return u.emit(b, rows)
}

// fill makes v a part of the elements.
func (u *unnestWorker) fill(b *vector.Batch, v *vector.Vec, p *plan.Part, path jsontext.Path) {
	l := &u.lists[p.List]
	if a := shapes.ChildAt(l.Elements, path); a != nil && u.dense && p.Of == plan.Value {
		nested.Load(v, a, int(l.Start[0])+u.passed, len(u.rows), nil, &p.Type)
		if len(v.Lost) == 0 {
			return
		}
	}
	l.locate(u.rows, u.indexes)
	u.finder.Begin(l.Elements, l.places, l.absent)
	u.finder.Follow(path)
	switch {
	case p.Of == plan.Length:
		u.finder.LoadLengths(v)
	case p.Of == plan.Text && l.Separator == "":
		u.finder.Load(v, &sqltype.AnyJSON)
		u.spellNulls(v, l)
	default:
		u.finder.Load(v, &p.Type)
	}
	if len(v.Lost) == 0 || p.Of != plan.Value {
		return
	}
	var texts vector.Vec
	u.finder.Load(&texts, &sqltype.AnyJSON)
	for _, i := range v.Lost {
		if !texts.IsNull(int(i)) {
			lose(b, p, p.Name, "UNNEST gave NULL for", texts.Text(int(i)), "it is not of the type "+p.Type.String())
		}
	}
}

// spellNulls makes v, which has the elements of l as JSON, their texts. That of a NULL is null.
func (u *unnestWorker) spellNulls(v *vector.Vec, l *listReader) {
	texts := slices.Clone(v.Strings())
	for i, null := range v.Null {
		if null {
			texts[i] = "null"
		}
	}
	v.Reset(column.String, len(texts))
	copy(v.Str, texts)
	v.AddNulls(l.absent)
	v.Borrowed = true
}

// number makes v the positions or the keys of the elements.
func (u *unnestWorker) number(v *vector.Vec, p *plan.Part) {
	v.Reset(p.Type.Storage, len(u.rows))
	v.Borrowed = v.Type == column.String
	l := &u.lists[max(p.List, 0)]
	l.locate(u.rows, u.indexes)
	for i, at := range u.indexes {
		switch {
		case at < 0 || p.List >= 0 && l.absent[i]:
			v.Set(i, column.Null(v.Type))
		case p.Of == plan.Position:
			v.Int[i] = int64(at) + 1
		case l.Keys == nil:
			v.Str[i] = strconv.Itoa(int(at))
		default:
			v.Set(i, column.Value{Type: column.String, Str: l.Keys.Text(int(l.places[i])), Valid: !l.Keys.IsNull(int(l.places[i]))})
		}
	}
}
