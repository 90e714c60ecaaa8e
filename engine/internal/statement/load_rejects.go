package statement

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/load"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/files/readoptions"
	"github.com/eau2db/eau2/internal/tables/access"
	"github.com/eau2db/eau2/internal/tables/names"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/sor"
)

// The columns of the tables reject_errors and reject_scans are those of DuckDB.
var (
	rejectErrorFields = slices.Concat(
		fieldsOfType(column.Int, "scan_id", "file_id", "line", "line_byte_position", "byte_position", "column_idx"),
		fieldsOfType(column.String, "column_name", "error_type", "csv_line", "error_message"))
	rejectScanFields = slices.Concat(
		fieldsOfType(column.Int, "scan_id", "file_id"),
		fieldsOfType(column.String, "file_path", "delimiter", "quote", "escape", "newline_delimiter"),
		fieldsOfType(column.Int, "skip_rows"), fieldsOfType(column.Bool, "has_header"),
		fieldsOfType(column.String, "columns", "date_format", "timestamp_format", "user_arguments"))
)

func fieldsOfType(t column.Type, all ...string) (fields []column.Field) {
	for _, name := range all {
		fields = append(fields, column.Field{Name: name, Type: t})
	}
	return fields
}

// rejectTables writes the rejects of one read to the temporary tables of a session.
type rejectTables struct {
	s             *statement
	o             *sor.Options
	errors, scans string // the stored names
}

// findRejectTables returns an error unless the session may write the tables that o names.
func (s *statement) findRejectTables(o *sor.Options) (t *rejectTables, err error) {
	t = &rejectTables{s: s, o: o}
	if t.errors, err = t.find(o.SQL.Rejects.Errors, rejectErrorFields); err == nil {
		t.scans, err = t.find(o.SQL.Rejects.Scans, rejectScanFields)
	}
	return t, err
}

func (t *rejectTables) find(written string, fields []column.Field) (string, error) {
	name, _, err := t.s.temporaryName(names.Table, syntax.Ref{Name: written})
	if err == nil {
		name, err = t.s.nameOf(name)
	}
	if err != nil || !t.s.now().Has(name) {
		return name, err
	}
	old, err := t.s.peek(name)
	if err != nil {
		return "", err
	}
	defer old.Release()
	if old.View() != "" || !slices.Equal(old.Fields(), fields) {
		return "", fmt.Errorf("the temporary table %s has other columns than store_rejects writes", written)
	}
	return name, t.s.allow(access.Insert, name)
}

// store adds the rejects of the files at a path.
func (t *rejectTables) store(path string, all *readoptions.Rejects) error {
	scan := column.IntValue(t.s.session.set.rejectScans.Add(1))
	files, ids := slices.Clone(all.Layout.Files), map[string]int64{}
	for id, file := range files {
		ids[file] = int64(id)
	}
	if files == nil || slices.ContainsFunc(all.Rows, func(r readoptions.Reject) bool { return r.File == "" }) {
		ids[""], files = int64(len(files)), append(files, path)
	}
	if all.Overflows() {
		Warn(t.s.ctx, fmt.Sprintf("%s: %s has only the first %d rejects, which reach the limit of %d MiB",
			path, t.o.SQL.Rejects.Errors, len(all.Rows), readoptions.MaxRejectBytes>>20))
	}
	err := t.write(t.errors, rejectErrorFields, len(all.Rows), func(i int) []column.Value {
		r := all.Rows[i]
		return []column.Value{
			scan, column.IntValue(ids[r.File]), column.IntValue(r.Line), ordinalOrNull(r.Offset), column.Null(column.Int),
			ordinalOrNull(int64(r.Index)), nullIfEmpty(r.Column), nullIfEmpty(r.Kind), nullIfEmpty(r.Text),
			nullIfEmpty(r.Reason),
		}
	})
	if err != nil {
		return err
	}
	l, o, quote := all.Layout, t.o, ""
	if l.Delimiter != "" && o.CSV.Quote != sor.NoQuote {
		quote = cmp.Or(o.CSV.Quote, `"`)
	}
	return t.write(t.scans, rejectScanFields, len(files), func(i int) []column.Value {
		return []column.Value{
			scan, column.IntValue(int64(i)), nullIfEmpty(files[i]), nullIfEmpty(l.Delimiter), nullIfEmpty(quote),
			nullIfEmpty(cmp.Or(o.CSV.Escape, quote)), column.Null(column.String), column.IntValue(l.Skipped),
			column.BoolValue(l.HasHeader), column.StringValue("{" + strings.Join(l.Columns, ",") + "}"),
			nullIfEmpty(o.SQL.DateFormat), nullIfEmpty(o.SQL.TimestampFormat), nullIfEmpty(o.SQL.Rejects.Arguments),
		}
	})
}

func nullIfEmpty(s string) column.Value {
	return column.Value{Type: column.String, Str: s, Valid: s != ""}
}

// ordinalOrNull returns a position as it is counted from 1, or NULL for -1.
func ordinalOrNull(index int64) column.Value {
	return column.Value{Type: column.Int, Int: index + 1, Valid: index >= 0}
}

// write adds n rows to a table, which it creates if needed.
func (t *rejectTables) write(name string, fields []column.Field, n int, row func(int) []column.Value) (err error) {
	ctx, target := t.s.ctx, load.Target{Name: name, Mode: load.Append}
	if !t.s.now().Has(name) {
		target = t.s.newTable(name, nil)
		target.Columns, target.Declared = fields, sqltype.Schema{Columns: fields}.Declarations()
	}
	w, err := t.s.core.loader.Open(ctx, target)
	if err != nil {
		return err
	}
	defer w.Abort()
	for i := range n {
		if err := w.Row(ctx, row(i)); err != nil {
			return err
		}
	}
	return w.Commit(ctx)
}

// storeRejects stores those of the file that a query has just read, if it asks for that.
func (pl *planner) storeRejects(ctx context.Context, path string, o *sor.Options) error {
	all := pl.tables.files.TakeRejects()
	if all == nil || !pl.mode.hasEffects() {
		return nil
	}
	if err := pl.session.checkWrite(ctx, "store_rejects"); err != nil {
		return err
	}
	s := &statement{core: pl.core, ctx: pl.session.Writing(ctx), session: pl.session, planner: pl}
	tables, err := s.findRejectTables(o)
	if err != nil {
		return err
	}
	return tables.store(path, all)
}
