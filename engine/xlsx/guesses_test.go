package xlsx_test

import (
	"fmt"
	"html"
	"strings"
	"testing"
)

func formula(text, value string) string { return "<c><f>" + text + "</f><v>" + value + "</v></c>" }

func TestHeadersAndSideNotes(t *testing.T) {
	e := open(t)
	for i, c := range []struct {
		cells, want string
		warnings    []string
	}{
		{"who|where;Ann|Ulm;Di|Hof|see below;Bob|Aue|4", "who|where|c2;3", []string{"took row 1 as the header, and row 3 as values; skip = 2", "as text"}},
		{"Staff;who|where;Di|Hof|ask;Bob|Aue|4", "who|where|c2;2", []string{"above", "took row 2 as the header, and row 3", "as text"}},
		{"who|n;Ann|1;Di||ask;Bob|2|4", "who|n|c2;3", []string{"took row 1", "as text"}},
		{"who|n;Ann|1;Al|2;Di|none yet|ask;Bob|2|4", "who|n|c2;4", []string{"took row 1", "likewise in 1 other column"}},
		{"who|n||rate|0.2;Ann|1;Bob|2", "who|n|rate|0.2;2", []string{"took row 1"}},
		{"id|town|202401|202402;1|Ulm|5|6;2|Hof|7|9", "id|town|202401|202402;2", []string{"took row 1"}},
		{"||May||June;farm|seen|sown|cut|kept|sold;A|no;B|yes|1|5|3|4;C|no|some|some|some|some;D|no|2|3|4|5", "farm|seen|sown|cut|kept|sold;4",
			[]string{"above", "likewise in 3 other columns: cut, kept, sold"}},
		{"id|name|score;'|'|low|high;1|Ann|3|4", "id|name|low|high;1", []string{"above"}},
		{"town|2023||2024;|m|f|m|f;Ulm|1|2|3|5", "town|m|f|2024 m|2024 f;1", []string{"above"}},
		{"a|b|c;1|2|3;NA|NA|NA;4|5|6", "a|b|c;3", []string{`column a: read 1 text cell ("NA" in A3) as NULL`}},
	} {
		name := fmt.Sprint(i, ".xlsx")
		book(grid(c.cells)).save(t, name)
		table, warnings := ask(t, e, "FROM '"+name+"'")
		names, _, _ := strings.Cut(table, ";")
		if got := fmt.Sprint(names, ";", strings.Count(table, ";")); got != c.want {
			t.Errorf("%s: got %s, want %s; %q", c.cells, got, c.want, warnings)
		}
		check(t, e, "FROM '"+name+"'", table, c.warnings...)
	}
}

func TestOnlySumsOfAllRowsAreLeftOut(t *testing.T) {
	e := open(t)
	const dropped, kept = "below the table", "may have totals"
	for i, c := range []struct{ cells, want, warning string }{
		{"All|" + formula("B2+B3+B4", "13"), "13", dropped},
		{"All|" + formula("+$B$4+B3 + B2", "13"), "13", dropped},
		{"All|" + formula("ROUND(SUM(B2:B3,B4),2)", "13"), "13", dropped},
		{"All|" + formula("SUM(B2:B4)", "13") + ";Highest|" + formula("MAX(B2:B4)", "7"), "13", dropped},
		{"All|13", "26", kept},
		{"Some|" + formula("B2+B4", "8"), "21", kept},
		{"d|" + formula("SUM(B3:B4)", "12"), "25", kept},
		{"d|" + formula("SUM(B3:B4)", "12") + ";e|" + formula("SUM(B4:B5)", "19"), "44", kept},
		{"d|" + formula("SUM(B$2:B4)", "13") + ";e|" + formula("SUM(B$2:B5)", "26") + ";f|" + formula("SUM(B$2:B6)", "52"), "104", kept},
		{"d|" + formula("SUM(B2:B4)", "13") + "|45296@1", "26", kept},
		{"d|" + formula("B4+1", "8"), "21", ""},
		{"d|" + formula("B4+C5", "8"), "21", ""},
		{"d|" + formula("B4-B3", "2"), "15", ""},
	} {
		name := fmt.Sprint(i, ".xlsx")
		book(grid("k|n|day;a|1;b|5;c|7;"+c.cells)).save(t, name)
		var warnings []string
		if c.warning != "" {
			warnings = append(warnings, c.warning)
		}
		check(t, e, "SELECT SUM(n) AS n FROM '"+name+"'", "n;"+c.want, warnings...)
	}
}

func TestBlankCellsAmongTimesAreNull(t *testing.T) {
	e := open(t)
	const blank = `<c t="str"><f>""</f><v/></c>`
	early := strings.Repeat("1|"+blank+"|"+blank+"|"+blank+";", 150) // more than the rows that show the table
	book(grid("k|day|took|note;"+early+"2|45296@1|1.5@2|a,\"\"\n;3|' |' |b")).save(t, "a.xlsx")
	const counts = "SELECT COUNT(*) FILTER (WHERE day IS NULL) AS days, COUNT(*) FILTER (WHERE took IS NULL) AS took, COUNT(note) AS notes FROM "
	check(t, e, counts+"'a.xlsx'", "days|took|notes;151|151|152")
	check(t, e, "SELECT note FROM 'a.xlsx' WHERE k = 2", "note;'a,\"\"\n")
	check(t, e, counts+"read_xlsx('a.xlsx', all_varchar = true)", "days|took|notes;0|0|152")
	book(grid("note|took|day|k;x|"+blank+"|"+blank+"|4")).save(t, "b.xlsx")
	check(t, e, counts+"'*.xlsx'", "days|took|notes;152|152|153")
}

func TestFormatsWithConditions(t *testing.T) {
	e := open(t)
	for i, c := range [][2]string{
		{`[=0]"-";yyyy-mm-dd`, "'|'12:00:00|'2024-01-05"},
		{`[<=0]"";dd.mm.yy;@`, "'|'12:00:00|'2024-01-05"},
		{`[Red][>45000]"late";[<>0]d/m/yy;"none"`, "'|'12:00:00|'2024-01-05"},
		{`[<1]h:mm;yyyy-mm-dd`, "'00:00:00|'12:00:00|'2024-01-05"},
		{`[<100]0.0;yyyy-mm-dd`, "0|0.5|'2024-01-05"},
		{`[>100]yyyy-mm-dd;General`, "0|0.5|'2024-01-05"},
		{`[=0]"a;d";0.00`, "0|0.5|45296"},
	} {
		name := fmt.Sprint(i, ".xlsx")
		styles := `<styleSheet><numFmts><numFmt numFmtId="164" formatCode="` + html.EscapeString(c[0]) + `"/></numFmts><cellXfs><xf/><xf numFmtId="164"/></cellXfs></styleSheet>`
		book(grid("a|b|c;0@1|0.5@1|45296@1")).with("xl/styles.xml", styles).save(t, name)
		check(t, e, "FROM '"+name+"'", "a|b|c;"+c[1])
	}
}

func TestAlternateContent(t *testing.T) {
	e := open(t)
	alternatives := func(choice, fallback string) string {
		return `<mc:AlternateContent><mc:Choice Requires="x">` + choice + "</mc:Choice><mc:Fallback>" + fallback + "</mc:Fallback></mc:AlternateContent>"
	}
	const date, plain = `<xf numFmtId="14"/>`, `<xf numFmtId="0"/>`
	styles := "<styleSheet><cellXfs>" + plain + alternatives(plain+plain, date+plain) +
		`<mc:AlternateContent><mc:Choice Requires="x">` + date + "</mc:Choice></mc:AlternateContent>" + date + "</cellXfs></styleSheet>"
	book(grid("a|b|c|d|e;45296@1|45296@2|45296@3|45296@4|"+alternatives("<c><v>1</v></c>", "<c><v>2</v></c>"))).with("xl/styles.xml", styles).save(t, "a.xlsx")
	check(t, e, "FROM 'a.xlsx'", "a|b|c|d|e;'2024-01-05|45296|'2024-01-05|'2024-01-05|2")
}

func TestBackslashesInTheNamesOfParts(t *testing.T) {
	e := open(t)
	windows := parts{}
	for name, text := range book(grid("v;7")) {
		windows[strings.ReplaceAll(name, "/", `\`)] = text
	}
	for _, name := range []string{"a.xlsx", "download"} {
		windows.save(t, name)
		check(t, e, "FROM '"+name+"'", "v;7")
	}
}
