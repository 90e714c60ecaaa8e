package statement

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine/internal/catalog"
	"github.com/eau2db/eau2/engine/internal/sql"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/tables/names"
)

// rename gives an object another name or schema. All that refers to it follows, but views do so
// only in a strict session.
func (s *statement) rename(st *syntax.Rename) (*Result, error) {
	ref := syntax.Ref{Name: st.Of.Of(st.From.Name), Pos: st.From.Pos}
	if st.Of == names.Table && !s.exists(ref.Name) && s.exists(names.Sequence.Of(ref.Name)) {
		ref.Name = names.Sequence.Of(ref.Name)
	}
	if err := s.checkAltered(ref, st.Materialized); err != nil {
		return nil, err
	}
	return s.retry(isNewDependent, func() (*Result, error) {
		p, err := s.planRename(st, ref)
		if err != nil {
			return nil, err
		} else if names.Table.Has(p.from) && p.seen[p.from].all == nil {
			return s.runRename(st, ref, p)
		}
		if err := s.core.Node.CatchUp(s.ctx); err != nil { // no dependent could follow without a majority
			return nil, s.at(ref, err)
		}
		return s.atomically(ref, func() (*Result, error) {
			if p, err = s.planRename(st, ref); err != nil {
				return nil, err
			}
			return s.runRename(st, ref, p)
		})
	})
}

// renamePlan is what a RENAME does. All names are stored ones.
type renamePlan struct {
	from, to string
	renamed  map[string]string     // the new names by the old ones; a schema has several
	seen     map[string]dependents // the keys are the old names
}

func (s *statement) planRename(st *syntax.Rename, ref syntax.Ref) (p renamePlan, err error) {
	if p.from, err = s.nameOf(ref.Name); err != nil {
		return p, s.at(ref, err)
	}
	if st.Of == names.Schema {
		p.to = names.Schema.Of(st.To.Name)
		p.renamed, err = s.renamedMembers(st)
	} else {
		p.to, err = s.renamedName(p.from, st.To)
		p.renamed = map[string]string{p.from: p.to}
	}
	p.seen = map[string]dependents{}
	for name := range p.renamed {
		p.seen[name] = s.dependentsOf(name, s.planner.strict)
	}
	return p, err
}

// renamedName returns the new stored name of an object.
func (s *statement) renamedName(from string, target syntax.Ref) (string, error) {
	if target.Name == "" {
		return "", nil // Rename refuses it
	}
	kind, _ := names.KindOf(from)
	if schema, own := names.Split(target.Name); schema == "" || own == "" {
		target.Name = names.Qualified(cmp.Or(schema, names.SchemaOf(from)), cmp.Or(own, names.Own(from)))
	}
	to, _, err := s.newName(kind, target, false)
	if !s.now().Has(from) { // the missing object is the error to report
		return to, nil
	}
	return to, cmp.Or(err, s.checkTypeName(to, target))
}

// renamedMembers returns the new names of the objects of a schema, and of its marker.
func (s *statement) renamedMembers(st *syntax.Rename) (map[string]string, error) {
	from, to := s.catalog().FindSchema(st.From.Name), st.To.Name
	switch err := s.checkSchemaName(st.To); {
	case from == "":
		return nil, s.noSchema(st.From)
	case from == names.Public || names.IsTemp(from):
		return nil, s.at(st.From, sqlstate.Errorf(sqlstate.FeatureNotSupported, "schema %s keeps its name", from))
	case err != nil:
		return nil, err
	case s.catalog().FindSchema(to) != "":
		return nil, s.at(st.To, sqlstate.Errorf(sqlstate.DuplicateSchema, "schema %s exists already", to))
	}
	renamed := map[string]string{}
	if marker := names.Schema.Of(from); s.now().Has(marker) {
		renamed[marker] = names.Schema.Of(to)
	}
	for _, name := range s.catalog().Members(from) {
		kind, _ := names.KindOf(name)
		renamed[name] = kind.Of(names.Join(to, names.Own(name)))
		if err := s.checkTypeName(renamed[name], st.To); err != nil {
			return nil, err
		}
	}
	return renamed, nil
}

func (s *statement) runRename(st *syntax.Rename, ref syntax.Ref, p renamePlan) (*Result, error) {
	if err := s.session.Tx.checkPending(s); err != nil { // pending keys name tables
		return nil, err
	}
	existed, following := s.now().Has, map[string]catalog.Dependency{}
	isSchema := st.Of == names.Schema && cluster.TxOf(s.ctx) != nil
	if isSchema && !existed(p.from) { // the schema has no marker
		s.core.Node.Guard(s.ctx, s.membersOf(names.Schema.Of(s.catalog().FindSchema(st.From.Name))).check)
	}
	for _, from := range slices.Sorted(maps.Keys(p.renamed)) {
		switch err := s.renameObject(from, p.renamed[from], p.seen[from]); {
		case isSchema && errors.Is(err, cluster.ErrNoTable):
			return nil, fmt.Errorf("%w: %s was dropped or renamed meanwhile", errNewDependent, from)
		case st.IfExists && errors.Is(err, cluster.ErrNoTable):
			return done("there was no %s", st.From.Name), nil
		case errors.Is(err, cluster.ErrTableExists):
			return nil, s.at(syntax.Ref{Name: p.renamed[from], Pos: st.To.Pos}, err)
		case err != nil:
			return nil, s.at(ref, err)
		}
		for _, d := range p.seen[from].all {
			following[cmp.Or(p.renamed[d.Object], d.Object)] = d
		}
	}
	follow := func(o catalog.Object) catalog.Object {
		o, _ = o.Renamed(sql.RewriteNames, p.renamed, existed)
		return o
	}
	for _, name := range slices.Sorted(maps.Keys(following)) {
		var err error
		switch d := following[name]; d.Part {
		case catalog.Owner:
			err = s.setOwner(name, p.renamed[d.On], d.Name)
		case catalog.Query, catalog.TypeDefinition:
			err = s.editView(name, func(v *catalog.View) {
				v.Query = follow(catalog.Object{Name: name, Text: v.Query}).Text
			})
		default:
			err = s.editSchema(name, func(t *cluster.Schema) { *t = *follow(catalog.Object{Schema: t}).Schema })
		}
		if errors.Is(err, cluster.ErrNoTable) && cluster.TxOf(s.ctx) != nil { // the object may have another name now
			return nil, fmt.Errorf("%w: %s was dropped or renamed meanwhile", cluster.ErrConflict, name)
		} else if err != nil {
			return nil, s.at(ref, err)
		}
	}
	return done("%s renamed to %s", p.from, p.to), nil
}

func (s *statement) renameObject(from, to string, seen dependents) error {
	if names.Sequence.Has(from) { // the reserved values must leave no gap
		s.noteSequence(from)
		s.noteSequence(to)
		_, err := s.core.editSequence(s.ctx, from, func(q *catalog.Sequence) error {
			s.core.sequences.giveBack(from, q)
			return nil
		})
		if err != nil {
			return err
		}
	}
	return s.guarded(seen, func(ctx context.Context) error { return s.core.Node.Rename(ctx, from, to) })
}
