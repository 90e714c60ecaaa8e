package engine

import (
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/eau2db/eau2/engine/internal/goapi/govalue"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// params are the parameters of a Go function whose argument is an A.
type params[A any] struct {
	fields    []govalue.Field
	types     []sqltype.Type
	takesNull []bool
}

func paramsOf[A any]() (*params[A], error) {
	t, p := reflect.TypeFor[A](), new(params[A])
	switch {
	case govalue.IsStruct(t):
		p.fields = govalue.Fields(t)
	case t.Kind() != reflect.Struct || t.NumField() > 0:
		p.fields = []govalue.Field{govalue.Whole(t)}
	}
	for i, f := range p.fields {
		sqlType, err := govalue.TypeOf(f.Type)
		if err != nil {
			return nil, fmt.Errorf("argument %d: %w", i+1, err)
		}
		p.types, p.takesNull = append(p.types, sqlType), append(p.takesNull, govalue.TakesNull(f.Type))
	}
	return p, nil
}

// usage returns a call with the types in place of the arguments.
func (p *params[A]) usage(name string) string {
	types := make([]string, len(p.types))
	for i, t := range p.types {
		types[i] = t.FullName()
	}
	return name + "(" + strings.Join(types, ", ") + ")"
}

// argumentReader converts the arguments of calls to Go, for one goroutine.
type argumentReader[A any] struct {
	*params[A]
	decoders []*govalue.Decoder
	values   []A
	skipped  vector.Vec // is NULL in the rows for which the function is not called
	called   []int32    // the other rows, if there are such
	gathered vector.Vec

	constants *constants // nil if each row gets values of its own
}

// newReader returns a reader of arguments that have the types of args, and some kinds.
func (p *params[A]) newReader(args []*vector.Vec, kinds sqltype.Kinds) *argumentReader[A] {
	r := &argumentReader[A]{params: p}
	for i, f := range p.fields {
		r.decoders = append(r.decoders, govalue.NewDecoder(f, "", sqltype.NewType(args[i].Type, kinds.At(i))))
	}
	return r
}

// read returns an A for each of n rows that has no NULL where A takes none. They are valid until
// the next call.
func (r *argumentReader[A]) read(args []*vector.Vec, n int) ([]A, error) {
	r.skipped.Null, r.called = nil, r.called[:0]
	for i, v := range args {
		if !r.takesNull[i] {
			r.skipped.AddNulls(v.Null)
		}
	}
	calls := n
	for row, skipped := range r.skipped.Null {
		if skipped {
			calls--
		} else {
			r.called = append(r.called, int32(row))
		}
	}
	r.values = slices.Grow(r.values[:0], calls)[:calls]
	clear(r.values) // the function may have kept embedded pointers
	if r.constants != nil {
		r.constants.begin(len(args))
	}
	for i, v := range args {
		if calls < n {
			r.gathered.Gather(v, r.called)
			v = &r.gathered
		}
		if err := r.decode(i, v); err != nil {
			return nil, fmt.Errorf("argument %d: %w", i+1, err)
		}
	}
	return r.values, nil
}

// decode sets argument i of r.values.
func (r *argumentReader[A]) decode(i int, v *vector.Vec) error {
	if r.constants == nil {
		return r.decoders[i].Decode(govalue.SliceOf(r.values), v)
	}
	return decodeArgument(r.constants, i, r.decoders[i], r.values, v)
}
