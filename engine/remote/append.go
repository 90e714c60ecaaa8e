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
	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/engine/internal/exec/spool"
	"github.com/eau2db/eau2/engine/internal/server"
	"github.com/eau2db/eau2/engine/internal/statement"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/system/tempfile"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// appendRequest is about the table of an engine.Appender. Its rows follow as a stream of package
// spool.
type appendRequest struct {
	Query    query       `json:"query"` // has the settings, and the name of the table as its text
	Absolute []byte      `json:"absolute,omitempty"`
	Columns  []newColumn `json:"columns,omitempty"`
	Cast     []int       `json:"local_times,omitempty"`
	Yields   bool        `json:"yields,omitempty"`
}

// appendTarget is a statement.AppendTarget.
type appendTarget struct {
	Absolute  []byte      `json:"absolute"`
	Columns   []newColumn `json:"columns"`
	Kinds     []byte      `json:"kinds,omitempty"`
	Generated int         `json:"generated"`
	Locks     bool        `json:"locks,omitempty"`
	Zone      string      `json:"zone,omitempty"`
	Casts     bool        `json:"casts,omitempty"`
}

// nodeDestination is the statement.Destination of a client.
type nodeDestination struct{ c *Client }

func destinationOf(client any) statement.Destination {
	if c, _ := client.(*Client); c != nil && c.conn != nil {
		return nodeDestination{c}
	}
	return nil
}

func (nodeDestination) TempSpace() *tempfile.Space { return &tempfile.Space{Limit: math.MaxInt64} }

func (d nodeDestination) AppendTarget(ctx context.Context, table string) (t statement.AppendTarget, err error) {
	q, err := d.c.newQuery(ctx, table)
	if err != nil {
		return t, err
	}
	var reply appendTarget
	_, err = d.c.forward(ctx, nil, func(ctx context.Context, _ string) (*statement.Result, error) {
		return nil, d.c.call(ctx, nameTarget, &reply, cluster.Encode(appendRequest{Query: q})...)
	})
	if errors.Is(err, wire.ErrNoHandler) {
		return t, fmt.Errorf("the node is too old for an Appender, but takes Client.Append: %w", wire.ErrNoHandler)
	} else if err != nil {
		return t, err
	}
	t.Kinds, t.Generated, t.Locks = sqltype.OfBytes(reply.Kinds), reply.Generated, reply.Locks
	t.Absolute, t.Zone, t.Casts = string(reply.Absolute), reply.Zone, reply.Casts
	t.Columns, err = columnsOf(reply.Columns)
	return t, err
}

func (d nodeDestination) Append(
	ctx context.Context, into statement.AppendColumns, next statement.NextRows,
) (*statement.Result, error) {
	q, err := d.c.newQuery(ctx, into.Table)
	if err != nil {
		return nil, err
	}
	request := appendRequest{q, []byte(into.Absolute), newColumns(into.Columns), into.Cast, into.Yields}
	text := statement.CopyFromText(into.Table, into.Columns)
	return d.c.forward(ctx, new(statement.Ingest), func(ctx context.Context, suffix string) (*statement.Result, error) {
		put, err := d.c.conn.Put(ctx, nameAppend+suffix, cluster.Encode(request), func([]byte) {})
		if err != nil {
			return nil, d.c.refine(ctx, err, text)
		}
		defer put.Abort()
		if err := sendBatches(ctx, put, next); err != nil {
			return nil, d.c.refine(ctx, err, text)
		}
		return d.c.finishUpload(ctx, put, text)
	})
}

func sendBatches(ctx context.Context, put *wire.Put, next statement.NextRows) error {
	send := func(block []byte) error {
		for part := range slices.Chunk(block, sendBytes) {
			if err := put.Block(part, nil); err != nil {
				return err
			}
		}
		return nil
	}
	for {
		b, err := next(ctx)
		if err == io.EOF {
			return nil
		} else if err != nil {
			return err
		}
		if err := spool.WriteStream(b, send); err != nil {
			return err
		}
	}
}

// readAppendRequest returns a request, and gives a session its settings.
func readAppendRequest(session *statement.Session, request []byte) (into statement.AppendColumns, err error) {
	var r appendRequest
	if err := cluster.Decode(request, &r); err != nil {
		return into, err
	}
	if err := r.Query.configure(session); err != nil {
		return into, err
	}
	into.Table, into.Absolute = string(r.Query.Text), string(r.Absolute)
	into.Cast, into.Yields = r.Cast, r.Yields
	into.Columns, err = columnsOf(r.Columns)
	return into, err
}

// appendTarget describes the table of a client's appender.
func (s *service) appendTarget(ctx context.Context, request []byte) (_ []byte, err error) {
	c := s.conn(ctx)
	ctx, end, err := c.Admit(ctx, len(request))
	if err != nil {
		return nil, c.LogFailure("", err)
	}
	defer func() { end(err) }()
	into, err := readAppendRequest(&c.Session, request)
	if err != nil {
		return nil, err
	}
	t, err := c.AppendTarget(ctx, into.Table)
	if err != nil {
		c.Log(server.KindUpload, into.Table)(0, err)
		return nil, err
	}
	reply := appendTarget{
		Absolute: []byte(t.Absolute), Columns: newColumns(t.Columns), Kinds: t.Kinds.Bytes(),
		Generated: t.Generated, Locks: t.Locks, Zone: t.Zone, Casts: t.Casts,
	}
	return cluster.Encode(reply), nil
}

// appendRows adds the rows of a client's appender to a table.
func (s *service) appendRows(
	ctx context.Context, request []byte, in *wire.Receiver, _ func([]byte) error,
) (_ []byte, err error) {
	c := s.conn(ctx)
	ctx, end, err := c.Admit(ctx, len(request))
	if err != nil {
		return nil, c.LogFailure("", err)
	}
	defer func() { end(err) }()
	into, err := readAppendRequest(&c.Session, request)
	if err != nil {
		return nil, err
	}
	rows := &receivedRows{service: s, in: in, types: sqltype.FieldTypes(into.Columns), memory: c.Memory}
	defer func() { c.Memory.Shrink(rows.held) }()
	st, text, err := c.ParseAppend(into, rows.next)
	if err != nil {
		return nil, err
	}
	r, err := c.Run(ctx, st, text, nil)
	if err != nil {
		return nil, err
	}
	return cluster.Encode(outcomeOf(r)), r.Close()
}

// receivedRows reads the rows that a client's appender or DataFrame sends.
type receivedRows struct {
	service *service
	in      *wire.Receiver
	stream  *spool.StreamReader // nil before the first rows
	types   []column.Type
	memory  *exec.Memory
	held    int64 // the bytes reserved for the current block
}

func (r *receivedRows) next(ctx context.Context) (*vector.Batch, error) {
	if r.stream == nil {
		r.stream = &spool.StreamReader{From: r.service.file(ctx, r.in), Types: r.types, Reserve: r.reserve}
	}
	b, err := r.stream.Next()
	if err != nil {
		return nil, cmp.Or(ctx.Err(), err)
	}
	return b, checkFinite(b, r.types)
}

func (r *receivedRows) reserve(bytes int64) error {
	r.memory.Shrink(r.held)
	r.held = 0
	if err := r.memory.Grow(bytes, "the rows of a client"); err != nil {
		return err
	}
	r.held = bytes
	return nil
}
