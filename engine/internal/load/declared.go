package load

import (
	"maps"
	"slices"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine/internal/load/conform"
	"github.com/eau2db/eau2/internal/files/readoptions"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/sor"
)

// takeColumns gives the columns of a file the names and types of those of the table of w, unless
// the statement has others.
func (o *Options) takeColumns(w *cluster.Writer) {
	o.Columns, o.Kinds = slices.Clone(o.Columns), maps.Collect(maps.All(o.Kinds))
	if o.Columns == nil {
		o.InOrder = o.subset == nil
		clear(o.Kinds)
		for i := range o.subset.width(len(w.Fields())) {
			col, s := o.subset.column(i), w.Schema()
			name := w.Fields()[col].Name
			o.Columns = append(o.Columns, sor.Column{Name: name})
			if s != nil && (s.Columns[col].Default != "" || s.Columns[col].Identity != cluster.NoIdentity) {
				o.Required = append(o.Required, name)
			}
		}
	}
	casts := &o.SQL.Casts
	casts.Into = readoptions.LenientTable
	if s := w.Schema(); s != nil && s.Strict {
		casts.Into = readoptions.StrictTable
	}
	table := sqltype.Schema{Columns: w.Fields(), Kinds: w.Kinds()}
	for i, c := range o.Columns[:min(len(o.Columns), len(table.Columns))] {
		col := o.subset.column(i)
		t := table.Type(col).AsDeclared(w.Declared(col).Name)
		if !c.Typed {
			o.Columns[i].Type, o.Columns[i].Typed, o.Kinds[c.Name] = t.Storage, true, t.Collation().Of
		}
		if t.HasEnums() && o.Enum != nil {
			t.Kind = t.MapEnums(o.Enum)
		}
		d := readoptions.Declare(t)
		into := DestinationOf(w.Schema(), col)
		into.Name, into.Type = c.Name, d
		o.SQL.Destination = append(o.SQL.Destination, into)
		if conform.TakesCasts(t.Kind) {
			d.Widens = t.IsNested() && !w.Declared(col).Given
			d.IsInferred = w.Declared(col).MayBeInferred(casts.Into == readoptions.StrictTable)
			casts.Types[c.Name] = d
		}
	}
}

// DestinationOf returns the constraints of a column, without its name and type. s may be nil.
func DestinationOf(s *cluster.Schema, col int) (c readoptions.Column) {
	if s != nil {
		c.NotNull = s.Enforced && s.Columns[col].NotNull
		c.IsChecked = len(s.Checks)+len(s.ForeignKeys)+len(s.Indexes) > 0 || s.Enforced && len(s.Keys) > 0
	}
	return c
}

// declareGiven declares the types that a program has given to the columns of a new table.
func (o *Options) declareGiven() {
	casts := &o.SQL.Casts
	casts.Into = readoptions.NewTable
	for _, c := range slices.Concat(o.Types, o.Columns) {
		if _, known := casts.Types[c.Name]; c.Typed && !known {
			casts.Types[c.Name] = readoptions.Declare(givenType(c, *o))
		}
	}
}

// insertConverters returns the hook with which an INSERT gets the converters that takeColumns gives
// to a COPY.
func (l *Loader) insertConverters(o sor.Options) func(readoptions.Inserted) readoptions.Converter {
	o.SQL.Casts.Into = o.SQL.Insert.Into
	return func(c readoptions.Inserted) readoptions.Converter {
		one, t := o, c.Type.Type()
		if !conform.TakesCasts(t.Kind) {
			return nil
		}
		one.SQL.Casts.Types = map[string]readoptions.Declared{c.Name: c.Type}
		if create := conform.WithConverters(l.BindCast, one).SQL.Hooks.NewConverter; create != nil {
			return create(c.Name, t.Storage)
		}
		return nil
	}
}
