package pgcatalog

import (
	"cmp"
	"encoding/json"
	"regexp"
	"strings"
	"sync"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/catalog"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/tables/access"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// explodedItem is a row of aclexplode.
type explodedItem struct {
	Grantor   catalog.RoleID `json:"grantor"`
	Grantee   catalog.RoleID `json:"grantee"`
	Privilege string         `json:"privilege_type"`
	Grantable bool           `json:"is_grantable"`
}

var explodedType = sqltype.StructOf(
	sqltype.Member{Name: "grantor", Type: sqltype.Type{Storage: column.Int}},
	sqltype.Member{Name: "grantee", Type: sqltype.Type{Storage: column.Int}},
	sqltype.Member{Name: "privilege_type", Type: sqltype.Type{Storage: column.String}},
	sqltype.Member{Name: "is_grantable", Type: sqltype.Type{Storage: column.Bool}},
)

var aclItem = sync.OnceValue(func() *regexp.Regexp {
	return regexp.MustCompile(`^(\w*|(?:"[^"]*")+)=(\w*)/(\w+|(?:"[^"]*")+)$`)
})

// explodeACL returns the rows of aclexplode as a list. Its argument is a result of aclItems.
func (c *Catalog) explodeACL(a arguments) any {
	invalid := sqlstate.New(sqlstate.InvalidTextRepresentation, "aclexplode needs a list of items such as ann=rw/bob")
	var items []string
	if json.Unmarshal([]byte(a[0].Str), &items) != nil {
		return invalid
	}
	rows := []explodedItem{}
	for _, item := range items {
		parts := aclItem().FindStringSubmatch(item)
		if parts == nil {
			return invalid
		}
		grantee, noGrantee := c.roleInACL(parts[1])
		grantor, noGrantor := c.roleInACL(parts[3])
		if err := cmp.Or(noGrantee, noGrantor); err != nil {
			return err
		}
		for _, privilege := range access.ParseLetters(parts[2]).Names() {
			rows = append(rows, explodedItem{Grantor: grantor, Grantee: grantee, Privilege: privilege})
		}
	}
	text, _ := json.Marshal(rows) // such rows cannot fail
	return string(text)
}

// roleInACL undoes aclName.
func (c *Catalog) roleInACL(name string) (catalog.RoleID, error) {
	if name == "" {
		return catalog.Public, nil
	} else if name[0] == '"' {
		name = strings.ReplaceAll(name[1:len(name)-1], `""`, `"`)
	}
	return c.roleArgument(column.StringValue(name))
}
