package compare

import (
	"fmt"
	"slices"
	"time"
)

// null is the text of a cell without a value.
const null = "\x00"

// valueType is a type of a column, and what files may have for it.
type valueType struct {
	sql     string
	usual   func(row int) string
	awkward []string
	stored  []string // the types besides its own that a Parquet file may have for it
}

func formatted(format string) func(int) string {
	return func(row int) string { return fmt.Sprintf(format, 2+row%97, 10+row%89) }
}

func times(layout string) func(int) string {
	first := time.Date(2024, 1, 15, 10, 20, 30, 0, time.UTC)
	return func(row int) string { return first.Add(time.Duration(row%9000) * 90_061 * time.Second).Format(layout) }
}

var (
	awkwardAnywhere = []string{null, "", " ", "NA", "null", "many", "0", "true"}
	awkwardNumbers  = []string{
		"300", "-1", "+7", " 7 ", "007", "5.0", "2.5", "-0.5", "1.005", "1e2", "1,250", "1,5", "$1,250.50", "12%", "0x1F",
		"1_000", "3000000000", "9007199254740993", "9223372036854775808", "0.123456789012345678", "1e39", "1e400",
		"1e-60", "3e-412", "NaN", "-Infinity", "7 pcs",
	}
	awkwardTimes = []string{
		"2024-01-05", "20240105", "2024-1-5", "2024/01/05", "01/02/2024", "31.12.2023", "5 Jan 2024", "2024-02-30",
		"2024-13-45", "0000-00-00", "infinity", "2024-01-05 12:00", "2024-01-05T23:30:00Z", "2024-01-05 23:30:00-05:00",
		"2024-01-05 12:00:00.123456789", "2024-01-05 24:00:00", "2024-03-10 02:30:00", " 2024-01-05 ", "1704456000",
	}
	awkwardTexts = []string{
		"1.10", "007", "1e3", "longer than five", "abc      ", "a,b", `5" pipe`, "two\nlines", `back\slash`, "Zoë",
		"2024-01-05T23:30:00+02:00", `{"a": 1}`, "[1, 2]",
	}
	storedNumbers = []string{"BIGINT", "DOUBLE", "DECIMAL(38, 18)"}
	storedTimes   = []string{"DATE", "TIMESTAMP", "TIMESTAMPTZ"}

	integerType = valueType{"INTEGER", formatted("%d%d"), awkwardNumbers, storedNumbers}
	doubleType  = valueType{"DOUBLE", formatted("%d.%d"), awkwardNumbers, storedNumbers}
	textType    = valueType{"TEXT", formatted("w%dx%d"), awkwardTexts, slices.Concat(storedNumbers, storedTimes)}
)

var valueTypes = []valueType{
	integerType, doubleType, textType,
	{"TINYINT", formatted("%[2]d"), awkwardNumbers, storedNumbers},
	{"BIGINT", formatted("%d0000%d"), awkwardNumbers, storedNumbers},
	{"FLOAT", formatted("%[1]d.5"), awkwardNumbers, storedNumbers},
	{"DECIMAL(6, 2)", formatted("%d.%d"), awkwardNumbers, storedNumbers},
	{"DECIMAL(38, 18)", formatted("%d.%d"), awkwardNumbers, storedNumbers},
	{"VARCHAR(5)", formatted("%dx%d"), awkwardTexts, storedNumbers},
	{"DATE", times(time.DateOnly), awkwardTimes, storedTimes},
	{"TIMESTAMP", times(time.DateTime), awkwardTimes, storedTimes},
	{"TIMESTAMPTZ", times(time.DateTime), awkwardTimes, storedTimes},
	{"BOOLEAN", func(row int) string { return fmt.Sprint(row%3 == 0) }, []string{"1", "2", "t", "No", "on", "1.0"}, nil},
	{"TIME", times(time.TimeOnly), []string{
		"9:05", "24:00:00", "25:10:00", "12:00:00.123456789", "12:00:00+02:00", "3:04 PM", "2024-01-05 12:00:00",
	}, nil},
	{"INTERVAL", formatted("%[1]d days"), []string{"1 year 2 months", "36:00:00", "P1DT2H", "1.5 hours", "90"}, nil},
	{"UUID", formatted("%08x-0000-4000-8000-%012x"), []string{
		"A0EEBC99-9C0B-4EF8-BB6D-6BB9BD380A11", "a0eebc999c0b4ef8bb6d6bb9bd380a11", "a0eebc99",
		"{a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11}",
	}, nil},
	{"BLOB", formatted("b%dx%d"), []string{`\x00ff`, `\x00\xFF`, `\xZZ`, "Zoë"}, nil},
	{"JSON", formatted(`{"a":%d,"b":%d}`), []string{`{ "a" : 1.10 }`, `{"a":`, `"text"`, "[1, 2]", "{a: 1}"}, nil},
	{"TINYINT[]", formatted("[%d,%d]"), []string{
		"[]", "[1, null]", "[300]", "[2.5]", `["7"]`, `["x"]`, "[1, 2", "{1,2}", "[[1]]", "7",
	}, []string{"DOUBLE[]"}},
	{"TEXT[]", formatted(`["a%d","b%d"]`), []string{"[a, b]", "['a', 'b']", "[1.10]", `["a", null]`, "{a,b}"}, nil},
	{"TIMESTAMP[]", times(`["2006-01-02 15:04:05"]`), []string{
		`["2024-01-05 12:00:00.123456789"]`, `["2024-01-05T23:30:00-05:00"]`, `["2024-13-45"]`, `["20240105"]`,
	}, []string{"TIMESTAMPTZ[]"}},
	{"STRUCT(n TINYINT, x DECIMAL(6, 2))", formatted(`{"n":%d,"x":%d.25}`), []string{
		`{"x":1.5,"n":2}`, `{"N":2,"X":1.5}`, `{"n":2}`, `{"n":2,"x":1.5,"y":3}`, `{"n":300,"x":1.5}`,
		`{"n":2,"x":1.005}`, `{"n":"many","x":1}`, "{'n': 2, 'x': 1.5}", "(2,1.5)", "{}", "[2, 1.5]",
	}, []string{"STRUCT(n BIGINT, x DOUBLE)"}},
	{"MAP(TEXT, INTEGER)", formatted(`{"k%d":%d}`), []string{"{a=1, b=2}", `{"a":1,"a":2}`, `{"a":2.5}`, `{"":1}`}, nil},
}
