package remote

import (
	"context"
	"errors"
	"runtime/debug"
	"slices"
	"strings"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/flight"
	"github.com/apache/arrow-go/v18/arrow/flight/flightsql"
	"github.com/apache/arrow-go/v18/arrow/memory"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"

	"github.com/eau2db/eau2/cluster/wire"
	"github.com/eau2db/eau2/engine/internal/files/format"
	"github.com/eau2db/eau2/engine/internal/server"
	"github.com/eau2db/eau2/engine/internal/sql"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/engine/internal/statement"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/system/task"
)

// flightSQL answers clients of Arrow Flight SQL. A ticket contains the whole statement, so the
// server stores only prepared statements.
type flightSQL struct {
	flightsql.BaseServer
	*service

	infos map[uint32]bool // ids of the SqlInfo values that the server has
	// autocommit has the SqlInfo of a server without transactions; see announceHeader.
	autocommit flightsql.BaseServer
}

// announceHeader asks the server to announce its transactions. Python's ADBC turns autocommit off
// wherever it can, so programs that never commit would lose their writes otherwise.
const announceHeader = "eau2-announce-transactions"

func newFlightSQL(s *service) flight.FlightServer {
	f := &flightSQL{service: s, infos: map[uint32]bool{}}
	for id, v := range map[flightsql.SqlInfo]any{
		flightsql.SqlInfoFlightSqlServerName:               "eau2",
		flightsql.SqlInfoFlightSqlServerVersion:            version(),
		flightsql.SqlInfoFlightSqlServerArrowVersion:       arrow.PkgVersion,
		flightsql.SqlInfoFlightSqlServerReadOnly:           false,
		flightsql.SqlInfoFlightSqlServerSql:                true,
		flightsql.SqlInfoFlightSqlServerSubstrait:          false,
		flightsql.SqlInfoFlightSqlServerTransaction:        int32(flightsql.SqlTransactionSavepoint),
		flightsql.SqlInfoFlightSqlServerTransactionTimeout: int32(statement.IdleTime.Milliseconds()),
		flightsql.SqlInfoTransactionsSupported:             true,
		flightsql.SqlInfoFlightSqlServerCancel:             false,
		flightsql.SqlInfoFlightSqlServerBulkIngestion:      true,
		flightsql.SqlInfoDDLCatalog:                        false,
		flightsql.SqlInfoDDLSchema:                         false,
		flightsql.SqlInfoDDLTable:                          true,
		flightsql.SqlInfoIdentifierQuoteChar:               "`",

		flightsql.SqlInfoFlightSqlServerIngestTransactionsSupported: true,
	} {
		without := v
		switch id {
		case flightsql.SqlInfoFlightSqlServerTransaction:
			without = int32(flightsql.SqlTransactionNone)
		case flightsql.SqlInfoTransactionsSupported, flightsql.SqlInfoFlightSqlServerIngestTransactionsSupported:
			without = false
		}
		if err := errors.Join(f.RegisterSqlInfo(id, v), f.autocommit.RegisterSqlInfo(id, without)); err != nil {
			panic(err) // Flight SQL does not have this type
		}
		f.infos[uint32(id)] = true
	}
	return flightsql.NewFlightServer(f)
}

// version returns the version of eau2 in this program.
func version() string {
	if info, ok := debug.ReadBuildInfo(); ok {
		for _, m := range append(info.Deps, &info.Main) {
			if m.Path == "github.com/eau2db/eau2" && m.Version != "" {
				return m.Version
			}
		}
	}
	return "(devel)"
}

// flightCodes has the gRPC code for each class of errors.
var flightCodes = [...]codes.Code{
	server.Invalid: codes.InvalidArgument, server.Canceled: codes.Canceled, server.Timeout: codes.DeadlineExceeded,
	server.Exhausted: codes.ResourceExhausted, server.Denied: codes.PermissionDenied, server.Unavailable: codes.Unavailable,
	server.Corrupt: codes.DataLoss, server.NotFound: codes.NotFound, server.Exists: codes.AlreadyExists,
	server.Conflict: codes.Aborted, server.Constraint: codes.FailedPrecondition, server.Unknown: codes.Unknown,
	server.NoMajority: codes.FailedPrecondition, // clients take Unavailable for a lost connection, and may retry
}

// flightStatus returns err as a gRPC status, whose code tells Flight SQL clients its class.
func flightStatus(err error) error {
	code := flightCodes[server.ClassOf(err)]
	if errors.Is(err, wire.ErrTooLarge) {
		code = codes.ResourceExhausted
	}
	message := err.Error()
	if e, ok := errors.AsType[*syntax.Error](err); ok {
		message = e.Detail()
	}
	return status.Error(code, wire.CutStatus(message))
}

// info returns what a client needs to fetch a result.
func info(d *flight.FlightDescriptor, ticket []byte, schema *arrow.Schema) *flight.FlightInfo {
	f := &flight.FlightInfo{
		FlightDescriptor: d,
		Endpoint:         []*flight.FlightEndpoint{{Ticket: &flight.Ticket{Ticket: ticket}}},
		TotalRecords:     -1,
		TotalBytes:       -1,
	}
	if schema != nil {
		f.Schema = flight.SerializeSchema(schema, memory.DefaultAllocator)
	}
	return f
}

// schemaOf returns the columns of a statement, or nil if it returns no rows.
func (f *flightSQL) schemaOf(ctx context.Context, text string, params []syntax.Arg) (*arrow.Schema, error) {
	c := f.conn(ctx)
	ctx, end, err := c.AdmitQuery(ctx, 0, func() string { return text })
	if err != nil {
		return nil, c.LogFailure(text, err)
	}
	r, err := c.Fields(ctx, text, params)
	end(c.LogFailure(text, err))
	if err != nil || r.Columns == nil {
		return nil, err
	}
	converter := r.Converter(r.Typing)
	return converter.Schema(format.ArrowSchema(r.Columns)), nil
}

// conn returns the session of a call. It has the engine's current dialect. Unless SET typed or SET
// times has run on the connection, the headers of these names decide that setting.
func (f *flightSQL) conn(ctx context.Context) *server.Conn {
	c := f.service.conn(ctx)
	now := f.Core.Session().Settings()
	c.Defaults.Dialect, c.Defaults.Constraints = now.Dialect, now.Constraints
	on := func(header string) bool {
		return slices.Contains(metadata.ValueFromIncomingContext(ctx, header), "true")
	}
	c.Defaults.Typing = format.TypingOf(on("times"), on("typed"))
	return c
}

// Flight SQL has no place for warnings, so they go into the trailer of the call. Some clients
// refuse more than 8 KiB there.
const (
	warningKey   = "eau2-warning-bin"
	warningBytes = 4 << 10
)

// sendWarnings adds the first warnings to the trailer of the call of ctx.
func sendWarnings(ctx context.Context, warnings []string) {
	left := warningBytes
	for _, w := range warnings {
		if left -= len(w) + 2*len(warningKey); left < 0 {
			return
		}
		_ = grpc.SetTrailer(ctx, metadata.Pairs(warningKey, w)) // fails if the client is gone
	}
}

// schemaResult returns the answer for a client that asks only for the columns.
func schemaResult(schema *arrow.Schema, err error) (*flight.SchemaResult, error) {
	if err != nil {
		return nil, err
	}
	if schema == nil {
		return nil, status.Error(codes.InvalidArgument, "this statement returns no rows")
	}
	return &flight.SchemaResult{Schema: flight.SerializeSchema(schema, memory.DefaultAllocator)}, nil
}

// run runs a statement and sends its rows to a channel. It closes the channel after the last row,
// or when ctx ends. It sets changed if the statement changes rows.
func (f *flightSQL) run(ctx context.Context, text string, params []syntax.Arg, changed *int64) (*arrow.Schema, <-chan flight.StreamChunk, error) {
	c := f.conn(ctx)
	ctx, end, err := c.AdmitQuery(ctx, 0, func() string { return text })
	if err != nil {
		return nil, nil, c.LogFailure(text, err)
	}
	st, release, err := c.Parse(ctx, text, params)
	defer release()
	if _, ok := st.(*syntax.Copy); ok {
		err = sqlstate.New(sqlstate.FeatureNotSupported, "this client cannot write a file: COPY works in eau2's own shell and with remote.Connect")
	}
	var rows *statement.Result
	if err == nil {
		rows, err = c.Run(ctx, st, text, params)
	}
	if err != nil {
		end(err)
		return nil, nil, err
	}
	if slices.Contains([]string{"INSERT", "UPDATE", "DELETE", "MERGE", "TRUNCATE"}, st.Properties().Kind) {
		*changed = rows.Affected
	}
	converter := rows.Converter(rows.Typing)
	converter.Nanos = nil // the client has got the schema before the query ran
	ch := make(chan flight.StreamChunk)
	give := func(c flight.StreamChunk) error {
		select {
		case ch <- c:
			return nil
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	free := func() {}
	task.Go(&f.feeding, func() (err error) { // the task ends with ctx; the server of Flight SQL reads ch to its end
		free, err = f.sendRecords(ctx, rows, &converter, false, func(r arrow.RecordBatch, _ [][]string) error { return give(flight.StreamChunk{Data: r}) })
		return err
	}, func(err error) {
		rows.Close()
		sendWarnings(ctx, rows.Warnings)
		if err != nil {
			give(flight.StreamChunk{Err: err}) // fails if the client is gone
		}
		end(err)
		close(ch)
		<-ctx.Done() // the answer has been sent
		free()
	})
	return converter.Schema(format.ArrowSchema(rows.Columns)), ch, nil
}

// update runs a statement, and returns the number of rows that it has changed, or -1.
func (f *flightSQL) update(ctx context.Context, text string, params []syntax.Arg) (int64, error) {
	changed := int64(-1)
	_, ch, err := f.run(ctx, text, params, &changed)
	if err != nil {
		return 0, err
	}
	for c := range ch {
		if err == nil {
			err = c.Err
		}
		if c.Data != nil {
			c.Data.Release()
		}
	}
	return changed, err
}

// GetFlightInfoStatement tells the client how to fetch the rows of a statement.
func (f *flightSQL) GetFlightInfoStatement(ctx context.Context, q flightsql.StatementQuery, d *flight.FlightDescriptor) (*flight.FlightInfo, error) {
	schema, err := f.schemaOf(withHeader(ctx, resumeHeader, q.GetTransactionId()), q.GetQuery(), nil)
	if err != nil {
		return nil, err
	}
	ticket, err := flightsql.CreateStatementQueryTicket(ticketOf(q))
	if err != nil {
		return nil, err
	}
	return info(d, ticket, schema), nil
}

// GetSchemaStatement returns the columns of a statement.
func (f *flightSQL) GetSchemaStatement(ctx context.Context, q flightsql.StatementQuery, _ *flight.FlightDescriptor) (*flight.SchemaResult, error) {
	return schemaResult(f.schemaOf(withHeader(ctx, resumeHeader, q.GetTransactionId()), q.GetQuery(), nil))
}

// DoGetStatement runs a statement and returns its rows.
func (f *flightSQL) DoGetStatement(ctx context.Context, t flightsql.StatementQueryTicket) (*arrow.Schema, <-chan flight.StreamChunk, error) {
	id, text := readTicket(t.GetStatementHandle())
	return f.run(withHeader(ctx, resumeHeader, id), text, nil, new(int64))
}

// DoPutCommandStatementUpdate runs a statement without rows.
func (f *flightSQL) DoPutCommandStatementUpdate(ctx context.Context, u flightsql.StatementUpdate) (int64, error) {
	return f.update(withHeader(ctx, resumeHeader, u.GetTransactionId()), u.GetQuery(), nil)
}

// CreatePreparedStatement stores a statement. It returns the columns only if the statement has no
// parameters.
func (f *flightSQL) CreatePreparedStatement(ctx context.Context,
	r flightsql.ActionCreatePreparedStatementRequest) (out flightsql.ActionCreatePreparedStatementResult, err error) {
	c, p := f.conn(ctx), statement.Prepared{Text: r.GetQuery(), Transaction: string(r.GetTransactionId())}
	if p.Names, err = syntax.Params(p.Text); err != nil {
		return out, err
	}
	st, err := sql.ParserOf(c.Settings().Dialect).Parse(p.Text)
	if err != nil {
		return out, c.LogFailure(p.Text, err)
	}
	if len(p.Names) == 0 {
		if out.DatasetSchema, err = f.schemaOf(withHeader(ctx, resumeHeader, p.Transaction), p.Text, nil); err != nil {
			return out, err
		}
	}
	update := !st.Properties().ReturnsRows // clients that do not know the columns choose by it how to run the statement
	out.IsUpdate = &update
	// The JDBC driver needs the types of the parameters. Other clients would insist on them, and any
	// type will do.
	if agent := strings.Join(metadata.ValueFromIncomingContext(ctx, "user-agent"), ""); strings.Contains(agent, "grpc-java") && len(p.Names) > 0 {
		out.ParameterSchema = f.paramSchema(withHeader(ctx, resumeHeader, p.Transaction), st, p.Text)
	}
	out.Handle = []byte(c.Prepared.Add(p))
	return out, nil
}

// paramSchema returns the types of the parameters of a statement, or nil if it is wrong with them.
// Values of other types may still make it right.
func (f *flightSQL) paramSchema(ctx context.Context, st syntax.Statement, text string) *arrow.Schema {
	c := f.conn(ctx)
	ctx, end, err := c.Admit(ctx, 0)
	if err != nil {
		return nil
	}
	defer end(nil)
	d, err := c.Describe(ctx, st, text, nil)
	if err != nil {
		return nil
	}
	var r statement.Result
	for _, t := range d.Params {
		r.Add("", t)
	}
	converter := r.Converter(format.TypingOf(true, false))
	return converter.Schema(format.ArrowSchema(r.Columns))
}

// statement returns the prepared statement with a handle.
func (f *flightSQL) statement(ctx context.Context, handle []byte) (statement.Prepared, error) {
	return f.conn(ctx).Prepared.Get(string(handle))
}

// ClosePreparedStatement removes a prepared statement.
func (f *flightSQL) ClosePreparedStatement(ctx context.Context, r flightsql.ActionClosePreparedStatementRequest) error {
	f.conn(ctx).Prepared.Remove(string(r.GetPreparedStatementHandle()))
	return nil
}

// DoPutPreparedStatementQuery stores the values of the parameters, which come as one row.
func (f *flightSQL) DoPutPreparedStatementQuery(ctx context.Context, q flightsql.PreparedStatementQuery,
	r flight.MessageReader, _ flight.MetadataWriter) ([]byte, error) {
	handle := q.GetPreparedStatementHandle()
	p, err := f.statement(ctx, handle)
	if err != nil {
		return nil, err
	}
	err = f.readParams(ctx, &p, r, func(context.Context, *server.Conn, *paramRows) error {
		return errors.New("a statement takes one row of parameters, not several")
	})
	if err != nil {
		return nil, err
	}
	f.conn(ctx).Prepared.Bind(string(handle), p.Args)
	return handle, nil
}

// GetFlightInfoPreparedStatement tells the client how to fetch the rows of a prepared statement.
func (f *flightSQL) GetFlightInfoPreparedStatement(ctx context.Context, q flightsql.PreparedStatementQuery,
	d *flight.FlightDescriptor) (*flight.FlightInfo, error) {
	p, err := f.statement(ctx, q.GetPreparedStatementHandle())
	if err != nil {
		return nil, err
	}
	schema, err := f.schemaOf(withHeader(ctx, resumeHeader, p.Transaction), p.Text, p.Args)
	if err != nil {
		return nil, err
	}
	return info(d, d.Cmd, schema), nil
}

// GetSchemaPreparedStatement returns the columns of a prepared statement.
func (f *flightSQL) GetSchemaPreparedStatement(ctx context.Context, q flightsql.PreparedStatementQuery,
	_ *flight.FlightDescriptor) (*flight.SchemaResult, error) {
	p, err := f.statement(ctx, q.GetPreparedStatementHandle())
	if err != nil {
		return nil, err
	}
	return schemaResult(f.schemaOf(withHeader(ctx, resumeHeader, p.Transaction), p.Text, p.Args))
}

// DoGetPreparedStatement runs a prepared statement and returns its rows.
func (f *flightSQL) DoGetPreparedStatement(ctx context.Context, q flightsql.PreparedStatementQuery) (*arrow.Schema, <-chan flight.StreamChunk, error) {
	p, err := f.statement(ctx, q.GetPreparedStatementHandle())
	if err != nil {
		return nil, nil, err
	}
	return f.run(withHeader(ctx, resumeHeader, p.Transaction), p.Text, p.Args, new(int64))
}
