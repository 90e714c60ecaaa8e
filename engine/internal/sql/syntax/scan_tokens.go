package syntax

import (
	"cmp"
	"errors"
	"fmt"
	"strings"

	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/internal/sqlstate"
)

// Tokens is the text of a statement and its tokens. The last token is eof. Other code refers to a
// position in the text by the index of its token.
type Tokens struct {
	Source      string
	original    string // the statement as it was written, if text is another way to write it; see parseRewritten
	rewrites    int    // how often it was written in another way
	all         []token
	maxJoins    int // see Limits
	maxOperands int
	Dialect     Dialect
	functions   FunctionSet
	escapes     bool        // how strings are read; see escapeMode
	Args        map[int]Arg // the values of the parameters, by token; nil while they are unknown
	given       *[]Arg      // the same in their order

	sources     []*ast.Source // the names in FROM, without files in single quotes
	fileSources []int         // the first tokens of those files, and of the calls in FROM
	fileCalls   []*ast.Call   // the calls whose first argument computes names of the client's files

	Stored              *Stored     // It is nil in a statement of a user.
	HasFormerPrecedence bool        // See parse_former.go.
	moved               []movedExpr // See FormerReading.

	NamesCTID  bool // a name in it is ctid, the hidden column of PostgreSQL
	locks      bool // the statement has FOR UPDATE
	parsed     bool
	generated  bool // see Change.MarkGenerated
	parsedArgs bool // the parser has looked at the value of a parameter
	namedIndex bool // the statement has x[:n] with a parameter: see mayEndSlice

	dollarNames  bool // the statement has $name as a name: see findDollarParams
	dollarParams bool // it has $name as a parameter
}

// Limits limit a statement, so that hostile or generated text fails fast. A field that is 0 has its
// default value.
type Limits struct {
	Bytes     int // length of the text; the default is 1 GiB
	Depth     int // nesting of parentheses and CASE; 100
	Unary     int // signs and NOTs in a row; 50
	Operators int // number of operators; 10,000
	Operands  int // number of operands, where a long list of constants counts once; 262,144
	Selects   int // number of SELECTs, including those of UNIONs; 500
	Joins     int // number of joins, including commas in FROM; 200

	NamedArgs bool // the values of the parameters are unknown, but will have names

	check     func(bytes int64) error // see ParseWithin; may be nil
	args      *[]Arg
	functions FunctionSet // may be nil

	formerPrecedence bool
	unversioned      bool // the text has sqltext.NoVersion
}

func (l Limits) orDefaults() Limits {
	def := func(v *int, d int) {
		if *v <= 0 {
			*v = d
		}
	}
	def(&l.Bytes, 1<<30)
	def(&l.Depth, 100)
	def(&l.Unary, 50)
	def(&l.Operators, 10_000)
	def(&l.Operands, 1<<18)
	def(&l.Selects, 500)
	def(&l.Joins, 200)
	if l.functions == nil {
		l.functions = noFunctions{}
	}
	return l
}

// guard counts the tokens that make the parser need more memory or a deeper tree.
type guard struct {
	Limits
	parens, cases, unary, operators, selects int
	dialect                                  Dialect
	signed                                   int // tokens of a value such as -1 in a list: the comma, -, 1
}

// sign follows the values in a list. One with a sign needs no operator, however long the list is.
func (g *guard) sign(t token, s string) {
	switch {
	case t.kind.opens(), t.kind == commaToken, t.kind == colonToken, t.kind == closeToken:
		if g.signed == 3 {
			g.operators--
		}
		g.signed = 1
	case g.signed == 1 && t.kind == opToken && (s == "-" || s == "+"), g.signed == 2 && t.kind == numberToken:
		g.signed++
	default:
		g.signed = 0
	}
}

// add counts a token whose text is s. It returns an error if that exceeds a limit.
func (g *guard) add(t token, s string) error {
	if len(s) > longestWord && t.kind != stringToken && t.kind != hexToken && (t.kind != doubleQuotedToken || !g.dialect.Rules().DoubleQuotedStrings) {
		return sqlstate.Errorf(sqlstate.SyntaxError, "a name or number of %d bytes: only strings can be so long", len(s))
	}
	unary := false
	g.sign(t, s)
	switch t.kind {
	case opToken:
		g.operators++
		unary = true
	case openToken, bracketToken, braceToken:
		g.parens++
		unary = g.unary > 0
	case closeToken:
		g.parens--
	case wordToken:
		switch {
		case len(s) > 8:
		case KeywordIn(s, "not", "binary", "interval"):
			g.operators++
			unary = true
		case KeywordIn(s, "and", "or", "in", "is", "like", "rlike", "regexp", "between", "div", "mod", "when"):
			g.operators++
		case strings.EqualFold(s, "case"):
			g.cases++
		case strings.EqualFold(s, "end"):
			g.cases = max(0, g.cases-1)
		case strings.EqualFold(s, "select"):
			g.selects++
		}
	}
	if !unary {
		g.unary = 0
	} else if t.kind != openToken {
		g.unary++
	}
	switch {
	case g.parens+g.cases > g.Depth:
		return sqlstate.Errorf(sqlstate.StatementTooComplex, "nested too deeply: the limit is %d parentheses and CASEs", g.Depth)
	case g.unary > g.Unary:
		return sqlstate.Errorf(sqlstate.ProgramLimitExceeded, "more than %d signs in a row", g.Unary)
	case g.operators > g.Operators:
		return sqlstate.Errorf(sqlstate.ProgramLimitExceeded, "more than %d operators in a statement", g.Operators)
	case g.selects > g.Selects:
		return sqlstate.Errorf(sqlstate.ProgramLimitExceeded, "more than %d SELECTs in a statement", g.Selects)
	}
	return nil
}

// KeywordIn reports whether s is one of words, in upper or lower case.
func KeywordIn(s string, words ...string) bool {
	for _, w := range words {
		if strings.EqualFold(s, w) {
			return true
		}
	}
	return false
}

const (
	longestWord = 1 << 16 // the limit on names and numbers, in bytes
	checked     = 1 << 14 // number of tokens after which Limits.check is called
	tokenBytes  = 64      // about what a token takes, with the value that it becomes
)

// scan splits text into tokens, and checks the limits. It reads the text once without recursion,
// and stops at the first error. escapes says how to read strings.
func scan(text string, limits Limits, d Dialect, escapes bool) (*Tokens, error) {
	limits = limits.orDefaults()
	if len(text) > limits.Bytes {
		return nil, NewCodedError(sqlstate.ProgramLimitExceeded, text, -1,
			fmt.Sprintf("the statement is %d bytes long: the limit is %d", len(text), limits.Bytes),
			"load long lists of values as a table", nil)
	}
	s := &Tokens{Source: text, Dialect: d, functions: limits.functions, escapes: escapes}
	s.maxJoins, s.maxOperands, s.HasFormerPrecedence = limits.Joins, limits.Operands, limits.formerPrecedence
	s.all = make([]token, 0, min(len(text)/3+2, checked))
	l, g := &lexer{text: text, escapes: escapes, dialect: d}, guard{Limits: limits, dialect: d}
	up := int32(-1)
	for {
		t, err := l.next()
		if err != nil {
			return nil, NewCodedError(err.code, text, err.pos, err.msg, err.hint, nil)
		}
		i := int32(len(s.all))
		if i%checked == checked-1 && limits.check != nil {
			if err := limits.check(int64(len(text)) + int64(i)*tokenBytes); err != nil {
				return nil, err
			}
		}
		if text := text[t.pos:t.end]; (t.kind == paramToken && text[0] == ':' || text == "::") && s.separates(int(up), text, l) {
			l.pos = int(t.pos) + 1
			t = l.tok(colonToken, int(t.pos))
		}
		if t.kind == paramToken && s.mayEndSlice(text[t.pos:t.end]) {
			s.namedIndex = limits.args == nil || hasNamedArg(*limits.args)
			if !s.namedIndex {
				l.pos, s.parsedArgs = int(t.pos)+1, true
				t = l.tok(colonToken, int(t.pos))
			}
		}
		t.up = up
		if err := g.add(t, text[t.pos:t.end]); err != nil {
			return nil, NewError(text, int(t.pos), err.Error(), "", err)
		}
		switch t.kind {
		case openToken, bracketToken, braceToken:
			up = i
		case closeToken:
			pair := mates[text[t.pos]]
			if up < 0 || s.raw(int(up)) != pair {
				return nil, NewError(text, int(t.pos), "this "+text[t.pos:t.end]+" has no matching "+pair, "", nil)
			}
			t.mate = up
			s.all[up].mate = i
			up = s.all[up].up
			t.up = up
		}
		s.all = append(s.all, t)
		if t.kind != eofToken {
			continue
		}
		if up >= 0 {
			return nil, NewError(text, s.Pos(int(up)), "this "+s.raw(int(up))+" has no matching "+mates[s.raw(int(up))[0]], "", nil)
		}
		if d.Rules().redundantWords {
			s.dropRedundant()
		}
		if d.Rules().JsonOperators {
			s.findExistence()
		}
		s.findDollarParams(limits.NamedArgs || limits.args != nil && hasNamedArg(*limits.args))
		if s.definesFunction() {
			s.namePositionalParams()
		}
		if s.given = limits.args; s.given != nil && !s.is(0, "prepare") { // EXECUTE has its values
			var err error
			if s.Args, err = s.Assign(*s.given); err != nil {
				return nil, err
			}
		}
		return s, nil
	}
}

var mates = [...]string{'(': ")", ')': "(", '[': "]", ']': "[", '{': "}", '}': "{"}

// token returns token i, or an eof without text if there is no such token. All code reads tokens
// through it, because what comes before and after a token is up to the user.
func (s *Tokens) token(i int) token {
	switch {
	case i < 0:
		return token{nesting: nesting{-1, -1}}
	case i >= len(s.all):
		end := int32(len(s.Source))
		return token{pos: end, end: end, nesting: nesting{-1, -1}}
	}
	return s.all[i]
}

// raw returns the text of token i.
func (s *Tokens) raw(i int) string {
	t := s.token(i)
	return s.Source[t.pos:t.end]
}

// kind returns the kind of token i.
func (s *Tokens) kind(i int) tokenKind { return s.token(i).kind }

// Pos returns the byte at which token i begins.
func (s *Tokens) Pos(i int) int { return int(s.token(i).pos) }

// mate returns the parenthesis that matches token i, or i if it is not a parenthesis.
func (s *Tokens) mate(i int) int {
	if m := s.token(i).mate; m >= 0 {
		return int(m)
	}
	return i
}

// is reports whether token i is one of the words, ignoring case.
func (s *Tokens) is(i int, words ...string) bool {
	return s.kind(i) == wordToken && KeywordIn(s.raw(i), words...)
}

// isOp reports whether token i is the operator sign.
func (s *Tokens) isOp(i int, sign string) bool { return s.kind(i) == opToken && s.raw(i) == sign }

// value returns the name, number or string that token i stands for.
func (s *Tokens) value(i int) string {
	switch s.kind(i) {
	case wordToken:
		if s.Dialect.Rules().foldsNames {
			return Folded(s.raw(i))
		}
		return s.raw(i)
	case numberToken:
		return strings.ReplaceAll(s.raw(i), "_", "")
	case quotedToken:
		r := s.raw(i)
		return strings.ReplaceAll(r[1:len(r)-1], "``", "`")
	case stringToken, doubleQuotedToken:
		return unquote(s.raw(i), s.escapes, s.Dialect)
	case paramToken:
		text, _ := s.ParamString(i)
		return text
	}
	return ""
}

// isName reports whether token i can be a name.
func (s *Tokens) isName(i int) bool {
	return s.kind(i) == wordToken || s.kind(i) == quotedToken || s.kind(i) == doubleQuotedToken
}

// isString reports whether token i can be a string, in a place where no name can stand.
func (s *Tokens) isString(i int) bool {
	if s.kind(i) == paramToken {
		_, ok := s.ParamString(i)
		return ok
	}
	return s.kind(i) == stringToken || s.kind(i) == doubleQuotedToken
}

// isFile reports whether token i, which stands for a table, is the name of a file.
func (s *Tokens) isFile(i int) bool { return s.kind(i) == stringToken || s.kind(i) == paramToken }

// IsGenerated reports whether no user has written the statement.
func (s *Tokens) IsGenerated() bool { return s.generated }

// Errorf returns an error at token i.
func (s *Tokens) Errorf(i int, hint, format string, args ...any) *Error {
	if s.generated {
		return NewError("", -1, fmt.Sprintf(format, args...), hint, nil)
	}
	pos := -1
	if i >= 0 && i < len(s.all) {
		pos = s.Pos(i)
	}
	if s.original != "" && pos >= 0 {
		return NewError(s.original, max(0, strings.Index(s.original, s.raw(i))), fmt.Sprintf(format, args...), hint, nil)
	}
	return NewError(s.Source, pos, fmt.Sprintf(format, args...), hint, nil)
}

// errorAfter returns an error after token i.
func (s *Tokens) errorAfter(i int, hint, format string, args ...any) *Error {
	if s.original != "" {
		return s.Errorf(i, hint, format, args...)
	}
	return NewError(s.Source, int(s.token(i).end), fmt.Sprintf(format, args...), hint, nil)
}

// maxRewrites is more than any statement needs. Without it, a statement that is rewritten to itself
// would loop forever.
const maxRewrites = 10

// parseRewritten parses text, which is another way to write the statement s. Errors refer to s.
func (s *Tokens) parseRewritten(text string) (Statement, error) {
	n, err := scan(text, Limits{NamedArgs: s.dollarParams, args: s.given, functions: s.functions}, s.Dialect, s.escapes)
	if e := (*Error)(nil); errors.As(err, &e) {
		return nil, NewCodedError(e.Code, s.Source, 0, e.Msg, e.Hint, nil)
	}
	n.HasFormerPrecedence = s.HasFormerPrecedence
	n.original, n.rewrites = cmp.Or(s.original, s.Source), s.rewrites+1
	if n.rewrites > maxRewrites {
		return nil, s.Errorf(0, "", "the statement is not understood")
	}
	return n.statement()
}

// CodedErrorf is Errorf with a code of package sqlstate.
func (s *Tokens) CodedErrorf(code string, i int, hint, format string, args ...any) *Error {
	e := s.Errorf(i, hint, format, args...)
	e.Code = code
	return e
}

// Wrap returns an error at token i with the message of err, and err as its cause.
func (s *Tokens) Wrap(i int, hint string, err error) *Error {
	e := s.Errorf(i, hint, "%s", err)
	e.Err = err
	return e
}

// Folded returns a name without quotes as PostgreSQL reads it: with A to Z in lower case.
func Folded(name string) string {
	return strings.Map(func(r rune) rune {
		if r >= 'A' && r <= 'Z' {
			r += 'a' - 'A'
		}
		return r
	}, name)
}
