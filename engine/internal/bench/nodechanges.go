package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/remote"
)

// A nodeChange is a case of the suite that compares changes on three nodes with those on one.
type nodeChange struct {
	name   string
	target float64    // the greatest ratio of processor times that is wanted, or 0
	turns  [][]string // each is the statements for one node; the figures are the mean of a turn
	check  string     // the query whose answers are compared; changedSums if the case changes t
}

const (
	deleteFew      = "delete_few" // the case around which a query is measured
	slowdownTarget = 1.2          // the acceptable slowdown of that query
)

// nodeChanges returns the cases in the order in which they run. file is the one to load.
func (o options) nodeChanges(file string) []nodeChange {
	keys := random(1)
	each := func(turn func(id int) []string) (all [][]string) {
		for range min(300, o.rows/500+3) {
			all = append(all, turn(keys.below(o.rows)))
		}
		return all
	}
	add := func(id, n int) string { return fmt.Sprintf("UPDATE t SET amount = amount + %d WHERE id = %d", n, id) }
	plain := strings.NewReplacer(" t ", " plain ").Replace
	return []nodeChange{
		{"insert", 0, each(func(id int) []string { return []string{plain(insertRow(id))} }), plain(changedSums)},
		{deleteFew, 2.5, [][]string{{"DELETE FROM t WHERE amount < 10"}}, changedSums},
		{"update_row", 5, each(func(id int) []string { return []string{add(id, 1)} }), changedSums},
		{"delete_row", 5, each(func(id int) []string { return []string{fmt.Sprint("DELETE FROM t WHERE id = ", id)} }), changedSums},
		{"upsert_row", 5, each(func(id int) []string { // half of the rows exist
			return []string{insertRow(2*id) + " ON CONFLICT (id) DO UPDATE SET amount = excluded.amount"}
		}), changedSums},
		{"transfer", 5, each(func(id int) []string { return []string{"BEGIN", add(id, -5), add(keys.below(o.rows), 5), "COMMIT"} }), changedSums},
		{"update_tenth", 2.5, [][]string{{"UPDATE t SET price = price + 1 WHERE amount >= 900"}}, changedSums},
		{"load", 0, [][]string{{fmt.Sprintf("LOAD '%s' INTO made", file)}}, "SELECT id1, COUNT(*), MAX(id3), SUM(id4 * v3) FROM made GROUP BY id1"},
	}
}

// changesOnNodes returns the names of the cases, for -only to choose from.
func changesOnNodes() (names []query) {
	for _, c := range (options{}).nodeChanges("") {
		names = append(names, query{Name: c.name})
	}
	return names
}

// changes reports the processor time of changes on three nodes together, and on one.
func (r *nodesReport) changes(ctx context.Context) (err error) {
	o := r.options
	file, err := h2o(o.data, max(o.rows/5, 100))
	if err != nil {
		return err
	}
	cases := slices.DeleteFunc(o.nodeChanges(file.CSV), func(c nodeChange) bool {
		return !slices.ContainsFunc(r.queries, func(q query) bool { return q.Name == c.name })
	})
	dir, err := os.MkdirTemp(o.data, "nodes_changes")
	if err != nil {
		return err
	}
	var one, three writers
	defer func() { err = errors.Join(err, one.close(), three.close(), os.RemoveAll(dir)) }()
	if err := errors.Join(one.start(ctx, o, dir, 1, nodeSetup{}), three.start(ctx, o, dir, 3, nodeSetup{})); err != nil {
		return err
	}
	setup := []string{strings.Replace(fmt.Sprintf(changedTable, ""), " t ", " plain ", 1)}
	if slices.ContainsFunc(cases, func(c nodeChange) bool { return c.check == changedSums }) {
		refused := three.run(ctx, []string{"SET constraints = true", "CREATE TABLE probe (id INT PRIMARY KEY)", "DROP TABLE probe"})
		if refused != nil {
			r.result("**the key is only declared**: %v\n", refused)
		}
		setup = append(setup, fmt.Sprint("SET constraints = ", refused == nil), fmt.Sprintf(changedTable, idKey.definition), o.insertRange(0, o.rows, 1, 0))
	}
	for _, w := range []*writers{&one, &three} {
		if _, err := w.cost(ctx, o.patience, setup); err != nil {
			return err
		}
	}
	return r.compareChanges(ctx, &one, &three, cases)
}

// compareChanges runs the cases. It ends at the first failure, after which the tables may differ.
func (r *nodesReport) compareChanges(ctx context.Context, one, three *writers, cases []nodeChange) error {
	t := newTable(r.out, len("update_tenth"), "CPU ms", "one node", "three nodes", "ratio", "at most", "clock of one", "clock of three")
	var results []string
	for _, c := range cases {
		alone, errOne := one.change(ctx, r.options, c)
		together, errThree := three.change(ctx, r.options, c)
		err := errors.Join(errOne, errThree)
		if err == nil {
			err = three.agree(ctx, one, c.check)
		}
		if err != nil {
			return fmt.Errorf("%s: %w", c.name, err)
		}
		ratio, target := float64(together.cpu)/float64(alone.cpu), ""
		if c.target > 0 {
			target = fmt.Sprint(c.target)
			results = append(results, fmt.Sprintf("%s **%.2f** times one node's CPU%s", c.name, ratio, missed(ratio, c.target)))
		}
		t.row(c.name, milliseconds(alone.cpu), milliseconds(together.cpu), fmt.Sprintf("%.2f", ratio), target,
			milliseconds(alone.took), milliseconds(together.took))
		if c.name == deleteFew {
			ratio = together.slowdown / alone.slowdown
			results = append(results, fmt.Sprintf("a query's slowdown after it is %.2f, **%.2f** times one node's %.2f%s",
				together.slowdown, ratio, alone.slowdown, missed(ratio, slowdownTarget)))
		}
	}
	fmt.Fprintln(r.out)
	for _, text := range results {
		r.result("%s", text)
	}
	return nil
}

func missed(ratio, target float64) string {
	if ratio <= target {
		return ""
	}
	return fmt.Sprintf(", **above the target of %g**", target)
}

// writers are nodes with a session at each.
type writers struct {
	*nodes
	clients  []*remote.Client
	sessions []*engine.Conn
}

// start starts n nodes in a folder below dir. Call close also after an error.
func (w *writers) start(ctx context.Context, o options, dir string, n int, how nodeSetup) (err error) {
	if w.nodes, err = o.startNodes(ctx, filepath.Join(dir, o.folderOf(n, how)), n, how); err != nil {
		return err
	}
	for _, p := range w.list {
		c, err := remote.Connect(ctx, p.addr, remote.ConnectOptions{})
		if err != nil {
			return err
		}
		w.clients, w.sessions = append(w.clients, c), append(w.sessions, engine.NewConn(c))
	}
	return w.awaitVoters(ctx)
}

// awaitVoters waits until the cluster has all its voters, unless its release has no roles.
func (n *nodes) awaitVoters(ctx context.Context) error {
	const role = 7 // the column of SHOW NODES
	waits := func(row []any) bool { return len(row) > role && row[role] != "leader" && row[role] != "voter" }
	voters := min(len(n.list), 5)
	if voters == 4 {
		voters = 3
	}
	for range 300 {
		known, err := read(ctx, n, "SHOW NODES", false)
		if err != nil || len(slices.DeleteFunc(known.Kept, waits)) >= voters {
			return err
		}
		time.Sleep(time.Second / 10)
	}
	return fmt.Errorf("%s: too few have become voters", n.name)
}

func (w *writers) close() (err error) {
	for i, c := range w.clients {
		err = errors.Join(err, w.sessions[i].Close(), c.Close())
	}
	return errors.Join(err, w.nodes.Close())
}

// run sends each list of statements to the next node.
func (w *writers) run(ctx context.Context, turns ...[]string) error {
	for i, turn := range turns {
		for _, text := range turn {
			if err := runOn(ctx, w.name, w.sessions[i%len(w.sessions)], text); err != nil {
				return err
			}
		}
	}
	return nil
}

// A changeCost is the mean cost of a turn.
type changeCost struct {
	cpu, took time.Duration // CPU time of all nodes; wall time
	slowdown  float64       // a query's processor time after the change, divided by that before it
}

// cost measures run, with the work that it leaves for later.
func (w *writers) cost(ctx context.Context, idle time.Duration, turns ...[]string) (changeCost, error) {
	u, err := w.useUntilIdle(ctx, idle, func() error { return w.run(ctx, turns...) })
	n := time.Duration(len(turns))
	return changeCost{cpu: u.all / n, took: u.took / n}, err
}

// change measures a case.
func (w *writers) change(ctx context.Context, o options, c nodeChange) (changeCost, error) {
	if c.name != deleteFew {
		return w.cost(ctx, o.patience, c.turns...)
	}
	before, errBefore := w.measure(ctx, query{SQL: changedGroups}, 3*o.runs)
	cost, err := w.cost(ctx, o.patience, c.turns...)
	after, errAfter := w.measure(ctx, query{SQL: changedGroups}, 3*o.runs)
	cost.slowdown = float64(after.all) / float64(before.all)
	return cost, errors.Join(errBefore, err, errAfter)
}

// agree returns an error unless each node answers a query as the reference does.
func (w *writers) agree(ctx context.Context, reference *writers, text string) error {
	want, err := read(ctx, reference.nodes, text, false)
	if err != nil {
		return err
	}
	for i, c := range w.clients {
		got, err := read(ctx, &nodes{name: w.name, client: c}, text, false)
		if err == nil {
			err = want.differs(got, 0)
		}
		if err != nil {
			return fmt.Errorf("node %d: %w", i, err)
		}
	}
	return nil
}
