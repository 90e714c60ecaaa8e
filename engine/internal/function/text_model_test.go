package function_test

import (
	"slices"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec/eval"
	"github.com/eau2db/eau2/engine/internal/plan"
)

// FuzzText compares functions on strings with models that work character by character.
func FuzzText(f *testing.F) {
	f.Add("aXbXc", "X", 2, -1)
	f.Add("äöü", "ö", -2, 2)
	f.Add("ababa", "aba", 1, 3)
	f.Add("a,b,,c", "b", 0, 9)
	f.Add("", "", 1, 0)
	f.Fuzz(func(t *testing.T, s, part string, n, m int) {
		if len(s) > 30 || len(part) > 10 || !utf8.ValidString(s+part) || strings.Contains(s+part, "<") {
			return // < starts a byte in what compare expects
		}
		n, m = n%12, m%12
		for _, c := range textModels(s, part, n, m) {
			args := make([]plan.Expr, len(c.args))
			for i, a := range c.args {
				switch a := a.(type) {
				case string:
					args[i] = constant(column.StringValue(a))
				case int:
					args[i] = constant(column.IntValue(int64(a)))
				case bool:
					args[i] = constant(column.BoolValue(a))
				}
			}
			e, err := bind(c.name, args)
			if err != nil {
				t.Fatal(err)
			}
			want := column.Null(e.Type())
			switch w := c.want.(type) {
			case string:
				want = column.StringValue(w)
			case int:
				want = column.IntValue(int64(w))
			}
			where := e.String()
			got, err := eval.Constant(e)
			compare(t, where, got, err, show(want))
			checkColumns(t, where+" on columns", e.(*plan.Call), show(want))
		}
	})
}

type textModel struct {
	name string
	args []any
	want any // nil for NULL
}

func textModels(s, part string, n, m int) []textModel {
	chars, with := strings.Split(s, ""), strings.Split(part, "")
	size := len(chars)
	join := func(s []string) string { return strings.Join(s, "") }
	within := func(i int) int { return min(max(i, 0), size) }

	from := n - 1 // the position at which SUBSTRING begins
	if n < 0 {
		from = size + n
	}
	tail, piece := "", ""
	if n != 0 && from >= 0 {
		tail, piece = join(chars[within(from):]), join(chars[within(from):within(from+max(m, 0))])
	}
	inserted := s
	if n >= 1 && n <= size {
		end := size
		if m >= 0 {
			end = within(n - 1 + m)
		}
		inserted = join(chars[:n-1]) + part + join(chars[end:])
	}
	found := 0
	for i := size; i >= n-1 && i >= 0 && n >= 1; i-- {
		if strings.HasPrefix(join(chars[i:]), part) {
			found = i + 1
		}
	}
	reversed, back := slices.Clone(chars), slices.Clone(with)
	slices.Reverse(reversed)
	slices.Reverse(back)
	return []textModel{
		{"CHAR_LENGTH", []any{s}, size},
		{"REVERSE", []any{s}, join(reversed)},
		{"LEFT", []any{s, n}, join(chars[:within(n)])},
		{"RIGHT", []any{s, n}, join(chars[within(size-max(n, 0)):])},
		{"SUBSTRING", []any{s, n}, tail},
		{"SUBSTRING", []any{s, n, m}, piece},
		{"INSERT", []any{s, n, m, part}, inserted},
		{"LOCATE", []any{part, s, n}, found},
		{"LPAD", []any{s, n, part}, padded(chars, with, n, true)},
		{"RPAD", []any{s, n, part}, padded(chars, with, n, false)},
		{"REPLACE", []any{s, part, "-"}, replaced(chars, with)},
		{"SUBSTRING_INDEX", []any{s, part, max(n, 0)}, before(chars, with, max(n, 0))},
		{"SUBSTRING_INDEX", []any{join(reversed), join(back), min(-n, 0)}, reverse(before(chars, with, max(n, 0)))},
		{"LTRIM", []any{s, part, true}, trimmed(s, part)},
		{"RTRIM", []any{join(reversed), join(back), true}, reverse(trimmed(s, part))},
		{"TRIM", []any{s, part, true}, reverse(trimmed(reverse(trimmed(s, part)), join(back)))},
	}
}

func reverse(s string) string {
	chars := strings.Split(s, "")
	slices.Reverse(chars)
	return strings.Join(chars, "")
}

func padded(chars, with []string, n int, left bool) any {
	switch {
	case n < 0:
		return nil
	case n <= len(chars):
		return strings.Join(chars[:n], "")
	case len(with) == 0:
		return ""
	}
	var pad []string
	for i := range n - len(chars) {
		pad = append(pad, with[i%len(with)])
	}
	if left {
		return strings.Join(append(pad, chars...), "")
	}
	return strings.Join(append(chars[:len(chars):len(chars)], pad...), "")
}

// replaced replaces each part by a dash.
func replaced(chars, part []string) string {
	var out strings.Builder
	for i := 0; i < len(chars); {
		if len(part) > 0 && len(part) <= len(chars)-i && slices.Equal(chars[i:i+len(part)], part) {
			out.WriteByte('-')
			i += len(part)
			continue
		}
		out.WriteString(chars[i])
		i++
	}
	return out.String()
}

// before returns the characters before the n-th part.
func before(chars, part []string, n int) string {
	if n == 0 || len(part) == 0 {
		return ""
	}
	for i := 0; i+len(part) <= len(chars); i++ {
		if slices.Equal(chars[i:i+len(part)], part) {
			if n--; n == 0 {
				return strings.Join(chars[:i], "")
			}
			i += len(part) - 1
		}
	}
	return strings.Join(chars, "")
}

// trimmed returns s without part at its start.
func trimmed(s, part string) string {
	if rest, ok := strings.CutPrefix(s, part); ok && part != "" {
		return trimmed(rest, part)
	}
	return s
}
