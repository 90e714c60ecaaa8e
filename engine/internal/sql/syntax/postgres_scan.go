package syntax

import "strings"

// dollarTag returns the $$ or $tag$ that begins a string of PostgreSQL at byte i, or "".
func dollarTag(text string, i int) string {
	if text[i] != '$' || followsWord(text, i) {
		return ""
	}
	for j := i + 1; j < len(text) && isWordByte(text[j]) && !IsDigit(text[i+1]); j++ {
		if text[j] == '$' {
			return text[i : j+1]
		}
	}
	return ""
}

// dollarString reads the string that begins with tag.
func (l *lexer) dollarString(tag string) (token, *errAt) {
	start := l.pos
	n := strings.Index(l.text[start+len(tag):], tag)
	if n < 0 {
		return token{}, syntaxAt(start, "the quoted string is not closed", "close it with "+tag)
	}
	l.pos += n + 2*len(tag)
	return l.tok(stringToken, start), nil
}

// commentEnd returns the index after the */ that ends the comments that are open at byte i, of
// which there are depth. If there is none, it returns -1 and how many are open at the end.
func commentEnd(text string, i, depth int, nested bool) (end, open int) {
	for ; i+1 < len(text); i++ {
		switch pair := text[i : i+2]; {
		case pair == "*/" && depth == 1:
			return i + 2, 0
		case pair == "*/":
			i, depth = i+1, depth-1
		case pair == "/*" && nested:
			i, depth = i+1, depth+1
		}
	}
	return -1, depth
}

// schemas has the schemas of the catalogue of PostgreSQL.
var schemas = []string{"pg_catalog", "information_schema"}

// isSchema reports whether token i is one of names, with or without quotes, before a dot and more.
func (s *Tokens) isSchema(i int, names ...string) bool {
	return s.kind(i+1) == dotToken && s.isName(i) && KeywordIn(s.value(i), names...)
}

// redundant returns how many tokens from i on are a spelling of PostgreSQL that changes nothing
// here. The schema of a table is not one of them, because it tells the table from a CTE.
func (s *Tokens) redundant(i int) int {
	switch {
	case s.kind(i+1) == dotToken:
		database := s.isSchema(i+2, schemas...) && s.isName(i)
		ofType := s.isOp(i-1, "::") || s.is(i-1, "as")
		ofFunction := s.kind(i+3) == openToken || s.kind(i+2) == opToken && s.is(i-2, "operator")
		if database && s.kind(i-1) != dotToken || s.isSchema(i, schemas...) && (ofType || ofFunction || s.kind(i+3) == dotToken) {
			return 2
		}
	case s.is(i, "collate"):
		n := 1
		if s.isSchema(i+1, "pg_catalog") {
			n = 3
		}
		if s.isName(i+n) && KeywordIn(s.value(i+n), "default", "C", "POSIX", "ucs_basic", "C.utf8", "C.UTF-8") {
			return n + 1
		}
	case s.is(i, "only"): // no table inherits from another
		if s.isName(i+1) && !s.isReserved(i+1) && s.is(i-1, "from", "join", "update", "table", "truncate", "on", "exists") {
			return 1
		}
	case s.is(i, "operator"): // arithmetic stays, since it has another precedence in this form
		last := s.mate(i+1) - 1
		if s.kind(i+1) == openToken && s.kind(last) == opToken && (strings.ContainsAny(s.raw(last), "<=>~") || s.isOp(last-1, "~") || s.isOp(last, "||")) {
			return 2
		}
	}
	return 0
}

// dropRedundant removes the tokens that redundant finds, so that no parser has to know them.
func (s *Tokens) dropRedundant() {
	var dropped []bool
	for i := 0; i < len(s.all); i++ {
		n := s.redundant(i)
		if n > 0 && dropped == nil {
			dropped = make([]bool, len(s.all))
		}
		for j := i; j < i+n; j++ {
			dropped[j], dropped[s.mate(j)] = true, true
		}
		i += max(n-1, 0)
	}
	if dropped == nil {
		return
	}
	kept, up := s.all[:0], int32(-1)
	for i, t := range s.all {
		if dropped[i] {
			continue
		}
		t.up = up
		if t.kind.opens() {
			up = int32(len(kept))
		} else if t.kind == closeToken {
			t.nesting, kept[up].mate = nesting{up, kept[up].up}, int32(len(kept))
			up = t.up
		}
		kept = append(kept, t)
	}
	s.all = kept
}
