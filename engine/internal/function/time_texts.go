package function

import (
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/types/jsontext"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/internal/types/times"
)

// These functions convert between times and texts as PostgreSQL and DuckDB do. They take a value,
// its fully encoded type, the session's zone and a TimeStyle. In a list, struct or map they convert
// all parts that are times. A string that is no time stays as it is.
var (
	// WriteTimes returns times in ISO form, and an instant as a local time with its offset.
	WriteTimes = ofTimeTexts("WRITTEN TIME", (*TimeTexts).write, false)
	// ReadTimes returns texts as values of the type. An instant without an offset is a local time in
	// the zone, and the other types ignore an offset. It reports the rows that lose something.
	ReadTimes = ofTimeTexts("READ TIME", (*TimeTexts).read, true)
)

// TimeStyle has the options of WriteTimes and ReadTimes. Plans have their numbers.
type TimeStyle int64

// The options.
const (
	WithT       TimeStyle = 1 << iota // write 2024-01-05T09:30:00+00:00
	KeepUnusual                       // leave the spellings that DuckDB reads as VARCHAR
	CutNanos                          // read six digits of a fraction
	RoundNanos                        // the same, but round
)

// TimeTexts computes WriteTimes and ReadTimes. It is for one goroutine.
type TimeTexts struct {
	zone    times.Zone
	inUTC   bool
	style   TimeStyle
	instant times.Form // the form of the last instant
	reader  times.Reader
	writer  times.Writer
	dropped bool // read has left out an offset or digits, which were not zero
	isTime  bool // read has parsed a date or a timestamp
}

// NewTimeTexts returns the conversions for a zone. It fails if there is no such zone.
func NewTimeTexts(zone string, style TimeStyle) (*TimeTexts, error) {
	c := &TimeTexts{inUTC: times.IsUTC(zone), style: style}
	c.instant = c.localForm(column.Timestamp)
	return c, c.zone.Choose(zone)
}

// convertTime appends the new text of s, which has the kind k. If s stays as it is, it appends
// nothing and returns false.
type convertTime func(c *TimeTexts, dst []byte, s string, k *sqltype.Kind) (_ []byte, changed bool)

func ofTimeTexts(name string, convert convertTime, readsSpellings bool) *Func {
	prepare := func(t sqltype.Type) Kernel {
		var c *TimeTexts
		tree := sqltype.NewTree(t)
		return func(args []*vector.Vec, out *vector.Vec) (err error) {
			if c == nil {
				if c, err = NewTimeTexts(args[2].Text(0), TimeStyle(args[3].Int[0])); err != nil {
					return err
				}
			}
			texts := args[0].Strings()
			return eachString(out, func(dst []byte, i int) ([]byte, error) {
				c.dropped = false
				if t.IsNested() && jsontext.Valid(texts[i]) {
					dst = c.appendParts(dst, texts[i], tree, convert)
				} else if t.IsNested() && readsSpellings {
					dst = c.appendSpelled(dst, texts[i], tree)
				} else if text, changed := convert(c, dst, texts[i], &t.Kind); changed {
					dst = text
				} else {
					dst = append(dst, texts[i]...)
				}
				if c.dropped {
					out.Lost = append(out.Lost, int32(i))
				}
				return dst, nil
			})
		}
	}
	args := []column.Type{column.String, column.String, column.String, column.Int}
	return withKind(name, Overload{Args: args, Result: column.String, Prepare: WithType(1, prepare)}.safeIf(zoneAt(2)))
}

// appendParts appends a JSON value of the type t, with its times converted.
func (c *TimeTexts) appendParts(dst []byte, value string, t *sqltype.Tree, convert convertTime) []byte {
	first := jsontext.First(value)
	if first == '"' {
		if text, changed := convert(c, append(dst, '"'), jsontext.Text(value), &t.Kind); changed {
			return append(text, '"')
		}
	}
	if first != '[' && first != '{' || t == sqltype.AnyTree {
		return append(dst, value...)
	}
	rest, n := value, 0
	appendNext := func(part string, t *sqltype.Tree) { // the marks and blanks before the part are kept
		before, after, _ := strings.Cut(rest, part)
		dst, rest = c.appendParts(append(dst, before...), part, t, convert), after
	}
	start := strings.IndexByte(value, first) + 1
	dst, rest = append(dst, value[:start]...), value[start:]
	for key, part := range jsontext.Members(value) {
		inner := t.Inner
		if key != "" {
			appendNext(key, t.Key)
			if at := t.Find(jsontext.Text(key)); at >= 0 {
				inner = t.Parts[at]
			} else if n < len(t.Parts) && jsontext.Text(key) == sqltype.RowMember(n) {
				inner = t.Parts[n]
			}
		}
		appendNext(part, inner)
		n++
	}
	return append(dst, rest...)
}

// localForm returns the form of a date, or of a timestamp without a zone.
func (c *TimeTexts) localForm(of column.TextKind) times.Form {
	if of == column.Date {
		return times.Date
	}
	form := times.Full
	form.T = c.style&WithT != 0
	return form
}

// WrittenForm returns the form in which WriteTimes writes all times of a scale. ok is false if
// there are several.
func (c *TimeTexts) WrittenForm(s *times.Scale, k sqltype.Kind) (form times.Form, ok bool) {
	stays := func(f times.Form) bool { return f.Verbatim() && c.keeps(f.Tail, k.Order) }
	if !k.Of.IsTime() || slices.ContainsFunc(s.Forms, stays) {
		return form, false
	}
	form = c.localForm(k.Of)
	if !k.IsInstant() {
		return form, true
	}
	last := form
	c.zone.SetOffset(&form, s.Unit.Time(s.Lo))
	c.zone.SetOffset(&last, s.Unit.Time(s.Hi))
	return form, c.zone.IsFixed() && form == last && int64(form.Ahead)*second == c.zone.Ahead(0)
}

func (c *TimeTexts) write(dst []byte, s string, k *sqltype.Kind) (_ []byte, changed bool) {
	if k.Of == column.Time {
		micros, ok := times.ParseTimeOfDay(s)
		if !ok || c.style&KeepUnusual != 0 && hasMeridiem(s) {
			return dst, false
		}
		return times.AppendTimeOfDay(dst, micros), true
	}
	if !k.Of.IsTime() {
		return dst, false
	}
	t, ok := c.reader.Read(bytesOf(s))
	if !ok {
		t, ok = k.Time(s)
		if !ok || c.keeps(s, k.Order) {
			return dst, false
		}
	}
	if k.IsInstant() {
		c.zone.SetOffset(&c.instant, t)
		return c.writer.Append(dst, &c.instant, t), true
	}
	form := c.localForm(k.Of)
	return c.writer.Append(dst, &form, t), true
}

// keeps reports whether WriteTimes leaves the time s as it is. DuckDB detects dates of three
// numbers. Unless the year is first, a time of day needs seconds, and AM or PM just if the month
// is.
func (c *TimeTexts) keeps(s string, o times.Order) bool {
	if c.style&KeepUnusual == 0 {
		return false
	}
	s = strings.TrimSpace(s)
	clock := strings.TrimLeft(s, "0123456789-/.")
	date := s[:len(s)-len(clock)]
	firstMark, lastMark := strings.IndexAny(date, "-/."), strings.LastIndexAny(date, "-/.")
	switch {
	case firstMark == lastMark:
		return true
	case clock == "":
		return false
	case firstMark == len("2024"):
		return hasMeridiem(clock)
	}
	return strings.Count(clock, ":") != 2 || hasMeridiem(clock) != (o&times.MonthFirst != 0)
}

// hasMeridiem reports whether a time ends with AM or PM.
func hasMeridiem(s string) bool {
	s = strings.TrimRight(s, ". ")
	return s != "" && s[len(s)-1]|0x20 == 'm' && !strings.Contains(s, "/")
}

// ReadsAsIs reports whether ReadTimes changes no time of a scale.
func (c *TimeTexts) ReadsAsIs(s *times.Scale, k sqltype.Kind) bool {
	changes := func(f times.Form) bool { return c.changesZone(f.HasZone(), &k) }
	return s.Unit%times.Micro == 0 && !slices.ContainsFunc(s.Forms, changes)
}

// changesZone reports whether a text with or without a zone means something else in the kind k
// than to the rest of the engine.
func (c *TimeTexts) changesZone(zoned bool, k *sqltype.Kind) bool {
	if k.IsInstant() {
		return !zoned && !c.inUTC
	}
	return zoned
}

// Read is ReadTimes for one value without parts. dropped says that it needs a warning.
func (c *TimeTexts) Read(s string, k sqltype.Kind) (_ string, dropped bool) {
	c.dropped = false
	if text, changed := c.read(nil, s, &k); changed {
		return string(text), c.dropped
	}
	return s, false
}

// AppendRead is Read that appends the new text. If s stays as it is, it appends nothing. isTime
// says that s is a date or a timestamp.
func (c *TimeTexts) AppendRead(dst []byte, s string, k *sqltype.Kind) (_ []byte, dropped, isTime bool) {
	c.dropped, c.isTime = false, false
	dst, _ = c.read(dst, s, k)
	return dst, c.dropped, c.isTime
}

// ReadParts is Read for the text of a nested value.
func (c *TimeTexts) ReadParts(s string, t *sqltype.Tree) (_ string, dropped bool) {
	c.dropped = false
	var text []byte
	if jsontext.Valid(s) {
		text = c.appendParts(nil, s, t, (*TimeTexts).read)
	} else {
		text = c.appendSpelled(nil, s, t)
	}
	return string(text), c.dropped
}

// appendSpelled is appendParts for a text that is no JSON, such as {"2024-01-05 10:00"}. It becomes
// JSON only if a time changes.
func (c *TimeTexts) appendSpelled(dst []byte, s string, t *sqltype.Tree) []byte {
	json := spelledAsJSON(strings.TrimSpace(s), t)
	if jsontext.BeginsNested(json) && jsontext.Valid(json) {
		if text := c.appendParts(dst, json, t, (*TimeTexts).read); string(text[len(dst):]) != json {
			return text
		}
	}
	return append(dst, s...)
}

func (c *TimeTexts) cutsNanos() bool { return c.style&(CutNanos|RoundNanos) != 0 }

func (c *TimeTexts) read(dst []byte, s string, k *sqltype.Kind) (_ []byte, changed bool) {
	if k.Of == column.Time {
		micros, zoned, ok := times.ParseLocalTimeOfDay(s)
		cuts := ok && c.cutsNanos() && times.HasNanos(s)
		if cuts || ok && zoned {
			inUTC, _ := times.ParseTimeOfDay(s)
			c.dropped = c.dropped || inUTC != micros || cuts
			return times.AppendTimeOfDay(dst, micros), true
		}
	} else if !k.Of.IsTime() {
		return dst, false
	}
	t, ok := c.reader.Read(bytesOf(s))
	instant := t
	t.Sec += int64(c.reader.Form.Ahead)
	zoned := ok && c.reader.Form.HasZone()
	if !ok {
		if t, zoned, ok = times.ParseLocal(s, k.Order); zoned {
			instant, _ = times.Parse(s, k.Order)
		}
	}
	c.isTime = ok
	cuts := t.Nano%1e3 != 0 && c.cutsNanos() && k.Of == column.Timestamp
	if !ok && k.Of.IsTime() && strings.EqualFold(s, "epoch") {
		form := c.localForm(k.Of)
		form.T = false
		return c.writer.Append(dst, &form, times.Time{}), true
	}
	if !ok || !cuts && !c.changesZone(zoned, k) {
		return dst, false
	}
	switch {
	case k.IsInstant() && zoned:
		t = instant
	case k.IsInstant():
		t, _ = c.zone.FromLocal(t)
	case zoned && k.Of != column.Date: // the day that is written is what a cast to DATE asks for
		c.dropped = c.dropped || instant.Sec != t.Sec
	}
	if cuts {
		c.dropped = true
		micros, _ := times.Micro.Number(t)
		if c.style&RoundNanos != 0 && t.Nano%1e3 >= 500 {
			micros = min(micros+1, lastMicro)
		}
		t = times.Micro.Time(micros)
	}
	if !t.InRange() {
		return dst, false
	}
	return c.writer.Append(dst, &times.Full, t), true
}
