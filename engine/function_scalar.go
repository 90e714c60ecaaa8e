package engine

import (
	"fmt"
	"reflect"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/goapi/govalue"
	"github.com/eau2db/eau2/engine/internal/sql"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// RegisterFunc registers f as a scalar function for SQL, and returns it for DataFrames. If A is a
// struct, its exported fields are the arguments, in their order; otherwise A is the only one. They
// are converted as Scan converts, and the result as an Appender does.
//
// A pointer, slice, map or sql.Null takes a NULL, and returns one. For a NULL in any other argument
// f is not called, and the result is NULL. An error or a panic in f ends the statement.
//
// A constant argument is converted once for each goroutine. Each call gets a copy of it, unless its
// field has the tag db:",readonly".
//
// Several goroutines call f, which must be deterministic: it may be called once for equal
// arguments. In a cluster it runs on the nodes that have the rows, which must run the same program.
// Call RegisterFunc when the program starts. It panics if the name is taken or is not an
// identifier, or if SQL has no type for A or R.
func RegisterFunc[A, R any](name string, f func(A) (R, error)) func(...Expr) Expr {
	fn := mustRegister(newScalarFunc[A, R](name).ofAnyTypes(f))
	return func(xs ...Expr) Expr { return Call(fn.Name, xs...) }
}

// mustRegister makes a function known to the program.
func mustRegister(fn *function.Func) *function.Func {
	checkRegistration(fn.Name, sql.FreeName(fn.Name))
	checkRegistration(fn.Name, function.Register(fn))
	return fn
}

func checkRegistration(name string, err error) {
	if err != nil {
		panic(fmt.Sprintf("engine: register function %s: %v", name, err))
	}
}

// scalarFunc has the types of a scalar function in Go.
type scalarFunc[A, R any] struct {
	name   string // may be ""
	title  string // the function's name in errors
	params *params[A]
	result sqltype.Type
}

func newScalarFunc[A, R any](name string) *scalarFunc[A, R] {
	params, err := paramsOf[A]()
	checkRegistration(name, err)
	result, err := govalue.TypeOf(reflect.TypeFor[R]())
	checkRegistration(name, err)
	title := "function " + name
	if name == "" {
		title = "a Go function"
	}
	return &scalarFunc[A, R]{name, title, params, result}
}

// ofAnyTypes returns f with a function.Signature.
func (f *scalarFunc[A, R]) ofAnyTypes(call func(A) (R, error)) *function.Func {
	o := function.Overload{Args: []column.Type{column.String}, Mixed: true, Result: f.result.Storage}
	o.NullSafe = slices.Contains(f.params.takesNull, true)
	o.Prepare = func() function.Kernel {
		k := &scalarKernel[A, R]{scalarFunc: f, call: call}
		return func(args []*vector.Vec, out *vector.Vec) error {
			if k.reader == nil && out.Len() > 0 {
				k.kinds = sqltype.OfBytes([]byte(args[0].Text(0)))
			}
			return k.eval(args[1:], out)
		}
	}
	fn := f.withOverload(o)
	fn.Partial, fn.Signature = true, &function.Signature{Params: f.params.types, Result: f.result}
	return fn
}

func (f *scalarFunc[A, R]) withOverload(o function.Overload) *function.Func {
	return &function.Func{
		Name: f.name, Class: function.User, Usage: f.params.usage(f.name), Overloads: []function.Overload{o},
		Doc: "a function of the program, " + f.result.FullName(),
	}
}

// scalarKernel computes a scalarFunc, for one goroutine.
type scalarKernel[A, R any] struct {
	*scalarFunc[A, R]
	call    func(A) (R, error)
	kinds   sqltype.Kinds      // the kinds of the arguments
	reader  *argumentReader[A] // nil before the first rows
	encoder *govalue.Encoder   // likewise
	results []R
	encoded vector.Vec
	sources []int32 // the row of encoded for each row of the call
}

func (k *scalarKernel[A, R]) eval(args []*vector.Vec, out *vector.Vec) (err error) {
	defer function.Recover(&err, k.title, vector.Place{})
	if out.Len() == 0 {
		return nil
	}
	if k.reader == nil {
		whole, o := govalue.Whole(reflect.TypeFor[R]()), govalue.Options{NilAsNull: true, TimeNumbers: true}
		if k.encoder, err = govalue.NewEncoder(whole, "", k.result, o); err != nil {
			return err
		}
		k.reader = k.params.newReader(args, k.kinds)
		k.reader.constants = new(constants)
	}
	if err := k.callAll(args, out); err != nil {
		return err
	}
	if err := k.writeResults(out); err != nil {
		return fmt.Errorf("the result of %s: %w", k.title, err)
	}
	k.encoder.Report(out.Losses, k.title)
	return nil
}

// callAll sets k.results.
func (k *scalarKernel[A, R]) callAll(args []*vector.Vec, out *vector.Vec) (err error) {
	defer function.Recover(&err, k.title, vector.Place{})
	in, err := k.reader.read(args, out.Len())
	if err == nil {
		k.results = slices.Grow(k.results[:0], len(in))[:len(in)]
		err = function.InBatches(len(in), out.Stop, func(lo, hi int) error {
			if len(k.reader.constants.active) > 0 {
				return k.applyWithConstants(in, lo, hi)
			}
			return k.apply(in[lo:hi], k.results[lo:hi])
		})
	}
	if err != nil {
		return fmt.Errorf("%s: %w", k.title, err)
	}
	return nil
}

// applyWithConstants is apply for the rows from lo to hi, which have mutable constants.
func (k *scalarKernel[A, R]) applyWithConstants(args []A, lo, hi int) (err error) {
	c, rows := k.reader.constants, govalue.SliceOf(args)
	for i := lo; i < hi && err == nil; i++ {
		c.copyTo(rows, i)
		k.results[i], err = k.call(args[i])
		clear(args[i : i+1]) // else the copies of all rows would be in memory at once
	}
	return err
}

func (k *scalarKernel[A, R]) apply(args []A, results []R) (err error) {
	for i := 0; i < len(args) && err == nil; i++ {
		results[i], err = k.call(args[i])
	}
	return err
}

// writeResults sets the rows of out for which the function was called, and makes the others NULL.
func (k *scalarKernel[A, R]) writeResults(out *vector.Vec) error {
	n := out.Len()
	switch len(k.results) {
	case n:
		return k.encode(out)
	case 0:
		out.Fill(column.Null(out.Type), n)
		return nil
	}
	if err := k.encode(&k.encoded); err != nil {
		return err
	}
	k.sources = slices.Grow(k.sources[:0], n)[:n]
	clear(k.sources)
	for i, row := range k.reader.called {
		k.sources[row] = int32(i)
	}
	out.Gather(&k.encoded, k.sources)
	out.AddNulls(k.reader.skipped.Null)
	return nil
}

// encode makes out the results. Times are formatted from their numbers, which is fastest.
func (k *scalarKernel[A, R]) encode(out *vector.Vec) error {
	err := k.encoder.Encode(out, govalue.SliceOf(k.results))
	if err == nil && out.Times != nil {
		texts := vector.NewBatch(out.Len(), []*vector.Vec{out}).Col(0)
		out.Gather(texts, vector.Range(0, texts.Len()))
	}
	return err
}
