package load

import (
	"maps"
	"slices"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/sor"
)

// StoredColumns returns the columns of a new table that are declared as s.
func StoredColumns(s sqltype.Schema) (stored sqltype.Schema) {
	for i, f := range s.Columns {
		stored.Add(f.Name, s.Type(i).Stored())
	}
	return stored
}

// WithAllDigits returns the options for a query of a file, so that its DECIMALs are read as a table
// would store them. o may be nil.
func WithAllDigits(o *sor.Options) *sor.Options {
	if o == nil || o.Logical == nil {
		return o
	}
	own := *o
	own.Logical = maps.Clone(o.Logical)
	for name, encoded := range o.Logical {
		if t, err := sqltype.DecodeType(encoded); err == nil && t.Stored().StoresDigits() {
			own.Logical[name] = t.Stored().EncodeFull()
		}
	}
	return &own
}

// keepDigits makes a reader keep the digits of the columns of w that store them, to their scale.
func keepDigits(w *cluster.Writer, o *Options) {
	logical := map[string]string{}
	maps.Copy(logical, o.Logical)
	for name, encoded := range o.Logical {
		t, err := sqltype.DecodeType(encoded)
		if err == nil && !o.appends {
			logical[name] = t.Stored().EncodeFull()
		}
	}
	o.Columns = slices.Clone(o.Columns)
	for i, c := range o.Columns {
		k := w.Kinds().At(o.subset.column(i))
		if o.appends && k.StoresDigits() && (!c.Typed || c.Type != column.Bool) {
			o.Columns[i].Type, o.Columns[i].Typed = column.Float, true
			logical[c.Name] = k.Type().EncodeFull()
		}
	}
	if len(logical) > 0 {
		o.Logical = logical
	}
}

// seenReport returns r with the types that queries see in the table t.
func seenReport(r *sor.Report, t *cluster.Table, kinds sqltype.Kinds) *sor.Report {
	if !slices.ContainsFunc(kinds, sqltype.Kind.StoresDigits) {
		return r
	}
	seen := *r
	seen.Fields = sqltype.Schema{Columns: t.Fields(), Kinds: kinds}.Seen().Columns
	seen.Kinds, seen.Types = maps.Clone(r.Kinds), maps.Clone(r.Types)
	for col, k := range kinds {
		if k.StoresDigits() {
			delete(seen.Kinds, col)
			seen.SetType(col, k.Type().Seen())
		}
	}
	return &seen
}
