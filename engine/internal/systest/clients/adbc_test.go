package clients

import (
	"context"
	"encoding/json"
	"errors"
	"strings"
	"testing"

	"github.com/apache/arrow-adbc/go/adbc"
	"github.com/apache/arrow-adbc/go/adbc/driver/flightsql"
	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/memory"
)

// openADBC connects by ADBC's driver.
func openADBC(t *testing.T, headers ...string) adbc.Connection {
	t.Helper()
	options := map[string]string{
		adbc.OptionKeyURI:                   "grpc://" + serve(t),
		flightsql.OptionAuthorizationHeader: "Bearer " + token,
	}
	for _, name := range headers {
		options[flightsql.OptionRPCCallHeaderPrefix+name] = "true"
	}
	db, err := flightsql.NewDriver(memory.DefaultAllocator).NewDatabase(options)
	if err != nil {
		t.Fatal(err)
	}
	c, err := db.Open(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := errors.Join(c.Close(), db.Close()); err != nil {
			t.Error(err)
		}
	})
	return c
}

// statement returns a statement of that text.
func statement(t *testing.T, c adbc.Connection, text string) adbc.Statement {
	t.Helper()
	s, err := c.NewStatement()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { s.Close() })
	if err := s.SetSqlQuery(text); err != nil {
		t.Fatal(err)
	}
	return s
}

// read returns the rows of a result, each as JSON, and its error.
func read(r array.RecordReader, err error) (lines []string, _ error) {
	if err != nil {
		return nil, err
	}
	defer r.Release()
	for r.Next() {
		b, err := r.RecordBatch().MarshalJSON()
		if err != nil {
			return lines, err
		}
		var rows []json.RawMessage
		if err := json.Unmarshal(b, &rows); err != nil {
			return lines, err
		}
		for _, row := range rows {
			lines = append(lines, string(row))
		}
	}
	return lines, r.Err()
}

func execute(s adbc.Statement) ([]string, error) {
	r, _, err := s.ExecuteQuery(context.Background())
	return read(r, err)
}

func TestADBCReadsManyLongRows(t *testing.T) {
	c := openADBC(t)
	lines, err := execute(statement(t, c, "SELECT n, s FROM t"))
	if err != nil || len(lines) != rows {
		t.Errorf("%d rows, %v", len(lines), err)
	}
	if lines, err = execute(statement(t, c, "SHOW TABLES")); err != nil || len(lines) != 1 {
		t.Errorf("tables %q, %v", lines, err)
	}
}

func TestADBCParameters(t *testing.T) {
	s := statement(t, openADBC(t), "SELECT n, ? AS x FROM t WHERE n = ?")
	if err := s.Prepare(t.Context()); err != nil {
		t.Fatal(err)
	}
	schema := arrow.NewSchema([]arrow.Field{{Name: "0", Type: arrow.BinaryTypes.String}, {Name: "1", Type: arrow.PrimitiveTypes.Int32}}, nil)
	b := array.NewRecordBuilder(memory.DefaultAllocator, schema)
	defer b.Release()
	for _, want := range []string{`{"n":7,"x":"text"}`, `{"n":7,"x":"text"}`} {
		b.Field(0).(*array.StringBuilder).Append("text")
		b.Field(1).(*array.Int32Builder).Append(7)
		if err := s.Bind(t.Context(), b.NewRecordBatch()); err != nil {
			t.Fatal(err)
		}
		if lines, err := execute(s); err != nil || len(lines) != 1 || lines[0] != want {
			t.Errorf("%q, %v", lines, err)
		}
	}
}

func TestADBCSendsNull(t *testing.T) {
	s := statement(t, openADBC(t), "SELECT ? AS x")
	if err := s.Prepare(t.Context()); err != nil {
		t.Fatal(err)
	}
	schema := arrow.NewSchema([]arrow.Field{{Name: "0", Type: arrow.Null, Nullable: true}}, nil)
	if err := s.Bind(t.Context(), array.NewRecordBatch(schema, []arrow.Array{array.NewNull(1)}, 1)); err != nil {
		t.Fatal(err)
	}
	if lines, err := execute(s); err != nil || len(lines) != 1 || lines[0] != `{"x":null}` {
		t.Errorf("%q, %v", lines, err)
	}
}

func TestADBCListsTables(t *testing.T) {
	c := openADBC(t)
	for depth, want := range map[adbc.ObjectDepth]string{adbc.ObjectDepthTables: `"table_name":"t"`, adbc.ObjectDepthColumns: `"column_name":"f"`} {
		lines, err := read(c.GetObjects(t.Context(), depth, nil, nil, nil, nil, nil))
		if err != nil || !strings.Contains(strings.Join(lines, ""), want) {
			t.Errorf("objects %q, %v", lines, err)
		}
	}
	if lines, err := read(c.GetTableTypes(t.Context())); err != nil || len(lines) != 2 {
		t.Errorf("types %q, %v", lines, err)
	}
	if s, err := c.GetTableSchema(t.Context(), nil, nil, "t"); err != nil || s.NumFields() != 3 {
		t.Errorf("columns %v, %v", s, err)
	}
	lines, err := read(c.GetInfo(t.Context(), nil))
	if all := strings.Join(lines, ""); err != nil || !strings.Contains(all, "eau2") {
		t.Errorf("about the server: %s, %v", all, err)
	}
}

func TestADBCStatementsAndErrors(t *testing.T) {
	c := openADBC(t)
	update := func(text string) error {
		_, err := statement(t, c, text).ExecuteUpdate(t.Context())
		return err
	}
	if err := errors.Join(update("CREATE TABLE u AS SELECT n FROM t LIMIT 5"), update("DROP TABLE u")); err != nil {
		t.Error(err)
	}
	code := func(err error) adbc.Status {
		var e adbc.Error
		errors.As(err, &e)
		return e.Code
	}
	_, unknown := execute(statement(t, c, "SELECT nothing FROM t"))
	_, overflow := execute(statement(t, c, "SELECT n * 9223372036854775807 FROM t"))
	for _, e := range []struct {
		what string
		err  error
		want adbc.Status
	}{
		{"an unknown column", unknown, adbc.StatusInvalidArgument},
		{"an overflow", overflow, adbc.StatusInvalidArgument},
		{"no table", update("DROP TABLE nowhere"), adbc.StatusNotFound},
		{"a file that nobody writes", update("COPY t TO 't.csv'"), adbc.StatusInvalidArgument},
	} {
		if code(e.err) != e.want {
			t.Errorf("%s: %v", e.what, e.err)
		}
	}
	ctx, cancel := context.WithCancel(t.Context())
	r, _, err := statement(t, c, "SELECT s FROM t").ExecuteQuery(ctx)
	if err != nil {
		t.Fatal(err)
	}
	cancel()
	if lines, err := read(r, nil); err == nil || len(lines) == rows {
		t.Errorf("a cancelled query gives %d rows, %v", len(lines), err)
	}
}

// Python turns autocommit off if it can, and programs for earlier releases never commit.
func TestADBCKeepsAutocommitUnlessItAsksForTransactions(t *testing.T) {
	err := openADBC(t).(adbc.PostInitOptions).SetOption(adbc.OptionKeyAutoCommit, adbc.OptionValueDisabled)
	if e := (adbc.Error{}); !errors.As(err, &e) || e.Code != adbc.StatusNotImplemented {
		t.Errorf("turning autocommit off gives %v", err)
	}
}

func TestADBCWithoutAutocommit(t *testing.T) {
	c, ctx := openADBC(t, "eau2-announce-transactions"), t.Context()
	if err := c.(adbc.PostInitOptions).SetOption(adbc.OptionKeyAutoCommit, adbc.OptionValueDisabled); err != nil {
		t.Fatal(err)
	}
	for _, end := range []func(context.Context) error{c.Rollback, c.Commit} {
		if n, err := statement(t, c, "DELETE FROM t WHERE n < 3").ExecuteUpdate(ctx); n != 3 || err != nil {
			t.Fatalf("%d rows are deleted, %v", n, err)
		}
		lines, err := execute(statement(t, c, "UPDATE t SET n = -n WHERE n = 3 RETURNING n"))
		if err := errors.Join(err, end(ctx)); err != nil || len(lines) != 1 || !strings.Contains(lines[0], "-3") {
			t.Fatalf("RETURNING gives %v, %v", lines, err)
		}
	}
	if lines, err := execute(statement(t, c, "SELECT n FROM t WHERE n < 4")); err != nil || len(lines) != 1 {
		t.Errorf("after the commit: %v, %v", lines, err)
	}
}

func TestADBCWrites(t *testing.T) {
	c := openADBC(t)
	schema := arrow.NewSchema([]arrow.Field{{Name: "n", Type: arrow.PrimitiveTypes.Int32}, {Name: "tags", Type: arrow.ListOf(arrow.BinaryTypes.String), Nullable: true}}, nil)
	rec, _, err := array.RecordFromJSON(memory.DefaultAllocator, schema, strings.NewReader(`[{"n":1,"tags":["a"]},{"n":2}]`))
	if err != nil {
		t.Fatal(err)
	}
	reader := func() array.RecordReader {
		r, _ := array.NewRecordReader(schema, []arrow.RecordBatch{rec, rec})
		return r
	}
	for _, mode := range []string{adbc.OptionValueIngestModeCreate, adbc.OptionValueIngestModeReplace, adbc.OptionValueIngestModeAppend, adbc.OptionValueIngestModeCreateAppend} {
		s := statement(t, c, "")
		if err := errors.Join(s.SetOption(adbc.OptionKeyIngestTargetTable, "u"), s.SetOption(adbc.OptionKeyIngestMode, mode), s.BindStream(t.Context(), reader())); err != nil {
			t.Fatal(err)
		}
		if n, err := s.ExecuteUpdate(t.Context()); n != 4 || err != nil {
			t.Fatalf("%s: %d rows, %v", mode, n, err)
		}
	}
	s := statement(t, c, "INSERT INTO u VALUES (?, ?)")
	if err := errors.Join(s.Prepare(t.Context()), s.BindStream(t.Context(), reader())); err != nil {
		t.Fatal(err)
	}
	if n, err := s.ExecuteUpdate(t.Context()); n != 4 || err != nil {
		t.Fatalf("%d rows, %v", n, err)
	}
	if lines, err := execute(statement(t, c, "SELECT sum(n) AS n, count(tags[1]) AS tags FROM u")); err != nil || lines[0] != `{"n":24,"tags":8}` {
		t.Errorf("%q, %v", lines, err)
	}
}
