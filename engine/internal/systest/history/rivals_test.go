//go:build unix

package history

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"
)

// Rivals are two sessions that run DDL on one schema, role or index at the same time. No name is
// used twice, so their answers alone say what must exist afterwards.

const noSerialOrder anomaly = "no serial order"

// The SQLSTATEs with which a rival may lose.
const (
	invalidValue  = "22023" // SET ROLE to one that is gone
	stillNeeded   = "2BP01"
	noSchema      = "3F000"
	noObject      = "42704"
	duplicateName = "42710"
)

// rivalry is one contest. In its texts, $ stands for the prefix of its names.
type rivalry struct {
	*session
	action, prefix string
	losses         []string // the SQLSTATEs of the loser
}

func (s *session) newRivalry(action string, losses ...string) rivalry {
	if s.cluster { // a node that is cut off lacks what was set up
		losses = append(losses, noTable, noObject)
	}
	return rivalry{s, action, fmt.Sprintf("%s_%d_", probePrefix, s.unique()), append(losses, conflict)}
}

// run runs the statements of a script in a session, up to the first error.
func (r rivalry) run(s *session, action, script string) outcome {
	if !s.connect() {
		return aborted
	}
	return s.operation(action, autocommit, func() bool {
		for sql := range strings.SplitSeq(strings.ReplaceAll(script, "$", r.prefix), "; ") {
			if sql == "COMMIT" {
				s.pause(20 * time.Millisecond)
			}
			if !s.exec(&step{sql: sql, kind: changeKind, expected: r.losses}) {
				return false
			}
		}
		return true
	}).outcome
}

// prepare reports whether the session of r has run a script. It also serves for cleaning up.
func (r rivalry) prepare(script string) bool {
	return r.run(r.session, r.action+": set up", script) == committed
}

// race runs two scripts at the same time, each at any node, and in a transaction or not.
func (r rivalry) race(first, second string) (_, _ outcome) {
	var outcomes [2]outcome
	var both sync.WaitGroup
	for i, script := range []string{first, second} {
		s := r.elsewhere()
		if !s.oneIn(3) {
			script = fmt.Sprintf("BEGIN ISOLATION LEVEL %s; %s; COMMIT", s.anyLevel(), script)
		}
		both.Go(func() {
			defer s.close()
			s.pause(10 * time.Millisecond)
			outcomes[i] = r.run(s, fmt.Sprint(r.action, ": rival ", i+1), script)
		})
	}
	both.Wait()
	return outcomes[0], outcomes[1]
}

// lists reports whether the first column of a query has a name, and whether the query has run.
func (r rivalry) lists(query, name string) (has, ok bool) {
	if !r.connect() {
		return false, false
	}
	result, failed := r.send(strings.ReplaceAll(query, "$", r.prefix))
	if failed != nil {
		return false, false
	}
	name = strings.ReplaceAll(name, "$", r.prefix)
	return slices.ContainsFunc(result.Rows, func(row [][]byte) bool { return string(row[0]) == name }), true
}

func (r rivalry) fail(first, second, what string) {
	r.observe(noSerialOrder, strings.ReplaceAll(fmt.Sprintf("after %q beside %q, %s", first, second, what), "$", r.prefix))
}

// contestSchema puts an object into a schema while another session drops or renames that.
func contestSchema(s *session) {
	r := s.newRivalry("schema", noSchema, stillNeeded)
	if !r.prepare("CREATE SCHEMA $s") {
		return
	}
	create := pick(s, []string{
		"CREATE TABLE $s.$t (a INT)", "CREATE TABLE $s.$t AS SELECT * FROM generate_series(1, 100000)",
		"CREATE VIEW $s.$t AS SELECT 1", "CREATE SEQUENCE $s.$t", "CREATE TABLE $t (a INT); ALTER TABLE $t SET SCHEMA $s",
	})
	const cascade, rename = "DROP SCHEMA $s CASCADE", "ALTER SCHEMA $s RENAME TO $n"
	change := pick(s, []string{"DROP SCHEMA $s", cascade, rename})
	created, changed := r.race(create, change)
	if has, _ := r.lists("SHOW SCHEMAS", "$s"); has && changed == committed {
		r.fail(create, change, "the schema still exists")
	}
	isDropped := change == cascade && changed != aborted
	if has, ok := r.lists("SELECT relname FROM pg_class", "$t"); ok && !has && created == committed && !isDropped {
		r.fail(create, change, "the new object is gone")
	}
	r.prepare("DROP SCHEMA IF EXISTS $s, $n CASCADE; DROP TABLE IF EXISTS $t")
}

// contestRole gives a role an object or a privilege while another session drops it.
func contestRole(s *session) {
	r := s.newRivalry("role", noObject, stillNeeded, denied, invalidValue)
	if !r.prepare("CREATE ROLE $r SUPERUSER; CREATE TABLE $t (a INT)") {
		return
	}
	give := pick(s, []string{
		"SET ROLE $r; CREATE TABLE $u (a INT)", "SET ROLE $r; CREATE TABLE $u AS SELECT * FROM generate_series(1, 100000)",
		"CREATE SCHEMA AUTHORIZATION $r", "GRANT SELECT ON $t TO $r", "ALTER TABLE $t OWNER TO $r",
	})
	const drop = "DROP ROLE $r"
	given, dropped := r.race(give, drop)
	if given == committed && dropped == committed {
		r.fail(give, drop, "both have succeeded")
	}
	r.prepare("DROP TABLE IF EXISTS $t, $u; DROP SCHEMA IF EXISTS $r; DROP ROLE IF EXISTS $r")
}

// contestIndex lets two sessions give one name to indexes of a table, and then drops the winner's.
func contestIndex(s *session) {
	const strict = "SET strict = true; " // other sessions store no indexes
	r := s.newRivalry("index", duplicateName)
	if !r.prepare(strict + "CREATE TABLE $t (a INT, b INT); CREATE INDEX $j ON $t (b)") {
		return
	}
	const first, indexes = "CREATE INDEX $i ON $t (a)", "SELECT indexname FROM pg_indexes WHERE tablename = '$t'"
	second := pick(s, []string{
		"CREATE INDEX $i ON $t (b)", "CREATE UNIQUE INDEX $i ON $t (b)", "ALTER INDEX $j RENAME TO $i",
	})
	one, other := r.race(strict+first, strict+second)
	renamesRival := strings.Contains(second, "UNIQUE")
	if one == committed && other == committed && !renamesRival {
		r.fail(first, second, "both have succeeded")
	} else if one == committed || other == committed {
		if has, ok := r.lists(indexes, "$i"); ok && !has {
			r.fail(first, second, "the index is gone")
		}
		if r.prepare("DROP INDEX $i") {
			if has, _ := r.lists(indexes, "$i"); has {
				r.fail(first, second, "DROP INDEX has left an index")
			}
		}
	}
	r.prepare("DROP TABLE $t")
}
