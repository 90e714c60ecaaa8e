package syntax

import (
	"errors"
	"strings"

	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/sqltext"
	"github.com/eau2db/eau2/internal/system/task"
	"github.com/eau2db/eau2/internal/tables/names"
)

// Parser parses the statements of a dialect. Only its Dialect is needed for those without calls.
type Parser struct {
	Dialect   Dialect
	Functions FunctionSet
	Limits    Limits
}

// FunctionSet tells the parser what it must know of the functions of a dialect. Names are in upper
// case.
type FunctionSet interface {
	Synonym(name string) string // the function that a name stands for, or ""
	IsAggregate(c *ast.Call) bool
	IsTable(name string) bool // whether name() in FROM is the table with that name
	IsFreeForMacro(name string) bool
	CheckTimeFormat(format string) error // one of STRPTIME
}

type noFunctions struct{}

func (noFunctions) Synonym(string) string        { return "" }
func (noFunctions) IsAggregate(*ast.Call) bool   { return false }
func (noFunctions) IsTable(string) bool          { return false }
func (noFunctions) IsFreeForMacro(string) bool   { return true }
func (noFunctions) CheckTimeFormat(string) error { return nil }

// Parse parses one statement, which may end with a semicolon. Errors are *Error.
func (p Parser) Parse(text string) (Statement, error) {
	return syntaxError(parse(p, text, (*Tokens).statement))
}

// ParseExpr parses a stored expression. The result has an Expr in place of a Body.
func (p Parser) ParseExpr(text string) (*Query, error) {
	p.Limits.args = new([]Arg)
	return syntaxError(parse(p, text, func(s *Tokens) (*Query, error) {
		defer func() { s.parsed = true }()
		q := &Query{Tokens: s, Hi: len(s.all) - 1}
		return parseTokens(s, q.Lo, q.Hi, func(p *queryParser) *Query {
			p.expr(&q.Expr)
			return q
		})
	}))
}

// ParseWithin is like Parse, but knows the values of the parameters, which may be names of files.
// It calls check from time to time, with the number of bytes that the statement has taken. An error
// from check stops the parser.
func (p Parser) ParseWithin(text string, args []Arg, check func(bytes int64) error) (Statement, error) {
	p.Limits.args = &args
	return p.ParseAlone(text, check)
}

// ParseStored is Parse for the stored text of a view, a macro or a constraint, which has no
// parameters.
func (p Parser) ParseStored(text string) (Statement, error) { return p.ParseWithin(text, nil, nil) }

// ForVersion returns a parser for texts that were stored with a version of the rules.
func (p Parser) ForVersion(v sqltext.Version) Parser {
	p.Limits.unversioned = v == sqltext.NoVersion
	return p
}

// ParseAlone is ParseWithin without the values.
func (p Parser) ParseAlone(text string, check func(bytes int64) error) (Statement, error) {
	p.Limits.check = check
	return p.Parse(text)
}

// parse scans a text, and calls read for its tokens.
func parse[T any](p Parser, text string, read func(*Tokens) (T, error)) (st T, err error) {
	limits, d := p.Limits, p.Dialect
	limits.functions, limits.unversioned = p.Functions, limits.unversioned || sqltext.IsUnversioned(text)
	err = task.Run(func() error {
		escapes, err := usesEscapes(text, d)
		if err == nil {
			st, err = parseAs(text, limits, d, escapes, read)
		}
		if errors.Is(err, errOperators) && d.Rules().postgresPrecedence { // a = b && c = d
			limits.formerPrecedence = true
			if former, failed := parseAs(text, limits, d, escapes, read); failed == nil {
				st, err = former, nil
			}
		}
		return err
	})
	if p := (*task.Panic)(nil); errors.As(err, &p) {
		err = NewError(text, 0, p.Error(), "", p)
	}
	return st, err
}

// parseAs is like parse, with a given escape mode for strings.
func parseAs[T any](
	text string, limits Limits, d Dialect, escapes bool, read func(*Tokens) (T, error),
) (none T, _ error) {
	s, err := scan(text, limits, d, escapes)
	if err != nil {
		return none, err
	}
	if limits.unversioned {
		s.Stored = &Stored{Version: sqltext.NoVersion, Name: "the statement"}
	}
	return read(s)
}

// statement parses the tokens, which must be one statement.
func (s *Tokens) statement() (Statement, error) {
	p := &parser{Tokens: s}
	for p.end = 0; p.end < len(s.all)-1 && s.kind(p.end) != semiToken; {
		p.end++
	}
	for i := p.end; i < len(s.all)-1; i++ {
		if s.kind(i) != semiToken {
			return nil, s.Errorf(i, "run them one by one", "more than one statement")
		}
	}
	if p.end == 0 {
		return nil, s.Errorf(-1, "", "the statement is empty")
	}
	defer func() { s.parsed = true }()
	return p.statement()
}

// parser reads a statement. i is the current token.
type parser struct {
	*Tokens
	i, end int
}

// accept skips the next token if it is one of words, and reports whether it is.
func (p *parser) accept(words ...string) bool {
	if p.i < p.end && p.is(p.i, words...) {
		p.i++
		return true
	}
	return false
}

// acceptKind skips the next token if it is of kind k, and reports whether it is.
func (p *parser) acceptKind(k tokenKind) bool {
	if p.i < p.end && p.kind(p.i) == k {
		p.i++
		return true
	}
	return false
}

// expected returns an error that says what should come next.
func (p *parser) expected(what, usage string) error {
	hint := ""
	if usage != "" {
		hint = "the statement is " + usage
	}
	if p.i >= p.end {
		at := p.end - 1
		return p.errorAfter(at, hint, "expected %s", what)
	}
	return p.Errorf(p.i, hint, "expected %s, not %s", what, p.raw(p.i))
}

// finish returns st, or an error if more tokens follow.
func (p *parser) finish(st Statement, usage string) (Statement, error) {
	if p.i < p.end {
		return nil, p.expected("the end of the statement", usage)
	}
	return st, nil
}

// table reads the name of a table, which may follow those of its database and its schema. A
// database that is not attached is the engine's own, whatever it is called.
func (p *parser) table(usage string) (Ref, error) { return p.object("a table", usage) }

// object is table for anything that belongs to a schema.
func (p *parser) object(what, usage string) (Ref, error) {
	r, err := p.plainName(what, usage)
	for dots := 0; err == nil && dots < 2 && p.kind(p.i) == dotToken && p.isName(p.i+1); dots++ {
		r = Ref{Name: names.Qualified(r.Name, p.value(p.i+1)), Pos: p.Pos(p.i + 1)}
		p.i += 2
	}
	return r, err
}

// tableEndingAt returns the name of a table whose last part is token i.
func (p *parser) tableEndingAt(i int) Ref {
	r := Ref{Name: p.value(i), Pos: p.Pos(i)}
	for at := i; at > i-4 && p.kind(at-1) == dotToken; at -= 2 {
		r.Name = names.Qualified(p.value(at-2), r.Name)
	}
	return r
}

// plainName reads a name that has no schema.
func (p *parser) plainName(what, usage string) (Ref, error) {
	if p.i >= p.end || !p.isName(p.i) {
		return Ref{}, p.expected("the name of "+what, usage)
	}
	p.i++
	return Ref{Name: p.value(p.i - 1), Pos: p.Pos(p.i - 1)}, nil
}

// file reads a file name in quotes.
func (p *parser) file(usage string) (Ref, error) {
	if p.i >= p.end || !p.isString(p.i) {
		return Ref{}, p.expected("a file name in quotes", usage)
	}
	r := Ref{Name: p.value(p.i), File: true, Pos: p.Pos(p.i)}
	p.i++
	return r, nil
}

// query reads the rest of the statement, which must be a query.
func (p *parser) query(usage string) (*Query, error) {
	isQuery := p.startsQuery(p.i) || p.kind(p.i) == openToken || p.isInspectionWord(p.i)
	if p.i >= p.end || !isQuery {
		return nil, p.expected("SELECT", usage)
	}
	q, err := parseQuery(p.Tokens, p.i, p.end)
	p.i = p.end
	return q, err
}

var firstWords = []string{"SELECT", "WITH", "LOAD", "COPY", "BACKUP", "EXPLAIN", "DESCRIBE", "SUMMARIZE", "SHOW", "CREATE",
	"INSERT", "UPDATE", "DELETE", "MERGE", "TRUNCATE", "DROP", "ALTER", "BEGIN", "COMMIT", "ROLLBACK", "SET", "KILL", "LEAVE"}

func (p *parser) statement() (Statement, error) {
	if text := p.rewritten(); text != "" {
		return p.parseRewritten(text)
	}
	if p.isChange(0) {
		c, err := p.change()
		if err != nil {
			return nil, err
		}
		return c, nil
	}
	if p.kind(0) == openToken || p.startsQuery(0) {
		q, err := p.query("")
		if err != nil {
			return nil, err
		}
		return &Select{Query: q}, nil
	}
	if p.kind(0) != wordToken {
		return nil, p.Errorf(0, "", "a statement starts with one of %s", strings.Join(firstWords, ", "))
	}
	if st := p.builtIn(); st != nil {
		return st, nil
	} else if st := p.changeRights(); st != nil {
		return st, nil
	}
	if p.isAboutRoles() {
		return p.roleStatement()
	}
	p.i = 1
	switch first := strings.ToLower(p.raw(0)); first {
	case "load":
		return p.load()
	case "copy":
		return p.copy()
	case "attach":
		return p.attach()
	case "detach":
		return p.detach()
	case "backup":
		return p.backup()
	case "verify":
		return p.verify()
	case "prune":
		return p.prune()
	case "restore":
		return p.restore()
	case "explain":
		return p.explain()
	case "describe", "desc":
		return p.describe(describeUsage)
	case "summarize":
		return p.summarize()
	case "pragma":
		return p.pragma()
	case "set":
		return p.set()
	case "reset":
		return p.reset()
	case "show":
		return p.show()
	case "create":
		return p.create()
	case "drop":
		return p.drop()
	case "begin", "start", "commit", "end", "rollback", "abort", "savepoint", "release":
		return p.transaction(first)
	case "kill":
		return p.kill()
	case "leave":
		if !p.accept("cluster") {
			return nil, p.expected("CLUSTER", leaveUsage)
		}
		return p.finish(&LeaveCluster{}, leaveUsage)
	case "comment":
		if p.accept("on") {
			return p.comment()
		}
	case "use":
		return p.use()
	case "lock":
		return p.lock()
	case "prepare":
		return p.prepare()
	case "execute":
		return p.execute()
	case "deallocate":
		return p.cursor(Deallocate)
	case "undrop":
		return p.undrop()
	case "vacuum":
		return p.vacuum(), nil
	case "alter":
		return p.alter()
	case "refresh":
		return p.refresh()
	case "listen":
		return &NoOp{What: "LISTEN", Why: noOps["unlisten"], Warns: true}, nil
	case "truncate":
		return p.truncate()
	default:
		if op := cursorOps[first]; op != "" && p.Dialect.Rules().cursors {
			return p.cursor(op)
		}
		if st := p.executeEach(); st != nil {
			return st, nil
		}
		if why := noOps[first]; why != "" {
			return &NoOp{What: strings.ToUpper(first), Why: why}, nil
		}
		if r, ok := refused[first]; ok {
			return nil, withOption(p.CodedErrorf(sqlstate.FeatureNotSupported, 0, r.hint, "%s is not supported%s", strings.ToUpper(first), r.why), first)
		}
	}
	return nil, p.Errorf(0, DidYouMean(p.raw(0), firstWords), "unknown statement %s", p.raw(0))
}

// noOps has the first words of statements that are no-ops, and why.
var noOps = map[string]string{
	"analyze":    "the statistics of a table are always up to date",
	"checkpoint": "each statement is on disk when it ends",
	"unlisten":   "there are no notifications",
}

// refused has the first words of statements that eau2 does not have, why not, and what to do
// instead.
var refused = map[string]struct{ why, hint string }{
	"call":    {"", "write the SELECT"},
	"notify":  {": " + noOps["unlisten"], ""},
	"do":      {": there is no procedural language", ""},
	"export":  {"", backupUsage + " copies all tables, and COPY t TO 'file' writes one to a file"},
	"install": {": there are no extensions", "SHOW FUNCTIONS lists what is there"},
}

const directories = "an engine has the tables of one directory"

const showUsage = "SHOW TABLES [LIKE '…'], SHOW FUNCTIONS [LIKE '…'], SHOW SCHEMAS, SHOW COLUMNS FROM t, SHOW " +
	"CREATE TABLE t, SHOW NODES, SHOW QUERIES, SHOW REPLICAS or SHOW CHUNKS FROM t"

func (p *parser) show() (Statement, error) {
	if p.is(p.i+1, "processlist", "columns", "fields") {
		p.accept("full") // MySQL has this word
	}
	switch {
	case p.accept("tables"):
		return p.showTables()
	case p.accept("databases"):
		return p.finish(&ShowDatabases{}, showUsage)
	case p.accept("schemas"):
		return p.finish(&ShowSchemas{}, showUsage)
	case p.accept("functions"):
		like, err := p.like()
		if err != nil {
			return nil, err
		}
		return p.finish(&ShowFunctions{Like: like}, showUsage)
	case p.accept("grants"):
		return p.showGrants()
	case p.accept("history"):
		return p.showHistory()
	case p.accept("nodes"):
		return p.finish(&ShowNodes{}, showUsage)
	case p.accept("queries", "processlist"):
		return p.finish(&ShowQueries{}, showUsage)
	case p.acceptWords("all", "queries"):
		return p.finish(&ShowQueries{All: true}, showUsage)
	case p.accept("backups"):
		return p.showBackups()
	case p.i+1 < p.end && p.acceptWords("backup"):
		return p.showBackup()
	case p.accept("replicas"):
		return p.finish(&ShowReplicas{}, showUsage)
	case p.accept("chunks"):
		if !p.accept("from", "in") {
			return nil, p.expected("FROM and the name of a table", showUsage)
		}
		t, err := p.table(showUsage)
		if err != nil {
			return nil, err
		}
		return p.finish(&ShowChunks{Table: t}, showUsage)
	case p.acceptWords("create", "all", "objects"):
		return p.dump()
	case p.accept("create"):
		p.acceptRelation()
		t, err := p.table(showUsage)
		if err != nil {
			return nil, err
		}
		return p.finish(&Describe{Table: t, Create: true}, showUsage)
	case p.accept("columns", "fields"):
		if !p.accept("from", "in") {
			return nil, p.expected("FROM and the name of a table", showUsage)
		}
		return p.describe(showUsage)
	}
	if p.is(p.i, "variables", "settings", "status") {
		return nil, withOption(p.CodedErrorf(sqlstate.FeatureNotSupported, p.i, "SHOW ALL lists the settings",
			"SHOW %s is not supported", strings.ToUpper(p.raw(p.i))), p.raw(p.i))
	}
	return p.showSetting(p.expected("TABLES, FUNCTIONS, COLUMNS, NODES, QUERIES, REPLICAS or CHUNKS", showUsage))
}

func (p *parser) showTables() (_ Statement, err error) {
	st := &ShowTables{}
	if p.accept("from", "in") {
		if st.From, err = p.object("a schema or database", showUsage); err != nil {
			return nil, err
		}
	}
	if st.Like, err = p.like(); err != nil {
		return nil, err
	}
	return p.finish(st, showUsage)
}

func (p *parser) like() (string, error) {
	if !p.accept("like") {
		return "", nil
	}
	if p.i >= p.end || !p.isString(p.i) {
		return "", p.expected("a pattern in quotes", showUsage)
	}
	p.i++
	return p.value(p.i - 1), nil
}

const killUsage = "KILL id, where SHOW QUERIES lists the ids"

func (p *parser) kill() (Statement, error) {
	p.accept("query") // KILL QUERY of MySQL
	if p.i >= p.end || p.kind(p.i) != wordToken && p.kind(p.i) != numberToken && !p.isString(p.i) {
		return nil, p.expected("the id of a statement", killUsage)
	}
	p.i++
	return p.finish(&Kill{ID: p.value(p.i - 1), Pos: p.Pos(p.i - 1)}, killUsage)
}

const leaveUsage = "LEAVE CLUSTER, which ends this node for good"

// objectWords says what CREATE and DROP take.
const objectWords = "TABLE, VIEW, MACRO, SCHEMA, SEQUENCE, TYPE or INDEX"

const dropUsage = "DROP TABLE [IF EXISTS] t, or DROP VIEW [IF EXISTS] v"

func (p *parser) drop() (Statement, error) {
	if p.accept("index") {
		return p.dropIndex()
	}
	st := &Drop{}
	switch {
	case p.accept("macro", "function"):
		st.Of, st.Signatures = names.Macro, map[Ref]*CreateMacro{}
		p.accept("table")
	case p.accept("schema"):
		st.Of = names.Schema
	case p.accept("sequence"):
		st.Of = names.Sequence
	case p.accept("type", "domain"):
		st.Of = names.Type
	case p.accept("view"):
		st.View = true
	case p.acceptWords("materialized", "view"):
		st.Materialized = true
	case !p.accept("table"):
		return nil, p.expected(objectWords, dropUsage)
	}
	if p.accept("if") {
		if !p.accept("exists") {
			return nil, p.expected("EXISTS", dropUsage)
		}
		st.IfExists = true
	}
	for more := true; more; more = p.acceptKind(commaToken) {
		name, err := p.object("a "+st.Of.String(), dropUsage)
		if err != nil {
			return nil, err
		}
		st.Names = append(st.Names, name)
		if st.Of == names.Macro {
			if st.Signatures[name], err = p.signature(); err != nil {
				return nil, err
			}
		}
	}
	st.Cascade = p.cascade()
	return p.finish(st, dropUsage)
}

// cascade reads CASCADE or RESTRICT, which is the default, and reports whether it is the former.
func (p *parser) cascade() bool { return !p.accept("restrict") && p.accept("cascade") }
