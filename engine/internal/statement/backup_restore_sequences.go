package statement

import (
	"crypto/rand"
	"fmt"
	"maps"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/backup"
	"github.com/eau2db/eau2/engine/internal/catalog"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/tables/names"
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

// copySequences gives the copy of a table its own sequences, and adds their names to renamed. A
// sequence stays shared if a restored type or macro uses it.
func (r *restorer) copySequences(objects []backup.Object, table backup.Object, renamed map[string]string) {
	parts := r.s.catalog().Dependencies(table.Object)
	for i, o := range objects {
		q, ok := catalog.DecodeSequence(o.Text)
		if !names.Sequence.Has(o.Name) || !ok {
			continue
		}
		uses := func(d catalog.Dependency) bool { return d.Part == catalog.Default && d.On == o.Name }
		if at := slices.IndexFunc(parts, uses); at >= 0 && q.Table != table.Name {
			q.Table, q.Column = table.Name, parts[at].Name
		}
		shares := func(other backup.Object) bool {
			isOnIt := func(d catalog.Dependency) bool { return d.On == o.Name }
			return !other.IsTable() && slices.ContainsFunc(r.s.catalog().Dependencies(other.Object), isOnIt)
		}
		if q.Table == "" || slices.ContainsFunc(objects, shares) {
			continue
		}
		advanced := q // the copy may take the place of its original, whose ids must not repeat
		if present, exists := r.s.catalog().Sequence(o.Name); exists && advanced.AdvanceTo(present) {
			q = advanced
		}
		objects[i].Text, _ = q.Encode()
		if other := r.otherUserOf(o.Name, table.Name); other != "" {
			Warn(r.s.ctx, fmt.Sprintf("%s shares %s with %s, but its copy gets a sequence of its own, "+
				"so their keys can repeat: ALTER TABLE … SET DEFAULT shares it again", names.Show(table.Name), o, other))
		}
		renamed[o.Name] = r.sequenceOfCopy(renamed[table.Name], o.Name, renamed)
	}
}

// otherUserOf returns another table whose default uses a sequence, or "".
func (r *restorer) otherUserOf(sequence, table string) string {
	for _, d := range r.s.catalog().Dependents(r.s.ctx, sequence, false) {
		if d.Part == catalog.Default && d.Object != table {
			return names.Show(d.Object)
		}
	}
	return ""
}

// sequenceOfCopy returns a stored name that is free, or that the table with the name has already.
func (r *restorer) sequenceOfCopy(table, sequence string, renamed map[string]string) string {
	taken := slices.Collect(maps.Values(renamed))
	for plain := table + "_" + names.Own(sequence); ; plain += "_" {
		name := names.Sequence.Of(plain)
		q, exists := r.s.catalog().Sequence(name)
		isOfAnother := exists && q.Table != table
		if !isOfAnother && !r.s.now().Has(plain) && !slices.Contains(taken, name) {
			return name
		}
	}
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
