package readoptions

import (
	"errors"

	"github.com/eau2db/eau2/internal/types/times"
)

// Spelling says how a file writes the numbers or dates of a column. The zero value decides nothing.
type Spelling struct {
	Point byte        `json:",omitempty"` // the decimal separator
	Order times.Order `json:",omitempty"` // the order of day and month
	// IsFinal says that an option or the column's own values have given Point.
	IsFinal bool `json:",omitempty"`
	// IsOfOneFile says that other files of the input may have another Order.
	IsOfOneFile bool `json:",omitempty"`
	// PointsGroup says that even a plain 1.250 has a separator of thousands.
	PointsGroup bool `json:",omitempty"`
}

// ErrSpelling ends a pass over the rows that has assumed a wrong Spelling. The reader restarts.
var ErrSpelling = errors.New("later rows show another spelling of numbers or dates")
