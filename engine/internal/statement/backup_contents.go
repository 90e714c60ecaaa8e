package statement

import (
	"cmp"
	"context"
	"slices"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/backup"
	"github.com/eau2db/eau2/engine/internal/catalog"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/sorting"
	"github.com/eau2db/eau2/internal/tables/names"
)

// showBackup lists the objects of a backup by kind, schema and name. It reads no rows.
func (s *Session) showBackup(ctx context.Context, st *syntax.ShowBackup) (*Result, error) {
	from, err := backup.NewReader(ctx, st.Place.Name, s.choiceOf(st.BackupRef))
	if err != nil {
		return nil, inPlace(st.Place.Name, err)
	}
	defer from.Close()
	sorting.Sort(from.Objects, func(a, b backup.Object) int {
		bySchema := cmp.Compare(names.SchemaOf(a.Name), names.SchemaOf(b.Name))
		return cmp.Or(cmp.Compare(a.Kind(), b.Kind()), bySchema, cmp.Compare(a.Name, b.Name))
	})
	var rows [][]any
	warnings := append(warningsOfBackup(&from.Index), from.Skipped...)
	for _, o := range from.Objects {
		var schema, count, bytes any
		switch {
		case o.Damage != nil:
			warnings = append(warnings, names.Show(o.Damage.Error()))
		case o.Name == catalog.RolesName:
			for _, name := range createdRoles(catalog.DecodeRoles(o.Text)) {
				rows = append(rows, []any{o.Kind(), nil, name, nil, nil})
			}
			continue
		case o.IsTable() && from.Time.IsZero(): // the directory of a BACKUP TO
			count, _ = o.Size()
		case o.IsTable():
			count, bytes = o.Size()
		}
		if kind, _ := names.KindOf(o.Name); kind.HasSchema() {
			schema = names.SchemaOf(o.Name)
		}
		rows = append(rows, []any{o.Kind(), schema, names.Own(o.Name), count, bytes})
	}
	r := table([]column.Field{
		{Name: "kind", Type: column.String}, {Name: "schema", Type: column.String}, {Name: "name", Type: column.String},
		{Name: "rows", Type: column.Int}, {Name: "bytes", Type: column.Int},
	}, rows...)
	r.Warnings = warnings
	return r, nil
}

// createdRoles returns the sorted names of the roles that are not built in.
func createdRoles(roles *catalog.Roles) (all []string) {
	for _, role := range roles.All() {
		if !role.ID.IsBuiltIn() {
			all = append(all, role.Name)
		}
	}
	slices.Sort(all)
	return all
}
