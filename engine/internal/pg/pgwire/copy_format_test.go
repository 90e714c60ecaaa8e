package pgwire

import (
	"encoding/binary"
	"fmt"
	"io"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/server"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

var copyOptions = []string{
	"", "CSV", "BINARY", "CSV HEADER NULL 'NULL' DELIMITER ';'", `(FORMAT csv, QUOTE '''', ESCAPE '\', HEADER)`, "(DELIMITER '|', NULL '')", `CSV DELIMITER '\'`,
}

func copyColumns(types ...sqltype.Type) (s sqltype.Schema) {
	for i, t := range types {
		s.Add(string(rune('a'+i)), t)
	}
	return s
}

var (
	copyString = sqltype.Type{Storage: column.String}
	copyTypes  = copyColumns(copyString, sqltype.Type{Storage: column.Int}, sqltype.Type{Storage: column.Float}, sqltype.Type{Storage: column.Bool}, sqltype.Timestamp.Type(), copyString)
)

func parseCopy(t testing.TB, text string) *syntax.CopyStream {
	t.Helper()
	st, err := syntax.Postgres.ParseCopy(text, nil)
	if err != nil {
		t.Fatal(err)
	}
	return st
}

// readCopy returns the rows of data, which arrives in pieces of the given size.
func readCopy(st *syntax.CopyStream, s sqltype.Schema, data string, piece int) (rows [][]column.Value, err error) {
	r := &copyReader{CopyStream: st, reserve: func(int64) error { return nil }, receive: func() (next []byte, _ error) {
		if data == "" {
			return nil, io.EOF
		}
		n := min(piece, len(data))
		next, data = []byte(data[:n]), data[n:]
		return next, nil
	}}
	for err = r.open(s, nil); err == nil; {
		var b *vector.Batch
		b, err = r.next()
		for i := 0; err == nil && i < b.Len(); i++ {
			row := make([]column.Value, b.Width())
			for col := range row {
				row[col] = b.Col(col).Value(i)
				row[col].Str = strings.Clone(row[col].Str)
			}
			rows = append(rows, row)
		}
	}
	if err == io.EOF {
		err = nil
	}
	return rows, err
}

// writeCopy returns the data of some rows.
func writeCopy(t testing.TB, st *syntax.CopyStream, s sqltype.Schema, rows [][]column.Value) string {
	w, err := newCopyWriter(st, s)
	if err != nil {
		t.Fatal(err)
	}
	out := w.appendHeader(nil, s.Columns)
	for _, row := range rows {
		cols := make([]*vector.Vec, len(row))
		for i, v := range row {
			cols[i] = vector.Make(s.Columns[i].Type, 1)
			cols[i].Set(0, v)
		}
		if out, err = w.appendRow(out, vector.NewBatch(1, cols), 0); err != nil {
			t.Fatal(err)
		}
	}
	var data []byte
	for out = w.appendTrailer(out); len(out) > 0; {
		n := 1 + binary.BigEndian.Uint32(out[1:])
		data, out = append(data, out[5:n]...), out[n:]
	}
	return string(data)
}

func TestCopyReadsWhatItWrites(t *testing.T) {
	parts := []string{`\`, `\.`, `\N`, "NULL", `"`, "'", ",", ";", "|", "\t", "\n", "\r", "\r\n", "\b", " ", "é", "x", "7"}
	for seed := range uint64(280) {
		r, s, options := rand.New(rand.NewPCG(seed, 1)), copyTypes, copyOptions[seed%uint64(len(copyOptions))]
		if seed%2 == 0 {
			s = copyColumns(copyString)
		}
		text := func() column.Value {
			v := column.StringValue("")
			for range r.IntN(4) {
				v.Str += parts[r.IntN(len(parts))]
			}
			if v.Str == "" && strings.Contains(options, "NULL ''") { // as in PostgreSQL, it would be NULL
				v.Str = "x"
			}
			return v
		}
		rows := make([][]column.Value, []int{0, 1, 30, 30, 30}[seed%5])
		if seed < 7 {
			rows = make([][]column.Value, vector.Size+int(seed%2))
		}
		for i := range rows {
			rows[i] = []column.Value{text(), column.IntValue(int64(r.Uint64()) >> r.IntN(64)), column.FloatValue(math.Ldexp(r.NormFloat64(), r.IntN(200)-100)),
				column.BoolValue(r.IntN(2) == 0), column.StringValue(fmt.Sprintf("%04d-02-28 23:59:59.25", 1+r.IntN(9999))), text()}[:len(s.Columns)]
			if col := r.IntN(8); col < len(s.Columns) {
				rows[i][col] = column.Null(s.Columns[col].Type)
			}
		}
		data := writeCopy(t, parseCopy(t, "COPY t TO STDOUT "+options), s, rows)
		got, err := readCopy(parseCopy(t, "COPY t FROM STDIN "+options), s, data, 1<<r.IntN(12))
		if err != nil || !slices.EqualFunc(got, rows, slices.Equal) {
			t.Fatalf("seed %d, %s: %.300q gives %d rows, %v", seed, options, data, len(got), err)
		}
	}
}

func TestCopyReadsTheSpellingsOfPostgreSQL(t *testing.T) {
	const start = copySignature + "\x00\x00\x00\x00\x00\x00\x00\x01x\x00\x02\xff\xff\xff\xff"
	for _, c := range []struct{ options, data, want string }{
		{"", "\\101\\x41\\xg\\q\\8\\1012\t 1 \r\n\\\\N\t\\N", `"AAxgq8A2" 1 "\\N" -`},
		{"", "a\\\nb\\\tc\t1\n\\.\nanything", `"a\nb\tc" 1`},
		{"", "a\t1\nb\tx\n", `22P02 COPY t, line 2, column b: invalid input syntax for type bigint: 'x'`},
		{"", "a\t5.0\nb\t1e+05\n", `"a" 5 "b" 100000`},
		{"", "a\n", "22P04 COPY t, line 1, column b: the value is missing"},
		{"", "a\t1\t\n", "22P04 COPY t, line 1: there is data after the last column"},
		{"", "a\rb\t1\n", "22P04 COPY t, line 1, column b: the value is missing"},
		{"(HEADER)", "a\tb\rx\\\ry\t1\rz\t2\r\\.\r", `"x\ry" 1 "z" 2`},
		{"CSV HEADER", "\"a\n\",b\r\"x\r\ny\",1\rz,2", `"x\r\ny" 1 "z" 2`},
		{"CSV HEADER", "\"a\r\",b\r\nx,1\nz,2\r", `"x" 1 "z" 2`},
		{"CSV HEADER", "a,b\rx,1\rz,2\n", "22P04"},
		{"CSV HEADER", "a\",b\nx,1\n", "22P04 COPY t, line 3: a quote of the header is not closed"},
		{"CSV", "x,1\r", `"x" 1`},
		{"", "x\t0\na\rb\t1\n", `22P04 COPY t, line 2, column a: a carriage return needs quotes in CSV, and is \r in text`},
		{"", "\\377\t1\n", "22021"},
		{"", "a\\.\t1\n", "22P04"},
		{"CSV", "a\"b,\"\"\"c,1\n\"\",\n,\"2\"\r\n\"\\.\",3\n\\.\r\n", `"ab,\"c" 1 "" - - 2 "\\." 3`},
		{"CSV", "\"a\nb\",1\n\"c,2\n", "22P04 COPY t, line 4, column a: a quote is not closed"},
		{"CSV FORCE NOT NULL a FORCE NULL a, b", ",\"\"\n\"\",\n", `"" - - -`},
		{"CSV HEADER", "", ""},
		{"(FORMAT csv, HEADER MATCH)", "\"a\",b\nx,1", `"x" 1`},
		{"(HEADER MATCH)", "a\tB\n", `22P04 COPY t, line 1, column b: the header has "B"`},
		{"(FORMAT csv, FORCE_NULL (c))", "", "42P10"},
		{"BINARY", start + "\x00\x00\x00\x02\xff\xfe", "- -2"},
		{"BINARY", start + "\x00\x00\x00\x03abc", "22P03"},
		{"BINARY", start + "\x00\x00\x00\x08abc", "22P04"},
		{"BINARY", start + "\x7f\x00\x00\x00", "54000"},
		{"BINARY", start + "\xff\xff\xff\xff\xff\xffx", "22P04"},
		{"BINARY", "a text that is long enough", "22P04"},
	} {
		for _, piece := range []int{1, 1000} {
			rows, err := readCopy(parseCopy(t, "COPY t FROM STDIN "+c.options), copyColumns(copyString, sqltype.Type{Storage: column.Int}), c.data, piece)
			var words []string
			for _, v := range slices.Concat(rows...) {
				switch {
				case !v.Valid:
					words = append(words, "-")
				case v.Type == column.String:
					words = append(words, fmt.Sprintf("%q", v.Str))
				default:
					words = append(words, v.String())
				}
			}
			if err != nil {
				words = []string{server.SQLState(err), err.Error()}[:min(2, len(c.want)-4)]
			}
			if got := strings.Join(words, " "); got != c.want {
				t.Errorf("%s %q: %s, want %s", c.options, c.data, got, c.want)
			}
		}
	}
}

func TestCopyRefusesOptionsThatCannotWork(t *testing.T) {
	for _, rest := range []string{
		"FROM 'f.csv'", "TO PROGRAM 'cat'", "FROM STDIN (FORMAT json)", "FROM STDIN (QUOTE '!')", "FROM STDIN BINARY NULL 'x'", "FROM STDIN CSV BINARY",
		"FROM STDIN CSV FORCE QUOTE *", "TO STDOUT CSV FORCE NULL a", "TO STDOUT (HEADER MATCH)", "TO STDOUT DELIMITER 'a'", "TO STDOUT DELIMITER '::'",
		`TO STDOUT CSV DELIMITER '"'`, "TO STDOUT CSV NULL 'a,b'", "TO STDOUT (ENCODING 'latin1')", "TO STDOUT (NULL)", "TO STDOUT ()", "TO STDOUT (HEADER) x", "TO STDOUT; SELECT 1", "FROM STDIN WHERE a", "",
	} {
		if _, err := syntax.Postgres.ParseCopy("COPY t "+rest, nil); err == nil {
			t.Errorf("%s is accepted", rest)
		}
	}
}

// The division into messages changes nothing, and the rows that are read can be written.
func FuzzCopy(f *testing.F) {
	for _, options := range copyOptions {
		row := []column.Value{column.StringValue("a\n\"\\"), column.IntValue(1), column.FloatValue(2), column.BoolValue(true), column.StringValue("2024-01-05 10:30:00"), column.Null(column.String)}
		f.Add("t FROM STDIN "+options, writeCopy(f, parseCopy(f, "COPY t TO STDOUT "+options), copyTypes, [][]column.Value{row, row}))
	}
	f.Add(`BINARY (SELECT 1) TO STDOUT (FORMAT csv, FORCE_QUOTE (a, "b"));`, "")
	f.Fuzz(func(t *testing.T, statement, data string) {
		st, _ := syntax.Postgres.ParseCopy("COPY "+statement, nil)
		if st == nil || st.Into == nil {
			return
		}
		whole, err := readCopy(st, copyTypes, data, len(data))
		bytewise, other := readCopy(st, copyTypes, data, 1)
		if fmt.Sprint(err) != fmt.Sprint(other) || !slices.EqualFunc(whole, bytewise, slices.Equal) {
			t.Fatalf("%v and %v, %v and %v", whole, bytewise, err, other)
		}
		writeCopy(t, st, copyTypes, whole)
	})
}

func TestCopyNamesTheFirstBadValue(t *testing.T) {
	good := strings.Repeat("a,1,2,t,,b\n", vector.Size)
	data := good + "\"a\n\",1,2,t,,b\n" + "a,1,x,x,,b\n" + "a,x,2,t,x,b\n" + "short\n"
	_, err := readCopy(parseCopy(t, "COPY t FROM STDIN CSV"), copyTypes, data, 1000)
	if want := fmt.Sprintf("line %d, column c:", vector.Size+3); !strings.Contains(fmt.Sprint(err), want) {
		t.Errorf("%v, want %s", err, want)
	}
}

func TestCopyQuotesABadAmountAsItWasWritten(t *testing.T) {
	for _, other := range []string{"0,5", "1.000,5"} {
		data := "a;1,250;2;t;;b\n" + "a;" + other + ";2;t;;b\n" + "a;x;2;t;;b\n"
		_, err := readCopy(parseCopy(t, "COPY t FROM STDIN (FORMAT csv, DELIMITER ';')"), copyTypes, data, 1000)
		if err == nil || strings.Contains(err.Error(), "1.25") {
			t.Errorf("beside %s: %v", other, err)
		}
	}
}
