package pgwire

import (
	"encoding/binary"
	"strconv"

	"github.com/jackc/pgx/v5/pgproto3"

	"github.com/eau2db/eau2/engine/internal/sql/syntax"
)

// backlog has the rows of a FETCH that the client takes in parts, by the limit of Execute. As in
// PostgreSQL, the first Execute moves the cursor past all of them.
type backlog struct {
	pieces [][]byte // each has whole DataRow messages
}

// addToBacklog adds encoded rows to the backlog of p. They take memory until p is closed.
func (c *conn) addToBacklog(p *portal, rows []byte) error {
	if len(rows) == 0 {
		return nil
	}
	bytes := int64(cap(rows))
	if err := c.Memory.Grow(bytes, "the rows of a FETCH"); err != nil {
		return err
	}
	p.held += bytes
	p.backlog.pieces = append(p.backlog.pieces, rows)
	return nil
}

// sendBacklog answers an Execute with up to limit rows of b.
func (c *conn) sendBacklog(b *backlog, limit int64) error {
	var sent int64
	for ; sent < limit && len(b.pieces) > 0; sent++ {
		c.out = append(c.out, b.next()...)
		if err := c.flushIfFull(); err != nil {
			return err
		}
	}
	if sent == limit {
		c.send(&pgproto3.PortalSuspended{})
	} else {
		c.complete(syntax.Fetch + " " + strconv.FormatInt(sent, 10))
	}
	return nil
}

// next removes the first message, and returns it.
func (b *backlog) next() []byte {
	piece := b.pieces[0]
	end := 1 + binary.BigEndian.Uint32(piece[1:]) // the length follows the type, and counts itself
	b.pieces[0] = piece[end:]
	if len(b.pieces[0]) == 0 {
		b.pieces = b.pieces[1:]
	}
	return piece[:end]
}
