package statement

import (
	"cmp"
	"context"
	"time"

	"github.com/eau2db/eau2/engine/internal/pg/pgcatalog"
	"github.com/eau2db/eau2/internal/sorting"
	"github.com/eau2db/eau2/internal/system/activity"
	"github.com/eau2db/eau2/internal/system/schedule"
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
// does a viewer those of other users, or their addresses.
func (c *Core) activity(ctx context.Context, viewer *Session) (all []pgcatalog.Activity) {
	waiting, byProcess := c.Runner.Scheduler.Waiting(), map[uint32][]activity.Entry{}
	for _, e := range withoutSecrets(c.Node.Activity().ListUnnumbered()) {
		byProcess[e.ProcessID] = append(byProcess[e.ProcessID], e)
	}
	for key := range c.connections.Range {
		conn := key.(*Connection)
		a := conn.activity()
		for _, e := range byProcess[conn.Session.Client.ProcessID] {
			addWork(&a, e, waiting[e.Order])
		}
		if IsReadOnly(ctx) {
			a.Query = ""
		}
		if !viewer.seesWorkOf(ctx, conn.Session.Client.User) {
			a.Query, a.Addr = "<insufficient privilege>", ""
		}
		all = append(all, a)
	}
	sorting.Sort(all, func(a, b pgcatalog.Activity) int { return cmp.Compare(a.ProcessID, b.ProcessID) })
	return all
}

var idleStates = map[byte]string{'I': "idle", 'T': "idle in transaction", 'E': "idle in transaction (aborted)"}

// activity returns the row of conn while it has no work.
func (conn *Connection) activity() pgcatalog.Activity {
	s := conn.Session
	application, _ := s.changed("application_name")
	return pgcatalog.Activity{
		ProcessID: int64(s.Client.ProcessID), Addr: s.Client.Addr, TLS: s.Client.TLS, Begun: conn.begun,
		User: s.set.login["session_authorization"], Database: s.set.login["database"], Application: application,
		State: idleStates[s.Tx.Status()], WaitType: "Client", WaitEvent: "ClientRead",
	}
}

// addWork adds some work to the row of its connection. Later work overrides earlier work.
func addWork(a *pgcatalog.Activity, e activity.Entry, reason schedule.Reason) {
	now := time.Now()
	begun := secondsBefore(now, e.Seconds)
	if e.Kind == activity.Transaction {
		a.TransactionBegun, a.StateBegun, a.Query = begun, secondsBefore(now, e.Waited), e.Text
	}
	if e.Kind != activity.Statement {
		return
	}
	a.State, a.StateBegun, a.QueryBegun, a.Query = "active", begun, begun, e.Text
	if a.TransactionBegun.IsZero() {
		a.TransactionBegun = begun
	}
	switch {
	case e.AwaitsLock():
		a.WaitType, a.WaitEvent = "Lock", lockType(e.Awaits)
	case reason != "":
		a.WaitType, a.WaitEvent = "IPC", string(reason)
	case !e.AwaitsClient:
		a.WaitType, a.WaitEvent = "", ""
	}
}

func secondsBefore(t time.Time, seconds float64) time.Time {
	return t.Add(-time.Duration(seconds * float64(time.Second)))
}

// lockType returns the locktype of pg_locks.
func lockType(l activity.Lock) string {
	if l.Kind == advisoryKind {
		return advisoryKind
	}
	return "relation"
}

// locks returns those that are held or awaited on all nodes.
func (c *Core) locks(ctx context.Context) (rows []pgcatalog.Lock) {
	all := c.allActivity(ctx)
	processOf := func(p activity.Place) int64 {
		if all.members[p.Node].ID != c.Node.ID() {
			return 0
		}
		return int64(all.at(p).ProcessID)
	}
	for at, e := range all.entries {
		rowOf := func(l activity.Lock) pgcatalog.Lock {
			return pgcatalog.Lock{
				Type: lockType(l), Kind: l.Kind, Subject: l.Subject, Shared: l.Shared,
				Owner: all.id(at.Node, cmp.Or(e.Transaction, e.Number)), ProcessID: processOf(at),
			}
		}
		for _, l := range e.Holds {
			rows = append(rows, rowOf(l))
		}
		if e.AwaitsLock() && e.Kind != activity.Transaction {
			row := rowOf(e.Awaits)
			row.WaitBegun = secondsBefore(time.Now(), e.Waited)
			for _, p := range all.blockers[at] {
				row.Blockers = append(row.Blockers, int(processOf(p)))
			}
			rows = append(rows, row)
		}
	}
	return rows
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
