package sor

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
)

// A layoutCase is a CSV with / for its line breaks, the names and the number of rows that it has,
// and a part of its warnings.
type layoutCase struct {
	text, names string
	rows        int
	warning     string
}

func (c layoutCase) check(t *testing.T, o Options) {
	t.Helper()
	text := strings.ReplaceAll(c.text, " / ", "\n") + "\n"
	for kind, in := range map[string]*Input{"file": FromSource("f.csv", strings.NewReader(text)), "pipe": FromReader("f.csv", strings.NewReader(text))} {
		o.Threads = 1
		got, err := collect(in, o)
		if err != nil {
			t.Fatalf("%q: %v", c.text, err)
		}
		names, warnings := namesOf(got.report.Fields), strings.Join(got.report.Warnings(), "\n")
		if names != c.names || len(got.rows) != c.rows || !strings.Contains(warnings, c.warning) || (warnings == "") != (c.warning == "") {
			t.Errorf("%s %.200q has %s in %d rows, and warns %q; want %s, %d and %q", kind, c.text, names, len(got.rows), warnings, c.names, c.rows, c.warning)
			return
		}
	}
}

func TestAllColumnsDecideOnTheHeader(t *testing.T) {
	const taken, kept = "as the header, although it may have values; header=false", "as a row, although it may be the header; header=true"
	for _, c := range []layoutCase{
		{"town,people,2023 turnout / Ulm,5,41% / Hof,7,38%", "town, people, 2023 turnout", 2, ""},
		{"farm,2023 yield,2024 yield / Elm,\"1,200\",$5 / Oak,\"3,400\",$6", "farm, 2023 yield, 2024 yield", 2, ""},
		{"pupil,1st test / Ann,2024-01-05 / Bob,2024-01-09", "pupil, 1st test", 2, ""},
		{"pupil,marks,2nd home / Ann,5,12 High St / Bob,6,3 Low Rd", "pupil, marks, 2nd home", 2, taken},
		{"pupil,marks,3D / Ann,5,true / Bob,6,false", "pupil, marks, 3D", 2, ""},
		{"id,town,202401 / 1,Ulm,5 / 2,Hof,7", "id, town, 202401", 2, ""},
		{"Shop,20240105,20240112 / Ulm,5,6 / Hof,7,8", "Shop, 20240105, 20240112", 2, ""},
		{"Shop,2024-01-01,2024-01-02 / A,open,shut / B,shut,open", "Shop, 2024-01-01, 2024-01-02", 2, ""},
		{"Fruit,2024 / Apple,5 / Pear,7", "Fruit, 2024", 2, taken},
		{"2022,2023 / 5,6 / 7,8", "2022, 2023", 2, ""},
		{"town,people,2023 / Ulm,2000,2100 / Hof,1900,1950", "town, people, 2023", 2, taken},
		{"state,2022 / Ohio,150.5 / Utah,250.5", "state, 2022", 2, taken},
		{"Title of it /  / state,2022 / Ohio,150.5 / Utah,250.5", "state, 2022", 2, taken},
		{"Ward,0-4,5-9,85+ / A,\"1,200\",7,3 / B,\"2,100\",8,1", "Ward, 0-4, 5-9, 85+", 2, ""},
		{"name,age,1,2,3 / Ann,30,2,1,3 / Bob,40,1,1,2", "name, age, 1, 2, 3", 2, ""},
		{",0,1,2 / 0,0.5,1.5,0.1 / 1,0.2,0.3,0.9", "c0, 0, 1, 2", 2, taken},
		{"id,weight,0.5 / 1,70,0.1 / 2,80,0.7", "id, weight, 0.5", 2, taken},
		{"name,age,,Rate,0.2 / Ann,5,,, / Bob,6,,,", "name, age, c2, Rate, 0.2", 2, ""},
		{"town,2022,2023 / Ulm,5,6 / town,2022,2023 / Hof,7,8", "town, 2022, 2023", 2, "names of the columns came again"},

		{"1,2,3 / 10,20,35 / 7,9,8", "c0, c1, c2", 3, ""},
		{"Ann,5 / Bob,3000", "c0, c1", 2, ""},
		{"Ann,1990 / Bob,1985", "c0, c1", 2, ""},
		{"name,5 / size,3 / count,4", "c0, c1", 3, ""},
		{"pen,$5 / ink,$6", "c0, c1", 2, ""},
		{"Jan 2024,red / Feb 2024,blue", "c0, c1", 2, ""},
		{"pen;1,5 / ink;2 / cap;3", "c0, c1", 3, ""},
		{"5 May,Ann / 6 May,Bob", "c0, c1", 2, ""},
		{"rent,2000 / food,400 / gas,100", "c0, c1", 3, kept},
		{"Shop,1,2 / A,open,shut / B,shut,open", "c0, c1, c2", 3, kept},
		{"Ann,1,2,3 / Bob,7,5,9", "c0, c1, c2, c3", 2, kept},
		{"1,Ann,absent / 2,Bob,5 / 3,Cy,7", "c0, c1, c2", 3, kept},
		{"Ann,7,absent / Bob,2,5 / Cy,9,3", "c0, c1, c2", 3, kept},
		{"Ann,ann@example.org / Bob,bob@example.org", "c0, c1", 2, kept},
		{"SKU-104,red / SKU-221,blue", "c0, c1", 2, kept},
		{"col1,col2 / val1,val2", "col1, col2", 1, ""},

		{"Ann,Paris / Bob,Rome / Cy,Oslo", "Ann, Paris", 2, taken},
		{"apple / banana / cherry", "apple", 2, taken},
		{"John Smith,New York / Mary Jones,Boston / Al Brown,Denver", "John Smith, New York", 2, taken},
		{"First,Last / Ann,Berg / Bob,Stone", "First, Last", 2, ""},
		{"Vorname,Nachname / Annette,Bergmann / Robert,Steiner", "Vorname, Nachname", 2, ""},
		{"Pupil,Town / Bob,Rome / Cy,Oslo", "Pupil, Town", 2, ""},
		{"pupil,home / Bob,Rome / Cy,Oslo", "pupil, home", 2, ""},
		{"FROM,TO / Ulm,Rome / Hof,Oslo", "FROM, TO", 2, ""},
		{"first_word,second_word / breakfast,afternoon / lunchtime,overnight", "first_word, second_word", 2, ""},
		{"Riddle,Answer / What has keys?,A piano / What has hands?,A clock", "Riddle, Answer", 2, ""},
		{"door,mode / north,open / south,shut / east,open / west,shut", "door, mode", 4, ""},
	} {
		c.check(t, Options{})
	}
	layoutCase{"state,2022 / Ohio,1.5", "c0, c1", 2, ""}.check(t, Options{Header: NoHeader})
	layoutCase{"rent,2000 / food,400", "rent, 2000", 1, ""}.check(t, Options{Header: WithHeader})
}

func TestHeadersOfSeveralRows(t *testing.T) {
	const two = "took the names from 2 lines"
	for _, c := range []layoutCase{
		{"id,Trees,,,Soil / ,oak,elm,ash,depth / 1,2,3,4,5 / 2,3,4,5,9", "id, oak, elm, ash, depth", 2, two},
		{"id,name,score,,total / ,,low,high, / 1,Ann,3,4,7 / 2,Bob,1,5,6", "id, name, low, high, total", 2, two},
		{"Survey /  / id,name,score, / ,,low,high / 1,Ann,3,4 / 2,Bob,1,5", "id, name, low, high", 2, "skip=2, header=true"},
		{"town,2023,,2024, / ,m,f,m,f / Ulm,1,2,3,5", "town, m, f, 2024 m, 2024 f", 1, two},
		{"land,wheat,,rye, / ,2022,2023,2022,2023 / Ulm,1,2,3,5", "land, 2022, 2023, rye 2022, rye 2023", 1, two},
		{"id,Crops,,, / ,Grain,,Fruit, / ,rye,oats,figs,plums / 1,2,4,5,9 / 2,1,1,1,1", "id, rye, oats, figs, plums", 2, "from 3 lines"},
		{",,May,,June / farm,seen,sown,cut,kept,sold / A,no,,,, / B,yes,1,5,3,4 / C,yes,some,some,some,some / D,no,2,3,4,5", "farm, seen, sown, cut, kept, sold", 4, "left out 1 line above"},

		{"id,May,May,June,June / ,in,out,in,out / 1,2,4,5,9", "id, in, out, June in, June out", 1, two},
		{"time,speed / s,km / 1,20 / 2,35", "time, speed", 3, `and "s,km" as a row; skip=1, header=true`},
		{"who,where, / Ann,Ulm, / Di,Hof,see below / Bob,Ulm,4 / Cy,Aue,5", "who, where, c2", 4, "skip=2, header=true"},
		{"who,where, / Di,Hof,ask her / Bob,Ulm,4", "who, where, c2", 2, "skip=1, header=true"},
		{"name,city,, / Di,Hof,ask her,soon / Bob,Ulm,4,5", "name, city, c2, c3", 2, "skip=1, header=true"},
		{"Owner,Ann, / item,colour,price / pen,red,4", "item, colour, price", 1, "left out 1 line above"},
	} {
		c.check(t, Options{})
	}
}

func TestNotesBelowATable(t *testing.T) {
	const (
		towns, ids    = "town,n,m / Ulm,1,2 / Hof,3,5", "id,item / 9,pen / 10,cup"
		dropped, kept = "is a note below the table, and was left out", "may be a note below the table, and counts as a row"
	)
	long := "id,item" + strings.Repeat(" / 7,a row of a table that is long", 3000)
	for _, c := range []layoutCase{
		{towns + " /  / Footnotes: / All are rounded.", "town, n, m", 2, dropped + " with 1 line below it; totals='keep'"},
		{towns + " / ,, / \"Counted in May, at noon\",, / ,,", "town, n, m", 2, dropped},
		{towns + " /  / Counted by the office, 2024", "town, n, m", 2, dropped},
		{towns + " /  / 1,Without the old town, / 2,As it was told,", "town, n, m", 2, dropped},
		{towns + " / " + strings.Repeat(" / One more note", 30), "town, n, m", 2, dropped + " with 29 lines"},
		{towns + " / Source: the office,,", "town, n, m", 2, dropped},
		{towns + " / * estimated", "town, n, m", 2, dropped},
		{towns + " /  / Rounded to tens. / Total may differ", "town, n, m", 2, dropped},
		{towns + " / Total,4,7 /  / All are rounded.", "town, n, m", 2, "has totals"},
		{towns + " /  / Notes,, / n,\"Pupils, rounded\", / Made,2024-05-01,", "town, n, m", 2, dropped + " with 2 lines"},
		{"n / 5 / 6 /  / Source: the office", "n", 2, dropped},
		{ids + " / (2 rows)", "id, item", 2, dropped},
		{ids + " /  / Provisional", "id, item", 2, dropped},
		{"who,where / Ann,Ulm / Bob,Hof /  / As of last week", "who, where", 2, dropped},
		{long + " /  / Source: the office", "id, item", 3000, dropped},

		{"``` / " + ids + " / ```", "id, item", 2, ""},
		{"```csv / who,where / Ann,Ulm / ```", "who, where", 1, ""},
		{"~~~ / n / 1 / 2 / ~~~", "n", 2, ""},
		{ids + " / ```", "id, item", 2, ""},
		{"Here it is: / ```csv / " + ids + " / ``` / Ask me, if you like", "id, item", 2, dropped},

		{towns + " /  / Aue,,", "town, n, m", 3, kept},
		{towns + " / All of them are rounded", "town, n, m", 3, kept},
		{towns + " / Bad Aue am See,,", "town, n, m", 3, ""},
		{towns + " /  / Aue,7,", "town, n, m", 3, ""},
		{towns + " /  / Not a note at all / Aue,7,8", "town, n, m", 4, shortRow},
		{ids + " /  / 11,", "id, item", 3, ""},
		{towns + " /  / Bad Aue, 7, 8", "town, n, m", 3, ""},
		{ids + " / A7,", "id, item", 3, ""},
		{ids + " /  / 11,a cup with a lid", "id, item", 3, ""},
		{ids + " / 11,\"a cup /  / Source: a shop / ``` / \"", "id, item", 3, ""},
		{"title,n / Some long title, / Another long title, / Short,1 /  / The last long title,", "title, n", 4, ""},
		{"line / one /  / Source: a list", "line", 3, ""},
	} {
		c.check(t, Options{Restart: restarts})
	}
	layoutCase{towns + " /  / Source: the office", "town, n, m", 3, shortRow}.
		check(t, Options{CSV: CSVOptions{Totals: "keep"}})
	layoutCase{towns + " /  / Aue,,", "town, n, m", 2, ""}.check(t, Options{CSV: CSVOptions{Totals: "skip"}})
	readsAs(t, "id,item\r\n9,pen\r\n\r\nSource: a shop\r\n", Options{}, "id INT, item STRING; 9|pen")
}

// The guesses on random rows of typical values give the table a part of the text, and say so if
// they leave out a row with several values.
func TestGuessesOnRandomRows(t *testing.T) {
	values := []string{"", "", "", " ", "a", "name", "Notes", "Source: x", " a b c", "*", "```", "Total", "1", "2", "3", "2023", "2024", "1.5", "2024-01-05", "1st", "NA", "#", `""`}
	r := rand.New(rand.NewPCG(1, 1))
	for range 5000 {
		var text []byte
		width := 1 + r.IntN(4)
		for range 1 + r.IntN(8) {
			var row []string
			for range []int{width, width, width, r.IntN(6)}[r.IntN(4)] {
				row = append(row, values[r.IntN(len(values))])
			}
			text = append(text, strings.Join(row, ",")+"\n"...)
		}
		h := newHead(text, ',')
		l := Layout{Delimiter: ',', Width: h.width, Fenced: r.IntN(4) == 0}
		l.Start = int64(h.names(&l, AnyHeader))
		end, found := totalsFinder{layout: &l}.find(text, 0)
		if end < int(l.Start) || end > len(text) {
			t.Fatalf("%q has its rows from %d to %d", text, l.Start, end)
		}
		several := func(r []headField) bool { return filled(r) > 1 && !isRule(r) }
		if found == (footer{}) && slices.ContainsFunc(splitRows(text[end:], ',', headRows).rows, several) {
			t.Fatalf("%q loses %q without a warning", text, text[end:])
		}
	}
}

// No guess fails on any text, and a file and a pipe have the same table.
func FuzzLayout(f *testing.F) {
	f.Add("```\nid,a,,b\n,x,y,2023\n1,2,3,4\n\nSource: z, 5\n```\n")
	f.Add("a,b,\nc,d,e\nf,g,1\nTotal,,1\n* x")
	f.Fuzz(func(t *testing.T, text string) {
		o := Options{Threads: 1}
		file, err := collect(FromSource("f.csv", strings.NewReader(text)), o)
		pipe, pipeErr := collect(FromReader("f.csv", strings.NewReader(text)), o)
		if err == nil && pipeErr == nil && len(file.rows) != len(pipe.rows) {
			t.Errorf("%d rows in a file, and %d in a pipe", len(file.rows), len(pipe.rows))
		}
	})
}
