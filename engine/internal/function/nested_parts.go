package function

import (
	"errors"
	"math"
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/nested"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/collate"
	"github.com/eau2db/eau2/internal/jsontext"
)

// OpenEnd stands for a bound of a slice that is left out.
const OpenEnd = math.MinInt64

// The binder writes these for subscripts and literals.
var (
	// Element is Path for one computed step: an index from 1, or a key.
	Element = withKind("ELEMENT OF", elementOverloads()...)
	// ListSlice returns the elements of a list from one index to another, with a step.
	ListSlice = withKind("SLICE OF", sliceOf(true))
	// TextSlice is ListSlice for the characters of a string.
	TextSlice = withKind("CHARACTERS OF", sliceOf(false))
	// JoinedLists returns the elements of two lists as one.
	JoinedLists = withKind("JOINED LISTS", text2(joinLists))
	// AsPart returns a nested value as a part of another one. Its second argument is its type.
	AsPart = withKind("AS PART", Overload{Args: []column.Type{column.String, column.String}, Result: column.String, NullSafe: true, Prepare: WithType(1, func(t collate.Type) Kernel {
		return func(args []*vector.Vec, out *vector.Vec) error {
			return eachString(out, func(dst []byte, i int) ([]byte, error) { return nested.Append(dst, args[0], i, &t), nil })
		}
	})})
)

func init() {
	hide(Element, ListSlice, TextSlice, JoinedLists, AsPart, NestedCast, AllMatches, Pointer)
}

func elementOverloads() (all []Overload) {
	for result := column.Bool; result <= column.String; result++ {
		for _, by := range []column.Type{column.Int, column.String} {
			all = append(all, Overload{Args: []column.Type{column.String, by, column.String}, Result: result, Prepare: WithType(2, func(t collate.Type) Kernel {
				t.Storage = result
				var l lists
				return func(args []*vector.Vec, out *vector.Vec) error {
					l.begin(args, out)
					return eachRow(out, func(i int) error {
						step, ok := StepTo(args[1].Value(i))
						if !ok {
							return errAbsent
						}
						if part, broken := l.search(args[0].Text(i), step); !nested.Set(out, i, part, &t) || broken {
							return errNull
						}
						return nil
					})
				}
			})})
		}
	}
	return all
}

// StepTo returns the step for a subscript: a key, an index from 1, or one from the end. There is
// none for 0 and NULL.
func StepTo(v column.Value) (_ jsontext.Step, ok bool) {
	switch {
	case v.Type == column.String:
		return jsontext.Step{Key: v.Str}, v.Valid
	case v.Int > 0:
		return jsontext.Step{Index: v.Int - 1, Array: true}, v.Valid
	}
	return jsontext.Step{Index: v.Int, Array: true}, v.Valid && v.Int < 0
}

func sliceOf(list bool) Overload {
	return Overload{Args: []column.Type{column.String, column.Int, column.Int, column.Int}, Result: column.String, Eval: func(args []*vector.Vec, out *vector.Vec) error {
		var parts []string
		return eachString(out, func(dst []byte, i int) ([]byte, error) {
			s, step := args[0].Text(i), args[3].Int[i]
			parts = parts[:0]
			switch {
			case step == 0:
				return nil, errors.New("the step of a slice cannot be 0")
			case !list:
				for c := range strings.SplitSeq(s, "") {
					parts = append(parts, c)
				}
			case jsontext.First(s) != '[':
				return nil, errNull
			default:
				for _, part := range jsontext.Members(s) {
					parts = append(parts, part)
				}
				dst = append(dst, '[')
			}
			first, last := sliceBounds(args[1].Int[i], args[2].Int[i], step, int64(len(parts)))
			for at := first; at >= 1 && at <= int64(len(parts)) && (step > 0 && at <= last || step < 0 && at >= last); at += step {
				if list && at != first {
					dst = append(dst, ',')
				}
				dst = append(dst, parts[at-1]...)
			}
			if list {
				dst = append(dst, ']')
			}
			return dst, nil
		})
	}}
}

// sliceBounds returns the positions, from 1, at which a slice of n elements begins and ends.
func sliceBounds(from, to, step, n int64) (first, last int64) {
	position := func(bound, open int64) int64 {
		switch {
		case bound == OpenEnd:
			return open
		case bound < 0:
			return n + bound + 1
		}
		return bound
	}
	if step < 0 {
		return min(position(from, n), n), position(to, 1)
	}
	return max(position(from, 1), 1), position(to, n)
}

func joinLists(dst []byte, a, b string) ([]byte, error) {
	dst = append(dst, '[')
	for _, list := range [...]string{a, b} {
		list = strings.TrimSpace(list)
		if len(list) < 2 || list[0] != '[' || list[len(list)-1] != ']' {
			return nil, errNull
		}
		if list = strings.TrimSpace(list[1 : len(list)-1]); list != "" && len(dst) > 1 {
			dst = append(dst, ',')
		}
		dst = append(dst, list...)
	}
	return append(dst, ']'), nil
}

// ReadsNested reports whether f is one of the binder's functions that may meet text that is no
// JSON.
func (f *Func) ReadsNested() bool {
	return slices.Contains([]*Func{Path, Cardinality, Element, ListSlice, JoinedLists, NestedCast, AllMatches, Pointer}, f)
}

// DescribeNested returns the effect and the advice for the values that such a function reports.
func (f *Func) DescribeNested(x string) (effect, advice string) {
	if f == NestedCast {
		return "CAST gave NULL for all or a part of", "a type with STRING or JSON parts keeps more, and TRY_CAST gives NULL without a warning"
	}
	return "a path or a length gave NULL for", "it is not JSON of the expected shape; WHERE JSON_VALID(" + x + ") leaves out what is no JSON"
}
