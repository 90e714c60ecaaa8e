package times

import (
	"math"
	"slices"
)

// Condense returns a few Notes for which ScaleOf has the same result as for those of many chunks,
// also beside further ones.
func Condense(chunks []*Notes) (byUnit []*Notes) {
	if len(chunks) < 2 {
		return chunks
	}
	var forms []Form
	for _, n := range chunks {
		if n == nil || len(forms) > maxForms {
			return []*Notes{nil}
		}
		forms = addForms(forms, n.Forms)
		i := slices.IndexFunc(byUnit, func(m *Notes) bool { return m.Unit == n.Unit })
		if i < 0 {
			i, byUnit = len(byUnit), append(byUnit, &Notes{Unit: n.Unit, Lo: math.MaxInt64, Hi: math.MinInt64})
		}
		if n.Lo <= n.Hi {
			m := byUnit[i]
			m.Lo, m.Hi = min(m.Lo, n.Lo), max(m.Hi, n.Hi)
		}
	}
	byUnit[0].Forms = forms
	return byUnit
}

// addForms appends those of more that forms lacks.
func addForms(forms, more []Form) []Form {
	for _, f := range more {
		if !slices.Contains(forms, f) {
			forms = append(forms, f)
		}
	}
	return forms
}
