package group

import (
	"math"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec/key"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/kernel"
)

// anyValue has the first value in the order of the input. Its words are the position plus 1, and
// the value as a plain word.
type anyValue struct {
	slot
	args []int // see filteredColumn
}

// filteredColumn returns the operand of e. If e is CASE WHEN c THEN column END, it returns that of
// the column, and a filter that is NULL unless c is true. The aggregates of an optimize.Spread
// share both, and copy no values.
func (p *program) filteredColumn(ph int, e plan.Expr) []int {
	c, ok := e.(*plan.Case)
	takesOnlyRows := p.local && ph == 0
	if !ok || len(c.Whens) != 1 || !takesOnlyRows {
		return []int{p.operand(e)}
	}
	col, _ := c.Whens[0].Then.(*plan.Column)
	other, _ := c.Else.(*plan.Const)
	if col == nil || other == nil || other.Value.Valid {
		return []int{p.operand(e)}
	}
	when := plan.When{Cond: c.Whens[0].Cond, Then: &plan.Const{Value: column.IntValue(1)}}
	filter := &plan.Case{Whens: []plan.When{when}, Else: &plan.Const{Value: column.Null(column.Int)}, T: column.Int}
	return []int{p.operand(col), p.operand(filter)}
}

func (*anyValue) words() int { return 2 }

func (f *anyValue) update(w *Worker, state []uint64, off []uint32) error {
	if len(f.args) > 1 {
		return f.updateFiltered(w, state, off)
	}
	vs, off := w.args(f.args, off)
	p := state[f.at:]
	v := vs[0]
	for i, o := range off {
		if !w.isBefore(i, p[o]) {
			continue
		}
		x, err := w.replaceWord(p[o+1], v, f.args[0], i)
		if err != nil {
			return err
		}
		p[o], p[o+1] = w.position(i)+1, x
	}
	return nil
}

// updateFiltered is update for the rows that pass the filter.
func (f *anyValue) updateFiltered(w *Worker, state []uint64, off []uint32) error {
	_, off = w.args(f.args[1:], off)
	p, col := state[f.at:], w.operands[f.args[0]]
	for i, o := range off {
		row := w.rowInBatch(i)
		if col.Null != nil && col.Null[row] || !w.isBefore(i, p[o]) {
			continue
		}
		x, err := w.replaceWord(p[o+1], &col.All, f.args[0], row)
		if err != nil {
			return err
		}
		p[o], p[o+1] = w.position(i)+1, x
	}
	return nil
}

func (f *anyValue) merge(_ *Aggregation, dst, src []uint64) {
	if s := src[f.at]; s != 0 && (dst[f.at] == 0 || s < dst[f.at]) {
		dst[f.at], dst[f.at+1] = s, src[f.at+1]
	}
}

// plainWord returns value i as a plain word: a number, or the handle of a string.
func (w *Worker) plainWord(v *key.Values, operand, i int) (uint64, error) {
	return w.replaceWord(0, v, operand, i)
}

// replaceWord is plainWord for a word that takes the place of old, which has no other user.
func (w *Worker) replaceWord(old uint64, v *key.Values, operand, i int) (uint64, error) {
	switch v.Form {
	case key.Int8:
		return uint64(v.I8[i]), nil
	case key.Int16:
		return uint64(v.I16[i]), nil
	case key.Int32:
		return uint64(v.I32[i]), nil
	case key.Int64:
		return uint64(v.I64[i]), nil
	case key.Float64:
		return math.Float64bits(v.F64[i]), nil
	case key.Bool:
		return uint64(v.U8[i]), nil
	}
	s := w.strings(operand)
	switch v.Form {
	case key.Text:
		return s.replace(old, w.ownString(operand, v.Str[i]))
	case key.UUIDs:
		var text [kernel.UUIDText]byte
		kernel.FormatUUID(&text, &v.IDs[i])
		return s.replace(old, string(text[:]))
	case key.Nested:
		return s.replace(old, s.nested.format(v.Array, v.I32[i]))
	}
	c := v.Code(i)
	if s.isBaseDict(v.Dict) {
		return codeHandle(c), nil
	}
	return s.replace(old, v.Dict.Value(c))
}

// plainWords returns all values as plain words.
func (w *Worker) plainWords(v *key.Values, operand int) ([]uint64, error) {
	switch v.Form {
	case key.Float64:
		w.wordBuf = key.Resize(w.wordBuf, v.N)
		for i, f := range v.F64 {
			w.wordBuf[i] = math.Float64bits(f)
		}
	case key.Text, key.UUIDs, key.Code8, key.Code16, key.Code32:
		return w.strings(operand).handles(v, w, operand)
	case key.Nested:
		return w.strings(operand).nestedHandles(v, w)
	default:
		w.wordBuf = key.Resize(w.wordBuf, v.N)
		for i, x := range v.Ints(&w.intBuf[0]) {
			w.wordBuf[i] = uint64(x)
		}
	}
	return w.wordBuf, nil
}

// plainValue returns the value of a plain word.
func (a *Aggregation) plainValue(operand int, t column.Type, w uint64) column.Value {
	switch t {
	case column.Bool:
		return column.BoolValue(w != 0)
	case column.Int:
		return column.IntValue(int64(w))
	case column.Float:
		return column.FloatValue(math.Float64frombits(w))
	}
	return column.StringValue(a.text(operand, w))
}

// Only child aggregations have these aggregates. GROUP_CONCAT(DISTINCT ...) orders by them.
var (
	// firstValue is the value in the first row of the group, even if it is NULL.
	firstValue = &aggregate.Func{Name: "FIRST_VALUE"}
	// firstPosition is the position of the first row of the group.
	firstPosition = &aggregate.Func{Name: "FIRST_POSITION"}
)

// first has the position of the first row plus 1. If there is an operand, it also has 1 and the
// plain word of its value, or 0 and 0 if the value is NULL.
type first struct {
	slot
	operand int // -1 for none
}

func (f *first) words() int {
	if f.operand < 0 {
		return 1
	}
	return 3
}

func (f *first) update(w *Worker, state []uint64, off []uint32) error {
	p := state[f.at:]
	w.argRow = nil
	for i, o := range off {
		if !w.isBefore(i, p[o]) {
			continue
		}
		p[o] = w.position(i) + 1
		if f.operand < 0 {
			continue
		}
		op := w.operands[f.operand]
		if op.Null != nil && op.Null[i] {
			p[o+1], p[o+2] = 0, 0
			continue
		}
		x, err := w.replaceWord(p[o+2], &op.All, f.operand, i)
		if err != nil {
			return err
		}
		p[o+1], p[o+2] = 1, x
	}
	return nil
}

func (f *first) merge(_ *Aggregation, dst, src []uint64) {
	if s := src[f.at]; s != 0 && (dst[f.at] == 0 || s < dst[f.at]) {
		copy(dst[f.at:f.at+f.words()], src[f.at:f.at+f.words()])
	}
}

type firstResult struct{ of *first }

func (s *firstResult) emit(r *reader, state []uint64, off []uint32, out *vector.Vec) error {
	p := state[s.of.at:]
	if s.of.operand < 0 {
		out.Reset(column.Int, len(off))
		for i, o := range off {
			out.Int[i] = int64(p[o] - 1)
		}
		return nil
	}
	typ := r.a.exprs[s.of.operand].Type()
	out.Reset(typ, len(off))
	for i, o := range off {
		if p[o+1] == 0 {
			setNull(out, i)
		} else {
			out.Set(i, r.a.plainValue(s.of.operand, typ, p[o+2]))
		}
	}
	return nil
}
