package sqltest

import (
	"regexp"
	"testing"

	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

func TestAnOverruledFileNamesBothOptions(t *testing.T) {
	option := regexp.MustCompile(`delimiter='[^']*'|header=(true|false)`)
	for _, c := range []struct{ columns, text, rows, otherRows string }{
		{"x DOUBLE", "101,4\n102,12\n", "101.4; 102.12", "101.0; 102.0"},
		{"s TEXT", "12, High St\n7, Elm Rd\n", "12, High St; 7, Elm Rd", "12; 7"},
		{"s TEXT, n INT", "1;b,5\n2;d,6\n", "1;b 5; 2;d 6", "1 NULL; 2 NULL"},
		{"s TEXT, n INT, u TEXT", "Product,,Remark\nbolt,14,zinc\n",
			"Product NULL Remark; bolt 14 zinc", "bolt 14 zinc"},
	} {
		e := amongFiles(t, map[string]string{"1.csv": c.text, "2.csv": ""})
		create := "CREATE OR REPLACE TABLE t (" + c.columns + ")"
		loads := []string{"INSERT INTO t FROM '1.csv'", "COPY t FROM '?.csv' (once)", "COPY t FROM '?.csv'"}
		for _, load := range loads {
			RunAll(t, e, create)
			var r fileResult
			if err := r.add(e.Query(t.Context(), load)); err != nil {
				t.Fatal(err)
			}
			Expect(t, e, "FROM t => "+c.rows)
			advised := option.FindAllString(r.messages, -1)
			if advised == nil {
				t.Fatalf("%s: %q has the warnings %q", load, c.text, r.messages)
			}
			for i, o := range advised {
				rows := []string{c.otherRows, c.rows}[i]
				Expect(t, e, create+"\nLOAD '1.csv' INTO t WITH (append, "+o+")\nFROM t => "+rows)
			}
		}
	}
}

func TestTwoDelimitersThatFitAlikeGiveAWarning(t *testing.T) {
	for text, warning := range map[string]string{
		"1,Smith; John,5\n2,Lund; Eva,6\n3,Berg; Al,7\n":   "delimiter=','",
		"1,Smith; John,5\n2,Lund; Eva,6\n3,Berg; Al,7,8\n": "delimiter=','",
		"1,a|b\n2,c;d|e\n": "",
		"1,a;b\n2,c;d\n":   "delimiter=','",
		"id,name,n\n1,Smith; John,5\n2,Lund; Eva,6\n":                "",
		"1;2,5;3,5\n2;1,5;4,25\n":                                    "",
		"1;Ulm;12,50 €\n2;Kiel;3,00 €\n":                             "",
		"1;Lund, Eva;5\n2;Berg, Ida;6\n":                             "",
		"name;town, state\nLund, Eva;Ulm\nBerg, Ida;Kiel\n":          "",
		"1,\"a;b\",5\n2,\"c;d\",6\n":                                 "",
		"1\t5,6,7\n2\t8,9,10\n":                                      "",
		"2024-01-05 10:00:00,123|up\n2024-01-05 10:00:01,456|down\n": "",
	} {
		e := amongFiles(t, map[string]string{"1.csv": text, "2.csv": text})
		t.Logf("%q", text)
		expectWarning(t, e, "FROM '1.csv'", warning)
		expectWarning(t, e, "FROM '?.csv'", warning)
		expectWarning(t, e, "LOAD '1.csv' INTO t", warning)
	}
}

func TestWithoutADelimiterEachLineIsARow(t *testing.T) {
	Expect(t, amongFiles(t, map[string]string{
		"1.log": "sep=;\na;b\n", "2.log": "```\nc\n", "3.log": "PAR1\nd\n", "4.log": "ARROW1 e\n",
		"names": "PAR1,PAR2\n1,2\n",
	}), `
		CREATE MACRO lines(path) AS TABLE FROM read_csv(path, delimiter = '', quote = '', header = false)
		FROM lines('1.log') => sep=;; a;b
		SELECT count(*) FROM lines('2.log') => 2
		FROM lines('3.log') => PAR1; d
		SELECT count(*) FROM lines('?.log') => 7
		SELECT PAR2 FROM read_csv('names') => 2`)
}
