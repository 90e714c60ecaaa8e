//go:build unix

package history

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"
)

const (
	largePrefix = probePrefix + "_large"
	largeSource = largePrefix + "_source" // never changes
	// maxLargeTables is the number of tables that stay until the end. Later ones are dropped, so that
	// they do not fill the disks.
	maxLargeTables = 12

	uniqueViolation = "23505"
)

// largeRows returns the rows of largeSource: enough for all nodes to write, also after a join.
func (r *round) largeRows() int { return 70_000 * max(r.size+1, 5) }

func (r *round) largeFile() string { return filepath.Join(r.dir, "large.sor") }

// largeRow returns the values of a key in largeSource. v is narrow enough for a patch, and s is
// stored as a string.
func largeRow(k int) (v, w, s int) { return k * 7 % 13, k * k % 2147483647, k % 97 }

func (r *round) loadLarge(table string) string {
	return fmt.Sprintf("LOAD '%s' INTO %s (k, v, w, s)", r.largeFile(), table)
}

func (r *round) createLargeSource() error {
	if !r.mix.large {
		return nil
	}
	var text []byte
	for k := range r.largeRows() {
		v, w, s := largeRow(k)
		// The spaces make the file large enough for LOAD to deal it to the nodes.
		text = fmt.Appendf(text, "<%20d><%20d><%20d><name%d>\n", k, v, w, s)
	}
	if err := os.WriteFile(r.largeFile(), text, 0o600); err != nil {
		return err
	}
	s, load := r.newSession(0, r.nodes[0]), &step{sql: r.loadLarge(largeSource)}
	if o := s.operation("set up", autocommit, func() bool { return s.execInShell(load) }); o.outcome != committed {
		return fmt.Errorf("%s", o)
	}
	return nil
}

// largeVersion says how a table differs from largeSource. The zero value is no table.
type largeVersion struct {
	exists, filled bool
	added          int // to v
	moved          int // added to all columns
	deleted        int // rows whose k % 10 is less are gone
}

const largeSums = `SELECT COUNT(*), COALESCE(SUM(k), 0), COALESCE(SUM(k % 101 * v), 0), COALESCE(SUM(k % 103 * w), 0),
	COALESCE(SUM(k * CAST(SUBSTR(s, 5) AS bigint)), 0) FROM `

// sums returns the answer to largeSums.
func (l largeVersion) sums(rows int) string {
	if !l.exists {
		return absent
	}
	var sums [5]int
	for i := 0; i < rows && l.filled; i++ {
		if k := i + l.moved; k%10 >= l.deleted {
			v, w, s := largeRow(i)
			for col, n := range [...]int{1, k, k % 101 * (v + l.added + l.moved), k % 103 * (w + l.moved), k * (s + l.moved)} {
				sums[col] += n
			}
		}
	}
	return fmt.Sprint(sums)
}

// largeWrite is an operation on a large table, which its statements call $t.
type largeWrite struct {
	name       string
	statements []string            // none for LOAD
	effect     func(*largeVersion) // nil if the rows stay as they are

	inTransaction, rollsBack, violatesKey bool
}

const (
	createLarge = "CREATE TABLE $t AS SELECT * FROM " + largeSource
	updateLarge = "UPDATE $t SET v = v + 1"
	// insertLarge is completed with an expression for the new keys.
	insertLarge = "INSERT INTO $t (v, w, s, k) SELECT v, w, s, %s FROM " + largeSource
)

func fillLarge(l *largeVersion) { l.exists, l.filled = true, true }

var (
	// largeBeginnings are the ways to make a table.
	largeBeginnings = [][]largeWrite{
		{{name: "LOAD", effect: fillLarge}},
		{
			{name: "CREATE", statements: []string{"CREATE TABLE $t (k bigint PRIMARY KEY, v bigint, w bigint, s text) WITH (constraints = true)"},
				effect: func(l *largeVersion) { l.exists = true }},
			{name: "INSERT", statements: []string{fmt.Sprintf(insertLarge, "k")}, effect: fillLarge},
			{name: "old key again", statements: []string{fmt.Sprintf(insertLarge, "-k")}, violatesKey: true},
			{name: "new key twice", statements: []string{fmt.Sprintf(insertLarge, "-1 - k % 349999")}, violatesKey: true},
		},
		{{name: "CREATE AS", statements: []string{createLarge}, inTransaction: true, effect: fillLarge}},
		{
			{name: "ROLLBACK", statements: []string{createLarge}, inTransaction: true, rollsBack: true},
			{name: "CREATE AS", statements: []string{createLarge, updateLarge}, inTransaction: true,
				effect: func(l *largeVersion) { *l = largeVersion{exists: true, filled: true, added: 1} }},
		},
	}
	// largeChanges follow in any order.
	largeChanges = []largeWrite{
		{name: "UPDATE of one", statements: []string{updateLarge}, effect: func(l *largeVersion) { l.added++ }},
		{name: "UPDATE of all", effect: func(l *largeVersion) { l.moved += 10 }, statements: []string{
			"UPDATE $t SET k = k + 10, v = v + 10, w = w + 10, s = CONCAT('name', CAST(SUBSTR(s, 5) AS bigint) + 10)",
		}},
		{name: "DELETE", statements: []string{"DELETE FROM $t WHERE k % 10 < 3"}, // compaction becomes due
			effect: func(l *largeVersion) { l.deleted = 3 }},
		{name: "VACUUM", statements: []string{"VACUUM $t"}},
		{name: "ROLLBACK", statements: []string{fmt.Sprintf(insertLarge, "-1 - k"), updateLarge}, inTransaction: true, rollsBack: true},
		{name: "ROLLBACK TO", inTransaction: true, effect: func(l *largeVersion) { l.added++ },
			statements: []string{"SAVEPOINT a", fmt.Sprintf(insertLarge, "-1 - k"), "ROLLBACK TO a", updateLarge}},
	}
	dropLarge = largeWrite{name: "DROP", statements: []string{"DROP TABLE $t"}, effect: func(l *largeVersion) { *l = largeVersion{} }}
)

// largeScript is what a session has yet to do with its table.
type largeScript struct {
	table   *largeTable
	version largeVersion
	writes  []largeWrite
}

func (s *session) newLargeScript() *largeScript {
	t, number := s.large.add()
	changes := slices.Clone(largeChanges)
	s.rand.Shuffle(len(changes), func(i, j int) { changes[i], changes[j] = changes[j], changes[i] })
	writes := slices.Concat(largeBeginnings[number%len(largeBeginnings)], changes)
	if number >= maxLargeTables {
		writes = append(writes, dropLarge)
	}
	return &largeScript{table: t, writes: writes}
}

// writeLarge runs the next write of the session's script, and reads the table at any node. After a
// failure it leaves the table as it is, for the final check.
func writeLarge(s *session) {
	if s.script == nil || len(s.script.writes) == 0 {
		s.script = s.newLargeScript()
	}
	t, w := s.script.table, s.script.writes[0]
	s.script.writes = s.script.writes[1:]
	if w.effect != nil {
		w.effect(&s.script.version)
	}
	s.large.begin(t, s.script.version.sums(s.largeRows()), s.node)
	o := s.runLarge(w, t.name)
	s.large.end(t, o.outcome)
	switch {
	case o.failure == nil && w.violatesKey:
		s.large.note(wrongRead{duplicateKey, o.String(), s.now()})
	case o.failure == nil, o.failure.code == uniqueViolation:
	case o.failure.code == noTable:
		s.large.note(wrongRead{staleRead, o.String(), s.now()})
		fallthrough
	default:
		s.script = nil
		s.pause(time.Second) // the fault may last
	}
	s.readLargeAt(t, pick(s, s.members()))
}

func (s *session) runLarge(w largeWrite, table string) *op {
	level, expected := autocommit, []string{noTable}
	if w.inTransaction {
		level = s.anyLevel()
	}
	if w.violatesKey {
		expected = append(expected, uniqueViolation)
	}
	return s.operation("large "+w.name, level, func() bool {
		if w.statements == nil {
			return s.execInShell(&step{sql: s.loadLarge(table)})
		}
		for _, sql := range w.statements {
			if !s.exec(&step{sql: strings.ReplaceAll(sql, "$t", table), locks: table, expected: expected}) {
				return false
			}
		}
		return !w.rollsBack
	})
}

// killAmidLargeWrite kills a node as soon as a large write runs. Other faults may prevent those.
func (in *injector) killAmidLargeWrite() {
	victims := in.victims(kill, 1)
	for end := in.now() + time.Second; len(in.large.coordinators()) == 0 && in.now() < end; {
		time.Sleep(20 * time.Millisecond)
	}
	for _, n := range in.large.coordinators() {
		if n == victims[0] {
			in.killedCoordinators++
		} else {
			in.killedHolders++
		}
	}
	in.kill(victims)
}
