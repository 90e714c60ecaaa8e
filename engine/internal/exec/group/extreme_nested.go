package group

import (
	"slices"
	"strings"
	"unsafe"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec/key"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/plan/optimize"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// extremeNested is an extremeString that formats only the lists, structs and maps that may win.
type extremeNested struct {
	extremeString
	kind sqltype.Kind
	// If isKey is set, the operand is a key of the group, and the result is its least spelling.
	// Otherwise the strings are those that function.Sortable makes of the operand.
	isKey bool
}

// extremeNested returns the accumulator of MIN or MAX, or nil if a is not of nested values.
func (p *program) extremeNested(ph int, a *plan.Agg) *extremeNested {
	f := &extremeNested{extremeString: extremeString{reverse: a.Func == aggregate.Min}}
	x, kind := plan.NestedIn(function.Sortable, a.Args[0])
	if x == nil {
		x, kind = optimize.GroupedNested(p.keyExprs, a.Args[0])
		f.isKey = true
	}
	if x == nil {
		return nil
	}
	f.args, f.kind = p.carry(ph, p.operand(x)), kind
	return share(p, ph, f)
}

// nestedKeyer makes the keys of the values of an extremeNested, for one worker.
type nestedKeyer struct {
	tree *sqltype.Tree
	key  []byte
	// spelling is that of all values so far, unless they are mixed: see RowKeyer.Spelling.
	spelling []byte
	last     *column.Array // the last array whose spelling was compared
	mixed    bool
}

// isUniform reports whether equal values have had equal texts so far, and have in the next batch.
// rows is nil unless that is nested, and has rows of a.
func (k *nestedKeyer) isUniform(rows *sqltype.RowKeyer, a *column.Array) bool {
	if k.mixed || rows == nil {
		k.mixed = true
		return false
	}
	if a == k.last {
		return true
	}
	spelling, ok := rows.Spelling(nil)
	k.mixed = !ok || k.last != nil && !slices.Equal(spelling, k.spelling)
	k.spelling, k.last = spelling, a
	return !k.mixed
}

func (f *extremeNested) update(w *Worker, state []uint64, off []uint32) (err error) {
	vs, off := w.args(f.args, off)
	if len(off) == 0 {
		return nil
	}
	k := w.keyers[f]
	if k == nil {
		k = &nestedKeyer{tree: sqltype.NewTree(f.kind.Type())}
		w.keyers[f] = k
	}
	p, v, strs := state[f.at:], vs[0], w.strings(f.args[0])
	var rows *sqltype.RowKeyer
	text := func(i int) string { return strs.nested.format(v.Array, v.I32[i]) }
	if v.Form == key.Nested {
		rows = k.tree.RowKeyer(v.Array)
	} else {
		texts := v.Texts(&w.strBuf)
		text = func(i int) string { return texts[i] }
	}
	uniform := k.isUniform(rows, v.Array) && !w.a.merging.Load() // other nodes may have other spellings
	for i, o := range off {
		if f.isKey && uniform && p[o] != 0 {
			continue
		}
		best := ""
		if p[o] != 0 {
			best = strs.value(p[o])
		}
		candidate := ""
		if f.isKey {
			candidate = text(i)
		} else {
			if rows != nil {
				k.key = rows.Append(k.key[:0], int(v.I32[i]))
			} else {
				k.key = k.tree.AppendKey(k.key[:0], text(i))
			}
			order := function.CompareToSortable(k.key, best)
			if p[o] != 0 && (order == 0 && uniform || order != 0 && order > 0 == f.reverse) {
				continue
			}
			length := len(k.key)
			k.key = function.AppendSortable(k.key, k.key, text(i))
			candidate = unsafe.String(&k.key[length], len(k.key)-length)
		}
		if p[o] == 0 || f.better(candidate, best) {
			if p[o], err = strs.replace(p[o], strings.Clone(candidate)); err != nil {
				return err
			}
		}
	}
	return nil
}
