package main

import (
	"slices"
	"strings"

	"github.com/jedib0t/go-pretty/v6/table"
	"github.com/jedib0t/go-pretty/v6/text"

	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/internal/match"
)

// A table is drawn in batches. A batch ends at batchRows rows, or when its cells have batchBytes
// bytes. The first batch decides which columns are shown; later ones may make them wider.
const (
	batchRows  = 1000
	batchBytes = 1 << 20
)

// minText is the smallest width to which a longer text, or a longer header, is cut. If there is
// less space, columns are left out.
const minText = 16

// grid writes a table for people, one batch of rows at a time. With a width, every line fits it:
// cells are cut, and columns are left out. Otherwise nothing is cut.
type grid struct {
	renderOptions
	style   table.Style
	columns []engine.Column
	shown   []int // widths of the columns shown; nil before the first batch
	batch   [][]cell
	bytes   int    // of the cells in the batch
	bottom  string // the line that closes the table
}

// cell is the text of a value, with visible characters.
type cell struct {
	text string
	null bool
}

func newASCIITable(o renderOptions) renderer { return newGrid(o, table.StyleDefault) }
func newBoxTable(o renderOptions) renderer   { return newGrid(o, table.StyleLight) }

func newGrid(o renderOptions, style table.Style) *grid {
	style.Format = table.FormatOptions{}
	if o.wide {
		o.width = 0
	}
	return &grid{renderOptions: o, style: style}
}

func (g *grid) begin(b []byte, columns []engine.Column) []byte {
	g.columns = columns
	return b
}

func (g *grid) row(b []byte, r result) []byte { return g.add(b, g.cells(r)) }

// cells returns the cells of the current row that are shown.
func (g *grid) cells(r result) []cell {
	shown := len(g.columns)
	if g.shown != nil {
		shown = len(g.shown)
	}
	cells := make([]cell, shown)
	for i := range cells {
		v := r.Value(i)
		text := v.Str
		if !v.Valid {
			text = g.null
		} else if v.Type != engine.String {
			text = v.String()
		}
		cells[i] = cell{fit(text, g.width), !v.Valid}
	}
	return cells
}

// add adds a row, and draws the batch if it is full.
func (g *grid) add(b []byte, cells []cell) []byte {
	for _, c := range cells {
		g.bytes += len(c.text)
	}
	g.batch = append(g.batch, cells)
	if len(g.batch) < batchRows && g.bytes < batchBytes {
		return b
	}
	return g.draw(b)
}

func (g *grid) end(b []byte) []byte {
	if len(g.columns) == 0 {
		return b
	}
	if len(g.batch) > 0 || g.shown == nil {
		b = g.draw(b)
	}
	return append(append(b, g.bottom...), '\n')
}

// hidden returns the column names that were left out.
func (g *grid) hidden() []string {
	if g.shown == nil {
		return nil
	}
	return g.names()[len(g.shown):]
}

// draw appends the batch, but not the line at the bottom. The lines at the top come only the first
// time.
func (g *grid) draw(b []byte) []byte {
	first := g.shown == nil
	g.shown = g.layout()
	w := table.NewWriter()
	w.SetStyle(g.style)
	configs := make([]table.ColumnConfig, len(g.shown))
	for i, width := range g.shown {
		configs[i] = table.ColumnConfig{Number: i + 1, WidthMin: width}
		if isNumber(g.columns[i].Type) {
			configs[i].Align, configs[i].AlignHeader = text.AlignRight, text.AlignRight
		}
	}
	w.SetColumnConfigs(configs)
	if first && g.header {
		header := make([]cell, len(g.columns))
		for i, name := range g.names() {
			header[i].text = name
		}
		w.AppendHeader(g.tableRow(header, bold))
	}
	for _, cells := range g.batch {
		w.AppendRow(g.tableRow(cells, ""))
	}
	g.batch, g.bytes = g.batch[:0], 0
	drawn := w.Render()
	if !first {
		_, drawn, _ = strings.Cut(drawn, "\n")
	}
	if cut := strings.LastIndexByte(drawn, '\n'); cut >= 0 {
		g.bottom = drawn[cut+1:]
		b = append(b, drawn[:cut+1]...)
	}
	return b
}

func (g *grid) names() []string {
	names := make([]string, len(g.columns))
	for i, c := range g.columns {
		names[i] = fit(c.Name, g.width)
	}
	return names
}

// tableRow returns the cells that are shown, cut to the widths of their columns, in a style.
func (g *grid) tableRow(cells []cell, style string) table.Row {
	row := make(table.Row, len(g.shown))
	for i, width := range g.shown {
		text := cells[i].text
		if displayWidth(text) > width {
			text = fit(text, width)
		}
		if cells[i].null {
			text = styled(g.color, dim, text)
		}
		row[i] = styled(g.color, style, text)
	}
	return row
}

// layout returns the widths of the columns. The first time, it also decides how many of them fit
// the terminal.
func (g *grid) layout() []int {
	columns := len(g.columns)
	if g.shown != nil {
		columns = len(g.shown)
	}
	natural := make([]int, columns) // the width without limits
	least := make([]int, columns)   // the smallest width
	for i, c := range g.columns[:columns] {
		for _, cells := range g.batch {
			natural[i] = max(natural[i], displayWidth(cells[i].text))
		}
		least[i] = natural[i]
		if !isNumber(c.Type) && !g.hasDate(i) { // half a number or half a date would be wrong
			least[i] = min(natural[i], minText)
		}
		if g.header {
			header := displayWidth(string(appendVisible(nil, c.Name)))
			natural[i] = max(natural[i], header)
			least[i] = max(least[i], min(header, minText))
		}
		natural[i], least[i] = max(1, natural[i]), max(1, least[i])
		if g.shown != nil {
			natural[i], least[i] = max(g.shown[i], natural[i]), g.shown[i]
		}
		if i < len(g.widths) && g.widths[i] > 0 {
			natural[i], least[i] = g.widths[i], g.widths[i]
		}
	}
	if g.width <= 0 {
		return natural
	}
	for n := columns; n > 1; n-- {
		room := g.width - frameWidth(n)
		if sum(least[:n]) <= room {
			return share(least[:n], natural[:n], room-sum(least[:n]))
		}
	}
	return []int{max(1, min(natural[0], g.width-frameWidth(1)))}
}

// hasDate reports whether a cell of the batch in column i is a date or a time, which are STRINGs.
func (g *grid) hasDate(i int) bool {
	return slices.ContainsFunc(g.batch, func(cells []cell) bool { return dateForm().MatchString(cells[i].text) })
}

var dateForm = match.Regexp(`^(\d{4}[-/]\d\d?[-/]\d\d?|\d\d?[-/.]\d\d?[-/.]\d{4})([ T][\d:.,Z+-]+( [AP]M)?)?$`)

// frameWidth returns the width of the lines and spaces around n columns.
func frameWidth(n int) int { return 3*n + 1 }

// share gives room to the columns that need more than their least width. Columns that need little
// get it first.
func share(least, natural []int, room int) []int {
	widths := append([]int(nil), least...)
	for room > 0 {
		hungry := 0
		for i := range widths {
			if widths[i] < natural[i] {
				hungry++
			}
		}
		if hungry == 0 {
			break
		}
		portion := max(1, room/hungry)
		for i := range widths {
			more := min(portion, natural[i]-widths[i], room)
			widths[i] += more
			room -= more
		}
	}
	return widths
}

func sum(widths []int) int {
	n := 0
	for _, w := range widths {
		n += w
	}
	return n
}
