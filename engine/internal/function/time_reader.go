package function

import (
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/types/times"
)

// dateReader is a compiled format for reading dates.
type dateReader struct {
	steps            []readStep
	endsWithBlank    bool
	hasDate, hasTime bool // the format has codes for them

	missing     dateParts              // the parts that a string does not give
	mayEndEarly bool                   // a string may end before the format
	ignores     func(rest string) bool // reports whether a string may go on like this after the format
}

// readStep reads one byte or code of a format. Blanks may come before it.
type readStep struct {
	kind stepKind
	code byte
}

type stepKind uint8

const (
	literalStep stepKind = iota
	numberStep           // one of numberCodes
	codeStep
)

// numberCodes has the codes that stand for just one or two digits.
const numberCodes = "mcdeHkhIlisS"

// mysqlReader returns the reader of a format with MySQL's codes. A string need only begin in this
// format. If it ends early, the missing parts of the time are 0.
func mysqlReader(format string) (*dateReader, error) {
	r := newDateReader(format)
	r.mayEndEarly = true
	r.ignores = func(string) bool { return true }
	return r, nil
}

func newDateReader(format string) *dateReader {
	r := &dateReader{hasDate: hasCode(format, dateCodes), hasTime: hasCode(format, timeCodes)}
	r.addSteps(format)
	return r
}

func (r *dateReader) addSteps(format string) {
	for i := 0; i < len(format); i++ {
		r.endsWithBlank = format[i] == ' ' || format[i] == '\t'
		isCode := format[i] == '%' && i+1 < len(format)
		if isCode {
			i++
			if format[i] == cNoZeros && i+1 < len(format) {
				i++
			}
		}
		switch c := format[i]; {
		case r.endsWithBlank:
		case !isCode || c == '%':
			r.steps = append(r.steps, readStep{literalStep, c})
		case c == 'T':
			r.addSteps("%H:%i:%s")
		case c == 'r':
			r.addSteps("%h:%i:%s %p")
		case strings.IndexByte(numberCodes, c) >= 0:
			r.steps = append(r.steps, readStep{numberStep, c})
		default:
			r.steps = append(r.steps, readStep{codeStep, c})
		}
	}
}

const dateBlanks = " \t\u00a0\u202f"

// parse sets the parts that s has, and reports whether it is in the format.
func (r *dateReader) parse(p *dateParts, s string) bool {
	at := 0
	for _, step := range r.steps {
		for at < len(s) && int8(s[at]) <= ' ' {
			if s[at] != ' ' {
				at = len(s) - len(strings.TrimLeft(s[at:], dateBlanks))
				break
			}
			at++
		}
		if at >= len(s) {
			return r.mayEndEarly
		}
		c := s[at]
		at++
		switch step.kind {
		case literalStep:
			if c != step.code {
				return false
			}
		case numberStep:
			n := int(c - '0')
			if n > 9 {
				return false
			}
			if at < len(s) && s[at]-'0' <= 9 {
				n = 10*n + int(s[at]-'0')
				at++
			}
			p.setNumber(step.code, n)
		default:
			if step.code == 'Y' && at+3 <= len(s) {
				if year, end := readDigits(s[:at+3], at-1, 0); end == at+3 {
					p.year, p.hasYear, at = int(year), true, end
					continue
				}
			}
			rest, ok := p.parseCode(s[at-1:], step.code)
			if !ok {
				return false
			}
			at = len(s) - len(rest)
		}
	}
	rest := s[at:]
	if r.endsWithBlank {
		rest = strings.TrimLeft(rest, dateBlanks)
	}
	return rest == "" || r.ignores(rest)
}

// setNumber sets the part for one of numberCodes.
func (p *dateParts) setNumber(code byte, n int) {
	switch code {
	case 'm', 'c':
		p.month = n
	case 'd', 'e':
		p.day = n
	case 'i':
		p.minute = n
	case 's', 'S':
		p.second = n
	default:
		p.hour = n
		p.hour12 = code != 'H' && code != 'k'
	}
}

// read returns the microseconds of s since 1970-01-01, in UTC if it has a time zone. ok is false if
// s has another format, or the date does not exist. Without hasDate, only the time of day counts.
func (r *dateReader) read(s string) (micros int64, ok bool) {
	p := r.missing
	if !r.parse(&p, s) {
		return 0, false
	}
	clock, ok := p.clock()
	if !ok {
		return 0, false
	}
	days, exists := p.date()
	if p.zone != "" {
		shown := int64(days)*(day/second) + clock/second
		sec, known := times.InZone(shown, p.zone)
		if !known {
			return 0, false
		}
		p.ahead = (shown - sec) * second
	}
	micros = int64(days)*day + clock - p.ahead
	if !r.hasDate {
		return micros, r.hasTime
	}
	return micros, exists && micros >= firstMicro && micros <= lastMicro
}

// append appends the date and the time in s, as far as the format has codes for them.
func (r *dateReader) append(dst []byte, s string) ([]byte, error) {
	micros, ok := r.read(s)
	m := ofEpoch(micros)
	m.hasTime = r.hasTime
	switch {
	case !ok:
		return nil, errNull
	case !r.hasDate:
		return appendClock(dst, m.micros), nil
	}
	return m.append(dst), nil
}

// reading returns the overload of a function that reads a date in a format of this language.
func (l *formatLanguage) reading() Overload {
	text := prepared(func() Overload {
		readers := formatCache[*dateReader]{compile: l.reader}
		return text2(func(dst []byte, s, format string) ([]byte, error) {
			r, err := readers.get(format)
			if err != nil {
				return nil, err
			}
			return r.append(dst, s)
		})
	})
	native := withConstants(column.Int, text.Args, func(texts []string) (Kernel, error) {
		r, err := l.reader(texts[1])
		return func(args []*vector.Vec, out *vector.Vec) error {
			strs := args[0].Strings()
			return eachInstant(out, func(i int) (int64, bool) { return r.read(strs[i]) })
		}, err
	})
	return withNative(text, native).safeIf(parsesAt(1, l.reader))
}

// ParsesTimes reports whether an overload of f reads a string in a format.
func (f *Func) ParsesTimes(o *Overload) bool { return f.Time.format != nil && len(o.Args) == 2 }

// SampleDate returns a string from which f, which ParsesTimes, reads a date in a format. ok is
// false if there is none, and then the native form does not take the format.
func (f *Func) SampleDate(format string) (s string, ok bool) {
	s, kind := f.Time.format.sample(format)
	return s, kind.IsTime()
}
