package storage

import (
	"math"

	"github.com/eau2db/eau2/internal/codec"
	"github.com/eau2db/eau2/internal/tables/access"
)

const tagRights tag = 6<<1 | required

func hasRights(s *Schema) bool { return !s.Rights.IsZero() }

func encodeRights(s *Schema) []byte {
	b := appendGrants(appendNumbers(nil, uint64(s.Rights.Owner)), s.Rights.Grants)
	return appendList(b, s.Rights.Defaults, func(b []byte, d access.Default) []byte {
		return appendGrants(append(appendNumbers(b, uint64(d.Creator)), byte(d.Class)), d.Grants)
	})
}

func appendGrants(b []byte, all access.Grants) []byte {
	return appendList(b, all, func(b []byte, g access.Grant) []byte {
		return appendNumbers(b, uint64(g.To), uint64(g.Privileges))
	})
}

func decodeRights(r *codec.Reader, s *Schema) {
	s.Rights = access.Rights{Owner: readRole(r), Grants: readGrants(r)}
	s.Rights.Defaults = readList(r, func() access.Default {
		d := access.Default{Creator: readRole(r), Class: access.Class(r.Byte()), Grants: readGrants(r)}
		if !d.Class.IsValid() {
			r.Failf("default privileges of class %d", d.Class)
		}
		return d
	})
}

func readGrants(r *codec.Reader) access.Grants {
	return readList(r, func() access.Grant {
		return access.Grant{To: readRole(r), Privileges: access.Privilege(r.Count(int(access.Own - 1)))}
	})
}

func readRole(r *codec.Reader) access.RoleID { return access.RoleID(r.Count(math.MaxInt32)) }
