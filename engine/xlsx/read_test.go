package xlsx_test

import (
	"archive/zip"
	"context"
	"fmt"
	"html"
	"net/http"
	"net/http/httptest"
	"os"
	"slices"
	"strings"
	"testing"

	"golang.org/x/text/encoding/unicode"

	"github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/engine/remote"
	_ "github.com/eau2db/eau2/engine/web"
)

const (
	yes    = `<c t="b"><v>1</v></c>`
	broken = `<c t="e"><f>1/0</f><v>#DIV/0!</v></c>`
)

func TestTheTableIsFound(t *testing.T) {
	e := open(t)
	lines := strings.Repeat("x,y,z\n", 20000) // more than the head of a CSV
	for i, c := range []struct {
		cells, options, want string
		warnings             []string
	}{
		{"a|b;1|x", "", "a|b;1|'x", nil},
		{";;|a|b;|1|x;;;", "", "a|b;1|'x", nil},
		{"a|b", "", "a|b", nil},
		{"1|x;2|y", "", "c0|c1;1|'x;2|'y", []string{"found no header, so the columns are c0, c1, …; header = true"}},
		{"town|2022|2023|Total;x|1900|2010|3910", "", "town|2022|2023|Total;'x|1900|2010|3910", []string{"took row 1"}},
		{"Ann|2019|2020;Bob|2015|2021", "", "Ann|2019|2020;'Bob|2015|2021", []string{"took row 1"}},
		{"name|1|2|3;x|8|7|8", "", "name|1|2|3;'x|8|7|8", nil},
		{"Ann|2019|2020;Bob|2014|2015", "", "c0|c1|c2;'Ann|2019|2020;'Bob|2014|2015", []string{"no header"}},
		{"rent|2000|2050;food|400|450;gas|100|120", "", "rent|2000|2050;'food|400|450;'gas|100|120", []string{"took row 1 as the header"}},
		{"Ann|Paris;Bob|Rome;Cy|Oslo", "", "Ann|Paris;'Bob|'Rome;'Cy|'Oslo", []string{"it looks like the other rows"}},
		{"a|b;---|---;x|y", "", "a|b;'---|'---;'x|'y", nil},
		{"a|b;1|" + lines, "", "a|b;1|'" + lines, nil},
		{"'007;'008", "", "c0;'007;'008", []string{"no header"}},
		{"a||a|Unit\n price;1|2|3|4", "", "a|c1|a_2|Unit price;1|2|3|4", nil},
		{"a||b;1||2", "", "a|b;1|2", nil},
		{"|n;x|1;y|2", "", "c0|n;'x|1;'y|2", nil},
		{"|2022|2023;x|1|2", "", "c0|2022|2023;'x|1|2", nil},
		{"Staff;name|town;Ann|Oslo;Bob|Rome", "", "name|town;'Ann|'Oslo;'Bob|'Rome", []string{`1 cell ("Staff" in A1) above the table in A2:B4; range = 'A1:A1'`}},
		{"Account|'123;From|45292@1;;|day|n;|45293@1|5", "", "day|n;'2024-01-02|5", []string{"4 cells (first \"Account\" in A1) above"}},
		{"Plan;in EUR;item|45292@1|45323@1;x|1|2;y|3|4", "", "item|2024-01-01|2024-02-01;'x|1|2;'y|3|4", []string{"range = 'A1:A2'"}},
		{"town|Q1||Q2;|Jan|Feb|Apr;x|1|2|3", "", "town|Jan|Feb|Apr;'x|1|2|3", []string{"above"}},
		{"a|b;x|1|||see;y|2", "", "a|b;'x|1;'y|2", []string{`("see" in E2) beside the table in A1:B3; range = 'E2:E2', header = false`}},
		{"a|b;x|1|||see;y|2", ", range = 'E2:E2', header = false", "c0;'see", nil},
		{"a|b;x|1;;Source;* new", "", "a|b;'x|1", []string{"below the table in A1:B2, as notes or totals; range = 'A1:B5'"}},
		{"a|b;x|1;;Source;* new", ", range = 'A1:B5'", "a|b;'x|1;|;'Source|;'* new|", nil},
		{"a|b;w;x;y|1;;z", ", header = true", "a|b;'w|;'x|;'y|1;'z|", []string{"1 empty row"}},
		{"a|b;1|x;Source", "", "a|b;1|'x", []string{"below"}},
		{"a|b;x|1;y", "", "a|b;'x|1;'y|", nil},
		{"a|b;x|1;;y;z|2", "", "a|b;'x|1;'y|;'z|2", []string{"1 empty row (A3) within the table; range = 'A1:B5'"}},
		{"a|b;x|1;;y;z|2", ", range = 'A1:B5'", "a|b;'x|1;|;'y|;'z|2", nil},
		{"a;1;;2", ", range = 'A1:A9'", "a;1;;2", nil},
		{"a|b;x|1;'|';' |'", "", "a|b;'x|1", nil},
		{"a|b;x|1;y|2;Total|3;;Source", "", "a|b;'x|1;'y|2", []string{"below", `the last row "Total,3" has totals, and was left out; totals='keep' in read_xlsx`}},
		{"a|b;x|1;y|2;Total|3", ", totals = 'keep'", "a|b;'x|1;'y|2;'Total|3", nil},
		{"t;a|b|c;1|2|3;4|5|6;7|8|9", ", range = 'B2:C4'", "b|c;2|3;5|6", nil},
		{"t;a|b|c;1|2|3", ", range = 'b2'", "b|c;2|3", nil},
		{"t;a|b;1|2", ", skip = 1", "a|b;1|2", nil},
		{"a|b;x|y", ", header = false", "c0|c1;'a|'b;'x|'y", nil},
		{"1|2;3|4", ", header = true", "1|2;3|4", nil},
		{"a", ", range = 'C3:D4'", "error: the sheet 'S1' has no values in the cells that range", nil},
		{"a", ", range = 'D4:A1'", "error: cells such as 'B3:F100'", nil},
		{"a", ", range = 'A:XFD'", "error: more than 10000 columns", nil},
		{"a", ", delimiter = ';'", "error: it is an Excel workbook, and options such as", nil},
	} {
		name := fmt.Sprint(i, ".xlsx")
		book(grid(c.cells)).save(t, name)
		check(t, e, "FROM read_xlsx('"+name+"'"+c.options+")", c.want, c.warnings...)
	}
}

func TestTotalsDoNotCountWithoutAWord(t *testing.T) {
	e := open(t)
	sum := func(formula, value string) string { return "<c><f>" + formula + "</f><v>" + value + "</v></c>" }
	more := strings.Repeat(";z|1", 30)
	for i, c := range []struct{ cells, options, want, warning string }{
		{"|" + sum("SUM(B2:B3)", "30"), "", "30", `1 cell ("30" in B4) below the table`},
		{"All|" + sum("SUBTOTAL(109,T[n])", "30") + ";Source", "", "30", "3 cells"},
		{"|" + sum("SUM($B$2:B3)", "30"), ", totals = 'keep'", "60", ""},
		{"|" + sum("SUM(B2:B3)", "30") + more, "", "90", `1 row ("30" in B4) may have totals`},
		{"z|" + sum("SUM(C4:E4)", "5"), "", "35", ""},
		{"z|" + sum("SUM(Other!B2:B3)", "5"), "", "35", ""},
		{"|30", "", "60", `1 row ("30" in B4) may have totals`},
		{"z|30;|7", "", "67", ""},
		{"Subtotal|30" + more, "", "90", `1 row ("Subtotal" in A4) may have totals`},
		{"North Total|30" + more + ";South Total|30;Total|60", ", totals = 'skip'", "120", `2 rows (first "North Total" in A4)`},
		{"Total Recall|7" + more, "", "67", ""},
	} {
		name := fmt.Sprint(i, ".xlsx")
		book(grid("k|n;x|10;y|20;"+c.cells)).save(t, name)
		check(t, e, "SELECT SUM(n) AS n FROM read_xlsx('"+name+"'"+c.options+")", "n;"+c.want, slices.DeleteFunc([]string{c.warning}, func(w string) bool { return w == "" })...)
	}
}

func TestTheAdviceOnMixedCellsIsRight(t *testing.T) {
	e := open(t)
	book(grid("x;0.25;'50%")).save(t, "percent.xlsx")
	check(t, e, "SELECT SUM(IF(ENDS_WITH(x, '%'), x / 100, x + 0)) AS n FROM 'percent.xlsx'", "n;0.75", `"50%" in A3, in which 100 is; IF(ENDS_WITH(x, '%'), x / 100, x + 0)`)
	book(grid("x|y;1.125|1E-9;'1,250|0.5;'1.000,5|2")).save(t, "comma.xlsx")
	check(t, e, "FROM read_xlsx('comma.xlsx', decimal = ',')", "x|y;1.125|1e-09;1.25|0.5;1000.5|2.0", `text such as "1,250" in A3`)
	book(grid("x;45296@1;'25/03/2024;45657@1")).save(t, "dates.xlsx")
	check(t, e, "SELECT COUNT(x) AS n FROM 'dates.xlsx'", "n;3", "dates = 'dmy' or 'mdy'")
	check(t, e, "SELECT MAX(x) AS x FROM read_xlsx('dates.xlsx', dates = 'dmy')", "x;'2024-12-31")

	styles := `<styleSheet><numFmts><numFmt numFmtId="164" formatCode="[$€-407]#,##0"/><numFmt numFmtId="165" formatCode="0.00\ \€_)"/>` +
		`<numFmt numFmtId="166" formatCode="&quot;¥&quot;#,##0"/></numFmts><cellXfs><xf/><xf numFmtId="164"/><xf numFmtId="165"/><xf numFmtId="166"/></cellXfs></styleSheet>`
	book(grid("same|mixed;1@1|1@1;2@2|2@3;3|3")).with("xl/styles.xml", styles).save(t, "money.xlsx")
	check(t, e, "FROM 'money.xlsx'", "same|mixed;1|1;2|2;3|3", `column mixed: its formats show different units, "€" in B2 and "¥" in B3`)
}

func TestCellsKeepTheirTypes(t *testing.T) {
	e := open(t)
	many := strings.Repeat("1;", 600) // more than the rows from which the types are first inferred
	for i, c := range []struct {
		cells, options, want, typ string
		warnings                  []string
	}{
		{"1;2.0", "", "1;2", "INT|", nil},
		{"1;2.5", "", "1.0;2.5", "FLOAT|", nil},
		{yes, "", "true", "BOOL|", nil},
		{"'00123;'10001", "", "'00123;'10001", "STRING|'DIGITS", nil},
		{"'12;'5", "", "'12;'5", "STRING|'DIGITS", nil},
		{"123@3;10001@3", "", "'00123;'10001", "STRING|'DIGITS", nil},
		{"'1e5", "", "'1e5", "STRING|'LONG_DIGITS", nil},
		{"TRUE;false", "", "'TRUE;'false", "STRING|", nil},
		{"' 12;'5", "", "' 12;'5", "STRING|", nil},
		{`NA;"x", \"y`, "", `'NA;'"x", \"y`, "STRING|", nil},
		{"$1,250.00;'500", "", "'$1,250.00;'500", "STRING|'AMOUNT", nil},
		{"45296@1", "", "'2024-01-05", "STRING|'DATE", nil},
		{"45296@1;45296.5@1", "", "'2024-01-05;'2024-01-05 12:00:00", "STRING|'TIMESTAMP", nil},
		{"1.5@2;0.25@2", "", "'36:00:00;'06:00:00", "STRING|'INTERVAL", nil},
		{"1;'02", "", "'1;'02", "STRING|'DIGITS", []string{`it has numbers, and text such as "02" in A3, and is DIGITS`}},
		{many + "'2", "", strings.Repeat("'1;", 600) + "'2", "STRING|'DIGITS", []string{"in A602"}},
		{many + "late", "", strings.Repeat("'1;", 600) + "'late", "STRING|", []string{`read 600 numbers (first "1" in A2) as text, because of "late" in A602`}},
		{"1;" + yes, "", "'1;'true", "STRING|", []string{"read 1 number"}},
		{"x;" + yes, "", "'x;'true", "STRING|", []string{"read 1 boolean"}},
		{"1;n/a", "", "1;", "INT|", []string{`read 1 text cell ("n/a" in A3) as NULL; all_varchar = true`}},
		{"1;" + broken, "", "1;", "INT|", []string{`read 1 error ("#DIV/0!" in A3) as NULL; all_varchar = true`}},
		{"1;" + broken, ", null = '#DIV/0!'", "1;", "INT|", nil},
		{"1;n/a;45296@1;" + broken, ", all_varchar = true", "'1;'n/a;'2024-01-05;'#DIV/0!", "STRING|", nil},
		{"<c><f>1+1</f><v>2</v></c>;<c><f>A2</f><v/></c>", "", "2;", "INT|", []string{"read 1 formula (A3) as NULL"}},
		{`<c t="str"><f>"1"</f><v>1</v></c>`, "", "'1", "STRING|'DIGITS", nil},
		{"1;;'2;x", ", types = 'v INT'", "1;2;", "INT|", []string{"empty row", `.xlsx:5: column v: "x" is not INT`, "became NULL"}},
	} {
		name := fmt.Sprint(i, ".xlsx")
		book(grid("v;"+c.cells)).save(t, name)
		from := "read_xlsx('" + name + "'" + c.options + ")"
		check(t, e, "FROM "+from, "v;"+c.want, c.warnings...)
		typ, kind, _ := strings.Cut(c.typ, "|")
		if got, _ := ask(t, e, "DESCRIBE SELECT v FROM "+from); !strings.Contains(got, ";'v|'"+typ+"|") || !strings.HasSuffix(got, "|"+kind) {
			t.Errorf("%.40s: %s, not %s", c.cells, got, c.typ)
		}
	}
}

func TestNumberFormats(t *testing.T) {
	e := open(t)
	var formats, styles, cells, want, in1904 string
	for i, c := range [][4]string{ // the format or its number, the value, its text, and that in the system of 1904 if it differs
		{"General", "0.30000000000000004", "0.3"}, {"General", "19.989999999999998", "19.99"}, {"General", "0.33333333333333331", "0.3333333333333333"},
		{"General", "1.2E-3", "0.0012"}, {"General", "1E+21", "1e+21"}, {"General", "4.11111111111111E+15", "4111111111111110"},
		{"General", "9007199254740993", "9007199254740993"}, {"General", "NaN", "NaN"},
		{"0%", "0.125", "0.125"}, {`[$$-409]#,##0.00;[Red]\-0`, "1250.555", "1250.555"}, {"#,##0.00 USD", "5", "5"}, {`0.0 "days"`, "5", "5"},
		{"0.00E+00", "5", "5"}, {"[>100][Red]0", "5", "5"}, {"@", "5", "5"}, {"[$€-407]00", "5", "5"},
		{"00000", "123", "00123"}, {"00000", "1234567", "1234567"}, {"00000", "1.5", "1.5"}, {`000\-00\-0000`, "1234567", "001-23-4567"}, {`"INV-"0000`, "12", "INV-0012"},
		{"14", "45296", "2024-01-05", "2028-01-06"}, {"22", "45296", "2024-01-05 00:00:00", "2028-01-06 00:00:00"}, {"31", "45296", "2024-01-05", "2028-01-06"},
		{`[$-F800]dddd\,\ mmmm\ dd`, "45296", "2024-01-05", "2028-01-06"}, {"mmm", "45296", "2024-01-05", "2028-01-06"},
		{`[$-411]ggge"年"m"月"`, "45296", "2024-01-05", "2028-01-06"},
		{"DD.MM.YYYY HH:MM", "45296.3958333333", "2024-01-05 09:30:00", "2028-01-06 09:30:00"},
		{"d/m/yy h:mm:ss.000", "45296.999999999", "2024-01-06 00:00:00", "2028-01-07 00:00:00"},
		{"14", "0", "1900-01-00", "1904-01-01"}, {"14", "1", "1900-01-01", "1904-01-02"}, {"14", "59", "1900-02-28", "1904-02-29"},
		{"14", "60", "1900-02-29", "1904-03-01"}, {"14", "61", "1900-03-01", "1904-03-02"}, {"14", "-1", "1899-12-29", "1903-12-31"},
		{"14", "2958465", "9999-12-31", "2958465"}, {"14", "1e9", "1000000000"},
		{"h:mm AM/PM", "0.75", "18:00:00"}, {"20", "0", "00:00:00"}, {"47", "0.0000173611", "00:00:01.5"}, {"h:mm", "1.5", "36:00:00"},
		{"h:mm", "45296.5", "2024-01-05 12:00:00", "2028-01-06 12:00:00"}, {"[h]:mm", "400.5", "9612:00:00"}, {"[mm]:ss", "-0.5", "-12:00:00"},
	} {
		id := c[0]
		if strings.Trim(id, "0123456789") != "" || id[0] == '0' {
			id = fmt.Sprint(200 + i)
			formats += `<numFmt numFmtId="` + id + `" formatCode="` + strings.ReplaceAll(html.EscapeString(c[0]), "&gt;", ">") + `"/>`
		}
		styles += `<xf numFmtId="` + id + `"/>`
		cells += fmt.Sprintf(`<row><c s="%d"><v>%s</v></c></row>`, i, c[1])
		want += ";'" + c[2]
		if c[3] == "" {
			c[3] = c[2]
		}
		in1904 += ";'" + c[3]
	}
	b := book(cells).with("xl/styles.xml", "<styleSheet><numFmts>"+formats+"</numFmts><cellXfs>"+styles+"</cellXfs></styleSheet>")
	b.save(t, "1900.xlsx")
	b.edit("<workbookPr", `<workbookPr date1904="true"`).save(t, "1904.xlsx")
	check(t, e, "FROM read_xlsx('1900.xlsx', header = false, all_varchar = true)", "c0"+want, "different units")
	check(t, e, "FROM read_xlsx('1904.xlsx', header = false, all_varchar = true)", "c0"+in1904, "different units")
}

func TestSpellingsOfXML(t *testing.T) {
	e := open(t)
	shared := func(item string) parts {
		return book(grid(`v;<c t="s"><v>1</v></c>`)).with("xl/strings.xml", "<sst><si><t/></si><si>"+item+"</si></sst>")
	}
	plain := func() parts { return book(grid("v;x")) }
	wide, _ := unicode.UTF16(unicode.BigEndian, unicode.UseBOM).NewEncoder().String(plain()[firstSheet])
	long := strings.Repeat("long ", 20000)
	for i, c := range []struct {
		parts
		want string
	}{
		{shared(`<r><rPr><b/></rPr><t>東</t></r><r><t xml:space="preserve">京 </t></r><rPh sb="0"><t>トウ</t></rPh><phoneticPr/>`), "'東京 "},
		{shared("<t>a_x000D_\r\nb_x005F_x0041_ _xD83D__xDE00_ _x41_</t>"), "'a\r\nb_x0041_ 😀 _x41_"},
		{shared("<t>&lt;&#65;&#x42;&amp;amp; &c<!-- > --><![CDATA[<&amp;]]></t>"), "'<AB&amp; &c<&amp;"},
		{shared("<t>" + long + "</t>"), "'" + long},
		{plain().edit("</", "</x:", "<?", "<?", "<", "<x:"), "'x"},
		{plain().edit(relatedSpace, "http://purl.oclc.org/ooxml/officeDocument/relationships"), "'x"},
		{plain().edit(`<c t="inlineStr">`, "\n <c\n t = 'inlineStr' >\n", "<?xml", "\ufeff<?xml"), "'x"},
		{plain().with(firstSheet, wide), "'x"},
		{plain().edit("</sheetData>", `<row r="1048576"><c r="XFD1048576" s="1"/></row></sheetData>`), "'x"},
		{book(`<row r="3"><c r="C3" t="str"><v>v</v></c></row><row><c r="B4"/><c><v>5</v></c></row>`), "5"},
		{book(grid(`v;<c t="d" s="1"><v>2024-01-05T00:00:00Z</v></c>;<c t="d"><v>2024-01-05T09:30:00.5</v></c>`)), "'2024-01-05;'2024-01-05 09:30:00.5"},
	} {
		name := fmt.Sprint(i, ".xlsx")
		c.save(t, name)
		check(t, e, "FROM '"+name+"'", "v;"+c.want)
	}
}

func TestWhatTheCellsAloneDoNotShow(t *testing.T) {
	e := open(t)
	book(grid("k|n;x|1;|2")).edit("</sheetData>", `</sheetData><mergeCells><mergeCell ref="A2:A3"/></mergeCells>`).save(t, "merged.xlsx")
	check(t, e, "SELECT k, LAST_VALUE(k IGNORE NULLS) OVER (ROWS UNBOUNDED PRECEDING) AS filled FROM 'merged.xlsx'", "k|filled;'x|'x;|'x", "merged cells such as A2:A3")

	zeros := book(grid("v;0;<c><f>1+1</f><v>0</v></c>"))
	zeros.save(t, "computed.xlsx")
	zeros.edit("<calcPr", `<calcPr fullCalcOnLoad="1"`).save(t, "stale.xlsx")
	check(t, e, "FROM 'computed.xlsx'", "v;0;0")
	check(t, e, "FROM 'stale.xlsx'", "v;0;", "1 formula (A3)")

	book(grid("v;1")+`<row r="1048576"><c r="XFD1048576"><v>7</v></c></row>`).save(t, "far.xlsx")
	check(t, e, "FROM 'far.xlsx'", "v;1", "range = 'XFD1048576:XFD1048576'")
}

func TestSheetsAreChosen(t *testing.T) {
	e := open(t)
	book("", `<row><c s="1"/></row>`, grid("v;3"), grid("v;4"), grid("v;5")).
		edit(`worksheet" Target="worksheets/1`, `chartsheet" Target="worksheets/1`, `name="S3"`, `name="S3" state="hidden"`, `name="S5"`, `name="P&amp;L's"`).save(t, "a.xlsm")
	check(t, e, "FROM 'a.xlsm'", "v;4", "a.xlsm: read the sheet 'S4', and not 'S3', 'P&L''s'; sheet = 'S3' in read_xlsx(…)")
	for sheet, want := range map[string]string{
		"'s3'": "v;3", "5": "v;5", "'P&L''s'": "v;5", "'S2'": "error: has no values", "1": "error: has a chart", "6": "error: it has no sheet '6', but 'S1', 'S2'",
	} {
		check(t, e, "FROM read_xlsx('a.xlsm', sheet = "+sheet+")", want)
	}
	book("").save(t, "empty.xlsx")
	check(t, e, "FROM 'empty.xlsx'", "error: no sheet with values")
}

func TestSeveralWorkbooksAreOneTable(t *testing.T) {
	e := open(t)
	book(grid("May;zip|n;10001|1;10002|1")).save(t, "a.xlsx")
	book(grid("June;N|zip;2|'10003;2|'10004")).save(t, "b.xlsx")
	book("").save(t, "empty.xlsx")
	save(t, "zero.xlsx", nil)
	save(t, "~$a.xlsx", []byte("\x03Ann"))
	check(t, e, "FROM read_xlsx('*.xlsx', filename = true)", "zip|n|filename;'10001|1|'a.xlsx;'10002|1|'a.xlsx;'10003|2|'b.xlsx;'10004|2|'b.xlsx",
		"reads that part; likewise in 1 other file")
	check(t, e, "FROM '.'", "error: a pattern such as '*.xlsx'")
	save(t, "c.csv", []byte("v\n1\n"))
	check(t, e, "FROM '.'", "v;1")
	check(t, e, "FROM '[ac].*'", "error: c.csv has another format than a.xlsx")
}

func TestEveryWayToAFile(t *testing.T) {
	e := open(t)
	content := book(grid("v;1"), grid("skipped;w|x;2|'3")).zipped(zip.Deflate)
	save(t, "a.xlsx", content)
	save(t, "download", content)
	site := httptest.NewServer(http.FileServer(http.Dir(".")))
	defer site.Close()
	check(t, e, "FROM read_xlsx('download', sheet = 1)", "v;1")
	check(t, e, "FROM read_xlsx('"+site.URL+"/a.xlsx', sheet = 1)", "v;1")
	check(t, e, "FROM 'a.xlsx'", "v;1", "not 'S2'")

	dir, _ := os.Getwd()
	nodes := OpenNodes(t, 2, 1, engine.Options{})
	for _, n := range nodes {
		Core(n).Folders = []string{dir}
		Core(n).ShareFilesAlways()
	}
	client := ServeTo(t, nodes[0], remote.ServeOptions{Files: []string{dir}})
	check(t, client, "FROM read_xlsx('"+dir+"/a.xlsx', sheet = 1, from_node = true)", "v;1")
	check(t, client, "LOAD '"+dir+"/a.xlsx' INTO spread WITH (sheet = 1, from_all = true)", "", "read by one node")
	for _, to := range []interface {
		engine.Querier
		Load(ctx context.Context, name, path string, o engine.LoadOptions) (*engine.LoadReport, error)
	}{e, client} {
		if _, err := to.Load(t.Context(), "t", "a.xlsx", engine.LoadOptions{Format: engine.XLSX, Sheet: "S2", Range: "A2:B", AllText: true}); err != nil {
			t.Fatal(err)
		}
		check(t, to, "COPY t TO 'b.xlsx' (SHEET 'Q1')", "")
		check(t, to, "COPY t FROM 'b.xlsx' (FORMAT xlsx, SHEET 'Q1')", "")
		check(t, to, "FROM t", "w|x;'2|'3;'2|'3")
		if r, err := to.Load(t.Context(), "u", "a.xlsx", engine.LoadOptions{}); err != nil || len(r.Warnings) != 1 {
			t.Errorf("%+v, %v", r, err)
		}
	}
}

func TestStringsBeyondThoseInMemory(t *testing.T) {
	e := open(t)
	const n = 6000 // of 1,000 bytes each
	var shared, rows strings.Builder
	for i := range n {
		fmt.Fprintf(&shared, "<si><t>s%0999d</t></si><si/>", i)
		fmt.Fprintf(&rows, `<row><c><v>%d</v></c><c t="s"><v>%d</v></c><c t="s"><v>%d</v></c><c t="s"><v>%d</v></c></row>`, i, 2*i, 2*(i*7%n), 2*i+1)
	}
	book(grid("i|a|b|c")+rows.String()).with("xl/strings.xml", "<sst>"+shared.String()+"</sst>").save(t, "a.xlsx")
	check(t, e, "SELECT COUNT(*) AS n FROM 'a.xlsx' WHERE SUBSTR(a, 2)::INT = i AND SUBSTR(b, 2)::INT = i * 7 % 6000 AND LENGTH(a || b || c) = 2000", "n;6000")
}

// once runs each statement as the last one.
type once struct{ *engine.Engine }

func (e once) Query(ctx context.Context, text string, args ...any) (*engine.Rows, error) {
	return e.Engine.Query(engine.Once(ctx), text, args...)
}

func TestALastStatementStreamsTheSheet(t *testing.T) {
	e := open(t)
	const row = "1|1|some text that makes the rows longer;"
	book(grid("Title;a|b|c;"+strings.Repeat(row, 3000)+"2|0.5|x;"+strings.Repeat(row, 500)+"Total|3500.5"), grid("v")).save(t, "a.xlsx")
	others, title, totals := "not 'S2'", "above the table", "has totals"
	check(t, once{e}, "SELECT SUM(a) AS n FROM 'a.xlsx'", "n;3502", others, title, totals)
	check(t, once{e}, "SELECT a FROM 'a.xlsx' LIMIT 1", "a;1", others, title)
	if Core(e).HasCached("a.xlsx") {
		t.Error("it was loaded")
	}
	check(t, once{e}, "SELECT SUM(b) AS n FROM 'a.xlsx'", "n;3500.5", others, title, totals)
	check(t, once{e}, "SELECT COUNT(*) AS n FROM 'a.xlsx' x JOIN 'a.xlsx' y ON x.a = 2 * y.a", "n;3500", others, title, totals)
	check(t, once{e}, "FROM read_xlsx('a.xlsx', sheet = 3)", "error: no sheet '3'")
	check(t, e, "SELECT MAX(c) AS c FROM 'a.xlsx'", "c;'x", others, title, totals)
}
