package syntax

import (
	"strings"

	"github.com/eau2db/eau2/engine/internal/files/format"
)

const copyUsage = "COPY t TO 'file' [(option value, …)], or COPY (SELECT …) TO 'file' …"

func (p *parser) copy() (_ Statement, err error) {
	var q *Query
	switch lo := p.i; {
	case p.i < p.end && p.kind(lo) == openToken:
		p.i = p.skip(lo)
		q, err = parseQuery(p.Tokens, lo+1, p.mate(lo))
	case p.kind(lo) == stringToken:
		p.i++
		q, err = p.tableQuery(lo, p.i)
	default:
		var t Ref
		if t, err = p.table(copyUsage); err != nil {
			return nil, err
		}
		if p.kind(p.i) == openToken {
			return p.copyColumns(t, lo)
		}
		if p.accept("from") {
			return p.copyFrom(t, nil)
		}
		q, err = p.tableQuery(lo, p.i)
	}
	if err != nil {
		return nil, err
	}
	if !p.accept("to") {
		return nil, p.expected("TO", copyUsage)
	}
	return p.copyTo(q)
}

const copyFromUsage = "COPY t FROM 'file' [(option value, …)]"

// copyFrom reads the rest of COPY t FROM 'file', which is LOAD 'file' INTO t WITH (append=true).
func (p *parser) copyFrom(t Ref, into *Change) (Statement, error) {
	st := &Load{Table: t, Append: true, Into: into}
	var err error
	if st.Path, err = p.file(copyFromUsage); err != nil {
		return nil, err
	}
	all := fileOptions{&st.Options, map[string]option{}}
	err = p.copyOptions(copyFromUsage, func(o option) error {
		if f, _ := format.Named(strings.ToLower(o.value)); o.name == "format" && f != nil && f.Open != nil {
			return nil // the file shows its format
		}
		if into != nil && KeywordIn(o.name, "columns", "append", "filename") {
			return p.Errorf(o.at, "", "a list of columns does not go with the option %s", o.name)
		}
		return p.loadOption(st, all, o)
	})
	if err == nil {
		err = p.settleLoad(st, all)
	}
	if err != nil {
		return nil, err
	}
	return p.finish(st, copyFromUsage)
}

// copyOptions reads (option value, …), or the same without parentheses, as older versions of
// PostgreSQL have it: WITH CSV HEADER DELIMITER ';'. It calls set for each.
func (p *parser) copyOptions(usage string, set func(option) error) error {
	with := p.accept("with")
	if p.acceptKind(openToken) {
		return p.options(usage, set)
	}
	if with && p.i >= p.end {
		return p.expected("an option", usage)
	}
	for p.i < p.end {
		if p.is(p.i, "force") && p.is(p.i+1, "quote") {
			if err := p.forceQuoteList(usage, set); err != nil {
				return err
			}
			continue
		}
		o := option{name: strings.ToLower(p.value(p.i)), at: p.i, value: "true", of: p.i}
		p.i++
		switch {
		case o.name == "csv":
			o.name, o.value = "format", "csv"
		case o.name != "header":
			p.accept("as")
			if p.i >= p.end {
				return p.expected("a value of option "+o.name, usage)
			}
			o.value, o.of = p.value(p.i), p.i
			p.i++
		}
		if err := set(o); err != nil {
			return err
		}
	}
	return nil
}

// forceQuoteList reads FORCE QUOTE * or FORCE QUOTE column, …. It calls set for each column.
func (p *parser) forceQuoteList(usage string, set func(option) error) error {
	o := option{name: "force_quote", at: p.i}
	for p.i += 2; p.i < p.end; {
		o.value, o.of = p.value(p.i), p.i
		p.i++
		if err := set(o); err != nil || !p.acceptKind(commaToken) {
			return err
		}
	}
	return p.expected("a column", usage)
}
