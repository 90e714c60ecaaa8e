package pgwire

import (
	"context"
	"strconv"

	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/sqlstate"
)

// cursor runs a statement about the portals and prepared statements of the connection.
func (c *conn) cursor(ctx context.Context, p *portal, st *syntax.Cursor, last func() bool) error {
	err, tag := c.resumable(), st.Op
	if err != nil {
		return err
	}
	switch st.Op {
	case syntax.Declare:
		err = c.declare(ctx, p, st, last)
	case syntax.Fetch, syntax.Move:
		from := c.portals[st.Name]
		if from == nil || from.result == nil {
			return errorf(sqlstate.InvalidCursorName, "cursor %q does not exist", st.Name)
		} else if p.simple {
			p.formats = from.formats
		}
		if st.Op == syntax.Move {
			p = nil
		}
		var n int64
		n, err = c.fetch(ctx, from, p, st.Count)
		if p != nil && p.backlog != nil {
			return err
		}
		tag += " " + strconv.FormatInt(n, 10)
	case syntax.Close:
		_, err = c.portal(st.Name)
		c.closePortal(st.Name)
	case syntax.CloseAll:
		c.closePortals()
	case syntax.Deallocate:
		if c.statements[st.Name] == nil {
			err = c.Deallocate(st.Name)
		}
		c.deallocate(st.Name)
	case syntax.DeallocateAll:
		err = c.Deallocate("")
		c.deallocateAll()
	case syntax.DiscardAll:
		if c.Tx.Open() {
			return errorf(sqlstate.ActiveTransaction, "DISCARD ALL is not possible within a transaction")
		}
		c.closePortals()
		c.deallocateAll()
		c.Reset()
	}
	if err == nil {
		c.complete(tag)
	}
	return err
}

// declare opens a cursor, with the values of p.
func (c *conn) declare(ctx context.Context, p *portal, st *syntax.Cursor, last func() bool) error {
	if !st.Hold && !c.Tx.Open() && last() {
		return errorf(sqlstate.NoActiveTransaction, "DECLARE needs a transaction, or WITH HOLD")
	}
	cursor := &portal{prepared: &prepared{place: p.tail(st.Query)}, args: p.args, hold: st.Hold}
	if st.Binary {
		cursor.formats = []int16{1}
	}
	if err := c.addPortal(st.Name, cursor); err != nil {
		return err
	}
	err := c.start(ctx, cursor, last)
	if err != nil {
		c.closePortal(st.Name)
	} else if cursor.result != nil {
		c.passWarnings(cursor.result)
	}
	return err
}
