package syntax

import (
	"strings"
	"unicode/utf8"

	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/internal/sqltext"
	"github.com/eau2db/eau2/internal/tables/names"
)

// Name returns a name for SQL, which may have a schema, in backticks if it needs them.
func Name(name string) string { return names.Quote(name, plainOrQuoted) }

func plainOrQuoted(name string) string {
	for i := range len(name) {
		if c := name[i]; c >= utf8.RuneSelf || !isWordByte(c) || i == 0 && IsDigit(c) {
			return sqltext.QuoteName(name)
		}
	}
	return name
}

// QuoteString returns a string in quotes, for SQL in any dialect.
func QuoteString(s string) string {
	text := "'" + strings.NewReplacer(`\`, `\\`, "'", "''", "\x00", `\0`).Replace(s) + "'"
	if strings.ContainsAny(s, "\\\x00") {
		text = "E" + text
	}
	return text
}

// QuoteName returns a name as d writes it. Where PostgreSQL can read the rest, it can read that.
func (d Dialect) QuoteName(name string) string {
	if d.Rules().DoubleQuotedStrings {
		return sqltext.QuoteName(name)
	} else if ReservedWords[name] {
		return sqltext.DoubleQuote(name)
	}
	return function.QuoteIdent(name)
}

// NameInAdvice returns a name for SQL that a message suggests, in quotes only if it may need them.
func (d Dialect) NameInAdvice(name string) string {
	if Postgres.QuoteName(name) == name {
		return name
	}
	return d.QuoteName(name)
}
