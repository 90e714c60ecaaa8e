package statement

import (
	"slices"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine/internal/catalog"
	"github.com/eau2db/eau2/internal/tables/names"
	"github.com/eau2db/eau2/internal/tables/timetravel"
)

// Release 0.10 records no ids. Its versions mean the objects with their names. Where a name is
// gone, the same part of the present definition has followed the RENAME.

// nameWithoutID is the name for versionNames.resolve.
func (v versionNames) nameWithoutID(o timetravel.Object, was catalog.Dependency) string {
	if name, _ := v.catalog.Find(o.Name); v.now.Has(name) {
		q, _ := v.catalog.Sequence(name)
		old, _ := catalog.DecodeSequence(o.Text)
		if old.Table != v.Name || q.Table == v.Table { // else its own sequence was dropped
			return name
		}
	}
	if o.Text != "" {
		return ""
	}
	kind, _ := names.KindOf(was.On)
	for _, is := range v.catalog.Dependencies(catalog.Object{Schema: v.now.LoggedSchema(v.Table)}) {
		if is.Part == was.Part && is.Name == was.Name && kind.Has(is.On) {
			return is.On
		}
	}
	return ""
}

// followKeysWithoutIDs does the same for the columns of parents that are not restored.
func (u *undo) followKeysWithoutIDs() {
	for i, was := range u.ForeignKeys {
		parent := u.s.now().LoggedSchema(was.Table)
		if parent == nil || hasKey(*parent, was.Referenced) || slices.Contains(u.tables(), was.Table) {
			continue
		}
		for _, is := range u.before.ForeignKeys {
			isSame := was.Name == is.Name && was.Table == is.Table && len(was.Columns) == len(is.Columns)
			if isSame && !u.hasColumnIDs(u.from.rows.Schema().ForeignKeys[i]) {
				u.ForeignKeys[i].Referenced = is.Referenced
			}
		}
	}
}

// hasColumnIDs reports whether the history knows the columns to which a key of the version refers.
func (u *undo) hasColumnIDs(k cluster.ForeignKey) bool {
	known := u.names().recorded(k.Table).Columns
	return !slices.ContainsFunc(k.Referenced, func(name string) bool {
		return !slices.ContainsFunc(known, func(c timetravel.Column) bool { return c.Name == name })
	})
}
