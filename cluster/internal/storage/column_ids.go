package storage

import (
	"cmp"
	"slices"

	"github.com/eau2db/eau2/internal/codec"
	"github.com/eau2db/eau2/internal/tables/timetravel"
)

// A column gets a new ID with a new type, since its arrays differ. Versions know it by its first.

// tagFirstIDs has Column.firstID for each column of a schema.
const tagFirstIDs tag = 18<<1 | ignorable

func init() {
	timetravel.ColumnsOf = func(s any) []timetravel.Column { return lastingColumns(s.(*Schema)) }
}

func lastingColumns(s *Schema) (all []timetravel.Column) {
	if s == nil {
		return nil
	}
	for _, c := range s.Columns {
		all = append(all, timetravel.Column{ID: cmp.Or(c.firstID, c.ID), Name: c.Name})
	}
	return all
}

// SetPredecessor tells versions that c is the column was, or a new one if that is the zero value.
func SetPredecessor(c *Column, was Column) {
	c.firstID = cmp.Or(was.firstID, was.ID)
	if c.firstID == c.ID {
		c.firstID = 0
	}
}

func hasFirstIDs(s *Schema) bool {
	return slices.ContainsFunc(s.Columns, func(c Column) bool { return c.firstID != 0 })
}

func encodeFirstIDs(s *Schema) (b []byte) {
	for _, c := range s.Columns {
		b = appendCount(b, c.firstID)
	}
	return b
}

func decodeFirstIDs(value *codec.Reader, s *Schema) {
	for i := range s.Columns {
		s.Columns[i].firstID = int(value.Size())
	}
}
