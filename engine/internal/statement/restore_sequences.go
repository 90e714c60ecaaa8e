package statement

import (
	"crypto/rand"
	"fmt"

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
	if !r.has[saved.Table] {
		saved.Table, saved.Column = "", ""
	}
	saved.Epoch = rand.Text() // the values that nodes have reserved may be in the restored rows
	s.noteSequence(o.Name)
	if !s.now().Has(o.Name) {
		return s.core.define(s.ctx, o.Name, saved, false)
	}
	_, err := s.core.editSequence(s.ctx, o.Name, func(q *catalog.Sequence) error {
		s.core.sequences.giveBack(o.Name, q)
		other := saved
		if r.st.All && r.st.Replace {
			*q, other = saved, *q
		}
		q.Epoch = saved.Epoch
		if !q.AdvanceTo(other) {
			return r.refuse(sqlstate.DatatypeMismatch, "rename or drop it",
				"%s has another range or direction than in the backup", o)
		}
		return nil
	})
	return err
}
