package sqltype

// Separators is what some amounts show of their decimal separator. The zero value has seen none.
type Separators struct {
	HasPoint, HasComma bool // some amount can be read only with this one
}

// Add adds an amount, unless it may as well be something else.
func (s *Separators) Add(a *Amount) {
	if !a.Irregular && !a.Doubtful {
		*s = s.With(Separators{HasPoint: a.Point == '.', HasComma: a.Point == ','})
	}
}

// With returns what the amounts of both show.
func (s Separators) With(o Separators) Separators {
	return Separators{HasPoint: s.HasPoint || o.HasPoint, HasComma: s.HasComma || o.HasComma}
}

// Point returns the decimal separator, or 0 if no amount shows one. If there are both, it returns
// the preferred one, or else the point: plain numbers then keep their meaning.
func (s Separators) Point(preferred byte) byte {
	switch {
	case s.HasPoint && s.HasComma && preferred != 0:
		return preferred
	case s.HasPoint:
		return '.'
	case s.HasComma:
		return ','
	}
	return 0
}
