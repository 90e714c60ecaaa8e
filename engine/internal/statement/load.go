package statement

import (
	"errors"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine/internal/files/input"
	"github.com/eau2db/eau2/engine/internal/load"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/files/objstore"
	"github.com/eau2db/eau2/internal/tables/names"
)

// loadNewTable runs a LOAD that does not append.
func (s *statement) loadNewTable(st *syntax.Load, in input.Files) (*Result, error) {
	return s.withOptions(st.Table, st.Parts, func() (string, *Result, error) {
		name, _, err := s.newName(names.Table, st.Table, false)
		if err != nil {
			return "", nil, err
		}
		if err := s.checkOptionsOfLoad(name, st, in); err != nil {
			return "", nil, s.at(st.Table, err)
		}
		s.consumes = true // the file may be a pipe
		r, err := s.loadInput(st, name, in, nil)
		return name, r, err
	})
}

// loadInput reads the input of a LOAD into the table with an exact name.
func (s *statement) loadInput(st *syntax.Load, name string, in input.Files, subset *load.Subset) (*Result, error) {
	report, warnings, err := s.runLoader(st, name, in, subset)
	if err != nil {
		ref := st.Path
		if errors.Is(err, cluster.ErrTableExists) || errors.Is(err, cluster.ErrNoTable) {
			ref = st.Table
		}
		return nil, s.at(ref, err)
	}
	r := done("%s: %s loaded", st.Table.Name, plan.Plural(report.Rows, "row"))
	r.Affected, r.Loaded = report.Rows, report
	s.warnOfFewReplicas(st.Table.Name)
	Warn(s.ctx, warnings...)
	Warn(s.ctx, s.loadWarnings(st, name, objstore.Name(st.Path.Name), report)...)
	return r, nil
}
