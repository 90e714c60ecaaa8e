package statement

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/eau2db/eau2/engine/internal/pg/pgcatalog"
	"github.com/eau2db/eau2/internal/files/objstore"
)

// Connection is that of a client of PostgreSQL's protocol, as pg_stat_activity shows it.
type Connection struct {
	Session           *Session // the session has logged in
	Cancel, Terminate func()   // end its running statement, or all of it

	begun time.Time
}

// AddConnection lists a connection until remove is called.
func (c *Core) AddConnection(conn *Connection) (remove func()) {
	conn.begun = time.Now()
	c.connections.Store(conn, nil)
	return func() { c.connections.Delete(conn) }
}

// activity returns the connections of this node. Untrusted SQL does not get their statements, nor
// does a viewer those of other users.
func (c *Core) activity(ctx context.Context, viewer *Session) (all []pgcatalog.Activity) {
	c.mu.Lock()
	byClient := map[string]*running{}
	for r := range c.running {
		if r.text != "" {
			byClient[r.client] = r
		}
	}
	c.mu.Unlock()
	for key := range c.connections.Range {
		conn := key.(*Connection)
		s := conn.Session
		a := pgcatalog.Activity{ProcessID: int64(s.Client.ProcessID), Addr: s.Client.Addr, Begun: conn.begun,
			User: s.set.login["session_authorization"], Database: s.set.login["database"]}
		a.TLS = s.Client.TLS
		a.Application, _ = s.changed("application_name")
		a.State = map[byte]string{'I': "idle", 'T': "idle in transaction", 'E': "idle in transaction (aborted)"}[s.Tx.Status()]
		if r := byClient[a.Addr]; r != nil {
			a.State, a.QueryBegun = "active", r.begun
			if !IsReadOnly(ctx) {
				a.Query = oneLine(objstore.Redact(r.text))
			}
		}
		if !viewer.seesWorkOf(ctx, s.Client.User) {
			a.Query = "<insufficient privilege>"
		}
		all = append(all, a)
	}
	slices.SortFunc(all, func(a, b pgcatalog.Activity) int { return cmp.Compare(a.ProcessID, b.ProcessID) })
	return all
}

// signal ends the statement of a connection of this node, or all of it. It reports whether there is
// one with this process id.
func (s *Session) signal(ctx context.Context, pid int64, terminate bool) (bool, error) {
	for key := range s.core.connections.Range {
		conn := key.(*Connection)
		if int64(conn.Session.Client.ProcessID) != pid {
			continue
		}
		if err := s.checkEndsWorkOf(ctx, conn.Session.Client.User); err != nil {
			return false, err
		}
		if terminate {
			conn.Terminate()
		} else {
			conn.Cancel()
		}
		return true, nil
	}
	return false, nil
}
