package times

import (
	"encoding/binary"

	"github.com/eau2db/eau2/internal/calendar"
	"github.com/eau2db/eau2/internal/codec"
)

// Form is a way to write times: 2006-01-02 15:04:05 up to some length, a fraction, and a zone. A
// text that is written in any other way is a Form of its own, which has nothing but a Tail.
type Form struct {
	Len    uint8  // of what stands before the fraction; 0 if Tail is the whole text
	Slash  bool   // the date has / in place of -
	T      bool   // T stands between date and time, in place of a blank
	Digits uint8  // of the fraction: 0 to 9, Trimmed or SixOrNone
	Ahead  int32  // UTC offset in seconds
	Tail   string // the zone as written
}

// Fractions whose length depends on the value.
const (
	Trimmed   = 10 + iota // without trailing zeros, as Go writes them
	SixOrNone             // as date functions write them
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
	text [secondLen]byte // begins with the date of day, unless it is zero
}

// Append appends the text of t in the form f to dst.
func (w *Writer) Append(dst []byte, f *Form, t Time) []byte {
	day, sec := calendar.Divide(t.Sec+int64(f.Ahead), daySeconds)
	b := &w.text
	if day != w.day || b[0] == 0 {
		w.day = day
		calendar.Append(b[:0], int(day))
	}
	b[4], b[7] = '-', '-'
	if f.Slash {
		b[4], b[7] = '/', '/'
	}
	if f.HasClock() {
		b[10] = ' '
		if f.T {
			b[10] = 'T'
		}
		h, m, s := byte(uint32(sec)/3600), byte(uint32(sec)/60%60), byte(uint32(sec)%60)
		*(*[8]byte)(b[11:]) = [8]byte{'0' + h/10, '0' + h%10, ':', '0' + m/10, '0' + m%10, ':', '0' + s/10, '0' + s%10}
	}
	dst = append(dst, b[:f.Len]...)
	if f.Digits > 0 && (f.Digits < Trimmed || t.Nano != 0) {
		dst = appendFraction(dst, uint32(t.Nano), int(f.Digits))
	}
	return append(dst, f.Tail...)
}

func appendFraction(dst []byte, nano uint32, digits int) []byte {
	b := [10]byte{'.'}
	for i := 9; i > 0; i-- {
		b[i], nano = byte('0'+nano%10), nano/10
	}
	switch digits {
	case SixOrNone:
		digits = 6
	case Trimmed:
		for digits = 9; b[digits] == '0'; digits-- {
		}
	}
	return append(dst, b[:1+digits]...)
}

// Reader reads times that often have the date and the zone of the one before. The zero value is
// ready.
type Reader struct {
	Form Form // of the last time

	yearMonth, day uint64 // the bytes of the last date
	sec            int64  // its midnight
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
	// The separators become 0 and the digits their values. All other bytes give more than 9.
	const dashes, slashes, six, high = 0x2d30302d30303030, 0x2f30302f30303030, 0x0606060606060606, 0xf0f0f0f0f0f0f0f0
	a, b, slash := yearMonth^dashes, day^0x3030, yearMonth>>56 == '/'
	if slash {
		a = yearMonth ^ slashes
	}
	if (a|(a+six)|b|(b+six))&high != 0 || a>>32&0xff|a>>56 != 0 {
		return false
	}
	y := int(a&0xf*1000 + a>>8&0xf*100 + a>>16&0xf*10 + a>>24&0xf)
	m, d := int(a>>40&0xf*10+a>>48&0xf), int(b&0xf*10+b>>8)
	if m < 1 || m > 12 || d < 1 || d > calendar.DaysInMonth(y, m) {
		return false
	}
	r.yearMonth, r.day, r.sec, r.Form.Slash = yearMonth, day, int64(calendar.Day(y, m, d))*daySeconds, slash
	return true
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
	maxForms = 127 // of a chunk or a Scale, so that a code fits an int8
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
