package main

import (
	"slices"
	"strings"

	"github.com/jedib0t/go-pretty/v6/table"
	"github.com/jedib0t/go-pretty/v6/text"

	"github.com/eau2db/eau2/cmd/eau2sh/internal/profile"
	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/internal/match"
	"github.com/eau2db/eau2/internal/sorting"
)

// A table is drawn in batches. A batch ends at batchRows rows, or when its cells have batchBytes
// bytes. The first batch decides which columns are shown; later ones may make them wider.
const (
	batchRows  = 1000
	batchBytes = 1 << 20
)

// minText is the smallest width to which a longer text, or a longer header, is cut, and minType
// that of a type. If there is less space, columns are left out. A value wraps over at most
// maxLines.
const (
	minText  = 16
	minType  = len("TIMESTAMP")
	maxLines = 1000
)

// grid writes a table for people, one batch of rows at a time. With a width, every line fits it:
// cells are cut or wrapped, and columns in the middle are left out. Otherwise nothing is cut.
type grid struct {
	renderOptions
	style   table.Style
	columns []engine.Column
	shown   []gridColumn // nil before the first batch
	batch   [][]cell
	bytes   int    // the size of the text in batch
	bottom  string // the line that closes the table
	cut     bool   // a value or a name was cut

	formatters []func(engine.Value) string // one for each entry of types
}

// gridColumn is a column that is shown.
type gridColumn struct {
	index int // among the columns of the result, or gap
	width int
}

// gap is the index of the column that stands for those that are left out.
const gap = -1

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
	for _, t := range g.types {
		g.formatters = append(g.formatters, profile.Formatter(t))
	}
	return b
}

func (g *grid) row(b []byte, r result) []byte { return g.add(b, g.cells(r)) }

// cells returns the cells of the current row.
func (g *grid) cells(r result) []cell {
	cells := make([]cell, len(g.columns))
	for i := range cells {
		v := r.Value(i)
		text := v.Str
		if !v.Valid {
			text = g.null
		} else if v.Type == engine.Float && g.types != nil {
			text = g.formatters[i](v)
		} else if v.Type != engine.String {
			text = v.String()
		}
		cells[i] = cell{fit(text, g.width*g.mostLines()), !v.Valid}
	}
	return cells
}

// mostLines returns over how many lines a value may wrap.
func (g *grid) mostLines() int {
	if g.wraps {
		return maxLines
	}
	return max(1, g.height)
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

func (g *grid) leftOut() (hidden []string, cut string) {
	for i, c := range g.columns {
		if g.width > 0 && !slices.ContainsFunc(g.shown, func(s gridColumn) bool { return s.index == i }) {
			hidden = append(hidden, c.Name)
		}
	}
	if g.cut {
		cut = valuesCut
	}
	return hidden, cut
}

// draw appends the batch, but not the line at the bottom. The lines at the top come only the first
// time.
func (g *grid) draw(b []byte) []byte {
	first := g.shown == nil
	g.shown = g.layout()
	var w table.Table // as a table.Writer it would link the renderers of other formats
	w.SetStyle(g.style)
	configs := make([]table.ColumnConfig, len(g.shown))
	for i, c := range g.shown {
		configs[i] = table.ColumnConfig{Number: i + 1, WidthMin: c.width}
		if c.index != gap && isNumber(g.columns[c.index].Type) {
			configs[i].Align, configs[i].AlignHeader = text.AlignRight, text.AlignRight
		}
	}
	w.SetColumnConfigs(configs)
	if first && g.header {
		w.AppendHeader(g.tableRow(func(i, width int) string {
			name := styled(g.color, bold, g.fitted(string(appendVisible(nil, g.columns[i].Name)), width, 1))
			if g.types == nil {
				return name
			}
			return name + "\n" + styled(g.color, dim, fit(g.types[i], width))
		}))
	}
	lines := 1 // a row that is alone has the space of the others
	if hidden, _ := g.leftOut(); g.wraps || first && len(g.batch) == 1 && hidden == nil {
		lines = g.mostLines()
	}
	for _, cells := range g.batch {
		w.AppendRow(g.tableRow(func(i, width int) string {
			if cells[i].null {
				return styled(g.color, dim, g.fitted(cells[i].text, width, 1))
			}
			return g.fitted(cells[i].text, width, lines)
		}))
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

// tableRow returns a row with the text of each column that is shown.
func (g *grid) tableRow(text func(index, width int) string) table.Row {
	row := make(table.Row, len(g.shown))
	for i, c := range g.shown {
		if c.index == gap {
			row[i] = "…"
		} else {
			row[i] = text(c.index, c.width)
		}
	}
	return row
}

// fitted returns text in a width and a number of lines.
func (g *grid) fitted(text string, width, lines int) string {
	if displayWidth(text) <= width {
		return text
	}
	if g.width == 0 { // the user has set the width
		return fit(text, width)
	}
	text, cut := wrap(text, width, lines)
	g.cut = g.cut || cut
	return text
}

// layout returns the columns to show. The first time, it chooses those that fit the terminal.
// Later they may only become wider.
func (g *grid) layout() []gridColumn {
	shown := slices.Clone(g.shown)
	if shown == nil {
		shown = g.choose()
	}
	least, natural := make([]int, len(shown)), make([]int, len(shown))
	for i, c := range shown {
		least[i], natural[i] = c.width, c.width
		if c.index != gap {
			_, most := g.measure(c.index)
			natural[i] = max(c.width, most)
		}
	}
	if g.width > 0 {
		natural = share(least, natural, g.width-frameWidth(len(shown))-sum(least))
	}
	for i := range shown {
		shown[i].width = natural[i]
	}
	return shown
}

// choose returns the columns that fit, in their least widths. Unless some are preferred, it takes
// them from both ends in turn.
func (g *grid) choose() []gridColumn {
	all, need := make([]gridColumn, len(g.columns)), frameWidth(len(g.columns))
	for i := range all {
		least, _ := g.measure(i)
		all[i], need = gridColumn{i, least}, need+least
	}
	if g.width <= 0 || need <= g.width {
		return all
	}
	room := g.width - frameWidth(2) - all[0].width - 1 // the width left beside the first column and the gap
	if room < 0 {
		return []gridColumn{{0, max(1, min(all[0].width, g.width-frameWidth(1)))}}
	}
	takes := func(i int) bool {
		need := all[i].width + frameWidth(1) - frameWidth(0)
		if need > room {
			return false
		}
		room -= need
		return true
	}
	if g.preferred != nil {
		return g.choosePreferred(all, takes)
	}
	left, right := 1, len(all) // all[left:right] is left out
	for before := 0; before != right-left; {
		before = right - left
		if takes(right - 1) {
			right--
		}
		if takes(left) {
			left++
		}
	}
	return slices.Concat(all[:left], []gridColumn{{gap, 1}}, all[right:])
}

// choosePreferred returns the first column, those preferred ones for which takes finds room, and
// the gap.
func (g *grid) choosePreferred(all []gridColumn, takes func(i int) bool) []gridColumn {
	chosen := []gridColumn{all[0]}
	for _, name := range g.preferred {
		i := slices.IndexFunc(g.columns, func(c engine.Column) bool { return c.Name == name })
		if i > 0 && takes(i) {
			chosen = append(chosen, all[i])
		}
	}
	sorting.Sort(chosen, func(a, b gridColumn) int { return a.index - b.index })
	return append(chosen, gridColumn{gap, 1})
}

// measure returns the smallest width of column i for the batch, and its width without limits.
func (g *grid) measure(i int) (least, natural int) {
	if i < len(g.widths) && g.widths[i] > 0 {
		return g.widths[i], g.widths[i]
	}
	least, natural = 1, 1
	add := func(width, most int) { least, natural = max(least, min(width, most)), max(natural, width) }
	for _, cells := range g.batch {
		width, most := displayWidth(cells[i].text), minText
		// Half a number or half a date would be wrong.
		if isNumber(g.columns[i].Type) || width > max(least, minText) && dateForm().MatchString(cells[i].text) {
			most = width
		}
		add(width, most)
	}
	if g.header {
		add(displayWidth(string(appendVisible(nil, g.columns[i].Name))), minText)
	}
	if g.header && g.types != nil {
		add(displayWidth(fit(g.types[i], 0)), minType)
	}
	return least, natural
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
