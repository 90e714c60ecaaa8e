package engine

import (
	"context"
	"errors"
	"fmt"

	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/goapi/gocodec"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/statement"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/system/schedule"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// Fold folds rows with Go functions. Each worker begins with Start and adds its rows with Step,
// a few thousand at a time and in no particular order. Merge combines the results of two workers,
// which may be in two processes. Start returns the identity, such as 0 for a sum. Step and Merge
// may change and return their first argument, and Merge may retain the second. Several goroutines
// call all three, each with a T of its own. An error or a panic in one of them ends the fold.
type Fold[T any] struct {
	Start func() T
	Step  func(T, Batch) (T, error)
	Merge func(a, b T) (T, error)

	// Encode and Decode serialize a T for another node. Where they are nil, a T arrives as it was,
	// also in unexported fields, but without functions, channels and locks. A type with
	// MarshalBinary and UnmarshalBinary, or GobEncode and GobDecode, is serialized by these.
	Encode func(T) ([]byte, error)
	Decode func([]byte) (T, error)
}

// RegisteredFold is a Fold that is registered under a name, for arguments of type A; see
// RegisterFold.
type RegisteredFold[A, T any] struct{ *namedFolding[A, T] }

type namedFolding[A, T any] struct {
	name string
	make func(arg A) (Fold[T], error)
}

// namedFold is a RegisteredFold for callers that know only its name.
type namedFold interface {
	// serve folds the rows of a plan for a serialized argument, and returns the serialized result.
	serve(ctx context.Context, arg []byte, kinds sqltype.Kinds, n plan.Node, o exec.Options) ([]byte, error)
}

var folds function.Registry[namedFold]

// RegisterFold registers, under a name, the function that makes the Fold for an argument. The
// argument is serialized for the nodes like a result without Encode.
// Call RegisterFold when the program starts. It panics if the name is taken.
//
//	var lengths = engine.RegisterFold("lengths", func(column int) (engine.Fold[int], error) {
//		return engine.Fold[int]{
//			Start: func() int { return 0 },
//			Step: func(sum int, b engine.Batch) (int, error) {
//				for _, s := range b.Strings(column) {
//					sum += len(s)
//				}
//				return sum, nil
//			},
//			Merge: func(a, b int) (int, error) { return a + b, nil },
//		}, nil
//	})
//
//	n, err := lengths.Run(ctx, engine.FromTable(eng, "lines"), 0)
func RegisterFold[A, T any](name string, make func(arg A) (Fold[T], error)) RegisteredFold[A, T] {
	f := &namedFolding[A, T]{name: name, make: make}
	if !folds.Add(name, f) {
		panic(fmt.Sprintf("engine: a fold called %q is registered already", name))
	}
	return RegisteredFold[A, T]{f}
}

// Run folds the rows of d. In a cluster the fold runs where the rows are, with those steps of d
// that only filter rows and compute columns by SQL functions and registered ones: each node folds
// its chunks on all its cores and sends its result. When a node is lost, others that have replicas
// of its chunks fold them again, and the result stays the same. A pipeline that does more (sorts,
// groups, limits, joins, or calls functions that are not registered) sends its rows to the
// coordinator, which folds them itself.
//
// All nodes must run the same program. A node with another program, or without the fold, gives an
// error that names it. After a panic the error names the node, the table's chunk and the first of
// the rows that Step was called for.
func (f RegisteredFold[A, T]) Run(ctx context.Context, d *DataFrame, arg A) (T, error) {
	total, err := f.run(ctx, d, func(plan.Node) (A, error) { return arg, nil })
	if err != nil {
		var zero T
		return zero, err
	}
	return total, nil
}

// run is Run with an argument that depends on the optimized plan.
func (f *namedFolding[A, T]) run(
	ctx context.Context, d *DataFrame, argFor func(plan.Node) (A, error),
) (total T, err error) {
	if f == nil {
		return total, asError(errors.New("an empty Folding: RegisterFold makes one"))
	}
	err = d.fold(ctx, func(ctx context.Context, core *statement.Core, n plan.Node, kinds sqltype.Kinds) error {
		arg, err := argFor(n)
		if err != nil {
			return err
		}
		fold, err := f.of(arg, kinds)
		if err != nil {
			return err
		}
		if f.runsAtData(core, n) {
			total, err = f.runAtData(ctx, core, n, fold, arg)
		} else {
			total, err = fold.rows(ctx, n, core.Runner.Options(ctx))
		}
		return err
	})
	return total, err
}

// of makes the Fold for an argument.
func (f *namedFolding[A, T]) of(arg A, kinds sqltype.Kinds) (_ *foldRunner[T], err error) {
	defer function.Recover(&err, "fold "+f.name, vector.Place{})
	fold, err := f.make(arg)
	if err != nil {
		return nil, fmt.Errorf("fold %s: %w", f.name, err)
	}
	if fold.Encode == nil || fold.Decode == nil {
		fold.Encode, fold.Decode = encodeValue[T], decodeValue[T]
		err = gocodec.Check[T]()
	}
	if err == nil {
		err = gocodec.Check[A]()
	}
	if err != nil {
		return nil, fmt.Errorf("fold %s: %w", f.name, err)
	}
	return &foldRunner[T]{fold, "fold " + f.name, kinds}, nil
}

// foldRunner runs a Fold, whose panics are errors.
type foldRunner[T any] struct {
	Fold[T]
	in    string        // names the user's function in errors
	kinds sqltype.Kinds // the kinds of the input columns
}

// rows folds the rows of a plan.
func (f *foldRunner[T]) rows(ctx context.Context, n plan.Node, o exec.Options) (total T, err error) {
	type worker struct {
		state T
		begun bool
	}
	workers := make([]worker, o.ThreadCount())
	fields := n.Fields()
	schedule.JobOf(ctx).MayWait()
	err = exec.Each(ctx, n, o, func(w int, b *vector.Batch) error {
		return callBatch(f.in, sqltype.Schema{Columns: fields, Kinds: f.kinds}, b, func(c Batch) (err error) {
			s := &workers[w]
			if !s.begun {
				s.state, s.begun = f.Start(), true
			}
			if s.state, err = f.Step(s.state, c); err != nil {
				return fmt.Errorf("%s: %w", f.in, err)
			}
			return nil
		})
	})
	if err != nil {
		return total, err
	}
	var states []T
	for _, w := range workers {
		if w.begun {
			states = append(states, w.state)
		}
	}
	return f.join(states)
}

// join merges results, in their order.
func (f *foldRunner[T]) join(states []T) (total T, err error) {
	defer function.Recover(&err, f.in, vector.Place{})
	if len(states) == 0 {
		return f.Start(), nil
	}
	total = states[0]
	for _, s := range states[1:] {
		if total, err = f.Merge(total, s); err != nil {
			return total, fmt.Errorf("%s: %w", f.in, err)
		}
	}
	return total, nil
}
