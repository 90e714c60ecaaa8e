//go:build unix

package cuts

import (
	"fmt"
	"strings"
	"time"
)

// values returns the text of the column v in a row.
type values func(row int) string

// oddity describes a file with the columns id, v and w, in which some rows have another v.
type oddity struct {
	name       string
	formats    string // those of csv, ssv (with semicolons), sor and jsonl for which it is
	usual, odd values
	run        int    // the number of odd rows; 0 is one
	third      values // w; nil for words
	columns    string // those of a table that the file is also copied to, or ""
}

func always(text string) values { return func(int) string { return text } }

func numbered(format string) values {
	return func(row int) string { return fmt.Sprintf(format, row%977) }
}

// moments returns times in a layout, on the first twelve days of their months.
func moments(layout string) values {
	return func(row int) string {
		at := time.Date(2024, time.Month(1+row/12%12), 1+row%12, row%24, row%60, 0, 0, time.FixedZone("", 7200))
		return `"` + at.Format(layout) + `"`
	}
}

// every returns one value in n rows, and other ones between them.
func every(n int, rare, between values) values {
	return func(row int) string {
		if row%n == 0 {
			return rare(row / n)
		}
		return between(row)
	}
}

var (
	null     = always("")
	words    = numbered(`"part %d"`)
	integers = numbered("%d")
	dates    = moments(time.DateOnly)
	local    = moments(time.DateTime)
	zoned    = moments("2006-01-02 15:04:05-07:00")
	unclear  = moments("02/01/2006")
	clocks   = moments("15:04")
)

const (
	allFormats = "csv sor jsonl"
	textTable  = "id BIGINT, v VARCHAR, w VARCHAR"
)

var oddities = []oddity{
	{name: "an offset among local times", formats: allFormats, usual: local, odd: zoned},
	{name: "a local time among offsets", formats: allFormats, usual: zoned, odd: local},
	{name: "an offset among times with names", formats: allFormats,
		usual: moments("Jan 2 2006 15:04"), odd: always(`"Jun 5 2024 10:00 +0200"`)},
	{name: "a time among dates", formats: allFormats, usual: dates, odd: local},
	{name: "a word among dates", formats: allFormats, usual: dates, odd: words},
	{name: "a time within a run of words among dates", formats: allFormats,
		usual: dates, odd: every(2999, local, words), run: 3000},
	{name: "a day above 12 within a run of words", formats: allFormats,
		usual: unclear, odd: every(2999, always(`"31/01/2024"`), words), run: 3000},
	{name: "a run of dates among words", formats: allFormats, usual: words, odd: dates, run: 501},
	{name: "a run of words among rare dates", formats: allFormats, usual: every(9, dates, null), odd: words, run: 480},
	{name: "a run of dates among rare words", formats: allFormats, usual: every(9, words, null), odd: dates, run: 520},
	{name: "a run of dates among placeholders", formats: allFormats, usual: always(`"n/a"`), odd: dates, run: 700},
	{name: "a date among NULLs", formats: allFormats, usual: null, odd: dates},
	{name: "a number among NULLs", formats: allFormats, usual: null, odd: integers},
	{name: "a run of NULLs among times", formats: allFormats, usual: zoned, odd: null, run: 5000},
	{name: "a duration among times of day", formats: allFormats, usual: clocks, odd: always(`"25:10"`)},
	{name: "a duration among rare times of day", formats: allFormats,
		usual: every(7, clocks, null), odd: always(`"25:10"`)},
	{name: "a day above 12", formats: allFormats, usual: unclear, odd: always(`"31/01/2024"`),
		columns: "id BIGINT, v DATE, w VARCHAR"},
	{name: "a run of other dates among ISO dates", formats: allFormats, usual: dates, run: 450,
		odd: every(100, always(`"31/01/2024"`), unclear), columns: "id BIGINT, v DATE, w VARCHAR"},
	{name: "a run of other dates among rare ISO dates", formats: "csv", usual: every(9, dates, null), run: 480,
		odd: every(100, always(`"31/01/2024"`), unclear)},
	{name: "a short year", formats: allFormats, usual: moments("1/2/06"), odd: always(`"1/31/24"`)},
	{name: "a leading zero", formats: "csv sor", usual: integers, odd: always("007")},
	{name: "a long integer", formats: allFormats, usual: integers, odd: always("123456789012345678901234")},
	{name: "a fraction", formats: allFormats, usual: integers, odd: always("1.5"),
		columns: "id BIGINT, v BIGINT, w VARCHAR"},
	{name: "a word among numbers", formats: allFormats, usual: integers, odd: words,
		columns: "id BIGINT, v DOUBLE, w VARCHAR"},
	{name: "a number among booleans", formats: "csv jsonl", usual: always("true"), odd: always("2")},
	{name: "a decimal comma", formats: "ssv", usual: numbered("1.%03d"), odd: always("2,5"),
		columns: "id BIGINT, v DOUBLE, w VARCHAR"},
	{name: "a decimal point", formats: "ssv", usual: numbered("1.%03d"), odd: always("2.5")},
	{name: "a decimal comma in another column", formats: "ssv", usual: integers, odd: always("2,5"),
		third: numbered("1.%03d")},
	{name: "an amount", formats: "csv", usual: integers, odd: always(`"$1,250.50"`),
		columns: "id BIGINT, v DECIMAL(9, 2), w VARCHAR"},
	{name: "a backslash before a quote", formats: "csv ssv", usual: words, odd: always(`"a 5\" pipe"`), columns: textTable},
	{name: "a backslash before the last quote", formats: "csv", usual: words, odd: always(`"5\""`), columns: textTable},
	{name: "a backslash, a quote and a delimiter", formats: "csv", usual: words, odd: always(`"5\", 6"`)},
	{name: "a backslash after a line break", formats: "csv", usual: words, odd: always("\"a\n5\\\" pipe\"")},
	{name: "a path that ends with a backslash", formats: "csv", usual: words, odd: always(`"C:\dir\"`)},
	{name: "a run of backslashes", formats: "csv", usual: words, odd: always(`"a \"b\" \\ c"`), run: 3000},
	{name: "a line break in quotes", formats: "csv", usual: words, odd: always("\"a\nb\""), columns: textTable},
	{name: "lines like rows in quotes", formats: "csv", usual: words,
		odd: always(`"a` + strings.Repeat("\n1,b,c", 300) + `"`)},
	{name: "a stray quote", formats: "csv", usual: numbered("part %d"), odd: always(`"5 pipe`), third: always("x")},
	{name: "a byte that is not UTF-8", formats: allFormats, usual: words, odd: always("\"caf\xe9\""), columns: textTable},
	{name: "a run of Windows-1252", formats: "csv", usual: words, odd: always("\"caf\xe9\""), run: 3000},
	{name: "a longer row", formats: "csv", usual: integers, odd: always("1,2")},
	{name: "a longer row", formats: "sor", usual: integers, odd: always("1><2")},
	{name: "a malformed row", formats: "sor jsonl", usual: integers, odd: always(`"a" "b`)},
	{name: "a new key", formats: "jsonl", usual: integers, odd: always(`1,"x":"2024-01-05"`)},
	{name: "a new member", formats: "jsonl", usual: numbered(`{"a":%d}`), odd: always(`{"b":"x","a":1.5}`)},
	{name: "another shape", formats: "jsonl", usual: numbered(`{"a":%d}`), odd: always(`[1]`)},
	{name: "a date among objects", formats: "jsonl", usual: numbered(`{"a":%d}`), odd: dates},
	{name: "an offset in a list", formats: "jsonl",
		usual: always(`["2024-01-05 10:00:00"]`), odd: always(`["2024-01-05 10:00:00+02"]`)},
}

// text returns a file whose odd rows begin at some row.
func (o oddity) text(format string, rows, at int) []byte {
	var b []byte
	line := map[string]string{
		"csv": "%d,%s,%s\n", "ssv": "%d;%s;%s\n", "sor": "<%d><%s><%s>\n", "jsonl": `{"id":%d,"v":%s,"w":%s}` + "\n",
	}[format]
	b = append(b, map[string]string{"csv": "id,v,w\n", "ssv": "id;v;w\n"}[format]...)
	for row := range rows {
		v, w := o.usual(row), words(row)
		if at <= row && row < at+max(o.run, 1) {
			v = o.odd(row - at + oneIf(o.run > 1))
		}
		if v == "" && format == "jsonl" {
			v = "null"
		}
		if o.third != nil {
			w = o.third(row)
		}
		b = fmt.Appendf(b, line, row, v, w)
	}
	return b
}

func oneIf(is bool) int {
	if is {
		return 1
	}
	return 0
}
