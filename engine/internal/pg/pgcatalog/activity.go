package pgcatalog

import (
	"slices"
	"strconv"
	"strings"
	"time"
)

// Activity is a row of pg_stat_activity.
type Activity struct {
	ProcessID                   int64
	Addr                        string // "" if the viewer may not see it
	User, Database, Application string
	State, Query                string
	WaitType, WaitEvent         string // "" unless it waits
	TLS                         bool

	Begun, TransactionBegun, QueryBegun, StateBegun time.Time // zero if there is none
}

func (a Activity) row() row {
	r := record{
		"pid": a.ProcessID, "usename": a.User, "datname": a.Database, "application_name": a.Application,
		"state": a.State, "query": a.Query, "backend_type": "client backend", "ssl": a.TLS,
		"client_addr": hostOf(a.Addr), "client_port": portOf(a.Addr),
		"backend_start": timeOf(a.Begun), "xact_start": timeOf(a.TransactionBegun), "query_start": timeOf(a.QueryBegun),
		"state_change": timeOf(a.StateBegun),
	}
	if a.WaitType != "" {
		r["wait_event_type"], r["wait_event"] = a.WaitType, a.WaitEvent
	}
	return r
}

func timeOf(t time.Time) any {
	return choose[any](t.IsZero(), nil, t.UTC().Format("2006-01-02 15:04:05.999999"))
}

// Lock is a row of pg_locks.
type Lock struct {
	Type, Kind string // the locktype, and the kind in eau2's words
	Subject    string // the stored name of a table, or the key of an advisory lock
	Shared     bool
	Owner      string // the id of the transaction or statement
	// ProcessID is 0 unless the owner is a connection of this node. So are those of the Blockers.
	ProcessID int64
	WaitBegun time.Time // zero if the lock is held
	Blockers  []int
}

// lockRows returns those of pg_locks. The locks of an owner that look alike there are one row.
func (c *Catalog) lockRows() (rows []row) {
	type key struct {
		owner, subject, mode string
		isHeld               bool
	}
	seen := map[key]bool{}
	for _, l := range c.AllLocks() {
		k := key{l.Owner, l.Subject, l.mode(), l.WaitBegun.IsZero()}
		if seen[k] {
			continue
		}
		seen[k] = true
		r := record{
			"locktype": l.Type, "virtualtransaction": l.Owner, "pid": choose[any](l.ProcessID == 0, nil, l.ProcessID),
			"mode": k.mode, "granted": k.isHeld, "waitstart": timeOf(l.WaitBegun),
		}
		if l.Type == "advisory" {
			r["classid"], r["objid"], r["objsubid"] = advisoryIDs(l.Subject)
		} else if table := stored(c.list(), l.Subject); table != nil {
			r["relation"] = table.oid
		}
		rows = append(rows, r)
	}
	return rows
}

// mode returns PostgreSQL's mode that excludes about the same statements.
func (l Lock) mode() string {
	if l.Shared {
		return "RowExclusiveLock"
	}
	return "ExclusiveLock"
}

// advisoryIDs returns the key of an advisory lock as pg_locks has it: in halves, and with the number
// of its arguments.
func advisoryIDs(key string) (classID, objID, objSubID int64) {
	firstText, secondText, isPair := strings.Cut(key, ",")
	first, _ := strconv.ParseInt(firstText, 10, 64) // 0 for a key that is no number
	second, _ := strconv.ParseInt(secondText, 10, 64)
	if isPair {
		return int64(uint32(first)), int64(uint32(second)), 2
	}
	return int64(uint32(first >> 32)), int64(uint32(first)), 1
}

// blockingPIDs is pg_blocking_pids. As for PostgreSQL's prepared transactions, 0 stands for work
// without a process id here.
func (c *Catalog) blockingPIDs(a arguments) any {
	pids := []int{}
	for _, l := range c.AllLocks() {
		if l.ProcessID != 0 && l.ProcessID == number(a[0]) {
			pids = append(pids, l.Blockers...)
		}
	}
	slices.Sort(pids)
	return slices.Compact(pids)
}
