package main

import (
	"fmt"
	"math"
	"strings"
)

// drawLine draws the series as lines over x.
func (c *chart) drawLine(b []byte, a *axis) []byte {
	var spans []span
	for _, t := range a.traces {
		spans = append(spans, t.y)
	}
	if spans == nil {
		spans = []span{{}}
	}
	least, most, own := scales(spans, c.by >= 0)
	top, bottom := shortNumber(most[0]), shortNumber(least[0])
	if own {
		top, bottom = "", "" // the legend shows each series' own scale
	}
	margin := max(len(top), len(bottom))
	width := max(1, c.width-margin-2)
	grid := make([][]rune, lineHeight)
	for i := range grid {
		grid[i] = []rune(strings.Repeat(" ", width))
	}
	for s, t := range a.traces {
		if len(a.traces) == 1 && !c.plain {
			plot(t.columns(a.x, 2*width), 4*lineHeight, least[s], most[s], func(x, y int) {
				if grid[y/4][x/2] == ' ' {
					grid[y/4][x/2] = braille
				}
				grid[y/4][x/2] |= dots[y%4][x%2]
			})
			continue
		}
		plot(t.columns(a.x, width), lineHeight, least[s], most[s], func(x, y int) { grid[y][x] = c.mark(s) })
	}
	for i, row := range grid {
		label := ""
		switch i {
		case 0:
			label = top
		case lineHeight - 1:
			label = bottom
		}
		b = fmt.Appendf(b, "%*s %s%s\n", margin, label, c.axis("│", "|"), strings.TrimRight(string(row), " "))
	}
	b = fmt.Appendf(b, "%*s %s%s\n", margin, "", c.axis("└", "+"), strings.Repeat(c.axis("─", "-"), width))
	left, right := shortNumber(a.x.least), shortNumber(a.x.most)
	if c.label >= 0 && !c.numeric {
		left, right = fit(a.left, max(1, width/2-1)), fit(a.right, max(1, width/2-1))
	}
	if gap := width - displayWidth(left) - displayWidth(right); gap > 0 {
		b = fmt.Appendf(b, "%*s  %s%s%s\n", margin, "", left, strings.Repeat(" ", gap), right)
	}
	if len(a.traces) > 1 {
		for s, t := range a.traces {
			name := t.name
			if own {
				name += ", " + shortNumber(least[s]) + " to " + shortNumber(most[s])
			}
			b = fmt.Appendf(b, "%*s  %c %s\n", margin, "", c.mark(s), fit(name, max(1, width-2)))
		}
	}
	if a.others > 0 {
		b = fmt.Appendf(b, "(without %s of other names than the first %d)\n", plural(a.others, "row"), len(marks))
	}
	if a.rows < c.rows {
		b = fmt.Appendf(b, "(without %s with no place on the axis)\n", plural(c.rows-a.rows, "row"))
	}
	return b
}

// braille is the character without dots. A character with dots has a bit for each of them.
const braille = '\u2800'

var dots = [4][2]rune{{0x01, 0x08}, {0x02, 0x10}, {0x04, 0x20}, {0x40, 0x80}}

func (c *chart) axis(drawn, plain string) string {
	if c.plain {
		return plain
	}
	return drawn
}

// marks has a character for each line.
const marks = "*+ox#@%&=~^v"

// mark returns the character that draws a series.
func (c *chart) mark(series int) rune {
	if series %= len(marks); series > 0 || c.plain {
		return rune(marks[series])
	}
	return '•'
}

// plot draws a series with height rows, and connects the ends of steep steps.
func plot(columns []float64, height int, least, most float64, draw func(x, y int)) {
	before, unit := -1, 1.0
	if math.IsInf(most-least, 0) {
		unit = 2
	}
	for x, n := range columns {
		if math.IsNaN(n) {
			before = -1
			continue
		}
		row := height / 2
		if most > least {
			row = int(math.Round((most/unit - n/unit) / (most/unit - least/unit) * float64(height-1)))
		}
		if before >= 0 {
			for y := min(before, row) + 1; y < max(before, row); y++ {
				draw(x, y)
			}
		}
		draw(x, row)
		before = row
	}
}
