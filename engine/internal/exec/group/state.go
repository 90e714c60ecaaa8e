package group

import (
	"fmt"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
)

// A batch of state carries the state of groups from a Partial to the Aggregation that merges it.
// Its first column is an INT with the phase of the row: 0 for a group, i for a tuple of phase i.
// Then come the keys, and the columns of the accumulators. The phases share these columns: a phase
// takes the next free column of the type that it needs. Columns that a row does not need are 0 or
// empty.
//
// A group may have several rows, in any batches, because rows are merged. State that is 0 changes
// nothing.

// stateForm says which columns of a batch have the state of the groups of a program.
type stateForm struct {
	fields       []column.Field // the schema of the batches
	number       int            // number of the phase
	keys         []int          // column of each key
	grouped      int            // the first grouped keys are the keys of the whole aggregate
	accumulators []stateCodec
	cols         [][]int     // columns of each accumulator
	long         []longState // accumulators whose state may need several rows
	reader       phase       // adds batches of state to records
}

// stateCodec serializes the state of an accumulator. Several goroutines may call its methods at the
// same time.
type stateCodec interface {
	types() []column.Type
	// write sets out, which has a vector for each type, to the state of records. The state of the
	// record for row i starts at state[off[i]].
	write(r *reader, state []uint64, off []uint32, out []*vector.Vec) error
	// read adds row i of cols to the record whose state starts at state[off[i]].
	read(w *Worker, cols []*vector.Vec, state []uint64, off []uint32) error
}

// longState is a stateCodec that cuts long state into pieces. write returns piece r.nth[i] of a
// record.
type longState interface {
	stateCodec
	// size returns the number of pieces, at least 1, and roughly the number of words of a piece.
	size(state []uint64) (pieces, words int)
}

// PartialOf returns the partial aggregation of n, the operator whose rows are the state that an
// Aggregation of n merges.
func PartialOf(n *plan.Aggregate) (*plan.Partial, error) {
	fields, err := StateFields(n)
	return &plan.Partial{Aggregate: n, Schema: fields}, err
}

// StateFields returns the columns of the state of the groups of n. Their names say how n is
// computed. If the names on two nodes differ, these nodes have different statistics.
func StateFields(n *plan.Aggregate) ([]column.Field, error) {
	a, err := New(n, 1, nil)
	if err != nil {
		return nil, err
	}
	defer a.Release()
	return a.state().fields, nil
}

// state returns the form of the groups of a. It also makes the forms of the children.
func (a *Aggregation) state() *stateForm {
	a.formOnce.Do(a.makeForms)
	return a.form
}

func (a *Aggregation) makeForms() {
	fields := []column.Field{{Name: "phase", Type: column.Int}}
	for i, k := range a.keys {
		fields = append(fields, column.Field{Name: fmt.Sprintf("key %d", i), Type: a.exprs[k].Type()})
	}
	forms := make([]*stateForm, len(a.phases))
	for i := range forms {
		of := a
		if i > 0 {
			of = a.phases[i].child
			of.formOnce.Do(func() {})
		}
		used := map[int]bool{}
		take := func(what string, t column.Type) int {
			c := 1 + len(a.keys)
			for c < len(fields) && (used[c] || fields[c].Type != t) {
				c++
			}
			if c == len(fields) {
				fields = append(fields, column.Field{Name: what, Type: t})
			} else {
				fields[c].Name += ", " + what
			}
			used[c] = true
			return c
		}
		forms[i] = of.newForm(i, len(a.keys), take)
		of.form = forms[i]
	}
	for _, f := range forms {
		f.fields = fields
	}
}

// newForm returns the form of the groups of a. It calls take to get a column for each key and each
// part of the state.
func (a *Aggregation) newForm(number, grouped int, take func(what string, t column.Type) int) *stateForm {
	f := &stateForm{number: number, grouped: grouped}
	for i, k := range a.keys {
		if i < grouped {
			f.keys = append(f.keys, 1+i)
		} else {
			f.keys = append(f.keys, take(fmt.Sprintf("%d key %d", number, i), a.exprs[k].Type()))
		}
	}
	for _, x := range a.phases[0].accumulators {
		s := a.stateOf(x)
		if _, ok := x.(portable); ok {
			x = (*custom)(nil) // all have one name, by which older nodes know them
		}
		var cols []int
		for k, t := range s.types() {
			cols = append(cols, take(fmt.Sprintf("%d %T %d", number, x, k), t))
		}
		f.accumulators, f.cols = append(f.accumulators, s), append(f.cols, cols)
		f.reader.accumulators = append(f.reader.accumulators, &stateReader{stateCodec: s, cols: cols})
		if l, ok := s.(longState); ok {
			f.long = append(f.long, l)
		}
	}
	return f
}

// stateOf returns the stateCodec of x.
func (a *Aggregation) stateOf(x accumulator) stateCodec {
	switch x := x.(type) {
	case *countRows:
		if !a.useRows {
			return presence{x}
		}
	case *extremeString:
		return stringState{x}
	case *extremeNested:
		return stringState{&x.extremeString}
	case *anyValue:
		return anyState{of: x, text: a.isText(x.args[0])}
	case *first:
		return firstState{of: x, text: x.operand >= 0 && a.isText(x.operand)}
	case *list:
		return a.listState(x, &x.slot, x.args[0])
	case *concat:
		operands := []int{-1, x.value}
		for _, o := range x.order {
			operands = append(operands, -1, o)
		}
		return a.listState(x, &x.slot, operands...)
	case *sketch:
		return sketchState{x}
	case *custom:
		return portableState{x, x.agg.Name}
	case *best:
		return portableState{x, x.agg.Name}
	case *product:
		return portableState{x, aggregate.Product.Name}
	}
	return wordState{x}
}

func (a *Aggregation) isText(operand int) bool { return a.exprs[operand].Type() == column.String }

// stateReader is the accumulator that adds batches of state.
type stateReader struct {
	stateCodec
	cols []int
}

func (*stateReader) words() int                              { return 0 }
func (*stateReader) place(int)                               {}
func (*stateReader) start() int                              { return 0 }
func (*stateReader) merge(_ *Aggregation, dst, src []uint64) {}

func (s *stateReader) update(w *Worker, state []uint64, off []uint32) error {
	cols := make([]*vector.Vec, len(s.cols))
	for i, c := range s.cols {
		cols[i] = w.batch.Col(c)
	}
	return s.read(w, cols, state, off)
}
