package sor

import (
	"math/rand/v2"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

// quotesModel reads a CSV by its rules, with all of the text in view. A field begins with "+" if it
// is quoted, and is "" if it is missing.
func quotesModel(text string) (rows [][]string) {
	breaks := func(i int) bool { return i == len(text) || text[i] == '\n' || text[i] == '\r' }
	blanks := func(i int) int {
		for i < len(text) && text[i] == ' ' {
			i++
		}
		return i
	}
	var row []string
	for i := 0; i < len(text); i++ {
		value, open := "", blanks(i)
		if open < len(text) && text[open] == '"' {
			k := open + 1
			for k < len(text) && (text[k] != '"' || k+1 < len(text) && text[k+1] == '"') {
				if text[k] == '"' {
					k++
				}
				k++
			}
			if k < len(text) {
				if end := blanks(k + 1); breaks(end) || text[end] == ',' {
					value, i = "+"+strings.ReplaceAll(text[open+1:k], `""`, `"`), end
				}
			}
		}
		if value == "" {
			from := i
			for !breaks(i) && text[i] != ',' {
				i++
			}
			value = text[from:i]
		}
		row = append(row, value)
		if !breaks(i) {
			if i+1 == len(text) {
				row = append(row, "")
			}
			continue
		}
		if rest := strings.TrimLeft(text[i:], "\r"); rest == "" || rest[0] == '\n' {
			i = len(text) - len(rest)
		}
		rows, row = append(rows, row), nil
	}
	if row != nil {
		rows = append(rows, row)
	}
	return rows
}

// quotesLines returns the lines of a table of these rows with width columns of text.
func quotesLines(rows [][]string, width int) (lines []string) {
	widths, most := map[int]int{}, 0
	rows = slices.Clone(rows)
	blank := func(r []string) bool { return len(r) == 1 && strings.Trim(r[0], " ") == "" }
	for _, r := range rows {
		if !blank(r) {
			widths[len(r)]++
			if best := widths[most]; widths[len(r)] > best || widths[len(r)] == best && len(r) > most {
				most = len(r)
			}
		}
	}
	for _, r := range rows {
		if blank(r) && most != 1 {
			continue
		}
		values := make([]string, width)
		for i := range values {
			values[i] = "NULL"
			if i < len(r) && r[i] != "" {
				values[i] = strings.TrimPrefix(r[i], "+")
			}
		}
		lines = append(lines, strings.Join(values, "|"))
	}
	return lines
}

// Every reader of a part finds the same quotes, wherever the text is cut.
func TestQuotesInParts(t *testing.T) {
	r := rand.New(rand.NewPCG(5, 6))
	columns := make([]Column, 40)
	for i := range columns {
		columns[i] = Column{Type: column.String, Typed: true}
	}
	for round := range testsize.Of(150, 1500, 4000) {
		alphabet := []string{`aa,,""` + "\n\n ;", `a,""` + "\n\r ;", `a,"""` + "\n"}[r.IntN(3)]
		if r.IntN(3) == 0 {
			alphabet += strings.Repeat("b", 40)
		}
		text := make([]byte, r.IntN(3*len(alphabet)))
		for i := range text {
			text[i] = alphabet[r.IntN(len(alphabet))]
		}
		width := 1 + r.IntN(len(columns))
		o := Options{
			Format: CSV, Delimiter: ',', Header: NoHeader, Columns: columns[:width], Threads: 1 + r.IntN(3),
			part: 1 + r.IntN(60), block: 1 + r.IntN(60), vector: 1 + r.IntN(5), head: 1 + r.IntN(5),
		}
		if r.IntN(2) == 0 {
			o.Restart = restarts
		}
		other, written := strings.NewReplacer(), string(text)
		if r.IntN(4) == 0 {
			other = strings.NewReplacer(`"`, "'", ",", "::")
			written, o.Delimiter, o.CSV = other.Replace(written), 0, CSVOptions{Quote: "'", Separator: "::"}
		}
		o.CSV.Totals = keepTotals // a random line may look like a note
		in := fromText(written)
		if r.IntN(3) == 0 {
			in = fromStream(written)
		}
		got, err := collect(in, o)
		if err != nil {
			t.Fatalf("round %d: %v\n%q", round, err, text)
		}
		want := quotesLines(quotesModel(string(text)), width)
		for i, line := range want {
			want[i] = other.Replace(line)
		}
		if !slices.Equal(got.lines(), want) {
			t.Fatalf("round %d, %+v:\n%q\ngot  %q\nwant %q", round, o, text, got.lines(), want)
		}
	}
}

// counted is a Source that counts the bytes that are read from it.
type counted struct {
	Source
	read atomic.Int64
}

func (c *counted) ReadAt(p []byte, at int64) (int, error) {
	n, err := c.Source.ReadAt(p, at)
	c.read.Add(int64(n))
	return n, err
}

// A quote that nobody closed makes a read look at no more text than a few times all of it.
func TestStrayQuotesAreCheap(t *testing.T) {
	rows := testsize.Of(12_000, 50_000, 50_000)
	lines := strings.Repeat("1,n,5\n", rows)
	for name, text := range map[string]string{
		"one quote":          "a,b,c\n1,\"oops,5\n" + lines,
		"one in the middle":  "a,b,c\n" + lines + "1,\"oops,5\n" + lines,
		"many quotes":        "a,b,c\n" + strings.Repeat("1,\"oops,5\n1,x,5\n", rows),
		"a quote at the end": "a,b,c\n1,\"oops,5\n" + lines + "1,\"x\" y,5\n",
	} {
		for _, o := range []Options{{Threads: 2, Restart: restarts}, {Threads: 2, Restart: restarts, part: 64 << 10, block: 4 << 10}} {
			source := &counted{Source: strings.NewReader(text)}
			got, err := collect(FromSource("f.csv", source), o)
			if want := strings.Count(text, "\n") - 1; err != nil || len(got.rows) != want {
				t.Fatalf("%s: %v, %d rows, not %d", name, err, len(got.rows), want)
			}
			if read := source.read.Load(); read > 6*int64(len(text)) {
				t.Errorf("%s: %d bytes of %d are read", name, read, len(text))
			}
		}
	}
}

// The lines of a value that is too long do not become rows.
func TestLongestQuotedValue(t *testing.T) {
	for length, want := range map[int]string{99: "a INT, b STRING; 1|" + strings.Repeat("x\n", 49) + "y; 2|z", 121: ""} {
		text := "a,b\n1,\"" + strings.Repeat("x\n", length/2) + "y\"\n2,z\n"
		got, err := collect(FromSource("f.csv", strings.NewReader(text)), Options{MaxRow: 110})
		if want == "" && (err == nil || !strings.Contains(err.Error(), "limit of 110 bytes")) {
			t.Errorf("a value of %d bytes: %v", length, err)
		} else if want != "" && (err != nil || got.text() != want) {
			t.Errorf("a value of %d bytes: %v, %q", length, err, got.text())
		}
	}
}
