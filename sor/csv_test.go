package sor

import (
	"bytes"
	"encoding/csv"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

// TestCSV reads texts of several shapes. want has the column names with their types, and then the
// rows.
func TestCSV(t *testing.T) {
	for _, c := range []struct{ name, text, want string }{
		{"header", "id,name,score\n1,Ann,2.5\n2,Bob,3\n", "id INT, name STRING, score FLOAT; 1|Ann|2.5; 2|Bob|3.0"},
		{"header with digits", "1st,2024 total,2024-01-05\n1,5,\n2,..,7.5\n3,6,1\n", "1st INT, 2024 total INT, 2024-01-05 FLOAT; 1|5|NULL; 2|NULL|7.5; 3|6|1.0"},
		{"years as header", "country,2021,2022\nde,5,2000\nfr,7,8\n", "country STRING, 2021 INT, 2022 INT; de|5|2000; fr|7|8"},
		{"years as values", "de,2021,2022\nfr,2019,2020\n", "c0 STRING, c1 INT, c2 INT; de|2021|2022; fr|2019|2020"},
		{"dates as values", "2024-01-05,x\n2024-01-06,y\n", "c0 STRING, c1 STRING; 2024-01-05|x; 2024-01-06|y"},
		{"no header", "1,Ann\n2,Bob\n", "c0 INT, c1 STRING; 1|Ann; 2|Bob"},
		{"only text", "city,country\nOslo,Norway\nRome,Italy\n", "city STRING, country STRING; Oslo|Norway; Rome|Italy"},
		{"only text without names", "a,x\nb,x\na,y\n", "c0 STRING, c1 STRING; a|x; b|x; a|y"},
		{"semicolons and decimal commas", "item;price\npen;1,50\nink;2,75\n", "item STRING, price STRING; pen|1,50; ink|2,75"},
		{"tabs", "a\tb\n1\t2,5\n", "a INT, b STRING; 1|2,5"},
		{"quotes", "a,b\n\"1\",\"x,\"\"y\"\"\"\n\"\",\"\"\n", "a INT, b STRING; 1|x,\"y\"; NULL|"},
		{"quotes in the middle", "a,b\n5\" pipe,\"say \"hi\" now\"\n", "a STRING, b STRING; 5\" pipe|\"say \"hi\" now\""},
		{"line breaks in quotes", "a,b\n1,\"x\ny\"\r\n2,\"\n\n\"\n", "a INT, b STRING; 1|x\ny; 2|\n\n"},
		{"text after a quoted name", "id,name,v\n1,\"The Rock\" Johnson,5\n2,\"Ann, Lee\",6\n", "id INT, name STRING, v INT; 1|\"The Rock\" Johnson|5; 2|Ann, Lee|6"},
		{"a quote that nobody closed", "a,b\n1,\"x\n2,y\n3,6\" pipe\n4,z\n", "a INT, b STRING; 1|\"x; 2|y; 3|6\" pipe; 4|z"},
		{"blanks before quotes", "a, b\n1, \"x, y\"\n", "a INT, b STRING; 1|x, y"},
		{"carriage returns", "a,b\r\n1,x\r\n2,\r\n", "a INT, b STRING; 1|x; 2|NULL"},
		{"byte order mark", "\ufeffa,b\n1,2\n", "a INT, b INT; 1|2"},
		{"byte order mark without names", "\ufeff10,x\n20,y\n", "c0 INT, c1 STRING; 10|x; 20|y"},
		{"byte order mark before a quote", "\ufeff\"id\",\"last, first\"\n1,x\n", "id INT, last, first STRING; 1|x"},
		{"blanks around quotes", "a,b\n\"x\" ,1\n\"y, z\"\t,2\n", "a STRING, b INT; x|1; y, z|2"},
		{"other delimiters in quotes", "1,\"a; b\",3\n2,\"c; d\",4\n", "c0 INT, c1 STRING, c2 INT; 1|a; b|3; 2|c; d|4"},
		{"bars in a value", "1,a|b,3\n2,c|d,4\n", "c0 INT, c1 STRING, c2 INT; 1|a|b|3; 2|c|d|4"},
		{"bars and commas", "1|a,b|3\n2|c,d|4\n", "c0 INT, c1 STRING, c2 INT; 1|a,b|3; 2|c,d|4"},
		{"one column with semicolons", "note\na;b\nc;d\n", "note STRING; a;b; c;d"},
		{"a title", "Report of 2024\n\nid;name\n1;x\n2;y\n", "id INT, name STRING; 1|x; 2|y"},
		{"one odd name", "id,2nd\n1,x\n", "id INT, 2nd STRING; 1|x"},
		{"numbers of phones", "+4917012345,1\n+4917012346,2\n", "c0 STRING, c1 INT; +4917012345|1; +4917012346|2"},
		{"a number that is missing at first", "2024-01-01 00:00,north,n/a\n2024-01-01 01:00,south,5.5\n2024-01-01 02:00,south,6.1\n",
			"c0 STRING, c1 STRING, c2 FLOAT; 2024-01-01 00:00|north|NULL; 2024-01-01 01:00|south|5.5; 2024-01-01 02:00|south|6.1"},
		{"words for missing numbers", "a,b,c\n1,NA,NA\nNaN,2.5,x\n\\N,-,-\n\"NULL\",n/a,\n", "a INT, b FLOAT, c STRING; 1|NULL|NA; NULL|2.5|x; NULL|NULL|-; NULL|NULL|NULL"},
		{"only words for missing numbers", "a,b\nNA,1\nNA,2\n", "a STRING, b INT; NA|1; NA|2"},
		{"signs", "a,b\nx,+1.5\ny,-2\n", "a STRING, b FLOAT; x|1.5; y|-2.0"},
		{"bars and more commas", "1|Oslo, Norway, Europe\n2|Rome, Italy, Europe\n", "c0 INT, c1 STRING; 1|Oslo, Norway, Europe; 2|Rome, Italy, Europe"},
		{"bars and decimal commas", "1,5|2,5\n3,5|4,5\n", "c0 STRING, c1 STRING; 1,5|2,5; 3,5|4,5"},
		{"zeros and ones are numbers", "a,b\n0,1\n1,0\n", "a INT, b INT; 0|1; 1|0"},
		{"words", "a,b,c\ntrue,FALSE,true\nfalse,,3\n", "a BOOL, b BOOL, c STRING; true|false|true; false|NULL|3"},
		{"blanks around numbers", "a, b\n 1, 2.5\n", "a INT, b FLOAT; 1|2.5"},
		{"names twice and missing", "a,a,\n1,2,3\n", "a INT, a_2 INT, c2 INT; 1|2|3"},
		{"blank lines", "\na,b\n\n1,2\n\n", "a INT, b INT; 1|2"},
		{"blank lines with carriage returns", "a,b\r\n1,2\r\n\r\n \r\n3,4\r\n\r\n", "a INT, b INT; 1|2; 3|4"},
		{"two carriage returns", "a,b\r\r\n1,2\r\r\n", "a INT, b INT; 1|2"},
		{"some lines that end with a carriage return", "a,b\n1,2\r3,4\r\n5,6\n", "a INT, b INT; 1|2; 3|4; 5|6"},
		{"the delimiter in the first line", "sep=|\na,b|c\n1,2|3\n", "a,b STRING, c INT; 1,2|3"},
		{"a title with delimiters", "Sales in May,,\n,,\nday,product,units\nMon,pen,5\nTue,ink,7\n", "day STRING, product STRING, units INT; Mon|pen|5; Tue|ink|7"},
		{"a title above text", "Staff of 2024\nname,city\nAnn,Oslo\nBob,Rome\n", "name STRING, city STRING; Ann|Oslo; Bob|Rome"},
		{"comments with delimiters", "# by Ann, of Oslo\nid,n\n1,5\n", "id INT, n INT; 1|5"},
		{"a blank name under a title", "Report,,\nid,,city\n1,x,Oslo\n", "id INT, c1 STRING, city STRING; 1|x|Oslo"},
		{"one value in the first row", "name,\nAnn,Oslo\nBob,Rome\n", "name STRING, c1 STRING; Ann|Oslo; Bob|Rome"},
		{"names that begin with digits", "1st choice,2nd choice\nRome,Oslo\nParis,Rome\n", "1st choice STRING, 2nd choice STRING; Rome|Oslo; Paris|Rome"},
		{"a value that equals its name", "name,type\nid,int\nname,text\n", "name STRING, type STRING; id|int; name|text"},
		{"a delimiter at the end of each line", "a,b,\n1,2,\n3,4,\n", "a INT, b INT; 1|2; 3|4"},
		{"a delimiter at the end of each line without names", "1|x|\n2|y|\n", "c0 INT, c1 STRING; 1|x; 2|y"},
		{"a delimiter at the end of values only", "a,b\n1,2,\n3,4,\n", "a INT, b INT; 1|2; 3|4"},
		{"a column of names for rows, as R writes it", "mpg,cyl,gear\nMazda,21,6,4\nFiat,22.8,4,5\n", "c0 STRING, mpg FLOAT, cyl INT, gear INT; Mazda|21.0|6|4; Fiat|22.8|4|5"},
		{"fewer names than columns", "a,b\n1,2,3,4\n5,6\n7,8,9,0\n", "a INT, b INT, c2 INT, c3 INT; 1|2|3|4; 5|6|NULL|NULL; 7|8|9|0"},
		{"pairs above text, as banks write them", "Account;123\nName;Giro\n\nday;to;sum;unit\n5 May;Ann;-2,5;EUR\n6 May;Bob;7,0;EUR\n",
			"day STRING, to STRING, sum STRING, unit STRING; 5 May|Ann|-2,5|EUR; 6 May|Bob|7,0|EUR"},
		{"pairs above years, some without values", "Source,WDI,\n\nUpdated,2024-01-05,\n\nName,Code,1960,1961,1962,\nAruba,ABW,,55811,,\nChad,TCD,,3,,\n",
			"Name STRING, Code STRING, 1960 STRING, 1961 INT, 1962 STRING; Aruba|ABW|NULL|55811|NULL; Chad|TCD|NULL|3|NULL"},
		{"narrow comments above values", "#Version: 1\n#Fields: day place\n2024-01-05;FRA;200\n2024-01-05;FRA;300\n", "c0 STRING, c1 STRING, c2 INT; 2024-01-05|FRA|200; 2024-01-05|FRA|300"},
		{"more lines above the names than rows", "Account;123\nOwner;Ann\nBank;ING\nTotal;5;EUR\nSorted by day\nday;to;sum;unit;note;id\n5 May;Ann;-2,5;EUR;x;a\n6 May;Bob;7,0;EUR;y;b\n",
			"day STRING, to STRING, sum STRING, unit STRING, note STRING, id STRING; 5 May|Ann|-2,5|EUR|x|a; 6 May|Bob|7,0|EUR|y|b"},
		{"a line below the names", "id,name\n--,----\n1,Ann\n2,Bob\n", "id INT, name STRING; 1|Ann; 2|Bob"},
		{"names of rows that are text", "first,last\nr1,Ann,Li\nr2,Bob,Ray\n", "c0 STRING, first STRING, last STRING; r1|Ann|Li; r2|Bob|Ray"},
		{"the delimiter of Hive", "1\x01a,b\x01\\N\n2\x01c\x013.5\n", "c0 INT, c1 STRING, c2 FLOAT; 1|a,b|NULL; 2|c|3.5"},
		{"names that come again", "a,b\n1,x\na,b\n2,y\na,b\n", "a INT, b STRING; 1|x; 2|y"},
		{"one column", "a\n1\n\n3\n", "a INT; 1; NULL; 3"},
		{"few fields", "a,b,c\n1\n1,2\n", "a INT, b INT, c STRING; 1|NULL|NULL; 1|2|NULL"},
		{"large numbers", "a\n1e999\n12345678901234567890\n", "a STRING; 1e999; 12345678901234567890"},
		{"no line break at the end", "a,b\n1,\"x\"", "a INT, b STRING; 1|x"},
		{"only names", "a,b\n", "a STRING, b STRING"},
	} {
		t.Run(c.name, func(t *testing.T) {
			for kind, in := range map[string]*Input{
				"file": FromSource("f.csv", bytes.NewReader([]byte(c.text))), "pipe": FromReader("f.csv", strings.NewReader(c.text)),
			} {
				got, err := collect(in, Options{})
				if err != nil {
					t.Fatal(err)
				}
				if text := got.text(); text != c.want {
					t.Errorf("%s: got %q, want %q", kind, text, c.want)
				}
			}
		})
	}
}

// text returns the names and types of the columns, and then the rows.
func (t table) text() string {
	var fields []string
	for _, f := range t.report.Fields {
		fields = append(fields, f.Name+" "+f.Type.String())
	}
	return strings.Join(append([]string{strings.Join(fields, ", ")}, t.lines()...), "; ")
}

func (t table) lines() (lines []string) {
	for _, r := range t.rows {
		var values []string
		for _, v := range r {
			values = append(values, v.String())
		}
		lines = append(lines, strings.Join(values, "|"))
	}
	return lines
}

// The last field of a row with too many of them continues in the next line.
func TestCSVRowThatGoesOnAfterItsBlock(t *testing.T) {
	const text = "a,b\n1,2\n1,2,3,4,5,\"x\ny\"\n3,4\n"
	for block := 1; block < 2*len(text); block++ {
		for kind, in := range map[string]*Input{"file": FromSource("f", strings.NewReader(text)), "pipe": FromReader("f", strings.NewReader(text))} {
			got, err := collect(in, Options{Format: CSV, Threads: 1, block: block, Columns: []Column{{Name: "a"}, {Name: "b"}}})
			if want := "a INT, b INT; 1|2; 1|2; 3|4"; err != nil || got.text() != want {
				t.Fatalf("%s in blocks of %d bytes: %v, %q", kind, block, err, got.text())
			}
		}
	}
}

// Tables that the standard library has written are read in parts, blocks and vectors of any size.
func TestCSVLikeTheStandardLibrary(t *testing.T) {
	r := rand.New(rand.NewPCG(3, 4))
	pieces := []string{"\n", "\r\n", "a", "bc", " ", ",", "\"", "12", "3.5", "-7", "true", "é", "<x>", "\t", ";"}
	for round := range testsize.Of(100, 1000, 3000) {
		width, rows := 1+r.IntN(4), r.IntN(60)
		kinds := make([]int, width)
		for i := range kinds {
			kinds[i] = r.IntN(4)
		}
		records, some := [][]string{}, pieces
		crlf := r.IntN(3) == 0
		if crlf { // the writer would change the line breaks in values
			some = pieces[2:]
		}
		for row := range rows + 1 {
			record := make([]string, width)
			for i := range record {
				switch {
				case row == 0:
					record[i] = fmt.Sprint("name", i)
				case kinds[i] == 0:
					record[i] = strconv.Itoa(r.IntN(2000) - 1000)
				case kinds[i] == 1:
					record[i] = strconv.FormatFloat(float64(r.IntN(2000))/8, 'f', -1, 64)
				default:
					for range r.IntN(4) {
						record[i] += some[r.IntN(len(some))]
					}
				}
			}
			records = append(records, record)
		}
		var text bytes.Buffer
		w := csv.NewWriter(&text)
		w.UseCRLF = crlf
		if err := w.WriteAll(records); err != nil {
			t.Fatal(err)
		}
		o := Options{
			Format: CSV, Delimiter: ',', Header: WithHeader, Threads: 1 + r.IntN(3), ChunkRows: 1 + r.IntN(20),
			part: 1 + r.IntN(200), block: 1 + r.IntN(100), vector: 1 + r.IntN(10), head: 1 + r.IntN(10),
		}
		if r.IntN(2) == 0 {
			o.Restart = func() error { return nil }
		}
		in := FromSource("f", bytes.NewReader(text.Bytes()))
		if r.IntN(3) == 0 {
			in = FromReader("f", bytes.NewReader(text.Bytes()))
		}
		got, err := collect(in, o)
		if err != nil {
			t.Fatalf("round %d: %v\n%q", round, err, text.String())
		}
		want := csvModel(records[1:], width)
		if !slices.Equal(got.lines(), want) {
			t.Fatalf("round %d, %+v:\n%q\ngot  %q\nwant %q", round, o, text.String(), got.lines(), want)
		}
	}
}

// csvModel returns the lines of a table with these records.
func csvModel(records [][]string, width int) (lines []string) {
	f := csvText{delimiter: ','}
	types, words := make([]column.Type, width), make([]bool, width)
	for _, r := range records {
		for i, s := range r {
			if v := f.parse([]byte(s), false); v.Valid {
				types[i], words[i] = max(types[i], v.Type), words[i] || v.Type == column.Bool
			}
		}
	}
	for _, r := range records {
		values := make([]string, width)
		for i, s := range r {
			t := types[i]
			if words[i] != (t == column.Bool) {
				t = column.String
			}
			values[i] = "NULL"
			if v, _ := f.convert([]byte(s), false, t); s != "" && v.Valid {
				values[i] = v.String()
			}
		}
		lines = append(lines, strings.Join(values, "|"))
	}
	return lines
}
