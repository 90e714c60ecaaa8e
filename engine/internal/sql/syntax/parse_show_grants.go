package syntax

import (
	"cmp"

	"github.com/eau2db/eau2/internal/tables/access"
)

// ShowGrants is SHOW GRANTS [ON object] [FOR role].
type ShowGrants struct {
	Class  access.Class // 0 without ON
	Object Ref
	Role   *RoleSpec // nil without FOR
}

// Properties implements Statement.
func (*ShowGrants) Properties() Properties { return reader("SHOW GRANTS") }

const showGrantsUsage = "SHOW GRANTS [ON [TABLE | VIEW | SEQUENCE | SCHEMA | …] name] [FOR role]"

func (p *parser) showGrants() (_ Statement, err error) {
	st := new(ShowGrants)
	if p.accept("on") {
		st.Class = p.classBeforeName()
		if st.Object, err = p.objectOf(st.Class, showGrantsUsage); err != nil {
			return nil, err
		}
	}
	if p.accept("for") {
		if p.i+1 < p.end {
			p.accept("role", "user")
		}
		role, err := p.roleSpec(showGrantsUsage)
		if err != nil {
			return nil, err
		}
		st.Role = &role
	}
	return p.finish(st, showGrantsUsage)
}

// classBeforeName reads the word for a class, unless that is itself the name of a table.
func (p *parser) classBeforeName() access.Class {
	isName := p.i+1 >= p.end || p.is(p.i+1, "for")
	if isName || p.acceptWords("view") || p.acceptWords("materialized", "view") {
		return access.Table
	}
	return cmp.Or(p.objectClass(""), access.Table)
}
