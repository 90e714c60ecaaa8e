package remote

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"slices"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/cluster/wire"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/engine/internal/load"
	"github.com/eau2db/eau2/engine/internal/load/conform"
	"github.com/eau2db/eau2/engine/internal/server"
	"github.com/eau2db/eau2/engine/internal/statement"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/sqltext"
	"github.com/eau2db/eau2/internal/system/activity"
	"github.com/eau2db/eau2/internal/system/task"
	"github.com/eau2db/eau2/internal/tables/access"
	"github.com/eau2db/eau2/internal/tables/names"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// newTable is a table that a client makes, or appends rows to. Blocks follow, each with rows as
// column.AppendRows writes them.
type newTable struct {
	Name    []byte      `json:"name"`
	Columns []newColumn `json:"columns"`
	Append  bool        `json:"append,omitzero"`
	History string      `json:"history,omitempty"` // see query
}

type newColumn struct {
	Name []byte      `json:"name"`
	Type column.Type `json:"type"`
}

// Create starts a new table on the node, as Engine.Create does on an Engine. If the name is taken,
// Commit returns engine.ErrTableExists at the latest.
func (c *Client) Create(ctx context.Context, name string, columns []engine.Column) (*engine.TableWriter, error) {
	return c.write(ctx, newTable{Name: []byte(name), History: c.session.Settings().History}, columns, nil, "")
}

// Append starts appending rows to a table on the node, as Engine.Append does on an Engine.
func (c *Client) Append(ctx context.Context, name string) (*engine.TableWriter, error) {
	written := name
	if c.session.Settings().SearchPath != "" {
		written = names.Absolute(name)
	}
	rows, err := c.Query(ctx, "SELECT * FROM "+sqltext.QuoteName(written)+" LIMIT 0")
	if errors.Is(err, access.ErrDenied) { // INSERT is enough
		if to, err := (nodeDestination{c}).AppendTarget(ctx, written); err == nil {
			return c.write(ctx, newTable{Name: []byte(name), Append: true}, to.Seen().Columns, to.Kinds, to.Zone)
		}
	}
	if err != nil {
		return nil, err
	}
	if err := rows.Close(); err != nil {
		return nil, err
	}
	// Only the stored kinds tell which columns take digits. An older node does not send them, and
	// any other error comes again with the rows.
	kinds := statement.Inside.Result(rows).Kinds
	stored, err := nodeDestination{c}.AppendTarget(ctx, written)
	if err == nil && slices.Equal(stored.Seen().Columns, rows.Columns()) {
		kinds = stored.Kinds
	}
	return c.write(ctx, newTable{Name: []byte(name), Append: true}, rows.Columns(), kinds, stored.Zone)
}

// write starts sending rows. zone is that of the session as the node has named it, or "".
func (c *Client) write(
	ctx context.Context, t newTable, columns []engine.Column, kinds sqltype.Kinds, zone string,
) (*engine.TableWriter, error) {
	w, err := statement.Inside.Writer(ctx, string(t.Name), columns, func(columns []column.Field) (load.Sink, error) {
		if c.conn == nil {
			return nil, errNoClient
		}
		columns = slices.Clone(columns)
		for i := range columns {
			if kinds.At(i).StoresDigits() {
				columns[i].Type = column.String
			}
		}
		settings := c.session.Settings()
		s := &tableSender{client: c, kinds: kinds, zone: settings.ZoneOfTexts(), dialect: settings.DialectOfTexts()}
		if s.zone.Name != "" && zone != "" { // the role may have a default
			s.zone.Name = zone
		}
		t.Columns = newColumns(columns)
		for _, f := range columns {
			s.builders = append(s.builders, column.NewBuilder(f.Type, nil))
		}
		var err error
		s.put, err = c.conn.Put(withIdentity(c.session.Detach(ctx)), nameCreate, cluster.Encode(t), func([]byte) {})
		return s, err
	})
	if err != nil {
		return nil, statement.Inside.Error(c.refine(ctx, err, ""))
	}
	return w.(*engine.TableWriter), nil
}

// tableSender sends the rows of a new table to a node. It is a load.Sink.
type tableSender struct {
	client   *Client
	kinds    sqltype.Kinds
	zone     conform.Zone
	dialect  string
	warnings []string
	rounded  string // a decimal that was sent as a FLOAT, which does not hold it
	put      *wire.Put
	builders []*column.Builder // hold the buffered rows
}

// A block is sent when sendRows rows are buffered, or a column has sendText bytes of strings.
const (
	sendRows = 16 << 10
	sendText = 1 << 20
)

// Kinds implements load.Sink.
func (s *tableSender) Kinds() sqltype.Kinds { return s.kinds }

// Zone implements load.Sink.
func (s *tableSender) Zone() conform.Zone { return s.zone }

// Dialect implements load.Sink.
func (s *tableSender) Dialect() string { return s.dialect }

// Row implements load.Sink.
func (s *tableSender) Row(ctx context.Context, row []column.Value) error {
	for i, b := range s.builders {
		b.Append(row[i])
		if row[i].Type == column.Float && row[i].Str != "" {
			s.rounded = row[i].Str
		}
	}
	return s.added(ctx)
}

// Rows implements load.Sink.
func (s *tableSender) Rows(ctx context.Context, n int, texts [][]string, put func(col int, b *column.Builder, lo, hi int)) error {
	for lo := 0; lo < n; {
		hi := lo + min(n-lo, max(1, sendRows-s.builders[0].Len()))
		for _, text := range texts {
			hi = lo + vector.FirstText(text[lo:hi], sendText)
		}
		for i, b := range s.builders {
			put(i, b, lo, hi)
		}
		if err := s.added(ctx); err != nil {
			return err
		}
		lo = hi
	}
	return nil
}

// added sends the buffered rows if there are enough.
func (s *tableSender) added(ctx context.Context) error {
	for _, b := range s.builders {
		if b.Len() >= sendRows || b.TextLen() >= sendText {
			return s.send(ctx)
		}
	}
	return nil
}

func (s *tableSender) send(ctx context.Context) error {
	arrays := make([]*column.Array, len(s.builders))
	for i, b := range s.builders {
		arrays[i] = b.Finish()
	}
	block, err := column.AppendRows(nil, arrays)
	if err != nil {
		return err
	}
	if s.put.Block(block, nil) != nil { // Finish knows why
		return s.finish(ctx)
	}
	return nil
}

func (s *tableSender) finish(ctx context.Context) error {
	answer, err := s.put.Finish()
	if err != nil {
		return s.client.refine(ctx, err, "")
	}
	if len(answer) == 0 {
		return nil
	}
	return cluster.Decode(answer, &s.warnings)
}

// Warnings implements load.Sink.
func (s *tableSender) Warnings() []string {
	if s.rounded == "" {
		return s.warnings
	}
	return append(slices.Clip(s.warnings), "decimals were rounded to the nearest double, such as "+s.rounded)
}

// Commit implements load.Sink.
func (s *tableSender) Commit(ctx context.Context) error {
	if s.builders[0].Len() > 0 {
		if err := s.send(ctx); err != nil {
			return err
		}
	}
	return s.finish(ctx)
}

// Abort implements load.Sink.
func (s *tableSender) Abort(error) error {
	s.put.Abort()
	return nil
}

// newColumns returns columns as they go over a connection.
func newColumns(fields []column.Field) []newColumn {
	columns := make([]newColumn, len(fields))
	for i, f := range fields {
		columns[i] = newColumn{[]byte(f.Name), f.Type}
	}
	return columns
}

// columnsOf returns columns that came over a connection.
func columnsOf(columns []newColumn) ([]column.Field, error) {
	fields := make([]column.Field, len(columns))
	for i, c := range columns {
		if c.Type > column.String {
			return nil, cluster.ErrGarbled
		}
		fields[i] = column.Field{Name: string(c.Name), Type: c.Type}
	}
	return fields, nil
}

// create makes a table of the rows that a client sends, or appends them to one.
func (s *service) create(ctx context.Context, request []byte, in *wire.Receiver, _ func([]byte) error) (_ []byte, err error) {
	c := s.conn(ctx)
	ctx, end, err := c.Admit(ctx, len(request))
	if err != nil {
		return nil, c.LogFailure("", err)
	}
	defer func() { end(err) }()
	var t newTable
	if err := cluster.Decode(request, &t); err != nil {
		return nil, err
	}
	logged, rows := c.Log(server.KindUpload, names.Show(string(t.Name))), int64(0)
	defer func() { logged(rows, err) }()
	if c.Principal.ReadOnly {
		return nil, fmt.Errorf("%w: to create a table takes a token that may write", wire.ErrDenied)
	}
	release, err := c.Reserve(loadBytes, "a table of a client")
	if err != nil {
		return nil, err
	}
	defer release()
	fields, err := columnsOf(t.Columns)
	if err != nil || len(fields) == 0 {
		return nil, cluster.ErrGarbled
	}
	table, session := statement.WriterTable{Name: string(t.Name)}, c.Session
	if !t.Append {
		table.New = fields
	}
	session.Defaults.History = cmp.Or(t.History, session.Defaults.History)
	r, err := session.Write(ctx, table, func(ctx context.Context, w *load.Writer) error {
		if !slices.Equal(w.Seen(), fields) && !slices.Equal(w.Fields(), fields) { // the table was replaced
			return fmt.Errorf("append to table %s: it has other columns now", t.Name)
		}
		defer func() { rows = w.Len() }()
		return s.writeBlocks(ctx, w, in, sqltype.FieldTypes(fields))
	})
	if err != nil || len(r.Warnings) == 0 {
		return nil, err
	}
	return cluster.Encode(r.Warnings), nil
}

// writeBlocks adds all rows that a client sends to a table.
func (s *service) writeBlocks(ctx context.Context, w *load.Writer, in *wire.Receiver, types []column.Type) error {
	for {
		m, err := s.nextMessage(ctx, in)
		if errors.Is(err, io.EOF) {
			return nil
		} else if err != nil {
			return err
		}
		s.Stats.LoadBytes.Add(int64(len(m.Block)))
		if err := cmp.Or(writeBlock(ctx, w, m.Block, types), ctx.Err()); err != nil {
			return err
		}
	}
}

// nextMessage is in.Next, but fails when ctx ends, so that a KILL need not close a connection that
// has other work. in must not be used after an error.
func (s *service) nextMessage(ctx context.Context, in *wire.Receiver) (*wire.Message, error) {
	defer activity.Of(ctx).AwaitClient()()
	var m *wire.Message
	received := make(chan error, 1)
	task.Go(&s.feeding, func() (err error) { // the task ends when the client has been answered, at the latest
		m, err = in.Next()
		return err
	}, func(err error) { received <- err })
	select {
	case err := <-received:
		return m, err
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

// writeBlock adds the rows of a block to a table.
func writeBlock(ctx context.Context, w *load.Writer, block []byte, types []column.Type) error {
	arrays, err := column.ReadRows(block, types, func(int) (*column.Dict, error) { return nil, cluster.ErrGarbled })
	if err != nil {
		return fmt.Errorf("%w: %w", cluster.ErrGarbled, err)
	}
	rows := exec.WindowRun(0, arrays, 0, arrays[0].N)
	return rows.Read(func(b *vector.Batch) error {
		if err := checkFinite(b, types); err != nil {
			return err
		}
		return w.Batch(ctx, b)
	})
}

// checkFinite returns an error if a client has sent a FLOAT that no table can hold.
func checkFinite(b *vector.Batch, types []column.Type) error {
	for i, t := range types {
		if t != column.Float {
			continue
		}
		for row, f := range b.Col(i).Float {
			if (math.IsNaN(f) || math.IsInf(f, 0)) && !b.Col(i).IsNull(row) {
				return fmt.Errorf("%w: %v is not a value", cluster.ErrGarbled, f)
			}
		}
	}
	return nil
}
