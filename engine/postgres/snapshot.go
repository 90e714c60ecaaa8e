package postgres

import (
	"errors"
	"slices"
	"strings"
	"sync"

	"github.com/jackc/pgx/v5/pgconn"
)

// snapshot is the transaction of a statement. It begins with the first scan, when the tables are
// known, since they must be locked first: after TRUNCATE or an ALTER TABLE that rewrites it, a
// table looks empty to earlier snapshots.
type snapshot struct {
	mu     sync.Mutex
	tables []*table // the tables that the statement has looked up

	// These need the turn of the connection.
	begun  bool
	locked int // how many of tables
}

const (
	savepoint = "locked" // a failed query rolls back to it

	// Without synchronized scans, a table that is read again has the same order.
	beginScript = `BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY;
		SET LOCAL synchronize_seqscans = off; SET LOCAL idle_in_transaction_session_timeout = 0; `

	// replacedQuery finds the locked tables that the snapshot lacks, or knows with another file.
	replacedQuery = `SELECT 1 FROM pg_catalog.pg_locks l LEFT JOIN pg_catalog.pg_class c ON c.oid = l.relation
		WHERE l.pid = pg_backend_pid() AND l.locktype = 'relation'
		AND (c.oid IS NULL OR c.relkind = 'r' AND c.relfilenode NOT IN (0, pg_relation_filenode(c.oid)))`

	insufficientPrivilege = "42501"
	maxSnapshots          = 20 // attempts of a statement to get a snapshot
)

var errReplaced = errors.New("a table was truncated or replaced after the snapshot was taken: run the statement again")

func (s *snapshot) add(t *table) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if t.truncatable && !slices.Contains(s.tables, t) {
		s.tables = append(s.tables, t)
	}
}

// enter makes all tables ready to be read. The caller has the turn of c.
func (s *snapshot) enter(c *connection) (err error) {
	s.mu.Lock()
	tables := s.tables[s.locked:]
	s.mu.Unlock()
	if s.begun {
		err = lockLate(c, tables)
	} else {
		err = beginWithRetries(c, tables)
	}
	if err == nil {
		s.begun = true
		s.locked += len(tables)
	}
	return err
}

// beginWithRetries begins a transaction in whose snapshot all tables have their rows.
func beginWithRetries(c *connection, tables []*table) (err error) {
	mayLock := true
	for range maxSnapshots {
		if err = begin(c, tables, mayLock); err == nil {
			return nil
		}
		_, _ = c.exec("ROLLBACK") // the next query reports a failure
		if e, ok := errors.AsType[*pgconn.PgError](err); ok && e.Code == insufficientPrivilege && mayLock {
			mayLock = false // the owner of a view may read only some columns of its table
		} else if !errors.Is(err, errReplaced) {
			break
		}
	}
	return err
}

// begin locks tables before the snapshot where it can: unlike a query, LOCK TABLE takes none.
func begin(c *connection, tables []*table, mayLock bool) error {
	var locks strings.Builder
	var others []*table
	for _, t := range tables {
		if mayLock && t.lockable {
			locks.WriteString("LOCK TABLE " + t.quotedName() + " IN ACCESS SHARE MODE; ")
		} else {
			others = append(others, t)
		}
	}
	if _, err := c.exec(beginScript + locks.String() + "SAVEPOINT " + savepoint); err != nil {
		return err
	}
	return lockLate(c, others)
}

// lockLate locks tables after the snapshot, and returns errReplaced if that is too late.
func lockLate(c *connection, tables []*table) error {
	if len(tables) == 0 {
		return nil
	}
	var locks strings.Builder
	for _, t := range tables {
		locks.WriteString("SELECT FROM " + t.quotedName() + " LIMIT 0; ")
	}
	replaced, err := c.exec(locks.String() + "SAVEPOINT " + savepoint + "; " + replacedQuery)
	if len(replaced) > 0 {
		return errReplaced
	}
	return err
}
