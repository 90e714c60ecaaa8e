package sor

import "slices"

// maxScreenedCodes is the size of the dictionary up to which a worker remembers its screened texts.
const maxScreenedCodes = 1 << 18

// screenedCodes remembers which texts of a column's dictionary have passed the screen of its
// Converter. Dates and labels repeat, and the builder has to look them up anyway.
type screenedCodes struct {
	passed []bool // by code
	// isOff says that the last vector needed a cast. The next one will likely do so, too.
	isOff bool

	codes, starts, ends []uint32 // the texts of a vector that are new
}

// extendScreened appends a column of texts that need no cast, and reports whether it has. It
// screens only those whose codes are new.
func (w *worker) extendScreened(j int, text []byte, starts, ends []uint32) bool {
	b, s := w.builders[j], &w.screenedCodes[j]
	before := b.Len()
	if _, hasCodes := b.Codes(); !hasCodes || s.isOff || w.unused[j] {
		return false
	}
	b.ExtendStrings(text, starts, ends)
	if codes, hasCodes := b.Codes(); hasCodes {
		starts, ends = s.addNew(codes[before:], starts, ends)
	}
	w.screened = w.converters[j].ScreenTexts(w.screened[:0], text, starts, ends)
	if len(w.screened) == 0 {
		return true
	}
	for _, code := range s.codes {
		s.passed[code] = false
	}
	b.Truncate(before)
	return false
}

// addNew marks the codes of a vector as passed, and returns the texts of those that were not.
func (s *screenedCodes) addNew(codes, starts, ends []uint32) (_, _ []uint32) {
	s.codes, s.starts, s.ends = s.codes[:0], s.starts[:0], s.ends[:0]
	passed := s.passed
	for row, code := range codes {
		if int(code) < len(passed) && passed[code] || ends[row] < starts[row] {
			continue
		}
		s.starts, s.ends = append(s.starts, starts[row]), append(s.ends, ends[row])
		if code >= maxScreenedCodes {
			continue
		}
		if more := int(code) + 1 - len(passed); more > 0 {
			passed = slices.Grow(passed, more)[:code+1]
		}
		passed[code], s.codes = true, append(s.codes, code)
	}
	s.passed = passed
	return s.starts, s.ends
}
