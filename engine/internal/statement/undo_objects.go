package statement

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine/internal/catalog"
	"github.com/eau2db/eau2/engine/internal/sql"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/tables/access"
	"github.com/eau2db/eau2/internal/tables/names"
	"github.com/eau2db/eau2/internal/tables/timetravel"
)

// A version knows the objects that it names by id (undo_object_ids.go), and keeps their
// definitions. Its types, sequences and macros come back with it if they were dropped.

// objectsOf is cluster.Hooks.Needs, for an object of any kind. It includes tables that do not
// exist, since a provisional change may hide them.
func (c *Core) objectsOf(ctx context.Context, in cluster.Snapshot, table string) []string {
	objects := c.catalog(in)
	o := catalog.Object{Name: table, Text: in.Lookup(table).View, Schema: in.LoggedSchema(table)}
	var all []string
	for _, d := range objects.Dependencies(o) {
		name, _ := objects.Find(d.On)
		name = cmp.Or(name, d.On)
		if (in.Has(name) || names.Table.Has(name)) && !slices.Contains(all, name) {
			all = append(all, name)
		}
	}
	mayComeBack := in.HasVersions() && names.Table.Has(table) && objects.Query(table) != ""
	if o.Text != "" && !mayComeBack {
		return all
	}
	if mayComeBack || o.Schema != nil && o.Schema.History != "" {
		isListed := func(name string) bool { return slices.Contains(all, name) }
		all = append(all, slices.DeleteFunc(objects.Reachable(o), isListed)...)
	}
	if o.Text == "" { // only a table owns sequences
		for _, d := range objects.Dependents(ctx, table, false) {
			if d.Part == catalog.Owner && !slices.Contains(all, d.Object) {
				all = append(all, d.Object)
			}
		}
	}
	for _, name := range append(slices.Clone(all), table) {
		if schema := names.Schema.Of(names.SchemaOf(name)); !slices.Contains(all, schema) {
			all = append(all, schema)
		}
	}
	return all
}

// restoreSchema makes the schema of a version or of one of its objects again, if it is gone.
func (s *statement) restoreSchema(from *openVersion, object string, ref syntax.Ref) error {
	ref.Name = names.SchemaOf(object)
	if s.catalog().FindSchema(ref.Name) != "" {
		return nil
	}
	if _, err := s.createSchema(&syntax.CreateSchema{Name: ref}); err != nil {
		return err
	}
	for _, o := range from.objects {
		if o.Name == names.Schema.Of(ref.Name) {
			return cluster.TxOf(s.ctx).SetRights(s.ctx, o.Name, s.restoredRights(o.Name, o.Rights))
		}
	}
	return nil
}

func (u *undo) object() catalog.Object { return catalog.Object{Name: u.table, Schema: &u.Schema} }

func (u *undo) names() versionNames { return versionNames{u.from, u.s.ctx, u.s.now(), u.s.catalog()} }

// restoreObjects restores the objects that the version needs or owns, and gives its definition the
// present names.
func (u *undo) restoreObjects() error {
	u.renamed = map[string]string{u.from.Name: u.table}
	translated, err := u.translate(u.object())
	if err != nil {
		return err
	}
	u.Schema = *translated.Schema
	u.followKeysWithoutIDs()
	for _, o := range u.from.objects {
		if u.ownerOf(o) == "" {
			continue
		} else if err := u.follow(catalog.Dependency{Part: catalog.Owner, On: o.Name}); err != nil {
			return err
		}
	}
	return nil
}

// translate returns the table of the version, or one of its objects, with the present names.
func (u *undo) translate(o catalog.Object) (catalog.Object, error) {
	changed := map[string]string{}
	for _, d := range u.s.catalog().References(o) {
		if d.Part == catalog.Body && names.Table.Has(d.On) { // each call looks it up
			continue
		} else if err := u.follow(d); err != nil {
			return o, err
		} else if to := u.renamed[d.On]; to != d.On {
			changed[d.On] = to
		}
	}
	if len(changed) > 0 {
		o, _ = o.Renamed(sql.RewriteNames, changed, func(string) bool { return true })
	}
	return o, nil
}

// follow notes the present name for a reference in u.renamed, and restores its object if need be.
func (u *undo) follow(d catalog.Dependency) (err error) {
	if _, seen := u.renamed[d.On]; seen {
		return nil
	}
	o, name := u.names().resolve(d)
	switch {
	case names.Table.Has(o.Name):
		name, err = u.followParent(o, name)
	case o.Text == "":
	case name == "":
		name, err = u.recreate(o)
	case names.Sequence.Has(name):
		err = u.continueSequence(o, name)
	case names.Type.Has(name):
		err = u.restoreLabels(o, name)
	}
	if name == "" || name == o.Name {
		name = d.On
	}
	u.renamed[d.On] = name
	return err
}

// followParent returns the name that a parent has after the statement, given the present one. It
// gives the foreign keys the names that its columns have then.
func (u *undo) followParent(o timetravel.Object, name string) (string, error) {
	parent := u.s.now().LoggedSchema(name)
	for _, other := range u.together {
		if other.from.TableID == o.ID {
			name, parent = other.table, &other.Schema
			break
		} else if other.table == name { // a predecessor takes its place
			parent = nil
		}
	}
	if name == "" && u.s.now().Has(o.Name) {
		Warn(u.s.ctx, "the parent "+o.Name+" was dropped, so "+u.table+" refers to the table that has its name now")
	}
	renamed := timetravel.RenamedColumns(o.Columns, timetravel.ColumnsOf(parent))
	for _, k := range u.ForeignKeys {
		for _, from := range k.Referenced {
			if to, ok := renamed[from]; ok && to == "" && k.Table == o.Name {
				return "", sqlstate.Errorf(sqlstate.InvalidForeignKey,
					"%s has lost the column %s that %s needs, and another has its name", name, from, k.Name)
			}
		}
	}
	renameReferenced(&u.Schema, o.Name, renamed)
	return name, nil
}

// restoreLabels adds those that an enum lacks because it came back with an older table.
func (u *undo) restoreLabels(o timetravel.Object, name string) error {
	kept, _ := catalog.DecodeEnum(o.Text)
	if e, ok := u.s.catalog().Enum(name); !ok || o.ID == "" || e.Extends(kept) {
		return nil
	} else if err := u.s.allow(access.Own, name); err != nil {
		return err
	} else if err := cluster.TxOf(u.s.ctx).LockSchema(u.s.ctx, name); err != nil {
		return err
	}
	e, _ := u.s.catalog().Enum(name)
	return u.s.redefine(name, e.With(kept), true)
}

// placeOf returns a free name for a dropped object. That is in the schema of the table, if both
// have lost the same one, or if the role may not create its own again.
func (u *undo) placeOf(o timetravel.Object) (string, error) {
	if names.SchemaOf(o.Name) != names.SchemaOf(u.from.Name) {
		if err := u.s.restoreSchema(u.from, o.Name, u.ref); err != nil && !errors.Is(err, access.ErrDenied) {
			return "", err
		}
	}
	kind, _ := names.KindOf(o.Name)
	name := o.Name
	if u.s.catalog().FindSchema(names.SchemaOf(name)) == "" {
		name = kind.Of(names.Join(names.SchemaOf(u.table), names.Own(name)))
	}
	reserved := slices.Collect(maps.Values(u.renamed))
	name = freeName(name, func(name string) bool {
		hidesFunction := kind == names.Macro && sql.IsBuiltIn(names.Own(name))
		return hidesFunction || u.s.now().Has(name) || slices.Contains(reserved, name)
	})
	if kind == names.Macro {
		return name, u.s.session.AllowCreate(u.s.ctx, kind, name)
	}
	_, written := names.KindOf(names.Absolute(name))
	name, _, err := u.s.newName(kind, syntax.Ref{Name: written, Pos: u.ref.Pos}, false)
	return name, err
}

// recreate stores a dropped object with its id under a free name, which it returns. If the role may
// not do that, the version stays with the old name, which checkNeeds looks up.
func (u *undo) recreate(o timetravel.Object) (string, error) {
	kind, _ := names.KindOf(o.Name)
	name, err := u.placeOf(o)
	switch {
	case errors.Is(err, access.ErrDenied) && !o.Changed && o.ID != "":
		Warn(u.s.ctx, kind.String()+" "+o.Name+" was dropped, and is not restored: "+err.Error())
		return "", nil
	case err != nil:
		return "", err
	case name != o.Name:
		Warn(u.s.ctx, kind.String()+" "+o.Name+" is restored as "+name)
	}
	u.renamed[o.Name] = name // macros may call each other
	d, err := u.definitionOf(o, name)
	if err != nil {
		return "", err
	}
	if u.ownerOf(o) != "" {
		o.Rights = catalog.ACL{Name: name, Stored: o.Rights}.WithOwner(catalog.OwnerOf(u.Rights.Owner)).Stored
	}
	u.s.noteSequence(name)
	ctx := access.WithRights(u.s.ctx, u.s.restoredRights(name, o.Rights))
	return name, u.s.core.define(ctx, name, withID{d, o.ID}, false)
}

// definitionOf returns the definition with which a dropped object comes back under a name.
func (u *undo) definitionOf(o timetravel.Object, name string) (catalog.Definition, error) {
	if names.Sequence.Has(name) {
		return u.droppedSequence(o), nil
	} else if latest, isEnum := catalog.DecodeEnum(o.LatestText); isEnum {
		kept, _ := catalog.DecodeEnum(o.Text)
		return latest.With(kept), nil
	}
	translated, err := u.translate(catalog.Object{Name: o.Name, Text: o.Text})
	if names.Macro.Has(name) {
		return catalog.Macro{Statement: sql.RenameMacro(translated.Text, names.Own(name))}, err
	}
	return catalog.DecodeType(translated.Text), err
}

// warnOfUnboundChecks tells of CHECKs whose macros were dropped or replaced beside the live table.
func (u *undo) warnOfUnboundChecks() error {
	if !u.Strict || len(u.Checks) == 0 {
		return nil
	}
	s := u.s
	t, err := s.peek(u.table)
	if err != nil {
		return err
	}
	defer t.Release()
	for _, c := range u.Checks {
		err := s.core.find(s.ctx, checkViolation(u.table, "*", c, s.session.Settings()), t, nil)
		if s.isTransient(err) {
			return err
		} else if err != nil {
			Warn(s.ctx, u.table+" takes no rows until "+c.Name+" can be bound: "+bindingProblem(err, u.table))
		}
	}
	return nil
}

// checkNeeds returns an error if the definition refers to an object that is gone.
func (u *undo) checkNeeds() error {
	for _, d := range u.s.catalog().Dependencies(u.object()) {
		switch name, _ := u.s.catalog().Find(d.On); {
		case d.On == u.table:
		case !u.s.now().Has(name):
			return u.codedErrorf(sqlstate.UndefinedObject, u.ref, "restore or create that, too",
				"in version %d, %s needs %s, which does not exist", u.from.Number, d, d.On)
		case d.Part != catalog.ForeignKey:
			u.needs = append(u.needs, name)
		}
	}
	return u.s.core.need(u.s.ctx, u.needs...)
}
