package engine

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"slices"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/mattn/go-runewidth"

	"github.com/eau2db/eau2/internal/types/sqltype"
)

// maxShownWidth is the width at which Show cuts a value.
const maxShownWidth = 60

// Show writes up to a number of rows to w, as a table for people, below the names and types of the
// columns. A line with … follows if there are more rows, and a line for each warning. Long values
// are cut.
func (d *DataFrame) Show(ctx context.Context, w io.Writer, rows int) error {
	if w == nil {
		return asError(errors.New("Show: there is no writer"))
	}
	rows = min(max(rows, 0), math.MaxInt-1)
	r, err := d.then(d.step().Head(int64(rows) + 1)).Collect(ctx)
	if err != nil {
		return err
	}
	t := textTable{columns: r.Columns(), widths: make([]int, len(r.Columns()))}
	t.addLine(func(i int) string { return t.columns[i].Name })
	t.addLine(r.declaredType)
	footer := ""
	for n := 0; r.Next(); n++ {
		if n < rows {
			t.addLine(r.shown)
		} else {
			footer = "…\n"
		}
	}
	if err := r.Close(); err != nil {
		return err
	}
	for _, warning := range r.Warnings() {
		footer += "warning: " + printable(warning) + "\n"
	}
	_, err = io.WriteString(w, t.String()+footer)
	return err
}

// shown returns the text of column i of the current row.
func (r *Rows) shown(i int) string {
	v := r.Value(i)
	if v.Valid && r.inside().Kinds.At(i).Sub == sqltype.Blob {
		return sqltype.BlobText(v.Str)
	}
	return v.String()
}

// textTable has two lines of headings, and then rows.
type textTable struct {
	columns []Column
	widths  []int
	lines   [][]string
}

func (t *textTable) addLine(cell func(i int) string) {
	line := make([]string, len(t.columns))
	for i := range line {
		line[i] = runewidth.Truncate(printable(cell(i)), maxShownWidth, "…")
		t.widths[i] = max(t.widths[i], runewidth.StringWidth(line[i]))
	}
	t.lines = append(t.lines, line)
}

func (t *textTable) String() string {
	var text strings.Builder
	rule, padded := make([]string, len(t.columns)), make([]string, len(t.columns))
	for i, width := range t.widths {
		rule[i] = strings.Repeat("-", width)
	}
	for _, line := range slices.Concat(t.lines[:2], [][]string{rule}, t.lines[2:]) {
		for i, c := range t.columns {
			pad := runewidth.FillRight
			if c.Type == Int || c.Type == Float {
				pad = runewidth.FillLeft
			}
			padded[i] = pad(line[i], t.widths[i])
		}
		text.WriteString(strings.TrimRight(strings.Join(padded, "  "), " ") + "\n")
	}
	return text.String()
}

// printable escapes invalid UTF-8, and the characters that a terminal would obey.
func printable(s string) string {
	var text strings.Builder
	for i, r := range s {
		if r == utf8.RuneError && !strings.HasPrefix(s[i:], string(r)) {
			fmt.Fprintf(&text, `\x%02x`, s[i])
		} else if unicode.IsControl(r) || unicode.Is(unicode.Bidi_Control, r) {
			text.WriteString(strings.Trim(strconv.QuoteRune(r), "'"))
		} else {
			text.WriteRune(r)
		}
	}
	return text.String()
}
