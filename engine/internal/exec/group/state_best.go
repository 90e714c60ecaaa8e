package group

import (
	"cmp"
	"encoding/binary"
	"math"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec/key"
	"github.com/eau2db/eau2/engine/internal/exec/radix"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/internal/codec"
)

// appendState writes the value, its key and its position, as the aggregate.State of f.agg does.
func (f *best) appendState(a *Aggregation, b []byte, state []uint64) ([]byte, error) {
	rec, last := state[f.at:], len(f.criteria)-1
	position := int64(rec[last]^f.criteria[last].flip) - 1
	rowKey, valid := column.IntValue(position), true
	var composite []byte
	for k, c := range f.criteria[:last] {
		operand, word := f.keys[c.key].operand, rec[k]^c.flip
		switch t := a.exprs[operand].Type(); {
		case c.kind == byValidity:
			valid = word != 0
			continue
		case c.kind == byText:
			rowKey = column.StringValue(a.text(operand, rec[k]))
		case t == column.String:
			continue
		case t == column.Float:
			rowKey = column.FloatValue(key.WordFloat(word))
		default:
			rowKey = column.Value{Type: t, Int: intOf(word)}
		}
		rowKey.Valid, valid = valid, true
		if f.composite {
			composite = function.AppendKey(composite, rowKey, f.keys[c.key].desc)
		}
	}
	if f.composite {
		rowKey = column.StringValue(string(composite))
	}
	b = aggregate.AppendValue(b, a.plainValue(f.args[0], a.exprs[f.args[0]].Type(), rec[last+1]))
	return binary.AppendVarint(aggregate.AppendValue(b, rowKey), position), nil
}

func (f *best) isEmpty(state []uint64) bool { return state[f.at+len(f.criteria)-1] == 0 }

func (f *best) mergeState(w *Worker, b []byte, state []uint64) (err error) {
	r := codec.Reader{B: b}
	value, rowKey, position := aggregate.ReadValue(&r), aggregate.ReadValue(&r), r.Varint()
	if err := r.End(); err != nil {
		return err
	}
	all, rec := w.scoresFor(f, 1), state[f.at:]
	if position < 0 || value.Type != w.a.exprs[f.args[0]].Type() || !f.scoreOne(w.a, all, rowKey, position) {
		return errState
	}
	if !f.beats(w, all, 0, rec) {
		return nil
	}
	switch word := &rec[len(all)]; value.Type {
	case column.String:
		*word, err = w.strings(f.args[0]).replace(*word, value.Str)
	case column.Float:
		*word = math.Float64bits(value.Float)
	default:
		*word = uint64(value.Int)
	}
	return cmp.Or(err, f.keep(w, all, 0, rec))
}

// scoreOne sets all to the criteria of one row. It reports whether its key is well-formed.
func (f *best) scoreOne(a *Aggregation, all []scores, rowKey column.Value, position int64) bool {
	rest, ok := rowKey.Str, true
	for k, c := range f.criteria {
		if f.composite && c.kind != byPosition && (k == 0 || c.key != f.criteria[k-1].key) {
			rowKey, rest, ok = function.CutKey(rest, a.exprs[f.keys[c.key].operand].Type(), f.keys[c.key].desc)
		}
		word := uint64(0)
		switch {
		case !ok:
			return false
		case c.kind == byText:
			all[k].texts[0] = rowKey.Str
			continue
		case c.kind == byPosition:
			word = uint64(position) + 1
		case !rowKey.Valid:
		case c.kind == byValidity:
			word = 1
		case rowKey.Type == column.String:
			word = radix.TextWord(rowKey.Str)
		case rowKey.Type == column.Float:
			word = key.FloatWord(rowKey.Float)
		default:
			word = orderInt(rowKey.Int)
		}
		all[k].words[0] = word ^ c.flip
	}
	return true
}
