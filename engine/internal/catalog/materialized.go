package catalog

import (
	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/internal/sqlstate"
)

// IsMaterialized reports whether s, which may be nil, is the schema of a materialized view.
func IsMaterialized(s *cluster.Schema) bool { return s != nil && s.Materialized.Query != "" }

// CheckWritable returns an error if the table with a name and a schema is a materialized view.
func CheckWritable(name string, s *cluster.Schema) error {
	if !IsMaterialized(s) {
		return nil
	}
	return sqlstate.Errorf(sqlstate.WrongObjectType, "%s is a materialized view, and only REFRESH changes it", name)
}

// Query returns that of the view or materialized view with a stored name.
func (c Catalog) Query(name string) string {
	if s := c.store.Schema(name); IsMaterialized(s) {
		return s.Materialized.Query
	}
	return c.View(name).Query
}
