//go:build unix

package history

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"
)

const (
	overruledCommit anomaly = "overruled commit"
	missingWarning  anomaly = "missing warning"
)

// disputePrefix begins the names of all that disputes create.
const disputePrefix = "dispute"

// dispute is DDL on both sides of a partition. It has tables of its own, since those of the
// sessions must outlast the round. In its statements, # stands for its prefix.
//
// The table #t has the id 1 before the partition, and the majority inserts the id 2. The lone node
// has not seen that row, so in the end one of the dispute's tables must have it.
type dispute struct {
	prefix   string
	before   []string
	majority []string
	lone     string
	intact   string // a query that must return both ids in the end, or ""
}

func (d *dispute) expand(sql string) string { return strings.ReplaceAll(sql, "#", d.prefix) }

func (d *dispute) String() string {
	return d.expand(fmt.Sprintf("after %q, the majority ran %q and a lone node %q", d.before, d.majority, d.lone))
}

const (
	createPlain = "CREATE TABLE #t (id bigint)"
	createKeyed = "CREATE TABLE #t (id bigint PRIMARY KEY) WITH (constraints = true)"
	insertOne   = "INSERT INTO #t VALUES (1)"
	insertTwo   = "INSERT INTO #t VALUES (2)"
	renameTable = "ALTER TABLE #t RENAME TO #renamed"
)

// tableDisputes returns the disputes in which the lone node runs a statement on #t.
func tableDisputes(lone string) []*dispute {
	plain, keyed := []string{createPlain, insertOne}, []string{createKeyed, insertOne}
	renames := []string{renameTable, "INSERT INTO #renamed VALUES (2)"}
	refers := []string{insertTwo, "SET strict = true; CREATE TABLE #child (id bigint REFERENCES #t)"}
	return []*dispute{
		{before: plain, lone: lone, majority: []string{insertTwo}},
		{before: keyed, lone: lone, majority: []string{insertTwo}},
		{before: plain, lone: lone, majority: []string{"UPDATE #t SET id = 2"}},
		{before: plain, lone: lone, majority: renames, intact: "FROM #renamed"},
		{before: keyed, lone: lone, majority: renames, intact: "FROM #renamed"},
		{before: keyed, lone: lone, majority: refers, intact: "FROM #t"},
	}
}

// objectDisputes returns those in which it drops something that the majority has begun to use.
func objectDisputes() []*dispute {
	const fill = "INSERT INTO #t (id) VALUES (1), (2)"
	return []*dispute{{
		before:   []string{"CREATE TYPE #mood AS ENUM ('calm')"},
		majority: []string{"CREATE TABLE #t (id bigint, mood #mood DEFAULT 'calm')", fill},
		lone:     "DROP TYPE #mood",
		intact:   "FROM #t WHERE mood = 'calm'::#mood",
	}, {
		before:   []string{"CREATE SEQUENCE #numbers"},
		majority: []string{"CREATE TABLE #t (id bigint, number bigint DEFAULT nextval('#numbers'))", fill},
		lone:     "DROP SEQUENCE #numbers",
		intact:   "SELECT id, nextval('#numbers') FROM #t",
	}, {
		before:   []string{"CREATE SCHEMA #schema", "CREATE TABLE #schema.#t AS SELECT 1 AS id"},
		majority: []string{"INSERT INTO #schema.#t VALUES (2)"},
		lone:     "DROP SCHEMA #schema CASCADE",
		intact:   "FROM #schema.#t",
	}}
}

// chooseDisputes returns a random third of all disputes.
func (in *injector) chooseDisputes() (chosen []*dispute) {
	all := slices.Concat(
		tableDisputes("DROP TABLE IF EXISTS #t"),
		tableDisputes("ALTER TABLE #t RENAME TO #moved"),
		tableDisputes("CREATE OR REPLACE TABLE #t AS SELECT 3 AS id"),
		objectDisputes(),
	)
	for _, i := range in.rand.Perm(len(all))[:len(all)/3] {
		all[i].prefix = fmt.Sprint(disputePrefix, in.unique(), "_")
		chosen = append(chosen, all[i])
	}
	return chosen
}

// splitDDL separates a node from the others, and plays disputes while the sessions go on. Either
// the network is cut, or the two sides are up in turn.
func (in *injector) splitDDL(lone *node, hold time.Duration) error {
	disputes, others := in.chooseDisputes(), in.membersExcept(lone)
	speaker := others[in.rand.IntN(len(others))]
	if err := in.prepareDisputes(speaker, disputes); err != nil {
		return err
	}
	inTurn := in.rand.IntN(2) == 0 || lone.host == nil
	err := in.whileHealthy(func() error {
		if inTurn {
			in.killAll(lone)
		} else {
			in.dropPackets([]*node{lone}, others)
			in.dropPackets(others, []*node{lone})
		}
		return nil
	})
	if err != nil {
		return err
	}
	in.disputes = append(in.disputes, disputes...)
	time.Sleep(hold)
	if !inTurn && in.rand.IntN(2) == 0 {
		return errors.Join(in.playLoneSide(lone, disputes), in.playMajority(speaker, disputes))
	}
	if err := in.playMajority(speaker, disputes); err != nil {
		return err
	}
	if inTurn {
		if err := in.startAlone(lone); err != nil {
			return err
		}
	}
	return in.playLoneSide(lone, disputes)
}

// prepareDisputes creates what the disputes are about, and waits until all members list it.
func (in *injector) prepareDisputes(n *node, disputes []*dispute) error {
	if err := in.awaitMembers(); err != nil {
		return err
	}
	for _, d := range disputes {
		for _, sql := range d.before {
			if _, err := in.insist(n, d.expand(sql)); err != nil {
				return err
			}
		}
	}
	return awaitAnswers(in.members(), tableNames, "new tables are missing", func(a *answer) bool {
		return !slices.ContainsFunc(disputes, func(d *dispute) bool {
			return slices.Contains(d.before, insertOne) && !slices.Contains(a.column("table_name"), d.expand("#t"))
		})
	})
}

// startAlone kills the other nodes for the rest of the episode, and starts one that has missed
// commits. Its queries must warn.
func (in *injector) startAlone(n *node) error {
	in.kill(in.membersExcept(n))
	in.healthy = nil
	if err := in.startAll(n); err != nil {
		return err
	}
	a, err := in.attempt(n, "SELECT count(*) FROM "+in.defined[0].name)
	if err == nil && len(a.warnings) == 0 {
		in.report(missingWarning, "%s has seen no other node since its start, and answers a query", n)
	}
	return nil
}

func (in *injector) playMajority(n *node, disputes []*dispute) error {
	if err := in.awaitChanges([]*node{n}); err != nil {
		return err
	}
	for _, d := range disputes {
		for _, sql := range d.majority {
			clean, err := in.insist(n, d.expand(sql))
			if err != nil {
				return err
			}
			if sql == renameTable && !clean { // on a busy machine, this side may have lacked a majority too
				d.intact = ""
			}
		}
	}
	return nil
}

// playLoneSide runs the statements of the lone node. Each must fail or warn.
func (in *injector) playLoneSide(n *node, disputes []*dispute) error {
	for _, d := range disputes {
		a, err := in.attempt(n, d.expand(d.lone))
		if err != nil && codeOf(err) == "" {
			return err
		}
		if err == nil && len(a.warnings) == 0 {
			in.report(missingWarning, "%s", d)
		}
	}
	return nil
}

// checkDisputes waits until each member has what the majority did in all disputes so far.
func (r *round) checkDisputes() error {
	var overruled []string
	err := eventually(func() (retry bool, err error) {
		overruled = nil
		for _, d := range r.disputes {
			if problem := d.check(r.members()); problem != nil {
				overruled = append(overruled, fmt.Sprintf("%v\n%s", problem, d))
				err = errUnsettled
			}
		}
		return true, err
	})
	for _, text := range overruled {
		r.report(overruledCommit, "%s", text)
	}
	return err
}

func (d *dispute) check(nodes []*node) error {
	for _, n := range nodes {
		if err := d.checkAt(n); err != nil {
			return err
		}
	}
	return nil
}

func (d *dispute) checkAt(n *node) error {
	if d.intact != "" {
		return n.expectIDs(d.expand(d.intact), "1", "2")
	}
	a, err := n.ask(tableNames, *within)
	if err != nil {
		return err
	}
	var queries []string
	for _, name := range a.column("table_name") {
		if strings.HasPrefix(name, d.prefix) {
			queries = append(queries, `SELECT id FROM "`+name+`"`)
		}
	}
	if queries == nil {
		return fmt.Errorf("no table is left at %s", n)
	}
	return n.expectIDs(strings.Join(queries, " UNION ALL "), "2")
}

// expectIDs returns an error unless the column id of a query has all of some values.
func (n *node) expectIDs(sql string, ids ...string) error {
	a, err := n.ask(sql, *within)
	if err != nil {
		return err
	}
	for _, id := range ids {
		if !slices.Contains(a.column("id"), id) {
			return fmt.Errorf("%s at %s lacks the id %s: %s", sql, n, id, a.Rows)
		}
	}
	return nil
}
