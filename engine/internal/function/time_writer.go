package function

import (
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/types/calendar"
	"github.com/eau2db/eau2/internal/types/times"
)

// dateWriter is a compiled format for writing dates.
type dateWriter struct {
	runs       []dateRun
	resolution times.Unit // within which it writes all times alike
	hasDate    bool
	longHours  bool // the hours may exceed 99
}

// dateRun is a text of fixed length with places for pairs of digits, and then any other part.
type dateRun struct {
	text  []byte
	pairs []digitPair
	then  func(dst []byte, m dateTime) []byte // may be nil in the last run
}

type digitPair struct {
	at   int32
	part uint8 // an index of pairCodes, or centuryPair
}

// pairCodes has the codes that are written with two digits.
const (
	pairCodes   = "ymdHisS"
	centuryPair = len(pairCodes)
)

// mysqlWriter returns the writer of a format with MySQL's codes.
func mysqlWriter(format string) (*dateWriter, error) {
	w := &dateWriter{resolution: times.Day}
	return w, w.addFormat(format)
}

// open returns the run to which more can be added.
func (w *dateWriter) open() *dateRun {
	if len(w.runs) == 0 || w.runs[len(w.runs)-1].then != nil {
		w.runs = append(w.runs, dateRun{})
	}
	return &w.runs[len(w.runs)-1]
}

// addFormat adds a format with MySQL's codes.
func (w *dateWriter) addFormat(format string) error {
	w.resolution = min(w.resolution, resolutionOf(format))
	w.hasDate = w.hasDate || hasCode(format, dateCodes)
	for i := 0; i < len(format) && len(w.runs) <= maxRuns; i++ {
		run := w.open()
		if format[i] != '%' || i+1 == len(format) {
			run.text = append(run.text, format[i])
			continue
		}
		i++
		code := format[i]
		switch part := strings.IndexByte(pairCodes, code); {
		case code == 'Y':
			run.addPair(centuryPair)
			run.addPair(0)
		case part >= 0 && (code != 'H' || !w.longHours):
			run.addPair(part)
		case code == cNoZeros && i+1 < len(format):
			i++
			run.then = withoutZeros(format[i])
		case strings.IndexByte(timeCodes, code) >= 0:
			run.then = func(dst []byte, m dateTime) []byte { return m.appendCode(dst, code) }
		default:
			run.then = func(dst []byte, m dateTime) []byte { return m.appendDateCode(dst, code) }
		}
	}
	if len(w.runs) > maxRuns {
		return sqlstate.Errorf(sqlstate.ProgramLimitExceeded, "the format of a date has more than %d codes", maxRuns)
	}
	return nil
}

// maxRuns limits the memory of a dateWriter.
const maxRuns = 1 << 16

func (r *dateRun) addPair(part int) {
	r.pairs = append(r.pairs, digitPair{int32(len(r.text)), uint8(part)})
	r.text = append(r.text, "00"...)
}

// withoutZeros returns a function that appends the part for a code without zeros at its start.
func withoutZeros(code byte) func(dst []byte, m dateTime) []byte {
	return func(dst []byte, m dateTime) []byte {
		start := len(dst)
		dst = m.appendCode(dst, code)
		for start+1 < len(dst) && dst[start] == '0' {
			dst = slices.Delete(dst, start, start+1)
		}
		return dst
	}
}

// twoDigits has the text of each number below 100.
var twoDigits = func() (texts [256][2]byte) {
	for n := range texts {
		append2(texts[n][:0], n)
	}
	return texts
}()

func (w *dateWriter) append(dst []byte, m dateTime) []byte {
	y, mon, d := calendar.Date(m.days)
	year, s := uint32(y), uint32(uint64(m.micros)/second)
	parts := [...]uint8{uint8(year % 100), uint8(mon), uint8(d), uint8(s / 3600), uint8(s / 60 % 60), uint8(s % 60), uint8(s % 60), uint8(year / 100)}
	for i := range w.runs {
		run := &w.runs[i]
		start := len(dst)
		dst = append(dst, run.text...)
		for _, p := range run.pairs {
			at := start + int(p.at)
			*(*[2]byte)(dst[at : at+2]) = twoDigits[parts[p.part]]
		}
		if run.then != nil {
			dst = run.then(dst, m)
		}
	}
	return dst
}

// writing returns the overload of a function that writes a date in a format of this language.
func (l *formatLanguage) writing() []Overload {
	text := prepared(func() Overload {
		writers := formatCache[*dateWriter]{compile: l.writer}
		return text2(func(dst []byte, s, format string) ([]byte, error) {
			if l.anyOrder && strings.IndexByte(s, '%') >= 0 {
				s, format = format, s
			}
			m, ok := parseDateTime(s)
			if !ok {
				return nil, errNull
			}
			w, err := writers.get(format)
			if err != nil {
				return nil, err
			}
			return w.append(dst, m), nil
		})
	})
	native := withConstants(column.String, []column.Type{column.Int, column.String}, func(texts []string) (Kernel, error) {
		w, err := l.writer(texts[1])
		return func(args []*vector.Vec, out *vector.Vec) error {
			return eachString(out, func(dst []byte, i int) ([]byte, error) { return w.append(dst, ofEpoch(args[0].Int[i])), nil })
		}, err
	})
	native.resolution = func(row []column.Value) times.Unit {
		if w, err := l.writer(row[1].Str); err == nil {
			return w.resolution
		}
		return times.Day
	}
	valid := parsesAt(1, l.writer)
	if l.anyOrder { // the format may be the first argument, but then the second is no time
		valid = allOf(valid, constantAt(1, func(format Known) bool {
			_, isTime := parseDateTime(format.Text)
			return !isTime
		}))
	}
	return allSafeIf(valid, withNative(text, native))
}
