package statement

import (
	"errors"
	"fmt"
	"strings"

	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/files/objstore"
	"github.com/eau2db/eau2/internal/sqlstate"
)

const firstBadValue = "the first bad value is in "

// withPlaceInFile adds a file and a line to the error of an INSERT about a value or its type.
func (s *statement) withPlaceInFile(err error) error {
	const dataException = "22"
	code := sqlstate.Of(err)
	if !strings.HasPrefix(code, dataException) && code != sqlstate.DatatypeMismatch {
		return err
	}
	place := objstore.Redact(s.planner.tables.files.FindBadValue(s.ctx))
	if place == "" {
		return err
	}
	if e, ok := errors.AsType[*syntax.Error](err); ok { // clients show only its fields
		e.Msg += "; " + firstBadValue + place
		return err
	}
	return fmt.Errorf("%w; %s%s", err, firstBadValue, place)
}

// warnOfPlaceInFile is withPlaceInFile for an INSERT whose table has kept a bad value.
func (s *statement) warnOfPlaceInFile() {
	if place := s.planner.tables.files.FindBadValue(s.ctx); place != "" {
		Warn(s.ctx, firstBadValue+objstore.Redact(place))
	}
}
