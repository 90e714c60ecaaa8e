package syntax

import "github.com/eau2db/eau2/internal/match"

// PostgreSQL has no IF NOT EXISTS for types and roles, so scripts use these blocks of DO.
var (
	ignoresDuplicate = match.Regexp(`(?is)^\s*BEGIN\s+CREATE\s+(TYPE|ROLE|USER)\s(.*);\s*` +
		`EXCEPTION\s+WHEN\s+duplicate_object\s+THEN\s+(?:NULL\s*|RAISE\s+NOTICE\s[^;]*);\s*END[\s;]*$`)
	looksForRole = match.Regexp(`(?is)^\s*BEGIN\s+IF\s+NOT\s+EXISTS\s*\(\s*SELECT\s+(?:[\w*]+\s+)?` +
		`FROM\s+(?:pg_catalog\.)?pg_(?:roles|user)\s+WHERE\s+(?:rol|use)name\s*=\s*'([^']+)'\s*\)\s*` +
		`THEN\s+CREATE\s+(ROLE|USER)\s+(\w+|"[^"]+")(\s.*)?;\s*END\s+IF\s*;\s*END[\s;]*$`)
)

// guardedCreate returns the CREATE … IF NOT EXISTS for which a block of DO stands, or "".
func guardedCreate(block string) string {
	if m := ignoresDuplicate().FindStringSubmatch(block); m != nil {
		return "CREATE " + m[1] + " IF NOT EXISTS " + m[2]
	}
	if m := looksForRole().FindStringSubmatch(block); m != nil {
		sought, kind, name, options := m[1], m[2], m[3], m[4]
		if Folded(name) == sought || name == `"`+sought+`"` {
			return "CREATE " + kind + " IF NOT EXISTS " + name + options
		}
	}
	return ""
}
