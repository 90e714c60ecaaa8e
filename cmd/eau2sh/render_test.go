package main

import (
	"fmt"
	"math"
	"strings"
	"testing"

	"github.com/eau2db/eau2/engine"
)

func null(t engine.Type) engine.Value { return engine.Value{Type: t} }
func floatOf(f float64) engine.Value {
	return engine.Value{Type: engine.Float, Valid: true, Float: f}
}
func boolOf(b bool) engine.Value {
	v := engine.Value{Type: engine.Bool, Valid: true}
	if b {
		v.Int = 1
	}
	return v
}

// render returns a result in a mode.
func render(mode string, o renderOptions, r *list) string {
	m, err := parseMode(mode)
	if err != nil {
		panic(err)
	}
	o.arg, o.null = m.arg, "NULL"
	rows := r.result()
	defer rows.Close()
	if m.make == nil {
		var b strings.Builder
		if _, err := rows.Write(&b, engine.WriteOptions{Format: m.name, NoHeader: !o.header}); err != nil {
			return "error: " + err.Error() + "\n"
		}
		return b.String()
	}
	w := m.make(o)
	b := w.begin(nil, rows.Columns())
	for rows.Next() {
		b = w.row(b, rows)
	}
	return string(w.end(b))
}

// samples returns results that are difficult for some modes.
func samples() map[string]*list {
	typed := func(columns []engine.Column, rows ...[]engine.Value) *list {
		return &list{columns: columns, rows: rows}
	}
	four := []engine.Column{{Name: "ok", Type: engine.Bool}, {Name: "n", Type: engine.Int}, {Name: "x", Type: engine.Float}, {Name: "name", Type: engine.String}}
	texts := []engine.Column{{Name: "what", Type: engine.String}, {Name: "text|<b>, \"q\"\n", Type: engine.String}}
	return map[string]*list{
		"types": typed(four,
			[]engine.Value{boolOf(true), intOf(math.MaxInt64), floatOf(2), stringOf("plain")},
			[]engine.Value{boolOf(false), intOf(math.MinInt64), floatOf(-1e300), stringOf("")},
			[]engine.Value{null(engine.Bool), null(engine.Int), null(engine.Float), null(engine.String)},
			[]engine.Value{boolOf(true), intOf(0), floatOf(0.1), stringOf("NULL")}),
		"texts": typed(texts,
			[]engine.Value{stringOf("controls"), stringOf("tab\there\nnew line\r\x1b[31mred\x00")},
			[]engine.Value{stringOf("quotes"), stringOf(`it's "quoted", \ and | and <b>&amp;</b>`)},
			[]engine.Value{stringOf("wide"), stringOf("日本語 한국어 👍")},
			[]engine.Value{stringOf("combining"), stringOf("e\u0301a\u0308o\u0302")},
			[]engine.Value{stringOf("direction"), stringOf("a\u202eb\u2028c")},
			[]engine.Value{stringOf("not UTF-8"), stringOf("a\xff\xc3b")},
			[]engine.Value{stringOf("spaces"), stringOf("  both  ")}),
		"empty":      typed(four),
		"no columns": typed(nil),
		"repeated":   typed([]engine.Column{{Name: "a", Type: engine.Int}, {Name: "a", Type: engine.Int}, {Name: "a_2", Type: engine.Int}, {Name: "a", Type: engine.Int}}, []engine.Value{intOf(1), intOf(2), intOf(3), intOf(4)}),
	}
}

func TestModesOverSamples(t *testing.T) {
	for _, m := range modes {
		if m.name == "chart" {
			continue
		}
		t.Run(m.name, func(t *testing.T) {
			var b strings.Builder
			for _, name := range []string{"types", "texts", "empty", "no columns", "repeated"} {
				fmt.Fprintf(&b, "== %s\n%s", name, render(m.name, renderOptions{header: true}, samples()[name]))
			}
			fmt.Fprintf(&b, "== types without header\n%s", render(m.name, renderOptions{}, samples()["types"]))
			golden(t, "modes/"+m.name+".txt", b.String())
		})
	}
}

func TestTablesInNarrowTerminals(t *testing.T) {
	for _, width := range []int{20, 40, 60, 3} {
		var b strings.Builder
		for _, mode := range []string{"table", "box", "vertical"} {
			for _, name := range []string{"types", "texts", "empty"} {
				got := render(mode, renderOptions{header: true, width: width}, samples()[name])
				fmt.Fprintf(&b, "== %s %s\n%s", mode, name, got)
				for line := range strings.Lines(got) {
					if mode != "vertical" && width >= 20 && displayWidth(strings.TrimSuffix(line, "\n")) > width {
						t.Errorf("%s of %s is wider than %d: %s", mode, name, width, line)
					}
				}
			}
		}
		golden(t, fmt.Sprintf("modes/width%d.txt", width), b.String())
	}
}

func TestTableSaysWhichColumnsAreHidden(t *testing.T) {
	r := newGrid(renderOptions{header: true, width: 20}, newASCIITable(renderOptions{}).(*grid).style)
	rows := samples()["types"].result()
	defer rows.Close()
	b := r.begin(nil, rows.Columns())
	for rows.Next() {
		b = r.row(b, rows)
	}
	r.end(b)
	if hidden, _ := r.leftOut(); strings.Join(hidden, " ") != "n x name" {
		t.Errorf("hidden: %s", hidden)
	}
}

func TestTableShowsDatesWhole(t *testing.T) {
	rows := newList("name STRING", "text STRING", "at STRING")
	rows.add(stringOf("Beatrice Keller"), stringOf("2024-01-01 is a day"), stringOf("2024-01-01 10:30:00"))
	rows.add(stringOf("Anna"), stringOf("x"), engine.Value{Type: engine.String})
	want := `+-----------------+---+---------------------+
| name            | … | at                  |
+-----------------+---+---------------------+
| Beatrice Keller | … | 2024-01-01 10:30:00 |
| Anna            | … | NULL                |
+-----------------+---+---------------------+
`
	if got := render("table", renderOptions{header: true, width: 45}, rows); got != want {
		t.Errorf("got\n%s", got)
	}
}

// The fields of a struct have names from the user's data.
func TestTypesHaveVisibleCharacters(t *testing.T) {
	got := render("table", renderOptions{header: true, types: []string{"STRUCT(\x1b INT)"}}, newList("s STRING"))
	if !strings.Contains(got, `| STRUCT(\x1b INT) |`) {
		t.Errorf("got\n%q", got)
	}
}

// A table of several batches has one head and one bottom. Numbers that become longer are not cut.
func TestTableGoesOnOverBatches(t *testing.T) {
	rows := &list{columns: []engine.Column{{Name: "n", Type: engine.Int}, {Name: "s", Type: engine.String}}}
	for i := range batchRows*2 + 10 {
		rows.add(intOf(int64(i)*1000), stringOf("x"))
	}
	got := render("table", renderOptions{header: true, width: 40}, rows)
	if n := strings.Count(got, "| n ") + strings.Count(got, " n |"); n != 1 {
		t.Errorf("%d heads", n)
	}
	if n := strings.Count(got, "+--"); n < 3 || n > 6 {
		t.Errorf("%d rules", n)
	}
	if n := strings.Count(got, "\n"); n != batchRows*2+10+4 {
		t.Errorf("%d lines", n)
	}
	if !strings.Contains(got, "| 2009000 | x |") {
		t.Errorf("the last row is not whole: %s", got[len(got)-100:])
	}
}

// A batch of huge cells is drawn before it has many of them.
func TestTableKeepsFewHugeCells(t *testing.T) {
	huge := newList("s STRING")
	huge.add(stringOf(strings.Repeat("x", batchBytes)))
	rows := huge.result()
	defer rows.Close()
	w := newASCIITable(renderOptions{})
	b := w.begin(nil, rows.Columns())
	rows.Next()
	if b = w.row(b, rows); len(b) < batchBytes {
		t.Errorf("%d bytes after a huge row", len(b))
	}
}

func TestInsertQuotes(t *testing.T) {
	r := &list{columns: []engine.Column{{Name: "order", Type: engine.String}, {Name: "two words", Type: engine.Int}}}
	r.add(stringOf(`it's \ here`), null(engine.Int))
	want := "INSERT INTO t (`order`, `two words`) VALUES (E'it''s \\\\ here', NULL);\n"
	if got := render("insert t", renderOptions{}, r); got != want {
		t.Errorf("got %s want %s", got, want)
	}
}

func TestParseMode(t *testing.T) {
	for text, want := range map[string]string{
		"csv":        "",
		"CSV":        "",
		"insert t":   "",
		"chart line": "",
		"chart pie":  `mode chart takes no argument "pie"`,
		"csv x":      `mode csv takes no argument "x"`,
		"cvs":        `unknown mode "cvs", did you mean csv?`,
	} {
		_, err := parseMode(text)
		if got := fmt.Sprint(err); want == "" && err != nil || want != "" && !strings.HasPrefix(got, want) {
			t.Errorf("parseMode(%q): %v", text, err)
		}
	}
}

// chartSample returns a result for a chart.
func chartSample(n int, y func(i int) engine.Value) *list {
	r := newList("x INT", "y INT")
	r.columns[1].Type = y(0).Type
	for i := range n {
		r.add(intOf(int64(i)), y(i))
	}
	return r
}

func TestCharts(t *testing.T) {
	people := newList("name STRING", "commits INT", "files INT")
	people.add(stringOf("ann"), intOf(120), intOf(30))
	people.add(stringOf("日本"), intOf(60), intOf(15))
	people.add(stringOf("a very long name indeed"), intOf(1), intOf(0))
	people.add(stringOf("nobody"), null(engine.Int), intOf(7))
	one := newList("name STRING", "n INT")
	one.add(stringOf("gain"), intOf(80))
	one.add(stringOf("loss"), intOf(-40))
	one.add(stringOf("none"), intOf(0))
	alone := newList("n INT")
	alone.add(intOf(3))
	alone.add(intOf(5))
	wave := chartSample(200, func(i int) engine.Value { return floatOf(10 * math.Sin(float64(i)/20)) })
	gaps := chartSample(30, func(i int) engine.Value {
		if i < 5 || i > 25 {
			return null(engine.Int)
		}
		return intOf(int64(i * i))
	})
	days := newList("day STRING", "visits INT", "share INT")
	for i := range 25 {
		days.add(stringOf(fmt.Sprintf("2024-01-%02d", i+1)), intOf(int64(1000+i*i)), intOf(int64(25-i)))
	}
	uneven, long := newList("day STRING", "n INT"), newList("day STRING", "city STRING", "n INT")
	for i, day := range []string{"2024-01-01", "2024-01-02", "2024-01-03", "2024-01-31"} {
		uneven.add(stringOf(day), intOf(int64(i%2)))
		long.add(stringOf(day), stringOf("Bonn"), intOf(int64(i)))
		long.add(stringOf(day), stringOf("Köln"), intOf(int64(9-i)))
	}
	var b strings.Builder
	show := func(name, mode string, o renderOptions, r *list) {
		got := render(mode, o, r)
		fmt.Fprintf(&b, "== %s\n%s", name, got)
		for line := range strings.Lines(got) {
			if o.width >= 20 && displayWidth(strings.TrimSuffix(line, "\n")) > o.width {
				t.Errorf("%s is wider than %d: %s", name, o.width, line)
			}
		}
	}
	show("two series", "chart", renderOptions{width: 60}, people)
	show("negative", "chart", renderOptions{width: 40}, one)
	show("ASCII only", "chart", renderOptions{width: 40, plain: true}, one)
	show("a single column", "chart", renderOptions{width: 30}, alone)
	show("20 columns", "chart", renderOptions{width: 20}, people)
	show("a line", "chart", renderOptions{width: 60}, wave)
	show("a line in ASCII", "chart", renderOptions{width: 40, plain: true}, wave)
	show("a line with gaps", "chart line", renderOptions{width: 40}, gaps)
	show("days, and series of different size", "chart", renderOptions{width: 50}, days)
	show("bars of different size", "chart bar", renderOptions{width: 50}, &list{days.columns, days.rows[:3]})
	show("bars on request", "chart bar", renderOptions{width: 30}, chartSample(25, func(i int) engine.Value { return intOf(int64(i)) }))
	show("a true time axis", "chart line", renderOptions{width: 40, plain: true}, uneven)
	show("a line for each name", "chart", renderOptions{width: 40}, long)
	show("a line has all rows", "chart", renderOptions{width: 40}, chartSample(100_000, func(i int) engine.Value { return intOf(int64(i / 90_000)) }))
	show("nothing to draw", "chart", renderOptions{width: 40}, samples()["texts"])
	show("no rows", "chart", renderOptions{width: 40}, newList("x STRING", "y INT"))
	show("zeros", "chart", renderOptions{width: 40}, chartSample(2, func(int) engine.Value { return intOf(0) }))
	show("a point", "chart line", renderOptions{width: 40}, chartSample(1, func(int) engine.Value { return intOf(7) }))
	golden(t, "modes/chart.txt", b.String())
}

func TestChartKeepsTheNamesOfRows(t *testing.T) {
	rowsOf := func(first string, n int, x func(i int) engine.Value, name func(i int) string) *list {
		r := newList(first, "name STRING", "n INT")
		for i := range n {
			r.add(x(i), stringOf(name(i)), intOf(int64(i+1)))
		}
		return r
	}
	year := func(i int) engine.Value { return intOf(int64(2020 + i/2)) }
	id := func(i int) engine.Value { return intOf(int64(i)) }
	city := func(i int) string { return []string{"Bonn", "Köln"}[i%2] }
	unique := func(i int) string { return fmt.Sprint("name", i) }
	lines := []string{"* Bonn\n", "+ Köln\n", "  2020 ", " 2022\n"}
	for _, c := range []struct {
		name, mode string
		rows       *list
		want       []string
	}{
		{"years", "chart", rowsOf("year INT", 6, year, city), lines},
		{"years as text", "chart", rowsOf("year STRING", 6, func(i int) engine.Value { return stringOf(year(i).String()) }, city), lines},
		{"bars of years", "chart bar", rowsOf("year INT", 6, year, city), []string{"2020 Bonn #", "2022 Köln #"}},
		{"one year", "chart", rowsOf("year INT", 2, year, city), []string{"2020 Bonn #", "2020 Köln #"}},
		{"several rows of a name in a year", "chart", rowsOf("year INT", 6, year, func(int) string { return "Bonn" }), []string{"2022 Bonn #"}},
		{"two names", "chart", rowsOf("kind STRING", 2, func(int) engine.Value { return stringOf("city") }, city), []string{"city Köln #"}},
		{"names that do not repeat", "chart", rowsOf("id INT", 30, id, unique), []string{"29 name29 #"}},
		{"one line through them", "chart line", rowsOf("id INT", 30, id, unique), []string{"30 |", " 29\n"}},
	} {
		got := render(c.mode, renderOptions{width: 40, plain: true}, c.rows)
		for _, want := range c.want {
			if !strings.Contains(got, want) {
				t.Errorf("%s: the chart lacks %q:\n%s", c.name, want, got)
			}
		}
	}
}

func TestChartKeepsABoundedNumberOfRows(t *testing.T) {
	got := render("chart bar", renderOptions{width: 40}, chartSample(chartRows+5, func(i int) engine.Value { return intOf(1) }))
	if !strings.HasSuffix(got, "(without 5 rows after the first 10,000)\n") {
		t.Errorf("it ends %s", got[len(got)-100:])
	}
}
