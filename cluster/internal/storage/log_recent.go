package storage

import (
	"cmp"
	"slices"
)

// recent sums up the Effects of the last commits to a table. Only open transactions need that, so
// it is not stored: each node derives it from the records that it applies. It never changes.
type recent struct {
	since uint64 // the Version of the last change; later ones are appends and retention
	reads []Read // for each table that writers have read, the last such Version; oldest first

	appended int64      // the rows that later commits have appended; they are those of logStream
	last     []lastRows // the end of Chunks, as far as its order is known
	stamp    uint64     // the greatest Stamp among the rows before these
}

type lastRows struct {
	AppendedRows
	expired bool // the rows are no longer there
}

const (
	logStream      = 0
	maxLastRanges  = 2 * MaxExpired
	maxRecentReads = 4 * MaxReads
)

// recentOf returns what is known of t, which may be nil.
func recentOf(t *TableState) recent {
	switch {
	case t == nil:
		return recent{}
	case t.recent == nil:
		return recent{since: t.Version, stamp: t.Adopted}
	}
	return *t.recent
}

// ApplyEffect moves the Effect of e into its new state, which must not be in use yet. old is the
// state before e, or nil.
func (e *Edit) ApplyEffect(old *TableState) {
	effect, t := e.Effect, e.New
	e.Effect = Effect{}
	if t == nil {
		return
	}
	r := recentOf(old)
	r.addReads(effect.Reads, t.Version)
	switch {
	case effect.KeepsOrder:
		r.addRows(effect)
	case old != nil && old.Version == t.Version: // the rows may be sorted
		r.last, r.stamp = nil, t.Adopted
	default:
		r = recent{since: t.Version, stamp: t.Adopted, reads: r.reads}
	}
	t.recent = nil
	if r.since != t.Version || len(r.reads)+len(r.last) > 0 {
		t.recent = &r
	}
}

func (r *recent) addReads(ids []string, version uint64) {
	if len(ids) == 0 {
		return
	}
	r.reads = slices.DeleteFunc(slices.Clone(r.reads), func(old Read) bool { return slices.Contains(ids, old.ID) })
	for _, id := range ids {
		r.reads = append(r.reads, Read{id, version})
	}
	if surplus := len(r.reads) - maxRecentReads; surplus > 0 {
		r.reads = r.reads[surplus:]
		r.reads[0].ID = AnyTable
	}
}

func (r *recent) addRows(e Effect) {
	r.last = slices.Clone(r.last)
	for _, rows := range e.Adopted {
		r.push(rows)
	}
	r.push(AppendedRows{RowRange: RowRange{logStream, r.appended, r.appended + e.Appended}})
	r.appended += e.Appended
	if len(e.Expired) > 0 {
		r.expire(e.Expired)
	}
	r.forget(max(len(r.last)-maxLastRanges, 0))
}

func (r *recent) push(rows AppendedRows) {
	if rows.Len() <= 0 {
		return
	}
	if len(r.last) > 0 {
		end := &r.last[len(r.last)-1]
		if !end.expired && end.Stream == rows.Stream && end.Hi == rows.Lo {
			end.Hi = rows.Hi
			return
		}
	}
	r.last = append(r.last, lastRows{AppendedRows: rows})
}

// expire applies an Effect.Expired.
func (r *recent) expire(expired RowRanges) {
	var all []lastRows // in reverse order
	distance, unknown := int64(0), 0
	isUnknown := func() bool { return len(expired) >= MaxExpired && distance >= expired[len(expired)-1].Hi }
	add := func(rows lastRows) {
		all = append(all, rows)
		if isUnknown() {
			unknown++
		}
	}
	for _, rows := range slices.Backward(r.last) {
		if rows.expired {
			add(rows)
			continue
		}
		for part, isExpired := range expired.Split(RowRange{Lo: distance, Hi: distance + rows.Len()}) {
			rows.Lo, rows.expired = rows.Hi-part.Len(), isExpired
			add(rows)
			rows.Hi, distance = rows.Lo, part.Hi
		}
	}
	slices.Reverse(all)
	r.last = all
	r.forget(unknown)
}

// forget removes the first n ranges of r.last.
func (r *recent) forget(n int) {
	for _, rows := range r.last[:n] {
		r.stamp = max(r.stamp, rows.Stamp)
	}
	r.last = r.last[n:]
}

// ChangedSince reports whether t, which may be nil, may have had more than appends, retention and
// compactions since a Version.
func (t *TableState) ChangedSince(version uint64) bool {
	return version < recentOf(t).since || version > cmp.Or(t, &TableState{}).Version
}

// ReadsSince returns the ids of the tables that the writers of t have read since a Version, or
// AnyTable. t may be nil.
func (t *TableState) ReadsSince(version uint64) (ids []string) {
	for _, r := range recentOf(t).reads {
		if r.Version > version {
			ids = append(ids, r.ID)
		}
	}
	return ids
}

// Tail returns the rows of t.Chunks that an earlier state does not account for, by their distance
// from the last row. known is false if they cannot be told from the others.
func (t *TableState) Tail(earlier *TableState) (tail RowRanges, known bool) {
	r, seen := recentOf(t), earlier.AdoptedRows
	if t.ChangedSince(earlier.Version) || r.stamp > earlier.Adopted {
		return nil, false
	}
	if earlier.Version > r.since {
		seen = seen.With(RowRange{logStream, 0, recentOf(earlier).appended})
	}
	var found, distances []RowRange
	distance := int64(0)
	for _, rows := range slices.Backward(r.last) {
		for part, isSeen := range seen.Split(rows.RowRange) {
			if isSeen || rows.Stamp > 0 && rows.Stamp <= earlier.Adopted {
				continue
			}
			found = append(found, part)
			if !rows.expired {
				distances = append(distances, RowRange{Lo: distance + rows.Hi - part.Hi, Hi: distance + rows.Hi - part.Lo})
			}
		}
		if !rows.expired {
			distance += rows.Len()
		}
	}
	all := seen.With(found...)
	return tail.With(distances...), all.ContainsAll(t.AdoptedRows) && all.Contains(RowRange{logStream, 0, r.appended})
}

// TakeVersion makes t, which no State has, a successor of the version that another state has.
func (t *TableState) TakeVersion(of *TableState) { t.Version, t.recent = of.Version, of.recent }
