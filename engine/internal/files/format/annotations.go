package format

import (
	"bytes"
	"context"
	"encoding/base64"
	"fmt"
	"slices"
	"sync"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/ipc"

	"github.com/eau2db/eau2/engine/internal/files/parquet"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// annotations are what a file says about its columns beyond their types in eau2.
type annotations struct {
	warnings []string // about types that are not read
	// durations returns the units of the durations in each column, by its name.
	durations func() map[string]units
	// declared returns the type of a column with the widths of its integers.
	declared func(col int) sqltype.Type
}

// units has the unit of each duration in a column, by its place.
type units map[place]arrow.TimeUnit

// place is the path to a part of a nested value. That of the whole value is "".
type place string

func (p place) member(name string) place { return p + "\x00" + place(name) }

// element returns the place of the elements of a list, or of the values of a map.
func (p place) element() place { return p + "\x01" }

// annotationsOf returns those of a Reader of one file.
func annotationsOf(r Reader) annotations {
	a, schema := annotations{}, func() *arrow.Schema { return nil }
	widths := func(t sqltype.Type, _ int) sqltype.Type { return t }
	switch r := r.(type) {
	case named:
		return r.annotations
	case *parquet.File:
		a.warnings, schema = r.Warnings(), func() *arrow.Schema { return decodeSchema(r.ArrowSchema()) }
		widths = r.WithWidths
	case *arrowReader:
		a.warnings, schema = unknownExtensions(r.schema), func() *arrow.Schema { return r.schema }
		widths = func(t sqltype.Type, col int) sqltype.Type {
			name, _ := r.schema.Field(col).Metadata.GetValue(declaredKey)
			return withWidths(t, r.schema.Field(col).Type).AsDeclared(name)
		}
	}
	kinds := sync.OnceValue(r.Kinds)
	a.declared = func(col int) sqltype.Type { return widths(sqltype.NewType(r.Fields()[col].Type, kinds().At(col)), col) }
	a.durations = sync.OnceValue(func() map[string]units { return durationsOf(schema()) })
	return a
}

// decodeSchema returns the schema in an IPC message in base64, or nil if there is none.
func decodeSchema(text string) *arrow.Schema {
	message, err := base64.StdEncoding.DecodeString(text)
	if err != nil || text == "" {
		return nil
	}
	r := &arrowReader{source: bytes.NewReader(message), views: map[any]int{}}
	if recovering(func() error { return r.open(context.Background()) }) != nil {
		return nil
	}
	return r.schema
}

// durationsOf returns the units in the columns of a schema, which may be nil.
func durationsOf(s *arrow.Schema) map[string]units {
	all := map[string]units{}
	for i := 0; s != nil && i < s.NumFields(); i++ {
		own := units{}
		own.add("", s.Field(i).Type)
		if len(own) > 0 {
			all[s.Field(i).Name] = own
		}
	}
	return all
}

func (u units) add(at place, t arrow.DataType) {
	switch t := valuesOf(t).(type) {
	case *arrow.DurationType:
		u[at] = t.Unit
	case *arrow.MapType:
		u.add(at.element(), t.ItemType())
	case arrow.ListLikeType:
		u.add(at.element(), t.Elem())
	case *arrow.StructType:
		for _, f := range t.Fields() {
			u.add(at.member(f.Name), f.Type)
		}
	}
}

// unknownExtensions returns a warning for each column of an Arrow file with an extension type whose
// stored values are not its meaning.
func unknownExtensions(s *arrow.Schema) (warnings []string) {
	for _, f := range s.Fields() {
		if name := unknownExtension(f); name != "" {
			warnings = append(warnings, fmt.Sprintf("column %s: eau2 cannot read its Arrow type %s, and shows the values as they are stored", f.Name, name))
		}
	}
	return warnings
}

// unknownExtension returns the name of the first such type in f, or "".
func unknownExtension(f arrow.Field) string {
	name, _ := f.Metadata.GetValue(ipc.ExtensionTypeKeyName)
	if t, ok := f.Type.(arrow.ExtensionType); ok {
		name = t.ExtensionName()
	}
	if !slices.Contains([]string{"", "arrow.uuid", "arrow.json", "arrow.bool8"}, name) {
		return name
	}
	if t, ok := valuesOf(f.Type).(arrow.NestedType); ok {
		for _, inner := range t.Fields() {
			if name := unknownExtension(inner); name != "" {
				return name
			}
		}
	}
	return ""
}

// Warnings returns what a user should know about the types of the columns of a Reader from Open or
// OpenTable.
func Warnings(r Reader) []string {
	t, ok := r.(*multiFile)
	if !ok {
		return annotationsOf(r).warnings
	}
	var all []string
	seen := map[string]bool{}
	for _, file := range t.readers {
		for _, w := range annotationsOf(file).warnings {
			if !seen[w] {
				all, seen[w] = append(all, w), true
			}
		}
	}
	return append(all, t.warnings...)
}

// DurationUnits returns the unit of each column of durations in a Reader from Open or OpenTable, by
// the name of the column.
func DurationUnits(r Reader) map[string]string {
	files := []Reader{r}
	if t, ok := r.(*multiFile); ok {
		files = t.readers
	}
	finest, names := map[string]arrow.TimeUnit{}, map[string]string{}
	for _, file := range files {
		for name, own := range annotationsOf(file).durations() {
			for _, unit := range own {
				finest[name] = max(finest[name], unit)
				names[name] = unitNames[finest[name]]
			}
		}
	}
	return names
}

var unitNames = [...]string{arrow.Second: "seconds", arrow.Millisecond: "milliseconds", arrow.Microsecond: "microseconds", arrow.Nanosecond: "nanoseconds"}
