package backup

import "github.com/eau2db/eau2/engine/internal/catalog"

// outlineRoles sets x.Roles, while x has all its objects.
func (x *Index) outlineRoles() {
	for _, o := range x.Objects {
		if o.Name == catalog.RolesName {
			x.Roles, _ = catalog.DecodeRoles(o.Text).Outline().Encode()
		}
	}
}
