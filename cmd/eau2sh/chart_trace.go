package main

import "math"

// A trace holds up to maxPoints. Then it merges those that are closer than one of traceSteps parts
// of its width, which is far less than a column of the screen.
const (
	maxPoints  = 1 << 15
	traceSteps = 1 << 13
)

// trace is a series of a line chart. It takes any number of rows in any order, in bounded memory.
type trace struct {
	name   string
	points []point
	x, y   span
}

// point stands for n rows at about the same x.
type point struct{ x, sum, n float64 }

// span has the least and the greatest of some numbers. Both are 0 if there are none.
type span struct {
	least, most float64
	some        bool
}

func (s *span) add(numbers ...float64) {
	for _, n := range numbers {
		if math.IsNaN(n) {
			continue
		}
		if !s.some {
			*s = span{n, n, true}
		}
		s.least, s.most = min(s.least, n), max(s.most, n)
	}
}

// step returns which of n equal steps from the least to the greatest is nearest to x.
func (s span) step(x float64, n int) int {
	if s.most <= s.least {
		return 0
	}
	return max(0, min(n-1, int((x/2-s.least/2)/(s.most/2-s.least/2)*float64(n-1)+0.5)))
}

func (t *trace) add(x, y float64) {
	if math.IsNaN(x) || math.IsNaN(y) {
		return
	}
	t.x.add(x)
	t.y.add(y)
	if t.points = append(t.points, point{x, y, 1}); len(t.points) < maxPoints {
		return
	}
	steps := t.steps(t.x, traceSteps)
	t.points = t.points[:0]
	for _, p := range steps {
		if p.n > 0 {
			t.points = append(t.points, p)
		}
	}
}

// steps returns the points joined in n equal steps of x.
func (t *trace) steps(x span, n int) []point {
	steps := make([]point, n)
	for _, p := range t.points {
		s := &steps[x.step(p.x, n)]
		s.sum, s.n = s.sum+p.sum, s.n+p.n
		s.x += (p.x - s.x) * (p.n / s.n)
	}
	return steps
}

// columns returns a number for every column of the screen: the average of the numbers that fall in
// it. A column without numbers is on a straight line between its neighbours, or NaN before the
// first and after the last.
func (t *trace) columns(x span, width int) []float64 {
	means, last := make([]float64, width), -1
	for i, p := range t.steps(x, width) {
		means[i] = math.NaN()
		if p.n == 0 {
			continue
		}
		means[i] = max(t.y.least, min(t.y.most, p.sum/p.n))
		for j := last + 1; last >= 0 && j < i; j++ {
			share := float64(j-last) / float64(i-last)
			means[j] = means[last] + share*(means[i]-means[last])
		}
		last = i
	}
	return means
}
