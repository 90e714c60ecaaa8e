package remote_test

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/flight/flightsql"
	"github.com/apache/arrow-go/v18/arrow/ipc"
	"github.com/apache/arrow-go/v18/arrow/memory"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	. "github.com/eau2db/eau2/engine/remote"
)

// records returns a record for each JSON array of rows.
func records(t *testing.T, fields []arrow.Field, batches ...string) array.RecordReader {
	t.Helper()
	schema, all := arrow.NewSchema(fields, nil), []arrow.RecordBatch(nil)
	for _, rows := range batches {
		rec, _, err := array.RecordFromJSON(memory.DefaultAllocator, schema, strings.NewReader(rows))
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, rec)
	}
	r, err := array.NewRecordReader(schema, all)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

// ingestInto returns the options for one of ADBC's modes.
func ingestInto(table, mode string) *flightsql.ExecuteIngestOpts {
	o := &flightsql.TableDefinitionOptions{IfNotExist: flightsql.TableDefinitionOptionsTableNotExistOptionCreate, IfExists: flightsql.TableDefinitionOptionsTableExistsOptionAppend}
	switch mode {
	case "create":
		o.IfExists = flightsql.TableDefinitionOptionsTableExistsOptionFail
	case "replace":
		o.IfExists = flightsql.TableDefinitionOptionsTableExistsOptionReplace
	case "append":
		o.IfNotExist = flightsql.TableDefinitionOptionsTableNotExistOptionFail
	}
	return &flightsql.ExecuteIngestOpts{Table: table, TableDefinitionOptions: o}
}

// flightRows returns the rows of a query, with spaces between them.
func flightRows(t *testing.T, c *flightsql.Client, query string) string {
	t.Helper()
	info, err := c.Execute(t.Context(), query)
	if err != nil {
		t.Fatal(err)
	}
	_, lines := fetch(t, c, info)
	return strings.Join(lines, " ")
}

func flightUpdate(t *testing.T, c *flightsql.Client, statement string) {
	t.Helper()
	if _, err := c.ExecuteUpdate(t.Context(), statement); err != nil {
		t.Fatal(err)
	}
}

var numberAndText = []arrow.Field{{Name: "n", Type: arrow.PrimitiveTypes.Int32, Nullable: true}, {Name: "s", Type: arrow.BinaryTypes.String, Nullable: true}}

func TestFlightSQLIngestsInEachMode(t *testing.T) {
	c := flightClient(t, Sample(t, 1, Options{}), ServeOptions{})
	for _, step := range []struct {
		table, mode string
		code        codes.Code
		rows        string
	}{
		{"u", "append", codes.NotFound, ""}, {"u", "create", codes.OK, "2"}, {"u", "create", codes.AlreadyExists, "2"}, {"U", "append", codes.OK, "4"},
		{"u", "create_append", codes.OK, "6"}, {"u", "replace", codes.OK, "2"}, {"a `b", "replace", codes.OK, "2"}, {"w", "create_append", codes.OK, "2"},
	} {
		n, err := c.ExecuteIngest(t.Context(), records(t, numberAndText, `[{"n":1,"s":""}]`, `[]`, `[{}]`), ingestInto(step.table, step.mode))
		if status.Code(err) != step.code || err == nil && n != 2 {
			t.Fatalf("%v: %d rows, %v", step, n, err)
		}
		if step.rows != "" && flightRows(t, c, `SELECT count(*) FROM "`+step.table+`"`) != step.rows {
			t.Errorf("%v: another number of rows", step)
		}
	}
}

func TestIngestedRowsHaveTheTypesOfArrowFiles(t *testing.T) {
	fields := []arrow.Field{
		{Name: "d", Type: arrow.FixedWidthTypes.Date32}, {Name: "t", Type: arrow.FixedWidthTypes.Timestamp_ms}, {Name: "u", Type: arrow.PrimitiveTypes.Uint64},
		{Name: "x", Type: &arrow.Decimal128Type{Precision: 9, Scale: 2}}, {Name: "z", Type: arrow.Null}, {Name: "v", Type: arrow.BinaryTypes.StringView},
		{Name: "c", Type: &arrow.DictionaryType{IndexType: arrow.PrimitiveTypes.Int8, ValueType: arrow.BinaryTypes.String}},
		{Name: "l", Type: arrow.ListOf(arrow.StructOf(numberAndText...))},
	}
	for i := range fields {
		fields[i].Nullable = true
	}
	batches := []string{`[{"d":"2024-02-29","t":"2024-01-05 10:30:00.25Z","u":18446744073709551615,"x":"1.5","v":"é","c":"a","l":[{"n":1},null]},{}]`, `[{"u":1,"c":"b","l":[]}]`}
	path := filepath.Join(t.TempDir(), "f.arrow")
	f, err := os.Create(path)
	if err != nil {
		t.Fatal(err)
	}
	r := records(t, fields, batches...)
	w := ipc.NewWriter(f, ipc.WithSchema(r.Schema()))
	for r.Next() {
		err = errors.Join(err, w.Write(r.RecordBatch()))
	}
	if err := errors.Join(err, w.Close(), f.Close()); err != nil {
		t.Fatal(err)
	}
	c := flightClient(t, Sample(t, 1, Options{}), ServeOptions{Files: []string{filepath.Dir(path)}})
	for _, mode := range []string{"create", "append"} {
		if _, err := c.ExecuteIngest(t.Context(), records(t, fields, batches...), ingestInto("sent", mode)); err != nil {
			t.Fatal(err)
		}
		flightUpdate(t, c, "LOAD 'f.arrow' INTO loaded WITH (from_node=true, append="+map[string]string{"create": "false", "append": "true"}[mode]+")")
		for _, query := range []string{"FROM ", "DESCRIBE FROM "} {
			if got, want := flightRows(t, c, query+"sent"), flightRows(t, c, query+"loaded"); got != want {
				t.Errorf("%s, %s: %s, want %s", mode, query, got, want)
			}
		}
	}
	if _, err := c.ExecuteIngest(t.Context(), records(t, fields, batches[1], batches[0]), ingestInto("sent", "replace")); err == nil || flightRows(t, c, "SELECT count(*) FROM sent") != "6" {
		t.Errorf("a wide number in a later batch: %v", err)
	}
}

func TestIngestionKeepsTheRulesOfTheTable(t *testing.T) {
	c := flightClient(t, Sample(t, 1, Options{}), ServeOptions{})
	flightUpdate(t, c, "CREATE TABLE u (id INT GENERATED ALWAYS AS IDENTITY, s TEXT UNIQUE, k INT DEFAULT 7, n FLOAT)")
	if _, err := c.ExecuteIngest(t.Context(), records(t, numberAndText, `[{"n":1,"s":"a"}]`, `[{"s":"b"}]`), ingestInto("u", "append")); err != nil {
		t.Fatal(err)
	}
	if _, err := c.ExecuteIngest(t.Context(), records(t, numberAndText, `[{"s":"c"}]`, `[{"s":"a"}]`), ingestInto("u", "append")); status.Code(err) != codes.FailedPrecondition {
		t.Errorf("a key twice: %v", err)
	}
	tx, err := c.BeginTransaction(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	for _, mode := range []string{"append", "replace"} {
		o := ingestInto("u", mode)
		o.TransactionId = tx.ID()
		if _, err := c.ExecuteIngest(t.Context(), records(t, numberAndText, `[{"s":"c"}]`), o); err != nil {
			t.Fatal(err)
		}
	}
	if err := tx.Rollback(t.Context()); err != nil {
		t.Fatal(err)
	}
	if got := flightRows(t, c, "FROM u"); got != "1|a|7|1 2|b|7|(null)" {
		t.Error(got)
	}
}

func TestAReadTokenCannotIngest(t *testing.T) {
	tokens := WriteFile(t, "tokens", "read a-token-that-only-reads-0123456789\n")
	if err := os.Chmod(tokens, 0o600); err != nil {
		t.Fatal(err)
	}
	c := flightClient(t, Sample(t, 1, Options{}), ServeOptions{TokenFile: tokens})
	ctx := metadata.AppendToOutgoingContext(t.Context(), "authorization", "Bearer a-token-that-only-reads-0123456789")
	if _, err := c.ExecuteIngest(ctx, records(t, numberAndText, `[{}]`), ingestInto("u", "create")); status.Code(err) != codes.PermissionDenied {
		t.Error(err)
	}
}

func TestSeveralRowsOfParametersChangeAllOrNothing(t *testing.T) {
	c := flightClient(t, Sample(t, 1, Options{}), ServeOptions{})
	flightUpdate(t, c, "CREATE TABLE u (n INT, s TEXT)")
	flightUpdate(t, c, "CREATE TABLE k (n INT GENERATED BY DEFAULT AS IDENTITY PRIMARY KEY, s TEXT)")
	const one, two = `[{"n":1,"s":"1"},{"n":2,"s":"b"}]`, `[{"n":1,"s":"c"}]`
	for _, step := range []struct {
		text    string
		batches []string
		changed int64 // -1 for an error
		want    string
	}{
		{"INSERT INTO u VALUES (?, ?)", []string{one, `[]`, two}, 3, "1|1 1|c 2|b"},
		{"INSERT INTO u VALUES (:n, CASE WHEN :s = 'b' THEN 'x' END), (:s, 'y')", []string{one}, -1, "1|1 1|c 2|b"},
		{"UPDATE u SET s = s || :s WHERE n = :n", []string{one, two}, 5, "1|11c 1|c1c 2|bb"},
		{"DELETE FROM u WHERE s = (SELECT s FROM u WHERE n = :n AND s <> :s)", []string{`[{"n":2,"s":""}]`, two}, -1, "1|11c 1|c1c 2|bb"},
		{"INSERT INTO k VALUES (?, ?)", []string{one, two}, -1, ""},
		{"INSERT INTO k VALUES (?, ?)", []string{`[{"n":5},{"s":"a"}]`}, 2, "5|(null) 6|a"},
		{"INSERT INTO k VALUES (?, ?) ON CONFLICT (n) DO UPDATE SET s = excluded.s", []string{one, two}, 3, "1|c 2|b 5|(null) 6|a"},
	} {
		p, err := c.Prepare(t.Context(), step.text)
		if err != nil {
			t.Fatal(err)
		}
		p.SetRecordReader(records(t, numberAndText, step.batches...))
		if n, err := p.ExecuteUpdate(t.Context()); (err != nil) != (step.changed < 0) || err == nil && n != step.changed {
			t.Errorf("%s: %d rows, %v", step.text, n, err)
		}
		table := map[bool]string{true: "k", false: "u"}[strings.Contains(step.text, " k ")]
		if got := flightRows(t, c, "FROM "+table+" ORDER BY n, s"); got != step.want {
			t.Errorf("%s: %s", step.text, got)
		}
	}
}

func TestIngestedDecimalsKeepTheDigitsOfLaterRows(t *testing.T) {
	c := flightClient(t, Sample(t, 1, Options{}), ServeOptions{})
	fields := []arrow.Field{{Name: "x", Type: &arrow.Decimal128Type{Precision: 30, Scale: 2}, Nullable: true}}
	rows := records(t, fields, `[{"x":"1.25"},{}]`)
	if _, err := c.ExecuteIngest(t.Context(), rows, ingestInto("u", "create")); err != nil {
		t.Fatal(err)
	}
	flightUpdate(t, c, "INSERT INTO u VALUES (10000000000000000000.01)")
	if got := flightRows(t, c, "SELECT SUM(x)::STRING FROM u"); got != "10000000000000000001.26" {
		t.Error(got)
	}
}
