package function

import (
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/eau2db/eau2/internal/sorting"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/types/calendar"
	"github.com/eau2db/eau2/internal/types/times"
)

// These are TO_CHAR with all of PostgreSQL's patterns for times: of a timestamp, of an instant,
// and of an interval or a time of day.
var (
	LocalToChar    = toChar("LOCAL", "")
	InstantToChar  = toChar("INSTANT", "UTC")
	IntervalToChar = partial(strict("INTERVAL TO_CHAR", prepared(intervalToChar)))
)

func toChar(name, zone string) *Func {
	language := formatLanguage{writer: func(format string) (*dateWriter, error) { return postgresWriter(format, zone) }}
	return &Func{Name: name + " TO_CHAR", Class: classDate, Usage: "TO_CHAR(date, format)", Overloads: language.writing()}
}

// timePattern is a pattern of TO_CHAR. One with neither number nor word stands for its text.
type timePattern struct {
	name   string
	width  int // numbers are padded with zeros and words with blanks, except with FM
	number func(m dateTime) int64
	word   func(m dateTime) string
	text   string
	clock  bool // the pattern needs only the time of day
}

// timePatterns returns all patterns, the longer ones first.
var timePatterns = sync.OnceValue(func() []timePattern {
	all := slices.Concat(clockPatterns(), datePatterns(), wordPatterns())
	sorting.Stable(all, func(a, b timePattern) int { return len(b.name) - len(a.name) })
	return all
})

func clockPatterns() (all []timePattern) {
	add := func(names string, width int, f func(micros int64) int64) {
		number := func(m dateTime) int64 { return f(m.micros) }
		for name := range strings.FieldsSeq(names) {
			all = append(all, timePattern{name: name, width: width, number: number, clock: true})
		}
	}
	add("HH24", 2, func(t int64) int64 { return t / hour })
	add("HH12 HH", 2, func(t int64) int64 {
		if h := t / hour % 12; h != 0 {
			return h
		}
		return 12
	})
	add("MI", 2, func(t int64) int64 { return t / minute % 60 })
	add("SS", 2, func(t int64) int64 { return t / second % 60 })
	add("SSSS SSSSS", 0, func(t int64) int64 { return t / second })
	for i, names := range []string{"FF1", "FF2", "FF3 MS", "FF4", "FF5", "FF6 US"} {
		unit := [...]int64{1e5, 1e4, 1e3, 100, 10, 1}[i]
		add(names, i+1, func(t int64) int64 { return t % second / unit })
	}
	return all
}

func datePatterns() (all []timePattern) {
	add := func(name string, width int, f func(days int) int) {
		number := func(m dateTime) int64 { return int64(f(m.days)) }
		all = append(all, timePattern{name: name, width: width, number: number})
	}
	civil := func(f func(y, m, d int) int) func(int) int {
		return func(days int) int { return f(calendar.Date(days)) }
	}
	iso := func(f func(week, year, weekday int) int) func(int) int {
		return func(days int) int {
			week, year := weekOf(days, weekYear|weekMonday)
			return f(week, year, weekday(days)+1)
		}
	}
	ofEra := func(year int) int { return max(year, 1-year) } // the year 0 is 1 BC
	for i, limit := range []int{10, 100, 1000, 10000} {
		add("YYYY"[:i+1], i+1, civil(func(y, _, _ int) int { return ofEra(y) % limit }))
		add("IYYY"[:i+1], i+1, iso(func(_, y, _ int) int { return ofEra(y) % limit }))
	}
	add("Y,YYY", 4, civil(func(y, _, _ int) int { return ofEra(y) }))
	add("CC", 2, civil(func(y, _, _ int) int { return (y + 99) / 100 }))
	add("Q", 1, civil(func(_, m, _ int) int { return (m + 2) / 3 }))
	add("MM", 2, civil(func(_, m, _ int) int { return m }))
	add("DD", 2, civil(func(_, _, d int) int { return d }))
	add("W", 1, civil(func(_, _, d int) int { return (d + 6) / 7 }))
	add("IW", 2, iso(func(week, _, _ int) int { return week }))
	add("ID", 1, iso(func(_, _, d int) int { return d }))
	add("IDDD", 3, iso(func(week, _, d int) int { return 7*(week-1) + d }))
	add("D", 1, iso(func(_, _, d int) int { return d%7 + 1 }))
	add("DDD", 3, func(days int) int { return int(dayOfYear(dateTime{days: days})) })
	add("WW", 2, func(days int) int { return int(dayOfYear(dateTime{days: days})+6) / 7 })
	add("J", 0, func(days int) int { return days + 2440588 })
	return all
}

func wordPatterns() []timePattern {
	month := func(m dateTime) int {
		_, month, _ := calendar.Date(m.days)
		return month - 1
	}
	roman := strings.Fields("I II III IV V VI VII VIII IX X XI XII")
	all := []timePattern{
		{name: "Month", width: 9, word: func(m dateTime) string { return monthNames[month(m)] }},
		{name: "Mon", word: func(m dateTime) string { return monthNames[month(m)][:3] }},
		{name: "Day", width: 9, word: func(m dateTime) string { return dayNames[weekday(m.days)] }},
		{name: "Dy", word: func(m dateTime) string { return dayNames[weekday(m.days)][:3] }},
		{name: "RM", width: 4, word: func(m dateTime) string { return roman[month(m)] }},
		{name: "TZ"}, {name: "TZH", text: "+00"}, {name: "TZM", text: "00"}, {name: "OF", text: "+00"},
		{name: "FX", clock: true},
	}
	for _, pair := range [][2]string{{"AM", "PM"}, {"A.M.", "P.M."}} {
		half := func(m dateTime) string { return pair[boolByte(m.micros%day >= 12*hour)] }
		for _, name := range pair {
			all = append(all, timePattern{name: name, word: half, clock: true})
		}
	}
	for _, pair := range [][2]string{{"BC", "AD"}, {"B.C.", "A.D."}} {
		era := func(m dateTime) string { return pair[boolByte(m.days >= calendar.Day(1, 1, 1))] }
		for _, name := range pair {
			all = append(all, timePattern{name: name, word: era})
		}
	}
	return all
}

// formatItem is a pattern as a format has it, or without a name a plain text.
type formatItem struct {
	timePattern
	written string
	prefix  string // FM, TM or none
	suffix  string // TH, th or none
}

// cutKeyword cuts the first of some words off s, as it is given or all in one case.
func cutKeyword(s string, words ...string) (written, rest string) {
	for _, word := range words {
		head := s[:min(len(word), len(s))]
		if !strings.EqualFold(head, word) {
			continue
		}
		if head == word || head == strings.ToUpper(word) || head == strings.ToLower(word) {
			return head, s[len(head):]
		}
	}
	return "", s
}

// cutFormatItem returns the first item of a format.
func cutFormatItem(format string) (item formatItem, rest string) {
	prefix, format := cutKeyword(format, "FM", "TM")
	for _, p := range timePatterns() {
		if written, rest := cutKeyword(format, p.name); written != "" {
			suffix, rest := cutKeyword(rest, "TH")
			return formatItem{p, written, strings.ToUpper(prefix), suffix}, rest
		}
	}
	item.clock = true
	item.text, rest = cutPlainText(format)
	return item, rest
}

// cutPlainText returns the byte or the text in double quotes with which a format begins.
func cutPlainText(format string) (text, rest string) {
	switch {
	case format == "":
		return "", ""
	case strings.HasPrefix(format, `\"`):
		return `"`, format[2:]
	case format[0] != '"':
		return format[:1], format[1:]
	}
	var quoted []byte
	for rest = format[1:]; rest != "" && rest[0] != '"'; rest = rest[1:] {
		if rest[0] == '\\' && len(rest) > 1 {
			rest = rest[1:]
		}
		quoted = append(quoted, rest[0])
	}
	return string(quoted), strings.TrimPrefix(rest, `"`)
}

func (item *formatItem) append(dst []byte, m dateTime) []byte {
	switch {
	case item.number != nil:
		return item.appendNumber(dst, item.number(m))
	case item.word == nil:
		return append(dst, item.text...)
	}
	end := len(dst) + item.width
	dst = appendInCaseOf(dst, item.word(m), item.written)
	padded := item.prefix == "" || item.prefix == "TM" && item.name == "RM"
	for padded && len(dst) < end {
		dst = append(dst, ' ')
	}
	return dst
}

func (item *formatItem) appendNumber(dst []byte, n int64) []byte {
	width := item.width
	isFraction := item.name == "MS" || item.name == "US" || item.name[0] == 'F'
	if item.prefix == "FM" && !isFraction && item.name != "Y,YYY" {
		width = 0
	}
	if n < 0 {
		dst, n = append(dst, '-'), -n
		if isFraction || item.name[0] == 'D' { // the width of these includes the sign
			width--
		}
	}
	start := len(dst)
	dst = strconv.AppendInt(dst, n, 10)
	for len(dst) < start+width {
		dst = slices.Insert(dst, start, '0')
	}
	if item.name == "Y,YYY" {
		dst = slices.Insert(dst, len(dst)-3, ',')
	}
	if item.suffix != "" {
		dst = appendInCaseOf(dst, ordinal(int(n%100)), item.suffix)
	}
	return dst
}

// appendInCaseOf appends a word in the case of a model, such as Day, DAY or a.m.
func appendInCaseOf(dst []byte, word, model string) []byte {
	const lower = 'a' - 'A'
	for i, c := range bytesOf(word) {
		if c != '.' {
			c = c&^lower | model[min(i, len(model)-1)]&lower
		}
		dst = append(dst, c)
	}
	return dst
}

// pairPatterns has MySQL's codes for the patterns that a dateWriter writes faster by itself.
var pairPatterns = map[string]string{"YYYY": "%Y", "MM": "%m", "DD": "%d", "HH24": "%H", "MI": "%i", "SS": "%s"}

// postgresWriter returns the writer of a format. zone is the text for TZ.
func postgresWriter(format, zone string) (*dateWriter, error) {
	w := &dateWriter{resolution: times.Day}
	for format != "" {
		item, rest := cutFormatItem(format)
		codes := strings.ReplaceAll(item.text, "%", "%%")
		switch {
		case item.name == "TZ":
			codes = string(appendInCaseOf(nil, zone, item.written))
		case item.name == "OF" && item.prefix == "FM":
			codes = "+0"
		case pairPatterns[item.name] != "" && item.prefix == "" && item.suffix == "":
			codes = pairPatterns[item.name]
		case item.number != nil || item.word != nil:
			w.open().then = item.append
			if item.clock {
				w.resolution = times.Micro
			}
		}
		if err := w.addFormat(codes); err != nil {
			return nil, err
		}
		format = rest
	}
	return w, nil
}

// intervalItems returns the items of a format for intervals.
func intervalItems(format string) (items []formatItem, _ error) {
	for format != "" {
		item, rest := cutFormatItem(format)
		if _, ok := intervalField(times.Interval{}, item.name); !ok && !item.clock {
			return nil, sqlstate.Errorf(sqlstate.InvalidDatetimeFormat, "an interval or a time of day has no %s", item.written)
		}
		if len(items) == maxRuns {
			return nil, sqlstate.Errorf(sqlstate.ProgramLimitExceeded,
				"the format of an interval has more than %d parts", maxRuns)
		}
		items, format = append(items, item), rest
	}
	return items, nil
}

// intervalField returns the number for a pattern of years, months or days.
func intervalField(iv times.Interval, pattern string) (n int64, ok bool) {
	months, days := int64(iv.Months), int64(iv.Days)
	switch pattern {
	case "YYYY":
		return months / 12, true
	case "CC":
		return months / 1200, true
	case "W":
		return (days-1)/7 + 1, true
	case "WW":
		return (30*months+days-1)/7 + 1, true
	case "Y", "YY", "YYY":
		return months / 12 % [...]int64{10, 100, 1000}[len(pattern)-1], true
	case "MM":
		return months % 12, true
	case "DD":
		return days, true
	case "DDD":
		return 30*months + days, true
	}
	return 0, false
}

func intervalToChar() Overload {
	formats := formatCache[[]formatItem]{compile: intervalItems}
	return text2(func(dst []byte, s, format string) ([]byte, error) {
		items, err := formats.get(format)
		if err != nil {
			return nil, err
		}
		iv, ok := times.ParseInterval(s)
		if !ok {
			return nil, errNull
		}
		for i := range items {
			if n, ok := intervalField(iv, items[i].name); ok {
				dst = items[i].appendNumber(dst, n)
			} else {
				dst = items[i].append(dst, dateTime{micros: iv.Micros})
			}
		}
		return dst, nil
	})
}
