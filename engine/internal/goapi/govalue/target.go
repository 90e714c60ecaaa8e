package govalue

import (
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector/loss"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// Target converts single Go values for a column. It is for one goroutine. It leaves to the table
// what that does to all new values, such as rounding a DECIMAL or casting to a shape.
type Target struct {
	tree   *sqltype.Tree
	reader reader
	writer writer
	datum  Datum
}

// NewTarget returns the Target for a column of type t.
func NewTarget(t sqltype.Type) *Target { return &Target{tree: treeOf(t)} }

// AcceptNonFinite makes NaN and infinity NULL, at any depth, and not errors. Report counts them.
func (t *Target) AcceptNonFinite() { t.reader.nonFinite = new(loss.NonFinite) }

// Convert returns x as a value of the column.
func (t *Target) Convert(x any) (column.Value, error) {
	if err := t.reader.readAny(&t.datum, x, 0); err != nil {
		return column.Value{}, err
	}
	v, err := t.converted()
	return t.writer.owned(v), err
}

// Report adds what the values since the last call have lost to a Tally, under a name.
func (t *Target) Report(to *loss.Tally, name string) {
	t.writer.report(to, name)
	if lost := t.reader.nonFinite; lost != nil {
		lost.Report(to, name)
		*lost = loss.NonFinite{}
	}
}

// converted returns the value for the Datum that was read. It is valid until the next call.
func (t *Target) converted() (column.Value, error) {
	v, _, err := t.writer.value(&t.datum, t.tree)
	if err != nil {
		return v, err
	}
	return convert(v, &t.tree.Type)
}
