package syntax

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/internal/sorting"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/tables/names"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

const copyStreamUsage = "COPY t [(column, …)] FROM STDIN [(option, …)], or COPY {t [(column, …)] | (SELECT …)} TO STDOUT [(option, …)]"

// CopyStream is a COPY whose rows pass through the connection of a client, as in PostgreSQL.
type CopyStream struct {
	Query string  // the query of TO STDOUT
	Into  *Change // FROM STDIN; the query is a plan.Project of the columns that the client sends
	// Types has the types of those among these columns that are converted, by index. The others
	// have the storage types of the table, whose writer gives them their meaning. sqltype.Unknown
	// has only NULLs.
	Types map[int]sqltype.Type

	CSV, Binary              bool // otherwise the format is text
	Delimiter, Quote, Escape byte
	Null                     string
	Header, Match            bool // HEADER MATCH sets both

	ForceQuote, ForceNotNull, ForceNull []string // names of columns; "" stands for all

	ColumnNames []*ast.Name
}

// ParseCopy parses a CopyStream. It returns nil and no error for statements other than COPY.
func (d Dialect) ParseCopy(text string, check func(bytes int64) error) (*CopyStream, error) {
	if first, err := (&lexer{text: text, dialect: d}).next(); err != nil || !strings.EqualFold(text[first.pos:first.end], "copy") {
		return nil, nil
	}
	escapes, err := usesEscapes(text, d)
	if err != nil {
		return nil, err
	}
	s, err := scan(text, Limits{check: check}, d, escapes)
	if err != nil {
		return nil, err
	}
	end := len(s.all) - 1
	for s.kind(end-1) == semiToken {
		end--
	}
	st, err := parseTokens(s, 1, end, (*queryParser).copyStream)
	_, err = syntaxError[Statement](nil, err)
	return st, err
}

func (p *queryParser) copyStream() *CopyStream {
	st := &CopyStream{Binary: p.peekWord("binary") && !p.is(p.i+1, "from", "to") && p.isName(p.i+1) && p.accept("binary")}
	if lo := p.i; p.kind(lo) == openToken { // the spaces keep the positions of errors
		st.Query, p.i = strings.Repeat(" ", p.Pos(lo)+1)+p.Source[p.Pos(lo)+1:p.Pos(p.mate(lo))], p.mate(lo)+1
	} else {
		table, err := p.targetName(copyStreamUsage)
		p.check(err)
		at, list := p.i-1, "*"
		if st.ColumnNames = p.columnNames(); st.ColumnNames != nil {
			list = p.between(at+2, p.i-1)
		}
		if p.accept("from") {
			st.Into = &Change{Kind: "COPY", Verb: "copied", Table: table, Appends: true,
				query: &Query{Tokens: p.Tokens, Hi: p.end}, At: at, Alias: names.Own(table.Name), Body: st}
		} else {
			st.Query = "SELECT " + list + " FROM " + p.between(lo, at+1)
		}
	}
	if st.Into == nil {
		p.require("TO", copyStreamUsage)
	}
	if p.isString(p.i) || p.is(p.i, "program") {
		err := p.Errorf(p.i, `\copy in psql takes a file of the client, and drivers send or receive the rows over the connection`,
			"COPY cannot use a file or program of the node")
		err.Code = sqlstate.InsufficientPrivilege
		p.check(err)
	}
	if !p.accept("stdin", "stdout") {
		p.check(p.expected("STDIN or STDOUT", copyStreamUsage))
	}
	p.copyStreamOptions(st)
	if p.is(p.i, "where") {
		p.failWith(sqlstate.FeatureNotSupported, p.i, "", "COPY … WHERE is not supported")
	}
	return st
}

// copyStreamOptions reads (option value, …), or the older form without parentheses and commas.
func (p *queryParser) copyStreamOptions(st *CopyStream) {
	p.accept("with", "using")
	given, listed := map[string]option{}, p.acceptKind(openToken)
	for p.i < p.end && !p.is(p.i, "where") {
		o := option{at: p.i, of: p.i, name: strings.ToLower(p.name().Name), value: "true"}
		for o.name == "force" || o.name == "force_not" {
			o.name += "_" + strings.ToLower(p.name().Name)
		}
		switch flag := o.name == "header" || o.name == "freeze"; {
		case strings.HasPrefix(o.name, "force_"):
			names := p.forcedColumns()
			if to := map[string]*[]string{"force_quote": &st.ForceQuote, "force_not_null": &st.ForceNotNull, "force_null": &st.ForceNull}[o.name]; to != nil {
				*to = names
			}
		case !listed && (o.name == "csv" || o.name == "binary"):
			o.name, o.value = "format", o.name
		case !flag || listed && p.kind(p.i) != commaToken && p.kind(p.i) != closeToken:
			p.accept("as")
			if !p.isName(p.i) && p.kind(p.i) != stringToken && p.kind(p.i) != numberToken {
				p.check(p.expected("a value of option "+o.name, copyStreamUsage))
			}
			o.of, o.value = p.i, p.anyName().Name
		}
		if _, twice := given[o.name]; twice {
			p.fail(o.at, "", "option %s is given twice", o.name)
		}
		given[o.name] = o
		if listed && !p.acceptKind(commaToken) {
			p.expectKind(closeToken)
			break
		}
	}
	if o, ok := given["format"]; ok {
		if st.CSV, st.Binary = strings.EqualFold(o.value, "csv"), strings.EqualFold(o.value, "binary"); !st.CSV &&
			!st.Binary && !strings.EqualFold(o.value, "text") {
			p.check(p.bad(o, "text, csv or binary", ""))
		}
	}
	st.Delimiter, st.Quote, st.Null = '\t', '"', `\N`
	if st.CSV {
		st.Delimiter, st.Null = ',', ""
	}
	for _, o := range sorting.Sorted(maps.Values(given), func(a, b option) int { return a.at - b.at }) {
		p.check(p.copyStreamOption(st, o))
	}
	st.Escape = cmp.Or(st.Escape, st.Quote)
	switch {
	case !st.CSV && strings.ContainsRune(`\.abcdefghijklmnopqrstuvwxyz0123456789`, rune(st.Delimiter)), st.CSV && st.Delimiter == st.Quote:
		p.fail(0, "", "%c cannot be the delimiter of this format", st.Delimiter)
	case strings.ContainsAny(st.Null, "\r\n"+string(st.Delimiter)), st.CSV && strings.ContainsRune(st.Null, rune(st.Quote)):
		p.fail(0, "", "the text for NULL cannot have the delimiter, the quote or a line break")
	}
}

// forcedColumns reads *, or names with or without parentheses.
func (p *queryParser) forcedColumns() (names []string) {
	if p.isOp(p.i, "*") {
		p.i++
		return []string{""}
	}
	listed := p.acceptKind(openToken)
	for more := true; more; more = p.acceptKind(commaToken) {
		names = append(names, p.name().Name)
	}
	if listed {
		p.expectKind(closeToken)
	}
	return names
}

// copyStreamOption sets an option, once the format is known.
func (p *parser) copyStreamOption(st *CopyStream, o option) (err error) {
	fits, character := !st.Binary, (*byte)(nil)
	switch o.name {
	case "format", "freeze":
		fits = true
	case "encoding":
		fits = true
		if !slices.Contains([]string{"utf8", "utf-8", "unicode"}, strings.ToLower(o.value)) {
			err = p.bad(o, "UTF8", "")
		}
	case "null":
		st.Null = o.value
	case "header":
		if st.Match = st.Into != nil && strings.EqualFold(o.value, "match"); !st.Match {
			st.Header, err = p.flag(o, "")
		}
		st.Header = st.Header || st.Match
		fits = fits || !st.Header
	case "delimiter", "delimiters":
		character = &st.Delimiter
	case "quote":
		character, fits = &st.Quote, st.CSV
	case "escape":
		character, fits = &st.Escape, st.CSV
	case "force_quote", "force_not_null", "force_null":
		fits = st.CSV && (o.name == "force_quote") == (st.Into == nil)
	default:
		return p.Errorf(o.at, "the options are FORMAT, DELIMITER, NULL, HEADER, QUOTE, ESCAPE, FORCE_QUOTE, "+
			"FORCE_NOT_NULL, FORCE_NULL and ENCODING", "unknown option %s", o.name)
	}
	switch {
	case !fits:
		return p.Errorf(o.at, "", "option %s does not go with this format or direction", o.name)
	case character != nil && (len(o.value) != 1 || o.value[0] > '~' || strings.ContainsAny(o.value, "\x00\r\n")):
		return p.bad(o, `one ASCII character, such as ';' or E'\t'`, "")
	case character != nil:
		*character = o.value[0]
	}
	return err
}
