package remote_test

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/flight"
	"github.com/apache/arrow-go/v18/arrow/flight/flightsql"
	gen "github.com/apache/arrow-go/v18/arrow/flight/gen/flight"
	"github.com/apache/arrow-go/v18/arrow/ipc"
	"github.com/apache/arrow-go/v18/arrow/memory"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/anypb"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	. "github.com/eau2db/eau2/engine/remote"
)

// flightClient serves e and returns a client that knows only Flight SQL.
func flightClient(t *testing.T, e *Engine, o ServeOptions) *flightsql.Client {
	t.Helper()
	c, _ := flightClientAt(t, e, o)
	return c
}

// flightClientAt does what flightClient does, and also returns the address of e.
func flightClientAt(t *testing.T, e *Engine, o ServeOptions) (*flightsql.Client, string) {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(context.Background())
	served := make(chan error, 1)
	go func() { served <- Serve(ctx, e, l, o) }()
	c, err := flightsql.NewClient(l.Addr().String(), nil, nil, grpc.WithTransportCredentials(insecure.NewCredentials()))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		c.Close()
		cancel()
		if err := <-served; err != nil {
			t.Error(err)
		}
	})
	return c, l.Addr().String()
}

// fetch returns a result as text, with a line for each row.
func fetch(t *testing.T, c *flightsql.Client, info *flight.FlightInfo) (*arrow.Schema, []string) {
	t.Helper()
	r, err := c.DoGet(t.Context(), info.Endpoint[0].Ticket)
	if err != nil {
		t.Fatal(err)
	}
	defer r.Release()
	var lines []string
	for r.Next() {
		rec := r.RecordBatch()
		for i := range int(rec.NumRows()) {
			var cells []string
			for _, col := range rec.Columns() {
				cells = append(cells, col.ValueStr(i))
			}
			lines = append(lines, strings.Join(cells, "|"))
		}
	}
	if err := r.Err(); err != nil {
		t.Fatal(err)
	}
	return r.Schema(), lines
}

func TestFlightSQLRunsStatements(t *testing.T) {
	e := Sample(t, 30000, Options{})
	path := WriteFile(t, "f.sor", "<1>\n<2>\n")
	c := flightClient(t, e, ServeOptions{Files: []string{filepath.Dir(path)}})
	info, err := c.Execute(t.Context(), "SELECT COUNT(*) AS n, 'x' AS s, 0.5 AS f, true AS b, NULL AS z FROM t")
	if err != nil {
		t.Fatal(err)
	}
	told, err := flight.DeserializeSchema(info.Schema, memory.DefaultAllocator)
	if err != nil {
		t.Fatal(err)
	}
	schema, lines := fetch(t, c, info)
	if !told.Equal(schema) || len(lines) != 1 || !strings.HasPrefix(lines[0], "30000|x|0.5|true|") {
		t.Errorf("columns %v and %v, rows %q", told, schema, lines)
	}
	info, err = c.Execute(t.Context(), "SELECT row FROM t")
	if err != nil {
		t.Fatal(err)
	}
	if _, lines := fetch(t, c, info); len(lines) != 30000 || lines[29999] != "29999" {
		t.Errorf("%d rows", len(lines))
	}
	if _, err := c.ExecuteUpdate(t.Context(), "CREATE TABLE u AS SELECT row FROM t LIMIT 5"); err != nil {
		t.Error(err)
	}
	info, err = c.Execute(t.Context(), "SHOW TABLES")
	if err != nil {
		t.Fatal(err)
	}
	if _, lines := fetch(t, c, info); len(lines) != 2 {
		t.Errorf("tables %q", lines)
	}
	if _, err := c.ExecuteUpdate(t.Context(), "LOAD '"+path+"' INTO f WITH (from_node=true)"); err != nil {
		t.Error(err)
	}
	if info, err = c.Execute(t.Context(), "SELECT SUM(c0) FROM f"); err != nil {
		t.Fatal(err)
	}
	if _, lines := fetch(t, c, info); len(lines) != 1 || !strings.Contains(lines[0], "3") {
		t.Errorf("the file's rows give %q", lines)
	}
}

// Clients take messages of up to 4 MiB by default, and some end the rows where the stream ends.
func TestFlightSQLCutsLongResults(t *testing.T) {
	c := flightClient(t, Sample(t, 500, Options{}), ServeOptions{})
	text := "SELECT row"
	for i := range 10 {
		text += fmt.Sprintf(", REPEAT('x', 3000 + row) AS s%d", i)
	}
	info, err := c.Execute(t.Context(), text+" FROM t")
	if err != nil {
		t.Fatal(err)
	}
	if _, lines := fetch(t, c, info); len(lines) != 500 || !strings.HasPrefix(lines[499], "499|xxx") {
		t.Errorf("%d rows", len(lines))
	}
}

func TestFlightSQLTellsErrors(t *testing.T) {
	c := flightClient(t, Sample(t, 10, Options{}), ServeOptions{})
	_, err := c.Execute(t.Context(), "SELECT nothing FROM t")
	if status.Code(err) != codes.InvalidArgument || !strings.Contains(err.Error(), "unknown column nothing") || !strings.Contains(err.Error(), "^") {
		t.Errorf("error %v", err)
	}
	dir := filepath.Join(t.TempDir(), "backup")
	if _, err := c.ExecuteUpdate(t.Context(), "BACKUP TO '"+dir+"'"); err == nil || !strings.Contains(err.Error(), "remote.Connect") {
		t.Errorf("BACKUP: %v", err)
	}
	if _, err := os.Stat(dir); err == nil {
		t.Error("the node has written a directory for a client")
	}
	if _, err := c.ExecuteUpdate(t.Context(), "LOAD '/etc/passwd' INTO u"); err == nil {
		t.Error("a file of the node was read")
	}
	if _, err := c.Execute(t.Context(), "SELECT * FROM '/etc/passwd'"); err == nil || strings.Contains(err.Error(), "root") {
		t.Errorf("a file of the node: %v", err)
	}
}

func TestFlightSQLNeedsTheToken(t *testing.T) {
	const token = "correct-horse-battery"
	c := flightClient(t, Sample(t, 10, Options{}), ServeOptions{Token: token})
	if _, err := c.Execute(t.Context(), "SELECT 1"); status.Code(err) != codes.Unauthenticated {
		t.Errorf("without: %v", err)
	}
	ctx := metadata.AppendToOutgoingContext(t.Context(), "authorization", "Bearer "+token)
	if _, err := c.Execute(ctx, "SELECT 1"); err != nil {
		t.Errorf("with it: %v", err)
	}
}

func TestFlightSQLPreparesStatements(t *testing.T) {
	e := Sample(t, 100, Options{})
	c := flightClient(t, e, ServeOptions{})
	p, err := c.Prepare(t.Context(), "SELECT row, ? AS x FROM t WHERE row = ?")
	if err != nil {
		t.Fatal(err)
	}
	if s := p.ParameterSchema(); s != nil {
		t.Errorf("parameters are of types %v: some clients would take no others", s)
	}
	schema := arrow.NewSchema([]arrow.Field{{Name: "1", Type: arrow.BinaryTypes.String}, {Name: "2", Type: arrow.PrimitiveTypes.Int32}}, nil)
	for i := range 3 {
		b := array.NewRecordBuilder(memory.DefaultAllocator, schema)
		b.Field(0).(*array.StringBuilder).Append("text")
		b.Field(1).(*array.Int32Builder).Append(int32(i))
		p.SetParameters(b.NewRecordBatch())
		info, err := p.Execute(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		if _, lines := fetch(t, c, info); !slices.Equal(lines, []string{fmt.Sprintf("%d|text", i)}) {
			t.Errorf("rows %q", lines)
		}
	}
	if err := p.Close(t.Context()); err != nil {
		t.Error(err)
	}
	if p, err = c.Prepare(t.Context(), "SELECT row AS r, s FROM t"); err != nil {
		t.Fatal(err)
	}
	if s := p.DatasetSchema(); s == nil || s.NumFields() != 2 || s.Field(0).Name != "r" {
		t.Errorf("columns %v", s)
	}
	if _, err := c.Prepare(t.Context(), "SELECT nothing FROM t"); err == nil {
		t.Error("an unknown column is no error")
	}
	if err := p.Close(t.Context()); err != nil {
		t.Error(err)
	}
	if p, err = c.Prepare(t.Context(), "DROP TABLE t"); err != nil {
		t.Fatal(err)
	}
	defer p.Close(context.Background())
	if _, err := p.ExecuteUpdate(t.Context()); err != nil || len(TablesOf(t, e)) != 0 {
		t.Errorf("%v, tables %v", err, TablesOf(t, e))
	}
}

// Clients such as the JDBC driver read rows only if a prepared statement has columns.
func TestFlightSQLTellsTheColumnsOfEveryStatementWithRows(t *testing.T) {
	c := flightClient(t, Sample(t, 10, Options{}), ServeOptions{})
	for _, text := range []string{
		"SELECT 1", "SHOW TABLES", "SHOW FUNCTIONS", "SHOW NODES", "SHOW REPLICAS", "SHOW CHUNKS FROM t", "SHOW QUERIES", "SHOW CREATE TABLE t",
		"DESCRIBE t", "DESCRIBE SELECT row FROM t", "EXPLAIN SELECT row FROM t", "EXPLAIN ANALYZE SELECT row FROM t", "SUMMARIZE t",
		"PIVOT t ON s USING COUNT(*)", "SELECT row FROM t WHERE row = ?",
	} {
		p, err := c.Prepare(t.Context(), text)
		if err != nil {
			t.Errorf("%s: %v", text, err)
			continue
		}
		told := p.DatasetSchema()
		if update, known := p.IsUpdate(); update || !known {
			t.Errorf("%s is taken for an update", text)
		}
		if strings.Contains(text, "?") {
			continue
		}
		info, err := p.Execute(t.Context())
		if err != nil {
			t.Errorf("%s: %v", text, err)
			continue
		}
		if schema, _ := fetch(t, c, info); told == nil || !told.Equal(schema) {
			t.Errorf("%s: told columns %v, but they are %v", text, told, schema)
		}
	}
	p, err := c.Prepare(t.Context(), "CREATE VIEW v AS SELECT row FROM t")
	if err != nil {
		t.Fatal(err)
	}
	if update, known := p.IsUpdate(); !update || !known || p.DatasetSchema() != nil {
		t.Error("CREATE VIEW is taken for a query")
	}
	if _, err := p.ExecuteUpdate(t.Context()); err != nil {
		t.Fatal(err)
	}
	info, err := c.GetTables(t.Context(), &flightsql.GetTablesOpts{TableTypes: []string{"VIEW"}})
	if err != nil {
		t.Fatal(err)
	}
	if _, lines := fetch(t, c, info); len(lines) != 1 || !strings.HasSuffix(lines[0], "|v|VIEW") {
		t.Errorf("views %q", lines)
	}
}

// Clients in C++ and Java accept 8 KiB of trailers, where each of these characters has 9 bytes.
func TestFlightSQLCutsLongErrors(t *testing.T) {
	c := flightClient(t, Sample(t, 10, Options{}), ServeOptions{})
	_, err := c.Execute(t.Context(), "SELECT `"+strings.Repeat("…", 5000)+"` FROM t")
	if s := status.Convert(err).Message(); !strings.Contains(s, "unknown column") || len(s) > 2000 {
		t.Errorf("%d bytes: %.100s", len(s), s)
	}
}

func TestFlightSQLListsWhatThereIs(t *testing.T) {
	e := Sample(t, 10, Options{})
	c := flightClient(t, e, ServeOptions{})
	pattern, other := "%", "u%"
	for _, o := range []struct {
		opts *flightsql.GetTablesOpts
		want int
	}{
		{&flightsql.GetTablesOpts{}, 1},
		{&flightsql.GetTablesOpts{TableNameFilterPattern: &pattern, IncludeSchema: true}, 1},
		{&flightsql.GetTablesOpts{TableNameFilterPattern: &other}, 0},
		{&flightsql.GetTablesOpts{TableTypes: []string{"VIEW"}}, 0},
		{&flightsql.GetTablesOpts{TableTypes: []string{"TABLE", "VIEW"}}, 1},
	} {
		info, err := c.GetTables(t.Context(), o.opts)
		if err != nil {
			t.Fatal(err)
		}
		if _, lines := fetch(t, c, info); len(lines) != o.want {
			t.Errorf("%v: %q", o.opts, lines)
		}
	}
	for name, get := range map[string]func() (*flight.FlightInfo, error){
		"catalogs":    func() (*flight.FlightInfo, error) { return c.GetCatalogs(t.Context()) },
		"schemas":     func() (*flight.FlightInfo, error) { return c.GetDBSchemas(t.Context(), &flightsql.GetDBSchemasOpts{}) },
		"table types": func() (*flight.FlightInfo, error) { return c.GetTableTypes(t.Context()) },
		"keys": func() (*flight.FlightInfo, error) {
			return c.GetPrimaryKeys(t.Context(), flightsql.TableRef{Table: "t"})
		},
		"exported": func() (*flight.FlightInfo, error) {
			return c.GetExportedKeys(t.Context(), flightsql.TableRef{Table: "t"})
		},
		"imported": func() (*flight.FlightInfo, error) {
			return c.GetImportedKeys(t.Context(), flightsql.TableRef{Table: "t"})
		},
		"references": func() (*flight.FlightInfo, error) {
			return c.GetCrossReference(t.Context(), flightsql.TableRef{Table: "t"}, flightsql.TableRef{Table: "t"})
		},
		"about us": func() (*flight.FlightInfo, error) { return c.GetSqlInfo(t.Context(), nil) },
	} {
		info, err := get()
		if err != nil {
			t.Errorf("%s: %v", name, err)
			continue
		}
		_, lines := fetch(t, c, info)
		if name == "table types" && !slices.Equal(lines, []string{"TABLE", "VIEW"}) || name == "about us" && len(lines) < 5 {
			t.Errorf("%s: %q", name, lines)
		}
	}
}

func TestFlightSQLStatementsEndWithTheirClient(t *testing.T) {
	stats := &ServeStats{}
	c := flightClient(t, Large(t, 20000, Options{}), ServeOptions{Stats: stats})
	ctx, cancel := context.WithCancel(t.Context())
	info, err := c.Execute(ctx, LongAnswer)
	if err != nil {
		t.Fatal(err)
	}
	r, err := c.DoGet(ctx, info.Endpoint[0].Ticket)
	if err != nil {
		t.Fatal(err)
	}
	defer r.Release()
	if !r.Next() {
		t.Fatal(r.Err())
	}
	cancel()
	for r.Next() {
	}
	if err := r.Err(); status.Code(err) != codes.Canceled && !errors.Is(err, context.Canceled) {
		t.Errorf("error %v", err)
	}
	WaitFor(t, func() bool { return stats.Running.Load() == 0 })
}

// A last row that the client does not read must count until it has been sent.
func TestRowsThatNobodyReadsAreCounted(t *testing.T) {
	const long = 10_000_000
	statement := fmt.Sprintf("SELECT REPEAT('x', %d) AS s", long)
	for name, ask := range map[string]func(context.Context, *flightsql.Client, *Client) error{
		"Flight SQL": func(ctx context.Context, c *flightsql.Client, _ *Client) error {
			info, err := c.Execute(ctx, statement)
			if err == nil {
				_, err = c.DoGet(ctx, info.Endpoint[0].Ticket)
			}
			return err
		},
		"Connect": func(ctx context.Context, _ *flightsql.Client, own *Client) error {
			_, err := own.Query(ctx, statement)
			return err
		},
	} {
		e, stats := Sample(t, 1, Options{}), &ServeStats{}
		c, addr := flightClientAt(t, e, ServeOptions{Stats: stats})
		own, err := Connect(t.Context(), addr, ConnectOptions{})
		if err != nil {
			t.Fatal(err)
		}
		defer own.Close()
		before, _ := e.MemoryUsed()
		ctx, cancel := context.WithCancel(t.Context())
		if err := ask(ctx, c, own); err != nil {
			t.Fatal(err)
		}
		for stats.Rows.Load() == 0 {
			time.Sleep(time.Millisecond)
		}
		time.Sleep(20 * time.Millisecond) // long enough to forget it
		if used, _ := e.MemoryUsed(); used < before+long {
			t.Errorf("%s: %d bytes are counted for a row of %d", name, used-before, long)
		}
		cancel()
		for used := before + 1; used > before; used, _ = e.MemoryUsed() {
			time.Sleep(time.Millisecond)
		}
	}
}

// A client can keep the node waiting for the end of a statement's parameters, with the beginning in
// memory.
func TestParametersThatDoNotEndAreCounted(t *testing.T) {
	e := Sample(t, 1, Options{})
	c := flightClient(t, e, ServeOptions{})
	p, err := c.Prepare(t.Context(), "SELECT ?")
	if err != nil {
		t.Fatal(err)
	}
	command, err := anypb.New(&gen.CommandPreparedStatementQuery{PreparedStatementHandle: p.Handle()})
	if err != nil {
		t.Fatal(err)
	}
	descriptor, err := proto.Marshal(command)
	if err != nil {
		t.Fatal(err)
	}
	before, _ := e.MemoryUsed()
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	stream, err := c.Client.DoPut(ctx)
	if err != nil {
		t.Fatal(err)
	}
	w := flight.NewRecordWriter(stream, ipc.WithSchema(arrow.NewSchema([]arrow.Field{{Name: "1", Type: arrow.PrimitiveTypes.Int64}}, nil)))
	w.SetFlightDescriptor(&flight.FlightDescriptor{Type: flight.DescriptorCMD, Cmd: descriptor})
	b := array.NewRecordBuilder(memory.DefaultAllocator, arrow.NewSchema([]arrow.Field{{Name: "1", Type: arrow.PrimitiveTypes.Int64}}, nil))
	b.Field(0).(*array.Int64Builder).Append(1)
	if err := w.Write(b.NewRecordBatch()); err != nil {
		t.Fatal(err)
	}
	used := before
	for deadline := time.Now().Add(10 * time.Second); used < before+ParamBytes && time.Now().Before(deadline); used, _ = e.MemoryUsed() {
		time.Sleep(time.Millisecond)
	}
	if used < before+ParamBytes {
		t.Errorf("%d bytes are counted", used-before)
	}
	cancel()
	for ; used > before; used, _ = e.MemoryUsed() {
		time.Sleep(time.Millisecond)
	}
}

// An answer repeats the request, which may be long.
func TestAnswersThatNobodyReadsAreLimited(t *testing.T) {
	_, addr := flightClientAt(t, Sample(t, 1, Options{}), ServeOptions{})
	// The window must not grow.
	c, err := grpc.NewClient(addr, grpc.WithTransportCredentials(insecure.NewCredentials()), grpc.WithInitialWindowSize(1<<16))
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	pattern := strings.Repeat("x", 1_000_000)
	command, err := anypb.New(&gen.CommandGetTables{TableNameFilterPattern: &pattern})
	if err != nil {
		t.Fatal(err)
	}
	question, err := proto.Marshal(command)
	if err != nil {
		t.Fatal(err)
	}
	for range 64 { // answers of 2 MB
		s, err := c.NewStream(t.Context(), &grpc.StreamDesc{ClientStreams: true, ServerStreams: true}, "/arrow.flight.protocol.FlightService/GetFlightInfo")
		if err != nil {
			t.Fatal(err)
		}
		if err := s.SendMsg(&flight.FlightDescriptor{Type: flight.DescriptorCMD, Cmd: question}); err != nil {
			t.Fatal(err)
		}
		s.CloseSend()
		if header, err := s.Header(); header != nil && err == nil {
			continue // the answer has begun
		}
		if err := s.RecvMsg(new(flight.FlightInfo)); status.Code(err) != codes.ResourceExhausted {
			t.Error(err)
		}
		return
	}
	t.Error("the node keeps them all")
}
