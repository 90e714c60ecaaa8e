package pgwire

import (
	"context"
	"io"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/jackc/pgx/v5/pgproto3"

	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/engine/internal/statement"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/engine/internal/vector/loss"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/system/activity"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// copy runs the statement of p if it is a COPY, and reports whether it is. If p is nil, it only
// checks the text.
func (c *conn) copy(ctx context.Context, text string, p *portal, last func() bool) (is bool, err error) {
	buffer := reservation{budget: c.Memory}
	defer buffer.release()
	st, err := c.Settings().Dialect.ParseCopy(text, buffer.growTo)
	if st == nil || p == nil {
		return st != nil, err
	}
	run := c.copyOut
	if st.Into != nil {
		run = c.copyIn
	}
	n, err := run(ctx, p, st, last, buffer.growTo)
	if err == nil {
		c.complete("COPY " + strconv.FormatInt(n, 10))
	}
	return true, err
}

// reservation is the memory of a COPY.
type reservation struct {
	budget *exec.Memory
	held   int64
}

func (r *reservation) growTo(bytes int64) error {
	if bytes <= r.held {
		return nil
	}
	if err := r.budget.Grow(bytes-r.held, "a COPY"); err != nil {
		return err
	}
	r.held = bytes
	return nil
}

func (r *reservation) release() { r.budget.Shrink(r.held) }

// copyFormats returns the format of a COPY, and that of each column.
func copyFormats(st *syntax.CopyStream, s sqltype.Schema) (all byte, each []uint16) {
	if st.Binary {
		all = 1
	}
	return all, slices.Repeat([]uint16{uint16(all)}, len(s.Columns))
}

// copyIn appends the rows that the client sends. After an error, serve skips the rest of them.
func (c *conn) copyIn(ctx context.Context, p *portal, st *syntax.CopyStream, last func() bool, reserve func(int64) error) (int64, error) {
	ingest := &statement.Ingest{CopyStream: st, Append: true}
	ingest.Open = func(ctx context.Context, s sqltype.Schema) (func() (*vector.Batch, error), error) {
		r, begun, ended := &copyReader{CopyStream: st, reserve: reserve, zone: c.Settings().Zone()}, false, error(nil)
		r.dialect = c.Settings().Dialect
		r.receive = func() (data []byte, _ error) {
			if !begun { // only now, because from here on the client counts on a Sync to be skipped
				all, each := copyFormats(st, s)
				c.send(&pgproto3.CopyInResponse{OverallFormat: all, ColumnFormatCodes: each})
				begun, ended = true, c.flush()
			}
			if ended == nil {
				data, ended = c.copyData(ctx)
			}
			return data, ended
		}
		err := r.open(s, loss.From(ctx))
		if r.conflict != nil {
			statement.Warn(ctx, "STDIN: "+r.conflict.Warning())
		}
		return r.next, err
	}
	if _, err := c.join(ingest, last); err != nil {
		return 0, err
	}
	r, err := c.Run(ctx, ingest, p.Text, nil)
	if err != nil {
		return 0, err
	}
	c.warn(r.Warnings)
	if !c.Tx.Open() {
		c.committed++
	}
	return r.Affected, r.Close()
}

// copyData returns the body of the next CopyData, or io.EOF for CopyDone.
func (c *conn) copyData(ctx context.Context) ([]byte, error) {
	defer activity.Of(ctx).AwaitClient()()
	for {
		c.await(ctx)
		if ctx.Err() != nil {
			return nil, ctx.Err()
		}
		switch kind, body, err := c.read(); {
		case err != nil:
			return nil, errorf("", "%w", err) // the io.EOF of a connection is no CopyDone
		case kind == 'X':
			c.end(io.EOF)
		case kind == 'd':
			c.server.Server.Stats.LoadBytes.Add(int64(len(body)))
			return body, nil
		case kind == 'c':
			return nil, io.EOF
		case kind == 'f':
			return nil, errorf(sqlstate.QueryCanceled,
				"COPY from stdin failed: %.1000s", strings.TrimSuffix(string(body), "\x00"))
		case kind != 'H' && kind != 'S':
			c.end(errorf(sqlstate.ProtocolViolation, "a message of the type %q has come during a COPY", kind))
		}
	}
}

// await waits until the client sends something, or ctx ends.
func (s *stream) await(ctx context.Context) {
	s.pause()
	if s.in.Buffered() == 0 {
		woken := make(chan error)
		stop := context.AfterFunc(ctx, func() { woken <- s.net.SetReadDeadline(time.Now()) })
		s.in.Peek(1)
		if !stop() { // read meets an error of the connection again
			<-woken
			s.net.SetReadDeadline(time.Time{})
		}
	}
}

// copyOut sends the rows of a query, each in its own message.
func (c *conn) copyOut(ctx context.Context, p *portal, st *syntax.CopyStream, last func() bool, _ func(int64) error) (n int64, err error) {
	query := &portal{prepared: &prepared{place: place{p.script, syntax.Part{Text: st.Query, Offset: p.Offset}}},
		simple: true}
	defer query.close()
	if st.Query[0] == ' ' { // the query is a part of the script
		c.at = query.place
	}
	parsed, release, err := c.Parse(ctx, st.Query, nil)
	release()
	if err != nil {
		return 0, err
	} else if _, cursor := parsed.(*syntax.Cursor); cursor || !parsed.Properties().ReturnsRows {
		return 0, errorf(sqlstate.FeatureNotSupported, "COPY needs a query, or a statement with RETURNING")
	} else if err := c.start(ctx, query, last); err != nil {
		return 0, err
	}
	r := query.result
	defer query.within(ctx)()
	w, err := newCopyWriter(st, r.Schema)
	if err != nil {
		return 0, err
	}
	w.InZone(c.Settings().Zone())
	c.passWarnings(r)
	all, each := copyFormats(st, r.Schema)
	c.send(&pgproto3.CopyOutResponse{OverallFormat: all, ColumnFormatCodes: each})
	c.out = w.appendHeader(c.out, r.Columns)
	for b := r.Next(); b != nil; b = r.Next() {
		if err := w.Check(b); err != nil {
			return 0, err
		}
		bytes := 0
		for row := range b.Len() {
			at := len(c.out)
			if c.out, err = w.appendRow(c.out, b, row); err == nil {
				bytes += len(c.out) - at
				err = c.flushIfFull()
			}
			if err != nil {
				return 0, err
			}
		}
		n += int64(b.Len())
		c.server.Server.Stats.Rows.Add(int64(b.Len()))
		c.server.Server.Stats.RowBytes.Add(int64(bytes))
	}
	if r.Err() == nil {
		c.out = w.appendTrailer(c.out)
		c.send(&pgproto3.CopyDone{})
	}
	c.warn(append(r.Warnings, w.Warnings()...))
	return n, r.Err()
}
