package statement

import (
	"cmp"
	"context"
	"crypto/rand"
	"slices"
	"strconv"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine/internal/catalog"
	"github.com/eau2db/eau2/engine/internal/sql"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/access"
	"github.com/eau2db/eau2/internal/names"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/timetravel"
)

// A version keeps the sequences, types and schema that were dropped or restarted with it: by DROP
// TABLE, DROP COLUMN, CASCADE or TRUNCATE. They come back when it is restored.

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
	if o.Text != "" { // only a table owns sequences
		return all
	}
	for _, d := range objects.Dependents(ctx, table, false) {
		if d.Part == catalog.Owner && !slices.Contains(all, d.Object) {
			all = append(all, d.Object)
		}
	}
	return append(all, names.Schema.Of(names.SchemaOf(table)))
}

// restoreSchema makes the schema of a version again, if it is gone.
func (s *statement) restoreSchema(from *openVersion, ref syntax.Ref) error {
	ref.Name = names.SchemaOf(from.Name)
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

// restoreObjects restores the objects that the version needs or owns, and makes its definition use
// their new names.
func (u *undo) restoreObjects() (err error) {
	uses := u.s.catalog().Dependencies(u.object())
	renamed := u.renamedSince(uses)
	for _, o := range u.from.objects {
		q, _ := catalog.DecodeSequence(o.Text)
		isUsed := slices.ContainsFunc(uses, func(d catalog.Dependency) bool { return d.On == o.Name })
		isOwned := q.Table == u.from.Name && u.find(q.Column) >= 0
		switch {
		case !isUsed && !isOwned:
		case names.Type.Has(o.Name):
			renamed[o.Name], err = u.restoreType(o)
		default:
			renamed[o.Name], err = u.restoreSequence(o, q, isOwned)
		}
		if err != nil {
			return err
		}
	}
	followed, _ := u.object().Renamed(sql.RewriteNames, renamed, func(string) bool { return true })
	u.Schema = *followed.Schema
	u.followParentColumns()
	return nil
}

// followParentColumns gives the foreign keys the present names of their parents' columns. The same
// keys of the present definition have followed these.
func (u *undo) followParentColumns() {
	u.ForeignKeys = slices.Clone(u.ForeignKeys)
	for i, was := range u.ForeignKeys {
		for _, is := range u.before.ForeignKeys {
			isSame := was.Name == is.Name && was.Table == is.Table && len(was.Columns) == len(is.Columns)
			if isSame && !slices.Contains(u.together, was.Table) && u.lacksParentKey(was) {
				u.ForeignKeys[i].Referenced = is.Referenced
			}
		}
	}
}

func (u *undo) lacksParentKey(k cluster.ForeignKey) bool {
	parent := u.s.now().LoggedSchema(k.Table)
	return parent != nil && !hasKey(*parent, k.Referenced)
}

// renamedSince returns the present names of the table, and of the missing objects that it used. The
// same part of the present definition has followed these.
func (u *undo) renamedSince(uses []catalog.Dependency) map[string]string {
	renamed := map[string]string{}
	for _, is := range u.s.catalog().Dependencies(catalog.Object{Name: u.table, Schema: u.before}) {
		kind, _ := names.KindOf(is.On)
		for _, was := range uses {
			isSamePart := was.Part == is.Part && was.Name == is.Name
			if isSamePart && kind.Has(was.On) && !u.s.now().Has(was.On) {
				renamed[was.On] = is.On
			}
		}
	}
	renamed[u.from.Name] = u.table
	return renamed
}

// restoreType returns the name that the type has afterwards. One that exists stays as it is.
func (u *undo) restoreType(o timetravel.Object) (string, error) {
	if name := u.placeOf(o); u.s.now().Has(name) {
		return name, nil
	}
	return u.recreate(o, catalog.DecodeType(o.Text))
}

// restoreSequence returns the name that the sequence has afterwards. One that exists is moved
// forward, unless another table owns it by now.
func (u *undo) restoreSequence(o timetravel.Object, old catalog.Sequence, isOwned bool) (string, error) {
	name := u.placeOf(o)
	old.Table, old.Epoch = u.table, rand.Text() // nodes may have reserved values that the rows have
	if isOwned {
		o.Rights = catalog.ACL{Name: name, Stored: o.Rights}.WithOwner(catalog.OwnerOf(u.Rights.Owner)).Stored
	} else {
		old.Table, old.Column = "", ""
	}
	present, exists := u.s.catalog().Sequence(name)
	if !exists || isOwned && present.Table != u.table {
		return u.recreate(o, old)
	} else if err := u.s.allow(access.Update, name); err != nil {
		return "", err
	}
	u.s.noteSequence(name)
	mismatch := sqlstate.Errorf(sqlstate.InvalidParameterValue,
		"sequence %s was altered, and cannot go on after %d", name, old.Last)
	return name, u.s.advanceSequence(name, old, false, mismatch)
}

// placeOf returns the name of an object, but in the schema of the table if its own is gone.
func (u *undo) placeOf(o timetravel.Object) string {
	if u.s.catalog().FindSchema(names.SchemaOf(o.Name)) != "" {
		return o.Name
	}
	kind, _ := names.KindOf(o.Name)
	return kind.Of(names.Join(names.SchemaOf(u.table), names.Own(o.Name)))
}

// recreate stores an object under a free name, which it returns.
func (u *undo) recreate(o timetravel.Object, d catalog.Definition) (string, error) {
	name := u.placeOf(o)
	for n := 1; u.s.now().Has(name); n++ {
		name = u.placeOf(o) + strconv.Itoa(n)
	}
	kind, written := names.KindOf(names.Absolute(name))
	name, _, err := u.s.newName(kind, syntax.Ref{Name: written, Pos: u.ref.Pos}, false)
	if err != nil {
		return "", err
	} else if name != o.Name {
		Warn(u.s.ctx, kind.String()+" "+o.Name+" is restored as "+name)
	}
	u.s.noteSequence(name)
	return name, u.s.core.define(access.WithRights(u.s.ctx, u.s.restoredRights(name, o.Rights)), name, d, false)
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
