package statement

import (
	"strings"

	"github.com/eau2db/eau2/engine/internal/catalog"
	"github.com/eau2db/eau2/internal/sqltext"
)

// addNamedType adds another name for a type, or a domain.
func (d *dump) addNamedType(name string, t catalog.NamedType) {
	base := strings.TrimSuffix(strings.TrimPrefix(sqltext.Unmarked(t.Base.Text), "CAST(NULL AS "), ")")
	kind, rules := "TYPE ", ""
	if t.Default != "" {
		rules += " DEFAULT " + sqltext.Unmarked(t.Default)
	}
	if t.NotNull {
		rules += " NOT NULL"
	}
	for _, c := range t.Checks[min(t.Inherited, len(t.Checks)):] {
		rules += " CHECK (" + sqltext.Unmarked(c.Text) + ")"
	}
	if rules != "" {
		kind = "DOMAIN "
	}
	if len(t.Checks) > 0 {
		rules += sqltext.Dumped
	}
	d.add(modeIn(t.Base.Dialect, true), "CREATE "+kind+dumpedName(name)+" AS "+base+rules)
}
