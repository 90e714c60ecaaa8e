package syntax

import (
	"math"
	"strconv"
	"strings"

	"github.com/eau2db/eau2/internal/sqlstate"
)

// Cursor is a statement about the cursors and prepared statements of a connection. Only
// PostgreSQL's protocol runs it, except for DEALLOCATE.
type Cursor struct {
	Op, Name     string
	Query        string // the query of DECLARE: the end of the statement's text
	Hold, Binary bool
	Count        int64 // rows of FETCH and MOVE
}

// The operations of a Cursor, which are their command tags.
const (
	Declare, Fetch, Move      = "DECLARE CURSOR", "FETCH", "MOVE"
	Close, CloseAll           = "CLOSE CURSOR", "CLOSE CURSOR ALL"
	Deallocate, DeallocateAll = "DEALLOCATE", "DEALLOCATE ALL"
	DiscardAll                = "DISCARD ALL"
)

// Properties implements Statement.
func (s *Cursor) Properties() Properties { return Properties{Kind: s.Op, Access: NoWrites} }

var cursorOps = map[string]string{"declare": Declare, "fetch": Fetch, "move": Move, "close": Close, "discard": DiscardAll}

const cursorUsage = "DECLARE c [BINARY] CURSOR [WITH HOLD] FOR SELECT …, FETCH [n | ALL] FROM c, MOVE, CLOSE c, DEALLOCATE name or DISCARD ALL"

// cursor reads a Cursor after its first word.
func (p *parser) cursor(op string) (_ Statement, err error) {
	st := &Cursor{Op: op, Count: 1}
	switch op {
	case DiscardAll:
		if p.accept("plans", "sequences", "temp", "temporary") {
			return p.finish(&NoOp{What: "DISCARD", Why: "only DISCARD ALL has an effect"}, cursorUsage)
		} else if !p.accept("all") {
			return nil, p.expected("ALL", cursorUsage)
		}
		return p.finish(st, cursorUsage)
	case Close, Deallocate:
		p.accept("prepare")
		if p.accept("all") {
			return p.finish(&Cursor{Op: op + " ALL"}, cursorUsage)
		}
	case Fetch, Move:
		p.accept("next", "forward")
		if p.accept("all") {
			st.Count = math.MaxInt64
		} else if n, err := strconv.ParseInt(p.raw(p.i), 10, 64); err == nil && n > 0 {
			st.Count, p.i = n, p.i+1
		}
		p.accept("from", "in")
		if p.i+1 < p.end {
			e := p.Errorf(p.i, "give the number of the next rows, and then the name of the cursor", "a cursor can only go forward, row by row")
			e.Code = sqlstate.ObjectNotInPrerequisiteState
			return nil, e
		}
	}
	if p.i >= p.end || !p.isName(p.i) || p.value(p.i) == "" {
		return nil, p.expected("a name", cursorUsage)
	}
	st.Name = strings.Clone(p.value(p.i))
	if p.kind(p.i) == wordToken {
		st.Name = strings.ToLower(st.Name)
	}
	p.i++
	if op != Declare {
		return p.finish(st, cursorUsage)
	}
	for p.accept("binary", "asensitive", "insensitive", "no", "scroll") {
		st.Binary = st.Binary || p.is(p.i-1, "binary")
	}
	if st.Hold = p.acceptPhrase("cursor with hold for"); !st.Hold && !p.acceptPhrase("cursor for") && !p.acceptPhrase("cursor without hold for") {
		return nil, p.expected("CURSOR FOR", cursorUsage)
	}
	if p.i >= p.end || p.isChange(p.i) || !p.startsQuery(p.i) && p.kind(p.i) != openToken && !p.is(p.i, "table") {
		return nil, p.expected("SELECT", cursorUsage)
	}
	st.Query = p.Source[p.Pos(p.i):]
	return st, nil
}
