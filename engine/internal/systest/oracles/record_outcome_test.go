package oracles

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/eau2db/eau2/engine"
)

// recordOutcome is all that a user sees of a query, as lines of text.
type recordOutcome struct {
	rows     []string // or the error
	warnings []string
	types    []string // as Go sees them, and as DESCRIBE shows them
	failed   bool
}

// recordParts names the parts of a digest.
var recordParts = []string{"rows", "warnings", "types"}

// digest returns a word for each of recordParts. That of an error begins with "!".
func (o recordOutcome) digest() string {
	rows := digestOfLines(o.rows, 4)
	if o.failed {
		rows = "!" + digestOfLines(o.rows, 3)
	}
	return rows + " " + digestOfLines(o.warnings, 2) + " " + digestOfLines(o.types, 2)
}

func digestOfLines(lines []string, size int) string {
	if len(lines) == 0 {
		return "-"
	}
	sum := sha256.Sum256([]byte(strings.Join(lines, "\n")))
	return fmt.Sprintf("%x", sum[:size])
}

func (o recordOutcome) String() string {
	var b strings.Builder
	for _, line := range slices.Concat(o.types, o.rows, o.warnings) {
		b.WriteString("  " + line + "\n")
	}
	return b.String()
}

// run returns the outcome of a query.
func (s *recordSetup) run(ctx context.Context, q recordQuery) recordOutcome {
	e, text := s.memory, s.names.Replace(q.sql)
	if q.source.onDisk {
		e = s.onDisk
	}
	if q.source.streamed {
		ctx = engine.Once(ctx)
	}
	var o recordOutcome
	if err := o.read(ctx, e, text, q); err != nil {
		return recordOutcome{rows: []string{"error: " + s.errorText(err)}, failed: true}
	}
	if !q.ordered {
		slices.Sort(o.rows)
	}
	for i, warning := range o.warnings {
		o.warnings[i] = "warning: " + s.withoutDir(warning)
	}
	slices.Sort(o.warnings)

	type description struct {
		Column, Type string
		Kind         *string
	}
	described, err := engine.Collect[description](e.Query(ctx, "DESCRIBE "+text, q.args...))
	if err != nil {
		o.types = append(o.types, "describe: "+s.errorText(err))
	}
	for _, d := range described {
		line := "describe: " + d.Column + " " + d.Type
		if d.Kind != nil {
			line += " " + *d.Kind
		}
		o.types = append(o.types, line)
	}
	return o
}

func (s *recordSetup) withoutDir(text string) string {
	return strings.ReplaceAll(text, s.dir+"/", "DIR/")
}

// errorText leaves out the position of an error, which depends on the length of the directory.
func (s *recordSetup) errorText(err error) string {
	if e, ok := errors.AsType[*engine.Error](err); ok {
		return s.withoutDir(e.Msg)
	}
	return s.withoutDir(err.Error())
}

// read notes the rows, the warnings and the types of a result.
func (o *recordOutcome) read(ctx context.Context, e *engine.Engine, text string, q recordQuery) error {
	rows, err := e.Query(ctx, text, q.args...)
	if err != nil {
		return err
	}
	defer rows.Close()
	for i, c := range rows.Columns() {
		o.types = append(o.types, fmt.Sprintf("column: %s %v, kind %v, logical type %s", c.Name, c.Type, rows.Kind(i), rows.LogicalType(i)))
	}
	if q.arrow {
		err = o.readArrow(rows)
	} else {
		err = o.readValues(rows)
	}
	o.warnings = slices.Clone(rows.Warnings())
	return err
}

func (o *recordOutcome) readValues(rows *engine.Rows) error {
	for rows.Next() {
		cells := make([]string, len(rows.Columns()))
		for i := range cells {
			cells[i] = goCell(rows, i)
		}
		o.rows = append(o.rows, strings.Join(cells, " | "))
	}
	return rows.Err()
}

// goCell shows a value with its Go type, and what Scan makes of a time or an interval.
func goCell(rows *engine.Rows, i int) string {
	var text string
	switch v := rows.Value(i).Any().(type) {
	case nil:
		return "NULL"
	case string:
		text = strconv.Quote(v)
	case int64, bool:
		return fmt.Sprint(v)
	default:
		return fmt.Sprintf("%T(%v)", v, v)
	}
	dest := make([]any, len(rows.Columns()))
	for k := range dest {
		dest[k] = new(any)
	}
	switch rows.LogicalType(i) {
	case "DATE", "TIMESTAMP":
		var instant time.Time
		dest[i] = &instant
		if rows.Scan(dest...) == nil {
			text += " = " + instant.Format(time.RFC3339Nano)
		}
	case "TIME", "INTERVAL":
		var length time.Duration
		dest[i] = &length
		if rows.Scan(dest...) == nil {
			text += " = " + length.String()
		}
	}
	return text
}

func (o *recordOutcome) readArrow(rows *engine.Rows) error {
	reader, err := rows.Arrow()
	if err != nil {
		return err
	}
	defer reader.Release()
	for _, f := range reader.Schema().Fields() {
		o.types = append(o.types, fmt.Sprintf("arrow: %s %v", f.Name, f.Type))
	}
	for reader.Next() {
		batch := reader.RecordBatch()
		for row := range int(batch.NumRows()) {
			var cells []string
			for _, column := range batch.Columns() {
				cells = append(cells, strconv.Quote(column.ValueStr(row)))
			}
			o.rows = append(o.rows, strings.Join(cells, " | "))
		}
	}
	return reader.Err()
}
