package profile

import (
	"context"
	"fmt"
	"math"
	"strconv"
	"time"

	"github.com/eau2db/eau2/engine"
)

// binning divides numbers into n bins of one width, the first of which begins at from.
type binning struct {
	values      string // a query that returns the numbers, and how often each occurs
	from, width float64
	n           int
	label       func(float64) string // formats the edge of a bin
}

const day = 24 * 60 * 60

// Up to fewValues distinct values are counted first, which is faster than a bin for each row.
const fewValues = 50_000

// binning returns bins with round edges, if the column has numbers or times that differ enough.
// Values beyond three interquartile ranges from the quartiles (Tukey's outer fences) are left to
// the bins for outliers: one wrong value would otherwise push all others into a single bin.
func (p *Profiler) binning(s Statistics, maxBins float64) (b binning, ok bool) {
	least, most := s.least, s.most
	if fence := 3 * (s.q3 - s.q1); fence > 0 {
		least, most = max(least, s.q1-fence), min(most, s.q3+fence)
	}
	if p.number == "" || !(most > least) || math.IsInf(most-least, 0) {
		return b, false
	}
	b.values = "SELECT " + p.number + ", 1 FROM {from}"
	if s.Distinct <= fewValues {
		b.values = "SELECT " + p.number + ", COUNT(*) FROM {from} GROUP BY {x}"
	}
	origin := 0.0
	switch {
	case p.role == RoleNumber:
		b.width, b.label = roundWidth((most-least)/maxBins), func(x float64) string { return plain(x, 15) }
		if p.number == "{x}" && p.kind == engine.NoKind { // integers
			b.width = max(1, b.width)
		}
	case most-least > 7*day*maxBins:
		b.values = "SELECT YEAR(m) * 12 + MONTH(m) - 1, n FROM (SELECT DATE_TRUNC('month', {x}), COUNT(*) FROM {from} GROUP BY 1) AS months (m, n)"
		least, most = month(least), month(most)
		if b.width = firstAbove((most-least)/maxBins, 1, 3, 6, 12); b.width < (most-least)/maxBins {
			b.width = 12 * roundWidth((most-least)/maxBins/12)
		}
		b.label = func(x float64) string { return fmt.Sprintf("%04d-%02d", int(x)/12, int(x)%12+1) }
	default:
		b.width = firstAbove((most-least)/maxBins, 1, 5, 15, 60, 5*60, 15*60, 3600, 3*3600, 6*3600, day, 7*day)
		layout := time.DateTime
		if p.kind == engine.TimeOfDay {
			layout = time.TimeOnly
		} else if p.kind == engine.Date || b.width >= day {
			b.width, layout, origin = max(day, b.width), time.DateOnly, 4*day // 1970-01-05 was a Monday
		}
		b.label = func(x float64) string {
			if layout == time.TimeOnly && x == day {
				return "24:00:00"
			}
			return time.Unix(int64(x), 0).UTC().Format(layout)
		}
	}
	b.from = origin + math.Floor((least-origin)/b.width+nudge)*b.width
	b.n = int(math.Floor((most-b.from)/b.width+nudge)) + 1
	// Rounding would blur the edges of narrower bins.
	return b, b.width > 1e-12*max(math.Abs(least), math.Abs(most)) && b.width > 1e-300
}

// nudge puts a value on an edge into the bin that begins there, although 0.3 / 0.1 is below 3.
const nudge = 1e-9

// roundWidth returns the least of 1, 2 and 5 times a power of ten that is at least x.
func roundWidth(x float64) float64 {
	power := math.Pow(10, math.Floor(math.Log10(x)))
	return firstAbove(x, power, 2*power, 5*power, 10*power)
}

// firstAbove returns the first step that is at least x, or the last one.
func firstAbove(x float64, steps ...float64) float64 {
	for _, step := range steps {
		if step >= x {
			return step
		}
	}
	return steps[len(steps)-1]
}

// month returns the months from the year 0 to a time in seconds.
func month(seconds float64) float64 {
	t := time.Unix(int64(math.Floor(seconds)), 0).UTC()
	return float64(t.Year()*12 + int(t.Month()) - 1)
}

// plain returns a number with that many significant digits, or with all before the point. Only very
// large and very small ones have an exponent.
func plain(x float64, digits int) string {
	size := math.Abs(x)
	if size >= math.Pow10(digits) && size < 1e18 {
		return strconv.FormatFloat(x, 'f', 0, 64)
	}
	text := strconv.FormatFloat(x+0, 'g', digits, 64)
	rounded, _ := strconv.ParseFloat(text, 64)
	if size >= 1e-7 && size < 1e18 {
		return strconv.FormatFloat(rounded, 'f', -1, 64)
	}
	return text
}

// histogram counts the values in each bin, and the outliers on both sides.
func (p *Profiler) histogram(ctx context.Context, b binning) (Distribution, error) {
	rows, err := p.query(ctx, fmt.Sprintf(
		"SELECT GREATEST(-1, LEAST(%d, FLOOR((v - (%.17e)) / %.17e + %e))) AS bin, SUM(n) FROM (%s) AS b (v, n) WHERE v IS NOT NULL GROUP BY bin",
		b.n, b.from, b.width, nudge, b.values))
	edge := func(i int) string { // counts in whole widths, so that 0 is not shown as 1e-17
		steps := b.from / b.width
		if p.role == RoleNumber {
			return b.label((math.Round(steps) + float64(i)) * b.width)
		}
		return b.label(b.from + float64(i)*b.width)
	}
	bars := make([]Bar, b.n+2)
	for i := 0; i <= b.n; i++ {
		bars[i].To, bars[i+1].From = edge(i), edge(i)
	}
	for _, row := range rows {
		bars[int(Number(row[0]))+1].Count += int64(Number(row[1]))
	}
	below, bins, above := bars[0], bars[1:b.n+1], bars[b.n+1]
	for len(bins) > 1 && bins[0].Count == 0 {
		below.To, bins = bins[0].To, bins[1:]
	}
	for len(bins) > 1 && bins[len(bins)-1].Count == 0 {
		above.From, bins = bins[len(bins)-1].From, bins[:len(bins)-1]
	}
	if below.Count > 0 {
		bins = append([]Bar{below}, bins...)
	}
	if above.Count > 0 {
		bins = append(bins, above)
	}
	return Distribution{"histogram", bins}, err
}
