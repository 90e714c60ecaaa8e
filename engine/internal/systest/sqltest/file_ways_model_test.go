package sqltest

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"time"

	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

// A locale is how the programs of a country write values.
type locale struct {
	delimiter, decimal, thousands string
	currency                      string // a format for fmt
	date, clock                   string // layouts for package time
}

// In these locales, a value such as 2.500 or 2,500 has two meanings.
var ambiguousLocales = []locale{
	{",", ".", ",", "$%s", "1/2/2006", " 3:04 PM"},      // United States
	{"\t", ".", ",", "£%s", "02/01/2006", " 15:04"},     // Britain
	{";", ",", ".", "%s €", "02.01.2006", " 15:04"},     // Germany
	{";", ",", ".", "R$ %s", "02/01/2006", " 15:04:05"}, // Brazil
}

var locales = append([]locale{
	{",", ".", "", "%s", time.DateOnly, "T15:04:05"},
	{"|", ".", "", "%s", time.DateOnly, " 15:04:05"},
	{";", ",", "\u00a0", "%s €", "02/01/2006", " 15:04"}, // France
	{",", ",", "", "€ %s", "02-01-2006", " 15:04"},       // Netherlands
	{";", ".", "'", "CHF %s", "2.1.2006", " 15:04"},      // Switzerland
}, ambiguousLocales...)

// A fileStyle is how one program saves all its files.
type fileStyle struct {
	locale
	format               string // csv, sor or jsonl
	yes, no              string
	bom, newline, ending string
	hasHeader, quotesAll bool
	groupsIntegers       bool
}

func randomFileStyle(r *rand.Rand) fileStyle {
	s := fileStyle{
		locale:  oneOf(r, oneOf(r, locales, ambiguousLocales)...),
		format:  oneOf(r, "csv", "csv", "csv", "csv", "csv", "sor", "jsonl"),
		newline: oneOf(r, "\n", "\r\n"),
	}
	s.ending = oneOf(r, s.newline, s.newline, "")
	switch s.format {
	case "csv":
		s.yes, s.no, _ = strings.Cut(oneOf(r, "yes no", "Yes No", "TRUE FALSE", "t f", "1 0"), " ")
		s.currency = oneOf(r, s.currency, "%s")
		s.bom = oneOf(r, "", "", "\ufeff")
		s.hasHeader = r.IntN(2) == 0
		s.quotesAll = r.IntN(5) == 0
		s.groupsIntegers = r.IntN(3) == 0
		return s
	case "sor":
		s.yes, s.no = "1", "0"
	case "jsonl":
		s.yes, s.no = "true", "false"
	}
	s.decimal, s.thousands, s.currency = ".", "", "%s"
	return s
}

// A savedField is a value in a file, and what the query of its column must give for it.
type savedField struct {
	text, want string
	inZone     string // replaces want where a time without an offset is in the session's zone
	isString   bool   // SoR and JSON need quotes
	isWord     bool   // it could be the name of a column
	needs      string // the option that says what it means, if it has two meanings
	settles    bool   // it shows what the other values of its column mean
}

// A savedColumn makes random values. Only those with isClear show the separator or the order.
type savedColumn struct {
	name, declared, query string
	value                 func(s fileStyle, r *rand.Rand, isClear bool) savedField
}

// Each file has the first of these columns, and some of the others.
var savedColumns = []savedColumn{
	{"guest", "TEXT", "guest", fileStyle.guest},
	{"city", "TEXT", "city", fileStyle.city},
	{"units", "INTEGER", "units::BIGINT", fileStyle.units},
	{"price", "DECIMAL(12, 2)", "ROUND(price::DOUBLE * 100)::BIGINT", fileStyle.amount},
	{"cost", "DOUBLE", "ROUND(cost::DOUBLE * 100)::BIGINT", fileStyle.amount},
	{"paid", "BOOLEAN", "paid::BOOLEAN", fileStyle.boolean},
	{"due", "DATE", "STRFTIME(due, '%Y-%m-%d')", fileStyle.day},
	{"booked", "TIMESTAMP", "STRFTIME(booked, '%Y-%m-%d %H:%M:%S')", fileStyle.localTime},
	{"seen", "TIMESTAMPTZ", "EPOCH(seen)::BIGINT", fileStyle.instant},
}

func (fileStyle) guest(r *rand.Rand, _ bool) savedField {
	name := oneOf(r, "Ann", "Bob", "Cy", "Dee", "Zoë", "Mary Lou", "O'Neil", "Jürgen")
	return savedField{text: name, want: name, isString: true, isWord: true}
}

func (s fileStyle) city(r *rand.Rand, _ bool) savedField {
	city := oneOf(r, "Boston", "Rome", "São Paulo", "Paris, Texas", "Ulm; Bonn", `the "Big" Apple`)
	if s.format != "sor" && r.IntN(20) == 0 {
		city = "Main Street\nDover"
	}
	return savedField{text: city, want: city, isString: true, isWord: true}
}

func (s fileStyle) boolean(r *rand.Rand, _ bool) savedField {
	f := oneOf(r, savedField{text: s.yes, want: "true"}, savedField{text: s.no, want: "false"})
	f.isWord = s.yes != "1" && !strings.EqualFold(s.yes, "true")
	return f
}

// whole writes a number with the separator of thousands.
func (s fileStyle) whole(n int) savedField {
	f := savedField{text: strconv.Itoa(n), want: strconv.Itoa(n), settles: n >= 1e6}
	for i := len(f.text) - 3; i > 0; i -= 3 {
		f.text = f.text[:i] + s.thousands + f.text[i:]
	}
	if strings.ContainsAny(f.text, ".,") {
		f.needs = "decimal ="
	}
	return f
}

func (s fileStyle) units(r *rand.Rand, isClear bool) savedField {
	if !s.groupsIntegers {
		s.thousands = ""
	}
	if isClear {
		return s.whole(1e6 + r.IntN(1e6))
	}
	return s.whole(r.IntN(oneOf(r, 2, 100, 50000)))
}

func (s fileStyle) amount(r *rand.Rand, isClear bool) savedField {
	n := 1 + r.IntN(oneOf(r, 900, 90000))
	f, cents := s.whole(n), 100*n
	if isClear {
		cents += r.IntN(100)
		f.text += fmt.Sprintf("%s%02d", s.decimal, cents%100)
		f.settles = true
	}
	sign := oneOf(r, "", "", "", "-")
	f.text = sign + fmt.Sprintf(s.currency, f.text)
	f.want = sign + strconv.Itoa(cents)
	return f
}

func (s fileStyle) day(r *rand.Rand, isClear bool) savedField {
	return s.randomTime(r, isClear, s.date, time.DateOnly)
}

func (s fileStyle) localTime(r *rand.Rand, isClear bool) savedField {
	return s.randomTime(r, isClear, s.date+s.clock, time.DateTime)
}

func (s fileStyle) randomTime(r *rand.Rand, isClear bool, written, wanted string) savedField {
	at := time.Date(2024, time.Month(1+r.IntN(12)), 1+r.IntN(12), 0, r.IntN(24*60), 0, 0, time.UTC)
	if isClear {
		at = at.AddDate(0, 0, 12)
	}
	f := savedField{text: at.Format(written), want: at.Format(wanted), isString: true, settles: isClear}
	if s.date != time.DateOnly && !strings.Contains(s.date, ".") {
		f.needs = "dates"
	}
	return f
}

// instant gives a time in May, when New York is four hours behind UTC. A clear one has an offset.
func (fileStyle) instant(r *rand.Rand, isClear bool) savedField {
	at := time.Date(2024, time.May, 1+r.IntN(31), 0, r.IntN(24*60), 0, 0, time.UTC)
	f := savedField{want: fmt.Sprint(at.Unix()), isString: true}
	if isClear {
		f.text = at.In(time.FixedZone("", 60*oneOf(r, 0, 120, -420, 330))).Format(time.RFC3339)
	} else {
		f.text = at.Format(time.DateTime)
		f.inZone = fmt.Sprint(at.Add(4 * time.Hour).Unix())
	}
	return f
}

// A savedFile is the rows of a file.
type savedFile [][]savedField

// A fileModel is the files of one program: an earlier one, which shows the separator and the order
// of dates, and the new ones.
type fileModel struct {
	fileStyle
	columns []savedColumn
	earlier savedFile
	files   []savedFile

	guessesBool bool // the earlier file has only 0 and 1 for units, which in SoR are booleans
}

func randomFileModel(seed uint64) *fileModel {
	r := NewRand(seed)
	m := &fileModel{fileStyle: randomFileStyle(r)}
	for _, i := range r.Perm(len(savedColumns) - 1)[:oneOf(r, 1, 1, 2, 3, 5, 8)] {
		m.columns = append(m.columns, savedColumns[i+1])
	}
	m.columns = slices.Insert(m.columns, oneOf(r, 0, 0, 1), savedColumns[0])
	for range 3 {
		m.earlier = append(m.earlier, m.randomRow(r, 1, 0))
	}
	units := slices.IndexFunc(m.columns, func(c savedColumn) bool { return c.name == "units" })
	m.guessesBool = m.format == "sor" && units >= 0 && r.IntN(3) > 0
	if m.guessesBool {
		for i, row := range m.earlier {
			row[units] = m.whole(i % 2)
		}
	}
	for range oneOf(r, 1, 1, 1, 3) {
		m.files = append(m.files, m.randomFile(r))
	}
	return m
}

func (m *fileModel) randomFile(r *rand.Rand) savedFile {
	const many = 1300 // more than the rows from which types are first guessed
	file := make(savedFile, oneOf(r, 1, 1, 2, 3, 3, 6, 40, many))
	clearShare := oneOf(r, 0, 0.5, 0.5, 1)
	file[0] = m.randomRow(r, clearShare, oneOf(r, 0, 0.6))
	for i := 1; i < len(file); i++ {
		file[i] = m.randomRow(r, clearShare, 0.1)
	}
	if clearShare == 0 && r.IntN(4) > 0 {
		for i, f := range m.randomRow(r, 1, 0) {
			// Only the first 1,000 values are sure to decide on offsets: see types.md.
			if len(file) < many || m.columns[i].name != "seen" {
				file[len(file)-1][i] = f
			}
		}
	}
	return file
}

func (m *fileModel) randomRow(r *rand.Rand, clearShare, emptyShare float64) []savedField {
	row := make([]savedField, len(m.columns))
	for i, c := range m.columns {
		row[i] = c.value(m.fileStyle, r, r.Float64() < clearShare)
		if c.name != "guest" && r.Float64() < emptyShare {
			row[i] = savedField{want: "NULL"}
		}
	}
	return row
}

// list joins a text for each column with commas.
func (m *fileModel) list(text func(savedColumn) string) string {
	var all []string
	for _, c := range m.columns {
		all = append(all, text(c))
	}
	return strings.Join(all, ", ")
}

func (m *fileModel) text(file savedFile) string {
	var lines []string
	if m.hasHeader {
		var names []savedField
		for _, c := range m.columns {
			names = append(names, savedField{text: c.name})
		}
		lines = append(lines, m.line(names))
	}
	for _, row := range file {
		lines = append(lines, m.line(row))
	}
	return m.bom + strings.Join(lines, m.newline) + m.ending
}

func (m *fileModel) line(row []savedField) string {
	var fields []string
	for i, f := range row {
		text := m.quoted(f)
		if m.format == "jsonl" {
			text = fmt.Sprintf("%q: %s", m.columns[i].name, text)
		}
		fields = append(fields, text)
	}
	switch m.format {
	case "sor":
		return "<" + strings.Join(fields, "><") + ">"
	case "jsonl":
		return "{" + strings.Join(fields, ", ") + "}"
	}
	return strings.Join(fields, m.delimiter)
}

func (s fileStyle) quoted(f savedField) string {
	switch {
	case s.format == "jsonl" && f.text == "":
		return "null"
	case s.format == "jsonl" && f.isString:
		return strconv.Quote(f.text)
	case s.format == "sor" && f.isString:
		return `"` + f.text + `"`
	case s.format != "csv" || f.text == "":
		return f.text
	case s.quotesAll || strings.ContainsAny(f.text, s.delimiter+"\"\n"):
		return `"` + strings.ReplaceAll(f.text, `"`, `""`) + `"`
	}
	return f.text
}

// adviceFor returns what a message must name if a column is not read as it was meant. It returns ""
// if the files and the table leave no doubt.
func (m *fileModel) adviceFor(column int, table string) string {
	if table == "inferred" {
		if m.guessesBool && m.columns[column].name == "units" {
			return "ALTER"
		}
		return ""
	}
	for _, file := range m.files {
		if slices.ContainsFunc(file, func(row []savedField) bool { return row[column].settles }) {
			continue
		}
		for _, row := range file {
			if row[column].needs != "" {
				return row[column].needs
			}
		}
	}
	return ""
}

// needsTable reports whether only a table can tell the columns of the new files. A SoR column
// without values is BOOL, and a delimiter at the end of every line of a CSV makes no column.
func (m *fileModel) needsTable() bool {
	for _, file := range m.files {
		for i := range m.columns {
			hasValue := slices.ContainsFunc(file, func(row []savedField) bool { return row[i].text != "" })
			endsLines := m.format == "csv" && !m.hasHeader && i == len(m.columns)-1
			if !hasValue && (m.format == "sor" || endsLines) {
				return true
			}
		}
	}
	return false
}

// isHeaderInDoubt reports whether some new file alone does not show if it has a header.
func (m *fileModel) isHeaderInDoubt() bool {
	hasValue := func(row []savedField) bool {
		return slices.ContainsFunc(row, func(f savedField) bool { return f.text != "" && !f.isWord })
	}
	return m.format == "csv" && slices.ContainsFunc(m.files, func(file savedFile) bool {
		if m.hasHeader {
			return !slices.ContainsFunc(file, hasValue)
		}
		return !hasValue(file[0])
	})
}
