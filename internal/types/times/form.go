package times

import (
	"encoding/binary"
	"math/bits"
	"slices"

	"github.com/eau2db/eau2/internal/codec"
	"github.com/eau2db/eau2/internal/types/calendar"
)

// Form is a way to write times: 2006-01-02 15:04:05 up to some length, a fraction, and a zone. A
// text that is written in any other way is a Form of its own, which has nothing but a Tail.
type Form struct {
	Len    uint8  // bytes before the fraction; 0 if Tail is the whole text
	Slash  bool   // the date has / in place of -
	T      bool   // T stands between date and time, in place of a blank
	Digits uint8  // digits of the fraction: 0 to 9, Trimmed or SixOrNone
	Ahead  int32  // UTC offset in seconds
	Tail   string // the zone as written
}

// Fractions whose length depends on the value.
const (
	Trimmed   = 10 + iota // no trailing zeros, as Go writes fractions
	SixOrNone             // six digits unless all are zero, as date functions write fractions
)

const (
	dateLen   = 10
	minuteLen = 16
	secondLen = 19
)

// Forms that eau2 writes itself.
var (
	YearOnly  = Form{Len: 4}
	YearMonth = Form{Len: 7}
	Date      = Form{Len: dateLen}
	Seconds   = Form{Len: secondLen}
	Computed  = Form{Len: secondLen, Digits: SixOrNone}
	Full      = Form{Len: secondLen, Digits: Trimmed}
)

// Verbatim reports whether f is a single text.
func (f Form) Verbatim() bool { return f.Len == 0 }

// HasDay reports whether f writes a whole date.
func (f Form) HasDay() bool { return f.Len >= dateLen }

// HasClock reports whether f writes a time of day.
func (f Form) HasClock() bool { return f.Len > dateLen }

// ordered reports whether later times have greater strings. .5Z comes before Z.
func (f Form) ordered() bool {
	return !f.Verbatim() && (f.Digits < Trimmed || f.Tail < ".")
}

// Append appends the text of t to dst.
func (f Form) Append(dst []byte, t Time) []byte {
	var w Writer
	return w.Append(dst, &f, t)
}

// Writer writes times that often have the date of the one before. The zero value is ready.
type Writer struct {
	day  int64
	date uint64 // the eightDigits of day's year, month and day; 0 before the first time
}

// Append appends the text of t in the form f to dst. It may overwrite the capacity of dst.
func (w *Writer) Append(dst []byte, f *Form, t Time) []byte {
	day, sec := calendar.Divide(t.Sec+int64(f.Ahead), daySeconds)
	if day != w.day || w.date == 0 {
		y, m, d := calendar.Date(int(day))
		w.day, w.date = day, eightDigits(uint32(y%10000*10000+m*100+d))
	}
	const longest = secondLen + 10
	le, at, n := binary.LittleEndian, len(dst), int(f.Len)
	dst = slices.Grow(dst, longest)
	b := (*[longest]byte)(dst[at : at+longest])
	pattern := uint64(dashes)
	if f.Slash {
		pattern = slashes
	}
	le.PutUint64(b[:], pattern|w.date&0xffffffff|w.date>>32&0xffff<<40)
	le.PutUint16(b[8:], 0x3030|uint16(w.date>>48))
	if f.HasClock() {
		b[10] = ' '
		if f.T {
			b[10] = 'T'
		}
		s := uint32(sec)
		pairs := uint64(s/3600) | uint64(s/60%60)<<24 | uint64(s%60)<<48
		tens := pairs * 103 >> 10 & 0x000f00000f00000f
		le.PutUint64(b[11:], colons|tens|(pairs-tens*10)<<8)
	}
	if f.Digits > 0 && (f.Digits < Trimmed || t.Nano != 0) {
		n += putFraction((*[10]byte)(b[n:]), uint32(t.Nano), int(f.Digits))
	}
	if f.Tail == "" {
		return dst[:at+n]
	}
	return append(dst[:at+n], f.Tail...)
}

// The texts 0000-00-, 0000/00/ and 00:00:00 as little-endian words.
const dashes, slashes, colons = 0x2d30302d30303030, 0x2f30302f30303030, 0x30303a30303a3030

// eightDigits returns the decimal digits of n in the bytes of a word, the first in the lowest. It
// splits all halves, and then all pairs, with one multiplication each.
func eightDigits(n uint32) uint64 {
	halves := uint64(n/10000) | uint64(n%10000)<<32
	hundreds := halves * 10486 >> 20 & 0x0000007f0000007f
	pairs := hundreds | (halves-hundreds*100)<<16
	tens := pairs * 103 >> 10 & 0x000f000f000f000f
	return tens | (pairs-tens*10)<<8
}

// putFraction writes a point and nine digits, and returns how many of these bytes a form keeps.
func putFraction(b *[10]byte, nano uint32, digits int) int {
	first := eightDigits(nano / 10)
	b[0], b[9] = '.', byte('0'+nano%10)
	binary.LittleEndian.PutUint64(b[1:], first|0x3030303030303030)
	switch {
	case digits == SixOrNone:
		digits = 6
	case digits == Trimmed && nano%10 != 0:
		digits = 9
	case digits == Trimmed:
		digits = 8 - bits.LeadingZeros64(first)/8
	}
	return 1 + digits
}

// Reader reads times that often have the date and the zone of the one before. The zero value is
// ready.
type Reader struct {
	Form Form // the form of the last time read

	yearMonth, day uint64 // the bytes of the last date
	sec            int64  // midnight of that date, in Unix seconds
	zones          []Form // some with the tails that were seen
}

// Read returns the instant of a text and sets r.Form. ok is false unless that gives the same text
// again.
func (r *Reader) Read(text []byte) (t Time, ok bool) {
	if len(text) < dateLen {
		return t, false
	}
	ym, d := binary.LittleEndian.Uint64(text), uint64(binary.LittleEndian.Uint16(text[8:]))
	if (ym != r.yearMonth || d != r.day || ym == 0) && !r.readDate(ym, d) {
		return t, false
	}
	f := &r.Form
	t.Sec, f.Len, f.T, f.Digits = r.sec, dateLen, false, 0
	at := dateLen
	if len(text) > dateLen {
		if len(text) < minuteLen || text[10] != ' ' && text[10] != 'T' || text[13] != ':' {
			return t, false
		}
		h1, h0, m1, m0 := text[11]-'0', text[12]-'0', text[14]-'0', text[15]-'0'
		hour := int64(h1)*10 + int64(h0)
		if h0 > 9 || hour > 23 || m1 > 5 || m0 > 9 {
			return t, false
		}
		t.Sec, t.Clock = t.Sec+hour*3600+int64(m1*10+m0)*60, true
		f.Len, f.T, at = minuteLen, text[10] == 'T', minuteLen
		if len(text) >= secondLen && text[16] == ':' && text[17]-'0' <= 5 && text[18]-'0' <= 9 {
			t.Sec += int64((text[17]-'0')*10 + text[18] - '0')
			f.Len, at = secondLen, secondLen
			if len(text) > at+1 && text[at] == '.' && text[at+1]-'0' <= 9 {
				for at++; at < min(len(text), secondLen+10) && text[at]-'0' <= 9; at++ {
					t.Nano = t.Nano*10 + int32(text[at]-'0')
				}
				f.Digits = uint8(at - secondLen - 1)
				t.Nano *= lastDigit[f.Digits]
			}
		}
	}
	if string(text[at:]) != f.Tail && !r.readZone(text[at:]) {
		return t, false
	}
	t.Sec -= int64(f.Ahead)
	return t, t.Sec >= firstSec && t.Sec <= lastSec
}

// lastDigit has the nanoseconds that the last of n digits of a fraction counts.
var lastDigit = [...]int32{1e9, 1e8, 1e7, 1e6, 1e5, 1e4, 1e3, 100, 10, 1}

// readDate reads the first eight and the last two bytes of a date.
func (r *Reader) readDate(yearMonth, day uint64) bool {
	var m month
	if !m.set(yearMonth) {
		return false
	}
	number, ok := m.day(byte(day), byte(day>>8))
	if ok {
		r.yearMonth, r.day, r.sec, r.Form.Slash = yearMonth, day, number*daySeconds, yearMonth>>56 == '/'
	}
	return ok
}

func (r *Reader) readZone(tail []byte) bool {
	for i := range r.zones {
		if z := &r.zones[i]; z.Tail == string(tail) {
			r.Form.Tail, r.Form.Ahead = z.Tail, z.Ahead
			return true
		}
	}
	if len(tail) > maxTail {
		return false
	}
	p := parser{s: string(tail)}
	text := p.s
	ahead := p.zone()
	if p.bad || p.s != "" {
		return false
	}
	r.Form.Tail, r.Form.Ahead = text, int32(ahead)
	if len(r.zones) < maxForms {
		r.zones = append(r.zones, r.Form)
	}
	return true
}

const (
	maxForms = 127 // the limit for a chunk or a Scale, so that a code fits an int8
	maxTail  = 64  // bytes
)

func appendForms(b []byte, forms []Form) []byte {
	b = binary.AppendUvarint(b, uint64(len(forms)))
	for _, f := range forms {
		b = codec.AppendFlag(codec.AppendFlag(append(b, f.Len, f.Digits), f.Slash), f.T)
		b = codec.AppendText(binary.AppendVarint(b, int64(f.Ahead)), f.Tail)
	}
	return b
}

func readForms(r *codec.Reader) (forms []Form) {
	for n := r.Count(maxForms); n > 0 && r.Err == nil; n-- {
		f := Form{Len: r.Byte(), Digits: r.Byte(), Slash: r.Flag(), T: r.Flag(), Ahead: int32(r.Varint()), Tail: r.Text()}
		if f.Len > secondLen || f.Digits > SixOrNone || len(f.Tail) > maxTail {
			r.Failf("no time has the form %v", f)
		}
		forms = append(forms, f)
	}
	return forms
}
