package syntax

import (
	"cmp"
	"strconv"
	"strings"

	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/internal/sqlstate"
)

// from reads what follows FROM. A comma joins the tables on its sides, but binds less tightly than
// JOIN.
func (p *queryParser) from() ast.Node {
	lo := p.i
	if p.startsPath(lo) {
		p.fail(lo, "the name of a file needs quotes: FROM 'x.csv'", "unexpected %s after FROM", p.raw(lo))
	}
	left := p.joined()
	for p.acceptKind(commaToken) {
		j := p.newJoin(left)
		j.Right = p.joined()
		j.Span, left = p.span(lo), j
	}
	return left
}

// newJoin returns the join whose JOIN or comma was read last.
func (p *queryParser) newJoin(left ast.Node) *ast.Join {
	if p.joins++; p.joins > p.maxJoins {
		p.failWith(sqlstate.ProgramLimitExceeded, p.i-1, MaterializeHint, "more than %d joins in a statement", p.maxJoins)
	}
	return &ast.Join{At: p.i - 1, Left: left}
}

// joined reads a table and the joins after it.
func (p *queryParser) joined() ast.Node {
	lo := p.i
	left := p.table()
	for p.usingSample(); p.i < p.end && p.joinWord(p.i) >= 0; p.usingSample() {
		kind := p.joinKind()
		j, t := p.newJoin(left), JoinTypes[kind]
		j.Kind = kind
		if t.needsCondition() {
			j.Right = p.joined() // a LEFT JOIN b JOIN c ON … ON …
		} else {
			j.Right = p.table()
		}
		switch {
		case t.Natural, t.Positional:
		case p.acceptWords("on"):
			p.expr(&j.On)
		case p.i < p.end && p.isCondition(p.i):
			p.i++
			j.Using = p.columnNames()
		case t.needsCondition():
			p.unexpected("LEFT, RIGHT, FULL, SEMI, ANTI and ASOF JOIN need ON or USING")
		}
		if p.kind(p.i) == wordToken && p.joinWord(p.i) < 0 && !p.startsClause(p.i) {
			p.check(p.checkAlias(p.i))
		}
		j.Span, left = p.span(lo), j
	}
	return left
}

// joinKind reads the words up to JOIN, and returns their key in JoinTypes.
func (p *queryParser) joinKind() string {
	var words []string
	lo := p.i
	for at := p.joinWord(lo); p.i < at; {
		words = append(words, p.upper())
	}
	p.i++
	kind, outer := strings.CutSuffix(strings.ToLower(strings.Join(words, " ")), " outer")
	if t, ok := JoinTypes[kind]; !ok || outer && !t.outer() {
		p.fail(lo, joinsHint, "there is no %s JOIN", strings.Join(words, " "))
	}
	return kind
}

// table reads an operand of JOIN.
func (p *queryParser) table() ast.Node {
	t, lo := &ast.Source{With: p.with}, p.i
	t.Alias = p.prefixAlias()
	t.Lateral = (p.kind(lo+1) == openToken || p.kind(lo+1) == wordToken && p.kind(lo+2) == openToken && !p.is(lo+1,
		"as", "on", "using", "where", "join", "pivot", "unpivot")) && p.acceptWords("lateral")
	switch {
	case p.i >= p.end || p.isReserved(p.i):
		p.unexpected("")
	case p.isQuery(p.i, true):
		t.Of = p.inParens()
	case p.acceptKind(openToken):
		inner := p.from()
		p.expectKind(closeToken)
		switch {
		case p.isPivot(p.i):
			t.Of = p.pivotOf(inner)
		case t.Alias != nil, p.Dialect.Rules().shorthands && p.peekWord("as"):
			t.Of = selectAll(inner)
		default:
			return inner
		}
	case p.isFile(p.i):
		p.fileSources = append(p.fileSources, p.i)
		t.Of = p.anyName()
	case p.is(p.i, "values") && p.kind(p.i+1) == openToken:
		t.Of = selectAll(p.bareValues())
	case p.kind(p.i+1) == openToken && (p.kind(p.i) == wordToken || strings.Contains(p.value(p.i), "@")): // macro@node
		p.fileSources = append(p.fileSources, p.i)
		p.tableFunction(t)
		t.Ordinality = p.acceptWords("with", "ordinality")
		p.columnDefinitions(t)
	default:
		t.Of, p.sources = p.qualified(), append(p.sources, t)
	}
	for p.afterTable(t, lo); p.isPivot(p.i); p.afterTable(t, lo) {
		t = &ast.Source{Of: p.pivotOf(t), Lateral: t.Lateral}
	}
	return t
}

// bareValues reads VALUES (…), (…) without parentheses around it. A comma before anything but a
// row belongs to FROM.
func (p *queryParser) bareValues() *ast.Values {
	v, lo := &ast.Values{}, p.i
	for more := true; more; more = p.kind(p.i) == commaToken && p.kind(p.i+1) == openToken && !p.isQuery(p.i+1, true) {
		p.i++
		p.upTo(p.skip(p.i), func() { p.appendExpr(&v.Rows) })
	}
	v.Span = p.span(lo)
	return v
}

// afterTable reads the alias and the sample of t, which begins at token lo.
func (p *queryParser) afterTable(t *ast.Source, lo int) {
	for p.i < p.end && p.joinWord(p.i) < 0 && !p.isCondition(p.i) && !p.isPivot(p.i) && !p.startsClause(p.i) {
		if p.isAt() {
			p.atSnapshot(t)
			continue
		}
		if p.acceptWords("tablesample") {
			t.Sample = p.sample(t.Sample)
			continue
		}
		if p.kind(p.i) == wordToken {
			p.check(p.checkAlias(p.i))
		}
		if t.Alias != nil {
			break
		}
		if t.Alias = p.alias(); t.Alias == nil && p.kind(p.i) != openToken {
			break
		}
		t.Alias, t.Columns = cmp.Or(t.Alias, &ast.Name{}), p.columnNames()
	}
	t.Span = p.span(lo)
}

// tableFunction reads a call in FROM.
func (p *queryParser) tableFunction(t *ast.Source) {
	lo := p.i
	switch name := strings.ToUpper(p.raw(lo)); {
	case UnreservedReaders[strings.ToLower(name)] && !p.readsTwice:
		p.readerOrCall(t)
	case Readers[strings.ToLower(name)]:
		p.reader(t)
	case p.isPopulation(name):
		p.population(t)
	case p.kind(lo+2) == closeToken && p.functions.IsTable(name): // duckdb_tables()
		t.Of = p.name()
		p.i += 2
	default:
		t.Of = p.call()
	}
	if call, ok := t.Of.(*ast.Call); ok && readsFiles(call.Name) && !t.FromNode {
		p.fileCalls = append(p.fileCalls, call)
	}
}

// Readers has the functions that read a file in FROM.
var Readers = WordSet("read_sor", "read_csv", "read_csv_auto", "read_parquet", "parquet_scan",
	"read_json", "read_json_auto", "read_ndjson", "read_ndjson_auto", "read_xlsx", "iceberg_scan", "delta_scan",
	"sniff_csv", "read_json_objects", "read_json_objects_auto", "read_ndjson_objects")

// UnreservedReaders has those of the Readers that give way to macros and Go functions.
var UnreservedReaders = WordSet("read_sor", "sniff_csv", "read_json_objects", "read_json_objects_auto",
	"read_ndjson_objects")

// readerOrCall reads READ_SOR(…) in both ways, because a macro or a program's function may have
// that name.
func (p *queryParser) readerOrCall(t *ast.Source) {
	lo, hi := p.i, p.mate(p.i+1)+1
	attempt := func(read func(*queryParser)) error {
		_, err := parseTokens(p.Tokens, lo, hi, func(inner *queryParser) any {
			inner.with, inner.inMacro, inner.readsTwice = p.with, p.inMacro, true
			read(inner)
			return nil
		})
		return err
	}
	t.NoReader = attempt(func(p *queryParser) { p.reader(t) })
	if attempt(func(p *queryParser) { t.AsCall = p.call() }) != nil {
		t.AsCall = nil
		p.check(t.NoReader)
	} else if t.NoReader != nil {
		t.Of, t.Options = t.AsCall, nil
	}
	p.i = hi
}

// reader reads read_csv('x.csv', …) as 'x.csv' with options.
func (p *queryParser) reader(t *ast.Source) {
	end, name := p.mate(p.i+1), p.upper()
	p.i++
	t.Options = optionsOfReader(name)
	files, next := p.isFile(p.i) || p.kind(p.i) == bracketToken, p.skip(p.i)
	switch more := p.kind(next) == commaToken; {
	case p.computesFiles(p.i):
		c := &ast.Call{Span: ast.Span{Lo: p.i - 2, Hi: end}, Name: name, Written: p.value(p.i - 2)}
		p.appendExpr(&c.Args)
		if p.i != end {
			p.expectKind(commaToken)
			p.check(p.readOptions(t, name, p.i, end))
		}
		t.Of, p.i = c, end+1
		return
	case files && more:
		p.check(p.readOptions(t, name, next+1, end))
	case !files || next != end:
		p.fail(p.i, "write FROM 'file', or LOAD 'file' INTO t WITH (…), which has options", "%s takes only the name of a file", name)
	}
	if p.acceptKind(bracketToken) {
		t.Of = p.files(t)
	} else {
		t.Of = p.anyName()
	}
	p.i = end + 1
}

// computesFiles reports whether the first argument of a reader, at token i, is an expression other
// than a name in quotes or a list of such names.
func (s *Tokens) computesFiles(i int) bool {
	switch k, next := s.kind(i), s.kind(s.skip(i)); {
	case k == wordToken:
		return next != dotToken // t.csv lacks its quotes
	case k == openToken, next == opToken, next == bracketToken:
		return true
	case k == paramToken:
		_, isString := s.ParamString(i)
		isOfProgram := s.Args[i].Code != nil && s.Args[i].Code.IsFrame
		return !isString && !isOfProgram || s.Args[i].Kind.IsList()
	case k == bracketToken:
		for at := i + 1; at < s.mate(i); at++ {
			if !s.isFile(at) && s.kind(at) != commaToken {
				return true
			}
		}
	}
	return false
}

// files reads the rest of ['a.csv', 'b.csv'].
func (p *queryParser) files(t *ast.Source) *ast.Query {
	at := ast.Span{Lo: p.i - 1, Hi: p.mate(p.i - 1)}
	var files []*ast.Name
	p.each(func() {
		if !p.isFile(p.i) {
			p.fail(p.i, "", "expected the name of a file in quotes")
		}
		files = append(files, p.anyName())
	})
	p.expectKind(closeToken)
	return UnionOfFiles(t, at, files)
}

// UnionOfFiles returns the UNION ALL BY NAME of one or more files, with the options of t.
func UnionOfFiles(t *ast.Source, at ast.Span, files []*ast.Name) *ast.Query {
	var all []ast.SetOperand
	for _, name := range files {
		rows := selectAll(&ast.Source{Span: name.Span, Of: name, Options: t.Options, FromNode: t.FromNode})
		all = append(all, ast.SetOperand{Op: "UNION", All: true, ByName: true, Body: rows.Body})
	}
	return &ast.Query{Span: at, Body: &ast.Set{Span: at, First: all[0].Body, Rest: all[1:], IsFileList: true}}
}

const sampleHint = "write USING SAMPLE 10% or USING SAMPLE 100 ROWS"

// usingSample reads USING SAMPLE, which may follow any clause of a SELECT.
func (p *queryParser) usingSample() {
	if p.current == nil || !p.acceptWords("using", "sample") {
		return
	}
	p.current.Sample = p.sample(p.current.Sample)
	if p.isName(p.i) && !p.startsClause(p.i) && !p.peekWord("select") {
		p.fail(p.i, sampleHint, "unexpected %s", p.raw(p.i))
	}
}

// sample reads what follows TABLESAMPLE or USING SAMPLE. before is an earlier sample of the same
// rows, or nil.
func (p *queryParser) sample(before *ast.Sample) *ast.Sample {
	if before != nil {
		p.fail(p.i-1, "leave out one of them", "the rows have two samples")
	}
	s := &ast.Sample{Share: !p.accept("reservoir") && p.accept("bernoulli", "system")}
	inside := p.acceptKind(openToken)
	var err error
	if s.Size, err = strconv.ParseFloat(p.value(p.i), 64); err != nil || !p.acceptKind(numberToken) {
		p.fail(p.i, sampleHint, "a sample needs a number")
	}
	if p.isOp(p.i, "%") || p.peekWord("percent", "rows") {
		s.Share = p.upper() != "ROWS"
	}
	if s.Share {
		s.Size /= 100
	}
	if inside && !p.acceptKind(closeToken) {
		p.fail(p.i, sampleHint, "unexpected %s", p.raw(p.i))
	}
	if !inside && p.kind(p.i) == openToken && p.is(p.i+1, "bernoulli", "system", "reservoir") && p.kind(p.i+2) == closeToken {
		p.i += 3
	}
	if p.peekWord("repeatable") {
		p.failWith(sqlstate.FeatureNotSupported, p.i, "store the sample as a table: CREATE TABLE … AS SELECT …", "REPEATABLE is not supported")
	}
	return s
}
