package remote

import (
	"context"
	"crypto/rand"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/apache/arrow-go/v18/arrow/flight/flightsql"
	"google.golang.org/grpc/metadata"

	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/internal/server"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/engine/internal/statement"
	"github.com/eau2db/eau2/internal/sqltext"
)

// The headers of a call that have the id of the transaction that it begins, or that it is part of.
const (
	beginHeader  = "eau2-begin"
	resumeHeader = "eau2-transaction"
)

// Begin starts a transaction on the node, as Engine.Begin does on an Engine. The node rolls it back
// if the connection is lost, or after 60 seconds without a statement.
func (c *Client) Begin(ctx context.Context) (*engine.Tx, error) {
	tx, err := statement.BeginTx(ctx, c)
	return tx.(*engine.Tx), err
}

// rollbackTime is how long a client tries to end a transaction after a failed call.
const rollbackTime = 2 * time.Second

// forward calls run with a context whose calls are part of the transaction of an engine.Conn or
// engine.Tx, if ctx comes from one. suffix belongs after the names of calls that may write. So a
// node without transactions, which has taken the place of the first, refuses them.
func (c *Client) forward(ctx context.Context, st syntax.Statement,
	run func(ctx context.Context, suffix string) (*statement.Result, error)) (*statement.Result, error) {
	ctx, session := c.session.Detach(ctx)
	ctx = withIdentity(ctx, session)
	return session.Forward(ctx, st, func(id string, begins bool) (*statement.Result, error) {
		switch {
		case id == "":
			return run(ctx, "")
		case begins:
			return run(metadata.AppendToOutgoingContext(ctx, beginHeader, id), "")
		}
		return run(metadata.AppendToOutgoingContext(ctx, resumeHeader, id), inTransaction)
	}, func(id string) {
		ctx, cancel := context.WithTimeout(metadata.AppendToOutgoingContext(context.Background(), resumeHeader, id), rollbackTime)
		defer cancel()
		_, _ = c.stream(ctx, query{Text: []byte(syntax.Rollback)}) // the node rolls back by itself if this fails
	})
}

// joinTransaction gives c the transaction that the headers of a call name. Another token does not
// find it.
func joinTransaction(ctx context.Context, c *server.Conn) {
	withToken := func(id []string) string {
		return strings.Join(slices.Concat(id, metadata.ValueFromIncomingContext(ctx, "authorization")), "\n")
	}
	if id := metadata.ValueFromIncomingContext(ctx, resumeHeader); id != nil {
		c.Resume(withToken(id))
	} else if id := metadata.ValueFromIncomingContext(ctx, beginHeader); id != nil {
		c.NewTransaction(withToken(id))
	}
}

// withHeader returns the context of a call as if it had a header with an id, unless that is empty.
// Flight SQL has the ids of transactions in its messages.
func withHeader[T string | []byte](ctx context.Context, header string, id T) context.Context {
	if len(id) == 0 {
		return ctx
	}
	md, _ := metadata.FromIncomingContext(ctx)
	return metadata.NewIncomingContext(ctx, metadata.Join(md, metadata.Pairs(header, string(id))))
}

// BeginTransaction starts a transaction. It is not admitted as a statement, so its idle time begins
// only after its first one: ADBC begins the next transaction when it ends one.
func (f *flightSQL) BeginTransaction(ctx context.Context, _ flightsql.ActionBeginTransactionRequest) ([]byte, error) {
	id := rand.Text()
	_, err := f.conn(withHeader(ctx, beginHeader, id)).Run(ctx, &syntax.Transaction{Op: syntax.Begin}, syntax.Begin, nil)
	return []byte(id), err
}

// EndTransaction commits or rolls back a transaction.
func (f *flightSQL) EndTransaction(ctx context.Context, r flightsql.ActionEndTransactionRequest) error {
	switch r.GetAction() {
	case flightsql.EndTransactionCommit:
		return f.control(ctx, string(r.GetTransactionId()), syntax.Commit)
	case flightsql.EndTransactionRollback:
		return f.control(ctx, string(r.GetTransactionId()), syntax.Rollback)
	}
	return errNoAction
}

// BeginSavepoint sets a savepoint. Its id is that of the transaction, a space, and a name.
func (f *flightSQL) BeginSavepoint(ctx context.Context, r flightsql.ActionBeginSavepointRequest) ([]byte, error) {
	id, name := string(r.GetTransactionId()), rand.Text()
	return []byte(id + " " + name), f.control(ctx, id, syntax.Savepoint+" "+sqltext.QuoteName(name))
}

// EndSavepoint releases a savepoint, or rolls back to it.
func (f *flightSQL) EndSavepoint(ctx context.Context, r flightsql.ActionEndSavepointRequest) error {
	switch id, name, _ := strings.Cut(string(r.GetSavepointId()), " "); r.GetAction() {
	case flightsql.EndSavepointRelease:
		return f.control(ctx, id, syntax.Release+" "+sqltext.QuoteName(name))
	case flightsql.EndSavepointRollback:
		return f.control(ctx, id, syntax.RollbackTo+" "+sqltext.QuoteName(name))
	}
	return errNoAction
}

var errNoAction = errors.New("the request needs the id of a transaction and an action")

// control runs a statement that acts on a transaction.
func (f *flightSQL) control(ctx context.Context, id, text string) error {
	if id == "" {
		return errNoAction
	}
	_, err := f.update(withHeader(ctx, resumeHeader, id), text, nil)
	return err
}

// ticketOf returns the handle of a statement in a ticket: its text, and before that the id of its
// transaction, if any, between two zero bytes.
func ticketOf(q flightsql.StatementQuery) []byte {
	if id := q.GetTransactionId(); len(id) > 0 {
		return slices.Concat([]byte{0}, id, []byte{0}, []byte(q.GetQuery()))
	}
	return []byte(q.GetQuery())
}

// readTicket undoes ticketOf.
func readTicket(handle []byte) (id, text string) {
	if text = string(handle); strings.HasPrefix(text, "\x00") {
		id, text, _ = strings.Cut(text[1:], "\x00")
	}
	return id, text
}
