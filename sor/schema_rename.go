package sor

import (
	"errors"

	"github.com/eau2db/eau2/column"
)

// rename gives fields the names that the options names and normalize_names choose.
func (o *Options) rename(fields []column.Field, f Format) error {
	if !o.SQL.Renames() {
		return nil
	}
	if f == JSON {
		return errors.New("it is json, and the options names and normalize_names are for files with a header")
	}
	names := make([]string, len(fields))
	for i, f := range fields {
		names[i] = f.Name
	}
	names, err := o.SQL.Rename(names)
	for i, name := range names {
		if i >= len(o.Columns) {
			fields[i].Name = name
		}
	}
	return err
}
