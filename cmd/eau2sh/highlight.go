package main

import (
	"iter"
	"strings"
	"sync"
	"unicode/utf8"
)

// tokenKind is the class of a piece of SQL.
type tokenKind uint8

const (
	otherToken tokenKind = iota
	wordToken
	numberToken
	stringToken
	quotedToken // a name in quotes
	commentToken
)

// tokens cuts SQL, which may be unfinished or wrong, into pieces that together are all of it.
func tokens(text string) iter.Seq2[tokenKind, string] {
	return func(yield func(tokenKind, string) bool) {
		for rest := text; rest != ""; {
			kind, n := nextToken(rest)
			if !yield(kind, rest[:n]) {
				return
			}
			rest = rest[n:]
		}
	}
}

// nextToken returns the kind and the length of the first token of text.
func nextToken(text string) (kind tokenKind, n int) {
	first, n := utf8.DecodeRuneInString(text)
	switch {
	case first == '\'':
		return stringToken, quotedLength(text)
	case first == '"' || first == '`':
		return quotedToken, quotedLength(text)
	case strings.HasPrefix(text, "/*"):
		return commentToken, min(len(text), commentLength(text)+len("/*/"))
	case first == '#' || strings.HasPrefix(text, "--"):
		return commentToken, commentLength(text) + 1
	case first >= '0' && first <= '9':
		return numberToken, len(text) - len(strings.TrimLeftFunc(text, func(r rune) bool { return r == '.' || isWordRune(r) }))
	case isWordRune(first):
		return wordToken, len(text) - len(strings.TrimLeftFunc(text, isWordRune))
	}
	return otherToken, n
}

// quotedLength returns the length of the quoted text that text begins with, as openQuote sees it.
func quotedLength(text string) int {
	quote := text[0]
	for i := 1; i < len(text); i++ {
		escaped := quote != '`' && text[i-1] == '\\' && i+1 < len(text) && isWordRune(rune(text[i+1]))
		if text[i] == quote && !escaped {
			return i + 1
		}
	}
	return len(text)
}

// otherKeywords have a colour, too, but need no quotes as names.
const otherKeywords = `
ADD ANTI ASOF BACKUP BEGIN COLUMN COMMIT CONFLICT CUBE DEFAULT DELETE DO EXCEPT EXCLUDE FETCH FILTER FOLLOWING FULL GROUPING
ILIKE INSERT INTERSECT KILL LATERAL MACRO MATCHED MERGE NOTHING NULLS OVER PARTITION PIVOT PRECEDING PRIMARY QUALIFY RECURSIVE
REPLACE RETURNING ROLLBACK ROLLUP ROWS SAMPLE SEMI SET SUMMARIZE TIMESTAMP TRUNCATE TRY_CAST UNBOUNDED UNIQUE UNPIVOT UPDATE
VIEW WINDOW`

var keywordStyles = sync.OnceValue(func() map[string]string {
	styles := map[string]string{}
	for _, word := range append(strings.Fields(otherKeywords), keywords...) {
		styles[word] = green
	}
	return styles
})

var tokenStyles = [...]string{numberToken: magenta, stringToken: yellow, quotedToken: cyan, commentToken: dim}

// highlight returns the style of each character of a statement. A dot command has none.
func highlight(text string) []string {
	styles := make([]string, utf8.RuneCountInString(text))
	if isDotCommand(strings.TrimSpace(text)) {
		return styles
	}
	at, previous := 0, ""
	for kind, token := range tokens(text) {
		style := tokenStyles[kind]
		if kind == wordToken && previous != "." {
			style = keywordStyles()[strings.ToUpper(token)]
		}
		for range token {
			styles[at] = style
			at++
		}
		previous = token
	}
	return styles
}
