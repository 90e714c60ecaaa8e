package xlsx_test

import (
	"archive/zip"
	"bytes"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/internal/files/format"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

// written returns the cells of a workbook as encoding/xml sees them: type, value and number format,
// with a * for bold. All parts must be well-formed.
func written(t *testing.T, content []byte) (cells []string) {
	t.Helper()
	z, err := zip.NewReader(bytes.NewReader(content), int64(len(content)))
	if err != nil {
		t.Fatal(err)
	}
	var all struct {
		Cells []struct {
			Type   string `xml:"t,attr"`
			Style  int    `xml:"s,attr"`
			Value  string `xml:"v"`
			Inline string `xml:"is>t"`
		} `xml:"sheetData>row>c"`
		Fonts []struct {
			Bold *struct{} `xml:"b"`
		} `xml:"fonts>font"`
		Formats []struct {
			ID   int    `xml:"numFmtId,attr"`
			Code string `xml:"formatCode,attr"`
		} `xml:"numFmts>numFmt"`
		Styles []struct {
			Format int `xml:"numFmtId,attr"`
			Font   int `xml:"fontId,attr"`
		} `xml:"cellXfs>xf"`
	}
	for _, f := range z.File {
		r, err := f.Open()
		if err == nil {
			err = xml.NewDecoder(r).Decode(&all)
		}
		if err != nil {
			t.Fatal(f.Name, err)
		}
	}
	for _, c := range all.Cells {
		text, style := c.Type+":"+c.Value+c.Inline, all.Styles[c.Style]
		for _, f := range all.Formats {
			if f.ID == style.Format {
				text += " as " + f.Code
			}
		}
		if all.Fonts[style.Font].Bold != nil {
			text += "*"
		}
		cells = append(cells, text)
	}
	return cells
}

func TestCellsAreTyped(t *testing.T) {
	e := open(t)
	for _, c := range [][3]string{ // a value, its cell, and the warning
		{"42", ":42 as 0"}, {"-999999999999999", ":-999999999999999 as 0"}, {"0.1::FLOAT", ":0.1"}, {"1e300", ":1E+300"}, {"TRUE", "b:1"}, {"NULL", ""},
		{"1.5::DECIMAL(9, 2)", ":1.5 as 0.00"}, {"'$1,250.50'::AMOUNT", `:1250.5 as #,##0.00" $"`}, {"'00123'::DIGITS", "inlineStr:00123 as @"},
		{"DATE '2024-01-05'", ":45296 as yyyy-mm-dd"}, {"DATE '1900-03-01'", ":61 as yyyy-mm-dd"},
		{"TIMESTAMP '2024-01-05 18:00:00'", ":45296.75 as yyyy-mm-dd hh:mm:ss"}, {"TIMESTAMP '2024-01-05T18:00:00Z'", ":45296.75 as yyyy-mm-dd hh:mm:ss"},
		{"TIME '6:00'", ":0.25 as hh:mm:ss"}, {"INTERVAL 36 HOUR", ":1.5 as [h]:mm:ss"}, {"[1, 2]", "inlineStr:[1,2]"},
		{"'=1+1'", "inlineStr:=1+1 as @"}, {"'2024-01-05'", "inlineStr:2024-01-05 as @"}, {"''", "inlineStr:"},
		{"'<&' || CHR(1) || CHR(13) || '_x0041_'", "inlineStr:<&_x0001_\r_x005F_x0041_"},
		{"1000000000000000", "inlineStr:1000000000000000 as @", "more than 15 digits"},
		{"DATE '1899-12-31'", "inlineStr:1899-12-31 as @", "before March 1900"},
		{"s FROM 'zone.csv'", ":45296.75 as yyyy-mm-dd hh:mm:ss", "times are in UTC"},
		{"TIME '06:00:00.000001'", ":0.25 as hh:mm:ss", "cut to milliseconds"},
		{"INTERVAL 1 MONTH", "inlineStr:1 month as @", "negative or have months"}, {"INTERVAL '-1 hour'", "inlineStr:-01:00:00 as @", "negative"},
		{"'1,250'::AMOUNT", "inlineStr:1,250 as @", "unclear"},
		{"REPEAT('😀', 20000)", "inlineStr:" + strings.Repeat("😀", 16383), "32,767 characters"},
		{"'a\xff'", "inlineStr:a\ufffd", "not UTF-8"},
	} {
		save(t, "zone.csv", []byte("s\n2024-01-05 20:00:00+02:00\n"))
		rows, err := e.Query(t.Context(), "SELECT v FROM (SELECT "+c[0]+") t(v)")
		if err != nil {
			t.Fatal(err)
		}
		var b bytes.Buffer
		_, err = rows.Write(&b, engine.WriteOptions{Format: "xlsx"})
		rows.Close()
		if err != nil {
			t.Fatal(err)
		}
		got, warnings := strings.Join(written(t, b.Bytes()), "|"), strings.Join(rows.Warnings(), "\n")
		if got != strings.TrimSuffix("inlineStr:v*|"+c[1], "|") || !strings.Contains(warnings, c[2]) || c[2] == "" && warnings != "" {
			t.Errorf("%s: %.100q, warnings: %s", c[0], got, warnings)
		}
	}
}

func TestOptionsOfCopy(t *testing.T) {
	e := open(t)
	check(t, e, "COPY (SELECT 1 AS v) TO 'a' (FORMAT xlsx, SHEET 'P&L', HEADER false)", "")
	check(t, e, "FROM read_xlsx('a', sheet = 'P&L', header = false)", "c0;1")
	check(t, e, "COPY (SELECT 2 AS v) TO 'a' (FORMAT xlsx, SHEET 'New')", `error: it would replace the whole workbook, with its sheet "P&L"`)
	check(t, e, "COPY (SELECT 3 AS v) TO 'a' (FORMAT xlsx, SHEET 'P&L')", "")
	check(t, e, "FROM read_xlsx('a')", "v;3")
	check(t, e, "COPY (SELECT 1 AS v, 2 AS v WHERE FALSE) TO 'b.xlsx'", "")
	check(t, e, "FROM 'b.xlsx'", "v|v_2")
	check(t, e, "COPY (SELECT i % 2 AS k, i FROM RANGE(4) t(i)) TO 'parts' (FORMAT xlsx, PARTITION_BY k)", "")
	check(t, e, "FROM 'parts/*/*.xlsx' WHERE k = 1", "i|k;1|1;3|1")
	check(t, e, "COPY (SELECT 1) TO 'c.xlsx' (SHEET 'a/b')", "error: no name for a sheet")
	check(t, e, "COPY (SELECT 1) TO 'c.xlsx' (DELIMITER ';')", "error: xlsx has no delimiter")
	check(t, e, "COPY (SELECT 1) TO 'c.csv' (SHEET 'a')", "error: csv has no sheets")
}

func TestASheetHasLimits(t *testing.T) {
	e := open(t)
	check(t, e, "COPY (SELECT NULL AS v FROM RANGE(1048576)) TO 'a.xlsx'", "error: a sheet has only 1,048,576 rows")
	if left, err := os.ReadDir("."); len(left) > 0 || err != nil {
		t.Errorf("a COPY that failed has left %v, %v", left, err)
	}
	rows := testsize.Of(5_000, 1_048_575, 1_048_575)
	check(t, e, fmt.Sprintf("COPY (SELECT NULL AS v FROM RANGE(%d)) TO 'a.xlsx'", rows), "")
	if _, err := format.XLSX.NewWriter(io.Discard, make([]column.Field, 16385), format.Options{}); err == nil {
		t.Error("16,385 columns were taken")
	}
}

func TestRandomTablesReadBack(t *testing.T) {
	e := open(t)
	pieces := []string{"a", " ", "\n", "\r", "\t", "\x00", "\x1b", `"`, `\`, ",", "<", "&amp;", "_", "_x0041", "x000D_", "=", "007", "1e5", "TRUE", "é", "😀", "\uffff"}
	for seed := range testsize.Of[uint64](3, 20, 20) {
		r := NewRand(seed)
		check(t, e, "DROP TABLE IF EXISTS t", "")
		check(t, e, "CREATE TABLE t (id INT, n INT, x FLOAT, ok BOOL, s STRING, day DATE, at TIMESTAMP, code DIGITS)", "")
		var args []any
		rows := 1 + r.IntN(150)
		for id := range rows {
			text := ""
			for range r.IntN(6) {
				text += pieces[r.IntN(len(pieces))]
			}
			at := time.UnixMilli(r.Int64N(255e12) - 22e11).UTC()
			row := []any{r.Int64N(2e15-2) - 1e15 + 1, float64(10*r.IntN(1e9)+5) / 1e4, r.IntN(2) == 0, text,
				at.Format(time.DateOnly), at.Format("2006-01-02 15:04:05.999"), fmt.Sprintf("%05d", r.IntN(1e5))}
			if id == 0 {
				row[3] = "some text"
			} else {
				row[r.IntN(len(row))] = nil
			}
			args = slices.Concat(args, []any{id}, row)
		}
		if got, _ := ask(t, e, "INSERT INTO t VALUES "+strings.Repeat(", (?, ?, ?, ?, ?, ?, ?, ?)", rows)[2:], args...); got != "" {
			t.Fatal(got)
		}
		name := fmt.Sprint(seed, ".xlsx")
		check(t, e, "COPY t TO '"+name+"'", "")
		want, _ := ask(t, e, "FROM t")
		check(t, e, "FROM '"+name+"'", want)
		content, _ := os.ReadFile(name)
		written(t, content)
	}
}

func TestAnErrorOfTheOutputEndsTheWriting(t *testing.T) {
	e := open(t)
	r, w := io.Pipe()
	r.Close()
	for _, n := range []int{1, 50_000} {
		rows, err := e.Query(t.Context(), "SELECT MD5(i::TEXT) FROM RANGE(?) t(i)", n)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := rows.Write(w, engine.WriteOptions{Format: "xlsx"}); !errors.Is(err, io.ErrClosedPipe) {
			t.Errorf("%d rows: %v", n, err)
		}
		rows.Close()
	}
}
