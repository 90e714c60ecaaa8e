package statement

import (
	"context"
	"slices"
	"strconv"
	"strings"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/catalog"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/internal/tables/names"
	"github.com/eau2db/eau2/internal/tables/timetravel"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// objectID returns the timetravel.ObjectID for a stored name, or "" if no object has that.
func objectID(ctx context.Context, in cluster.Snapshot, name string) string {
	id := in.Lookup(name).BaseID
	if id == "" || names.Table.Has(name) {
		return id
	}
	t, err := in.Peek(ctx, name)
	if err != nil { // a damaged object can be replaced, too
		return id
	}
	defer t.Release()
	return timetravel.ObjectID(id, t.Fields())
}

// withID is the definition of an object that continues the one with an id, unless that is "".
type withID struct {
	catalog.Definition
	id string
}

// Encode implements catalog.Definition.
func (d withID) Encode() (string, []column.Field) {
	text, columns := d.Definition.Encode()
	if d.id != "" {
		columns = timetravel.IDColumns(d.id)
	}
	return text, columns
}

// redefine is Core.define, but a replaced type, sequence or macro keeps its id for the versions.
func (s *statement) redefine(name string, d catalog.Definition, replace bool) error {
	if now := s.now(); replace && !names.Table.Has(name) && now.HasVersions() {
		d = withID{d, objectID(s.ctx, now, name)}
	}
	return s.core.define(s.ctx, name, d, replace)
}

// versionNames translates the names in the definition of a version into those of a snapshot.
type versionNames struct {
	*openVersion
	ctx     context.Context
	now     cluster.Snapshot
	catalog catalog.Catalog
}

// resolve returns the object that a reference meant, and its present name. That is "" if the object
// is gone. If the history has no record of it, the object has only a name.
func (v versionNames) resolve(d catalog.Dependency) (timetravel.Object, string) {
	o := v.recorded(d.On)
	if o.ID == "" {
		return o, v.nameWithoutID(o, d)
	} else if objectID(v.ctx, v.now, o.Name) == o.ID {
		return o, o.Name
	}
	kind, _ := names.KindOf(o.Name)
	for _, l := range v.now.ListOnly(kind.Has) {
		if objectID(v.ctx, v.now, l.Name) == o.ID {
			return o, l.Name
		}
	}
	if v.hasEquivalent(o) {
		return o, o.Name
	}
	return o, ""
}

func (v versionNames) recorded(name string) timetravel.Object {
	at := slices.IndexFunc(v.objects, func(o timetravel.Object) bool { return o.Name == name })
	if at < 0 {
		at = slices.IndexFunc(v.objects, func(o timetravel.Object) bool { return strings.EqualFold(o.Name, name) })
	}
	if at < 0 {
		return timetravel.Object{Name: name}
	}
	return v.objects[at]
}

// hasEquivalent reports whether a type or macro with the name of a dropped one means the same.
func (v versionNames) hasEquivalent(o timetravel.Object) bool {
	text := v.now.Lookup(o.Name).View
	if names.Type.Has(o.Name) && !catalog.IsNamedType(o.Text) {
		was, _ := catalog.DecodeEnum(o.Text)
		e, isEnum := catalog.DecodeEnum(text)
		return isEnum && e.Extends(was)
	}
	return text != "" && text == o.Text
}

// freeName returns name, with a number after it if it is taken.
func freeName(name string, isTaken func(string) bool) string {
	free := name
	for n := 1; isTaken(free); n++ {
		free = name + strconv.Itoa(n)
	}
	return free
}

// enum returns the type that a column of the version refers to, or text if nothing is known of it.
func (v versionNames) enum(d catalog.Dependency) sqltype.Type {
	o, name := v.resolve(d)
	kept, isKept := catalog.DecodeEnum(o.Text)
	if present, ok := v.catalog.Enum(name); ok {
		return sqltype.EnumOf(name, present.With(kept).Labels)
	} else if isKept {
		return sqltype.EnumOf(freeName(o.Name, v.now.Has), kept.Labels)
	}
	return sqltype.Type{Storage: column.String}
}

// noteEnums prepares VersionEnums for the rows of v.
func (pl *planner) noteEnums(ctx context.Context, v *openVersion) {
	now := pl.tables.snapshot()
	in, enums := versionNames{v, ctx, now, pl.core.catalog(now)}, map[string]sqltype.Type{}
	for _, d := range in.catalog.Dependencies(catalog.Object{Name: v.Name, Schema: new(v.rows.Schema())}) {
		if _, known := enums[d.On]; !known && d.Part == catalog.ColumnType {
			enums[d.On] = in.enum(d)
		}
	}
	if pl.versionEnums == nil {
		pl.versionEnums = map[*cluster.Table]map[string]sqltype.Type{}
	}
	pl.versionEnums[v.rows] = enums
}

// VersionEnums implements sql.Session.
func (pl *planner) VersionEnums(t plan.Table) map[string]sqltype.Type {
	stored, _ := t.(*cluster.Table)
	return pl.versionEnums[stored]
}
