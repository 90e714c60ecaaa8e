package sor

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/files/readoptions"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/internal/types/times"
)

// An INSERT that takes a file whole reads it with the types of its table, as COPY does. But a value
// that does not fit is left to the INSERT, which may convert it, leave it out or fail. The read then
// starts again, and its column has the type that any query sees. Where such a type changes a value,
// the read says so (target_insert_watch.go).

// beyondFloat is the reason of the RowError with which triesFloat fails.
const beyondFloat = "a FLOAT may not hold the value"

// insertion is what a reader knows of a readoptions.Insert.
type insertion struct {
	columns []*readoptions.Inserted       // see Options.inserted; nil without an Insert
	unfit   map[string]readoptions.Change // the first value that did not fit, by name in the file
	// needsDigits has the names of the columns for which triesFloat has failed.
	needsDigits map[string]bool
}

// hasTypeOfTable reports whether the Insert has given column j its type.
func (rd *reader) hasTypeOfTable(j int) bool {
	return rd.insertion.columns != nil && rd.insertion.columns[j] != nil && rd.schema.Typed[j]
}

// inserted returns the column of the Insert for each of some fields, or nil. It leaves out those
// whose values or types come from the path or the options.
func (o *Options) inserted(fields []column.Field) []*readoptions.Inserted {
	all := make([]*readoptions.Inserted, len(fields))
	for j, i := range o.SQL.Insert.Match(sqltype.FieldNames(fields)) {
		if i < 0 || o.SQL.Insert.Columns[i].Name == "" || o.AllText {
			continue
		}
		c, name := &o.SQL.Insert.Columns[i], fields[j].Name
		isGiven := func(c Column) bool { return c.Typed && strings.EqualFold(c.Name, name) }
		isInPath := func(f column.Field) bool { return strings.EqualFold(f.Name, name) }
		switch t := c.Type.Type(); {
		case slices.ContainsFunc(o.Types, isGiven), slices.ContainsFunc(o.Columns, isGiven):
		case slices.ContainsFunc(o.FileFields, isInPath), strings.EqualFold(o.FileColumn, name):
		case o.SQL.HasFormats() && t.Of.IsTime():
		case (o.SQL.ChoosesTypes() || o.SQL.NeedsJSON()) && !isFreeText(t):
		default:
			all[j] = c
		}
	}
	return all
}

// isFreeText reports whether a type has texts that stand for nothing else.
func isFreeText(t sqltype.Type) bool { return t.IsOnly(column.String) }

// typeInserted gives inferred fields the types of the Insert, where it allows that.
func (rd *reader) typeInserted(fields []column.Field, typed []bool) {
	o, in := &rd.o, &rd.o.SQL.Insert
	if in.Columns == nil {
		return
	}
	o.Kinds, o.Logical = maps.Collect(maps.All(o.Kinds)), maps.Collect(maps.All(o.Logical))
	o.SQL.Casts.Types = maps.Collect(maps.All(o.SQL.Casts.Types))
	for j, c := range o.inserted(fields) {
		if c == nil || typed[j] {
			continue
		}
		f, t := &fields[j], c.Type.Type()
		_, isUnfit := rd.insertion.unfit[f.Name]
		takesType := in.IsWhole && !isUnfit && !(c.IsRestricted && isFreeText(t))
		switch {
		case rd.triesFloat(*f, t):
		case takesType:
			f.Type, typed[j], o.Kinds[f.Name] = t.Storage, true, t.Collation().Of
			if t.StoresDigits() { // see addKinds
				f.Type, o.Logical[f.Name] = column.Float, t.Base().EncodeFull()
			}
			o.SQL.Casts.Types[f.Name], o.SQL.Casts.Into = c.Type, in.Into
		case t.RoundsDigits() && in.MayKeepDigits(f.Name):
			rd.sample.note(j, hasWide|when(f.Type == column.Float, hasFraction)) // fractions then keep their digits
		}
	}
}

// triesFloat reports whether inferred numbers for a wide DECIMAL keep their type, which is faster,
// until a field needs more. Beside other delimiters than the comma, a point may separate thousands.
func (rd *reader) triesFloat(f column.Field, to sqltype.Type) bool {
	isWide := to.StoresDigits() && to.Scale > 0 && !to.AnyScale
	hasNumbers := f.Type == column.Int || f.Type == column.Float
	hasPoints := rd.o.point() != ',' && (rd.layout.Format != CSV || rd.layout.Delimiter == ',')
	mayRestart := rd.o.SQL.Insert.MayKeepDigits(f.Name) && !rd.insertion.needsDigits[f.Name]
	isPlain := hasNumbers && hasPoints
	return isWide && isPlain && mayRestart
}

// standsForDecimal reports whether column j has the values that COPY gives to a wide DECIMAL,
// although it has its own type.
func (rd *reader) standsForDecimal(j int) bool {
	in := rd.insertion.columns
	return rd.o.SQL.Insert.IsWhole && in != nil && in[j] != nil && rd.triesFloat(rd.schema.Fields[j], in[j].Type.Type())
}

// matchInserted prepares the workers for the Insert, once the schema is known.
func (rd *reader) matchInserted() {
	if rd.o.SQL.Insert.Columns == nil {
		return
	}
	rd.insertion.columns = rd.o.inserted(rd.schema.Fields)
	names := map[string]string{}
	for j, c := range rd.insertion.columns {
		if rd.hasTypeOfTable(j) {
			names[rd.schema.Fields[j].Name] = c.Name
		}
	}
	if len(names) > 0 {
		rd.report.SQL.InTable = names
	}
}

// readInserted is readWithRestarts, and starts again if a value does not fit the table of the Insert.
func (rd *reader) readInserted(ctx context.Context) error {
	err := rd.readWithRestarts(ctx)
	for rd.canRestart() && rd.o.Schema == nil && rd.noteUnfit(err) {
		rd.meter.restart()
		rd.dictMemory.Release()
		if err = rd.o.Restart(); err == nil {
			err = rd.readWithRestarts(ctx)
		}
	}
	if err != nil {
		return err
	}
	for j, f := range rd.schema.Fields {
		if c, isUnfit := rd.insertion.unfit[f.Name]; isUnfit {
			rd.report.SQL.Changes = append(rd.report.SQL.Changes, c)
		}
		if rd.hasTypeOfTable(j) && j < len(rd.schema.Spellings) {
			rd.reportOrder(j, rd.schema.Spellings[j].Order)
		}
	}
	return nil
}

// reportOrder gives the dates of column j the order of day and month that the file has shown. The
// values that showed it may have been converted.
func (rd *reader) reportOrder(j int, order times.Order) {
	if order != 0 {
		rd.report.SetType(j, sqltype.Kind{Of: rd.schema.Kinds[j], Order: order}.Type())
	}
}

// noteUnfit reports whether a read has ended at a value for which the Insert needs another type.
func (rd *reader) noteUnfit(err error) bool {
	row, ok := errors.AsType[*RowError](err)
	if !ok || rd.report == nil {
		return false
	}
	p, in := row.Problem, &rd.insertion
	if p.Reason == beyondFloat {
		in.needsDigits = maps.Collect(maps.All(in.needsDigits))
		in.needsDigits[p.Column] = true
		return true
	}
	name, isTyped := rd.report.SQL.InTable[p.Column]
	if !isTyped {
		return false
	}
	if in.unfit == nil {
		in.unfit = map[string]readoptions.Change{}
	}
	reason, _, _ := strings.Cut(p.Reason, "; with on_mismatch")
	in.unfit[p.Column] = readoptions.Change{Column: name, Effect: readoptions.Unfit, Example: reason, First: p.place()}
	return true
}

// nameInTable returns the name by which warnings call a column.
func (r *Report) nameInTable(name string) string {
	if inTable, ok := r.SQL.InTable[name]; ok {
		return inTable
	}
	return name
}

// newInsertConverter is newConverter for a column with the type of the Insert.
func (rd *reader) newInsertConverter(j int) readoptions.Converter {
	c := rd.insertion.columns[j]
	ofCopy := rd.o.SQL.Hooks.NewInsertConverter(*c)
	if ofCopy == nil && rd.schema.Kinds[j].IsNumber() {
		ofCopy = noCasts{rd.schema.Kinds[j]}
	} else if ofCopy == nil {
		return nil
	}
	t := c.Type.Type()
	return &insertConverter{
		Converter: ofCopy, refusesFractions: c.RefusesFractions, keepsTimes: c.IsRestricted,
		writesOrder: rd.spellings.differByFile() && t.Of.IsTime(),
	}
}

// insertConverter is the Converter of COPY, but ends the read at a value that is left to the INSERT.
type insertConverter struct {
	readoptions.Converter
	refusesFractions bool
	keepsTimes       bool // a time must not lose its offset
	writesOrder      bool // each file has its own order of day and month, so dates begin with the year
	order            times.Order
}

func (c *insertConverter) SetOrder(o times.Order) {
	c.order = o
	c.Converter.SetOrder(o)
}

// withYearsFirst returns local times in a form that needs no order.
func (c *insertConverter) withYearsFirst(texts []string) []string {
	texts = slices.Clone(texts)
	for i, s := range texts {
		switch t, zoned, ok := times.ParseLocal(s, c.order); {
		case !ok || zoned:
		case t.Clock:
			texts[i] = string(times.Full.Append(nil, t))
		default:
			texts[i] = string(times.Date.Append(nil, t))
		}
	}
	return texts
}

func (c *insertConverter) ScreenTexts(rows []int, text []byte, starts, ends []uint32) []int {
	if !c.writesOrder {
		return c.Converter.ScreenTexts(rows, text, starts, ends)
	}
	for row := range starts {
		if starts[row] <= ends[row] {
			rows = append(rows, row)
		}
	}
	return rows
}

func (c *insertConverter) Convert(texts []string) []readoptions.Converted {
	if c.writesOrder {
		texts = c.withYearsFirst(texts)
	}
	results := c.Converter.Convert(texts)
	for i, r := range results {
		isFraction := c.refusesFractions && r.Effect == readoptions.Rounded
		losesOffset := c.keepsTimes && r.Effect != "" && times.HasZone(texts[i])
		if r.Misfit || isFraction || losesOffset {
			results[i].Refusal = sqlstate.DatatypeMismatch
		}
	}
	return results
}

// noCasts is the Converter of codes and amounts: what the parsers cannot read does not fit.
type noCasts struct{ kind column.TextKind }

func (noCasts) SetOrder(times.Order)                                  {}
func (noCasts) ScreenInts(rows []int, _ []int64) []int                { return rows }
func (noCasts) ScreenFloats(rows []int, _ []float64) []int            { return rows }
func (noCasts) ScreenTexts(rows []int, _ []byte, _, _ []uint32) []int { return rows }
func (noCasts) Admits() bool                                          { return false }
func (noCasts) IsJSON() bool                                          { return false }
func (noCasts) PassesAllLike([]byte) bool                             { return false }
func (c noCasts) TypeName() string                                    { return c.kind.String() }

func (noCasts) Convert(texts []string) []readoptions.Converted {
	return slices.Repeat([]readoptions.Converted{{Value: column.Null(column.String), Misfit: true}}, len(texts))
}
