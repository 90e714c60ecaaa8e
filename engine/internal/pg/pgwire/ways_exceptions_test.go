package pgwire_test

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/eau2db/eau2/internal/types/times"
)

var admittedTexts = []typedTexts{
	{"BOOLEAN", "boolean", "t|TRUE|0|yes|on|2|0.5| f |maybe|NA", nil},
	{"SMALLINT", "smallint", "+7|007| 12 |5.0|2.5|1e+02|1_000|0x1F|32768|40000.5|true|12abc|1,250|NA|", nil},
	{"BIGINT", "bigint", "9223372036854775807|9223372036854775808|9007199254740993.0|-2.5", nil},
	{"UBIGINT", "", "18446744073709551615|18446744073709551616|-1|007|2.5|abc", nil},
	{"HUGEINT", "", "12345678901234567890123456789|2.5|1e20|abc", nil},
	{"FLOAT", "real", "0.1|16777217|1e39|1e-50", nil},
	{"DOUBLE", "double precision", ".5| 1.5 |1e-999|1e999|NaN|inf|1,5|0.1234567890123456789|9007199254740993", nil},
	{"DECIMAL(5, 2)", "numeric(5, 2)", "1.5|1.005|999.995|1000|1e-3|$9.50|abc", nil},
	{"DECIMAL(38, 18)", "numeric(38, 18)", "0.123456789012345678|0.1234567890123456789|1e21|1e3|1,5|abc", nil},
	{"VARCHAR(3)", "varchar(3)", "abc|abcd|ab   |żół|NA|1.10|", nil},
	{"BLOB", "bytea", `abc|\x00|\x00\xFF|\x00ff|\xZZ|é`, nil},
	{"UUID", "uuid", "A0EEBC99-9C0B-4EF8-BB6D-6BB9BD380A11|{a0eebc999c0b4ef8bb6d6bb9bd380a11}|a0ee|NA", nil},
	{"DATE", "date", "2024-01-05|20240105|2024/1/5|5 Jan 2024|5.1.2024|01/02/2024|31/12/2023|2024-01-05 00:00:00|" +
		"2024-01-05 23:30:00-08|2024-02-30|infinity|epoch|soon|NA|", nil},
	{"TIMESTAMP", "timestamp", "2024-01-05|2024-01-05T09:30|20240105T093000|2024-01-05 10:00:00.123456789|" +
		"2024-01-05T23:30:00-08:00|2024-01-05T23:30:00Z|2024-01-05 24:00:00|Jan 5, 2024 9:30 PM|31/12/2023 10:00|" +
		"2024-01-05 25:10:00|soon", nil},
	{"TIMESTAMPTZ", "timestamptz", "2024-01-05|2024-03-10 02:30:00|2024-01-05 10:00:00.123456789Z|" +
		"2024-01-05 10:00:00.9999999|2024-01-05 10:00 Europe/Berlin|5.1.2024 10:00|2024-13-01 10:00:00", nil},
	{"TIME", "time", "9:00|9:30 PM|23:59:59.999999999|24:00:00|25:10:00|10:00:00+02|2024-03-04 05:06:07|noon", nil},
	{"INTERVAL", "interval", "90 minutes|25:10:00|P1DT2H|-1h30m|1.0000001 seconds|5|a while", nil},
	{"JSON", "json", `{"a": [1, null]}|"x"|1.50|abc|{broken`, nil},
	{"INTEGER[]", "integer[]", `[1, 2]|{1,2}|[1.6, 2.4]|[1, "x"]|[3000000000]|[1|7`, nil},
	{"INTEGER[2]", "", `[1, 2]|[1, 2, 3]`, nil},
	{"DECIMAL(4, 1)[]", "numeric(4, 1)[]", `[1.5]|[1.25]|[12345.5]`, nil},
	{"TIMESTAMP[]", "timestamp[]", `["2024-01-05 10:00:00.123456789"]|["2024-01-05T23:30:00-08:00"]|["soon"]`, nil},
	{"STRUCT(n SMALLINT, day DATE)", "", `{"n": 1, "day": "2024-03-04"}|{'n': 1, 'day': 2024-03-04}|{"n": 1.5}|` +
		`{"n": 1, "m": 2}|{"day": "2024-03-04 10:00:00"}|{"n": 40000}`, nil},
}

// A wayCase is the outcome of one text on one way.
type wayCase struct {
	waySession
	typ, text, way string
	outcome
	ofCopy outcome // that of CSV, for the ways after it
}

func (c wayCase) isBy(ways ...string) bool { return slices.Contains(ways, c.way) }
func (c wayCase) isCopy() bool             { return c.isBy("CSV", "JSON", "SoR", "Parquet") }
func (c wayCase) isFile() bool             { return c.isCopy() || c.isBy("INSERT FROM CSV") }
func (c wayCase) isNull() bool             { return c.value == `"NULL"` }
func (c wayCase) isBlob() bool             { return c.typ == "BLOB" || c.typ == "bytea" }

var numberTypes = regexp.MustCompile(`(?i)^(bool|[a-z]+int$|float|real|double|(decimal|numeric).*\)$)`)

func (c wayCase) isNumber() bool { return numberTypes.MatchString(c.typ) }

// wayExceptions has the outcomes that may differ from those of other ways, since the manual has
// promised them. Each has its words on a page.
var wayExceptions = []struct {
	page, quote string
	applies     func(c wayCase) bool
}{
	{"loading.md", "a word among numbers or booleans | becomes NULL", func(c wayCase) bool {
		return c.isFile() && c.isNumber() && c.isNull() && c.warned
	}},
	{"loading.md", "[placeholder](csv.md#reading-csv) such as `NA`", func(c wayCase) bool {
		return c.isFile() && c.isNull() && (c.text == "NA" || c.text == "")
	}},
	{"loading.md", "such as `$1,250` among numbers", func(c wayCase) bool {
		return c.isNumber() && strings.ContainsAny(c.text, "$,") && !c.isRefused && !c.isNull()
	}},
	{"loading.md", "a string of JSON, for a JSON column", func(c wayCase) bool {
		return c.isBy("JSON") && strings.EqualFold(c.typ, "JSON") && !strings.HasPrefix(c.text, `{"`)
	}},
	{"loading.md", "with one prefix for all bytes", func(c wayCase) bool {
		return c.isBlob() && c.isFile() && strings.HasPrefix(c.text, `\x00`) && c.value != ""
	}},
	{"loading.md", "keeps digits beyond microseconds", func(c wayCase) bool {
		isLenient := c.dialect == "duckdb" && !c.isStrict
		return isLenient && c.isFile() && strings.Contains(c.typ, "TIME") && times.HasNanos(c.text)
	}},
	{"loading.md", "warns of the digits that a DOUBLE rounds", func(c wayCase) bool {
		return !c.isStrict && c.isBy("CSV", "JSON", "INSERT FROM CSV") && strings.Contains(c.message, "are rounded")
	}},
	{"loading.md", "the type that a query sees", func(c wayCase) bool {
		isUnfit := c.ofCopy.isRefused || c.ofCopy.value == `"NULL"`
		return c.isBy("INSERT FROM CSV") && isUnfit && !c.isRefused
	}},
	{"coming-from.md", "Mixing text and numbers in a comparison, list, UNION or INSERT needs a cast", func(c wayCase) bool {
		return c.dialect == "standard" && c.isNumber() && !c.isCopy() && (c.isRefused || c.isNull() && c.warned)
	}},
	{"types.md", "is stored as its bytes", func(c wayCase) bool {
		isText := strings.Contains(c.value, strings.Trim(strconv.Quote(c.text), `"`))
		return c.isBlob() && !c.isBy("VALUES", "UPDATE") && (isText || strings.Contains(c.value, "5c78"))
	}},
	{"types.md", "A literal is cast at once", func(c wayCase) bool {
		isLiteral := c.isBy("VALUES", "UPDATE", "argument", "argument of UPDATE")
		isKeptByOthers := c.isRefused && (!c.isStrict || c.typ == "integer[]")
		return isLiteral && (isKeptByOthers || c.text == "inf" || c.text == "-1h30m")
	}},
	{"postgres.md", "Parameters and COPY read PostgreSQL's spellings first", func(c wayCase) bool {
		isOwn := slices.Contains([]string{"01/02/2024", "NaN", "inf"}, c.text)
		return c.isBy("STDIN", "parameter") && (c.isRefused || isOwn)
	}},
}

func isException(c wayCase) bool {
	for _, e := range wayExceptions {
		if e.applies(c) {
			return true
		}
	}
	return false
}

func TestManualHasTheExceptionsOfWays(t *testing.T) {
	const most = 12
	if len(wayExceptions) > most {
		t.Errorf("there are %d exceptions: mend the product", len(wayExceptions))
	}
	for _, e := range wayExceptions {
		checkQuote(t, e.page, e.quote)
	}
}
