package group

import (
	"bytes"
	"math"
	"math/bits"
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec/key"
	"github.com/eau2db/eau2/engine/internal/exec/radix"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
)

// best has the values in the n rows with the best keys, for ARG_MIN, LAST, MAX(x, n) and the like.
// A row has a word for each criterion, and then the plain word of the value. The worst comes first.
type best struct {
	slot
	n         int // 1 unless the aggregation is local
	agg       *aggregate.Func
	args      []int // rows in which one of these operands is NULL are left out; the first is the value
	keys      []bestKey
	composite bool        // the plan has the keys as one string, made by function.AppendSortKey
	criteria  []criterion // the last is the position, whose word is 0 only if there was no row
}

type bestKey struct {
	operand int
	desc    bool
}

// criterion is a step in the comparison of two rows. The row with the greater word is better.
type criterion struct {
	kind criterionKind
	key  int    // index in best.keys
	flip uint64 // all bits if the least is best
}

type criterionKind uint8

const (
	byValidity criterionKind = iota // 0 for NULL, else 1
	byWord                          // an ordered word; of a string, that of its first bytes
	byText                          // the handle of a string
	byPosition                      // plus 1
)

func (p *program) best(ph int, a *plan.Agg, n int) *best {
	f := &best{n: n, agg: a.Func, args: p.carry(ph, p.operand(a.Args[0]))}
	switch a.Func {
	case aggregate.Last:
	case aggregate.Mode:
		f.keys = []bestKey{{p.tupleCount(), false}, {f.args[0], true}}
	default:
		for _, k := range plan.SortKeysOf(a.Args[1]) {
			f.keys, f.composite = append(f.keys, bestKey{p.operand(k.Expr), k.Desc}), true
		}
		if !f.composite {
			f.args = append(f.args, p.operand(a.Args[1]))
			f.keys = []bestKey{{operand: f.args[1]}}
		}
	}
	least := a.Func == aggregate.ArgMin || a.Func == aggregate.MinN
	for i, k := range f.keys {
		o, flip := p.need(ph, k.operand)[0], allBitsIf(k.desc != least)
		if f.composite && !p.bounds[o].NonNull {
			f.criteria = append(f.criteria, criterion{byValidity, i, flip})
		}
		f.criteria = append(f.criteria, criterion{byWord, i, flip})
		if p.exprs[o].Type() == column.String {
			f.criteria = append(f.criteria, criterion{byText, i, flip})
		}
	}
	f.criteria = append(f.criteria, criterion{kind: byPosition, flip: allBitsIf(a.Func != aggregate.Last)})
	return share(p, ph, f)
}

// result returns the value of the only row.
func (f *best) result() result {
	return &anyResult{of: &f.slot, skip: len(f.criteria) - 1, operand: f.args[0]}
}

func allBitsIf(set bool) uint64 {
	if set {
		return math.MaxUint64
	}
	return 0
}

func (f *best) words() int { return f.n * f.rowWords() }

func (f *best) rowWords() int { return len(f.criteria) + 1 }

// scores has a criterion for some rows.
type scores struct {
	words []uint64
	texts []string // the values of a byText criterion
}

// scoresFor returns the memory for the criteria of f in n rows.
func (w *Worker) scoresFor(f *best, n int) []scores {
	for len(w.scores) < len(f.criteria) {
		w.scores = append(w.scores, scores{})
	}
	for k, c := range f.criteria {
		s := &w.scores[k]
		if c.kind == byText {
			s.texts = key.Resize(s.texts, n)
		} else {
			s.words = key.Resize(s.words, n)
		}
	}
	return w.scores[:len(f.criteria)]
}

// score returns the criteria of the rows of the batch.
func (f *best) score(w *Worker) []scores {
	all := w.scoresFor(f, w.rows)
	for k, c := range f.criteria {
		words := all[k].words
		switch c.kind {
		case byText: // see byWord
			continue
		case byPosition:
			w.argRow = nil
			w.allPositions(words, 1)
		case byValidity:
			null := w.operands[f.keys[c.key].operand].Null
			clear(words)
			for i, is := range vector.BoolBytes(null) {
				words[i] = uint64(is)
			}
			c.flip ^= 1
		case byWord:
			w.keyWords(w.operands[f.keys[c.key].operand], words, all[k+1].texts)
		}
		for i := 0; c.flip != 0 && i < len(words); i++ {
			words[i] ^= c.flip
		}
	}
	return all
}

// keyWords sets words to the ordered words of an operand, and texts to its strings if it has any.
// NULL is 0 and the empty string.
func (w *Worker) keyWords(o *key.Operand, words []uint64, texts []string) {
	switch o.Type {
	case column.String:
		copy(texts, o.All.Texts(&texts))
		for i := range texts {
			if o.Null != nil && o.Null[i] {
				texts[i] = ""
			}
			words[i] = radix.TextWord(texts[i])
		}
	case column.Float:
		for i, x := range o.All.F64 {
			words[i] = key.FloatWord(x)
		}
	default:
		shiftValues(words, &o.All, 0, signBit, true)
	}
	for i, null := range vector.BoolBytes(o.Null) {
		words[i] &= uint64(null) - 1
	}
}

func (f *best) update(w *Worker, state []uint64, off []uint32) error {
	null := w.nulls(f.args)
	if null != nil && bytes.IndexByte(vector.BoolBytes(null), 0) < 0 {
		return nil
	}
	all, p := f.score(w), state[f.at:]
	// Most rows lose by the first criterion. This loop has no branch, so its cache misses overlap.
	w.rowBuf = key.Resize(w.rowBuf, len(off))
	rows, lead, n := w.rowBuf, all[0].words[:len(off)], 0
	for i, o := range off {
		_, worse := bits.Sub64(lead[i], p[o], 0)
		rows[n] = int32(i)
		n += int(worse ^ 1)
	}
	rows = rows[:n]
	if lead[0] < lead[len(lead)-1] { // rising keys would make each row replace the one before
		slices.Reverse(rows)
	}
	value := &w.operands[f.args[0]].All
	if value.Form == key.Text || value.Form == key.UUIDs || value.Form == key.Nested {
		w.strings(f.args[0]).prefetchPlaces(p[len(all):], off, rows)
	}
	for _, row := range rows {
		i, rec := int(row), p[off[row]:]
		if lead[i] < rec[0] || null != nil && null[i] || lead[i] == rec[0] && !f.beats(w, all, i, rec) {
			continue
		}
		if err := f.keep(w, all, i, rec); err != nil {
			return err
		}
		word, err := w.replaceWord(rec[len(all)], value, f.args[0], i)
		if err != nil {
			return err
		}
		rec[len(all)] = word
		if f.n > 1 {
			f.promote(w.a, rec)
		}
	}
	return nil
}

// beats reports whether row i is better than the one in rec.
func (f *best) beats(w *Worker, all []scores, i int, rec []uint64) bool {
	if rec[len(all)-1] == 0 {
		return true
	}
	for k, c := range f.criteria {
		if c.kind != byText {
			if x := all[k].words[i]; x != rec[k] {
				return x > rec[k]
			}
		} else if order := strings.Compare(all[k].texts[i], w.strings(f.keys[c.key].operand).value(rec[k])); order != 0 {
			return order > 0 == (c.flip == 0)
		}
	}
	return false
}

// keep stores the criteria of row i in rec.
func (f *best) keep(w *Worker, all []scores, i int, rec []uint64) (err error) {
	for k, c := range f.criteria {
		if c.kind != byText {
			rec[k] = all[k].words[i]
			continue
		}
		operand, text := f.keys[c.key].operand, all[k].texts[i]
		if w.phase != statePhase {
			text = w.ownString(operand, text)
		}
		if rec[k], err = w.strings(operand).replace(rec[k], text); err != nil {
			return err
		}
	}
	return nil
}

// better is beats for two rows of records.
func (f *best) better(a *Aggregation, x, y []uint64) bool {
	if x[0] != y[0] {
		return x[0] > y[0]
	}
	if position := len(f.criteria) - 1; x[position] == 0 || y[position] == 0 {
		return x[position] != 0
	}
	for k, c := range f.criteria {
		if x[k] == y[k] {
			continue
		}
		if c.kind != byText {
			return x[k] > y[k]
		}
		operand := f.keys[c.key].operand
		if order := strings.Compare(a.text(operand, x[k]), a.text(operand, y[k])); order != 0 {
			return order > 0 == (c.flip == 0)
		}
	}
	return false
}

// promote moves the first row of rec to its place.
func (f *best) promote(a *Aggregation, rec []uint64) {
	size := f.rowWords()
	for rec = rec[:f.words()]; len(rec) > size && (rec[0] > rec[size] || f.better(a, rec, rec[size:])); rec = rec[size:] {
		row, next := rec[:size], rec[size:][:size]
		for k := range row {
			row[k], next[k] = next[k], row[k]
		}
	}
}

func (f *best) merge(a *Aggregation, dst, src []uint64) {
	d, s, size := dst[f.at:], src[f.at:], f.rowWords()
	for at := f.words() - size; at >= 0 && f.better(a, s[at:], d); at -= size {
		copy(d[:size], s[at:])
		f.promote(a, d)
	}
}
