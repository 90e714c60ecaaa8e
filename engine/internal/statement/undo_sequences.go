package statement

import (
	"crypto/rand"
	"errors"
	"slices"
	"strings"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/catalog"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/internal/sqltext"
	"github.com/eau2db/eau2/internal/tables/access"
	"github.com/eau2db/eau2/internal/tables/names"
	"github.com/eau2db/eau2/internal/tables/timetravel"
)

// ownerOf returns the column of the version that owned o as its sequence, or "".
func (u *undo) ownerOf(o timetravel.Object) string {
	if q, _ := catalog.DecodeSequence(o.Text); q.Table == u.from.Name && u.find(q.Column) >= 0 {
		return q.Column
	}
	return ""
}

// droppedSequence returns the state in which a sequence comes back.
func (u *undo) droppedSequence(o timetravel.Object) catalog.Sequence {
	q, _ := catalog.DecodeSequence(o.LatestText)
	if kept, _ := catalog.DecodeSequence(o.Text); kept.Called {
		q.Skip(kept.Last)
	}
	q.Epoch = rand.Text() // nodes may have reserved values that the rows have
	q.Table, q.Column = "", u.ownerOf(o)
	if q.Column != "" {
		q.Table = u.table
	}
	return q
}

// continueSequence undoes a restart of the sequence o, which has a name now. If its column comes
// back, that owns it again.
func (u *undo) continueSequence(o timetravel.Object, name string) error {
	present, _ := u.s.catalog().Sequence(name)
	if kept, _ := catalog.DecodeSequence(o.Text); kept.Called && kept.Epoch != present.Epoch {
		if err := u.skipValues(name, kept.Last); err != nil {
			return err
		}
	}
	owner := u.ownerOf(o)
	comesBack := owner != "" && (&definition{Schema: *u.before}).find(owner) < 0
	if comesBack && present.Table == "" && u.s.allow(access.Own, name) == nil {
		return u.s.setOwner(name, u.table, owner)
	}
	return nil
}

// skipRestoredValues moves the sequences of the stored table past the values that its rows have.
func (u *undo) skipRestoredValues() error {
	if u.from.Rows == 0 {
		return nil
	}
	owned := u.s.ownedSequences(u.table)
	for col := range u.Columns {
		part := catalog.Object{Schema: &cluster.Schema{Columns: u.Columns[col : col+1]}}
		used := u.s.catalog().Reachable(part)
		for _, d := range owned {
			if u.find(d.Name) == col && !slices.Contains(used, d.Object) {
				used = append(used, d.Object)
			}
		}
		for _, name := range used {
			if !names.Sequence.Has(name) || !u.mayRepeat(name) {
				continue
			} else if err := u.skipColumn(name, col); err != nil {
				return err
			}
		}
	}
	return nil
}

// mayRepeat reports whether a sequence may be behind the one that has served the version. If not,
// any further values in the rows were written by hand, and must not use it up.
func (u *undo) mayRepeat(name string) bool {
	q, _ := u.s.catalog().Sequence(name)
	id := objectID(u.s.ctx, u.s.now(), name)
	return !q.Monotonic || !slices.ContainsFunc(u.from.objects, func(o timetravel.Object) bool { return o.ID == id })
}

// skipColumn moves a sequence past the values that a column has from it. If the rows do not tell
// these, as with 'no. ' || NEXTVAL(…), it skips all that it gave before it was set back.
func (u *undo) skipColumn(name string, col int) error {
	q, _ := u.s.catalog().Sequence(name)
	if hasBareValues(u.Columns[col]) {
		rows := u.from.rows
		lo, hi, err := u.s.minMax(plan.AllOf(rows), col, rows.Kinds().At(col))
		if err != nil || !hi.Valid {
			return err
		}
		furthest, end := hi.Int, q.Max
		if q.Increment < 0 {
			furthest, end = lo.Int, q.Min
		}
		if q.Min <= furthest && furthest <= q.Max && furthest != end {
			return u.skipValues(name, furthest)
		}
	}
	if !q.HasPeak {
		return nil
	}
	return u.skipValues(name, min(max(q.Peak, q.Min), q.Max))
}

// hasBareValues reports whether c is an integer whose default, if any, only calls NEXTVAL.
func hasBareValues(c cluster.Column) bool {
	text := strings.TrimSpace(sqltext.Unmarked(c.Default))
	isCall := strings.HasPrefix(text, "nextval(") && strings.Index(text, ")") == len(text)-1
	return c.Type == column.Int && (isCall || text == "")
}

// skipValues moves a sequence past a value, unless it is further or cycles.
func (u *undo) skipValues(name string, last int64) error {
	s := u.s
	stored, _ := s.catalog().Sequence(name)
	used := s.core.sequences.state(name, stored)
	moves := used.Skip(last)
	mayBeReserved := stored.HasPeak && s.core.Node.Clustered() // by another node, since a restart
	if stored.Cycle || !moves && !mayBeReserved {
		return nil
	}
	err := s.allow(access.Update, name)
	if errors.Is(err, access.ErrDenied) && stored.HasPeak { // NEXTVAL may skip what it gave before
		err = s.allow(access.Usage, name)
		if stored.Precedes(stored.Peak, last) {
			last = stored.Peak
		}
	}
	if errors.Is(err, access.ErrDenied) {
		Warn(s.ctx, "sequence "+name+" may repeat values of the restored rows: "+err.Error())
		return nil
	} else if err != nil {
		return err
	}
	s.noteSequence(name)
	_, err = s.core.editSequence(s.ctx, name, func(q *catalog.Sequence) error {
		s.core.sequences.giveBack(name, q)
		q.Skip(last)
		q.Epoch = rand.Text()
		return nil
	})
	return err
}
