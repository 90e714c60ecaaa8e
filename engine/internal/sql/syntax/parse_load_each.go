package syntax

import (
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/sor"
)

// ReadsEachFile reports whether s reads its files one by one, and not as one text.
func (s *Load) ReadsEachFile() bool { return s.Once || s.ByName != nil }

// IntoColumns returns the Into for some columns. ByName must be set.
func (s *Load) IntoColumns(columns []sor.Column) *Change { return s.ByName.withColumns(columns) }

// withColumns returns a Change of copyInto with a list of columns.
func (s *Change) withColumns(columns []sor.Column) *Change {
	into, body := *s, &CopyStream{}
	for _, c := range columns {
		body.ColumnNames = append(body.ColumnNames, &ast.Name{Span: ast.Span{Lo: into.At, Hi: into.At}, Name: c.Name})
	}
	into.Body = body
	return &into
}

// byNameOption sets the option by_name.
func (p *parser) byNameOption(st *Load, given option) error {
	isSet, err := p.flag(given, "")
	if isSet {
		st.ByName = p.copyInto(st.Table, given.at)
	}
	return err
}

// checkLoadEach returns an error for the options that do not go with once or by_name.
func (p *parser) checkLoadEach(st *Load) error {
	at, o := p.i-1, &st.Options
	switch {
	case !st.ReadsEachFile():
	case !st.Append:
		return p.Errorf(at, "create the table first", "the options once and by_name need the option append")
	case o.From != 0 || o.Len != 0:
		return p.Errorf(at, "", "the options once and by_name read whole files: leave out from and len")
	case st.ByName != nil && st.Into != nil:
		return p.Errorf(at, "", "a list of columns does not go with the option by_name")
	}
	return nil
}

const forgetFilesUsage = "ALTER TABLE t FORGET FILES [LIKE 'pattern']"

// forgetFiles reads what follows ALTER TABLE t FORGET FILES.
func (p *parser) forgetFiles(st *AlterTable) (Statement, error) {
	st.ForgetFiles = "%"
	if p.accept("like") {
		if p.i >= p.end || !p.isString(p.i) || p.value(p.i) == "" {
			return nil, p.expected("a pattern in quotes", forgetFilesUsage)
		}
		st.ForgetFiles = p.value(p.i)
		p.i++
	}
	return p.finish(st, forgetFilesUsage)
}
