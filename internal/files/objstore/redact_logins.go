package objstore

import (
	"strings"

	"github.com/eau2db/eau2/internal/match"
)

// This file finds the secrets by which other databases are reached. Statements with errors are
// shown most often, so it does not count on their quotes being right, and rather hides too much.

var (
	attaches = match.Regexp(`(?im)(^|;|\*/|\bexplain)\s*attach\b|-+attach[=\s\x00]|\bcreate\s+(\w+\s+){0,3}secret\b`)
	// loginKeyword tells a connection string outside of ATTACH from a column that is called password.
	loginKeyword = match.Regexp(`(?i)\b(dbname|host|hostaddr|sslmode)=[^\s']+('|\s+\w+=)`)
	passwordKey  = match.Regexp(`(?i)(password|passwd|pwd)\s*=\s*`)
	secretOption = match.Regexp(`(?is)[(,]\s*\w*(?:password|secret|token|credential)\w*\s*(?::?=)?\s*` +
		`(?:e?'(.*?)(?:'\s*(?:,\s*\w|\)|$)|$)|"([^"]*)|\$\$(.*?)(?:\$\$|$)|([^\s,)]+))`)
	databaseURL = match.Regexp(`(?i)\bpostgres(ql)?://`)
	// locationEnd matches a closing quote and what may follow it in a statement, or the end of an
	// argument in a command line.
	locationEnd = match.Regexp(`(?i)('|"|\$\$)(\s+as\s|\s*\(\s*(type|read_only)\b|\s*;?\s*$)|\x00`)
)

// loginWords are the first six letters of the words that go with secrets.
var loginWords = []string{"attach", "identi", "passwd", "passwo", "passwr", "paswor", "postgr", "secret"}

// mayHaveLogin spares most texts the regular expressions.
func mayHaveLogin(text string) bool {
	for i := 0; i+6 <= len(text); i++ {
		if c := text[i] | ' '; strings.IndexByte("aips", c) < 0 {
			continue
		}
		for _, word := range loginWords {
			if text[i+2]|' ' == word[2] && strings.EqualFold(text[i:i+6], word) {
				return true
			}
		}
	}
	return false
}

// endOfLocation returns the end of the string in which byte at lies.
func endOfLocation(text string, at int) int {
	if end := locationEnd().FindStringIndex(text[at:]); end != nil {
		return at + end[0]
	}
	return len(text)
}

// findInConnectionStrings finds the rest of a string after password=.
func findInConnectionStrings(text string, hide func(from, to int)) {
	if !passwordKey().MatchString(text) || !attaches().MatchString(text) && !loginKeyword().MatchString(text) {
		return
	}
	for at := 0; ; {
		key := passwordKey().FindStringIndex(text[at:])
		if key == nil {
			return
		}
		from := at + key[1]
		at = endOfLocation(text, from)
		hide(from, at)
	}
}

// findInDatabaseURLs finds all before the last @ of a URL in ATTACH, since people seldom escape
// their passwords.
func findInDatabaseURLs(text string, hide func(from, to int)) {
	if !attaches().MatchString(text) {
		return
	}
	for at := 0; ; {
		scheme := databaseURL().FindStringIndex(text[at:])
		if scheme == nil {
			return
		}
		from := at + scheme[1]
		at = endOfLocation(text, from)
		hide(from, from+strings.LastIndexByte(text[from:at], '@'))
	}
}

// findInOptions finds the values of options such as TOKEN and CLIENT_SECRET.
func findInOptions(text string, hide func(from, to int)) {
	start := attaches().FindStringIndex(text)
	if start == nil {
		return
	}
	for at := start[1]; ; {
		groups := secretOption().FindStringSubmatchIndex(text[at:])
		if groups == nil {
			return
		}
		value := groups[2:]
		for value[0] < 0 {
			value = value[2:]
		}
		hide(at+value[0], at+value[1])
		at += value[1]
	}
}
