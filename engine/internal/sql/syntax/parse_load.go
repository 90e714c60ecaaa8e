package syntax

import (
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/internal/files/readoptions"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/sor"
)

const loadUsage = "LOAD 'file.sor' INTO t [(name [TYPE], …)] [WITH (option=value, …)]"

func (p *parser) load() (Statement, error) {
	st := &Load{}
	p.accept("data")
	var err error
	if st.Path, err = p.file(loadUsage); err != nil {
		return nil, err
	}
	if !p.accept("into") {
		return nil, p.expected("INTO", loadUsage)
	}
	p.accept("table")
	if st.Table, err = p.table(loadUsage); err != nil {
		return nil, err
	}
	tableAt, hasList := p.i-1, p.kind(p.i) == openToken
	if p.acceptKind(openToken) {
		if st.Options.Columns, err = p.loadColumns(&st.Options); err != nil {
			return nil, err
		}
	}
	if err := p.tableClauses(&st.Parts, func() error { return p.loadOptions(st) }); err != nil {
		return nil, err
	}
	if st.Append && st.Parts != nil {
		return nil, p.Errorf(0, "ALTER TABLE t CLUSTER BY (…) gives an existing table its key",
			"a LOAD that appends has no CLUSTER BY")
	}
	if st.Append && hasList && st.ByName == nil {
		st.Into = p.copyInto(st.Table, tableAt).withColumns(st.Options.Columns)
	}
	st.FromNode = st.FromNode || st.FromAll
	return p.finish(st, loadUsage)
}

// loadOptions reads the WITH of a LOAD, if it follows.
func (p *parser) loadOptions(st *Load) error {
	if !p.accept("with") {
		return nil
	} else if !p.acceptKind(openToken) {
		return p.expected("( after WITH", loadUsage)
	}
	all, at := fileOptions{&st.Options, map[string]option{}}, p.i
	err := p.options(loadUsage, func(o option) error {
		if known, err := p.addTableOption(&st.Parts, o, false); known {
			return err
		}
		return p.loadOption(st, all, o)
	})
	if err != nil {
		return err
	} else if st.Append && st.Parts != nil {
		return p.Errorf(at, "ALTER TABLE t SET (…) gives an existing table its options",
			"a LOAD that appends has no option %s", st.Parts[0].Name.Name)
	}
	return p.settleLoad(st, all)
}

// loadColumns reads the list of columns, name [TYPE], …, and the closing parenthesis. It sets the
// Kinds of o.
func (p *parser) loadColumns(o *sor.Options) ([]sor.Column, error) {
	var cols []sor.Column
	seen := map[string]bool{}
	for {
		if p.i >= p.end || !p.isName(p.i) {
			return nil, p.expected("the name of a column", loadUsage)
		}
		c := sor.Column{Name: p.value(p.i)}
		if seen[c.Name] {
			return nil, p.CodedErrorf(sqlstate.DuplicateColumn, p.i, "", "two columns are called %s", c.Name)
		}
		seen[c.Name] = true
		p.i++
		if p.i < p.end && p.kind(p.i) == wordToken {
			written, err := p.parseTypeOfField()
			if err != nil {
				return nil, err
			}
			t := p.ofColumn(written).Seen()
			c.Type, c.Typed, p.i = t.Storage, true, written.Hi+1
			if o.SQL.Casts.Types == nil {
				o.SQL.Casts.Types = map[string]readoptions.Declared{}
			}
			o.SQL.Casts.Types[c.Name] = readoptions.Declare(p.ofColumn(written))
			if t.IsHuge() { // a reader keeps all digits of a FLOAT that stores them
				c.Type, t = column.Float, t.AsDigits()
			}
			isRounded := t.Of == column.Decimal || t.RoundsDigits()
			if isRounded || t.IsNested() || t.Sub != sqltype.NoSubtype {
				if o.Logical == nil {
					o.Logical = map[string]string{}
				}
				o.Logical[c.Name] = t.EncodeFull()
			}
			if t.Of != column.NoKind && t.Of != column.Decimal && !t.IsNested() {
				if o.Kinds == nil {
					o.Kinds = map[string]column.TextKind{}
				}
				o.Kinds[c.Name] = t.Of
			}
		}
		cols = append(cols, c)
		if p.acceptKind(closeToken) {
			return cols, nil
		}
		if !p.acceptKind(commaToken) {
			return nil, p.expected(", or ) in the list of columns", loadUsage)
		}
	}
}

// parseTypeOfField reads the type that a column of a file is given. It may have enums in dialects
// with strict casts.
func (p *parser) parseTypeOfField() (*ast.Type, error) {
	if t, err := p.parseType(p.i); err == nil && t.Enums != nil && p.Dialect.Rules().StrictCasts {
		return t, nil
	}
	return p.parseBuiltInType(p.i)
}

const loadOptionsHint = readOptionsHint +
	"; and from_node=true|false, from_all=true|false, append=true|false, once=true|false and by_name=true|false"

// loadOption sets an option.
func (p *parser) loadOption(st *Load, o fileOptions, given option) error {
	known, err := p.fileOption(o, given)
	if known {
		return err
	}
	switch given.name {
	case "from_node":
		st.FromNode, err = p.flag(given, "")
	case "from_all":
		st.FromAll, err = p.flag(given, "")
	case "append":
		st.Append, err = p.flag(given, "")
	case "once":
		st.Once, err = p.flag(given, "")
	case "by_name":
		err = p.byNameOption(st, given)
	default:
		return p.Errorf(given.at, loadOptionsHint, "unknown option %s", p.value(given.at))
	}
	return err
}
