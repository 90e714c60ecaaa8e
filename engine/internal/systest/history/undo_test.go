//go:build unix

package history

import (
	"fmt"
	"time"
)

// presentVersion asks for the number of a table's last version.
func (s *session) presentVersion(t *table) (version string, ok bool) {
	result, ok := s.query(&step{sql: "SHOW HISTORY " + t.name, tables: []string{t.name}})
	if !ok || len(result.Rows) == 0 {
		return "", false
	}
	return string(result.Rows[len(result.Rows)-1][1]), true
}

// readPast notes the version of a table, and reads it after others have made further ones. The rows
// count as read when the version was noted.
func readPast(s *session) {
	t := pick(s, s.defined)
	s.operation("read AT", autocommit, func() bool {
		version, ok := s.presentVersion(t)
		if !ok {
			return false
		}
		noted := s.op.last()
		s.pause(100 * time.Millisecond)
		if s.readAs(t, fmt.Sprintf("SELECT * FROM %s AT (VERSION => %s)", t.name, version), "") == nil {
			return false
		}
		noted.reads, s.op.last().reads = s.op.last().reads, nil
		return true
	})
}

// spoilAndRestore is a transaction that makes a mistake, restores the version before it, and then
// changes that. It keeps appends out, since RESTORE would undo them too.
func spoilAndRestore(s *session) {
	t := pick(s, s.defined)
	mistake := pick(s, []string{"DELETE FROM %s", "TRUNCATE %s", "UPDATE %s SET a = 1", "ALTER TABLE %s DROP b"})
	s.remember(s.operation("RESTORE AT", s.anyLevel(), func() bool {
		if !s.exec(writing(definitionKind, t.name, "LOCK TABLE %s")) || !s.read(t) {
			return false
		}
		version, ok := s.presentVersion(t)
		restore := fmt.Sprintf("RESTORE TABLE %s AT (VERSION => %s)", t.name, version)
		return ok && s.exec(&step{sql: fmt.Sprintf(mistake, t.name), locks: t.name}) &&
			s.exec(&step{sql: restore, locks: t.name, alters: true}) && pick(s, rowChanges)(s, t)
	}))
}

// dropAndUndrop drops a table for a moment.
func dropAndUndrop(s *session) { s.awayAndBack("DROP and UNDROP", "DROP TABLE %s", "UNDROP TABLE %s") }

// undropAll brings back the tables that are still dropped because of a fault.
func (r *round) undropAll() error {
	s := r.newSession(0, r.members()[0])
	defer s.close()
	for _, t := range r.defined {
		err := eventually(func() (retry bool, err error) {
			if !s.connect() {
				return false, fmt.Errorf("%s accepts no connection", s.node)
			}
			st := &step{sql: "UNDROP TABLE " + t.name, locks: t.name, rename: movesBack}
			o := s.operation("final UPDATE", autocommit, func() bool { return s.update(t) })
			if o.failure == nil {
				return false, nil
			} else if o.failure.code == noTable {
				o = s.operation("final UNDROP", autocommit, func() bool { return s.exec(st) })
			}
			return true, fmt.Errorf("%s does not come back: %s", t.name, o)
		})
		if err != nil {
			return err
		}
	}
	return nil
}
