package statement

import (
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/catalog"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
)

// showGrants runs SHOW GRANTS.
func (s *statement) showGrants(st *syntax.ShowGrants) (_ *Result, err error) {
	var object string
	if st.Class != 0 {
		if object, err = s.objectOfClass(st.Class, st.Object); err != nil {
			return nil, s.at(st.Object, err)
		}
	}
	var role *catalog.RoleID
	if st.Role != nil {
		ids, err := s.granteesOf(&syntax.Grant{Roles: []syntax.RoleSpec{*st.Role}})
		if err != nil {
			return nil, err
		}
		role = new(catalog.RoleID(ids[0]))
	}
	var columns []column.Field
	for name := range strings.FieldsSeq("kind name owner grantee privilege") {
		columns = append(columns, column.Field{Name: name, Type: column.String})
	}
	var rows [][]column.Value
	for _, g := range s.planner.PGCatalog(s.ctx).Grants(object, role) {
		for _, privilege := range g.Privileges {
			row := make([]column.Value, len(columns))
			for i, text := range []string{g.Kind, g.Name, g.Owner, g.Grantee, privilege} {
				row[i] = column.Value{Type: column.String, Valid: text != "", Str: text}
			}
			rows = append(rows, row)
		}
	}
	return Values(columns, rows), nil
}
