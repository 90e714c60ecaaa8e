package statement

import (
	"cmp"
	"errors"
	"maps"
	"slices"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine/internal/objects"
	"github.com/eau2db/eau2/engine/internal/sql"
	"github.com/eau2db/eau2/internal/names"
)

// rename gives a table, view or sequence another name or schema. Foreign keys and sequences follow
// it, and in a strict session so do the views that use it.
func (s *statement) rename(st *sql.Rename) (*Result, error) {
	ref := sql.Ref{Name: st.Of.Of(st.From.Name), Pos: st.From.Pos}
	if st.Of == names.Table && !s.exists(ref.Name) && s.exists(names.Sequence.Of(ref.Name)) {
		ref.Name = names.Sequence.Of(ref.Name)
	}
	run := func() (*Result, error) { return s.renameWithDependents(st, ref) }
	from, _ := s.nameOf(ref.Name) // run reports the error
	if referringTo(s.now(), from) == nil && len(ownedSequences(s.now(), from)) == 0 && (!s.tables.strict || viewDependents(s.now())[from] == nil) {
		return run()
	}
	if err := s.core.Node.CatchUp(s.ctx); err != nil { // without a majority, the dependents could not follow
		return nil, s.at(ref, err)
	}
	return s.atomically(ref, run)
}

func (s *statement) renameWithDependents(st *sql.Rename, ref sql.Ref) (*Result, error) {
	from, err := s.nameOf(ref.Name)
	if err != nil {
		return nil, s.at(ref, err)
	}
	kind, _ := names.KindOf(from)
	target := st.To
	if schema, own := names.Split(target.Name); schema == "" || own == "" {
		target.Name = names.Qualified(cmp.Or(schema, names.SchemaOf(from)), cmp.Or(own, names.Own(from)))
	}
	to, toRef, err := s.newName(kind, target, false)
	if st.To.Name == "" {
		to = "" // Rename refuses it
	}
	if err != nil && s.now().Has(from) {
		return nil, err
	}
	if err := s.session.Tx.checkPending(s); err != nil { // they name tables
		return nil, err
	}
	views := map[string]string{}
	if s.tables.strict {
		for _, d := range viewDependents(s.now())[from] {
			views[d.name] = renamedIn(s.now(), s.now().Lookup(d.name).View, from, to)
		}
	}
	s.noteSequence(to)
	switch err = s.core.Node.Rename(s.ctx, from, to); {
	case st.IfExists && errors.Is(err, cluster.ErrNoTable):
		return done("there was no %s", st.From.Name), nil
	case errors.Is(err, cluster.ErrTableExists):
		return nil, s.at(sql.Ref{Name: to, Pos: toRef.Pos}, err)
	case err == nil:
		err = s.followRename(from, to, views)
	}
	if err != nil {
		return nil, s.at(ref, err)
	}
	return done("%s renamed to %s", from, to), nil
}

// renamedIn returns the text of a view with another name for one of its tables.
func renamedIn(now cluster.Snapshot, view, from, to string) string {
	query, comments := objects.SplitView(view)
	q, _ := sql.ParseView(query) // viewDependents has parsed it
	return objects.JoinView(q.ViewTextWith(func(written string) string {
		if storedName(now, written) == from {
			return names.Absolute(to)
		}
		return ""
	}), comments)
}

// followRename makes all that refers to a table use its new name. views has their new texts.
func (s *statement) followRename(from, to string, views map[string]string) error {
	for _, name := range slices.Sorted(maps.Keys(views)) {
		if err := s.replaceView(name, views[name]); err != nil {
			return err
		}
	}
	for _, d := range tableDependents(s.now(), from) {
		err := s.editSchema(d.name, func(schema *cluster.Schema) {
			for i := range schema.ForeignKeys {
				if k := &schema.ForeignKeys[i]; k.Table == from {
					k.Table = to
				}
			}
		})
		if err != nil {
			return err
		}
	}
	for name := range ownedSequences(s.now(), from) {
		s.noteSequence(name)
		if _, err := s.core.editSequence(s.ctx, name, func(q *objects.Sequence) error { q.Table = to; return nil }); err != nil {
			return err
		}
	}
	return nil
}
