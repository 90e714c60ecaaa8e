package sqltest

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

// orders returns a file of some hundred kilobytes. late replaces values in a row near its end.
func orders(t *testing.T, format string, late map[string]string) string {
	names := []string{"id", "units", "price", "shop", "note", "zip", "empty"}
	r := rand.New(rand.NewPCG(1, 2))
	var text strings.Builder
	if format == "csv" {
		text.WriteString(strings.Join(names, ",") + "\n")
	}
	rows := testsize.Of(7000, 17_000, 30_000)
	for i := range rows {
		values := []string{fmt.Sprint(i), fmt.Sprint(r.IntN(9) + 2), fmt.Sprintf("%d.25", r.IntN(100)), fmt.Sprintf(`"shop %d"`, r.IntN(1+i/100)),
			fmt.Sprintf(`"note %x"`, r.Uint64()), fmt.Sprint(10000 + r.IntN(500)), ""}
		if i%7 == 3 {
			values[1] = ""
		}
		for c, name := range names {
			if v, ok := late[name]; ok && i == rows-5 {
				values[c] = v
			}
			if format == "jsonl" {
				values[c] = fmt.Sprintf("%q:%s", name, map[bool]string{true: "null", false: values[c]}[values[c] == ""])
			}
		}
		switch format {
		case "csv":
			text.WriteString(strings.Join(values, ",") + "\n")
		case "jsonl":
			text.WriteString("{" + strings.Join(values, ",") + "}\n")
		default:
			text.WriteString("<" + strings.Join(values, "><") + ">\n")
		}
	}
	return WriteFile(t, "orders."+format, text.String())
}

// outcome returns all that a user sees of a query.
func outcome(rows *Rows, err error) string {
	if err != nil {
		return err.Error()
	}
	var out strings.Builder
	_, err = rows.Write(&out, WriteOptions{Format: "jsonl"})
	for i := range rows.Columns() {
		fmt.Fprintln(&out, rows.Columns()[i], rows.Kind(i))
	}
	return fmt.Sprint(out.String(), rows.Warnings(), err, rows.Close())
}

func TestQueriesOfTextFilesNeedNoTable(t *testing.T) {
	t.Parallel()
	queries := []struct{ text, uses string }{
		{"SELECT SUM(units), COUNT(*) FROM $", "units"},
		{"SELECT COUNT(*) FROM $", ""},
		{"SELECT shop, SUM(price * units), COUNT(DISTINCT zip) FROM $ GROUP BY shop ORDER BY shop", "shop price units zip"},
		{"SELECT id, note FROM $ WHERE id % 5000 = 4995", "id note"},
		{"SELECT id, shop FROM $ ORDER BY shop DESC, id LIMIT 7", "id shop"},
		{"SELECT MAX(units) FROM $ WHERE units LIKE 'ma%'", "units"},
		{"SELECT MAX(empty) FROM $", "empty"},
	}
	for i, format := range []string{"csv", "sor", "jsonl"} {
		for j, late := range []map[string]string{nil, {"units": `"many"`, "empty": "7"}, {"price": "1e999"}, {"zip": "01234", "id": "0.5"}} {
			if format != "csv" && late["zip"] != "" {
				continue
			}
			if !InShare(i+j, 3, 1) {
				continue
			}
			file, whole := orders(t, format, late), OpenEngine(t, Options{})
			from := "'" + file + "'"
			if format == "sor" {
				from += " t(id, units, price, shop, note, zip, empty)"
			}
			RowsOf(t, whole, "SELECT COUNT(*) FROM "+from)
			for k, q := range queries {
				if !InShare(i+j+k, 5, 3) {
					continue
				}
				e, text := OpenEngine(t, Options{}), strings.ReplaceAll(q.text, "$", from)
				if got, want := outcome(e.Query(Once(t.Context()), text)), outcome(whole.Query(t.Context(), text)); got != want {
					t.Errorf("%s with %v: %s returns\n%s\nwant\n%s", format, late, q.text, Head(got), Head(want))
				}
				misled := late["price"] != "" || format == "jsonl" && late != nil || strings.Contains(q.text, "LIKE") ||
					slices.ContainsFunc(strings.Fields(q.uses), func(c string) bool { return late[c] != "" })
				if !misled && Core(e).HasCached(file) {
					t.Errorf("%s with %v: %s makes a table", format, late, q.text)
				}
			}
		}
	}
}

// The ids of the first rows are unique, but those of the file are not.
func TestTheSampleOfATextFileProvesNothing(t *testing.T) {
	t.Parallel()
	file := "'" + orders(t, "csv", map[string]string{"id": "3"}) + "'"
	whole := OpenEngine(t, Options{})
	RunAll(t, whole, "CREATE TABLE t AS FROM "+file)
	for _, q := range []string{
		"SELECT COUNT(DISTINCT id) FROM $ JOIN RANGE(20000) r(i) ON zip = i",
		"SELECT COUNT(*) FROM (SELECT id, i FROM $ JOIN RANGE(3) r(i) ON true GROUP BY id, i)",
		"SELECT COUNT(*) FROM RANGE(20000) r(i) LEFT JOIN $ ON id = i",
		"SELECT MAX((SELECT zip FROM $ WHERE id = i)) AS z FROM (SELECT i FROM RANGE(20000) r(i) ORDER BY i LIMIT 9000)",
	} {
		want := outcome(whole.Query(t.Context(), strings.ReplaceAll(q, "$", "t")))
		if got := outcome(OpenEngine(t, Options{}).Query(Once(t.Context()), strings.ReplaceAll(q, "$", file))); got != want {
			t.Errorf("%s returns\n%s\nwant\n%s", q, got, want)
		}
	}
}

func TestQueriesOfFoldersOfTextsGiveWhatTablesGive(t *testing.T) {
	t.Parallel()
	whole := OpenEngine(t, Options{})
	count := testsize.Of(6000, 30_000, 100_000)
	for _, format := range []string{"csv", "jsonl"} {
		dir := t.TempDir() + "/parts"
		RowsOf(t, whole, "COPY (SELECT i % 3 AS k, i, 'text ' || i AS s FROM RANGE("+fmt.Sprint(count)+") i) TO '"+dir+"' (FORMAT "+format+", PARTITION_BY (k))")
		RowsOf(t, whole, "CREATE OR REPLACE TABLE t AS FROM '"+dir+"/'")
		for _, q := range []string{
			"SELECT SUM(k), SUM(i) FROM $",
			"SELECT COUNT(s) FROM $ WHERE k = 1",
			fmt.Sprintf("SELECT k, i FROM $ WHERE i = %d LIMIT 1", count-2),
			"SELECT COUNT(*) FROM $ a JOIN $ b USING (i) JOIN $ c ON c.s = a.s WHERE a.k < 2 AND b.s LIKE '%77'",
		} {
			want := outcome(whole.Query(t.Context(), strings.ReplaceAll(q, "$", "t")))
			for _, ctx := range []context.Context{t.Context(), Once(t.Context())} {
				rows, err := OpenEngine(t, Options{}).Query(ctx, strings.ReplaceAll(q, "$", "'"+dir+"/*/*."+format+"'"))
				if got := outcome(rows, err); got != want {
					t.Errorf("%s of %s returns\n%s\nwant\n%s", q, format, got, want)
				}
			}
		}
	}
}

// A file that does not fit in memory becomes a table on disk for its second question.
func TestALargeFileIsStreamedOnce(t *testing.T) {
	t.Parallel()
	var text strings.Builder
	text.WriteString("day,units,padding\n")
	scale := testsize.Of(20, 10, 1)
	count := 1_200_000 / scale
	padding := strings.Repeat("x", 19*(scale-1)) // so that the file is large with fewer rows, too
	for i := range count {
		fmt.Fprintf(&text, "2024-01-%02d,%d,%s\n", 1+i%28, i, padding)
	}
	file, e := WriteFile(t, "days.csv", text.String()), OpenEngine(t, Options{Memory: 32 << 20, Threads: 2})
	described := outcome(e.Query(t.Context(), "DESCRIBE '"+file+"'"))
	if !strings.Contains(described, `"type":"INT","nulls":null,"min":null`) || !strings.Contains(described, "estimated from its first") || Core(e).HasCached(file) {
		t.Errorf("DESCRIBE returns %s", described)
	}
	for question := range 2 {
		if got := answer(t, e, "SELECT COUNT(*) FROM '"+file+"' WHERE day > '2024-1-27'"); got != fmt.Sprint(count/28) {
			t.Errorf("got %s rows", got)
		}
		if Core(e).HasCached(file) != (question == 1) {
			t.Errorf("question %d: there is a table: %v", question, Core(e).HasCached(file))
		}
	}
	// A time of day at the end makes the column one of timestamps.
	file = WriteFile(t, "times.csv", text.String()+"2024-02-01 10:00:00,1,\n")
	RowsOf(t, e, "CREATE VIEW v AS FROM '"+file+"'")
	if Core(e).HasCached(file) {
		t.Error("CREATE VIEW has loaded the file")
	}
	for _, from := range []string{"v", "'" + file + "'"} {
		rows, err := e.Query(t.Context(), "SELECT MAX(day) FROM "+from)
		if got := outcome(rows, err); !strings.Contains(got, "10:00:00") || !strings.Contains(got, "TIMESTAMP") {
			t.Errorf("%s has %s", from, got)
		}
	}
}
