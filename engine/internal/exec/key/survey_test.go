package key

import (
	"fmt"
	"math"
	"math/rand"
	"sync/atomic"
	"testing"

	"golang.org/x/sync/errgroup"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
)

// side is one side of a join: how its keys are stored, and their values.
type side struct {
	dicts  []*column.DictBuilder // by key; nil for plain strings and other types
	values []func(r *rand.Rand) column.Value
}

const chunkRows = 600

// chunks returns n chunks of random rows, and their values. If growing is true, each chunk has the
// dictionary of the strings so far. If not, the chunks have no dictionaries yet.
func (s side) chunks(r *rand.Rand, n int, growing bool) (chunks [][]*column.Array, rows [][][]column.Value) {
	for range n {
		data := make([][]column.Value, chunkRows)
		var arrays []*column.Array
		for i, value := range s.values {
			b := column.NewBuilder(value(r).Type, s.dicts[i])
			for k := range data {
				v := value(r)
				data[k] = append(data[k], v)
				b.Append(v)
			}
			a := b.Finish()
			if growing && a.Layout != column.Plain && s.dicts[i] != nil {
				a.Dict = s.dicts[i].Partial()
			}
			arrays = append(arrays, a)
		}
		chunks, rows = append(chunks, arrays), append(rows, data)
	}
	return chunks, rows
}

// batchOf returns some rows of a chunk, in a form that depends on its number, and their values.
func batchOf(number int, chunk []*column.Array, rows [][]column.Value) (*vector.Batch, [][]column.Value) {
	b := &vector.Batch{}
	b.SetWindow(chunk, 100, chunkRows-100)
	rows = rows[100:]
	if number%3 > 0 { // a filter keeps some rows
		var sel []int32
		var kept [][]column.Value
		for k := range rows {
			if k%3 != number%2 {
				sel, kept = append(sel, int32(k)), append(kept, rows[k])
			}
		}
		b.Select(sel)
		rows = kept
	}
	if number%3 == 2 { // computed values
		b = b.Detach()
	}
	return b, rows
}

func number(lo, n int64) func(*rand.Rand) column.Value {
	return func(r *rand.Rand) column.Value { return column.IntValue(lo + r.Int63n(n)) }
}

func text(n int) func(*rand.Rand) column.Value {
	return func(r *rand.Rand) column.Value { return column.StringValue(fmt.Sprint("text ", r.Intn(n))) }
}

func oneOf(v ...column.Value) func(*rand.Rand) column.Value {
	return func(r *rand.Rand) column.Value { return v[r.Intn(len(v))] }
}

func orNull(f func(*rand.Rand) column.Value) func(*rand.Rand) column.Value {
	return func(r *rand.Rand) column.Value {
		v := f(r)
		if r.Intn(10) == 0 {
			return column.Null(v.Type)
		}
		return v
	}
}

// TestSurvey encodes two sides in the layouts of the first. Two rows must have the same code if,
// and only if, their keys are equal.
func TestSurvey(t *testing.T) {
	type generators = []func(*rand.Rand) column.Value
	floats := oneOf(column.FloatValue(0), column.FloatValue(math.Copysign(0, -1)), column.FloatValue(1.5), column.FloatValue(-7))
	ends := oneOf(column.IntValue(math.MinInt64), column.IntValue(-1), column.IntValue(0), column.IntValue(math.MaxInt64))
	shared := column.NewDictBuilder(1 << 20)
	dict := func() *column.DictBuilder { return column.NewDictBuilder(1 << 20) }
	for _, c := range []struct {
		name         string
		build, probe generators
		dicts        [2][]*column.DictBuilder // of build and probe; nil for none
	}{
		{name: "int", build: generators{number(1000, 50)}, probe: generators{number(900, 1e5)}},
		{name: "int with NULL", build: generators{orNull(number(-20, 50))}, probe: generators{orNull(number(-100, 300))}},
		{name: "whole range", build: generators{orNull(ends)}, probe: generators{orNull(ends)}},
		{name: "NULL on one side", build: generators{number(0, 9)}, probe: generators{orNull(number(0, 9))}},
		{name: "only NULL", build: generators{oneOf(column.Null(column.Int))}, probe: generators{orNull(number(0, 2))}},
		{name: "bool and float", build: generators{orNull(oneOf(column.BoolValue(true))), orNull(floats)},
			probe: generators{orNull(oneOf(column.BoolValue(true), column.BoolValue(false))), orNull(floats)}},
		{name: "one dictionary", build: generators{orNull(text(30))}, probe: generators{orNull(text(60))},
			dicts: [2][]*column.DictBuilder{{shared}, {shared}}},
		{name: "without NULL", build: generators{text(30), oneOf(column.BoolValue(true), column.BoolValue(false))},
			probe: generators{text(300), oneOf(column.BoolValue(true), column.BoolValue(false))},
			dicts: [2][]*column.DictBuilder{{shared, nil}, {shared, nil}}},
		{name: "two dictionaries", build: generators{orNull(text(30)), number(0, 3)}, probe: generators{orNull(text(60)), number(0, 5)},
			dicts: [2][]*column.DictBuilder{{dict(), nil}, {dict(), nil}}},
		{name: "dictionary and plain", build: generators{orNull(text(30))}, probe: generators{orNull(text(60))},
			dicts: [2][]*column.DictBuilder{{dict()}, {nil}}},
		{name: "plain and dictionary", build: generators{orNull(text(30))}, probe: generators{orNull(text(60))},
			dicts: [2][]*column.DictBuilder{{nil}, {dict()}}},
		{name: "dictionary that grows", build: generators{orNull(text(3000))}, probe: generators{orNull(text(5000))},
			dicts: [2][]*column.DictBuilder{{shared}, {shared}}},
		{name: "dictionary that grows until it is full", build: generators{orNull(text(3000))}, probe: generators{orNull(text(5000))},
			dicts: [2][]*column.DictBuilder{{column.NewDictBuilder(1500)}, {column.NewDictBuilder(2500)}}},
		{name: "dictionary that was full", build: generators{orNull(text(50))}, probe: generators{orNull(text(60))},
			dicts: [2][]*column.DictBuilder{{column.NewDictBuilder(20)}, {column.NewDictBuilder(20)}}},
	} {
		for mode := range 4 {
			nullable, growing := mode%2 > 0, mode/2 > 0
			t.Run(fmt.Sprintf("%s, nullable %v, growing %v", c.name, nullable, growing), func(t *testing.T) {
				sides := [2]side{{c.dicts[0], c.build}, {c.dicts[1], c.probe}}
				for i := range sides {
					if sides[i].dicts == nil {
						sides[i].dicts = make([]*column.DictBuilder, len(c.build))
					}
				}
				testSurvey(t, sides, nullable, growing)
			})
		}
	}
}

func testSurvey(t *testing.T, sides [2]side, nullable, growing bool) {
	r := rand.New(rand.NewSource(1))
	var batches [2][]*vector.Batch // of build and probe
	var rows [2][][][]column.Value
	var chunks [2][][]*column.Array
	for i, s := range sides {
		chunks[i], rows[i] = s.chunks(r, 6, growing)
	}
	dicts := map[*column.DictBuilder]*column.Dict{nil: nil}
	for i, s := range sides {
		for n, chunk := range chunks[i] {
			for k, d := range s.dicts {
				if dicts[d] == nil && d != nil {
					dicts[d] = d.Dict()
				}
				if chunk[k].Layout != column.Plain && !growing {
					chunk[k].Dict = dicts[d]
				}
			}
			var b *vector.Batch
			b, rows[i][n] = batchOf(n, chunk, rows[i][n])
			batches[i] = append(batches[i], b)
		}
	}
	build, buildRows, probe, probeRows := batches[0], rows[0], batches[1], rows[1]
	var types []column.Type
	var nulls []bool
	for _, a := range chunks[0][0] {
		types, nulls = append(types, a.Type), append(nulls, nullable)
	}
	encoders := make([]*Encoder, 3) // two for build, one for probe
	for k := range encoders {
		memory := NewAccount(nil, "a test", &atomic.Int64{})
		encoders[k] = &Encoder{Memory: &memory}
		for i, typ := range types {
			encoders[k].Operands = append(encoders[k].Operands, ColumnOperand(typ, i))
		}
	}

	s := NewSurvey(types, nulls)
	var g errgroup.Group
	for w := range 2 {
		g.Go(func() error {
			for i := w; i < len(build); i += 2 {
				if err := s.Add(encoders[w], build[i]); err != nil {
					return err
				}
			}
			return nil
		})
	}
	if err := g.Wait(); err != nil {
		t.Fatal(err)
	}
	comps := s.Components()
	layouts := []*Layout{PackedLayout(comps)}
	if n, guessed := Slots(comps); guessed {
		t.Error("the ranges are guessed")
	} else if 0 < n && n < 1<<20 {
		layouts = append(layouts, DenseLayout(comps))
	}
	for _, l := range layouts {
		codes, keys := map[string]string{}, map[string]bool{}
		for i, b := range build {
			for k, code := range encode(t, encoders[0], l, b) {
				key := keyOf(buildRows[i][k], nullable)
				if old, ok := codes[code]; (key == "") != (code == "") || ok && old != key {
					t.Fatalf("%q has the code %q of %q", key, code, old)
				}
				if key != "" {
					codes[code], keys[key] = key, true
				}
			}
		}
		if len(codes) != len(keys) {
			t.Errorf("%d keys have %d codes", len(keys), len(codes))
		}
		before := numbered(comps)
		for i, b := range probe {
			for k, code := range encode(t, encoders[2], l, b) {
				key := keyOf(probeRows[i][k], nullable)
				if found := codes[code]; found != "" && found != key || found == "" && keys[key] {
					t.Fatalf("%q has the code %q of %q", key, code, found)
				}
			}
		}
		if now := numbered(comps); now != before {
			t.Errorf("probing has added %d strings", now-before)
		}
	}
}

// encode returns the code of each row, or "" if it has none.
func encode(t *testing.T, e *Encoder, l *Layout, b *vector.Batch) []string {
	if err := e.Encode(l, b); err != nil {
		t.Fatal(err)
	}
	codes := make([]string, b.Len())
	for r := range codes {
		misfit := e.OutOfRange != nil && e.OutOfRange[r]
		if l.Dense {
			if int(e.Off[r]) > l.Slots || (int(e.Off[r]) == l.Slots) != misfit {
				t.Fatalf("row %d has the index %d of %d", r, e.Off[r], l.Slots)
			}
		}
		switch {
		case misfit:
		case l.Dense:
			codes[r] = fmt.Sprint(e.Off[r])
		default:
			for _, w := range e.Keys[:l.Words] {
				codes[r] += fmt.Sprint(w[r], " ")
			}
		}
	}
	return codes
}

// keyOf returns the same text for equal keys, or "" if NULL makes the key equal to none.
func keyOf(row []column.Value, nullable bool) (s string) {
	for _, v := range row {
		if !v.Valid && !nullable {
			return ""
		}
		if v.Float == 0 {
			v.Float = 0 // -0.0 equals 0.0
		}
		s += fmt.Sprintf("%+v;", v)
	}
	return s
}

// numbered returns the number of strings that were numbered.
func numbered(comps []Component) (n int) {
	for _, c := range comps {
		if c.ids != nil {
			for _, slot := range c.ids.slots {
				if uint32(slot) > c.ids.codes {
					n++
				}
			}
		}
	}
	return n
}
