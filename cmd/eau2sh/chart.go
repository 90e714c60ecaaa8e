package main

import (
	"cmp"
	"encoding/json"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/eau2db/eau2/cmd/eau2sh/internal/profile"
	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// A chart has at most chartRows rows of bars; a line has all rows. It is chartWidth columns wide
// unless the terminal has another width. A line is lineHeight rows high. If one series is ownScale
// times as large as another, each has its own scale.
const (
	chartRows  = 10000
	chartWidth = 80
	lineHeight = 16
	lineRows   = 20 // see chart.isLine
	ownScale   = 20
)

// chart draws bars or lines. The first column labels the rows, and the columns of numbers after it
// are drawn. A single column of numbers is drawn over the numbers of its rows. A time or year, a
// name and a number give a line for each name, or bars that are labelled with both. Without such
// columns, a map of numbers in the last column, as HISTOGRAM returns it, gives a bar for each key.
type chart struct {
	kind    string // "bar", "line", or "" to choose
	width   int
	height  int // the most lines of bars, or 0
	plain   bool
	columns []engine.Column
	names   []string // the name of each series
	indexes []int    // the result column of each series
	label   int      // the column that labels the rows, or -1
	by      int      // the column with the names of the lines, or -1
	numeric bool     // the labels are numbers
	rows    int64
	mapped  bool  // the bars are the entries of maps
	bars    int64 // bars in each series if no row were left out

	labels []string // the label of each row of bars
	series [][]float64
	cut    string // barsCut, if there were more than height

	placed, counted axis // over the labels as numbers or times, and over the numbers of the rows
	unnamed         axis // like placed, but with one line for all names
}

// axis has the lines of a chart over one kind of x.
type axis struct {
	traces      []*trace
	x           span
	left, right string // the labels of the least and the greatest x
	rows        int64  // rows that have an x
	others      int64  // rows of series for which no mark is left
	last        float64
	up, down    int64 // steps of x from row to row
}

func newChart(o renderOptions) renderer {
	c := &chart{kind: o.arg, width: o.width, height: o.height, plain: o.plain, label: -1, by: -1}
	if c.width <= 0 {
		c.width = chartWidth
	}
	return c
}

func (c *chart) begin(b []byte, columns []engine.Column) []byte {
	c.columns = columns
	return b
}

// choose gives the columns their roles. kind returns their kinds.
func (c *chart) choose(kind func(i int) engine.Kind) {
	for i, column := range c.columns {
		number := isNumber(column.Type) || kind(i).IsNumber()
		switch {
		case i == 0 && (len(c.columns) > 1 || !number):
			c.label, c.numeric = 0, number
		case i == 1 && c.hasNames(kind):
			c.by = 1
			if kind(1).IsTime() && !kind(0).IsTime() {
				c.label, c.by, c.numeric = 1, 0, false
			}
		case number || column.Type == engine.Bool:
			c.indexes = append(c.indexes, i)
			c.names = append(c.names, string(appendVisible(nil, column.Name)))
		}
	}
	c.series = make([][]float64, len(c.indexes))
}

// hasNames reports whether the first two of three columns both label the rows.
func (c *chart) hasNames(kind func(i int) engine.Kind) bool {
	if len(c.columns) != 3 || c.columns[1].Type != engine.String || kind(1) == engine.Amount {
		return false
	}
	return c.columns[0].Type == engine.String || !kind(1).IsTime()
}

func (c *chart) row(b []byte, r result) []byte {
	if c.rows++; c.rows == 1 {
		c.choose(r.Kind)
		c.chooseMap(r)
	}
	if c.mapped {
		c.addEntries(r)
		return b
	}
	c.bars++
	label, x := "", float64(c.rows)
	if c.label >= 0 {
		label, x = r.Value(c.label).String(), c.place(r)
	}
	c.placed.step(x, label)
	c.unnamed.step(x, label)
	c.counted.step(float64(c.rows), label)
	for i, index := range c.indexes {
		y := profile.Number(r.Value(index))
		c.counted.at(i, c.names[i]).add(float64(c.rows), y)
		if c.by < 0 {
			c.placed.at(i, c.names[i]).add(x, y)
		} else if !math.IsNaN(x) {
			c.placed.addTo(r.Value(c.by).String(), x, y)
			c.unnamed.at(i, c.names[i]).add(x, y)
		}
		if c.rows <= chartRows {
			c.series[i] = append(c.series[i], y)
		}
	}
	if c.rows <= chartRows {
		if c.by >= 0 {
			label += " " + r.Value(c.by).String()
		}
		c.labels = append(c.labels, fit(label, c.width))
	}
	return b
}

// chooseMap draws the last column if it is a map of numbers, and if there is nothing else to draw.
func (c *chart) chooseMap(r result) {
	last := len(c.columns) - 1
	of, isMap := strings.CutPrefix(r.LogicalType(last), "MAP(")
	of = strings.TrimSuffix(strings.TrimSuffix(of, ")"), " PRECISION")
	values, _ := sqltype.Lookup(of[strings.LastIndexByte(of, ' ')+1:], 0)
	hasNumbers := values.Bits > 0 || values.Storage == engine.Float
	if len(c.series) == 0 && isMap && hasNumbers {
		c.mapped, c.kind, c.series, c.names = true, "bar", make([][]float64, 1), []string{""}
	}
}

// addEntries adds a bar for each entry of the row's map. The other columns begin its label.
func (c *chart) addEntries(r result) {
	last, prefix := len(c.columns)-1, ""
	for i := range last {
		prefix += r.Value(i).String() + " "
	}
	entries := json.NewDecoder(strings.NewReader(r.Value(last).Str))
	entries.Token() // the brace
	for entries.More() {
		key, _ := entries.Token()
		n := math.NaN() // stays for NULL
		if entries.Decode(&n) != nil {
			return
		}
		if c.bars++; c.bars <= chartRows {
			c.labels, c.series[0] = append(c.labels, fit(fmt.Sprint(prefix, key), c.width)), append(c.series[0], n)
		}
	}
}

// place returns the label of a row as a number; as a time, month or year in seconds; or else NaN.
func (c *chart) place(r result) float64 {
	v := r.Value(c.label)
	if c.numeric {
		return profile.Number(v)
	}
	t, err := r.Time(c.label)
	if err != nil {
		t, err = time.Parse("2006-01", v.Str)
	}
	if err != nil && c.by >= 0 {
		t, err = time.Parse("2006", v.Str)
	}
	if err != nil {
		return math.NaN()
	}
	return float64(t.Unix()) + float64(t.Nanosecond())/1e9
}

// step notes the x of the next row.
func (a *axis) step(x float64, label string) {
	switch {
	case math.IsNaN(x):
		return
	case a.rows > 0 && x > a.last:
		a.up++
	case a.rows > 0 && x < a.last:
		a.down++
	}
	a.rows, a.last = a.rows+1, x
	a.x.add(x)
	if x == a.x.least {
		a.left = label
	}
	if x == a.x.most {
		a.right = label
	}
}

// at returns line i, which may be the next.
func (a *axis) at(i int, name string) *trace {
	if i == len(a.traces) {
		a.traces = append(a.traces, &trace{name: name})
	}
	return a.traces[i]
}

// addTo adds a point to the line with a name.
func (a *axis) addTo(name string, x, y float64) {
	i := slices.IndexFunc(a.traces, func(t *trace) bool { return t.name == name })
	if i < 0 {
		if i = len(a.traces); i == len(marks) {
			a.others++
			return
		}
	}
	a.at(i, name).add(x, y)
}

// namesRepeat reports whether a name that has a line occurs in several rows.
func (a *axis) namesRepeat() bool { return a.rows-a.others > int64(len(a.traces)) }

func (c *chart) end(b []byte) []byte {
	if c.rows == 0 {
		c.choose(func(int) engine.Kind { return engine.NoKind })
	}
	switch {
	case len(c.series) == 0:
		return append(b, "(nothing to draw: no numbers)\n"...)
	case c.bars == 0:
		return append(b, "(nothing to draw: no rows)\n"...)
	case c.kind == "line" && !c.numeric && 2*c.placed.rows <= c.rows:
		return c.drawLine(b, &c.counted)
	case c.kind == "line" && c.numeric && c.placed.others > 0 && !c.placed.namesRepeat():
		return c.drawLine(b, &c.unnamed) // a line for each name would be a point
	case c.kind == "line" || c.kind == "" && c.isLine():
		return c.drawLine(b, &c.placed)
	}
	if n := max(1, c.height/len(c.series)); c.height > 0 && n < len(c.labels) {
		c.labels, c.cut = c.labels[:n], barsCut
		for i := range c.series {
			c.series[i] = c.series[i][:n]
		}
	}
	b = c.drawBars(b)
	if c.bars > int64(len(c.labels)) {
		noun := "row"
		if c.mapped {
			noun = "value"
		}
		b = fmt.Appendf(b, "(without %s after the first %s)\n", plural(c.bars-int64(len(c.labels)), noun), thousands(int64(len(c.labels))))
	}
	return b
}

func (c *chart) leftOut() (hidden []string, cut string) { return nil, c.cut }

// isLine reports whether the rows are points of lines: lineRows ascending numbers, as many times
// that are not ranked by their values, or names that occur at several times or years.
func (c *chart) isLine() bool {
	a := &c.placed
	switch {
	case c.numeric && c.by >= 0:
		ascending := c.rows >= lineRows && a.up == c.rows-1
		// Each name has at most one row a year only if there are no more rows than such pairs.
		pairs := (a.x.most - a.x.least + 1) * float64(len(a.traces))
		yearly := c.columns[0].Type == engine.Int && float64(a.rows-a.others) <= pairs
		return a.namesRepeat() && (ascending || yearly)
	case c.numeric || c.label < 0:
		return c.rows >= lineRows && a.up == c.rows-1
	case 2*a.rows <= c.rows || a.up+a.down == 0:
		return false
	case c.by >= 0 && a.namesRepeat():
		return true
	}
	ranking := slices.IsSorted(c.series[0]) || slices.IsSortedFunc(c.series[0], func(x, y float64) int { return cmp.Compare(y, x) })
	return c.rows >= lineRows && (a.up == 0 || a.down == 0 || !ranking || c.rows > chartRows)
}

// scales returns the least and greatest number of the scale of each series. own says that they
// differ, which they never do if same is set.
func scales(series []span, same bool) (least, most []float64, own bool) {
	var all, sizes span
	for _, s := range series {
		if s.some {
			all.add(s.least, s.most)
		}
		if size := max(-s.least, s.most); size > 0 {
			sizes.add(size)
		}
	}
	own = !same && sizes.most > ownScale*sizes.least
	for _, s := range series {
		if !own {
			s = all
		}
		least, most = append(least, s.least), append(most, s.most)
	}
	return least, most, own
}

// drawBars draws a bar for each number. All bars begin at zero.
func (c *chart) drawBars(b []byte) []byte {
	spans := make([]span, len(c.series))
	for i, numbers := range c.series {
		spans[i].add(numbers...)
	}
	least, most, own := scales(spans, false)
	labelWidth, valueWidth := 0, 0
	for i, label := range c.labels {
		labelWidth = max(labelWidth, displayWidth(label))
		for _, numbers := range c.series {
			valueWidth = max(valueWidth, len(shortNumber(numbers[i])))
		}
	}
	labelWidth = min(labelWidth, c.width/3)
	nameWidth := 0
	if len(c.series) > 1 {
		for _, name := range c.names {
			nameWidth = max(nameWidth, displayWidth(name)+1)
		}
		nameWidth = min(nameWidth, c.width/4)
	}
	room := max(1, c.width-labelWidth-nameWidth-valueWidth-3)
	for i, label := range c.labels {
		for s, numbers := range c.series {
			if s > 0 {
				label = ""
			}
			label = fit(label, labelWidth)
			b = append(b, label...)
			b = append(b, strings.Repeat(" ", labelWidth-displayWidth(label)+1)...)
			if nameWidth > 0 {
				name := fit(c.names[s], nameWidth-1)
				b = append(append(b, name...), strings.Repeat(" ", nameWidth-displayWidth(name))...)
			}
			b = c.appendBar(b, numbers[i], min(0, least[s]), max(0, most[s]), room)
			b = append(append(b, ' '), shortNumber(numbers[i])...)
			b = append(b, '\n')
		}
	}
	if own {
		b = append(b, "(each column has its own scale)\n"...)
	}
	return b
}

// appendBar appends a bar for n on a scale from least to most, which is room columns wide.
func (c *chart) appendBar(b []byte, n, least, most float64, room int) []byte {
	scale := most - least
	if math.IsInf(scale, 0) {
		n, least, scale = n/2, least/2, most/2-least/2
	}
	if math.IsNaN(n) || scale == 0 {
		return b
	}
	zero := int(math.Round(-least / scale * float64(room)))
	if n < 0 {
		length := min(zero, int(math.Round(-n/scale*float64(room))))
		b = append(b, strings.Repeat(" ", zero-length)...)
		return append(b, strings.Repeat(c.block(), length)...)
	}
	b = append(b, strings.Repeat(" ", zero)...)
	eighths := int(math.Round(n / scale * float64(room) * 8))
	if c.plain {
		return append(b, strings.Repeat("#", (eighths+4)/8)...)
	}
	b = append(b, strings.Repeat(c.block(), eighths/8)...)
	if part := eighths % 8; part > 0 {
		b = append(b, string([]rune(" ▏▎▍▌▋▊▉")[part])...)
	}
	return b
}

func (c *chart) block() string {
	if c.plain {
		return "#"
	}
	return "█"
}

// shortNumber returns n with at most 6 digits, or with all digits if it is an integer.
func shortNumber(n float64) string {
	switch {
	case math.IsNaN(n):
		return "NULL"
	case n == math.Trunc(n) && math.Abs(n) < 1e15:
		return fmt.Sprintf("%.0f", n)
	}
	return fmt.Sprintf("%.6g", n)
}
