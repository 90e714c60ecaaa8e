package main

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/internal/tables/names"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

func (sh *shell) dotTables(ctx context.Context, pattern string) error {
	tables, err := sh.session.Tables(ctx)
	if err != nil {
		return err
	}
	list := newList("table STRING", "rows INT", "columns INT", "bytes INT")
	tables = slices.DeleteFunc(slices.Clone(tables), func(t engine.TableInfo) bool { return !matches(pattern, names.Show(t.Name)) })
	for _, t := range tables {
		if t.Problem != "" {
			sh.note("warning: " + t.Problem)
		}
		switch name, null := stringOf(names.Show(t.Name)), (engine.Value{Type: engine.Int}); {
		case t.Problem != "" && t.Columns == nil:
			list.add(name, null, null, null)
		case t.Rows < 0:
			list.add(name, null, intOf(int64(len(t.Columns))), null)
		default:
			list.add(name, intOf(t.Rows), intOf(int64(len(t.Columns))), intOf(t.Bytes))
		}
	}
	if len(list.rows) == 0 && sh.interactive {
		sh.note("no tables; LOAD 'file.sor' INTO t makes one")
		return nil
	}
	if sh.drawsTable() {
		list = sh.overview(ctx, tables)
	}
	return sh.showList(ctx, list)
}

// overviewColumns is how many columns of each table an overview of several tables names.
const overviewColumns = 24

// overview returns tables as people want to read them: with their columns, and with round sizes.
func (sh *shell) overview(ctx context.Context, tables []engine.TableInfo) *list {
	l, digits := newList("table STRING", "rows STRING", "size STRING", "columns STRING"), len("rows")
	for _, t := range tables {
		digits = max(digits, len(thousands(t.Rows)))
	}
	for _, t := range tables {
		rows, size := thousands(t.Rows), byteSize(t.Bytes)
		if t.View != "" {
			rows, size = "view", ""
		} else if t.Problem != "" && t.Columns == nil {
			rows, size = "?", "?"
		} else if t.Rows < 0 {
			rows, size = "attached", ""
		}
		columns := sh.columnTypes(ctx, t)
		for i, c := range t.Columns {
			columns[i] = c.Name + " " + columns[i]
		}
		if more := len(columns) - overviewColumns; more > 1 && len(tables) > 1 {
			columns = append(columns[:overviewColumns], fmt.Sprintf("and %d more: .schema %s", more, names.Show(t.Name)))
		}
		l.add(stringOf(names.Show(t.Name)), stringOf(fmt.Sprintf("%*s", digits, rows)),
			stringOf(fmt.Sprintf("%7s", size)), stringOf(strings.Join(columns, ", ")))
	}
	return l
}

// drawsTable reports whether the next result becomes a table on a terminal.
func (sh *shell) drawsTable() bool { return sh.onTerminalIn("box", "table") }

// personReads reports whether the next result goes to a terminal, in a mode for people.
func (sh *shell) personReads() bool {
	return sh.onTerminalIn("box", "table", "markdown", "line", "vertical")
}

// onTerminalIn reports whether the next result goes to a terminal, in the default mode or in one of
// these.
func (sh *shell) onTerminalIn(modes ...string) bool {
	m := sh.settings.mode
	hasMode := m == nil || slices.Contains(modes, m.name)
	return sh.output.terminal && sh.once == "" && hasMode
}

// columnTypes returns the types of a table's columns: the logical ones if the table can be read.
// Scripts get the storage types, unless their dialect has other meanings for those names.
func (sh *shell) columnTypes(ctx context.Context, t engine.TableInfo) (types []string) {
	var vocabulary sqltype.Vocabulary
	if d := sh.dialect(); d != defaultDialect && d != "mysql" {
		vocabulary = sqltype.AllDialects
	}
	if sh.personReads() || vocabulary != 0 {
		if rows, err := sh.session.Query(ctx, "SELECT * FROM "+quoteName(names.Absolute(t.Name))+" LIMIT 0"); err == nil {
			defer rows.Close()
			if len(rows.Columns()) == len(t.Columns) {
				return logicalTypes(rows)
			}
		}
	}
	for _, c := range t.Columns {
		types = append(types, sqltype.Type{Storage: c.Type}.NameIn(vocabulary))
	}
	return types
}

func (sh *shell) dotSchema(ctx context.Context, name string) error {
	tables, err := sh.session.Tables(ctx)
	if err != nil {
		return err
	}
	name = strings.Trim(name, "`")
	list := newList("table STRING", "column STRING", "type STRING")
	var known []string
	for _, t := range tables {
		known = append(known, names.Show(t.Name))
		if name != "" && !strings.EqualFold(name, names.Show(t.Name)) {
			continue
		}
		for i, typ := range sh.columnTypes(ctx, t) {
			list.add(stringOf(names.Show(t.Name)), stringOf(t.Columns[i].Name), stringOf(typ))
		}
	}
	if name != "" && len(list.rows) == 0 {
		return fmt.Errorf("unknown table %s%s", name, suggest(name, known))
	}
	return sh.showList(ctx, list)
}

func (sh *shell) dotFunctions(ctx context.Context, pattern string) error {
	functions, err := sh.session.Functions(ctx)
	if err != nil {
		return err
	}
	list := newList("function STRING", "class STRING", "usage STRING", "description STRING")
	for _, f := range functions {
		if matchesFunction(pattern, f) {
			list.add(stringOf(f.Name), stringOf(f.Class), stringOf(f.Usage), stringOf(descriptionOf(f)))
		}
	}
	return sh.showList(ctx, list)
}

// list is a result that the shell makes itself.
type list struct {
	columns []engine.Column
	rows    [][]engine.Value
}

// showList shows a list as any other result.
func (sh *shell) showList(ctx context.Context, l *list) error {
	_, err := sh.show(ctx, func() {}, l.result(), statement{dot: true}, &progressBar{})
	return err
}

// newList returns an empty list with columns given as "name TYPE".
func newList(columns ...string) *list {
	l := &list{}
	for _, c := range columns {
		name, kind, _ := strings.Cut(c, " ")
		t := engine.String
		if kind == "INT" {
			t = engine.Int
		}
		l.columns = append(l.columns, engine.Column{Name: name, Type: t})
	}
	return l
}

func (l *list) add(row ...engine.Value) { l.rows = append(l.rows, row) }
func (l *list) result() *engine.Rows    { return engine.NewRows(l.columns, l.rows...) }

func stringOf(s string) engine.Value { return engine.Value{Type: engine.String, Valid: true, Str: s} }
func intOf(n int64) engine.Value     { return engine.Value{Type: engine.Int, Valid: true, Int: n} }
