package sor

import (
	"math"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/internal/types/times"
)

// Whether a row is a header is decided by all of its columns together. Each compares its first
// field with those below it, and votes for a name or for a value. No single field decides, because
// names may be numbers (town, 2023), and a column of numbers may begin with a word.

// The weights of a vote.
const (
	hint   = 1 // such as a name in lower case above capitalized values
	sign   = 2 // such as a common name, or a word that recurs below
	strong = 4 // such as a word above numbers, or a date above dates
)

// verdict says whether a row is a header.
type verdict struct {
	names bool
	close bool // the other answer is plausible, too
	clear bool // the row has names, and differs too much from the rows below to be one of them
	// unproven says that the row was taken for names, although it looks like the rows below.
	unproven bool
	// guessed says that the row was taken for names, and a target does not confirm that.
	guessed bool
}

// hasNames reports whether the first of the rows is a header.
func hasNames(rows [][]headField) bool { return judge(rows).names }

// judge decides whether the first of the rows is a header.
func judge(rows [][]headField) verdict {
	if filled(rows[0]) == 0 {
		return verdict{}
	}
	if recursAboveUnits(rows) {
		rows = slices.Concat(rows[:1], withoutRepeats(rows[0], rows[1:])[1:])
	}
	b := ballot{rows: rows, series: seriesIn(rows)}
	b.labelled = slices.ContainsFunc(rows[0], func(f headField) bool { return f.shape() != aNumber })
	for i := range rows[0] {
		b.vote(i)
	}
	if !b.figures {
		// Words are names unless something speaks against it: most tables of text have a header.
		names := b.value == 0 || b.aboveFigures || usual(rows[0]) || b.name >= b.value+sign
		isClose := b.name > 0 || !b.recurs
		if names {
			isClose = b.name < sign && hasGapAboveFigures(rows)
		}
		hasEvidence := b.name > 0 || usual(rows[0])
		unproven := names && !hasEvidence && looksLikeValues(rows)
		return verdict{names: names, close: isClose, clear: b.aboveFigures, unproven: unproven}
	}
	if b.wholes > 0 { // a header that has one such number is likely to have more
		b.value += strong + (b.wholes-1)*hint
	}
	v, lead := verdict{names: b.name > b.value}, max(b.name-b.value, b.value-b.name)
	v.close = lead < strong && (b.name > 0 || b.unsure) || min(b.name, b.value) >= strong
	v.clear = v.names && !v.close
	return v
}

// looksLikeValues reports whether each word of the first row could be one of those below it.
func looksLikeValues(rows [][]headField) bool {
	for i, f := range rows[0] {
		var below []string
		for _, r := range rows[1:] {
			if i < len(r) && r[i].text != "" {
				below = append(below, r[i].text)
			}
		}
		if f.isLikelyName() || f.text != "" && !looksLikeOneOf(f.text, below) {
			return false
		}
	}
	return true
}

// looksLikeOneOf reports whether a word has the style of most of some values, and about their
// length. If these repeat a few words, it is none of them.
func looksLikeOneOf(word string, values []string) bool {
	const slack = 2 // characters
	distinct := slices.Compact(slices.Sorted(slices.Values(values)))
	if len(distinct) < 2 || 2*len(distinct) <= len(values) {
		return false
	}
	alike, shortest, longest := 0, math.MaxInt, 0
	for _, v := range distinct {
		alike += oneIf(styleOf(v) == styleOf(word))
		n := utf8.RuneCountInString(v)
		shortest, longest = min(shortest, n), max(longest, n)
	}
	n := utf8.RuneCountInString(word)
	return 2*alike > len(distinct) && shortest-slack <= n && n <= longest+slack
}

// wordStyle says which kinds of characters a text has.
type wordStyle struct{ upper, lower, digit, underscore bool }

func styleOf(text string) wordStyle {
	return wordStyle{
		upper: strings.ContainsFunc(text, unicode.IsUpper), lower: strings.ContainsFunc(text, unicode.IsLower),
		digit: strings.ContainsFunc(text, unicode.IsDigit), underscore: strings.Contains(text, "_"),
	}
}

// textNames has common names of columns of words. They do not vote, but leave no doubt.
var textNames = setOf("answer author brand child color colour definition destination employee first from kind language last login " +
	"manager meaning origin owner parent password question role source src subject tag target term to token translation word")

// isLikelyName reports whether a word is far more often the name of a column than a value.
func (f *headField) isLikelyName() bool {
	text := strings.ToLower(f.text)
	return len(text) == 1 || textNames[text] || strings.HasSuffix(text, "name")
}

// ballot collects the votes on the first of some rows.
type ballot struct {
	rows     [][]headField
	series   []series // indexed by column
	labelled bool     // some field of the row is no number

	name, value  int  // sums of the votes
	wholes       int  // whole numbers that are like those below them; they vote together
	figures      bool // some field is a number, a time or the like, and is not plainly a name
	unsure       bool // one of these could as well be a name as a value, and does not vote
	aboveFigures bool // some name stands above numbers or times
	recurs       bool // some word is also a value of its column
}

// vote adds the vote of column i.
func (b *ballot) vote(i int) {
	f := &b.rows[0][i]
	switch {
	case f.text == "":
	case f.shape() != aNumber && haveOneCurrency(f, firstBelow(b.rows, i)):
		b.value += strong
		b.figures = true
	case f.missing || f.name() && !f.isFigure():
		b.voteWord(i)
	case f.shape() == aNumber:
		b.voteNumber(i, valuesBelow(b.rows, i))
	default:
		b.voteFigure(i, valuesBelow(b.rows, i))
	}
}

// voteWord adds the vote of a column that begins with a word.
func (b *ballot) voteWord(i int) {
	f, next := &b.rows[0][i], firstBelow(b.rows, i)
	switch {
	case figuresBelow(b.rows, i, true):
		b.name += strong
		b.aboveFigures = true
	case recurs(b.rows, i):
		b.value += sign
		b.recurs = true
		return
	case f.missing || next == nil:
	case sameFamily(f.text, next.text):
		b.value += sign
	case f.text == strings.ToLower(f.text) && unicode.IsUpper([]rune(next.text)[0]):
		b.name += hint
	}
	if f.isCommonName() && (next == nil || !next.isCommonName()) {
		b.name += sign
	}
}

// voteFigure adds the vote of a column that begins with a time, a BOOL, or other text that begins
// like a number: 2024-01-05, 10-19, 2023 turnout.
func (b *ballot) voteFigure(i int, below columnValues) {
	f := &b.rows[0][i]
	isValue := f.value.Type == column.Bool || f.isTime()
	switch {
	case below.all == 0:
		b.figures, b.unsure = true, b.unsure || len(b.rows) > 1
	case below.mostly(below.numbers), below.mostly(below.numbers+below.figures) && !isValue && below.alike == 0 && hasWord(f.text):
		b.name += strong
		b.aboveFigures = true
	case below.alike > 0 && !below.mostly(below.words), below.mostly(below.alike), below.mostly(below.figures):
		b.value += strong
		b.figures = true
	case f.isTime() && below.words == below.all && below.numeric == 0:
		b.name += sign
		b.figures = true
	case isValue, below.mostly(below.numeric):
		b.value += sign
		b.figures = true
	default: // 1st choice above Rome is a word like any other
		b.voteWord(i)
	}
}

// voteNumber adds the vote of a column that begins with a number.
func (b *ballot) voteNumber(i int, below columnValues) {
	const many = 5 // values that show what a column is like
	f, s := &b.rows[0][i], b.series[i]
	n, _ := f.amount()
	whole := f.value.Type == column.Int
	otherType := whole && below.all > 0 && (below.words+below.figures == below.all || below.mostly(below.fractions))
	b.figures = true
	switch {
	case s == periods && below.periods == 0 && len(b.rows) > 1 && (b.labelled || !below.spans(n)):
		b.name += sign
	case s == periods && !below.mostly(below.periods) && len(b.rows) > 1:
		b.name += hint
	case below.all == 0:
		b.unsure = b.unsure || len(b.rows) > 1
	case s == progression && b.labelled, s == progression && otherType && b.rows[0][0].text == "0":
		if otherType || len(b.rows[0]) > many {
			b.name += hint
		}
		b.unsure = true
	case f.period() && i > 0 && b.labelled && !below.mostly(below.periods):
		if otherType && below.all >= many {
			b.name += sign
		} else if below.all > 1 && below.dwarfs(n) {
			b.name += hint
		}
		b.unsure = b.unsure || !below.spans(n)
	case i > 0 && below.words == below.all && below.numeric == 0:
		b.name += hint * oneIf(below.all >= many)
		b.unsure = true
	case i == 0 || !whole:
		b.value += strong
	case otherType || !below.spans(n):
		b.value += hint
	default:
		b.wholes++
	}
}

// columnValues describes the values of a column below its first row.
type columnValues struct {
	all                     int
	numbers, figures, words int // the counts of each valueShape
	fractions, periods      int // among the numbers
	numeric                 int // values that begin like a number
	alike                   int // values with the pattern of the first row
	least, greatest         float64
}

func valuesBelow(rows [][]headField, i int) (c columnValues) {
	pattern := patternOfText(rows[0][i].text)
	for _, r := range rows[1:] {
		if i >= len(r) || r[i].text == "" || r[i].missing || r[0] == rows[0][0] && slices.Equal(r, rows[0]) {
			continue
		}
		f := &r[i]
		n, number := f.amount()
		switch {
		case number:
			if c.numbers == 0 {
				c.least, c.greatest = n, n
			}
			c.numbers++
			c.least, c.greatest = min(c.least, n), max(c.greatest, n)
			c.fractions += oneIf(f.value.Type == column.Float)
			c.periods += oneIf(f.period() && len(f.text) == len(rows[0][i].text))
		case f.isFigure():
			c.figures++
		case c.numbers+c.figures > 0 && len(rows[0]) > 1 && filled(r) == 1: // a note
			continue
		default:
			c.words++
		}
		c.all++
		c.numeric += oneIf(f.numeric())
		c.alike += oneIf(!number && patternOfText(f.text) == pattern)
	}
	return c
}

func oneIf(is bool) int {
	if is {
		return 1
	}
	return 0
}

// mostly reports whether n values are more than half of all.
func (c *columnValues) mostly(n int) bool { return 2*n > c.all }

// spans reports whether a number is of the same magnitude as those of the column.
func (c *columnValues) spans(n float64) bool {
	margin := float64(2*(c.greatest-c.least)) + max(c.greatest, -c.least, 1)
	return c.numbers > 0 && n >= c.least-margin && n <= c.greatest+margin
}

// dwarfs reports whether a positive number and those of the column differ by orders of magnitude.
func (c *columnValues) dwarfs(n float64) bool {
	const factor = 20
	return c.numbers > 0 && (n > factor*max(c.greatest, -c.least) || factor*n < c.least)
}

// firstBelow returns the first value of column i below the first row, or nil.
func firstBelow(rows [][]headField, i int) *headField {
	for _, r := range rows[1:] {
		if i < len(r) && r[i].text != "" && !r[i].missing {
			return &r[i]
		}
	}
	return nil
}

// series is a pattern among the numbers of a row.
type series uint8

const (
	noSeries    series = iota
	periods            // two or more years, months or days: 2022, 2023
	progression        // three or more numbers at equal steps: 1, 2, 3
)

// seriesIn returns the series that each field of the first row is a part of. A progression is none
// if the next row counts, too.
func seriesIn(rows [][]headField) []series {
	row := rows[0]
	all := make([]series, len(row))
	for i := 2; i < len(row); i++ {
		if countsUpTo(row, i) && (len(rows) == 1 || !countsUpTo(rows[1], i)) {
			all[i-2], all[i-1], all[i] = progression, progression, progression
		}
	}
	for i := 1; i < len(row); i++ {
		if a, b := &row[i-1], &row[i]; a.period() && b.period() && len(a.text) == len(b.text) && a.text != b.text {
			all[i-1], all[i] = periods, periods
		}
	}
	return all
}

// countsUpTo reports whether field i and the two before it are whole numbers at equal steps.
func countsUpTo(row []headField, i int) bool {
	if i >= len(row) || slices.ContainsFunc(row[i-2:i+1], func(f headField) bool { return !f.value.Valid || f.value.Type != column.Int }) {
		return false
	}
	step := row[i].value.Int - row[i-1].value.Int
	return step > 0 && step == row[i-1].value.Int-row[i-2].value.Int
}

// recurs reports whether the first value of column i is one of its other values, and they do not
// all differ, as names in a list of columns do.
func recurs(rows [][]headField, i int) bool {
	const few = 5
	if !slices.ContainsFunc(rows[1:], func(r []headField) bool { return i < len(r) && r[i].text == rows[0][i].text }) {
		return false
	}
	seen := map[string]bool{}
	for _, r := range rows[1:] {
		if i >= len(r) {
			continue
		}
		if seen[r[i].text] {
			return true
		}
		seen[r[i].text] = true
	}
	return len(rows) <= few
}

// sameFamily reports whether two words are both e-mail addresses or URLs, or codes that differ only
// in their digits, such as SKU-104 and SKU-221.
func sameFamily(a, b string) bool {
	isAddress := func(s string) bool { return strings.Contains(s, "://") || strings.Index(s, "@") > 0 }
	if isAddress(a) && isAddress(b) {
		return true
	}
	letters := func(s string) []string { return strings.FieldsFunc(s, unicode.IsDigit) }
	return a != b && len(a) == len(b) && slices.Equal(letters(a), letters(b))
}

// patternOfText returns a text with a 9 for each run of digits, and an a for each run of letters.
func patternOfText(text string) string {
	last := rune(0)
	return strings.Map(func(c rune) rune {
		if unicode.IsLetter(c) {
			c = 'a'
		} else if unicode.IsDigit(c) {
			c = '9'
		}
		if c == last {
			return -1
		}
		last = c
		return c
	}, text)
}

func hasWord(text string) bool { return strings.ContainsFunc(text, unicode.IsLetter) }

// numbersBelow reports whether a name in the first row stands above nothing but numbers,
// amounts or times. Totals and notes below them do not count.
func numbersBelow(rows [][]headField) bool {
	if len(rows) == 0 {
		return false
	}
	for i := range rows[0] {
		if figuresBelow(rows, i, false) {
			return true
		}
	}
	return false
}

// figuresBelow is numbersBelow for column i. mostly allows a word, such as "pending", for every
// three figures.
func figuresBelow(rows [][]headField, i int, mostly bool) bool {
	head, numbers, words := &rows[0][i], 0, 0
	if !head.name() || head.text == "" || head.missing {
		return false
	}
	period := head.isFigure() // Jan 2024 is a name above numbers, and a value above dates
	for _, r := range rows[1:] {
		switch {
		case r[0] == rows[0][0] && slices.Equal(r, rows[0]): // the header again
		case i >= len(r) || r[i].text == "" || r[i].missing:
		case r[i].value.Valid && r[i].value.Type != column.String, !period && r[i].isFigure():
			numbers++
		case numbers > 0 && r[i].text != head.text && (filled(r) == 1 && len(rows[0]) > 1 || totalsLabel(r) >= 0):
		case numbers > 0 && r[i].text != head.text && mostly:
			words++
		default:
			return false
		}
	}
	return numbers > 0 && numbers >= 3*words
}

// usual reports whether one of the values is a usual name of a column.
func usual(row []headField) bool {
	return slices.ContainsFunc(row, func(f headField) bool { return usualNames[strings.ToLower(f.text)] })
}

// usualNames has common column names that are also values in lists of columns.
var usualNames = setOf("attribute category code column column_name count data_type date description field field_name format id key label length name note " +
	"notes number parameter property size status text time title type unit units value variable")

// otherNames has further common column names.
var otherNames = setOf("address age amount area city class company country county customer day department district email entity gender group index indicator " +
	"item location month place player price product province quantity region score sex state store team town user week year")

// isCommonName reports whether the value is a common name of a column, or ends with one.
func (f *headField) isCommonName() bool {
	text := strings.ToLower(f.text)
	last := text[strings.LastIndexAny(text, " _")+1:]
	return usualNames[text] || otherNames[text] || last == "id" || last == "name" || last == "code"
}

// name reports whether the value may be the name of a column.
func (f *headField) name() bool {
	return f.text == "" || f.value.Valid && f.value.Type == column.String && !f.numeric()
}

// numeric reports whether the value begins like a number.
func (f *headField) numeric() bool { return strings.ContainsRune("0123456789+-.", rune(f.text[0])) }

// hasGapAboveFigures reports whether the first row is empty where a name would show a header. The
// row numbers of pandas and R have no name.
func hasGapAboveFigures(rows [][]headField) bool {
	if len(rows) == 1 {
		return filled(rows[0]) < len(rows[0])
	}
	for i, f := range rows[0] {
		next := firstBelow(rows, i)
		if f.text != "" || next == nil || !next.isFigure() {
			continue
		}
		if i > 0 || next.text != "0" && next.text != "1" {
			return true
		}
	}
	return false
}

// haveOneCurrency reports whether two values are amounts such as CHF 36 and -CHF 94.70. b may be
// nil.
func haveOneCurrency(a, b *headField) bool {
	x, ok := sqltype.ParseAmount(a.text, 0)
	hasUnit := ok && x.Unit != ""
	return hasUnit && b != nil && x.Unit == sqltype.UnitOf(b.text)
}

// isFigure reports whether the value is not a word: a number or a BOOL, or an amount or a time in
// any spelling, such as $1,250.00, 15-Jan-24 or 10:30.
func (f *headField) isFigure() bool {
	if f.value.Valid && f.value.Type != column.String {
		return true
	}
	digits, letters := 0, 0
	for _, c := range f.text {
		if c >= '0' && c <= '9' {
			digits++
		} else if unicode.IsLetter(c) {
			letters++
		}
	}
	if digits == 0 || letters == 0 || f.numeric() && digits >= letters {
		return digits > 0
	}
	return f.isTime()
}

// isTime reports whether the value is a date or a timestamp.
func (f *headField) isTime() bool {
	_, dayFirst := times.Parse(f.text, times.DayFirst|times.ShortYears)
	_, monthFirst := times.Parse(f.text, times.MonthFirst|times.ShortYears)
	return dayFirst || monthFirst
}

// period reports whether the value is a recent year, or a quarter, month, week or day in digits,
// such as 20241, 202401 or 20240131.
func (f *headField) period() bool {
	if !f.value.Valid || f.value.Type != column.Int {
		return false
	}
	n := f.value.Int
	within := func(part, last int64) bool { return part >= 1 && part <= last }
	return isYear(n) || isYear(n/10) && within(n%10, 4) || isYear(n/100) && within(n%100, 53) ||
		isYear(n/10000) && within(n/100%100, 12) && within(n%100, 31)
}

func isYear(n int64) bool { return n >= 1800 && n <= 2200 }
