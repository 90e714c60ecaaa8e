package statement

import (
	"crypto/rand"
	"fmt"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/catalog"
	"github.com/eau2db/eau2/internal/sqlstate"
)

// storeSequence makes a sequence of the backup, or moves the present one forward to it.
func (r *restorer) storeSequence(o restoredObject) error {
	s := r.s
	saved, ok := catalog.DecodeSequence(o.Text)
	if !ok {
		return fmt.Errorf("the definition of %s is %w", o, column.ErrCorrupt)
	}
	if !r.has[saved.Table] && !(r.isNamed(o) && s.hasOwnerOf(saved)) {
		saved.Table, saved.Column = "", ""
	}
	saved.Epoch = rand.Text() // the values that nodes have reserved may be in the restored rows
	s.noteSequence(o.Name)
	if !s.now().Has(o.Name) {
		return s.core.define(s.ctx, o.Name, saved, false)
	}
	mismatch := r.refuse(sqlstate.DatatypeMismatch, "rename or drop it",
		"%s has another range or direction than in the backup", o)
	return s.advanceSequence(o.Name, saved, r.replaces(o), mismatch)
}

// hasOwnerOf reports whether the column that owns a sequence exists.
func (s *statement) hasOwnerOf(q catalog.Sequence) bool {
	if !s.now().Has(q.Table) {
		return false
	}
	t, err := s.peek(q.Table)
	if err != nil {
		return false
	}
	defer t.Release()
	return t.View() == "" && slices.ContainsFunc(t.Fields(), func(f column.Field) bool { return f.Name == q.Column })
}

// advanceSequence moves a sequence forward to a saved one, whose epoch it gets, and with replace
// also its definition. It returns mismatch if that is not possible.
func (s *statement) advanceSequence(name string, saved catalog.Sequence, replace bool, mismatch error) error {
	_, err := s.core.editSequence(s.ctx, name, func(q *catalog.Sequence) error {
		s.core.sequences.giveBack(name, q)
		other := saved
		if replace {
			*q, other = saved, *q
		}
		q.Epoch = saved.Epoch
		if !q.AdvanceTo(other) {
			return mismatch
		}
		return nil
	})
	return err
}
