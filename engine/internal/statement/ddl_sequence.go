package statement

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"slices"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine/internal/catalog"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/system/task"
	"github.com/eau2db/eau2/internal/tables/access"
	"github.com/eau2db/eau2/internal/tables/names"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// defineSequence makes or alters a sequence.
func (s *statement) defineSequence(st *syntax.DefineSequence) (*Result, error) {
	if st.Owner == nil {
		return s.storeSequence(st)
	}
	ref := syntax.Ref{Name: names.Sequence.Of(st.Name.Name), Pos: st.Name.Pos}
	return s.atomically(ref, func() (*Result, error) { return s.storeSequence(st) }) // the owning table must stay
}

func (s *statement) storeSequence(st *syntax.DefineSequence) (*Result, error) {
	if st.Alters {
		return s.alterSequence(st)
	}
	name, ref, err := s.newName(names.Sequence, st.Name, st.Temporary)
	replaces := err == nil && st.Replace && !s.needsPlainCreate(name)
	if replaces {
		err = s.allowReplace(name)
	}
	if err != nil {
		return nil, err
	}
	q := catalog.NewSequence()
	old, exists := s.catalog().Sequence(name)
	if exists { // the options restart it
		q.Last, q.Called, q.Peak, q.HasPeak = old.Last, old.Called, old.Peak, old.HasPeak
	}
	if err := s.applyOptions(&q, st); err != nil {
		return nil, s.at(st.Name, err)
	}
	q.Monotonic = !exists && !q.Cycle
	s.noteSequence(name)
	err = s.redefine(name, q, replaces)
	if st.Optional && errors.Is(err, cluster.ErrTableExists) {
		return done("%s exists already", name), nil
	} else if err != nil {
		return nil, s.at(syntax.Ref{Name: name, Pos: ref.Pos}, err)
	}
	s.warnNotTemporary("sequence", name, st.Temporary)
	return done("sequence %s created", name), nil
}

func (s *statement) alterSequence(st *syntax.DefineSequence) (*Result, error) {
	ref := syntax.Ref{Name: names.Sequence.Of(st.Name.Name), Pos: st.Name.Pos}
	name, err := s.nameOf(ref.Name)
	if err == nil && !s.now().Has(name) {
		var q *identitySequence
		if q, err = s.planner.identitySequence(s.ctx, st.Name.Name); err == nil {
			err = s.allow(access.Own, q.table)
		}
		if err == nil {
			err = q.alter(st)
		}
	} else if err == nil {
		s.noteSequence(name)
		_, err = s.core.editSequence(s.ctx, name, func(q *catalog.Sequence) error {
			if err := s.recheck(); err != nil {
				return err
			}
			s.core.sequences.giveBack(name, q)
			return s.applyOptions(q, st)
		})
	}
	if st.Optional && errors.Is(err, cluster.ErrNoTable) {
		return done("there was no %s", st.Name.Name), nil
	} else if err != nil {
		return nil, s.at(ref, err)
	}
	return done("sequence %s altered", st.Name.Name), nil
}

// greatestOf returns the greatest value of the type of a sequence.
func greatestOf(q *catalog.Sequence) int64 {
	named, _ := sqltype.Lookup(q.Type, 0)
	_, greatest, _ := named.Range()
	return greatest
}

// applyOptions changes q as st says, and begins a new epoch.
func (s *statement) applyOptions(q *catalog.Sequence, st *syntax.DefineSequence) (err error) {
	was, ascended := greatestOf(q), q.Increment > 0
	q.Type, q.Increment, q.Cycle, q.Epoch = cmp.Or(st.Type, q.Type), *cmp.Or(st.Increment, &q.Increment), *cmp.Or(st.Cycle, &q.Cycle), rand.Text()
	q.Monotonic = q.Monotonic && !q.Cycle && ascended == (q.Increment > 0)
	most, isNew := greatestOf(q), !st.Alters
	lo, hi := int64(1), most
	if q.Increment < 0 {
		lo, hi = -most-1, -1
	}
	if isNew || st.NoMin || q.Min == -was-1 {
		q.Min = lo
	}
	if isNew || st.NoMax || q.Max == was {
		q.Max = hi
	}
	q.Min, q.Max = *cmp.Or(st.Min, &q.Min), *cmp.Or(st.Max, &q.Max)
	q.Start = *cmp.Or(st.Start, &q.Start)
	if isNew && st.Start == nil && q.Increment < 0 {
		q.Start = q.Max
	} else if isNew && st.Start == nil {
		q.Start = q.Min
	}
	if isNew || st.Restarts {
		q.MoveTo(*cmp.Or(st.RestartWith, &q.Start), false)
	}
	switch {
	case q.Increment == 0:
		return sqlstate.New(sqlstate.InvalidParameterValue, "INCREMENT cannot be 0")
	case q.Min >= q.Max || q.Max > most || q.Min < -most-1:
		return sqlstate.Errorf(sqlstate.InvalidParameterValue, "MINVALUE %d must be less than MAXVALUE %d, and both must fit the type %s", q.Min, q.Max, q.Type)
	case st.Owner != nil && st.Owner.Name == "":
		q.Table, q.Column = "", ""
	case st.Owner != nil:
		if q.Table, err = s.nameOf(st.Owner.Name); err != nil || !s.now().Has(q.Table) {
			return s.at(*st.Owner, cmp.Or(err, cluster.ErrNoTable))
		}
		q.Column, err = st.OwnerColumn, s.core.need(s.ctx, q.Table)
	}
	return cmp.Or(err, checkInRange(q, q.Start), checkInRange(q, q.Last))
}

func checkInRange(q *catalog.Sequence, value int64) error {
	if value < q.Min || value > q.Max {
		return sqlstate.Errorf(sqlstate.NumericValueOutOfRange, "%d is not among the values of the sequence, from %d to %d", value, q.Min, q.Max)
	}
	return nil
}

// setOwner tells a sequence the new name of the table or column that owns it.
func (s *statement) setOwner(sequence, table, column string) error {
	s.noteSequence(sequence)
	_, err := s.core.editSequence(s.ctx, sequence, func(q *catalog.Sequence) error {
		q.Table, q.Column = table, column
		return nil
	})
	return err
}

// noteSequence notes that the open transaction, if any, changes a sequence. It then has its lock,
// so its own calls cannot reserve values outside of it. name may be of any kind.
func (s *statement) noteSequence(name string) {
	if t := s.session.Tx; t.Open() && names.Sequence.Has(name) && !slices.Contains(t.sequences, name) {
		t.sequences = append(t.sequences, name)
	}
}

// editSequence changes a sequence in the transaction of ctx, or else in one of its own. It returns
// what it has stored.
func (c *Core) editSequence(ctx context.Context, name string,
	edit func(*catalog.Sequence) error) (catalog.Sequence, error) {
	tx := cluster.TxOf(ctx)
	if tx == nil {
		return c.editSequenceAlone(ctx, name, edit)
	}
	if err := tx.Lock(ctx, name); err != nil {
		return catalog.Sequence{}, err
	}
	q, ok := c.catalog(c.Node.SnapshotOf(ctx)).Sequence(name)
	if !ok {
		return q, fmt.Errorf("sequence %s: %w", name, cluster.ErrNoTable)
	}
	if err := edit(&q); err != nil {
		return q, err
	}
	return q, c.define(ctx, name, q, true)
}

// editSequenceAlone is editSequence in a transaction of its own, whatever ctx has.
func (c *Core) editSequenceAlone(ctx context.Context, name string,
	edit func(*catalog.Sequence) error) (q catalog.Sequence, err error) {
	var limit task.RestartLimit
	for {
		tx := c.Node.Begin()
		if q, err = c.editSequence(tx.Context(ctx), name, edit); err == nil {
			err = tx.Commit(tx.Context(ctx))
		}
		tx.Rollback()
		if !errors.Is(err, cluster.ErrConflict) || ctx.Err() != nil {
			return q, err
		}
		if err := limit.Check(err); err != nil {
			return q, err
		}
	}
}
