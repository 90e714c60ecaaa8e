package function

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"unsafe"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/nested"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/jsontext"
	"github.com/eau2db/eau2/internal/match"
)

// The functions in this file move the texts of elements, and so need no types.

// lists is the state of a kernel that takes lists apart, or makes them.
type lists struct {
	args    []*vector.Vec
	out     *vector.Vec
	scratch [][]string // for each argument
	held    int        // elements for which out has taken memory
	last    string     // of search
	numbers [2][]float64
	parsed  [2]string // the lists of numbers
}

func (l *lists) begin(args []*vector.Vec, out *vector.Vec) {
	l.args, l.out, l.held, l.last = args, out, 0, ""
	l.scratch = append(l.scratch, make([][]string, len(args)-len(l.scratch))...)
}

// elementSize is about the number of bytes that a kernel needs for an element, besides its text.
const elementSize = 40

// split appends the elements of a list to dst. It returns errNull if s is none.
func (l *lists) split(dst []string, s string) ([]string, error) {
	if len(s) > 1<<16 {
		if more := int(jsontext.Len(s)) - l.held; more > 0 {
			if err := l.out.Take(more * elementSize); err != nil {
				return dst, err
			}
			l.held += more
		}
	}
	if all, ok := nested.Elements(dst, s); ok {
		return all, nil
	}
	return dst, errNull
}

// list returns the elements of an argument in a row. A NULL has none.
func (l *lists) list(arg, row int) (_ []string, err error) {
	if l.args[arg].IsNull(row) {
		return nil, nil
	}
	l.scratch[arg], err = l.split(l.scratch[arg][:0], l.args[arg].Text(row))
	return l.scratch[arg], err
}

// search returns the part of s at a step. A list that comes twice in a row, as in a lambda that
// uses l[i], is taken apart once.
func (l *lists) search(s string, step jsontext.Step) (part string, broken bool) {
	if s == "" || len(s) != len(l.last) || unsafe.StringData(s) != unsafe.StringData(l.last) {
		l.last, l.scratch[0] = s, l.scratch[0][:0]
	} else if step.Array && len(l.scratch[0]) == 0 {
		l.scratch[0], _ = l.split(l.scratch[0], s) // if it fails, the path finds out
	}
	if n := int64(len(l.scratch[0])); step.Array && step.Index >= -n && step.Index < n {
		return l.scratch[0][(step.Index+n)%n], false
	}
	part, _, broken = jsontext.Path{step}.Search(s)
	return part, broken
}

// open begins a list or an object. Each member that is appended to it must end with a comma.
func (l *lists) open(bracket byte) []byte { return append(l.out.Tail(), bracket) }

// close ends what open began, and makes it the result of a row.
func (l *lists) close(row int, b []byte, bracket byte) error {
	if len(b) > 1 {
		b = b[:len(b)-1]
	}
	return l.set(row, append(b, bracket))
}

func (l *lists) set(row int, b []byte) error {
	if len(b) > maxString {
		return errTooLong
	}
	l.out.SetTail(row, b)
	return l.out.Take(len(b))
}

func appendAll(b []byte, parts []string) []byte {
	for _, part := range parts {
		b = append(append(b, part...), ',')
	}
	return b
}

// ofLists returns an overload that calls f for each row that is not NULL.
func ofLists(result column.Type, f func(l *lists, row int) error, args ...column.Type) Overload {
	return Overload{Args: args, Result: result, Prepare: func() Kernel {
		l := new(lists)
		return func(args []*vector.Vec, out *vector.Vec) error {
			l.begin(args, out)
			return eachRow(out, func(row int) error { return f(l, row) })
		}
	}}
}

// ofSeveral is ofLists for any number of lists after the first arguments. f sees NULLs.
func ofSeveral(f func(l *lists, row int) error, first ...column.Type) Overload {
	o := ofLists(column.String, f, append(first, column.String)...)
	o.Variadic, o.NullSafe = true, true
	return o
}

func listConcat(l *lists, row int) error {
	b := l.open('[')
	for arg := 0; arg < len(l.args) && len(b) <= maxString; arg++ {
		parts, err := l.list(arg, row)
		if err != nil {
			return err
		}
		b = appendAll(b, parts)
	}
	return l.close(row, b, ']')
}

func listReverse(l *lists, row int) error {
	parts, err := l.list(0, row)
	if err != nil {
		return err
	}
	slices.Reverse(parts)
	return l.close(row, appendAll(l.open('['), parts), ']')
}

func flatten(l *lists, row int) error {
	outer, err := l.list(0, row)
	if err != nil {
		return err
	}
	b := l.open('[')
	for _, list := range outer {
		if list[0] != '[' && list != "null" {
			return errNull
		}
		for _, part := range jsontext.Members(list) {
			b = append(append(b, part...), ',')
		}
	}
	return l.close(row, b, ']')
}

// ZipMember returns the name of the member of LIST_ZIP's structs for list n, from 1.
func ZipMember(n int) string { return "list_" + strconv.Itoa(n) }

// listZip has a first argument that says whether it ends with the shortest list.
func listZip(l *lists, row int) error {
	shortest, longest := math.MaxInt, 0
	for arg := 1; arg < len(l.args); arg++ {
		parts, err := l.list(arg, row)
		if err != nil {
			return err
		}
		l.scratch[arg], shortest, longest = parts, min(shortest, len(parts)), max(longest, len(parts))
	}
	if l.args[0].Bool[row] && !l.args[0].IsNull(row) {
		longest = shortest
	}
	b := l.open('[')
	for i := 0; i < longest && len(b) <= maxString; i++ {
		b = append(b, '{')
		for n, parts := range l.scratch[1:] {
			part := "null"
			if i < len(parts) {
				part = parts[i]
			}
			b = append(append(append(jsontext.AppendString(b, ZipMember(n+1)), ':'), part...), ',')
		}
		b = append(b[:len(b)-1], "},"...)
	}
	return l.close(row, b, ']')
}

// ofVectors returns an overload for two lists of numbers. f gets the sums of the products of a and
// b, of their squares, and of the squares of their differences.
func ofVectors(f func(ab, aa, bb, squares float64) float64) []Overload {
	return overloads(ofLists(column.Float, func(l *lists, row int) error {
		for arg := range l.numbers {
			if err := l.parse(arg, row); err != nil {
				return err
			}
		}
		a, b := l.numbers[0], l.numbers[1]
		if len(a) != len(b) {
			return fmt.Errorf("the lists must have the same length, not %d and %d", len(a), len(b))
		}
		var ab, aa, bb, squares float64
		for i, x := range a {
			ab, aa, bb, squares = ab+x*b[i], aa+x*x, bb+b[i]*b[i], squares+(x-b[i])*(x-b[i])
		}
		if l.out.Float[row] = f(ab, aa, bb, squares); math.IsNaN(l.out.Float[row]) && aa*bb == 0 {
			return errAbsent // as for a division by zero
		}
		return SetFinite(l.out, row, l.out.Float[row])
	}, column.String, column.String))
}

// parse sets the numbers of an argument. Those of a constant are parsed once.
func (l *lists) parse(arg, row int) error {
	v := l.args[arg]
	if v.Const && l.parsed[arg] != "" && l.parsed[arg] == v.Text(row) {
		return nil
	}
	parts, err := l.list(arg, row)
	l.numbers[arg], l.parsed[arg] = l.numbers[arg][:0], ""
	for _, part := range parts {
		x, ok := ParseFloat(part)
		if !ok {
			return errNull
		}
		l.numbers[arg] = append(l.numbers[arg], x)
	}
	if v.Const && err == nil {
		l.parsed[arg] = strings.Clone(v.Text(row))
	}
	return err
}

func cosine(ab, aa, bb, _ float64) float64 { return max(-1, min(1, ab/math.Sqrt(aa*bb))) }

// ofEntries returns an overload that makes a list of what f appends for each entry of a map. The
// second argument says whether the keys are strings.
func ofEntries(f func(b []byte, key, value string) []byte) []Overload {
	return overloads(ofLists(column.String, func(l *lists, row int) error {
		s, b := l.args[0].Text(row), l.open('[')
		if jsontext.First(s) != '{' {
			return errNull
		}
		for key, value := range jsontext.Members(s) {
			if text := jsontext.Text(key); !l.args[1].Bool[row] && text != "" && jsontext.IsValue(text) {
				key = text
			}
			b = append(f(b, key, value), ',')
		}
		return l.close(row, b, ']')
	}, column.String, column.Bool))
}

func mapEntry(b []byte, key, value string) []byte {
	return append(append(append(append(append(b, `{"key":`...), key...), `,"value":`...), value...), '}')
}

func mapConcat(l *lists, row int) error {
	var entries [][2]string
	at, known := map[string]int{}, false
	for _, m := range l.args {
		if m.IsNull(row) {
			continue
		}
		known = true
		if jsontext.First(m.Text(row)) != '{' {
			return errNull
		}
		for key, value := range jsontext.Members(m.Text(row)) {
			if i, ok := at[jsontext.Text(key)]; ok {
				entries[i][1] = value
				continue
			}
			if len(entries) > vector.Size {
				if err := l.out.Take(2 * elementSize); err != nil {
					return err
				}
			}
			at[jsontext.Text(key)], entries = len(entries), append(entries, [2]string{key, value})
		}
	}
	if !known {
		return errAbsent
	}
	b := l.open('{')
	for _, e := range entries {
		b = append(append(append(append(b, e[0]...), ':'), e[1]...), ',')
	}
	return l.close(row, b, '}')
}

// splitElement returns element at of STRING_SPLIT, from 0 or from the end.
func splitElement(s, separator string, at int64) (string, error) {
	if at < 0 {
		for range strings.SplitSeq(s, separator) {
			at++
		}
	}
	for part := range strings.SplitSeq(s, separator) {
		if at == 0 {
			return part, nil
		}
		at--
	}
	return "", errAbsent
}

// regexpSplit ignores empty matches at the ends of s.
func regexpSplit(out *vector.Vec, i int, e *match.Expression, s string, matches []int, _ []*vector.Vec) error {
	l, end := lists{out: out}, 0
	b := l.open('[')
	for at := range slices.Chunk(matches, 2+2*e.Groups()) {
		if at[1] > 0 && at[0] < len(s) {
			b, end = append(jsontext.AppendString(b, s[end:at[0]]), ','), at[1]
		}
	}
	return l.close(i, append(jsontext.AppendString(b, s[end:]), ','), ']')
}

func regexpExtractAll(out *vector.Vec, i int, e *match.Expression, s string, matches []int, args []*vector.Vec) error {
	l, group := lists{out: out}, int64(0)
	if len(args) > 2 {
		group = args[2].Int[i]
	}
	if group < 0 || group > int64(e.Groups()) {
		return fmt.Errorf("the pattern has no group %d", group)
	}
	b := l.open('[')
	for at := range slices.Chunk(matches, 2+2*e.Groups()) {
		if at = at[2*group:]; at[0] < 0 {
			b = append(b, "null,"...)
		} else {
			b = append(jsontext.AppendString(b, s[at[0]:at[1]]), ',')
		}
	}
	return l.close(i, b, ']')
}

// regexpGroups returns an overload that makes a struct of the groups of the first match, or a list
// of those of all. After s, the pattern and the flags, its arguments are the names of the groups.
func regexpGroups(all bool) Overload {
	o := regexpOverload(column.String, []column.Type{column.String, column.String}, 0, 2, map[bool]int{false: 1, true: -1}[all], func(out *vector.Vec, i int, e *match.Expression, s string, matches []int, args []*vector.Vec) error {
		l, names, b := lists{out: out}, args[3:], out.Tail()
		if len(names) > e.Groups() {
			return fmt.Errorf("the pattern has no group %d", len(names))
		}
		if all {
			b = append(b, '[')
		} else if len(matches) == 0 {
			matches = make([]int, 2+2*e.Groups()) // all groups are empty
		}
		for at := range slices.Chunk(matches, 2+2*e.Groups()) {
			b = append(b, '{')
			for k := 0; k < len(names) && len(b) <= maxString; k++ {
				b = append(jsontext.AppendString(b, names[k].Text(i)), ':')
				b = append(jsontext.AppendString(b, s[max(at[2*k+2], 0):max(at[2*k+3], 0)]), ',')
			}
			b = append(b[:len(b)-1], "},"...)
		}
		if all {
			return l.close(i, b, ']')
		}
		return l.set(i, b[:len(b)-1])
	})
	o.Variadic = true
	return o
}
