package sor

import (
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/files/matching"
	"github.com/eau2db/eau2/internal/files/readoptions"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// target is what a statement says about the columns of a file: those of its table, or those that it
// declares. It is evidence for the header and the delimiter, and is for one goroutine.
type target struct {
	columns   []targetColumn  // the first columns of the file
	isWhole   bool            // the file should have no others
	isTable   bool            // they are those of an existing table
	isChecked bool            // see readoptions.Column
	names     *matching.Index // has their names, and those of the option names
	needed    []string        // names that the option types expects of the header
	newFit    func(sqltype.Type) func(text string) bool
}

type targetColumn struct {
	name    string
	typ     sqltype.Type
	typed   bool
	notNull bool
	casts   func(text string) bool // nil until a value needs it
}

// newTarget returns the target of a read, or nil if there is none.
func newTarget(o *Options) *target {
	if o.SQL.Hooks.NewFit == nil || o.notes != nil || o.SQL.UnionByName == readoptions.Yes {
		return nil
	}
	t := &target{newFit: o.SQL.Hooks.NewFit, isTable: o.SQL.Destination != nil}
	t.addColumns(o)
	t.addConstraints(o.SQL.Destination)
	for i, c := range o.Types {
		at := i
		if o.SQL.TypeList == nil {
			at = o.positionOf(c.Name)
		}
		if at < 0 {
			t.needed = append(t.needed, c.Name)
			continue
		}
		for len(t.columns) <= at {
			t.columns = append(t.columns, targetColumn{})
		}
		if declared, ok := o.SQL.Casts.Types[c.Name]; ok {
			t.columns[at].typ, t.columns[at].typed = declared.Type(), true
		}
	}
	if t.columns == nil {
		return nil
	}
	t.names = matching.NewIndex(slices.Concat(t.columnNames(), o.SQL.Names))
	return t
}

// addColumns adds the columns that the options name.
func (t *target) addColumns(o *Options) {
	switch {
	case o.Columns != nil:
		t.isWhole = true
		for _, c := range o.Columns {
			declared, ok := o.SQL.Casts.Types[c.Name]
			for i := 0; !ok && i < len(o.SQL.Destination); i++ {
				declared, ok = o.SQL.Destination[i].Type, o.SQL.Destination[i].Name == c.Name
			}
			if c.Name == "" || c.Name != o.FileColumn {
				t.columns = append(t.columns, targetColumn{name: c.Name, typ: declared.Type(), typed: ok})
			}
		}
	case t.isTable:
		t.isWhole = o.FileFields == nil // the file may have these, too
		for _, c := range o.insertedColumns() {
			t.columns = append(t.columns, targetColumn{name: c.Name, typ: c.Type.Type(), typed: true})
		}
	default:
		for _, name := range o.SQL.Names {
			t.columns = append(t.columns, targetColumn{name: name})
		}
	}
}

func (t *target) addConstraints(table readoptions.Destination) {
	for i := range t.columns {
		at := slices.IndexFunc(table, func(c readoptions.Column) bool { return c.Name == t.columns[i].name })
		if at >= 0 {
			t.columns[i].notNull, t.isChecked = table[at].NotNull, table[at].IsChecked
		}
	}
}

// insertedColumns returns the Destination without the last columns, which the path of a file fills.
func (o *Options) insertedColumns() readoptions.Destination {
	n := len(o.SQL.Destination) - len(o.FileFields) - oneIf(o.FileColumn != "")
	return o.SQL.Destination[:max(n, 0)]
}

// positionOf returns the position of a column whose name needs no header, or -1.
func (o *Options) positionOf(name string) (at int) {
	if o.Columns != nil {
		return slices.IndexFunc(o.Columns, func(c Column) bool { return strings.EqualFold(c.Name, name) })
	}
	if at = slices.IndexFunc(o.SQL.Names, func(n string) bool { return strings.EqualFold(n, name) }); at >= 0 {
		return at
	}
	if _, err := fmt.Sscanf(name, "c%d", &at); err != nil || at >= maxFields || name != fmt.Sprint("c", at) {
		return -1
	}
	return at
}

func (t *target) columnNames() (names []string) {
	for _, c := range t.columns {
		names = append(names, c.name)
	}
	return names
}

// hasTypes reports whether some column has a type. t may be nil.
func (t *target) hasTypes() bool {
	return t != nil && slices.ContainsFunc(t.columns, func(c targetColumn) bool { return c.typed })
}

// takesAnyText reports whether names fit the column as well as values do.
func (c *targetColumn) takesAnyText() bool {
	isText := c.typ.IsOnly(column.String) && !c.typ.IsEnum()
	return !c.typed || isText || c.typ.Sub == sqltype.Blob
}

// isTooLong reports whether a text exceeds the length of a VARCHAR.
func (c *targetColumn) isTooLong(text string) bool {
	return c.typ.IsPlain() && c.typ.Length > 0 && utf8.RuneCountInString(text) > int(c.typ.Length)
}

func (c *targetColumn) hasNumbers() bool {
	return c.typ.Storage == column.Int || c.typ.Storage == column.Float || c.typ.Of.IsNumber()
}

// fits reports whether a field is a value of column i. Amounts and dates may have any spelling,
// since all rows decide on that later.
func (t *target) fits(i int, f *headField) bool {
	c := &t.columns[i]
	if c.hasNumbers() {
		if _, ok := sqltype.ParseAmount(f.text, 0); ok {
			return true
		}
	}
	switch {
	case c.typ.IsEnum():
		return c.typ.Rank(f.text) >= 0
	case c.typ.Of.IsNumber(): // a cast to these takes any text
		return f.shape() == aNumber
	case c.typ.Of.IsTime() && f.isTime():
		return true
	case c.casts == nil:
		c.casts = t.newFit(c.typ)
	}
	return c.casts(f.text)
}

// hasName reports whether a field is the name of a column. 2024 also stands for a column i that is
// called like sales_2024.
func (t *target) hasName(i int, f *headField) bool {
	if f.period() && i < len(t.columns) && strings.HasSuffix(t.columns[i].name, f.text) {
		return true
	}
	if f.shape() == aNumber { // -1.0 is not the name 10
		return i < len(t.columns) && t.columns[i].name == f.text
	}
	return f.text != "" && t.names.Has(f.text)
}

// rowMatch counts the fields of a row by how they compare with a target.
type rowMatch struct {
	fields  int
	names   int // names of columns
	values  int // they fit a type other than text
	misfits int
	labels  int // the misfits that are names of the target, or common names of columns
	unknown int // the target has no type for them
	needed  int // see target.needed
}

func (t *target) match(row []headField) rowMatch {
	m := rowMatch{fields: len(row)}
	for i := range row {
		m.names += oneIf(t.hasName(i, &row[i]))
		m.needed += oneIf(slices.ContainsFunc(t.needed, func(n string) bool { return strings.EqualFold(n, row[i].text) }))
	}
	if m.hasOnlyNames() { // the usual header needs no cast
		return m
	}
	for i := range row {
		switch f := &row[i]; {
		case f.text == "":
		case i >= len(t.columns) || !t.columns[i].typed:
			m.unknown++
		case t.columns[i].takesAnyText(), f.missing:
		case t.fits(i, f):
			m.values += oneIf(!t.hasName(i, f))
		default:
			m.misfits++
			m.labels += oneIf(t.hasName(i, f) || f.isCommonName())
		}
	}
	return m
}

// isHeader reports whether the row has enough of the target's names to leave no doubt.
func (m rowMatch) isHeader() bool {
	hasMost := 2*m.names > m.fields && (m.values == 0 || m.misfits > 0)
	hasSome := m.names > 0 && m.labels > 0
	return hasMost || hasSome || m.needed > 0
}

// hasOnlyNames reports whether each field is the name of a column.
func (m rowMatch) hasOnlyNames() bool { return m.names == m.fields }

// fitsAll reports whether the row could be loaded as it is, and is not the header.
func (m rowMatch) fitsAll() bool { return m.misfits == 0 && !m.isHeader() }

// doubtOnWidth returns a warning if a file whose rows have some fields does not fill its table.
func (o *Options) doubtOnWidth(fields int) []string {
	isMeant := o.SQL.ByName || o.SQL.Padding == readoptions.Yes
	isNarrow := fields > 0 && fields < len(o.Columns)
	if !o.SQL.Casts.Into.Exists() || isMeant || !isNarrow {
		return nil
	}
	var absent []column.Field
	for _, c := range o.Columns[fields:] {
		absent = append(absent, column.Field{Name: c.Name})
	}
	return []string{fmt.Sprintf("too few columns: its first rows have %d of %d, which leaves %s NULL; "+
		"a list of columns or null_padding=true allows that", fields, len(o.Columns), namesOf(absent))}
}

// doubtOnWidth is that of the Options for the sample of a CSV or of a single SoR file.
func (rd *reader) doubtOnWidth() []string {
	switch l := rd.layout; {
	case rd.sample.rows == 0:
	case l.Format == CSV && !rd.fieldCount.short:
		return rd.o.doubtOnWidth(l.Width)
	case l.Format == SoR && (rd.in.joined == nil || rd.in.joined.doubts == nil):
		return rd.o.doubtOnWidth(len(rd.sample.types))
	}
	return nil
}

// namesOfEmpty returns the names that the options give to the columns of an empty input, or nil.
func (o *Options) namesOfEmpty() []string {
	names := slices.Clone(o.SQL.Names)
	for i, c := range o.insertedColumns() {
		if i >= len(names) {
			names = append(names, c.Name)
		}
	}
	return uniqueNames(names)
}
