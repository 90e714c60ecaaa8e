package statement

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/tables/timetravel"
)

// Each table numbers its own versions, so only a time names a state of several.

// finishRestoreAt is finishUndo for the versions at p. It warns if they never coexisted, or if one
// number stands for several.
func (s *statement) finishRestoreAt(p timetravel.Point, all []*undo) (*Result, error) {
	at := fmt.Sprintf("AT (TIMESTAMP => '%s+00')", timetravel.FormatTime(commonTime(p, all)))
	r, err := s.finishUndo(all)
	if e := (*syntax.Error)(nil); errors.As(err, &e) && sqlstate.Of(err) == sqlstate.ForeignKeyViolation {
		e.Hint = "restore both tables in one statement, and write " + at
	}
	if err != nil {
		return nil, err
	}
	last := slices.MaxFunc(all, func(a, b *undo) int { return a.from.Time.Compare(b.from.Time) })
	if ended := firstEndedBy(all, last.from.Time); ended != nil {
		Warn(s.ctx, fmt.Sprintf("version %d of %s and version %d of %s were never current together: "+
			"for the state of one time, write %s", ended.from.Number, ended.table, last.from.Number, last.table, at))
	} else if p.Time == nil && len(all) > 1 {
		Warn(s.ctx, "each table numbers its own versions: for the state of one time, write "+at)
	}
	return r, nil
}

// commonTime returns the time to propose in place of p. For a number, that is just before the
// change that the first table undoes.
func commonTime(p timetravel.Point, all []*undo) time.Time {
	switch first := all[0].from; {
	case p.Time != nil && firstEndedBy(all, *p.Time) != nil:
		return p.Time.Truncate(time.Minute) // no table has a gap there
	case p.Time != nil:
		return *p.Time
	case first.Until.IsZero():
		return first.Time
	default:
		return first.Until.Add(-time.Microsecond)
	}
}

// firstEndedBy returns the first table whose version was no longer current at a time, or nil.
func firstEndedBy(all []*undo, t time.Time) *undo {
	for _, u := range all {
		if u.from.EndedBy(t) {
			return u
		}
	}
	return nil
}
