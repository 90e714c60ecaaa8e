package engine

import (
	"fmt"
	"math"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/goapi/frame"
	"github.com/eau2db/eau2/engine/internal/vector"
)

// Native are the Go types of a column's values: bool for BOOL, int64 for INT, float64 for FLOAT,
// string for STRING.
type Native interface {
	bool | int64 | float64 | string
}

func nativeType[T Native]() column.Type {
	var zero T
	switch any(zero).(type) {
	case bool:
		return column.Bool
	case int64:
		return column.Int
	case float64:
		return column.Float
	}
	return column.String
}

// nativeSlice returns the values of v, which has T's type.
func nativeSlice[T Native](v *vector.Vec) []T {
	var s any
	switch v.Type {
	case column.Bool:
		s = v.Bool
	case column.Int:
		s = v.Int
	case column.Float:
		s = v.Float
	default:
		s = v.Strings()
	}
	return s.([]T)
}

// Func1 applies a Go function to every value of x: Func1(strings.ToUpper, Col("name")). A NULL
// stays NULL, without a call. Several goroutines call f, which must be deterministic: it may be
// called once for equal values. A panic in f ends the statement with an error. In a cluster the
// rows are sent to the coordinator; RegisterFunc lets a function run where the rows are.
func Func1[A, R Native](f func(A) R, x Expr) Expr { return unnamedCall(unaryFunc("", f), x) }

// Func2 is Func1 for a function of two arguments.
func Func2[A, B, R Native](f func(A, B) R, x, y Expr) Expr {
	return unnamedCall(binaryFunc("", f), x, y)
}

// RegisterFunc1 registers f under name, for SQL, for Call, and through the function it returns:
//
//	var initial = engine.RegisterFunc1("INITIAL", func(s string) string { return s[:1] })
//
//	users.With(initial(engine.Col("name")).As("i")) // or SELECT INITIAL(name) i FROM users
//
// It works as Func1 does, but in a cluster it runs on the nodes that have the rows. They must run
// the same program, or the statement fails. Call RegisterFunc1 when the program starts. It panics
// if the name is taken or is not an identifier.
//
// Deprecated: Use [RegisterFunc], which also takes other types, NULLs and errors.
func RegisterFunc1[A, R Native](name string, f func(A) R) func(x Expr) Expr {
	fn := mustRegister(unaryFunc(name, f))
	return func(x Expr) Expr { return Call(fn.Name, x) }
}

// RegisterFunc2 is RegisterFunc1 for a function of two arguments.
//
// Deprecated: Use [RegisterFunc], with a struct of the arguments.
func RegisterFunc2[A, B, R Native](name string, f func(A, B) R) func(x, y Expr) Expr {
	fn := mustRegister(binaryFunc(name, f))
	return func(x, y Expr) Expr { return Call(fn.Name, x, y) }
}

// unaryFunc returns f as a function of SQL. name is "" if it is not registered.
func unaryFunc[A, R Native](name string, f func(A) R) *function.Func {
	return nativeFunc[A, R](name, func(args []*vector.Vec, out *vector.Vec) error {
		a, r := nativeSlice[A](args[0].Owned()), nativeSlice[R](out)
		return function.InBatches(len(a), out.Stop, func(lo, hi int) error {
			for i := lo; i < hi; i++ {
				if !out.IsNull(i) {
					r[i] = f(a[i])
				}
			}
			return nil
		})
	})
}

// binaryFunc is unaryFunc for two arguments.
func binaryFunc[A, B, R Native](name string, f func(A, B) R) *function.Func {
	type pair struct {
		X A
		Y B
	}
	return nativeFunc[pair, R](name, func(args []*vector.Vec, out *vector.Vec) error {
		a, b, r := nativeSlice[A](args[0].Owned()), nativeSlice[B](args[1].Owned()), nativeSlice[R](out)
		return function.InBatches(len(a), out.Stop, func(lo, hi int) error {
			for i := lo; i < hi; i++ {
				if !out.IsNull(i) {
					r[i] = f(a[i], b[i])
				}
			}
			return nil
		})
	})
}

// nativeFunc returns a function whose arguments the binder converts to the types of A. Vectors hold
// these as they are, so run needs none of the copies of a scalarKernel.
func nativeFunc[A any, R Native](name string, run function.Kernel) *function.Func {
	f := newScalarFunc[A, R](name)
	o := function.Overload{Result: f.result.Storage}
	for _, t := range f.params.types {
		o.Args = append(o.Args, t.Storage)
	}
	o.Eval = func(args []*vector.Vec, out *vector.Vec) (err error) {
		defer function.Recover(&err, f.title, vector.Place{})
		if err := run(args, out); err != nil {
			return err
		}
		return checkReturned(f.title, out)
	}
	return f.withOverload(o)
}

// checkReturned returns an error if the user's code has made a value that no table can hold.
func checkReturned(in string, made *vector.Vec) error {
	switch made.Type {
	case column.Float:
		for i, f := range made.Float {
			if (math.IsNaN(f) || math.IsInf(f, 0)) && !made.IsNull(i) {
				return fmt.Errorf("%s returned %v, which is no FLOAT value", in, f)
			}
		}
	case column.String:
		for i, s := range made.Str {
			if err := column.CheckString(len(s)); err != nil && !made.IsNull(i) {
				return fmt.Errorf("%s returned %w", in, err)
			}
		}
	}
	return nil
}

// unnamedCall is a call of a function that is not registered.
func unnamedCall(f *function.Func, args ...Expr) Expr {
	f.Name, f.Class, f.Usage = function.Unnamed, function.Closure, function.Unnamed
	return Expr{frame.GoCall(f, unwrap(args)...)}
}
