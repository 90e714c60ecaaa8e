package upgrade

import (
	"fmt"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/eau2db/eau2/internal/release"
	"github.com/eau2db/eau2/internal/tools/proctest"
)

var programs = proctest.ProgramFlags()

// lastRelease is the commit of release.Previous, which is also release.Oldest.
const lastRelease = "7739519a"

// releaseOf returns the commit of an old program.
func releaseOf(program string) string { return strings.TrimPrefix(filepath.Base(program), "eau2sh-") }

// worksWithCurrent reports whether the nodes of an old program work with current ones.
func worksWithCurrent(program string) bool { return releaseOf(program) == lastRelease }

func TestUpgradeOfACluster(t *testing.T) {
	fromEachRelease(t, func(t *testing.T, old, current string) {
		u := &upgrade{t: t, old: old, current: current, drawn: map[string]bool{}}
		u.run()
	})
}

// fromEachRelease runs a subtest with each old program and the current one.
func fromEachRelease(t *testing.T, test func(t *testing.T, old, current string)) {
	current := programs.Current(t, "upgrade")
	for _, old := range programs.Releases {
		t.Run(filepath.Base(old), func(t *testing.T) { test(t, old, current) })
	}
}

// upgrade is a cluster on its way from one program to another.
type upgrade struct {
	t            *testing.T
	old, current string
	nodes        []*node
	writers      *writers

	tables     int
	answers    []answer
	hasSchemas bool            // all nodes have sequences, strict tables and the details of types
	drawn      map[string]bool // values of the sequence
}

// answer is what a query must return from now on.
type answer struct {
	query string
	rows  *regexp.Regexp
}

func (u *upgrade) run() {
	t, seed := u.t, ""
	for _, name := range []string{"a", "b", "c"} {
		n := newNode(t, name, seed)
		n.Serve(t, u.old)
		u.nodes, seed = append(u.nodes, n), n.Gossip
	}
	u.awaitMembers()
	u.writers = startWriters(t, u.old, u.nodes)
	defer u.writers.stop()
	u.hasSchemas = proctest.Command(t, u.old, "-e", "CREATE SEQUENCE s").Run() == nil
	u.makeLargeTable()
	u.work()
	if worksWithCurrent(u.old) {
		u.upgradeOneByOne()
	} else {
		u.upgradeAllStopped()
	}
	u.writers.stop()
	u.restartAll()
	u.checkFormat()
	u.check()
	t.Logf("%d answers, %d acknowledged rows, %d values of a sequence",
		len(u.answers), len(u.writers.ids()), len(u.drawn))
}

func (u *upgrade) upgradeOneByOne() {
	a, b, c := u.nodes[0], u.nodes[1], u.nodes[2]
	// These have built-in flat maps, which an old node runs only for its own build.
	u.expect("SELECT COUNT(*) FROM (SELECT i FROM large EXCEPT ALL SELECT 2 * i FROM large) q", "200000")
	u.expect("SELECT COUNT(*) FROM large JOIN range(0, 400000, 4) r (n) ON i = n", "100000")
	u.expect("SELECT COUNT(*) FROM large, range(i % 3) r (n)", "399999")
	u.replace(a)
	u.writeManyRows(a, b)
	u.work()
	u.renameAlone(a, b, c)
	u.replace(b)
	u.writeManyRows(c, b)
	u.work()
	u.renameAlone(c, a, b)
	u.replace(c)
	u.writeManyRows(c, a)
	u.work()
	u.renameAlone(b, a, c)
}

// renameAlone makes a provisional change at a node that has restarted without the others. These
// must keep it, whichever release they run.
func (u *upgrade) renameAlone(lone *node, others ...*node) {
	lone.run(u.t, u.numbered("CREATE TABLE former# AS FROM range(3) r (i); DELETE FROM former# WHERE i = 1"))
	u.writers.setRestarting(true)
	for _, n := range append(others, lone) {
		n.Stop(u.t)
	}
	lone.Serve(u.t, lone.Args[0])
	lone.run(u.t, u.numbered("ALTER TABLE former# RENAME TO renamed#"))
	for _, n := range others {
		n.Serve(u.t, n.Args[0])
	}
	u.awaitMembers()
	u.awaitLog()
	u.writers.setRestarting(false)
	others[0].run(u.t, u.numbered("DELETE FROM renamed# WHERE i = 0"))
	u.expect(u.numbered("SELECT i FROM renamed#"), "2")
}

// upgradeAllStopped first tries to upgrade a single node, as an operator might.
func (u *upgrade) upgradeAllStopped() {
	t, a, b, c := u.t, u.nodes[0], u.nodes[1], u.nodes[2]
	u.writers.setRestarting(true)
	c.Stop(t)
	before := c.format(t)
	c.wantRefusal(t, u.current, "to release "+release.Oldest+" first, or stop all nodes")
	if c.format(t) > max(before, taggedFormat-1) {
		t.Error("with this format, the refused node cannot be upgraded through the releases between")
	}
	b.Stop(t)
	a.Stop(t)
	a.Serve(t, u.current)
	a.run(t, "CREATE TABLE meanwhile (n SMALLINT, u UUID); INSERT INTO meanwhile VALUES (7, NULL)")
	u.expect("SELECT n FROM meanwhile", "7")
	// a has started alone, and still asks for the others. If it asks first, it is the one to end.
	refused := b
	if b.TryServe(t, u.old) {
		refused = a
	}
	refused.wantAdvice(t, "or stop all nodes")
	a.Stop(t)
	b.Stop(t)
	a.Serve(t, u.current)
	for _, n := range []*node{b, c} {
		u.writers.awaitProgress(t)
		n.Serve(t, u.current)
	}
	u.awaitMembers()
	u.awaitLog()
	u.writers.setRestarting(false)
	u.hasSchemas = true
	u.writeManyRows(a, b)
	u.work()
}

// replace stops a node, and starts the current program in its place.
func (u *upgrade) replace(n *node) {
	u.t.Logf("upgrading node %s from format %d", n.Name, n.format(u.t))
	u.writers.setRestarting(true)
	n.Stop(u.t)
	u.writers.awaitProgress(u.t)
	if n == u.nodes[len(u.nodes)-1] {
		u.returnAsOld(n)
	}
	n.Serve(u.t, u.current)
	u.awaitMembers()
	u.writers.setRestarting(false)
}

// returnAsOld checks that the last old node can read what the others write while it is stopped,
// although they see only nodes of the current release.
func (u *upgrade) returnAsOld(n *node) {
	u.nodes[0].run(u.t, "CREATE TABLE meanwhile (n SMALLINT, u UUID); INSERT INTO meanwhile VALUES (7, NULL)")
	u.expect("SELECT n FROM meanwhile", "7")
	u.patch(u.nodes[0])
	u.nodes[0].run(u.t, "CREATE TABLE sorted (n INT) CLUSTER BY (n); INSERT INTO sorted VALUES (2), (1)")
	u.expect("SELECT SUM(n) FROM sorted", "3")
	n.Serve(u.t, u.old)
	u.awaitMembers()
	n.run(u.t, "DELETE FROM meanwhile WHERE n = 0") // it catches up with the log
	u.checkAnswers(n, u.old)
	if rows := n.run(u.t, "SELECT n FROM meanwhile"); rows != "7" {
		u.t.Errorf("the old node reads %q", rows)
	}
	n.Stop(u.t)
}

// Only a node that holds a chunk of scattered ids gets the format of Bloom filters.
const taggedFormat, filterFormat = 12, 13

// checkFormat checks that the nodes have begun to write tagged fields.
func (u *upgrade) checkFormat() {
	for _, n := range u.nodes {
		if format := n.format(u.t); format != taggedFormat && format != filterFormat {
			u.t.Errorf("node %s has format %d", n.Name, format)
		}
	}
}

// restartAll makes the nodes read everything from their directories.
func (u *upgrade) restartAll() {
	for _, n := range u.nodes {
		n.Stop(u.t)
	}
	for _, n := range u.nodes {
		n.Serve(u.t, u.current)
	}
	u.awaitMembers()
}

// awaitMembers waits until all nodes tell each other the numbers of their chunks.
func (u *upgrade) awaitMembers() { u.awaitShown(`,(true|false),\d+,`, len(u.nodes)) }

func (u *upgrade) awaitLog() { u.awaitShown(",leader,", 1) }

// awaitShown waits until SHOW NODES matches a pattern so many times, at each node.
func (u *upgrade) awaitShown(pattern string, times int) {
	for _, n := range u.nodes {
		proctest.Await(u.t, fmt.Sprintf("node %s to show %q %d times", n.Name, pattern, times), func() bool {
			return len(regexp.MustCompile(pattern).FindAllString(n.run(u.t, "SHOW NODES"), -1)) == times
		})
	}
}

// makeLargeTable makes a table with chunks on all nodes, for queries in stages.
func (u *upgrade) makeLargeTable() {
	u.nodes[0].run(u.t, `CREATE TABLE large AS SELECT i, CONCAT('k', i % 1000) AS k,
		CAST(CONCAT('2024-01-1', i % 10) AS DATE) AS day FROM range(400000) r (i)`)
	u.expect("SELECT COUNT(DISTINCT k), SUM(DAY(day)) FROM large", "1000,5800000")
	u.expect("SELECT COUNT(*) FROM large a JOIN large b ON a.i = b.i + 1000 AND a.k = b.k", "399000")
	u.expect("SELECT MAX(n) FROM (SELECT ROW_NUMBER() OVER (PARTITION BY k ORDER BY i) n FROM large) w", "400")
}

func (u *upgrade) expect(query, rows string) { u.expectMatch(query, "^"+regexp.QuoteMeta(rows)+"$") }

func (u *upgrade) expectMatch(query, pattern string) {
	u.answers = append(u.answers, answer{query, regexp.MustCompile(pattern)})
}

// work lets each node make tables that the next one changes, and checks all answers.
func (u *upgrade) work() {
	for i, maker := range u.nodes {
		changer := u.nodes[(i+1)%len(u.nodes)]
		u.tables++
		u.useTypes(maker, changer)
		if u.hasSchemas {
			u.useSchemas(maker, changer)
			u.useStoredSQL(maker, changer)
		}
	}
	u.writers.awaitProgress(u.t)
	u.check()
}

// numbered puts the number of the latest tables in the place of each #.
func (u *upgrade) numbered(sql string) string {
	return strings.ReplaceAll(sql, "#", fmt.Sprint(u.tables))
}

// useTypes uses what all releases have.
func (u *upgrade) useTypes(maker, changer *node) {
	maker.run(u.t, u.numbered(`CREATE TABLE new# (id SMALLINT, price DECIMAL(9, 2), day DATE, tags INT[]);
		INSERT INTO new# VALUES (1, 1.5, '2024-01-31', [1, 2]), (2, 2.25, '2024-02-29', [3, 4])`))
	changer.run(u.t, u.numbered(`INSERT INTO new# VALUES (3, 0.1, '2025-03-01', [5, 6]);
		ALTER TABLE new# RENAME TO typed#;
		CREATE VIEW view# AS SELECT SUM(price) total, MAX(day) latest, SUM(LEN(tags)) tags FROM typed#`))
	u.expect(u.numbered("SELECT * FROM view#"), "3.85,2025-03-01,6")
}

// useSchemas uses a sequence, the commit log, and types with details.
func (u *upgrade) useSchemas(maker, changer *node) {
	const uuid = "123e4567-e89b-12d3-a456-426614174000"
	maker.run(u.t, u.numbered(`CREATE SEQUENCE IF NOT EXISTS ids;
		CREATE TABLE detailed# (id INT, u UUID, wide DECIMAL(30, 2));
		INSERT INTO detailed# VALUES (1, '`+uuid+`', 12345678901234567890.25), (2, NULL, 0);
		CREATE TABLE uuids# AS SELECT CAST(MD5(CONCAT(i)) AS UUID) AS u FROM RANGE(17000) r(i);
		CREATE TABLE copy# AS FROM detailed#`))
	u.expect(u.numbered("SELECT COUNT(DISTINCT u) FROM uuids#"), "17000")
	changer.run(u.t, u.numbered(`DELETE FROM detailed# WHERE id = 2;
		ALTER TABLE detailed# ADD COLUMN b BLOB;
		UPDATE detailed# SET wide = wide + 1`))
	u.expect(u.numbered("SELECT u, CAST(wide AS STRING) FROM detailed#"), uuid+",12345678901234567891.25")
	u.expectMatch(u.numbered("DESCRIBE detailed#"), `(?s),UUID.*,BLOB`)
	u.expectMatch(u.numbered("DESCRIBE copy#"), `,UUID`)
	value := changer.run(u.t, "SELECT nextval('ids')")
	if u.drawn[value] {
		u.t.Errorf("node %s draws %s again", changer.Name, value)
	}
	u.drawn[value] = true
}

// useStoredSQL lets one node obey and rewrite the SQL that another has stored.
func (u *upgrade) useStoredSQL(maker, changer *node) {
	maker.run(u.t, u.numbered(`SET dialect = 'postgres'; SET strict = true;
		CREATE TABLE checked# (a INT CHECK (a / 2 = 1), b INT DEFAULT 2 + 3);
		CREATE MACRO half#(x) AS x / 2`))
	changer.run(u.t, u.numbered(`INSERT INTO checked# (a) VALUES (3);
		ALTER TABLE checked# RENAME COLUMN a TO c`))
	maker.run(u.t, u.numbered("INSERT INTO checked# (c) VALUES (3)"))
	u.expect(u.numbered("SELECT SUM(half#(b)) FROM checked#"), "4")
}

// check asks each node for all answers, with both shells.
func (u *upgrade) check() {
	for _, n := range u.nodes {
		u.writers.check(u.t, n)
		u.checkAnswers(n, u.old)
		u.checkAnswers(n, u.current)
	}
}

// checkAnswers runs all queries in one process, each after a result that separates them.
func (u *upgrade) checkAnswers(n *node, shell string) {
	var script strings.Builder
	for _, a := range u.answers {
		fmt.Fprintf(&script, "SELECT 'BEGIN' AS ended; %s;\n", a.query)
	}
	out, err := n.try(u.t, shell, script.String())
	results := strings.Split(strings.ReplaceAll(out, "ended\n", ""), "BEGIN\n")[1:]
	if err != nil || len(results) != len(u.answers) {
		u.t.Fatalf("%d results of %d queries: %v", len(results), len(u.answers), err)
	}
	for i, a := range u.answers {
		_, rows, _ := strings.Cut(strings.TrimSpace(results[i]), "\n")
		if !a.rows.MatchString(rows) {
			u.t.Fatalf("%s at node %s: %s\ngot %q\nwant %s", shell, n.Name, a.query, rows, a.rows)
		}
	}
}
