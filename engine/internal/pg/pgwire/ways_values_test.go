package pgwire_test

import (
	"fmt"
	"math/rand/v2"
	"os"
	"strings"
	"testing"
	"time"
)

// typedTexts are texts for a column of a type. CAST decides which of them are values.
type typedTexts struct {
	duckdb, postgres string // the names of the type; "" if the dialect lacks it
	texts            string // the texts, with | between them
	random           func(*rand.Rand) string
}

const (
	integerTexts = "0|-1|+7|007| 12 |5.0|2.5|-2.5|1e+05|1_000|0x1F|127|128|255|32768|2147483648|true|12abc|" +
		"9223372036854775807|-9223372036854775808|9223372036854775808|18446744073709551615"
	fractionTexts = "0.1|-0.5|.5|5.|1e3|1E-2| 1.5 |1.005|999.995|16777217|1_0.5|1e39|1,5|abc"
	instantTexts  = "2024-03-04|2024/5/6|2024-3-4 5:06:07|2024-03-04T23:30:00Z|2024-03-04 23:30:00.123456-08|" +
		"2024-03-10 02:30:00|0001-01-02 00:00:00|9999-12-30 23:59:59|infinity|2024-13-45|2023-02-29|soon"
)

var awkwardTexts = []typedTexts{
	{"BOOLEAN", "boolean", "t|f|TRUE|False|1|0|yes|no|y|on|2|maybe", nil},
	{"TINYINT", "", integerTexts, randomDigits(2, 0)},
	{"UTINYINT", "", integerTexts, randomDigits(2, 1)},
	{"SMALLINT", "smallint", integerTexts, randomDigits(4, 0)},
	{"INTEGER", "integer", integerTexts, randomDigits(9, 1)},
	{"BIGINT", "bigint", integerTexts, randomDigits(18, 0)},
	{"UBIGINT", "", integerTexts, randomDigits(19, 0)},
	{"HUGEINT", "", integerTexts, randomDigits(37, 0)},
	{"FLOAT", "real", fractionTexts, randomDigits(3, 3)},
	{"DOUBLE", "double precision", fractionTexts + "|1.7976931348623157e307|5e-324", randomDigits(8, 12)},
	{"DECIMAL(5, 2)", "numeric(5, 2)", fractionTexts, randomDigits(2, 3)},
	{"DECIMAL(18, 3)", "numeric(18, 3)", fractionTexts, randomDigits(14, 4)},
	{"DECIMAL(38, 10)", "numeric(38, 10)", fractionTexts, randomDigits(27, 11)},
	{"VARCHAR", "text", `| a |NA|null|007|1.50|2024/5/6|a,b|it's|say "x"|\N|\x41|=1+1|żółw 🐢`, nil},
	{"BLOB", "bytea", `abc|\x00|\x00\xFF\x10|\x5Cx41|\x00ff`, nil},
	{"UUID", "uuid", "A0EEBC99-9C0B-4EF8-BB6D-6BB9BD380A11|a0eebc999c0b4ef8bb6d6bb9bd380a11|a0ee", nil},
	{"DATE", "date", instantTexts, randomTime(time.DateOnly)},
	{"TIMESTAMP", "timestamp", instantTexts, randomTime("2006-01-02 15:04:05.999999")},
	{"TIMESTAMPTZ", "timestamptz", instantTexts, randomTime("2006-01-02T15:04:05.999-07:00")},
	{"TIME", "time", "9:00|09:00:00|23:59:59.999999|2024-03-04 05:06:07|25:61|noon", randomTime("15:04:05.999")},
	{"INTERVAL", "interval", "1 day|90 minutes|1 year 2 months 3 days 04:05:06.007|36:00:00|a while", nil},
	{"mood", "mood", "sad|so so|SAD|angry", nil},
	{"JSON", "json", `{"a":[1,null]}|[]|"x"|1.5|{broken`, nil},
	{"INTEGER[]", "", "[1,2]|[]|[1, NULL]|[2.0, '3']|[1", nil},
	{"", "integer[]", "{1,2}|{}|{1,NULL}|{1", nil},
	{"HUGEINT[]", "", "[1, 12345678901234567890123456789]", nil},
	{"VARCHAR[]", "", `[a, b c]|['a,b', '']|["x"]`, nil},
	{"TIMESTAMPTZ[]", "", "['2024-03-04 05:06:07', '2024-03-04 05:06:07+02']", nil},
	{"STRUCT(n DECIMAL(4, 1), day DATE)", "", `{'n': 1.25, 'day': 2024-03-04}|{"n":2,"day":null}`, nil},
	{"MAP(VARCHAR, BOOLEAN)", "", "{a=true, b=false}|{}", nil},
}

// all returns the texts of c, and some random ones.
func (c typedTexts) all(r *rand.Rand) []string {
	texts := strings.Split(c.texts, "|")
	for i := 0; i < 3 && c.random != nil; i++ {
		texts = append(texts, c.random(r))
	}
	return texts
}

func randomDigits(whole, fraction int) func(*rand.Rand) string {
	return func(r *rand.Rand) string {
		text := []string{"", "-"}[r.IntN(2)]
		for i := range whole + fraction {
			if i == whole {
				text += "."
			}
			text += fmt.Sprint(r.IntN(10))
		}
		return text
	}
}

func randomTime(layout string) func(*rand.Rand) string {
	return func(r *rand.Rand) string {
		return time.UnixMicro(r.Int64N(4e15)).In(time.FixedZone("", 1800*(r.IntN(40)-20))).Format(layout)
	}
}

// documentedDifferences has those that remain, so that programs and files keep their meaning.
var documentedDifferences = []struct{ pattern, page, quote string }{
	{`HUGEINT(\[])? by Arrow and Flight`, "go-values.md", "Arrow has that type for it"},
	{`HUGEINT(\[])? by COPY TO STDOUT \(FORMAT binary`, "postgres.md", "Only the text format has more than 64 bits"},
	{`(BLOB|bytea) by .*(FROM|of) (parquet|arrow)`, "loading.md", "a string of Parquet or Arrow, for a BLOB"},
	{`BLOB by .*(FROM|of) (csv|json|sor|xlsx): "..x00ff"`, "loading.md", "with one prefix for all bytes"},
	{`bytea by (INSERT SELECT|UPDATE|ALTER)`, "types.md", "in the dialect postgres all computed texts"},
	{`bytea by .* which CAST refuses`, "types.md", "A computed text that a cast refuses is stored as its bytes"},
	{`(JSON|json) by .*(FROM|of) json: "([^[{]|{broken)`, "loading.md", "a string of JSON, for a JSON column"},
	{`numeric\([13]8.*"1,5"`, "types.md", "reads the computed text `1,5`"},
	{`(FROM|of) (csv|json|sor|xlsx): "1,5", which CAST refuses, is ."1.50*"`, "loading.md", "among numbers | the number"},
	{`by DEFAULT: "[-\d.]+", which CAST refuses`, "types.md", "a number in quotes as that number"},
	{`by a list: .* which CAST refuses`, "nested.md", "CAST keeps a part that is outside the range of its type"},
	{`postgres text by COPY .* TO tsv: ""`, "writing.md", "In tsv both are empty"},
}

func TestManualHasTheDifferencesBetweenWays(t *testing.T) {
	for _, d := range documentedDifferences {
		checkQuote(t, d.page, d.quote)
	}
}

func checkQuote(t *testing.T, name, quote string) {
	page, err := os.ReadFile("../../../../docs/" + name)
	must(t, err)
	if !strings.Contains(string(page), quote) {
		t.Errorf("%s does not say %q", name, quote)
	}
}
