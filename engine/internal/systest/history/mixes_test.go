//go:build unix

package history

import (
	"math/rand/v2"
	"slices"
	"time"
)

// mix is the workload of a round. Small mixes make two kinds of writers meet often, and some paths
// are only taken while a kind is absent: a single node commits in another way until it has a log.
type mix struct {
	name     string
	keys     []keyKind  // of its tables; the first is noKey
	sessions [][]action // what each session chooses from
	kills    int        // on a single node; a cluster then always has faults
	retain   bool       // the tables have retention
	undo     bool       // the tables have a history
	strict   bool       // the tables are strict, which CREATE OR REPLACE would not keep
	jobs     []job      // see withJobs
	grants   bool       // there is a role for grantOrRevoke
	large    bool       // sessions run writeLarge
	// undisturbed rules out faults. A table that one side of a cut renames and the other replaces
	// becomes two, which the model cannot express.
	undisturbed bool
}

const (
	shortRound = 1500 * time.Millisecond
	// longRound is enough for compaction, and for a cluster to declare a killed node dead.
	longRound = 10 * time.Second
	// firstRetention is when retention runs, after a node's start or the table's creation.
	firstRetention = 10 * time.Second
)

// duration returns how long the sessions run. The first pass is short, so that a short run has most
// of the mixes.
func (m *mix) duration(r *rand.Rand, pass int) time.Duration {
	switch {
	case m.retain:
		return firstRetention + shortRound
	case m.large && pass == 0:
		return 2 * shortRound
	case m.large, pass > 0 && r.IntN(5) == 0:
		return longRound
	}
	return shortRound
}

var (
	insert       = alone("INSERT", (*session).insert)
	insertSelect = alone("INSERT … SELECT", (*session).insertSelect)
	copyIn       = alone("COPY", (*session).copyIn)
	update       = alone("UPDATE", (*session).update)
	deleteRow    = alone("DELETE", (*session).deleteRow)
	upsert       = alone("upsert", (*session).upsert)
	replace      = alone("CREATE OR REPLACE", (*session).replace)
	vacuum       = alone("VACUUM", (*session).vacuum)

	loads    = []action{insert, insert, copyIn, insertSelect}
	rowReads = []action{alone("read", (*session).read), alone("read", (*session).readAll), readTwice}
	reads    = append(slices.Clone(rowReads), alone("list", (*session).listTables))

	readsAndInserts = slices.Concat(reads, []action{insert})

	rowChanges = []statement{(*session).insert, (*session).copyIn, (*session).update, (*session).upsert, (*session).deleteRow}
	allChanges = append([]statement{(*session).insertSelect, (*session).replace, (*session).readForUpdate}, rowChanges...)

	// changes is all that waits for locks.
	changes = []action{
		update, deleteRow, upsert, replace, vacuum, alter, replaceWithColumn,
		dropAndCreate(readCommitted), dropAndCreate(serializable),
		transaction(readCommitted, allChanges...), transaction(serializable, allChanges...),
	}
)

// bothLevels returns the transactions of some statements at each level.
func bothLevels(statements ...statement) []action {
	return []action{transaction(readCommitted, statements...), transaction(serializable, statements...)}
}

// mixes returns the mixes of a pass, in the order in which they run.
func mixes(r *rand.Rand) []*mix {
	one, two, three := []keyKind{noKey}, []keyKind{noKey, declaredKey}, []keyKind{noKey, declaredKey, enforcedKey}
	inserts, copies := []action{insert}, []action{copyIn}
	upserts := append(bothLevels((*session).upsert), transaction(serializable, (*session).upsert), upsert)
	rows := bothLevels(rowChanges...)
	kept := []action{update, deleteRow, upsert, insert, vacuum, alter, rows[0], rows[1]}
	maybe := func() bool { return r.IntN(2) == 0 }
	jobMix := func(name string, appenders int, jobs ...job) *mix {
		return (&mix{name: name, keys: one, kills: r.IntN(2) * 2}).withJobs(appenders, jobs...)
	}
	rivals := []action{contestSchema, contestRole, contestIndex}
	sales, deletions := []action{bookSale}, []action{deleteElsewhere}
	retention := &mix{name: "retention", keys: two, retain: true, sessions: [][]action{kept, kept, loads, loads, reads, {backup}}}
	return []*mix{
		(&mix{name: "jobs", keys: one}).withJobs(1, report, rotation, migration, archiving, waits),
		{name: "replace-in-transactions", keys: one, sessions: [][]action{
			{transaction(readCommitted, (*session).insert, (*session).replace), dropAndCreate(readCommitted)}, loads, readsAndInserts,
		}},
		{name: "alter", keys: one, strict: maybe(), sessions: [][]action{{alter}, inserts, inserts, inserts, inserts, copies, copies, copies, loads, reads}},
		{name: "snapshots", keys: two, sessions: [][]action{
			{parentThenChild}, {parentThenChild}, {changeChildren}, {changeChildren, rows[0], rows[1]}, reads,
		}},
		{name: "skew", keys: two, strict: r.IntN(4) > 0, undo: maybe(), sessions: [][]action{{closeBooks}, sales, sales, sales, reads}},
		{name: "large", keys: one, large: true, kills: 2, sessions: [][]action{
			{writeLarge}, {writeLarge}, {writeLarge}, {readLarge, insert, update},
		}},
		{name: "rivals", keys: one, grants: true, kills: r.IntN(2) * 2, sessions: [][]action{
			{contestSchema}, {contestRole}, {contestIndex}, rivals, rivals, {grantOrRevoke, replace, insert},
		}},
		{name: "upserts", keys: three, sessions: [][]action{upserts, upserts, upserts, upserts, reads}},
		{name: "crash-while-replacing", keys: one, kills: 12, sessions: [][]action{
			{replace}, {replace}, {replace, dropAndCreate(readCommitted)}, readsAndInserts,
		}},
		{name: "undo", keys: three, undo: true, grants: true, kills: 2, sessions: [][]action{
			{spoilAndRestore}, {readPast}, {grantOrRevoke}, {backupAndRestore}, kept, {replace, update}, loads, reads,
		}},
		{name: "vacuum", keys: two, strict: maybe(), undo: maybe(), sessions: [][]action{{update, deleteRow, vacuum, insert}, copies, loads, loads, reads}},
		{name: "replace", keys: one, sessions: [][]action{inserts, inserts, inserts, {replace, replaceWithColumn}, loads, reads}},
		{name: "everything", keys: three, kills: 2, sessions: [][]action{changes, changes, changes, loads, loads, reads, {backup}}},
		{name: "backup", keys: three, sessions: [][]action{rows, rows, rows, inserts, {backup}}},
		{name: "rename", keys: two, undisturbed: true, sessions: [][]action{{renameAndBack}, changes, changes, loads, loads, reads}},
		randomMix(r, three),
		{name: "transactions", keys: three, strict: maybe(), undo: maybe(), kills: 2, sessions: [][]action{rows, rows, rows, kept, kept, loads, reads}},
		{name: "rename-beside-changes", keys: three, sessions: [][]action{{renameAndBack}, kept, kept, loads, reads}},
		{name: "undrop", keys: three, undo: true, grants: true, kills: 2, sessions: [][]action{
			{dropAndUndrop}, {grantOrRevoke}, {spoilAndRestore}, kept, kept, loads, rowReads,
		}},
		{name: "grants", keys: three, grants: true, kills: 2, sessions: [][]action{
			{grantOrRevoke}, {backupAndRestore}, kept, {replace, vacuum}, loads, loads, reads,
		}},
		{name: "deletes", keys: two, strict: maybe(), kills: 2, sessions: [][]action{
			deletions, deletions, deletions, deletions, deletions, deletions, rows,
		}},
		jobMix("report", 3, report),
		jobMix("rotation", 3, rotation),
		jobMix("migration", 3, migration),
		jobMix("archiving", 3, archiving),
		(&mix{name: "waits", keys: one, undisturbed: true}).withJobs(0, waits),
		retention.withJobs(1, report),
	}
}

// randomMix returns a mix of a few kinds of changes.
func randomMix(r *rand.Rand, keys []keyKind) *mix {
	some := slices.Clone(changes)
	r.Shuffle(len(some), func(i, j int) { some[i], some[j] = some[j], some[i] })
	some = some[:1+r.IntN(3)]
	return &mix{name: "random", keys: keys[:1+r.IntN(len(keys))], kills: r.IntN(2) * 3, sessions: [][]action{some, some, loads, loads, loads, reads}}
}
