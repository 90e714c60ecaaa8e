package syntax

import (
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/eau2db/eau2/internal/sqlstate"
)

// tokenKind is the class of a token.
type tokenKind uint8

const (
	eofToken          tokenKind = iota
	wordToken                   // an unquoted name or keyword
	quotedToken                 // a name in backticks
	stringToken                 // a string in '…'
	doubleQuotedToken           // "…", which is a name or a string: see Dialect
	numberToken                 // 42, 2.5e3, 0x1f
	hexToken                    // x'4142', a string
	paramToken                  // ?, $1, ?1, :name or $name
	opToken                     // + <= || …
	openToken                   // (
	bracketToken                // [
	braceToken                  // {
	closeToken                  // ), ] or }
	colonToken                  // the colon in slices, structs and lambdas
	assignToken                 // := or =>
	commaToken
	dotToken
	semiToken
)

// opens reports whether a token of this kind has a mate that closes it.
func (k tokenKind) opens() bool { return k == openToken || k == bracketToken || k == braceToken }

// token is a piece of a statement. Its text goes from byte pos to byte end.
type token struct {
	kind     tokenKind
	pos, end int32
	nesting  // a fifth field would keep tokens out of registers
}

// nesting has the index of the parenthesis that matches a token, and that of the open one around
// it. Both are -1 if there is none.
type nesting struct{ mate, up int32 }

// lexer splits text into tokens. It reads the text once, without recursion.
type lexer struct {
	text    string
	pos     int
	escapes bool // a backslash in a string escapes the next character; see escapeMode
	dialect Dialect
}

// errAt is an error of the lexer. The statement is added later.
type errAt struct {
	pos       int
	msg, hint string
	code      string // SQLSTATE; "" for wrong syntax, which syntaxError names
}

func syntaxAt(pos int, msg, hint string) *errAt { return &errAt{pos: pos, msg: msg, hint: hint} }

func unsupportedAt(pos int, msg, hint string) *errAt {
	return &errAt{pos: pos, msg: msg, hint: hint, code: sqlstate.FeatureNotSupported}
}

// next returns the next token. It skips comments and white space.
func (l *lexer) next() (token, *errAt) {
	if err := l.skip(); err != nil {
		return token{}, err
	}
	start := l.pos
	if start == len(l.text) {
		return l.tok(eofToken, start), nil
	}
	c := l.text[start]
	switch {
	case c == '$' && start+1 < len(l.text) && IsDigit(l.text[start+1]):
		l.numbered()
		if !isWordByte(l.at(0)) {
			return l.tok(paramToken, start), nil
		}
		l.pos = start // a name such as $1a
		return l.word()
	case c == '$' && l.dollarTag() != "":
		return l.dollarString(l.dollarTag())
	case isWordStart(c):
		return l.word()
	case IsDigit(c), c == '.' && start+1 < len(l.text) && IsDigit(l.text[start+1]):
		return l.number()
	case c == '\'':
		return l.quote(c, stringToken)
	case c == '"':
		return l.quote(c, doubleQuotedToken)
	case c == '`':
		return l.quote(c, quotedToken)
	}
	l.pos++
	switch c {
	case '(':
		return l.tok(openToken, start), nil
	case ')', ']', '}':
		return l.tok(closeToken, start), nil
	case ',':
		return l.tok(commaToken, start), nil
	case '.':
		return l.tok(dotToken, start), nil
	case ';':
		return l.tok(semiToken, start), nil
	case '?':
		l.pos = start
		l.numbered()
		return l.tok(paramToken, start), nil
	case 0:
		return token{}, syntaxAt(start, "the statement has a NUL byte", "")
	case '[':
		return l.tok(bracketToken, start), nil
	case '{':
		return l.tok(braceToken, start), nil
	case '=':
		if l.at(0) == '>' {
			l.pos++
			return l.tok(assignToken, start), nil
		}
	case '@':
		if l.at(0) == '>' {
			break
		} else if l.dialect.Rules().JsonOperators && (l.at(0) == '?' || l.at(0) == '@') {
			l.pos++
			return l.tok(opToken, start), nil
		}
		return token{}, unsupportedAt(start, "variables (@name) are not supported", "use a parameter, ? or :name")
	case ':':
		return l.colon(start), nil
	case '#':
		if l.dialect.Rules().MoreReferences && IsDigit(l.at(0)) {
			return l.tok(opToken, start), nil
		} else if l.dialect.Rules().JsonOperators && l.at(0) != '>' { // #-, or # for XOR
			if l.at(0) == '-' && l.at(1) != '-' {
				l.pos++
			}
			return l.tok(opToken, start), nil
		}
	case '^':
		if l.at(0) == '@' {
			l.pos++
			return l.tok(opToken, start), nil
		}
	}
	return l.operator(start)
}

// numbered skips the ? or $ of a parameter, and its number.
func (l *lexer) numbered() {
	for l.pos++; IsDigit(l.at(0)); l.pos++ {
	}
}

func (l *lexer) tok(k tokenKind, start int) token {
	return token{kind: k, pos: int32(start), end: int32(l.pos), nesting: nesting{-1, -1}}
}

// at returns the byte i places after the current one, or 0 at the end.
func (l *lexer) at(i int) byte {
	if l.pos+i < len(l.text) {
		return l.text[l.pos+i]
	}
	return 0
}

// skip skips white space and comments.
func (l *lexer) skip() *errAt {
	for l.pos < len(l.text) {
		switch c := l.text[l.pos]; {
		case c == ' ' || c == '\t' || c == '\n' || c == '\r' || c == '\f' || c == '\v':
			l.pos++
		case c == '#' && l.dialect.Rules().hashIsOperator:
			return nil
		case isPath(l.text, l.pos):
			return unsupportedAt(l.pos, "#> and #>> are not supported", "write json ->> '$.list[0].name'")
		case c == '#' || c == '-' && l.at(1) == '-':
			if c == '-' && !l.dialect.Rules().plainComments && l.glued() {
				return syntaxAt(l.pos, "-- starts a comment", "to subtract a negative number write a - -b")
			}
			l.line()
		case c == '/' && l.at(1) == '*':
			if l.at(2) == '!' && !l.dialect.Rules().plainComments {
				return unsupportedAt(l.pos, "MySQL's executable comments (/*! … */) are not supported", "")
			}
			end, _ := commentEnd(l.text, l.pos+2, 1, l.dialect.Rules().nestedComments)
			if end < 0 {
				return syntaxAt(l.pos, "the comment is not closed", "close it with */")
			}
			l.pos = end
		case c >= utf8.RuneSelf:
			r, size := utf8.DecodeRuneInString(l.text[l.pos:])
			if !isSpace(r) {
				return nil
			}
			l.pos += size
		default:
			return nil
		}
	}
	return nil
}

// glued reports whether -- looks like two minus signs, as in 1--1, and not like a comment.
func (l *lexer) glued() bool {
	if l.pos == 0 {
		return false
	}
	before, after := l.text[l.pos-1], l.at(2)
	return (isWordByte(before) || before == ')') && (IsDigit(after) || after == '.' || after == '(')
}

// isPath reports whether PostgreSQL's operator #> or #>> is at i, and not a comment. A comment of
// this kind has a line of its own.
func isPath(text string, i int) bool {
	if !strings.HasPrefix(text[i:], "#>") {
		return false
	}
	before := strings.TrimRight(text[:i], " \t")
	return before != "" && before[len(before)-1] != '\n'
}

func (l *lexer) line() {
	if i := strings.IndexByte(l.text[l.pos:], '\n'); i >= 0 {
		l.pos += i + 1
	} else {
		l.pos = len(l.text)
	}
}

// IsDigit reports whether c is a decimal digit.
func IsDigit(c byte) bool { return '0' <= c && c <= '9' }
func isWordStart(c byte) bool {
	return c|0x20 >= 'a' && c|0x20 <= 'z' || c == '_' || c == '$' || c >= utf8.RuneSelf
}
func isWordByte(c byte) bool { return isWordStart(c) || IsDigit(c) }

// isSpace reports whether r is white space or a byte order mark.
func isSpace(r rune) bool { return unicode.IsSpace(r) || r == '\ufeff' }

// followsWord reports whether the character before byte i is a part of a word or a number.
func followsWord(text string, i int) bool {
	r, size := utf8.DecodeLastRuneInString(text[:i])
	return size > 0 && isWordByte(text[i-1]) && !isSpace(r)
}

// dollarTag returns the tag of the string that begins at the current byte, or "".
func (l *lexer) dollarTag() string {
	if l.at(0) != '$' || !l.dialect.Rules().dollarStrings {
		return ""
	}
	return dollarTag(l.text, l.pos)
}

func (l *lexer) word() (token, *errAt) {
	start := l.pos
	for l.pos < len(l.text) && isWordByte(l.text[l.pos]) {
		if l.text[l.pos] < utf8.RuneSelf {
			l.pos++
			continue
		}
		r, size := utf8.DecodeRuneInString(l.text[l.pos:])
		if r == utf8.RuneError || !unicode.IsLetter(r) && !unicode.IsDigit(r) && !unicode.IsMark(r) {
			if l.pos > start {
				break
			}
			if r == utf8.RuneError && size == 1 {
				return token{}, syntaxAt(l.pos, "the statement has a byte that is not UTF-8", "")
			}
			return token{}, syntaxAt(l.pos, "unexpected character "+string(r), "names with such characters go in `backticks`")
		}
		l.pos += size
	}
	if c := l.at(0); c == '\'' || c == '"' {
		w := l.text[start:l.pos]
		if strings.EqualFold(w, "x") {
			return l.hex(start)
		}
		if c == '\'' && (strings.EqualFold(w, "e") || strings.EqualFold(w, "n")) { // E'a\n', N'a'
			t, err := l.quote(c, stringToken)
			t.pos = int32(start)
			return t, err
		}
		if len(w) <= 2 {
			return token{}, unsupportedAt(start, w+string(c)+"…"+string(c)+" is not supported",
				"plain strings are '…', and those with escapes E'…'")
		}
	}
	return l.tok(wordToken, start), nil
}

func (l *lexer) hex(start int) (token, *errAt) {
	t, err := l.quote(l.text[l.pos], hexToken)
	if err != nil {
		return t, err
	}
	t.pos = int32(start)
	digits := l.text[start+2 : l.pos-1]
	for i := range len(digits) {
		if !isHex(digits[i]) {
			return token{}, syntaxAt(start, "x'…' can have only hexadecimal digits", "")
		}
	}
	if len(digits)%2 != 0 {
		return token{}, syntaxAt(start, "x'…' needs an even number of digits", "")
	}
	return t, nil
}

func isHex(c byte) bool { return IsDigit(c) || c|0x20 >= 'a' && c|0x20 <= 'f' }

func (l *lexer) number() (token, *errAt) {
	start := l.pos
	digits := func(is func(byte) bool) (n int) {
		for ; is(l.at(0)) || n > 0 && l.at(0) == '_' && is(l.at(1)); n++ { // 1_000_000
			l.pos++
		}
		return n
	}
	if l.at(0) == '0' && l.at(1)|0x20 == 'x' {
		l.pos += 2
		if digits(isHex) == 0 {
			return token{}, syntaxAt(start, "malformed number "+l.text[start:l.pos], "")
		}
	} else {
		digits(IsDigit)
		if l.at(0) == '.' {
			l.pos++
			digits(IsDigit)
		}
		if l.at(0)|0x20 == 'e' {
			l.pos++
			if c := l.at(0); c == '+' || c == '-' {
				l.pos++
			}
			if digits(IsDigit) == 0 {
				digits(isWordByte)
				return token{}, syntaxAt(start, "malformed number "+l.text[start:l.pos], nameHint)
			}
		}
	}
	if isWordByte(l.at(0)) {
		digits(isWordByte)
		return token{}, syntaxAt(start, "malformed number "+l.text[start:l.pos], nameHint)
	}
	return l.tok(numberToken, start), nil
}

const nameHint = "names that start with a digit go in `backticks`"

// quote reads a string or quoted name up to its closing delimiter.
func (l *lexer) quote(delim byte, k tokenKind) (token, *errAt) {
	start := l.pos
	end, _ := closing(l.text, start+1, delim, l.escapes && k != quotedToken || isEscaping(l.text, start))
	if end < 0 {
		what := "string"
		if k == quotedToken {
			what = "name"
		}
		l.pos = len(l.text)
		return token{}, syntaxAt(start, "the quoted "+what+" is not closed", "close it with "+string(delim))
	}
	l.pos = end
	if k == quotedToken && end == start+2 {
		return token{}, syntaxAt(start, "the name is empty", "")
	}
	if i := strings.IndexByte(l.text[start:end], 0); i >= 0 && k != stringToken {
		return token{}, syntaxAt(start+i, "the name has a NUL byte", "")
	}
	return l.tok(k, start), nil
}

// colon reads what begins with a colon. Whether :name is a parameter depends on the tokens before
// it: see source.separates.
func (l *lexer) colon(start int) token {
	switch {
	case l.at(0) == ':':
		l.pos++
		return l.tok(opToken, start)
	case l.at(0) == '=':
		l.pos++
		return l.tok(assignToken, start)
	case !isWordStart(l.at(0)) || l.dollarTag() != "":
		return l.tok(colonToken, start)
	}
	for isWordByte(l.at(0)) {
		r, size := utf8.DecodeRuneInString(l.text[l.pos:])
		if isSpace(r) {
			break
		}
		l.pos += size
	}
	if l.pos == start+1 {
		return l.tok(colonToken, start)
	}
	return l.tok(paramToken, start)
}

// operators has the longer operators first.
var operators = strings.Fields("<=> ->> -> #>> #> @> <@ <= <> << >= >> != == ** || && // + - * / % & | ^ ~ ! = < >")

func (l *lexer) operator(start int) (token, *errAt) {
	rest := l.text[start:]
	for _, sign := range operators {
		if strings.HasPrefix(rest, sign) && !strings.HasPrefix(rest[len(sign)-1:], "/*") {
			l.pos = start + len(sign)
			return l.tok(opToken, start), nil
		}
	}
	return token{}, syntaxAt(start, "unexpected character "+rest[:1], "")
}

// unquote returns the value of a string token. A backslash stands for itself, except before a quote
// in the mode with escapes. In MySQL, and in E'…', it begins an escape as in C: in E'…' that can be
// the code of a character. Then \% and \_ keep their backslash, for LIKE, except in PostgreSQL.
func unquote(s string, escapes bool, d Dialect) string {
	if s[0] == '$' {
		n := len(dollarTag(s, 0))
		return s[n : len(s)-n]
	}
	codes, all := s[0]|0x20 == 'e', d.Rules().backslash == backslashEscapes
	if s[0] != '\'' && s[0] != '"' {
		all, s = all || codes, s[1:]
	}
	delim := s[0]
	s = s[1 : len(s)-1]
	if strings.IndexByte(s, '\\') < 0 && strings.IndexByte(s, delim) < 0 {
		return s
	}
	b := make([]byte, 0, len(s))
	for i := 0; i < len(s); i++ {
		c := s[i]
		switch {
		case c == delim:
			i++
		case c != '\\' || i+1 == len(s) || !escapes && !all:
		case all:
			i++
			// \0 is one character whatever follows, as QuoteString writes it.
			if value, n := coded(s[i:]); codes && n > 0 && (s[i] != '0' || d.Rules().cEscapes) {
				b = append(b, value...)
				i += n - 1
				continue
			}
			var keep bool
			if c, keep = escaped(s[i]); d.Rules().cEscapes && (c == 'f' || s[i] == 'Z') {
				c = map[byte]byte{'f': '\f', 'Z': 'Z'}[s[i]]
			} else if keep && !d.Rules().cEscapes {
				b = append(b, '\\')
			}
		case s[i+1] == delim:
			i++
			c = s[i]
		default:
			b = append(b, c)
			i++
			c = s[i]
		}
		b = append(b, c)
	}
	return string(b)
}

// coded returns the character whose code s begins with, as in E'\x41 \101 \u0041', and the length
// of the code, or 0.
func coded(s string) (value string, length int) {
	for _, k := range []struct {
		prefix      string
		base        int
		least, most int
	}{{"", 8, 1, 3}, {"x", 16, 1, 2}, {"u", 16, 4, 4}, {"U", 16, 8, 8}} {
		digits, ok := strings.CutPrefix(s, k.prefix)
		for n := min(k.most, len(digits)); ok && n >= k.least; n-- {
			code, err := strconv.ParseUint(digits[:n], k.base, 32)
			switch {
			case err != nil:
			case k.most < 4:
				return string([]byte{byte(code)}), len(k.prefix) + n
			default:
				return string(rune(code)), len(k.prefix) + n
			}
		}
	}
	return "", 0
}

// escaped returns the character that c stands for after a backslash. keep means that the backslash
// stays.
func escaped(c byte) (r byte, keep bool) {
	switch c {
	case '0':
		return 0, false
	case 'b':
		return '\b', false
	case 'n':
		return '\n', false
	case 'r':
		return '\r', false
	case 't':
		return '\t', false
	case 'Z':
		return 26, false
	}
	return c, c == '%' || c == '_'
}
