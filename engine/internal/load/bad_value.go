package load

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/files/input"
	"github.com/eau2db/eau2/internal/files/readoptions"
	"github.com/eau2db/eau2/sor"
)

// FindBadValue reads a text file with the types of the Destination of o, and stores nothing. It
// describes the first value that does not fit, with its file and line, or returns "". fields are
// the columns that a query sees in the file.
//
// An INSERT converts the rows of its query, which have no lines. So it asks here once it has met a
// bad value.
func (l *Loader) FindBadValue(ctx context.Context, from input.Files, o Options, fields []column.Field) string {
	if o.Columns != nil || o.Types != nil { // the reader has reported on the types of the statement
		return ""
	}
	o.Kinds, o.OnMismatch = map[string]column.TextKind{}, sor.MismatchFail
	o.SQL.Casts.Types, o.SQL.Casts.Into = map[string]readoptions.Declared{}, readoptions.StrictTable
	paths := l.TextOptions(ctx, from, o)
	inTable := map[string]string{}
	for i, c := range o.SQL.Destination[:min(len(fields), len(o.SQL.Destination))] {
		t, name := c.Type.Type().Seen(), fields[i].Name
		inTable[name] = c.Name
		if !isFromPath(&paths, name) && !t.IsNested() {
			o.Types = append(o.Types, sor.Column{Name: name, Type: t.Storage, Typed: true})
			o.Kinds[name], o.SQL.Casts.Types[name] = t.Collation().Of, readoptions.Declare(t)
		}
	}
	in, err := from.Open()
	if err != nil {
		return ""
	}
	defer in.Close()
	so := l.TextOptions(ctx, from, o)
	so.Progress, so.Restart = nil, func() error { return nil }
	report, _, err := in.Read(ctx, so, func(sor.Chunk) error { return nil })
	const form = "%s:%d: column %s: %s"
	if row, ok := errors.AsType[*sor.RowError](err); ok && row.Problem.Column != "" {
		p := row.Problem
		return fmt.Sprintf(form, cmp.Or(p.File, from.Name), p.Line, inTable[p.Column], p.Reason)
	} else if err != nil {
		return ""
	}
	if c := firstChange(report, readoptions.Placeholder, readoptions.UnclearOrder); c != nil {
		return fmt.Sprintf(form, cmp.Or(c.First.File, from.Name), c.First.Line, inTable[c.Column], c.Example)
	}
	return ""
}

// isFromPath reports whether the path of a file gives the values of a column.
func isFromPath(so *sor.Options, name string) bool {
	isIt := func(f column.Field) bool { return strings.EqualFold(f.Name, name) }
	return strings.EqualFold(name, so.FileColumn) || slices.ContainsFunc(so.FileFields, isIt)
}
