package main

import (
	"slices"
	"strings"
	"unicode/utf8"
)

// beforeTables are the words that a table follows.
var beforeTables = []string{"FROM", "JOIN", "INTO", "TABLE", "DESCRIBE", "SUMMARIZE", "COPY"}

// following maps a word to the keywords that can follow it, where nothing else can. "" is the
// beginning of a statement.
var following = map[string]string{
	"":        "ALTER ATTACH BACKUP COPY CREATE DESCRIBE DETACH DROP EXPLAIN KILL LOAD RESTORE SELECT SHOW UNDROP WITH",
	"ALTER":   "CLUSTER TABLE",
	"CREATE":  "TABLE",
	"CROSS":   "JOIN",
	"DROP":    "TABLE",
	"EXPLAIN": "ANALYZE SELECT WITH",
	"ANALYZE": "SELECT WITH",
	"BACKUP":  "INTO TO",
	"RESTORE": "ALL MACRO MATERIALIZED ROLE SCHEMA SEQUENCE TABLE TYPE VIEW",
	"PRUNE":   "BACKUPS",
	"VERIFY":  "BACKUP",
	"GROUP":   "BY",
	"INNER":   "JOIN",
	"IS":      "NOT NULL",
	"LEFT":    "JOIN OUTER",
	"ORDER":   "BY",
	"OUTER":   "JOIN",
	"RIGHT":   "JOIN OUTER",
	"SHOW":    "CHUNKS FUNCTIONS HISTORY NODES QUERIES REPLICAS TABLES",
	"UNDROP":  "SCHEMA TABLE",
	"UNION":   "ALL SELECT",
}

// continuing maps the keyword that began a clause to the keywords that can follow a value or table
// in it.
var continuing = map[string]string{
	"SELECT":  "AND AS BETWEEN FROM IN IS LIKE NOT OR",
	"FROM":    "AS CROSS GROUP HAVING INNER JOIN LEFT LIMIT ON ORDER RIGHT UNION USING WHERE",
	"ON":      "AND BETWEEN CROSS GROUP IN INNER IS JOIN LEFT LIKE LIMIT NOT OR ORDER RIGHT UNION WHERE",
	"WHERE":   "AND BETWEEN GROUP IN IS LIKE LIMIT NOT OR ORDER REGEXP UNION",
	"GROUP":   "HAVING LIMIT ORDER UNION",
	"HAVING":  "AND BETWEEN IN IS LIKE LIMIT NOT OR ORDER UNION",
	"QUALIFY": "AND LIMIT OR ORDER UNION",
	"ORDER":   "ASC DESC LIMIT",
	"LIMIT":   "OFFSET",
}

// inExpressions are the keywords that a value can begin with, or that follow a value in
// parentheses.
const inExpressions = "AND AS CASE CAST DATE DISTINCT ELSE END EXISTS FALSE INTERVAL NOT NULL OR SELECT SEPARATOR THEN TRUE WHEN"

// lastClause returns the keyword that began the clause in which text ends, or "" inside of
// parentheses that have none, and the last word of text in capitals. A quoted string is a word,
// too. If text ends with another character, previous is that character.
func lastClause(text string) (clause, previous string) {
	plain := make([]byte, 0, len(text))
	openQuote(text, func(c, quote byte) {
		switch quote {
		case 0:
		case '*':
			c = ' '
		default:
			c = '_'
		}
		plain = append(plain, c)
	})
	clauses := []string{""} // the current clause at each depth of parentheses
	word := func(w string) {
		if w = strings.ToUpper(w); continuing[w] != "" {
			clauses[len(clauses)-1] = w
		}
	}
	rest := string(plain)
	for rest != "" {
		i := strings.IndexFunc(rest, func(r rune) bool { return !isWordRune(r) })
		if i < 0 {
			word(rest)
			break
		}
		word(rest[:i])
		switch rest[i] {
		case '(':
			clauses = append(clauses, "")
		case ')':
			clauses = clauses[:max(1, len(clauses)-1)]
		case ';':
			return lastClause(text[len(text)-len(rest)+i+1:])
		}
		_, size := utf8.DecodeRuneInString(rest[i:])
		rest = rest[i+size:]
	}
	return clauses[len(clauses)-1], previousWord(string(plain))
}

// isOperand reports whether a value or table ends with a word or character.
func isOperand(previous string) bool {
	switch previous {
	case ")", "*", "NULL", "TRUE", "FALSE", "END":
		return true
	case "QUALIFY":
		return false
	}
	return previous != "" && isWordRune(rune(previous[0])) && !isKeyword(previous)
}

// lastWord returns the name or number that text ends with.
func lastWord(text string) string {
	i := strings.LastIndexFunc(text, func(r rune) bool { return !isWordRune(r) })
	_, size := 0, 1
	if i >= 0 {
		for size = 1; i+size < len(text) && text[i+size]&0xc0 == 0x80; size++ {
		}
		return text[i+size:]
	}
	return text
}

// previousWord returns the last word of text in capitals. If text ends with another character, it
// returns that character.
func previousWord(text string) string {
	text = strings.TrimRight(text, " \t\r\n")
	if word := lastWord(text); word != "" {
		return strings.ToUpper(word)
	}
	if text == "" {
		return ""
	}
	return text[len(text)-1:]
}

// openQuote returns the quote that is still open at the end of text, and where the quoted text
// begins. quote is 0 if none is open. If each is not nil, it is called for every byte with the
// quote that is open there, or with * in a comment.
func openQuote(text string, each func(c, quote byte)) (quote byte, start int) {
	comment := -1 // the last byte of a comment
	for i := 0; i < len(text); i++ {
		c := text[i]
		if each != nil && i <= comment {
			each(c, '*')
		} else if each != nil {
			each(c, quote)
		}
		switch {
		case i <= comment:
		case quote == 0 && (c == '\'' || c == '"' || c == '`'):
			quote, start = c, i+1
		case quote == 0:
			comment = i + commentLength(text[i:])
		case quote == c:
			quote = 0
		case quote != '`' && c == '\\' && i+2 < len(text) && text[i+1] == quote && isWordRune(rune(text[i+2])):
			// A backslash escapes a quote within a word, as in 'it\'s'.
			i++
		}
	}
	return quote, start
}

// commentLength returns the length, without its first byte, of the comment that text begins with,
// or 0 if there is none.
func commentLength(text string) int {
	end := ""
	switch {
	case text[0] == '#' || strings.HasPrefix(text, "--"):
		end = "\n"
	case strings.HasPrefix(text, "/*"):
		end = "*/"
	default:
		return 0
	}
	comment, _, _ := strings.Cut(text[1:], end)
	return len(comment)
}

// keywords are the words that completion offers. As names they need quotes.
var keywords = strings.Fields(`
ALL ALTER ANALYZE AND AS ASC BETWEEN BY CASE CAST COLUMNS COPY CREATE CROSS DATE DESC DESCRIBE DISTINCT DROP ELSE END
ESCAPE EXISTS EXPLAIN FALSE FROM FUNCTIONS GROUP HAVING IF IN INNER INTERVAL INTO IS JOIN LEFT LIKE LIMIT LOAD NATURAL NOT NULL
OFFSET ON OR ORDER OUTER REGEXP RENAME RIGHT SELECT SEPARATOR SHOW TABLE TABLES THEN TO TRUE UNION USING VALUES WHEN
WHERE WITH XOR`)

// isKeyword reports whether a name is a keyword, in any case.
func isKeyword(name string) bool {
	return slices.ContainsFunc(keywords, func(k string) bool { return strings.EqualFold(k, name) })
}
