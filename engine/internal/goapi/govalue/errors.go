package govalue

import (
	"errors"
	"fmt"
	"strings"

	"github.com/eau2db/eau2/internal/types/sqltype"
)

var errTooDeep = fmt.Errorf("a value is nested more than %d deep", sqltype.MaxDepth)

// Error is the error of an Encoder or Decoder.
type Error struct {
	Row           int    // the index in the Slice; the rows before it were converted
	Field, Column string // either may be ""
	Err           error
}

// Error names the field and the column.
func (e *Error) Error() string {
	var where []string
	if e.Field != "" {
		where = append(where, "field "+e.Field)
	}
	if e.Column != "" {
		where = append(where, "column "+e.Column)
	}
	if where == nil {
		return e.Err.Error()
	}
	return strings.Join(where, ", ") + ": " + e.Err.Error()
}

// Unwrap returns the cause.
func (e *Error) Unwrap() error { return e.Err }

// inPart adds the position, key or name of a part to its error.
func inPart(part any, err error) error {
	if errors.Is(err, errTooDeep) { // the path would fill a screen
		return err
	}
	return fmt.Errorf("[%v]: %w", part, err)
}
