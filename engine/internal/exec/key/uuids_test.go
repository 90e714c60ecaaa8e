package key

import (
	"encoding/binary"
	"math/rand/v2"
	"sync/atomic"
	"testing"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/kernel"
)

func uuidOf(first, second uint64) string {
	var id UUID
	binary.LittleEndian.PutUint64(id[:8], first)
	binary.LittleEndian.PutUint64(id[8:], second)
	return string(appendText(nil, stringOf(id[:])))
}

// stringsIn returns a batch with strings in the form UUIDs, Text or Code32. "NULL" is NULL.
func stringsIn(form Form, strs []string) *vector.Batch {
	null, ids := make([]bool, len(strs)), make([]UUID, len(strs))
	v := vector.Make(column.String, len(strs))
	for i, s := range strs {
		if null[i] = s == "NULL"; null[i] {
			v.SetNull(i)
		} else {
			v.Str[i] = s
			kernel.ParseUUID(&ids[i], s)
		}
	}
	switch form {
	case UUIDs:
		return vector.NewRows(len(strs), []*column.Array{vector.ArrayOfUUIDs(ids, null)}, nil)
	case Code32:
		return vector.NewRows(len(strs), []*column.Array{v.Coded()}, nil)
	}
	return vector.NewBatch(len(strs), []*vector.Vec{v})
}

func stringEncoder() *Encoder {
	memory := NewAccount(nil, "a test", new(atomic.Int64))
	return &Encoder{Operands: []*Operand{ColumnOperand(column.String, 0)}, Memory: &memory}
}

// Most probe rows have no match, so that the sieves come into use.
func TestUUIDsFindTheirIDsInEveryForm(t *testing.T) {
	forms := []Form{UUIDs, Text, Code32}
	for seed := range 9 {
		r := rand.New(rand.NewPCG(uint64(seed), 1))
		random := func(form Form, distinct uint64) []string {
			strs := make([]string, 1+r.IntN(vector.Size))
			for i := range strs {
				switch x := r.Uint64N(distinct); {
				case x%20 == 1:
					strs[i] = "NULL"
				case x%20 == 2 && i > 0:
					strs[i] = strs[i-1]
				case x%20 == 3 && form != UUIDs: // as short as the bytes of a UUID, or shorter
					strs[i] = uuidOf(x, 0)[:14+x%3]
				default:
					strs[i] = uuidOf(x/2, x%2)
				}
			}
			return strs
		}
		survey, e := NewSurvey([]column.Type{column.String}, []bool{false}), stringEncoder()
		slots := map[string]uint32{}
		for _, form := range []Form{forms[seed%3], forms[seed/3], forms[r.IntN(3)]} {
			strs := random(form, 4000)
			if err := survey.Add(e, stringsIn(form, strs)); err != nil {
				t.Fatal(err)
			}
			for _, s := range strs {
				slots[s] = unknownID
			}
		}
		delete(slots, "NULL")
		l, owners := DenseLayout(survey.Components()), map[uint32]string{}
		for batch := range 24 {
			strs := random(forms[batch%3], 40000)
			if err := e.Encode(l, stringsIn(forms[batch%3], strs)); err != nil {
				t.Fatal(err)
			}
			for i, s := range strs {
				slot, isKnown := slots[s]
				if isKnown == (e.OutOfRange != nil && e.OutOfRange[i]) {
					t.Fatalf("seed %d: %q is known: %v, and has the slot %d", seed, s, isKnown, e.Off[i])
				}
				if !isKnown {
					continue
				}
				if owner, isTaken := owners[e.Off[i]]; isTaken && owner != s || slot != unknownID && slot != e.Off[i] {
					t.Fatalf("seed %d: %q had the slot %d, and gets %d, that of %q", seed, s, slot, e.Off[i], owner)
				}
				slots[s], owners[e.Off[i]] = e.Off[i], s
			}
		}
		if ids := l.Comps[0].ids; ids.textSieve.sieve == nil || ids.binarySieve.sieve == nil {
			t.Errorf("seed %d: a sieve was not used", seed)
		}
	}
}

func TestTheUUIDWithTheCodeOfNullIsOutOfRange(t *testing.T) {
	strs := []string{uuidOf(0, 0), "NULL", uuidOf(nullFirst, nullSecond), uuidOf(nullFirst, 0)}
	for _, form := range []Form{UUIDs, Text, Code32} {
		e := stringEncoder()
		if err := e.load(stringsIn(UUIDs, strs)); err != nil {
			t.Fatal(err)
		}
		l := PackedLayout([]Component{NewComponent(e.Operands[0], 0, plan.Bounds{}, &Strings{})})
		if err := e.Encode(l, stringsIn(form, strs)); err != nil {
			t.Fatal(err)
		}
		if got := NotNull(nil, e.OutOfRange); l.Words != 2 || len(got) != 3 || !e.OutOfRange[2] {
			t.Errorf("the rows %v fit in %d words", got, l.Words)
		}
	}
}
