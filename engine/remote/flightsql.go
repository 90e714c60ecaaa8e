package remote

import (
	"context"
	"crypto/rand"
	"errors"
	"io/fs"
	"runtime/debug"
	"slices"
	"sync"

	"google.golang.org/grpc/metadata"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/flight"
	"github.com/apache/arrow-go/v18/arrow/flight/flightsql"
	"github.com/apache/arrow-go/v18/arrow/memory"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/cluster/wire"
	"github.com/eau2db/eau2/engine/internal/distribute"
	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/engine/internal/format"
	"github.com/eau2db/eau2/engine/internal/sql"
	"github.com/eau2db/eau2/engine/internal/statement"
	"github.com/eau2db/eau2/internal/task"
)

// flightSQL answers clients of Arrow Flight SQL. A ticket contains the whole statement, so the
// server stores only prepared statements.
type flightSQL struct {
	flightsql.BaseServer
	*service

	infos map[uint32]bool // numbers of the facts that the server can tell about itself

	mu       sync.Mutex
	prepared map[string]*prepared
	order    []string // handles, oldest first
	bytes    int      // of the texts and parameters
}

// prepared is a prepared statement and the values of its parameters.
type prepared struct {
	text   string
	names  []string // of the parameters, "" for ?
	params []sql.Arg
}

// If a node has more prepared statements, it forgets the oldest.
const (
	maxPrepared   = 10000
	preparedBytes = 16 << 20
)

func newFlightSQL(s *service) flight.FlightServer {
	f := &flightSQL{service: s, infos: map[uint32]bool{}, prepared: map[string]*prepared{}}
	for id, v := range map[flightsql.SqlInfo]any{
		flightsql.SqlInfoFlightSqlServerName:         "eau2",
		flightsql.SqlInfoFlightSqlServerVersion:      version(),
		flightsql.SqlInfoFlightSqlServerArrowVersion: arrow.PkgVersion,
		flightsql.SqlInfoFlightSqlServerReadOnly:     false,
		flightsql.SqlInfoFlightSqlServerSql:          true,
		flightsql.SqlInfoFlightSqlServerSubstrait:    false,
		flightsql.SqlInfoFlightSqlServerTransaction:  int32(flightsql.SqlTransactionNone),
		flightsql.SqlInfoFlightSqlServerCancel:       false,
		flightsql.SqlInfoDDLCatalog:                  false,
		flightsql.SqlInfoDDLSchema:                   false,
		flightsql.SqlInfoDDLTable:                    true,
		flightsql.SqlInfoIdentifierQuoteChar:         "`",
	} {
		if err := f.RegisterSqlInfo(id, v); err != nil {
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

// flightStatus returns an error with the gRPC code that tells clients of Flight SQL what kind of
// error it is.
func flightStatus(err error) error {
	code := codes.InvalidArgument // an error of the statement
	var memory *exec.ErrMemory
	switch {
	case errors.Is(err, context.Canceled), errors.Is(err, statement.ErrKilled):
		code = codes.Canceled
	case errors.Is(err, context.DeadlineExceeded):
		code = codes.DeadlineExceeded
	case errors.Is(err, ErrTooMany), errors.Is(err, wire.ErrTooLarge), errors.As(err, &memory):
		code = codes.ResourceExhausted
	case errors.Is(err, wire.ErrDenied):
		code = codes.PermissionDenied
	case errors.Is(err, distribute.ErrClosed), errors.Is(err, cluster.ErrClosed), errors.Is(err, cluster.ErrUnavailable),
		errors.Is(err, ErrStarting), errors.Is(err, ErrEnding):
		code = codes.Unavailable
	case errors.Is(err, cluster.ErrCorrupt):
		code = codes.DataLoss
	case errors.Is(err, cluster.ErrNoTable), errors.Is(err, fs.ErrNotExist):
		code = codes.NotFound
	case errors.Is(err, cluster.ErrTableExists):
		code = codes.AlreadyExists
	}
	message := err.Error()
	var e *sql.Error
	if errors.As(err, &e) {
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
func (f *flightSQL) schemaOf(ctx context.Context, text string, params []sql.Arg) (*arrow.Schema, error) {
	ctx, end, err := f.begin(ctx, nil)
	if err != nil {
		return nil, err
	}
	r, err := f.core.Fields(ctx, text, params)
	end(err)
	if err != nil || r.Columns == nil {
		return nil, err
	}
	return timesFor(ctx, r).Schema(format.ArrowSchema(r.Columns)), nil
}

// timesFor returns how a client wants the times of a result: as SET times has said on its
// connection, or else as the header times says.
func timesFor(ctx context.Context, r *statement.Result) *format.TypedTimes {
	on, set := wire.Settings(ctx).Load("times")
	times := r.TypedTimes(on == true || !set && slices.Contains(metadata.ValueFromIncomingContext(ctx, "times"), "true"))
	return &times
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
// or when ctx ends.
func (f *flightSQL) run(ctx context.Context, text string, params []sql.Arg) (*arrow.Schema, <-chan flight.StreamChunk, error) {
	ctx, end, err := f.begin(ctx, nil)
	if err != nil {
		return nil, nil, err
	}
	st, release, err := f.core.Parse(ctx, f.core.Dialect(), text, params)
	defer release()
	if _, ok := st.(*sql.Copy); ok {
		err = errors.New("this client cannot write a file: COPY works in eau2's own shell and with remote.Connect")
	}
	var rows *statement.Result
	if err == nil {
		rows, err = f.execute(ctx, st, text, params, &statement.ClientFiles{Node: f.folders})
	}
	if err != nil {
		end(err)
		return nil, nil, err
	}
	if set, ok := st.(*sql.SetTimes); ok {
		wire.Settings(ctx).Store("times", set.On)
	}
	times := timesFor(ctx, rows)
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
	task.Go(&f.feeding, func() (err error) { // it ends with ctx; the server of Flight SQL reads ch to its end
		free, err = f.sendRecords(ctx, rows, func(r arrow.RecordBatch) error { return give(flight.StreamChunk{Data: times.Record(r)}) })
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
	return times.Schema(format.ArrowSchema(rows.Columns)), ch, nil
}

// update runs a statement without rows.
func (f *flightSQL) update(ctx context.Context, text string, params []sql.Arg) (int64, error) {
	_, ch, err := f.run(ctx, text, params)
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
	return -1, err // the number of changed rows is not known
}

// GetFlightInfoStatement tells the client how to fetch the rows of a statement.
func (f *flightSQL) GetFlightInfoStatement(ctx context.Context, q flightsql.StatementQuery, d *flight.FlightDescriptor) (*flight.FlightInfo, error) {
	schema, err := f.schemaOf(ctx, q.GetQuery(), nil)
	if err != nil {
		return nil, err
	}
	ticket, err := flightsql.CreateStatementQueryTicket([]byte(q.GetQuery()))
	if err != nil {
		return nil, err
	}
	return info(d, ticket, schema), nil
}

// GetSchemaStatement returns the columns of a statement.
func (f *flightSQL) GetSchemaStatement(ctx context.Context, q flightsql.StatementQuery, _ *flight.FlightDescriptor) (*flight.SchemaResult, error) {
	return schemaResult(f.schemaOf(ctx, q.GetQuery(), nil))
}

// DoGetStatement runs a statement and returns its rows.
func (f *flightSQL) DoGetStatement(ctx context.Context, t flightsql.StatementQueryTicket) (*arrow.Schema, <-chan flight.StreamChunk, error) {
	return f.run(ctx, string(t.GetStatementHandle()), nil)
}

// DoPutCommandStatementUpdate runs a statement without rows.
func (f *flightSQL) DoPutCommandStatementUpdate(ctx context.Context, u flightsql.StatementUpdate) (int64, error) {
	return f.update(ctx, u.GetQuery(), nil)
}

// CreatePreparedStatement stores a statement. It returns the columns only if the statement has no
// parameters.
func (f *flightSQL) CreatePreparedStatement(ctx context.Context, r flightsql.ActionCreatePreparedStatementRequest) (out flightsql.ActionCreatePreparedStatementResult, err error) {
	p := &prepared{text: r.GetQuery()}
	if p.names, err = sql.Params(p.text); err != nil {
		return out, err
	}
	st, err := f.core.Dialect().Parse(p.text)
	if err != nil {
		return out, err
	}
	if len(p.names) == 0 {
		if out.DatasetSchema, err = f.schemaOf(ctx, p.text, nil); err != nil {
			return out, err
		}
	}
	update := !st.Properties().ReturnsRows // clients that do not know the columns choose by it how to run the statement
	out.IsUpdate = &update
	// Do not tell the types of the parameters: some clients would insist on them, and any type will
	// do.
	out.Handle = []byte(rand.Text())
	f.mu.Lock()
	defer f.mu.Unlock()
	f.keep(string(out.Handle), p)
	return out, nil
}

// size returns about how many bytes a prepared statement takes.
func (p *prepared) size() int {
	n := 256 + len(p.text) + 64*len(p.names)
	for _, a := range p.params {
		n += 64 + len(a.Value.Str)
	}
	return n
}

// keep stores p under a handle, in place of any earlier statement. If there are too many
// statements, it forgets the oldest. The caller must hold f.mu.
func (f *flightSQL) keep(handle string, p *prepared) {
	if old := f.prepared[handle]; old != nil {
		f.bytes -= old.size()
	} else {
		f.order = append(f.order, handle)
	}
	f.prepared[handle] = p
	f.bytes += p.size()
	for len(f.order) > 1 && (len(f.order) > maxPrepared || f.bytes > preparedBytes) {
		f.forget(f.order[0])
	}
}

// forget removes the prepared statement with a handle, if there is one. The caller must hold f.mu.
func (f *flightSQL) forget(handle string) {
	if i := slices.Index(f.order, handle); i >= 0 {
		f.order = slices.Delete(f.order, i, i+1)
		f.bytes -= f.prepared[handle].size()
		delete(f.prepared, handle)
	}
}

// statement returns the prepared statement with a handle.
func (f *flightSQL) statement(handle []byte) (prepared, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	p := f.prepared[string(handle)]
	if p == nil {
		return prepared{}, errors.New("this prepared statement does not exist, or no longer exists")
	}
	return *p, nil
}

// ClosePreparedStatement forgets a prepared statement.
func (f *flightSQL) ClosePreparedStatement(_ context.Context, r flightsql.ActionClosePreparedStatementRequest) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.forget(string(r.GetPreparedStatementHandle()))
	return nil
}

// DoPutPreparedStatementQuery stores the values of the parameters, which come as one row.
func (f *flightSQL) DoPutPreparedStatementQuery(ctx context.Context, q flightsql.PreparedStatementQuery, r flight.MessageReader, _ flight.MetadataWriter) ([]byte, error) {
	handle := q.GetPreparedStatementHandle()
	p, err := f.statement(handle)
	if err != nil {
		return nil, err
	}
	if p.params, err = f.readParams(ctx, p.names, r); err != nil {
		return nil, err
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.prepared[string(handle)] != nil { // it was not closed meanwhile
		f.keep(string(handle), &p)
	}
	return handle, nil
}

// GetFlightInfoPreparedStatement tells the client how to fetch the rows of a prepared statement.
func (f *flightSQL) GetFlightInfoPreparedStatement(ctx context.Context, q flightsql.PreparedStatementQuery, d *flight.FlightDescriptor) (*flight.FlightInfo, error) {
	p, err := f.statement(q.GetPreparedStatementHandle())
	if err != nil {
		return nil, err
	}
	schema, err := f.schemaOf(ctx, p.text, p.params)
	if err != nil {
		return nil, err
	}
	return info(d, d.Cmd, schema), nil
}

// GetSchemaPreparedStatement returns the columns of a prepared statement.
func (f *flightSQL) GetSchemaPreparedStatement(ctx context.Context, q flightsql.PreparedStatementQuery, _ *flight.FlightDescriptor) (*flight.SchemaResult, error) {
	p, err := f.statement(q.GetPreparedStatementHandle())
	if err != nil {
		return nil, err
	}
	return schemaResult(f.schemaOf(ctx, p.text, p.params))
}

// DoGetPreparedStatement runs a prepared statement and returns its rows.
func (f *flightSQL) DoGetPreparedStatement(ctx context.Context, q flightsql.PreparedStatementQuery) (*arrow.Schema, <-chan flight.StreamChunk, error) {
	p, err := f.statement(q.GetPreparedStatementHandle())
	if err != nil {
		return nil, nil, err
	}
	return f.run(ctx, p.text, p.params)
}

// DoPutPreparedStatementUpdate runs a prepared statement without rows.
func (f *flightSQL) DoPutPreparedStatementUpdate(ctx context.Context, u flightsql.PreparedStatementUpdate, r flight.MessageReader) (int64, error) {
	p, err := f.statement(u.GetPreparedStatementHandle())
	if err != nil {
		return 0, err
	}
	if len(p.names) > 0 {
		if p.params, err = f.readParams(ctx, p.names, r); err != nil {
			return 0, err
		}
	}
	return f.update(ctx, p.text, p.params)
}

// The methods below return errors, because eau2 does not have these features. The errors name
// alternatives.

// BeginTransaction returns an error.
func (f *flightSQL) BeginTransaction(context.Context, flightsql.ActionBeginTransactionRequest) ([]byte, error) {
	return nil, status.Error(codes.Unimplemented, "eau2 has no transactions: each statement takes effect as a whole")
}

// DoPutCommandStatementIngest returns an error.
func (f *flightSQL) DoPutCommandStatementIngest(context.Context, flightsql.StatementIngest, flight.MessageReader) (int64, error) {
	return 0, status.Error(codes.Unimplemented, "eau2 takes no rows from clients of Flight SQL: make tables with LOAD or CREATE TABLE … AS")
}
