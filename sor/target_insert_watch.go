package sor

import (
	"bytes"
	"math"
	"strconv"
	"strings"
	"time"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/files/readoptions"
	"github.com/eau2db/eau2/internal/types/decimal"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/internal/types/times"
)

// watch finds the fields for which an INSERT stores another value than COPY, because their column
// has its own type. The zero value finds none.
type watch struct {
	effect  string
	differs func(field string) bool
	// ofTimes says that only times differ, and only in a column that mostly has times.
	ofTimes bool
	// restarts says that such a field ends the read: see reader.triesFloat.
	restarts bool
	// limits is the type of a strict table that does not take every text, or nil.
	limits *targetColumn
}

// newWatches returns the watch of each column, for one goroutine. It returns nil if none needs one.
func (rd *reader) newWatches() (all []watch) {
	for j, c := range rd.insertion.columns {
		if c == nil || rd.schema.Typed[j] {
			continue
		}
		if w := rd.newWatch(j, c); w.differs != nil || w.limits != nil {
			all = append(all, make([]watch, len(rd.schema.Fields)-len(all))...)
			all[j] = w
		}
	}
	return all
}

// newWatch returns the watch of column j, which has its own type, for a column of the Insert.
func (rd *reader) newWatch(j int, c *readoptions.Inserted) (w watch) {
	casts, in := &rd.o.SQL.Casts, &rd.o.SQL.Insert
	own, to := rd.schema.Fields[j].Type, c.Type.Type()
	mayBeTimes := own == column.String && rd.schema.Kinds[j] == column.NoKind && casts.Zone != ""
	isLocalTime := to.Of.IsTime() && !to.IsInstant()
	switch triesFloat := rd.triesFloat(rd.schema.Fields[j], to); {
	case triesFloat && in.IsWhole:
		w = watch{differs: isNotPlainFor(to), restarts: true}
	case triesFloat && own == column.Float:
		w = watch{differs: losesDigits(to), restarts: true}
	case isFreeText(to) && own != column.String:
		w = watch{effect: readoptions.Respelled, differs: respelledAs(own, casts.Dialect == "duckdb")}
	case isFreeText(to) && mayBeTimes:
		w = watch{effect: readoptions.Respelled, differs: respelledAsTime(casts), ofTimes: true}
	case isLocalTime && mayBeTimes:
		w = watch{effect: readoptions.Shifted, differs: hasOtherOffset(casts.Zone, to), ofTimes: true}
	case to.RoundsDigits() && own == column.Float:
		w = watch{effect: readoptions.LostDigits, differs: losesDigits(to)}
	case to.Storage == column.Int && own == column.Float:
		w = watch{effect: readoptions.LostDigits, differs: losesDigits(sqltype.WideNumbers(decimal.MaxDigits, 0))}
	}
	if in.IsWhole && in.Into == readoptions.StrictTable && isFreeText(to) {
		w.limits = &targetColumn{name: c.Name, typ: to}
	}
	return w
}

// watchVector applies the watches to the rows of the vector.
func (w *worker) watchVector() {
	for j, c := range w.insertWatches {
		if c.ofTimes && !w.beginsWithTimes(j) {
			c.differs = nil
		}
		for row := 0; row < w.scanner.vector.n && (c.differs != nil || c.limits != nil); row++ {
			text, _ := w.field(j, row)
			w.atRow(row)
			w.watch(j, &c, text)
		}
	}
}

// watch applies c to the field of column j in the current row.
func (w *worker) watch(j int, c *watch, text []byte) {
	switch differs := c.differs != nil && len(text) > 0 && c.differs(borrow(text)); {
	case differs && !c.restarts:
		w.noteChange(j, c.effect, borrow(text))
	case differs && w.tally.failure == nil:
		w.fail(w.current, j, beyondFloat)
	case c.limits != nil && c.limits.refuses(text):
		w.noteRefused(j, text)
	}
}

// refuses reports whether a text is too long for a VARCHAR, or no label of an enum.
func (c *targetColumn) refuses(text []byte) bool {
	if c.typ.IsEnum() {
		return len(text) > 0 && c.typ.Rank(borrow(text)) < 0
	}
	return len(text) > int(c.typ.Length) && c.isTooLong(borrow(bytes.TrimRight(text, " ")))
}

func (w *worker) noteRefused(j int, text []byte) {
	if c, isNew := w.tally.findings.Count(w.insertWatches[j].limits.name, readoptions.Unfit, 1); isNew {
		c.Example, c.First = excerpt(text), w.place()
	}
}

// beginsWithTimes reports whether most of the first values of column j in the vector are times.
func (w *worker) beginsWithTimes(j int) bool {
	const sample = 5
	seen, others := 0, 0
	for row := 0; row < w.scanner.vector.n && seen < sample; row++ {
		if text, _ := w.field(j, row); len(text) > 0 && !times.IsMissing(borrow(text)) {
			seen++
			others += oneIf(!isDate(borrow(text)) && !isTimeOfDay(borrow(text)))
		}
	}
	return 2*others < seen
}

// isDate reports whether s begins with a digit, and is a date or timestamp in some order.
func isDate(s string) bool {
	if !isDigit(s[0]) {
		return false
	}
	_, ok := times.Parse(s, 0)
	return ok || times.OrdersOf(s) != 0
}

func isTimeOfDay(s string) bool {
	if !isDigit(s[0]) {
		return false
	}
	_, _, ok := times.ParseLocalTimeOfDay(s)
	return ok
}

// respelledAs returns a test of whether a field is not the text of its value of a type. With
// addsPoint, that of a whole FLOAT is like 7.0.
func respelledAs(t column.Type, addsPoint bool) func(string) bool {
	return func(s string) bool {
		if t == column.Bool {
			return s != "true" && s != "false"
		}
		if t == column.Int && s[0] != '0' && isDigits(s) {
			return false
		}
		whole, fraction, hasPoint := strings.Cut(strings.TrimPrefix(s, "-"), ".")
		isPlain := isDigits(whole) && (whole[0] != '0' || len(whole) == 1)
		switch {
		case t == column.Int:
			return !isPlain || s == "-0"
		case !isPlain || len(s) > floatDigits || strings.HasPrefix(fraction, "0000"):
			return s != floatText(s, addsPoint)
		case !hasPoint:
			return addsPoint
		}
		isWhole := fraction == "0" && addsPoint
		return !isWhole && !isUsualFraction(fraction)
	}
}

func isDigits(s string) bool {
	for i := range len(s) {
		if !isDigit(s[i]) {
			return false
		}
	}
	return s != ""
}

// floatText returns the text of the FLOAT that a field stands for, or "".
func floatText(field string, addsPoint bool) string {
	x, err := strconv.ParseFloat(field, 64)
	switch size := math.Abs(x); {
	case err != nil || math.IsNaN(x) || math.IsInf(x, 0):
		return ""
	case x != 0 && (size < 1e-4 || size >= 1e15):
		return strconv.FormatFloat(x, 'e', -1, 64)
	case addsPoint && x == math.Trunc(x):
		return strconv.FormatFloat(x, 'f', 1, 64)
	}
	return strconv.FormatFloat(x, 'f', -1, 64)
}

// respelledAsTime returns a test of whether a field is a time, but not the text of its value.
func respelledAsTime(casts *readoptions.Casts) func(string) bool {
	const date, timestamp = len(time.DateOnly), len(time.DateTime)
	isOtherOffset := hasOtherOffset(casts.Zone, sqltype.Type{})
	isUsualClock := func(s string) bool {
		whole, fraction, hasPoint := strings.Cut(s, ".")
		hasSeconds := len(whole) == len(time.TimeOnly) && whole[2] == ':'
		return hasSeconds && (!hasPoint || isUsualFraction(fraction))
	}
	return func(s string) bool {
		isISO := len(s) >= date && s[4] == '-' && s[7] == '-'
		switch {
		case isISO && len(s) == date:
			return false
		case isISO && len(s) >= timestamp && s[date] == ' ':
			clock, sign := s[date+1:], strings.IndexAny(s[date:], "+-")
			if sign < 0 {
				return !isUsualClock(clock) && isDate(s)
			}
			return !isUsualClock(clock[:sign-1]) || strings.HasSuffix(s, ":00") || isOtherOffset(s)
		}
		mayBeClock := casts.Dialect == "duckdb" && !isUsualClock(s)
		return isDate(s) || mayBeClock && isTimeOfDay(s)
	}
}

func isUsualFraction(digits string) bool { return isDigits(digits) && !strings.HasSuffix(digits, "0") }

// hasOtherOffset returns a test of whether a field is a time with another offset than a zone has
// then, so that a column of a type gets another value.
func hasOtherOffset(zone string, to sqltype.Type) func(string) bool {
	const daySeconds = times.DayMicros / 1_000_000
	local := times.SessionZone(zone)
	isUTC := local == nil
	return func(s string) bool {
		saysUTC := strings.HasSuffix(s, "Z") || strings.HasSuffix(s, "+00:00")
		if isUTC && saysUTC || !hasZone(s) {
			return false
		}
		written, _, isTime := times.ParseLocal(s, 0)
		instant, _ := times.Parse(s, 0)
		moved := instant.Sec
		if !isUTC {
			moved += local.Ahead(instant.Sec*1e6) / 1e6
		}
		if to.Of == column.Date {
			return isTime && math.Floor(float64(moved)/daySeconds) != math.Floor(float64(written.Sec)/daySeconds)
		}
		return isTime && moved != written.Sec
	}
}

// hasZone is times.HasZone, with a fast path for the usual local times.
func hasZone(s string) bool {
	const seconds = len(time.DateTime)
	switch {
	case len(s) <= len(time.DateOnly):
		return false
	case len(s) >= seconds && s[13] == ':' && s[16] == ':':
		if isDigits(s[17:]) || isDigits(s[min(seconds+1, len(s)):]) && s[seconds] == '.' {
			return false
		}
	}
	return times.HasZone(s)
}

// isNotPlainFor returns a test of whether a field is more than a short number that a DECIMAL takes
// as it is.
func isNotPlainFor(to sqltype.Type) func(string) bool {
	mostWhole := to.Seen().WholeDigits()
	return func(s string) bool {
		point := len(s)
		for i := oneIf(s[0] == '-'); i < len(s); i++ {
			if s[i] == '.' && point == len(s) {
				point = i
			} else if !isDigit(s[i]) {
				return true
			}
		}
		return len(s) > floatDigits || point > mostWhole || len(s)-point-1 > int(to.Scale)
	}
}

// losesDigits returns a test of whether a field has digits that a DECIMAL keeps and a FLOAT does not.
func losesDigits(to sqltype.Type) func(string) bool {
	return func(s string) bool {
		if len(s) <= floatDigits {
			return false
		}
		x, err := strconv.ParseFloat(s, 64)
		exact, _, _ := to.Fit(s)
		nearest, _, _ := to.Fit(strconv.FormatFloat(x, 'f', -1, 64))
		return err == nil && strings.TrimRight(exact, "0.") != strings.TrimRight(nearest, "0.")
	}
}
