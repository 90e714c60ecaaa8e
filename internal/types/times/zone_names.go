package times

import (
	"strings"

	"github.com/eau2db/eau2/internal/match"
)

// namedOffset matches a zone such as UTC+3, <+05>-05 or -03:30.
var namedOffset = match.Regexp(`^([A-Za-z]{3,}|<[^<>]*>)?([-+]?)(\d\d?(?::\d\d)?)$`)

// ZoneNamed returns the name that Zone.Choose takes for one of SQL. If countsWest is set, and after
// a name in angle brackets, an offset has the sign of POSIX.
func ZoneNamed(name string, countsWest bool) string {
	if !strings.ContainsAny(name, "0123456789") {
		return name
	}
	m := namedOffset().FindStringSubmatch(name)
	if m == nil {
		return name
	}
	countsWest = countsWest || strings.HasPrefix(name, "<")
	switch {
	case strings.Trim(m[3], "0:") == "":
		return "UTC"
	case countsWest == (m[2] == "-"):
		return "+" + m[3]
	}
	return "-" + m[3]
}
