package pgwire

import (
	"cmp"
	"context"
	"math"

	"github.com/jackc/pgx/v5/pgproto3"

	"github.com/eau2db/eau2/engine/internal/pg/pgtype"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/engine/internal/statement"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/sqlstate"
)

// portal is a statement with its values, and the rows that the client has not fetched yet. Between
// two fetches it holds its memory, but is not admitted.
type portal struct {
	*prepared
	args    []syntax.Arg
	formats []int16
	simple  bool  // a simple query, whose rows need a RowDescription
	held    int64 // bytes
	ahead   parsed

	hold       bool // the portal outlasts its transaction, if that commits
	committed  bool // the transaction has committed
	savepoints int  // how many of those of the transaction are older than its rows

	ran     bool
	stop    context.CancelCauseFunc // ends the statement; may be nil
	release func()                  // frees the parsed statement; may be nil
	result  *statement.Result       // nil if the statement has not run, or is of this package
	rows    *vector.Batch           // the last from result; may be nil
	next    int                     // an index into rows
	backlog *backlog                // nil unless it is a FETCH whose first Execute had a limit
}

func (p *portal) size() int {
	n := len(p.script) + entryBytes*(1+len(p.args))
	for _, a := range p.args {
		n += len(a.Value.Str)
	}
	return n
}

func (p *portal) close() {
	if p.result != nil {
		p.result.Close()
	}
	if p.stop != nil {
		p.stop(nil)
	}
	if p.release != nil {
		p.release()
	}
	p.rows, p.release = nil, nil
}

func (c *conn) addPortal(name string, p *portal) error {
	if name == "" {
		c.closePortal("")
	} else if c.portals[name] != nil {
		return errorf(sqlstate.DuplicateCursor, "cursor %q exists already", name)
	} else if len(c.portals) >= maxPortals {
		return errorf(sqlstate.ProgramLimitExceeded, "a connection can have 1,000 cursors and portals: close some")
	}
	p.held = int64(len(name) + p.size())
	if err := c.Memory.Grow(p.held, "a portal"); err != nil {
		return err
	}
	p.savepoints = c.Tx.Savepoints()
	c.portals[name] = p
	return nil
}

func (c *conn) portal(name string) (*portal, error) {
	if p := c.portals[name]; p != nil {
		return p, nil
	}
	return nil, errorf(sqlstate.InvalidCursorName, "cursor %q does not exist", name)
}

func (c *conn) closePortal(name string) {
	if p := c.portals[name]; p != nil {
		p.close()
		c.Memory.Shrink(p.held)
		delete(c.portals, name)
	}
}

func (c *conn) closePortals() {
	for name := range c.portals {
		c.closePortal(name)
	}
}

// execute runs a portal, or goes on with it, until it has sent limit rows if that is more than 0.
// last reports whether no other statement follows before the Sync.
func (c *conn) execute(p *portal, limit int64, last func() bool) error {
	if err := c.settleBefore(p.script); err != nil {
		return err
	} else if p.appends && !p.ran && (c.inserts != nil || !last()) {
		return c.queue(p)
	} else if err := c.settle(false); err != nil {
		return err
	}
	c.at = p.place
	if p.Text == "" {
		c.send(&pgproto3.EmptyQueryResponse{})
		return nil
	} else if limit <= 0 {
		limit = math.MaxInt64
	}
	if !p.ran && p.cursor != "" && limit < math.MaxInt64 {
		p.backlog = new(backlog)
	}
	return c.admit(len(p.Text), func(ctx context.Context) error { return c.advance(ctx, p, limit, last) })
}

// advance is execute for a statement that has been admitted.
func (c *conn) advance(ctx context.Context, p *portal, limit int64, last func() bool) (err error) {
	switch {
	case !p.ran:
		err = c.start(ctx, p, last)
	case p.backlog == nil && (p.result == nil || len(p.result.Columns) == 0):
		err = errorf(sqlstate.ObjectNotInPrerequisiteState, "the portal has run already")
	default:
		err = c.resumable()
	}
	switch {
	case err != nil:
		return err
	case p.backlog != nil:
		return c.sendBacklog(p.backlog, limit)
	case p.result == nil:
		return nil
	}
	if n, err := c.fetch(ctx, p, p, limit); err != nil {
		return err
	} else if n == limit {
		c.send(&pgproto3.PortalSuspended{})
		return nil
	}
	c.complete(p.result.Tag())
	return nil
}

func (c *conn) complete(tag string) { c.send(&pgproto3.CommandComplete{CommandTag: []byte(tag)}) }

// start runs the statement of p up to its rows. If p gets no result, the answer has been sent.
func (c *conn) start(ctx context.Context, p *portal, last func() bool) (err error) {
	p.ran, p.savepoints = true, c.Tx.Savepoints()
	if is, err := c.copy(ctx, p.Text, p, last); is || err != nil {
		return err
	}
	st := p.ahead.st
	if st == nil || p.ahead.dialect != c.Settings().Dialect {
		if st, p.release, err = c.Parse(ctx, p.Text, p.args); err != nil {
			return err
		}
	} else if st, err = c.Resolve(st); err != nil {
		return err
	}
	if done, err := c.join(st, last); done || err != nil {
		return err
	}
	switch st := st.(type) {
	case *syntax.Cursor:
		return c.cursor(ctx, p, st, last)
	case *syntax.Backup, *syntax.BackupInto:
		return c.LogFailure(p.Text, &syntax.Error{Pos: -1, Code: sqlstate.InsufficientPrivilege,
			Msg:  "BACKUP cannot write to the files of the node",
			Hint: `COPY … TO STDOUT sends rows to the client, as \copy in psql does`})
	case *syntax.Change: // a change must not commit rows that cannot be returned
		now := (&prepared{oids: p.oids})
		if !p.simple && st.Properties().ReturnsRows {
			if err := c.prepare(ctx, now, p.Text); err != nil {
				return err
			} else if !sameColumns(p.Schema, now.Schema) {
				return errChanged
			}
		}
	}
	running, stop := context.WithCancelCause(context.WithoutCancel(ctx))
	p.stop = stop
	defer p.within(ctx)()
	open := c.Tx.Open()
	if p.result, err = c.Run(running, st, p.Text, p.args); err != nil {
		return err
	}
	if p.Description == nil {
		p.Description = &statement.Description{Schema: p.result.Schema}
	} else if !sameColumns(p.Schema, p.result.Schema) {
		p.result.Fail(errChanged)
		return errChanged
	}
	if control, ok := st.(*syntax.Transaction); ok {
		c.follow(control, p.result.Tag())
	} else if !open && st.Properties().Access == syntax.Writes {
		c.committed++
	}
	return nil
}

// within makes the end of ctx end the statement of p, until the returned function is called.
func (p *portal) within(ctx context.Context) func() bool {
	return context.AfterFunc(ctx, func() { p.stop(context.Cause(ctx)) })
}

// fetch sends up to limit rows of p, as the portal to wants them. It skips them if to is nil.
func (c *conn) fetch(ctx context.Context, p, to *portal, limit int64) (n int64, err error) {
	r := p.result
	defer p.within(ctx)()
	c.passWarnings(r) // a client may stop reading before the last row
	defer c.passWarnings(r)
	var encoder *pgtype.Encoder
	if to != nil && len(r.Columns) > 0 {
		binary, err := formats(to.formats, len(r.Columns))
		if err == nil && to.simple {
			err = c.sendColumns(p.Description, to.formats)
		}
		if err != nil {
			return 0, err
		}
		encoder = pgtype.NewEncoder(r.Schema.InDomainsOf(p.Schema), binary).InZone(c.Settings().Zone())
		defer func() { c.warn(encoder.Warnings()) }()
	}
	for n < limit && err == nil {
		if p.rows == nil || p.next == p.rows.Len() {
			p.rows, p.next = r.Next(), 0
			if p.rows == nil {
				p.close()
				return n, r.Err()
			}
		}
		from := p.next
		p.next += int(min(int64(p.rows.Len()-from), limit-n))
		if encoder != nil {
			p.next, err = c.sendRows(to, encoder, p.rows, from, p.next)
		}
		n += int64(p.next - from)
	}
	return n, err
}

// sendRows sends rows from up to end, or adds them to the backlog of p. It stops when a buffer is
// full, and returns the next row.
func (c *conn) sendRows(p *portal, encoder *pgtype.Encoder, rows *vector.Batch, from, end int) (int, error) {
	var out []byte
	if p.backlog == nil {
		out = c.out
	}
	before := len(out)
	out, next, err := encoder.AppendRows(out, rows, from, end, bufferBytes)
	c.server.Server.Stats.Rows.Add(int64(next - from))
	c.server.Server.Stats.RowBytes.Add(int64(len(out) - before))
	if p.backlog != nil {
		return next, cmp.Or(err, c.addToBacklog(p, out))
	}
	c.out = out
	if err == nil && len(c.out) >= bufferBytes {
		err = c.flush()
		c.Tx.Touch()
	}
	return next, err
}
