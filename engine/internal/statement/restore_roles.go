package statement

import "github.com/eau2db/eau2/engine/internal/catalog"

// selectRoles reduces the encoded roles of a backup to those that RESTORE ROLE names, and their
// missing groups.
func (r *restorer) selectRoles(text string) string {
	saved, present, selected := catalog.DecodeRoles(text), r.s.core.Roles(r.s.ctx), catalog.NoRoles
	var add func(catalog.Role)
	add = func(role catalog.Role) {
		if _, has := selected.ByID(role.ID); has {
			return
		}
		selected = selected.With(role)
		for _, m := range role.MemberOf {
			group, found := saved.ByID(m.Of)
			if _, exists := present.ByName(group.Name); found && !exists {
				add(group)
			}
		}
	}
	for _, ref := range r.st.Names {
		if role, found := saved.ByName(ref.Name); found {
			add(role)
		}
	}
	text, _ = selected.Encode()
	return text
}
