package main

import (
	"math"
	"slices"
	"testing"
)

func TestChartsSpanMoreThanTheLargestFloat(t *testing.T) {
	const most = math.MaxFloat64
	var rows []int
	plot([]float64{-most, 0, most}, 3, -most, most, func(_, y int) {
		if y < 0 || y > 2 {
			t.Fatalf("a point is in row %d of 3", y)
		}
		rows = append(rows, y)
	})
	if want := []int{2, 1, 0}; !slices.Equal(rows, want) {
		t.Errorf("the line has the rows %v, want %v", rows, want)
	}
	var c chart
	c.plain = true
	if got, want := string(c.appendBar(nil, most, -most, most, 4)), "  ##"; got != want {
		t.Errorf("the bar is %q, want %q", got, want)
	}
}
