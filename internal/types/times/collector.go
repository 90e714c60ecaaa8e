package times

import (
	"encoding/binary"
	"math"
	"slices"

	"github.com/eau2db/eau2/internal/kernel"
)

// Collector splits the strings of a chunk into numbers and forms. Call Reset first.
type Collector struct {
	Numbers []int64 // 0 for verbatim forms
	Codes   []int8  // index in forms; anything for NULL

	unit   Unit
	forms  []Form
	padded []bool // whether each form had a fraction with a trailing zero
	some   bool   // some form is not verbatim
	last   int    // the form of the last time
	reader Reader
	months *months // nil until AddLike needs them
}

// FewTexts is the number of distinct strings, such as n/a, that a chunk may have before its first
// time.
const FewTexts = 4

// Reset empties c for the next chunk.
func (c *Collector) Reset() {
	*c = Collector{Numbers: c.Numbers[:0], Codes: c.Codes[:0], unit: Day, reader: c.reader, months: c.months}
}

// AddNull adds the slot of a NULL.
func (c *Collector) AddNull() { c.Numbers, c.Codes = append(c.Numbers, 0), append(c.Codes, 0) }

// Truncate drops the rows from n on.
func (c *Collector) Truncate(n int) { c.Numbers, c.Codes = c.Numbers[:n], c.Codes[:n] }

// Add adds a string. It returns false, and adds nothing, if the chunk should keep strings.
func (c *Collector) Add(text []byte) bool {
	t, ok := c.reader.Read(text)
	if !ok {
		return c.addVerbatim(text)
	}
	f := &c.reader.Form
	return c.add(t, f, f.isPadded(text))
}

// AddTime is Add for the text of t in a form that is not verbatim, without making that text.
func (c *Collector) AddTime(t Time, f Form) bool {
	switch {
	case f.Digits >= Trimmed && t.Nano == 0:
		f.Digits = 0
	case f.Digits == SixOrNone:
		f.Digits = 6
	case f.Digits == Trimmed:
		f.Digits = 9
		for rest := uint32(t.Nano); rest%10 == 0; rest /= 10 {
			f.Digits--
		}
		return c.add(t, &f, false)
	}
	return c.add(t, &f, f.Digits > 0 && t.Nano%lastDigit[f.Digits-1] == 0)
}

// add adds a time that was read in the form f. padded says that its fraction ends with a zero.
func (c *Collector) add(t Time, f *Form, padded bool) bool {
	if u := f.unit(); u < c.unit && !c.refine(u) {
		return false
	}
	n, ok := c.unit.Number(t)
	if !ok || (!c.some || !c.forms[c.last].writes(f, padded)) && !c.find(f, padded) {
		return false
	}
	if padded {
		c.padded[c.last] = true
	}
	c.Numbers, c.Codes = append(c.Numbers, n), append(c.Codes, int8(c.last))
	return true
}

// AddLike adds the strings text[start[i]:end[i]] for as long as they have the form of the last
// time, and returns their number. It is faster than Add, and leaves rare forms to that.
func (c *Collector) AddLike(text []byte, start, end []uint32) (n int) {
	if !c.some || len(start) == 0 {
		return 0
	}
	f := &c.forms[c.last]
	if f.Len == minuteLen || f.Digits > 6 || f.Ahead != 0 || f.unit() != c.unit {
		return 0
	}
	if c.months == nil {
		c.months = new(months)
	}
	at := len(c.Numbers)
	numbers := slices.Grow(c.Numbers, len(start))[:at+len(start)]
	if f.Len == dateLen && f.Tail == "" {
		n = c.months.readDates(numbers[at:], f.separator(), text, start, end)
	} else if f.HasClock() {
		n = c.readLike(numbers[at:], f, text, start, end)
	}
	c.Numbers, c.Codes = numbers[:at+n], append(c.Codes, make([]int8, n)...)
	for i := at; c.last != 0 && i < at+n; i++ {
		c.Codes[i] = int8(c.last)
	}
	return n
}

// readLike sets the numbers of the first times that have the form f, which is the last one and has
// seconds. It returns how many there are.
func (c *Collector) readLike(numbers []int64, f *Form, text []byte, start, end []uint32) (n int) {
	tail, between := int(f.Len)+int(f.Digits)+int(min(f.Digits, 1)), byte(' ')
	if f.T {
		between = 'T'
	}
	perSecond, perDigit := int64(Second/c.unit), int64(lastDigit[f.Digits])/int64(c.unit)
	size, separator := uint32(tail+len(f.Tail)), f.separator()
	for ; n < len(start) && end[n]-start[n] == size; n++ {
		s := text[start[n]:end[n]]
		yearMonth := binary.LittleEndian.Uint64(s)
		m := c.months.of(yearMonth)
		if m.text != yearMonth && !m.set(yearMonth) || s[7] != separator {
			break
		}
		day, ok := m.day(s[8], s[9])
		if !ok || tail < len(s) && string(s[tail:]) != f.Tail {
			break
		}
		// The colons become 0 and the digits their values. A sum overflows if its byte is too large.
		x := binary.LittleEndian.Uint64(s[11:secondLen]) ^ colons
		pairs := x*10 + x>>8
		if (x|(x+0x767a7f767a7f767d))&0x8080808080808080 != 0 || byte(pairs) > 23 || s[10] != between {
			break
		}
		number := day*daySeconds + int64(pairs&0xff*3600+pairs>>24&0xff*60+pairs>>48&0xff)
		if tail > secondLen {
			fraction, bad := int64(0), s[secondLen] != '.'
			for _, digit := range s[secondLen+1 : tail] {
				fraction, bad = fraction*10+int64(digit-'0'), bad || digit-'0' > 9
			}
			if bad {
				break
			}
			number, c.padded[c.last] = number*perSecond+fraction*perDigit, c.padded[c.last] || s[tail-1] == '0'
		}
		numbers[n] = number
	}
	return n
}

// AddAllLike adds the strings text[start[i]:end[i]] if all are times whose forms differ from that
// of the last time at most in their fractions, and otherwise none. It does not add the first
// nanoseconds. A NULL ends before it starts.
func (c *Collector) AddAllLike(text []byte, start, end []uint32) bool {
	if !c.some {
		return false
	}
	before := len(c.Codes)
	for i := 0; i < len(start); i++ {
		if end[i] < start[i] {
			c.AddNull()
		} else if !c.addIfLike(text[start[i]:end[i]]) {
			c.Truncate(before)
			return false
		}
		i += c.AddLike(text, start[i+1:], end[i+1:])
	}
	return true
}

func (c *Collector) addIfLike(text []byte) bool {
	t, ok := c.reader.Read(text)
	f := &c.reader.Form
	addsNanos := f.Digits > 6 && c.unit != Nano
	return ok && !addsNanos && c.forms[c.last].like(f) && c.add(t, f, f.isPadded(text))
}

// isPadded reports whether the fraction of a text that was read in the form f ends with a zero.
func (f *Form) isPadded(text []byte) bool {
	return f.Digits > 0 && text[secondLen+int(f.Digits)] == '0'
}

// AddNumbers adds times for as long as c has their unit and their forms already, and returns their
// number. codes has the index of each in forms, or is nil for the first.
func (c *Collector) AddNumbers(u Unit, forms []Form, numbers []int64, codes []int8) (n int) {
	for c.some && u == c.unit && n < len(numbers) {
		f, end := forms[0], len(numbers)
		if codes != nil {
			f = forms[codes[n]]
		}
		isSix := f.Digits == SixOrNone && u == Micro // the same as six digits while the times have fractions
		if isSix {
			f.Digits = 6
		}
		own := slices.Index(c.forms, f)
		if own < 0 || f.Verbatim() {
			break
		}
		for i := n; i < end && (codes != nil || isSix); i++ {
			if codes != nil && codes[i] != codes[n] || isSix && numbers[i]%1e6 == 0 {
				end = i
			}
		}
		if end == n {
			break
		}
		c.addRun(numbers[n:end], own)
		n = end
	}
	return n
}

// addRun adds times in one of the forms of c.
func (c *Collector) addRun(numbers []int64, form int) {
	at, digits := len(c.Codes), c.forms[form].Digits
	if len(numbers) > cap(c.Numbers)-len(c.Numbers) { // append would add only a quarter
		c.Numbers = slices.Grow(c.Numbers, len(c.Numbers)+len(numbers))
	}
	c.Numbers, c.Codes = append(c.Numbers, numbers...), slices.Grow(c.Codes, len(numbers))[:at+len(numbers)]
	codes := c.Codes[at:]
	for i := range codes {
		codes[i] = int8(form)
	}
	c.last = form
	if !c.padded[form] && 0 < digits && digits < Trimmed {
		endsWithZero := func(n int64) bool { return c.unit.Time(n).Nano%lastDigit[digits-1] == 0 }
		c.padded[form] = slices.ContainsFunc(numbers, endsWithZero)
	}
}

// writes reports whether f gives the same text as the form in which a time was read.
func (f *Form) writes(read *Form, padded bool) bool {
	return (f.Digits == read.Digits || f.Digits == Trimmed && !padded) && f.like(read)
}

// like reports whether f and g differ in nothing but their fractions.
func (f *Form) like(g *Form) bool {
	return f.Len == g.Len && f.T == g.T && f.Slash == g.Slash && f.Ahead == g.Ahead && f.Tail == g.Tail
}

// find sets c.last to a form for a time. Fractions of several lengths share one while none of them
// ends with a zero.
func (c *Collector) find(read *Form, padded bool) bool {
	for i := range c.forms {
		if c.forms[i].writes(read, padded) {
			c.last = i
			return true
		}
	}
	for i := range c.forms {
		if f := &c.forms[i]; !padded && !c.padded[i] && f.like(read) {
			f.Digits, c.last = Trimmed, i
			return true
		}
	}
	if !c.addForm(*read) {
		return false
	}
	c.last, c.some = len(c.forms)-1, true
	return true
}

func (c *Collector) addForm(f Form) bool {
	if len(c.forms) == maxForms {
		return false
	}
	c.forms, c.padded = append(c.forms, f), append(c.padded, false)
	return true
}

func (c *Collector) addVerbatim(text []byte) bool {
	code := slices.IndexFunc(c.forms, func(f Form) bool { return f.Verbatim() && f.Tail == string(text) })
	if code < 0 {
		if code = len(c.forms); len(text) > maxTail || !c.some && code == FewTexts || !c.addForm(Form{Tail: string(text)}) {
			return false
		}
	}
	c.Numbers, c.Codes = append(c.Numbers, 0), append(c.Codes, int8(code))
	return true
}

// HasTimes reports whether c has got an ISO time.
func (c *Collector) HasTimes() bool { return c.some }

// refine changes to a smaller unit. It returns false if a number would not fit.
func (c *Collector) refine(u Unit) bool {
	for _, n := range c.Numbers {
		if _, ok := u.Number(c.unit.Time(n)); !ok {
			return false
		}
	}
	for i := range c.Numbers {
		c.Numbers[i] *= int64(c.unit / u)
	}
	c.unit = u
	return true
}

// AppendText appends the text of a row that is not NULL.
func (c *Collector) AppendText(dst []byte, row int) []byte {
	return c.forms[c.Codes[row]].Append(dst, c.unit.Time(c.Numbers[row]))
}

// Notes describes the rows, and returns how many of them have ISO times. isNull may be nil. Forms
// that no row has any more are dropped.
func (c *Collector) Notes(isNull func(row int) bool) (n *Notes, iso int) {
	if iso = len(c.Numbers); iso > 0 && isNull == nil && c.some && len(c.forms) == 1 {
		lo, hi := kernel.MinMax(c.Numbers)
		return OfOneForm(c.forms[0], c.unit, lo, hi, int64(iso)), iso
	}
	n, iso = &Notes{Unit: c.unit, Lo: math.MaxInt64, Hi: math.MinInt64}, 0
	var used [maxForms]bool
	for row, code := range c.Codes {
		if isNull != nil && isNull(row) {
			c.Numbers[row], c.Codes[row] = 0, maxForms
			continue
		}
		f := &c.forms[code]
		if !used[code] {
			n.Forms = append(n.Forms, *f)
			used[code] = true
			n.Clock = n.Clock || f.HasClock()
			if f.Verbatim() {
				n.Look(f.Tail)
			}
		}
		if f.Verbatim() {
			n.Sample(f.Tail)
			continue
		}
		iso++
		if n.Seen < SampleSize {
			n.Seen++
			n.Clear++
		}
		n.Lo, n.Hi = min(n.Lo, c.Numbers[row]), max(n.Hi, c.Numbers[row])
	}
	slices.SortStableFunc(n.Forms, compareForms) // a Scale's order, so that most chunks share its codes
	var renamed [256]int8
	for code, f := range c.forms {
		renamed[code] = int8(slices.Index(n.Forms, f))
	}
	for row, code := range c.Codes {
		c.Codes[row] = renamed[uint8(code)]
	}
	c.forms = n.Forms
	n.OfDay, n.Zone = 0, false // Append keeps them only for strings
	return n, iso
}

// FirstClasses appends those of the first values to an empty Sample. Call it after Notes. isNull
// may be nil.
func (c *Collector) FirstClasses(s Sample, isNull func(row int) bool) Sample {
	if len(c.forms) == 1 && !c.forms[0].Verbatim() && isNull == nil {
		return s.With(Run{ClearTime, len(c.Codes)})
	}
	var classes [maxForms]Class
	for code, f := range c.forms {
		classes[code] = ClearTime
		if f.Verbatim() {
			classes[code] = ClassOf(f.Tail)
		}
	}
	for row, values := 0, 0; row < len(c.Codes) && values < SampleSize; row++ {
		if isNull != nil && isNull(row) {
			continue
		}
		if class := classes[c.Codes[row]]; class != NoValue {
			s, values = s.Append(Run{class, 1}), values+1
		}
	}
	return s
}
