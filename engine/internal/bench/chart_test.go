package main

import (
	"encoding/xml"
	"math"
	"slices"
	"testing"
)

func TestChartHasABarForEachSuite(t *testing.T) {
	var svg struct {
		Texts []string `xml:"text"`
		Boxes []struct {
			X     float64 `xml:"x,attr"`
			Width float64 `xml:"width,attr"`
		} `xml:"rect"`
	}
	means := []mean{{title: "a < b", lines: 1, logs: math.Log(0.5)}, {title: "fast", lines: 2, logs: math.Log(16)}}
	if err := xml.Unmarshal(chart(means), &svg); err != nil {
		t.Fatal(err)
	}
	if got, want := svg.Texts[len(svg.Texts)-4:], []string{"a < b", "0.5", "fast", "4.0"}; !slices.Equal(got, want) {
		t.Errorf("the labels are %q, want %q", got, want)
	}
	slow, fast := svg.Boxes[len(svg.Boxes)-2], svg.Boxes[len(svg.Boxes)-1]
	if slow.X+slow.Width != fast.X || fast.Width != 2*slow.Width {
		t.Errorf("the bars for half and four times the speed are %+v and %+v", slow, fast)
	}
}
