package main

import (
	"bytes"
	"fmt"
	"html"
	"math"
)

// The layout of a chart, in pixels.
const (
	chartWidth  = 880
	chartLabels = 470 // the right edge of the titles
	chartTop    = 46
	chartRow    = 18
	chartOctave = 60 // a factor of two
)

// chartX returns the position of a ratio on a logarithmic axis from 0.25 to 16.
func chartX(ratio float64) float64 {
	return chartLabels + 15 + chartOctave*(2+max(-2, min(math.Log2(ratio), 4)))
}

// chart returns an SVG with a bar for each mean, which begins at DuckDB's speed.
func chart(means []mean) []byte {
	var b bytes.Buffer
	height := chartTop + chartRow*len(means) + 8
	text := func(x float64, y int, anchor, s string) {
		fmt.Fprintf(&b, `<text x="%.0f" y="%d" text-anchor="%s">%s</text>`+"\n", x, y, anchor, html.EscapeString(s))
	}
	box := func(from, to float64, y, height int, colour string) {
		fmt.Fprintf(&b, `<rect x="%.0f" y="%d" width="%.0f" height="%d" fill="%s"/>`+"\n",
			min(from, to), y, math.Abs(to-from), height, colour)
	}
	fmt.Fprintf(&b, `<svg xmlns="http://www.w3.org/2000/svg" width="%d" height="%d" style="font: 12px sans-serif">`+"\n",
		chartWidth, height)
	box(0, chartWidth, 0, height, "white")
	text(chartX(2), 18, "middle", "times as fast as DuckDB (geometric mean)")
	for ratio := 0.25; ratio <= 16; ratio *= 2 {
		text(chartX(ratio), chartTop-8, "middle", fmt.Sprint(ratio))
		box(chartX(ratio), chartX(ratio)+1, chartTop-4, height-chartTop, "#ddd")
	}
	for i, m := range means {
		y, ratio, colour := chartTop+chartRow*i, m.geometric(), "#2b6cb0"
		if ratio < 1 {
			colour = "#c53030"
		}
		text(chartLabels, y+11, "end", m.title)
		box(chartX(1), chartX(ratio), y, chartRow-5, colour)
		text(chartX(max(ratio, 1))+5, y+11, "start", fmt.Sprintf("%.1f", ratio))
	}
	b.WriteString("</svg>\n")
	return b.Bytes()
}
