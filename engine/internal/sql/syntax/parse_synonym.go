package syntax

import "strings"

// synonyms has statements of other databases, in lower case and with one space between two tokens,
// and statements with the same meaning.
var synonyms = map[string]string{
	"show all tables":         "SHOW TABLES",
	"show full tables":        "SHOW TABLES",
	"show table status":       "SHOW TABLES",
	"pragma show_tables":      "SHOW TABLES",
	"pragma table_list":       "SHOW TABLES",
	"pragma database_list":    "SELECT 'main' AS name",
	"pragma version":          "SELECT VERSION() AS version",
	"call pragma_version ( )": "SELECT VERSION() AS version",
	"pragma functions":        "SHOW FUNCTIONS",
	"show version":            "SELECT VERSION() AS version",
}

// rewritten returns the canonical form of the statement, or "".
func (p *parser) rewritten() string {
	if same := p.synonym(); same != "" {
		return same
	}
	if p.is(0, "table") { // TABLE t is FROM t
		return "FROM " + p.rest(1)
	}
	if block := p.doBlock(); block != "" {
		return guardedCreate(block)
	}
	if p.selectsSeries() {
		return "SELECT * FROM " + p.rest(1)
	}
	return p.selectInto()
}

// longestSynonym is the largest number of tokens in a key of synonyms.
const longestSynonym = 5

// synonym returns a statement with the meaning of this one, or "" if it has none.
func (p *parser) synonym() string {
	if p.end > longestSynonym {
		return ""
	}
	words := make([]string, p.end)
	for i := range words {
		words[i] = strings.ToLower(p.raw(i))
	}
	return synonyms[strings.Join(words, " ")]
}

// rest returns the text of the statement from token i on.
func (p *parser) rest(i int) string { return p.between(i, p.end) }

// between returns the text from token lo up to, but not including, token hi.
func (s *Tokens) between(lo, hi int) string {
	if lo >= hi {
		return ""
	}
	return s.Source[s.Pos(lo):s.token(hi-1).end]
}
