package function

import (
	"math"
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/engine/internal/vector/nested"
	"github.com/eau2db/eau2/internal/types/jsontext"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// OpenEnd stands for a bound of a slice that is left out.
const OpenEnd = math.MinInt64

// The binder writes these for subscripts and literals.
var (
	// Element is Path for one computed step: an index from 1, or a key.
	Element = withKind("ELEMENT OF", allSafe(elementOverloads()...)...)
	// ListSlice returns the elements of a list from one index to another, with a step.
	ListSlice = withKind("SLICE OF",
		moving(listSlice, column.String, column.Int, column.Int, column.Int).safeIf(stepIsNotZero))
	// TextSlice is ListSlice for the characters of a string.
	TextSlice = withKind("CHARACTERS OF", textSlice.safeIf(stepIsNotZero))
	// JoinedLists returns the elements of two lists as one.
	JoinedLists = withKind("JOINED LISTS", moving(listConcat, column.String, column.String).safe())
	// AsPart returns a nested value as a part of another one. Its second argument is its type.
	AsPart = withKind("AS PART", Overload{Args: []column.Type{column.String, column.String},
		Result: column.String, NullSafe: true, Nested: true, Prepare: WithType(1, asPart)})
)

var stepIsNotZero = constantAt(3, isNotZero)

func asPart(t sqltype.Type) Kernel {
	var texts vector.Vec
	return func(args []*vector.Vec, out *vector.Vec) error {
		v := args[0]
		if v.IsNested() {
			if t.IsNested() && !slices.Contains(v.Null, true) {
				out.ReplaceByNested(v.Nested.Array, v.Nested.Rows)
				return nil
			}
			texts.Own()
			if err := texts.FormatFor(out, v); err != nil {
				return err
			}
			v = &texts
		}
		return eachString(out, func(dst []byte, i int) ([]byte, error) { return nested.Append(dst, v, i, &t), nil })
	}
}

func elementOverloads() (all []Overload) {
	for result := column.Bool; result <= column.String; result++ {
		for _, by := range []column.Type{column.Int, column.String} {
			all = append(all, Overload{Args: []column.Type{column.String, by, column.String},
				Result: result, Nested: true, Prepare: WithType(2, func(t sqltype.Type) Kernel {
					t.Storage = result
					return (&elementFinder{t: t}).find
				})})
		}
	}
	return all
}

// elementFinder is the state of a kernel of Element.
type elementFinder struct {
	t      sqltype.Type
	finder nested.Finder
	lists  nested.Lists
	parsed vector.Vec

	object  string            // the last constant map
	entries map[string]string // the map's values by key; nil if it is no whole object
}

// indexes reports whether v is a constant map whose entries f has. It is false if they are not
// worth finding, or too large to keep without a budget.
func (f *elementFinder) indexes(v *vector.Vec) bool {
	const fewRows, maxText = 8, 1 << 20
	if !v.Const || v.IsNested() || len(v.Text(0)) > maxText {
		return false
	}
	if v.Text(0) == f.object {
		return f.entries != nil
	}
	if v.Len() < fewRows {
		return false
	}
	f.object, f.entries = strings.Clone(v.Text(0)), map[string]string{}
	c := jsontext.NewCursor(f.object)
	for key, value := c.Next(); value != ""; key, value = c.Next() {
		if name := jsontext.Text(key); f.entries[name] == "" { // the first of equal keys counts
			f.entries[name] = value
		}
	}
	if !c.Complete() || jsontext.First(f.object) != '{' {
		f.entries = nil
	}
	return f.entries != nil
}

func (f *elementFinder) find(args []*vector.Vec, out *vector.Vec) error {
	v, by := args[0], args[1]
	if by.Type == column.Int && !v.IsNested() { // a lambda gets a list once for each of its elements
		if err := f.lists.Open(v, out); err != nil {
			return err
		}
		if len(f.lists.Wrong) == 0 {
			v = &f.parsed
			v.Reset(column.String, out.Len())
			f.lists.SetWith(v, f.lists.Elements)
		}
	}
	switch {
	case v.IsNested() && v.Nested.Layout == column.List && by.Type == column.Int:
		f.finder.Begin(v.Nested.Array, v.Nested.Rows, out.Null)
		f.finder.Index(func(i int) int64 {
			if step, ok := StepTo(column.IntValue(by.Int[i])); ok {
				return step.Index
			}
			return math.MaxInt32
		})
	case v.IsNested() && v.Nested.Layout == column.Map && by.Type == column.String:
		f.finder.Begin(v.Nested.Array, v.Nested.Rows, out.Null)
		f.finder.Key(by.Text)
	case by.Type == column.String && f.indexes(v):
		return eachRow(out, func(i int) error {
			if !nested.Set(out, i, f.entries[by.Text(i)], &f.t) {
				return errNull
			}
			return nil
		})
	default:
		return eachRow(out, func(i int) error {
			step, ok := StepTo(by.Value(i))
			if !ok {
				return errAbsent
			}
			if part, _, broken := (jsontext.Path{step}).Search(v.Text(i)); !nested.Set(out, i, part, &f.t) || broken {
				return errNull
			}
			return nil
		})
	}
	f.finder.Load(out, &f.t)
	return nil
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

var textSlice = Overload{Args: []column.Type{column.String, column.Int, column.Int, column.Int},
	Result: column.String, Eval: func(args []*vector.Vec, out *vector.Vec) error {
		if steps := args[3]; steps.Const && out.Len() > 0 && steps.Int[0] == 1 {
			for i, s := range args[0].Strings() {
				from, to, n := args[1].Int[i], args[2].Int[i], int64(len(s))
				if min(from, to) < 0 {
					n = length(s)
				}
				first, last := sliceBounds(from, to, 1, n)
				out.Str[i] = take(skip(s, first-1), max(last, 0)-first+1)
			}
			return nil
		}
		var characters []string
		return eachString(out, func(dst []byte, i int) ([]byte, error) {
			characters = slices.AppendSeq(characters[:0], strings.SplitSeq(args[0].Text(i), ""))
			err := eachOfSlice(args, i, len(characters), func(at int) { dst = append(dst, characters[at]...) })
			return dst, err
		})
	}}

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

// ReadsNested reports whether f is one of the binder's functions that may meet text that is no
// JSON.
func (f *Func) ReadsNested() bool {
	readers := []*Func{Path, Cardinality, Element, ListSlice, JoinedLists, AllMatches, Pointer}
	return f.CastsNested() || slices.Contains(readers, f)
}

// CastsNested reports whether f is a cast to a nested type.
func (f *Func) CastsNested() bool { return f == NestedCast || f == BareCast || f == CastParts }

// DescribeNested returns the effect and the advice for the values that such a function reports.
func (f *Func) DescribeNested(x string) (effect, advice string) {
	if f.CastsNested() {
		return "CAST gave NULL for all or a part of", "a type with STRING or JSON parts keeps more, and TRY_CAST gives NULL without a warning"
	}
	return "a path or a length gave NULL for", "it is not JSON of the expected shape; WHERE JSON_VALID(" + x + ") leaves out what is no JSON"
}
