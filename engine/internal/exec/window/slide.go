package window

// monoid is a way to combine rows. Its zero value of T stands for no rows.
type monoid[T any] struct {
	add  func(to T, i int32) T // may change to
	plus func(a, b T) T        // changes neither
}

// of returns the aggregate of the rows of s.
func (m *monoid[T]) of(s span) (x T) {
	for i := s.lo; i < s.hi; i++ {
		x = m.add(x, i)
	}
	return x
}

// slider has the aggregate of a span that moves forward. It is a queue made of two stacks: a row is
// combined once when it comes in, and once when it moves to the front.
type slider[T any] struct {
	span
	mid   int32
	front []T // front[k] has the k+1 rows before mid
	back  T   // the rows from mid on
}

// slide returns the aggregate of the rows of to.
func (s *slider[T]) slide(m *monoid[T], to span) T {
	var none T
	switch {
	case to.lo >= s.hi || to.lo < s.lo || to.hi < s.hi:
		s.mid, s.hi, s.back = to.lo, to.lo, none
	case to.lo > s.mid:
		s.front = s.front[:0]
		for i, rest := s.hi-1, none; i >= to.lo; i-- {
			rest = m.plus(m.add(none, i), rest)
			s.front = append(s.front, rest)
		}
		s.mid, s.back = s.hi, none
	}
	for s.lo = to.lo; s.hi < to.hi; s.hi++ {
		s.back = m.add(s.back, s.hi)
	}
	if s.lo == s.mid {
		return s.back
	}
	return m.plus(s.front[s.mid-1-s.lo], s.back)
}

// slide calls result for each row with the aggregate of its frame, and the number of rows in it
// that count. Without such rows, the result is NULL.
func slide[T comparable](r *run, counts counter, m monoid[T], result func(i int, x T, n int32)) {
	if r.call.Distinct && !r.call.Func.Idempotent {
		slideDistinct(r, counts, m, result)
		return
	}
	if r.summing {
		r.sumUp(counts, func(s span) any { return m.of(s) }, func(a, b any) any { return m.plus(a.(T), b.(T)) })
		return
	}
	before, hasBefore := r.carry.before.value.(T)
	after, hasAfter := r.carry.after.value.(T)
	carried := r.carried()
	var sliders [3]slider[T]
	for i, frame := range r.pieces {
		n := counts.in(frame) + carried
		if n == 0 {
			r.setNull(i)
			continue
		}
		x := sliders[0].slide(&m, frame[0])
		for k := 1; k < len(frame); k++ {
			x = m.plus(x, sliders[k].slide(&m, frame[k]))
		}
		if hasBefore {
			x = m.plus(before, x)
		}
		if hasAfter {
			x = m.plus(x, after)
		}
		result(int(i), x, n)
	}
}
