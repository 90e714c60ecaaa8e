package statement

import (
	"errors"
	"strings"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine/internal/catalog"
	"github.com/eau2db/eau2/engine/internal/sql"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/tables/names"
)

func (s *statement) createMacro(st *syntax.CreateMacro) (*Result, error) {
	_, err := s.planner.tables.files.Describe(func() error {
		return s.planner.lookUp(func() error { return sql.CheckMacro(s.ctx, st, s.planner) })
	})
	name := syntax.MacroName(st.Name.Name)
	replaces := st.Replace && !s.needsPlainCreate(name)
	if err == nil && replaces {
		err = s.allowReplace(name)
	}
	if err == nil {
		s.warnOfFunction(name, st)
		macro := catalog.Macro{Statement: st.Query.ViewText()}
		err = s.redefine(name, macro, replaces)
	}
	switch exists := errors.Is(err, cluster.ErrTableExists); {
	case exists && st.IfNotExists:
		return done("%s exists already", st.Name.Name), nil
	case exists && st.Function != nil:
		return nil, syntax.NewError(s.text, st.Name.Pos, "function "+st.Name.Name+" exists already",
			"a name has only one function, which CREATE OR REPLACE FUNCTION replaces", err)
	case exists:
		return nil, syntax.NewError(s.text, st.Name.Pos, "macro "+st.Name.Name+" exists already",
			"CREATE OR REPLACE MACRO replaces it", err)
	case err != nil:
		return nil, s.at(st.Name, err)
	case st.Temporary:
		Warn(s.ctx, "there are no temporary macros: "+st.Name.Name+" stays until you drop it")
	}
	return done("macro %s created", st.Name.Name), nil
}

// warnOfFunction says where PostgreSQL would do something else with st, which has a stored name.
func (s *statement) warnOfFunction(name string, st *syntax.CreateMacro) {
	if st.Function == nil {
		return
	}
	for _, attribute := range st.Function.Ignored {
		Warn(s.ctx, attribute+" has no effect: a function has the rights and the settings of its caller")
	}
	if st.Replace && s.hasOtherSignature(name, st) {
		Warn(s.ctx, st.Name.Name+" had other parameters, and was replaced: a name has only one function")
	}
}

// hasOtherSignature reports whether the macro with a stored name exists, and lacks a signature.
func (s *statement) hasOtherSignature(name string, signature *syntax.CreateMacro) bool {
	m, err := sql.ParseMacro(s.catalog().Macro(name).Statement)
	return err == nil && (m.Next != nil || !m.HasSignature(signature))
}

// macros describes the macros, each by its statement.
func (s *statement) macros() (all []sql.FunctionInfo) {
	for _, t := range s.core.Stored(s.ctx, names.Macro.Has) {
		if m, err := sql.ParseMacro(redact(s.now(), s.catalog().Macro(t.Name).Statement)); err == nil {
			name := strings.ToUpper(m.Name.Name)
			all = append(all, sql.FunctionInfo{Name: name, Class: "macro", Usage: m.Usage(), Doc: m.Query.Text()})
		}
	}
	return all
}
