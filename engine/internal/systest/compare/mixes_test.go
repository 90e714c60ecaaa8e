package compare

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"time"
)

// All mixes have this budget. A join that builds on all visits holds about half of it.
const (
	mixBudget = "64MB"
	mixVisits = 500_000
)

var mixTables = []string{
	fmt.Sprintf("CREATE TABLE visits AS SELECT i AS id, i %% 100 AS shop, md5(i::VARCHAR) AS page FROM range(%d) g(i)",
		mixVisits),
	"CREATE TABLE sales AS SELECT id, shop, page, 0 AS units FROM visits WHERE id < 120000",
}

// role says how a step runs, and how long.
type role int

const (
	finite     role = iota
	endless         // runs until the other steps have ended
	idleCursor      // fetches some rows, and stays open until the other steps have ended
	backup          // its text lacks the place
)

// step is a statement with a connection of its own.
type step struct {
	name  string
	role  role
	sql   string
	pause time.Duration // the next step begins after it, or when this one has its answer
}

type mix []step

func (m mix) String() string {
	var b strings.Builder
	for i, s := range m {
		fmt.Fprintf(&b, "%2d %s, then up to %v: %s\n", i+1, s.name, s.pause, s.sql)
	}
	return b.String()
}

// generateMix returns some steps that hold memory for long, and others among and after them.
func generateMix(seed uint64, number int) (m mix) {
	r := rand.New(rand.NewPCG(seed, uint64(number)))
	for range 1 + r.IntN(2) {
		m = append(m, longStep(r, m))
	}
	for range r.IntN(6) {
		m = append(m, largeStep(r))
	}
	for range 2 + r.IntN(4) {
		m = append(m, shortStep(r))
	}
	rest := m[1:]
	r.Shuffle(len(rest), func(i, k int) { rest[i], rest[k] = rest[k], rest[i] })
	return append(m, shortStep(r))
}

func between(r *rand.Rand, least, most int) int { return least + r.IntN(most-least+1) }

func pauseUpTo(r *rand.Rand, milliseconds int) time.Duration {
	return time.Duration(between(r, milliseconds/10, milliseconds)) * time.Millisecond
}

// longStep adds no second endless join, since two could leave too little memory for any other step.
func longStep(r *rand.Rand, earlier mix) step {
	const join = "SELECT count(*) FROM range(%d) g(i) JOIN (FROM visits WHERE id < %d) v ON id = i %% %[2]d " +
		"WHERE page > i::VARCHAR"
	built := between(r, mixVisits/5, mixVisits)
	hasEndless := slices.ContainsFunc(earlier, func(s step) bool { return s.role == endless })
	switch n := r.IntN(4); {
	case n < 2 && !hasEndless:
		return step{"endless join", endless, fmt.Sprintf(join, int64(1e11), built), pauseUpTo(r, 1500)}
	case n < 3:
		return step{"long join", finite, fmt.Sprintf(join, between(r, 5e6, 15e6), built), pauseUpTo(r, 500)}
	}
	sql := []string{"FROM visits JOIN sales USING (shop)", "FROM visits ORDER BY page", "FROM visits"}[r.IntN(3)]
	return step{"idle cursor", idleCursor, "SELECT * " + sql, pauseUpTo(r, 1000)}
}

const (
	groupsQuery = "SELECT count(*) FROM (SELECT page FROM visits WHERE id < %d GROUP BY page) t"
	sortQuery   = "SELECT max(r * id) FROM (SELECT id, row_number() OVER (ORDER BY page) r FROM visits WHERE id < %d) t"
)

func largeStep(r *rand.Rand) step {
	rows, pause := between(r, mixVisits/3, mixVisits), pauseUpTo(r, 200)
	switch r.IntN(6) {
	case 0:
		const sql = "UPDATE sales SET units = units + 1 WHERE page IN (SELECT page FROM visits WHERE id < %d)"
		return step{"large UPDATE", finite, fmt.Sprintf(sql, rows), pause}
	case 1:
		return step{"BACKUP", backup, "BACKUP INTO", pause}
	case 2, 3:
		return step{"large sort", finite, fmt.Sprintf(sortQuery, rows), pause}
	}
	return step{"large GROUP BY", finite, fmt.Sprintf(groupsQuery, rows), pause}
}

func shortStep(r *rand.Rand) step {
	rows, pause := between(r, mixVisits/50, mixVisits/6), pauseUpTo(r, 300)
	switch r.IntN(5) {
	case 0:
		return step{"scan", finite, fmt.Sprint("SELECT max(page) FROM visits WHERE shop = ", r.IntN(100)), pause}
	case 1:
		return step{"small UPDATE", finite, fmt.Sprint("UPDATE sales SET units = 1 WHERE id = ", rows), pause}
	case 2:
		return step{"medium sort", finite, fmt.Sprintf(sortQuery, rows), pause}
	case 3:
		return step{"small GROUP BY", finite, fmt.Sprintf(groupsQuery, rows/10), pause}
	}
	return step{"medium GROUP BY", finite, fmt.Sprintf(groupsQuery, rows), pause}
}
