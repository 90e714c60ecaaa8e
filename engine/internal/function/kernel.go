package function

import (
	"errors"
	"slices"
	"strings"
	"unsafe"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/sqlstate"
)

// errNull is the error of a row whose result is NULL because the function cannot take its value.
// The statement warns of that.
var errNull = errors.New("NULL")

// errAbsent is the error of a row for which NULL is the answer, as for a pattern without a match.
var errAbsent = errors.New("absent")

// value is one of the Go types of the four SQL types.
type value interface {
	bool | int64 | float64 | string
}

// typeOf returns the SQL type for T.
func typeOf[T value]() column.Type {
	switch any((*T)(nil)).(type) {
	case *bool:
		return column.Bool
	case *int64:
		return column.Int
	case *float64:
		return column.Float
	}
	return column.String
}

// of returns the values of a vector whose type is that of T.
func of[T value](v *vector.Vec) []T {
	var p any
	switch any((*T)(nil)).(type) {
	case *bool:
		p = &v.Bool
	case *int64:
		p = &v.Int
	case *float64:
		p = &v.Float
	default:
		v.Strings()
		p = &v.Str
	}
	return *p.(*[]T)
}

// fn1, fn2 and fn3 return overloads of functions that have a result for all arguments, and so
// are safe.
func fn1[A, R value](f func(A) R) Overload {
	return Overload{Args: []column.Type{typeOf[A]()}, Result: typeOf[R](), Eval: func(args []*vector.Vec, out *vector.Vec) error {
		r := of[R](out)
		a := of[A](args[0])[:len(r)]
		for i := range r {
			r[i] = f(a[i])
		}
		return nil
	}}.safe()
}

func fn2[A, B, R value](f func(A, B) R) Overload {
	return Overload{Args: []column.Type{typeOf[A](), typeOf[B]()}, Result: typeOf[R](), Eval: func(args []*vector.Vec, out *vector.Vec) error {
		r := of[R](out)
		a, b := of[A](args[0])[:len(r)], of[B](args[1])[:len(r)]
		for i := range r {
			r[i] = f(a[i], b[i])
		}
		return nil
	}}.safe()
}

func fn3[A, B, C, R value](f func(A, B, C) R) Overload {
	return Overload{Args: []column.Type{typeOf[A](), typeOf[B](), typeOf[C]()}, Result: typeOf[R](), Eval: func(args []*vector.Vec, out *vector.Vec) error {
		r := of[R](out)
		a, b, c := of[A](args[0])[:len(r)], of[B](args[1])[:len(r)], of[C](args[2])[:len(r)]
		for i := range r {
			r[i] = f(a[i], b[i], c[i])
		}
		return nil
	}}.safe()
}

// try1, try2 and try3 return overloads of functions that may fail, or return errNull for the result
// NULL. The functions are not called for rows that are NULL.
func try1[A, R value](f func(A) (R, error)) Overload {
	return Overload{Args: []column.Type{typeOf[A]()}, Result: typeOf[R](), Eval: func(args []*vector.Vec, out *vector.Vec) error {
		r, a := of[R](out), of[A](args[0])
		return eachRow(out, func(i int) (err error) { r[i], err = f(a[i]); return })
	}}
}

func try2[A, B, R value](f func(A, B) (R, error)) Overload {
	return Overload{Args: []column.Type{typeOf[A](), typeOf[B]()}, Result: typeOf[R](), Eval: func(args []*vector.Vec, out *vector.Vec) error {
		r, a, b := of[R](out), of[A](args[0]), of[B](args[1])
		return eachRow(out, func(i int) (err error) { r[i], err = f(a[i], b[i]); return })
	}}
}

func try3[A, B, C, R value](f func(A, B, C) (R, error)) Overload {
	return Overload{Args: []column.Type{typeOf[A](), typeOf[B](), typeOf[C]()}, Result: typeOf[R](), Eval: func(args []*vector.Vec, out *vector.Vec) error {
		r, a, b, c := of[R](out), of[A](args[0]), of[B](args[1]), of[C](args[2])
		return eachRow(out, func(i int) (err error) { r[i], err = f(a[i], b[i], c[i]); return })
	}}
}

// text1, text2 and text3 are like try1, try2 and try3, for functions that append their result to
// dst.
func text1[A value](f func(dst []byte, a A) ([]byte, error)) Overload {
	return Overload{Args: []column.Type{typeOf[A]()}, Result: column.String, Eval: func(args []*vector.Vec, out *vector.Vec) error {
		a := of[A](args[0])
		return eachString(out, func(dst []byte, i int) ([]byte, error) { return f(dst, a[i]) })
	}}
}

func text2[A, B value](f func(dst []byte, a A, b B) ([]byte, error)) Overload {
	return Overload{Args: []column.Type{typeOf[A](), typeOf[B]()}, Result: column.String, Eval: func(args []*vector.Vec, out *vector.Vec) error {
		a, b := of[A](args[0]), of[B](args[1])
		return eachString(out, func(dst []byte, i int) ([]byte, error) { return f(dst, a[i], b[i]) })
	}}
}

func text3[A, B, C value](f func(dst []byte, a A, b B, c C) ([]byte, error)) Overload {
	return Overload{Args: []column.Type{typeOf[A](), typeOf[B](), typeOf[C]()}, Result: column.String, Eval: func(args []*vector.Vec, out *vector.Vec) error {
		a, b, c := of[A](args[0]), of[B](args[1]), of[C](args[2])
		return eachString(out, func(dst []byte, i int) ([]byte, error) { return f(dst, a[i], b[i], c[i]) })
	}}
}

// stopRows is the number of rows after which a slow function checks whether it should stop.
const stopRows = 8

// eachRow calls f for the rows that are not NULL. If f returns errNull or errAbsent, the row
// becomes NULL. If out is Tolerant, so does a number or a BOOL whose arguments f refuses.
func eachRow(out *vector.Vec, f func(i int) error) error {
	for i := range out.Len() {
		if i%stopRows == 0 && out.Stop != nil {
			if err := out.Stop(); err != nil {
				return err
			}
		}
		if out.IsNull(i) {
			continue
		}
		switch err := f(i); err {
		case nil:
		case errNull:
			out.Lose(i)
		case errAbsent:
			out.SetNull(i)
		default:
			if !out.Tolerant || out.Type == column.String || !strings.HasPrefix(sqlstate.Of(err), sqlstate.DataException[:2]) {
				return err
			}
			out.SetNull(i)
		}
	}
	return nil
}

// eachString calls f for the rows that are not NULL, and stores the string that f appends.
func eachString(out *vector.Vec, f func(dst []byte, i int) ([]byte, error)) error {
	const takenAtOnce = 1 << 12
	out.Own()
	made := 0 // bytes that have no room yet
	for i := range out.Str {
		if i%stopRows == 0 && out.Stop != nil {
			if err := out.Stop(); err != nil {
				return err
			}
		}
		if out.IsNull(i) {
			continue
		}
		b, err := f(out.Tail(), i)
		if err != nil {
			if err != errNull {
				return err
			}
			out.Str[i] = ""
			out.Lose(i)
			continue
		}
		made += len(b)
		if made >= takenAtOnce {
			if len(b) > vector.MaxString {
				return vector.ErrTooLong
			}
			if err := out.Take(made); err != nil {
				return err
			}
			made = 0
		}
		out.SetTail(i, b)
	}
	return out.Take(made)
}

var twoStrings = []column.Type{column.String, column.String}

func overloads(os ...Overload) []Overload { return os }

// loop1 and loop2 are fn1 and fn2 for operations that take less time than a call. f computes a
// whole vector. Its slices have one length.
func loop1[A, R value](f func(r []R, a []A)) Overload {
	return Overload{Args: []column.Type{typeOf[A]()}, Result: typeOf[R](), Eval: func(args []*vector.Vec, out *vector.Vec) error {
		r := of[R](out)
		f(r, of[A](args[0])[:len(r)])
		return nil
	}}.safe()
}

func loop2[A, B, R value](f func(r []R, a []A, b []B)) Overload {
	return Overload{Args: []column.Type{typeOf[A](), typeOf[B]()}, Result: typeOf[R](), Eval: func(args []*vector.Vec, out *vector.Vec) error {
		r := of[R](out)
		f(r, of[A](args[0])[:len(r)], of[B](args[1])[:len(r)])
		return nil
	}}.safe()
}

// withFastPath returns o, which first tries to compute a vector with fast. That gets at least one
// row, sees those that are NULL, too, and returns false if some row needs the kernel of o.
func withFastPath(o Overload, fast func(args []*vector.Vec, out *vector.Vec) bool) Overload {
	byRow := o.Eval
	o.Eval = func(args []*vector.Vec, out *vector.Vec) error {
		if out.Len() == 0 || fast(args, out) {
			return nil
		}
		return byRow(args, out)
	}
	return o
}

// bytesOf returns the memory of s, which must not be changed.
func bytesOf(s string) []byte { return unsafe.Slice(unsafe.StringData(s), len(s)) }

// stringOf returns b as a string, which is valid until b changes.
func stringOf(b []byte) string { return unsafe.String(unsafe.SliceData(b), len(b)) }

// extend returns dst with n more bytes, and those, which the caller must set.
func extend(dst []byte, n int) (all, added []byte) {
	all = slices.Grow(dst, n)[:len(dst)+n]
	return all, all[len(dst):]
}
