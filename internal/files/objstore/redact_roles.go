package objstore

import (
	"slices"
	"strings"
	"unicode"

	"github.com/eau2db/eau2/internal/match"
)

var (
	passwordWord = match.Regexp(`(?i)^pas+w[ord]+$`) // matches misspellings, too
	// noPassword matches what may follow that word without being a secret.
	noPassword = match.Regexp(`(?i)^(?:'\*\*\*'|\*\*\*|(?:null|\?|\$\d+|:\w+)(?:\s|;|$))`)
	// plainPassword matches a string whose end is beyond doubt, and the rest of its statement.
	plainPassword = match.Regexp(`(?i)^'((?:[^'\\]|'')*)'(?:\s(?:until\s*'[^']*'|[\w\s,"-])*)?(?:;|$)`)
	// strayPassword matches one after misspelt words, or within a comment or a string.
	strayPassword = match.Regexp(`(?i)(?:\b(?:user|role)\s[\w\s"]+|(?:^|;)\s*(?:\w+\s+){3,9})` +
		`\bpassword\s+'+([^'\n]+)'`)
)

// findInRoles finds the passwords of CREATE ROLE and ALTER ROLE. If it cannot tell where one ends,
// it hides the rest of the text. So it must not take the words of a comment for such a statement.
func findInRoles(text string, hide func(from, to int)) {
	previous, inRole, inBlock := "", false, false
	for at := 0; at < len(text); {
		token := firstToken(text[at:])
		if strings.HasPrefix(token, "$$") && (inBlock || isOneOf(previous, "do")) { // a DO block holds statements
			token, inBlock = "$$", !inBlock
		}
		at += len(token)
		switch {
		case token[0] <= ' ', strings.HasPrefix(token, "--"), strings.HasPrefix(token, "/*"):
			continue
		case token == ";":
			inRole = false
		case isOneOf(previous, "create", "alter", "replace") && isOneOf(token, "role", "user", "group"):
			inRole = true
		case !inRole:
		case passwordWord().MatchString(token), isOneOf(token, "by"): // IDENTIFIED BY of MySQL
			at = hidePassword(text, at, hide)
		}
		previous = token
	}
}

// hidePassword hides the one that follows byte at, and returns where the statement goes on.
func hidePassword(text string, at int, hide func(from, to int)) int {
	at = len(text) - len(strings.TrimLeft(text[at:], " \t\r\n="))
	if noPassword().MatchString(text[at:]) {
		return at
	}
	plain := plainPassword().FindStringSubmatchIndex(text[at:])
	if plain == nil {
		hide(at, len(text))
		return len(text)
	}
	hide(at+plain[2], at+plain[3])
	return at + plain[3] + len("'")
}

func findStrayPasswords(text string, hide func(from, to int)) {
	for _, found := range strayPassword().FindAllStringSubmatchIndex(text, -1) {
		if from, to := found[2], found[3]; !strings.Contains(text[from:to], "*/") {
			hide(from, to)
		}
	}
}

// enclosures are the beginnings and the ends of comments, strings and quoted names.
var enclosures = [][2]string{{"--", "\n"}, {"/*", "*/"}, {"'", "'"}, {`"`, `"`}, {"`", "`"}, {"$$", "$$"}}

// firstToken returns the enclosure, the word or the byte with which a text begins.
func firstToken(text string) string {
	for _, e := range enclosures {
		if inner, opens := strings.CutPrefix(text, e[0]); opens {
			_, after, _ := strings.Cut(inner, e[1])
			return text[:len(text)-len(after)]
		}
	}
	inWord := func(r rune) bool { return r == '_' || unicode.IsLetter(r) || unicode.IsDigit(r) }
	after := strings.TrimLeftFunc(text, inWord)
	return text[:max(1, len(text)-len(after))]
}

func isOneOf(token string, words ...string) bool {
	return slices.ContainsFunc(words, func(word string) bool { return strings.EqualFold(token, word) })
}
