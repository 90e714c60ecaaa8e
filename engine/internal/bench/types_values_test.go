package main

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
)

// sqlType is a type with some of its values, which have " | " between them. A value is the content
// of a string, or an expression in parentheses.
type sqlType struct {
	name       string
	classes    string // the first one has the types that it mixes with
	mild, hard string
}

func (s sqlType) is(class string) bool {
	return class == "any" || slices.Contains(strings.Fields(s.classes), class)
}

const (
	createEnum = "CREATE TYPE level AS ENUM ('low', 'mid', 'high')"

	mildInts       = "0 | 1 | 2 | 7 | 10 | -3"
	mildUnsigned   = "0 | 1 | 2 | 7 | 10 | 255"
	mildFractions  = "0 | 1 | 7.5 | -2.5 | 0.1 | 10"
	mildTimestamps = "2024-01-31 00:00:00 | 2024-02-29 12:30:45.5 | 2024-03-31 02:30:00 | 2023-10-29 01:30:00"
)

var sqlTypes = []sqlType{
	{"BOOLEAN", "bool", "true | false", "true"},
	{"TINYINT", "number int", mildInts, "127 | -128"},
	{"SMALLINT", "number int", mildInts, "32767 | -32768"},
	{"INTEGER", "number int", mildInts, "2147483647 | -2147483648 | 16777217"},
	{"BIGINT", "number int", mildInts, "9223372036854775807 | -9223372036854775807 | 9007199254740993"},
	{"HUGEINT", "number int", mildInts,
		"9223372036854775808 | 100000000000000000000000000001 | -100000000000000000000000000002"},
	{"UTINYINT", "number int", mildUnsigned, "128 | 254"},
	{"USMALLINT", "number int", mildUnsigned, "65535 | 32768"},
	{"UINTEGER", "number int", mildUnsigned, "4294967295 | 2147483648"},
	{"UBIGINT", "number int", mildUnsigned, "18446744073709551615 | 18446744073709551614 | 9223372036854775808"},
	{"FLOAT", "number", mildFractions, "16777216 | 1e-7 | 3.1415927 | 1e20"},
	{"DOUBLE", "number", mildFractions, "9007199254740992 | 0.30000000000000004 | 1e-7 | 1e100"},
	{"DECIMAL(4,1)", "number", mildFractions, "999.9 | -999.9 | -0.5"},
	{"DECIMAL(12,2)", "number", mildFractions, "9999999999.99 | -0.01 | 1.15"},
	{"DECIMAL(18,4)", "number", mildFractions, "99999999999999.9999 | 12345678901234.5678 | 12345678901234.5679"},
	{"DECIMAL(18,0)", "number", mildInts, "999999999999999999 | 9007199254740993"},
	{"DECIMAL(20,0)", "number", mildInts, "12345678901234567890 | 12345678901234567891 | -9223372036854775809"},
	{"DECIMAL(30,6)", "number", mildFractions, "123456789012345678901234.567891 | -0.000001"},
	{"DECIMAL(38,18)", "number", mildFractions,
		"1.000000000000000001 | 1.000000000000000002 | -1234567890123456789.123456789012345678"},
	{"VARCHAR", "string text", "low | high | a | B | mid", " | é ß | a, \"b\" | NULL | [1] | it''s"},
	{"VARCHAR", "number text", "1 | 10 | 7 | 2", "007 | 7.50 | -3 | 1e1"},
	{"VARCHAR", "moment text", "2024-01-31 | 2024-02-29 | 2023-10-29", "2024-1-31 | 2024-03-31T02:30:00+02:00"},
	{"VARCHAR", "uuid text", "c1d2e3f4-0000-4000-8000-00000000abcd", "C1D2E3F4-0000-4000-8000-00000000ABCD"},
	{"level", "string enum", "low | mid | high", "high"},
	{"UUID", "uuid", "c1d2e3f4-0000-4000-8000-00000000abcd | 7fffffff-0000-4000-8000-000000000001",
		"00000000-0000-0000-0000-000000000000 | FFFFFFFF-FFFF-FFFF-FFFF-FFFFFFFFFFFF"},
	{"BLOB", "blob", "a | ab | B", ` | \x00 | \xFF\x01 | \xC3\xA9 | \x5Cx41`},
	{"DATE", "moment dated", "2024-01-31 | 2024-02-29 | 2023-10-29 | 2024-12-30",
		"1969-12-31 | 1582-10-10 | 9000-12-31 | infinity | -infinity"},
	{"TIMESTAMP", "moment dated", mildTimestamps, "1969-12-31 23:59:59.999999 | 2500-01-01 00:00:00.000001 | infinity"},
	{"TIMESTAMPTZ", "moment dated", mildTimestamps,
		"2024-03-31 04:30:00+02 | 1969-12-31 23:59:59.5-08 | 2024-01-01 00:00:00+05:30 | -infinity"},
	{"TIME", "time", "09:00:00 | 12:30:45.5 | 17:00:00", "00:00:00 | 23:59:59.999999 | 09:00:00.000001"},
	{"INTERVAL", "interval", "1 day | 90 minutes | 1 month | 9 days",
		"-1 day | 36 hours | 1 year 2 months 3 days 04:05:06.7 | 1 microsecond | 0 seconds"},
	{"JSON", "json", `{"a":1} | [1,2] | {"a":"x"}`, `null | "a" | 12345678901234567890 | {"a":{"b":1.5}}`},
	{"SMALLINT[]", "numbers list", "([1, 2]) | ([10]) | ([9, 1, 1])", "([]) | ([NULL, 32767])"},
	{"DECIMAL(20,2)[]", "numbers list", "([1, 2]) | ([7.5])", "(['123456789012345678.91', NULL]) | ([])"},
	{"DOUBLE[]", "numbers list", "([1, 2]) | ([7.5, 0.1])", "([1e100, NULL]) | ([1e-7])"},
	{"level[]", "strings list", "(['high', 'low']) | (['mid'])", "(['low', NULL]) | ([])"},
	{"VARCHAR[]", "strings list", "(['a', 'B']) | (['low'])", `(['', NULL]) | (['a, "b"', 'NULL'])`},
	{"TIMESTAMPTZ[]", "moments list", "(['2024-01-31', '2023-10-29 01:30:00']) | (['2024-02-29 12:30:45.5'])",
		"(['2024-03-31 04:30:00+02', NULL]) | (['infinity'])"},
	{"STRUCT(n INTEGER, d DATE)", "struct", "({'n': 9, 'd': '2024-02-29'}) | ({'n': 10, 'd': '2023-10-29'})",
		"({'n': NULL, 'd': 'infinity'}) | ({'n': 9, 'd': NULL})"},
	{"STRUCT(n DECIMAL(38,18), d TIMESTAMP)", "struct", "({'n': 9, 'd': '2024-02-29 12:30:45.5'})",
		"({'n': '1.000000000000000001', 'd': NULL}) | ({'n': '1.000000000000000002', 'd': '2023-10-29'})"},
	{"MAP(VARCHAR, DECIMAL(4,1))", "map", "(MAP {'a': 1.5}) | (MAP {'a': 10, 'b': 2})", "(MAP {'': NULL})"},
}

// literal returns one of the values, without a cast.
func (s sqlType) literal(r *rand.Rand, hard bool) string {
	values := s.mild
	if hard && r.IntN(2) == 0 {
		values = s.hard
	}
	value := choice(r, strings.Split(values, " | "))
	if strings.HasPrefix(value, "(") {
		return value
	}
	return "'" + value + "'"
}

func choice[T any](r *rand.Rand, all []T) T { return all[r.IntN(len(all))] }

// sampleTable has the columns a and b of one type, and c of a type that mixes with it.
type sampleTable struct {
	own, other sqlType
	rows       []map[string]string // expressions by the names of the columns
}

var typedColumns = []string{"id", "g", "a", "b", "c"}

func newSampleTable(r *rand.Rand, own sqlType) sampleTable {
	t := sampleTable{own: own}
	for !t.other.is(strings.Fields(own.classes)[0]) {
		t.other = choice(r, sqlTypes)
	}
	hard := r.IntN(3) > 0
	cell := func(s sqlType) string {
		if r.IntN(7) == 0 {
			return "NULL::" + s.name
		}
		return s.literal(r, hard) + "::" + s.name
	}
	for id := range 6 {
		t.rows = append(t.rows, map[string]string{
			"id": fmt.Sprint(id + 1), "g": fmt.Sprint(id % 2), "a": cell(own), "b": cell(own), "c": cell(t.other),
		})
	}
	return t
}

// values returns some columns as a VALUES.
func (t sampleTable) values(columns []string) string {
	var rows []string
	for _, row := range t.rows {
		var cells []string
		for _, name := range columns {
			cells = append(cells, row[name])
		}
		rows = append(rows, "("+strings.Join(cells, ", ")+")")
	}
	return "VALUES " + strings.Join(rows, ", ")
}

// statements make the table, and a copy of it.
func (t sampleTable) statements() []string {
	return []string{
		fmt.Sprintf("CREATE OR REPLACE TABLE declared (id INTEGER, g INTEGER, a %s, b %[1]s, c %s)",
			t.own.name, t.other.name),
		"INSERT INTO declared " + t.values(typedColumns),
		"CREATE OR REPLACE TABLE copied AS FROM declared",
	}
}
