package function

import (
	"errors"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/engine/internal/vector/nested"
	"github.com/eau2db/eau2/internal/types/shapes"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// The binder writes these for literals. Their arguments are the type of the result, and then its
// parts.
var (
	// MakeList returns the list of its parts.
	MakeList = withKind("LIST OF", literal(makeList).safe())
	// MakeStruct returns the struct with its parts as the members.
	MakeStruct = withKind("STRUCT OF", literal(makeStruct))
)

func literal(prepare func(t sqltype.Type) Kernel) Overload {
	return Overload{Args: []column.Type{column.String}, Mixed: true, Result: column.String, NullSafe: true, Nested: true, Prepare: WithType(0, prepare)}
}

func makeList(t sqltype.Type) Kernel {
	elem := t.Elem()
	var m nested.Maker
	return func(args []*vector.Vec, out *vector.Vec) (err error) {
		if done, err := listOfNumbers(args[1:], out); done {
			return err
		}
		parts, rows := make([]*column.Array, len(args)-1), out.Len()
		for i, v := range args[1:] {
			if parts[i], err = nested.Child(out, v, &elem); err != nil {
				return err
			}
		}
		m.Begin(out)
		if len(parts) == 1 {
			for row := range rows {
				m.EndAt(row, row+1)
			}
			m.Finish(parts[0])
			return nil
		}
		for row := range rows {
			for i := range parts {
				m.Picks = append(m.Picks, int32(i*rows+row))
			}
			m.End(row)
		}
		return m.FinishPicked(shapes.Concat(parts))
	}
}

// listOfNumbers makes the lists of parts that are all INTs or all FLOATs, and have no NULLs.
func listOfNumbers(parts []*vector.Vec, out *vector.Vec) (done bool, err error) {
	if len(parts) == 0 || parts[0].Type != column.Int && parts[0].Type != column.Float ||
		slices.ContainsFunc(parts, func(v *vector.Vec) bool { return v.Null != nil || v.Type != parts[0].Type }) {
		return false, nil
	}
	if err := out.TakeElements(8 * int64(len(parts)) * int64(out.Len())); err != nil {
		return true, err
	}
	var elements *column.Array
	if parts[0].Type == column.Int {
		elements = column.Ints(interleave(parts, func(v *vector.Vec) []int64 { return v.Int }), nil)
	} else {
		elements = column.Floats(interleave(parts, func(v *vector.Vec) []float64 { return v.Float }), nil)
	}
	elements.Transient = true
	off := make([]int32, out.Len()+1)
	for i := range off {
		off[i] = int32(i * len(parts))
	}
	out.ReplaceByNested(column.NewList(off, nil, elements), nil)
	return true, nil
}

// interleave returns the first value of each part, then the second of each, and so on.
func interleave[T any](parts []*vector.Vec, values func(*vector.Vec) []T) []T {
	all := make([]T, len(parts)*parts[0].Len())
	for k, v := range parts {
		for i, x := range values(v) {
			all[i*len(parts)+k] = x
		}
	}
	return all
}

func makeStruct(t sqltype.Type) Kernel {
	var names []string
	nameBytes, members := 0, t.Members()
	for _, m := range members {
		names, nameBytes = append(names, m.Name), nameBytes+len(m.Name)
	}
	return func(args []*vector.Vec, out *vector.Vec) error {
		if len(args) != 1+len(members) {
			return errors.New("the type has other members")
		}
		children := make([]*column.Array, len(members))
		err := out.TakeElements(int64(nameBytes * out.Len()))
		for i := 0; i < len(members) && err == nil; i++ {
			children[i], err = nested.Child(out, args[1+i], &members[i].Type)
		}
		if err == nil {
			out.ReplaceByNested(column.NewStruct(out.Len(), nil, names, children), nil)
		}
		return err
	}
}
