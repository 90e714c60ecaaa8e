package engine

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/eau2db/eau2/engine/internal/goapi/frame"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/engine/internal/statement"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// Collect runs the pipeline and returns its rows. Close them.
func (d *DataFrame) Collect(ctx context.Context) (*Rows, error) {
	var displaced []string
	selects := action{around: func(q *syntax.Query) syntax.Statement { return &syntax.Select{Query: q} }}
	rows, err := d.then(d.step().NoteDisplaced(&displaced)).run(ctx, selects)
	if err == nil {
		rows.ofFrame = &frameColumns{displaced}
	}
	return rows, err
}

// frameColumns is what Collect must know of the columns of a DataFrame. A repeated name means the
// first of them, as in Col.
type frameColumns struct {
	optional []string // these need no field
}

// ColumnInfo describes a column of a DataFrame.
type ColumnInfo struct {
	Name    string
	SQLType string // the type for Cast; widths and enums only in a strict session of an Engine
}

// Schema returns the columns of d without running it, or its mistake. Those of a large text file
// come from its first rows.
func (d *DataFrame) Schema(ctx context.Context) ([]ColumnInfo, error) {
	rows, err := d.run(ctx, action{"", " LIMIT 0", func(q *syntax.Query) syntax.Statement {
		return &statement.Columns{Query: q}
	}})
	if err != nil {
		return nil, err
	}
	rows.inside().IsProbe = true
	columns := make([]ColumnInfo, len(rows.Columns()))
	for i, c := range rows.Columns() {
		columns[i] = ColumnInfo{c.Name, rows.declaredType(i)}
	}
	_, err = Finish(rows, nil)
	return columns, err
}

// declaredType is LogicalType with all that SQL can declare, such as UUID in place of STRING.
func (r *Rows) declaredType(i int) string { return r.inside().Type(i).DeclaredText(syntax.Name) }

// Explain returns the optimized plan of d as EXPLAIN shows it, with a line for each operator.
func (d *DataFrame) Explain(ctx context.Context) (string, error) {
	lines, err := Collect[string](d.run(ctx, action{"EXPLAIN ", "", func(q *syntax.Query) syntax.Statement {
		return &syntax.Explain{Query: q}
	}}))
	return strings.Join(lines, "\n"), err
}

// Save runs the pipeline and stores its rows as a new table, which it returns.
func (d *DataFrame) Save(ctx context.Context, name string) (*DataFrame, error) {
	return d.save(ctx, name, false)
}

// ReplaceTable is like Save, but the table takes the place of any that has its name, in one step,
// as with CREATE OR REPLACE TABLE. d may read the old table, which stays if d fails.
func (d *DataFrame) ReplaceTable(ctx context.Context, name string) (*DataFrame, error) {
	return d.save(ctx, name, true)
}

func (d *DataFrame) save(ctx context.Context, name string, replace bool) (*DataFrame, error) {
	verb := "CREATE TABLE "
	if replace {
		verb = "CREATE OR REPLACE TABLE "
	}
	create := action{verb + frame.TableName(name) + " AS ", "", func(q *syntax.Query) syntax.Statement {
		q.UniqueNames = true
		return &syntax.CreateTableAs{Name: syntax.Ref{Name: name, Pos: -1}, Replace: replace, Query: q}
	}}
	if _, err := Finish(d.run(ctx, create)); err != nil {
		return nil, err
	}
	return d.then(frame.Table(d.last.Owner(), name)), nil
}

// InsertInto runs the pipeline and adds its rows to a table, all or none, as INSERT … BY NAME does:
// the table must have each column of d, and its other columns get their defaults. As in Collect,
// case and underscores of names count only where several columns would match.
func (d *DataFrame) InsertInto(ctx context.Context, name string) (Result, error) {
	return Finish(d.run(ctx, action{before: "INSERT INTO " + frame.TableName(name) + " BY NAME "}))
}

// SQL returns the query of d in the dialect of its session, with all values as literals, so that
// it runs as it is. A literal has the SQL type of its Go value, but an engine in this process
// writes a time.Time as the TIMESTAMPTZ, DATE or TIME that stands beside it. Go rows
// become VALUES. Func1, Func2, flat maps, Local, Share, FromReader and FromFS have no text.
func (d *DataFrame) SQL(ctx context.Context) (string, error) {
	if _, err := d.Schema(ctx); err != nil {
		return "", err
	}
	target, err := targetOf(ctx, d.last.Owner().(Querier))
	if err != nil {
		return "", asError(err)
	}
	query, err := frame.Generate(d.last, target)
	if err != nil {
		return "", asError(err)
	}
	ctx, session, err := d.session(ctx)
	if err != nil {
		return "", asError(err)
	}
	var places frame.Places
	var zone string
	if session != nil {
		places, zone = session.ParamPlaces, session.Settings().Zone()
	}
	text, err := query.Inline(ctx, places, zone)
	return text, asError(err)
}

// WriteFile runs the pipeline and writes its rows to a file, as COPY does: the ending of the path
// chooses the format and the compression. Parquet and Arrow files get the types of times, decimals
// and nested values, as with the option TYPED. A client writes its own file.
func (d *DataFrame) WriteFile(ctx context.Context, path string) (Result, error) {
	to := " TO " + syntax.QuoteString(path)
	parsed, err := sql.Parse("COPY t" + to)
	if err == nil && parsed.(*syntax.Copy).Format.Open != nil { // the format has types
		to += " (TYPED true)"
		parsed, err = sql.Parse("COPY t" + to)
	}
	if e := (*syntax.Error)(nil); errors.As(err, &e) {
		return Result{}, &Error{Pos: -1, Msg: "WriteFile: " + e.Msg, Hint: e.Hint, Err: e.Err, Code: e.Code}
	}
	return Finish(d.run(ctx, action{"COPY (", ")" + to, func(q *syntax.Query) syntax.Statement {
		st := parsed.(*syntax.Copy)
		st.Query, st.Path.Pos = q, -1
		return st
	}}))
}

// fold calls f with the pipeline's optimized plan, which is not yet split into fragments.
func (d *DataFrame) fold(
	ctx context.Context, f func(context.Context, *statement.Core, plan.Node, sqltype.Kinds) error,
) error {
	if _, session, err := d.session(ctx); session == nil && err == nil {
		return asError(errors.New("a fold, Reduce or CollectSet needs an engine in this process: use ForEachBatch"))
	}
	_, err := d.run(ctx, action{around: func(q *syntax.Query) syntax.Statement {
		return &statement.Fold{Query: q, Run: f}
	}})
	return err
}

// action is a statement around the query of a DataFrame.
type action struct {
	before, after string // the SQL around the query

	// around returns the same statement for an engine in this process. It is nil for an INSERT,
	// which has the query as an argument.
	around func(*syntax.Query) syntax.Statement
}

// run runs an action. An engine in this process writes the query within the statement, and so with
// the columns that the tables have in its snapshot.
func (d *DataFrame) run(ctx context.Context, a action) (*Rows, error) {
	ctx, session, err := d.session(ctx)
	if err != nil {
		return nil, asError(err)
	} else if session == nil {
		return d.send(ctx, a)
	}
	var r *statement.Result
	switch {
	case a.around == nil:
		r, err = session.InsertFrame(ctx, a.before, d.last, d.standard)
	case d.standard:
		r, err = session.Standard().RunFrame(ctx, d.last, a.around)
	default:
		r, err = session.RunFrame(ctx, d.last, a.around)
	}
	if err != nil {
		return nil, asError(err)
	}
	return &Rows{result: r}, nil
}

// session returns the session in which d runs, or nil if its Querier takes only text.
func (d *DataFrame) session(ctx context.Context) (_ context.Context, s *statement.Session, err error) {
	q, within := d.step().Owner(), ctx
	if tx, ok := q.(*Tx); q == nil || ok && tx == nil {
		return ctx, nil, frame.ErrEmpty
	} else if ok {
		q = tx.Conn
	}
	if c, ok := q.(*Conn); ok {
		if err := c.check(); err != nil {
			return ctx, nil, err
		}
		q, within = c.db, c.tx.Attach(ctx)
	}
	if e, ok := q.(*Engine); ok {
		ctx, s = e.inside().Session().Detach(within)
	}
	return ctx, s, nil
}

// send runs an action as text.
func (d *DataFrame) send(ctx context.Context, a action) (*Rows, error) {
	q := d.last.Owner().(Querier)
	target, err := targetOf(ctx, q)
	if err != nil {
		return nil, asError(err)
	}
	query, err := frame.Generate(d.last, target)
	if err != nil {
		return nil, asError(err)
	}
	rows, err := q.Query(ctx, a.before+query.Text+a.after+query.Comment, query.Values...)
	if err != nil {
		return nil, asError(query.Locate(innerError(err)))
	}
	rows.inside().MapErrors(query.Locate)
	rows.inside().Warnings = append(rows.inside().Warnings, query.Warnings...)
	return rows, nil
}

// targetOf returns the target that asks q with statements.
func targetOf(ctx context.Context, q Querier) (frame.Target, error) {
	var name string
	if err := FirstRow(q.Query(ctx, "SHOW dialect")).Scan(&name); err != nil {
		return frame.Target{}, err
	}
	dialect, ok := syntax.ParseDialect(name)
	if !ok {
		return frame.Target{}, fmt.Errorf("the session has the unknown dialect %q", name)
	}
	columns := func(source *frame.Query) ([]string, error) { return describeQuery(ctx, q, source) }
	types := func(source *frame.Query) (sqltype.Schema, error) { return emptyResult(ctx, q, source, " LIMIT 0") }
	ofFiles := func(source *frame.Query) ([]string, error) {
		// DESCRIBE and LIMIT would see only the first rows of a large text file.
		schema, err := emptyResult(ctx, q, source, " WHERE FALSE")
		return sqltype.FieldNames(schema.Columns), err
	}
	macro := func(name string) (string, error) { return macroText(ctx, q, name) }
	return frame.Target{
		Dialect: dialect, Arg: statement.Arg, Columns: columns, Types: types, Macro: macro, FileColumns: ofFiles,
	}, nil
}

// macroText returns the statement of the macro with a name in upper case, or "".
func macroText(ctx context.Context, q Querier, name string) (text string, _ error) {
	rows, err := q.Query(ctx, "SHOW FUNCTIONS LIKE "+syntax.QuoteString(strings.ReplaceAll(name, `\`, "_")))
	if err != nil {
		return "", innerError(err)
	}
	for rows.Next() {
		if rows.Value(0).Str == name && rows.Value(1).Str == "macro" {
			text = strings.Clone(rows.Value(3).Str)
		}
	}
	return text, innerError(rows.Close())
}

// describeQuery returns the names of the columns of a query.
func describeQuery(ctx context.Context, q Querier, source *frame.Query) (names []string, _ error) {
	rows, err := q.Query(ctx, "DESCRIBE "+source.Text, source.Values...)
	if err != nil {
		return nil, innerError(err)
	}
	rows.inside().IsProbe = true
	for rows.Next() {
		names = append(names, rows.Value(0).Str)
	}
	return names, innerError(rows.Close())
}

// emptyResult runs a query with a clause that leaves no rows, and returns its columns.
func emptyResult(ctx context.Context, q Querier, source *frame.Query, clause string) (sqltype.Schema, error) {
	rows, err := q.Query(ctx, source.Text+clause, source.Values...)
	if err != nil {
		return sqltype.Schema{}, innerError(err)
	}
	rows.inside().IsProbe = true
	schema := rows.inside().Schema
	_, err = Finish(rows, nil)
	return schema, innerError(err)
}

// innerArgument is inner for an argument of a statement, which may also be a DataFrame.
func innerArgument(v any) any {
	d, ok := v.(*DataFrame)
	if !ok {
		return inner(v)
	}
	_, session, _ := d.session(context.Background()) // the statement refuses one without a session
	a := statement.FrameArgument{Last: d.step(), Standard: d.isStandard(), Session: session}
	return &syntax.GoCode{What: "a DataFrame as an argument", Value: a, IsFrame: true}
}

func frameOfStep(last any) any { return &DataFrame{last: last.(*frame.Step)} }

// innerError undoes asError.
func innerError(err error) error {
	if e, ok := err.(*Error); ok {
		return (*syntax.Error)(e)
	}
	return err
}
