package function

import (
	"fmt"
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/engine/internal/vector/nested"
	"github.com/eau2db/eau2/internal/match"
	"github.com/eau2db/eau2/internal/types/jsontext"
)

// The functions in this file make lists and structs of the parts of a string.

// stringSplit is the overload of STRING_SPLIT.
var stringSplit = Overload{Args: slices.Repeat(str1, 2), Result: column.String, Nested: true, Eval: splitStrings}

func splitStrings(args []*vector.Vec, out *vector.Vec) error {
	lists, err := nested.Split(out, args[0], args[1])
	if err != nil {
		return err
	}
	nested.WithComma(lists, CollectedComma)
	out.ReplaceByNested(lists, nil)
	return nil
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
	b, end := append(out.Tail(), '['), 0
	for at := range slices.Chunk(matches, 2+2*e.Groups()) {
		if at[1] > 0 && at[0] < len(s) {
			b, end = append(jsontext.AppendBytes(b, s[end:at[0]]), ','), at[1]
		}
	}
	return out.SetText(i, append(jsontext.AppendBytes(b, s[end:]), ']'))
}

func regexpExtractAll(out *vector.Vec, i int, e *match.Expression, s string, matches []int, args []*vector.Vec) error {
	group := int64(0)
	if len(args) > 2 {
		group = args[2].Int[i]
	}
	if group < 0 || group > int64(e.Groups()) {
		return fmt.Errorf("the pattern has no group %d", group)
	}
	b := append(out.Tail(), '[')
	for at := range slices.Chunk(matches, 2+2*e.Groups()) {
		if at = at[2*group:]; at[0] < 0 {
			b = append(b, "null,"...)
		} else {
			b = append(jsontext.AppendBytes(b, s[at[0]:at[1]]), ',')
		}
	}
	return out.SetText(i, jsontext.CloseList(b))
}

// withEmptyMatches returns matches with those of no characters that directly follow another. It
// finds none for a pattern that may look at the text before a match.
func withEmptyMatches(e *match.Expression, pattern, s string, matches []int) []int {
	if len(matches) == 0 || !e.MatchesEmpty() || strings.Count(pattern, "^") > strings.Count(pattern, "[^") ||
		strings.Contains(pattern, `\b`) || strings.Contains(pattern, `\B`) || strings.Contains(pattern, `\A`) {
		return matches
	}
	var all []int
	for at := range slices.Chunk(slices.Clone(matches), 2+2*e.Groups()) { // Find reuses its result
		all = append(all, at...)
		if at[0] == at[1] {
			continue
		}
		if next := e.Find(s[at[1]:], 1); len(next) > 0 && next[1] == 0 {
			for _, offset := range next {
				if offset == 0 {
					offset = at[1]
				}
				all = append(all, offset)
			}
		}
	}
	return all
}

// AllRegexpMatches is REGEXP_EXTRACT_ALL in which all empty matches count.
var AllRegexpMatches = strict("ALL REGEXP MATCHES", regexpOverload(column.String, []column.Type{column.Int, column.String}, 2, 3, -1,
	func(out *vector.Vec, i int, e *match.Expression, s string, matches []int, args []*vector.Vec) error {
		return regexpExtractAll(out, i, e, s, withEmptyMatches(e, args[1].Text(i), s, matches), args)
	}).safeIf(validGroup))

// noMatch is a match in which all groups are empty.
var noMatch [64]int

// regexpGroups returns an overload that makes a struct of the groups of the first match, or a list
// of those of all. After s, the pattern and the flags, its arguments are the names of the groups.
// With nulls, a group that takes no part in a match is NULL, and all empty matches count.
func regexpGroups(all, nulls bool) Overload {
	o := regexpOverload(column.String, []column.Type{column.String, column.String}, 0, 2, map[bool]int{false: 1, true: -1}[all],
		func(out *vector.Vec, i int, e *match.Expression, s string, matches []int, args []*vector.Vec) error {
			names, b := args[3:], out.Tail()
			if len(names) > e.Groups() {
				return fmt.Errorf("the pattern has no group %d", len(names))
			}
			if all && nulls {
				matches = withEmptyMatches(e, args[1].Text(i), s, matches)
			}
			if all {
				b = append(b, '[')
			} else if len(matches) == 0 {
				matches = slices.Grow(noMatch[:0], 2+2*e.Groups())[:2+2*e.Groups()]
			}
			for at := range slices.Chunk(matches, 2+2*e.Groups()) {
				b = append(b, '{')
				for k := 0; k < len(names) && len(b) <= vector.MaxString; k++ {
					b = append(jsontext.AppendBytes(b, names[k].Text(i)), ':')
					if nulls && at[2*k+2] < 0 {
						b = append(b, "null,"...)
						continue
					}
					b = append(jsontext.AppendBytes(b, s[max(at[2*k+2], 0):max(at[2*k+3], 0)]), ',')
				}
				b = append(b[:len(b)-1], "},"...)
			}
			if all {
				return out.SetText(i, jsontext.CloseList(b))
			}
			return out.SetText(i, b[:len(b)-1])
		})
	o.Variadic = true
	return o.safeIf(nil) // the pattern may have too few groups
}
