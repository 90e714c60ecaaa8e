package sor

import (
	"bufio"
	"context"
	"errors"
	"io"
	"slices"

	"github.com/eau2db/eau2/internal/files/workbook"
)

// A cell that looks empty, such as that of a formula that gives "", is NULL among dates, as it is
// among numbers. But dates are STRINGs, which can be empty, and only the last row shows what most
// cells of a column are. So such cells are removed in a second pass over the text of the sheet.

// blanksAmongTimes returns, for each column of each sheet, whether it has blank cells that must be
// NULL.
func (all sheets) blanksAmongTimes() [][]bool {
	lead := make([]int64, len(all[0].names)) // the lead of times over text
	for _, s := range all {
		for i, at := range s.order {
			c := &s.columns[at]
			lead[i] += c.ofType[workbook.Time].n + c.ofType[workbook.Duration].n - (c.ofType[workbook.Text].n - c.markers.n)
		}
	}
	clears := make([][]bool, len(all))
	for k, s := range all {
		clears[k] = make([]bool, len(s.columns))
		for i, at := range s.order {
			clears[k][at] = lead[i] > 0 && s.columns[at].blanks
		}
	}
	return clears
}

// clearBlanks replaces the text of a sheet by one that has NULL for the blank values of some
// columns.
func (in *Input) clearBlanks(ctx context.Context, o *Options, columns []bool) error {
	if !slices.Contains(columns, true) {
		return nil
	}
	old := bufio.NewReader(&interrupted{ctx, &sourceReader{source: in.source}})
	text, err := in.sharedCopies().add(ctx, o.Temp, func(w io.Writer) error {
		return copyWithoutBlanks(bufio.NewWriterSize(w, 64<<10), old, columns)
	})
	if err == nil {
		in.source = text
	}
	return err
}

// copyWithoutBlanks is clearBlanks for a text as sheet.write makes it.
func copyWithoutBlanks(to *bufio.Writer, from *bufio.Reader, columns []bool) error {
	var field []byte
	col, quoted := 0, false
	for {
		c, err := from.ReadByte()
		if errors.Is(err, io.EOF) {
			return to.Flush()
		}
		if err != nil {
			return err
		}
		quoted = quoted != (c == '"')
		if quoted || c != ',' && c != '\n' {
			field = append(field, c)
			continue
		}
		if columns[col] && len(field) >= 2 && field[0] == '"' && len(trimBlanks(field[1:len(field)-1])) == 0 {
			field = field[:0]
		}
		field = append(field, c)
		if _, err := to.Write(field); err != nil {
			return err
		}
		field, col = field[:0], (col+1)%len(columns)
	}
}
