package sqltext

import "strings"

// QuoteName returns a name in backticks, for SQL in any dialect.
func QuoteName(name string) string { return "`" + strings.ReplaceAll(name, "`", "``") + "`" }

// DoubleQuote returns a name in the double quotes of standard SQL.
func DoubleQuote(name string) string { return `"` + strings.ReplaceAll(name, `"`, `""`) + `"` }
