package main

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/eau2db/eau2/engine"
)

// renderer turns one result into text, which it appends to b. It needs no writer, and no more
// memory than its format requires.
type renderer interface {
	begin(b []byte, columns []engine.Column) []byte
	row(b []byte, r result) []byte
	end(b []byte) []byte
}

// shortener is a renderer that leaves out what does not fit a terminal.
type shortener interface {
	// leftOut returns the names of the columns that it left out, and what else it shortened, or "".
	leftOut() (hidden []string, cut string)
}

// renderOptions say how a renderer writes.
type renderOptions struct {
	header bool
	width  int      // columns of the terminal, 0 if there is no limit
	height int      // lines of the terminal for the rows of a result, 0 if there is no limit
	wraps  bool     // a table wraps long values instead of cutting them
	types  []string // type names to show below the column names, or nil
	wide   bool     // a table may be wider than the terminal, because a pager shows it
	color  bool     // the reader understands the escape sequences of styles
	arg    string   // what follows the mode's name: the table of insert, the kind of a chart
	plain  bool     // the terminal shows ASCII only
	null   string   // how to show NULL to people
	widths []int    // fixed widths of the first columns; 0 fits the content

	preferred []string // the columns that a narrow table keeps, the most useful first; may be nil
}

// mode is an output format.
type mode struct {
	name string
	doc  string
	make func(o renderOptions) renderer // nil: the engine writes the format of this name
}

// modes lists the output formats, as .mode shows them.
var modes = []mode{
	{"table", "a table of ASCII characters, for people", newASCIITable},
	{"box", "a table of box characters", newBoxTable},
	{"markdown", "a Markdown table", newMarkdown},
	{"csv", "comma separated, quoted where needed; NULL is empty, empty text \"\"", nil},
	{"tsv", "tab separated; text with tabs or line breaks is quoted; NULL is empty", nil},
	{"json", "one array of objects", nil},
	{"jsonl", "an object a line", nil},
	{"sor", "each value between < and >, without the names of the columns", nil},
	{"line", "name = value, a line each", newLine},
	{"vertical", "as \\G: rows below each other, with their numbers", newVertical},
	{"html", "an HTML table", newHTML},
	{"insert", "INSERT statements; .mode insert NAME names the table", newInsert},
	{"chart", "bars or a line; .mode chart bar, .mode chart line choose", newChart},
	{"trash", "nothing: the query runs and its rows are dropped", newTrash},
}

// modeArguments has what may follow the name of a mode. The mode insert takes any name of a table.
var modeArguments = map[string][]string{"chart": {"bar", "line"}, "csv": {escapeFormulas}, "tsv": {escapeFormulas}}

// escapeFormulas makes csv and tsv put an apostrophe before text that a spreadsheet would run.
const escapeFormulas = "escape_formulas"

// outputMode is a mode with its argument.
type outputMode struct {
	mode
	arg string
}

// parseMode parses a mode and its argument, such as "csv", "insert t" or "chart line".
func parseMode(text string) (outputMode, error) {
	name, arg, _ := strings.Cut(strings.TrimSpace(text), " ")
	arg = strings.TrimSpace(arg)
	var names []string
	for _, m := range modes {
		if strings.EqualFold(m.name, name) {
			if arg != "" && m.name != "insert" && !slices.Contains(modeArguments[m.name], arg) {
				return outputMode{}, fmt.Errorf("mode %s takes no argument %q", m.name, arg)
			}
			return outputMode{m, arg}, nil
		}
		names = append(names, m.name)
	}
	return outputMode{}, fmt.Errorf("unknown mode %q%s: the modes are %s",
		name, suggest(name, names), strings.Join(names, ", "))
}

// mustMode returns the mode with this name, which must exist.
func mustMode(name string) outputMode {
	m, err := parseMode(name)
	if err != nil {
		panic(err)
	}
	return m
}

// isNumber reports whether values of this type are aligned to the right.
func isNumber(t engine.Type) bool { return t == engine.Int || t == engine.Float }

func itoa(n int64) string { return strconv.FormatInt(n, 10) }

// trash discards the rows.
type trash struct{}

func newTrash(renderOptions) renderer                  { return trash{} }
func (trash) begin(b []byte, _ []engine.Column) []byte { return b }
func (trash) row(b []byte, _ result) []byte            { return b }
func (trash) end(b []byte) []byte                      { return b }
