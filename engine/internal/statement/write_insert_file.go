package statement

import (
	"errors"
	"fmt"
	"strings"

	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/files/objstore"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/tables/names"
)

const firstBadValue = "the first bad value is in "

// withPlaceInFile adds a file and a line to the error of an INSERT about a value, or its absence.
func (s *statement) withPlaceInFile(err error) error {
	const dataException = "22"
	var place string
	switch code := sqlstate.Of(err); {
	case strings.HasPrefix(code, dataException), code == sqlstate.DatatypeMismatch:
		place = objstore.Redact(s.planner.tables.files.FirstUnfit())
	case code == sqlstate.NotNullViolation:
		place = objstore.Redact(s.planner.tables.files.FirstNull())
	}
	if place == "" {
		return err
	}
	if e, ok := errors.AsType[*syntax.Error](err); ok { // clients show only its fields
		e.Msg += "; " + firstBadValue + place
		return err
	}
	return fmt.Errorf("%w; %s%s", err, firstBadValue, place)
}

// warnOfFilesFor is warnOfFiles for a statement that changes a table.
func (s *statement) warnOfFilesFor(table string) {
	quote := s.session.Settings().Dialect.NameInAdvice
	Warn(s.ctx, s.planner.tables.files.Warnings(quote, names.Quote(table, quote))...)
}

// NamesInTable implements sql.Catalogue.
func (pl *planner) NamesInTable(file plan.Table) map[string]string {
	return pl.tables.files.NamesInTable(file)
}
