package objstore

import (
	"strings"

	"github.com/eau2db/eau2/internal/match"
)

// Parts of the patterns below.
const (
	sqlComment = `--[^\n]*|/\*.*?\*/`
	sqlGap     = `(?:\s|` + sqlComment + `)`
)

var (
	// beforePassword matches a statement about a role up to its password, also with a misspelt word.
	beforePassword = match.Regexp(`(?is)\b(?:create|alter|replace)` + sqlGap + `+(?:role|user|group)\b` +
		`(?:"[^"]*"|` + sqlComment + `|[^;])*?\b(?:pas+w[ord]+|identified\s+by)\b[\s=]*` +
		`|(?:^|;)\s*(?:\w+\s+){3,9}password\s+'`)
	// noPassword matches what may stand there without being a secret.
	noPassword = match.Regexp(`(?i)^(?:'\*\*\*'|\*\*\*|(?:null|\?|\$\d+|:\w+)(?:\s|;|$))`)
	// plainPassword matches a string whose end is beyond doubt, and the rest of its statement.
	plainPassword = match.Regexp(`(?i)^'((?:[^'\\]|'')*)'(?:\s(?:until\s*'[^']*'|[\w\s,"-])*)?(?:;|$)`)
)

// findInRoles finds the passwords of CREATE ROLE and ALTER ROLE. If it cannot tell where one ends,
// it hides the rest of the text.
func findInRoles(text string, hide func(from, to int)) {
	for at := 0; ; {
		before := beforePassword().FindStringIndex(text[at:])
		if before == nil {
			return
		}
		at = len(strings.TrimSuffix(text[:at+before[1]], "'"))
		if noPassword().MatchString(text[at:]) {
			continue
		}
		plain := plainPassword().FindStringSubmatchIndex(text[at:])
		if plain == nil {
			hide(at, len(text))
			return
		}
		hide(at+plain[2], at+plain[3])
		at += plain[3]
	}
}
