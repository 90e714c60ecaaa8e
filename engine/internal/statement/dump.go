package statement

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/catalog"
	"github.com/eau2db/eau2/engine/internal/sql"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/match"
	"github.com/eau2db/eau2/internal/sqltext"
	"github.com/eau2db/eau2/internal/tables/access"
	"github.com/eau2db/eau2/internal/tables/names"
)

// dump collects the statements that make some objects again.
type dump struct {
	*statement
	own     scriptMode      // the mode of the session
	mode    *scriptMode     // the mode after the statements so far; nil before the first
	visited map[string]bool // the stored names of the objects, and of their schemas
	links   []link
	script  [][]any
}

// scriptMode has the settings that decide what a statement of a dump means.
type scriptMode struct {
	dialect syntax.Dialect
	strict  bool
}

// link is a statement that ties an object to a table. It waits until all tables have their rows.
type link struct{ statement, what, table string }

// showDump returns a script that makes the objects whose names match, and all that they need. A
// statement with a query beside it is the beginning of an INSERT for the rows of that query. Unless
// the third column is NULL, the query should run in the standard dialect, which shows stored
// spellings. It then lists the columns of the query whose times the INSERT should spell so, too.
func (s *statement) showDump(st *syntax.Dump) (*Result, error) {
	settings := s.session.Settings()
	d := &dump{statement: s, own: scriptMode{settings.Dialect, settings.Strict}, visited: map[string]bool{}}
	s.planner.onlyDefinitions(s.planner.limited)
	for _, name := range d.choose(st.Like) {
		if err := d.addObject(name); err != nil {
			return nil, err
		}
	}
	for _, l := range d.links {
		if d.visited[l.table] {
			d.add(scriptMode{d.own.dialect, true}, l.statement)
		} else {
			Warn(s.ctx, l.what+" is left out, because the dump does not have "+l.table)
		}
	}
	if d.mode != nil {
		d.add(scriptMode{d.own.dialect, d.mode.strict}, "RESET strict")
	}
	fields := []column.Field{{Name: "statement", Type: column.String}, {Name: "query", Type: column.String},
		{Name: "as_written", Type: column.String}}
	return table(fields, d.script...), nil
}

// choose returns the stored names that are like one of the patterns, or all if there are none.
func (d *dump) choose(patterns []string) (chosen []string) {
	all, unused := d.now().Tables(), slices.Clone(patterns)
	for _, kind := range []names.Kind{names.Schema, names.Type, names.Sequence, names.Table, names.Macro} {
		for _, name := range all {
			isLike := func(p string) bool { return match.Name(p, names.Show(name)) || match.Name(p, names.Own(name)) }
			isWanted := kind.Has(name) && (patterns == nil || slices.ContainsFunc(patterns, isLike))
			if isWanted && !names.IsTemp(catalog.SchemaOf(name)) {
				chosen, unused = append(chosen, name), slices.DeleteFunc(unused, isLike)
			}
		}
	}
	for _, pattern := range unused {
		Warn(d.ctx, "nothing has a name like "+pattern)
	}
	return chosen
}

// add adds a statement, after those that set its mode.
func (d *dump) add(mode scriptMode, text string) {
	if d.mode == nil || d.mode.dialect != mode.dialect {
		d.script = append(d.script, []any{"SET dialect = " + syntax.QuoteString(mode.dialect.String()), nil, nil})
	}
	if d.mode == nil || d.mode.strict != mode.strict {
		d.script = append(d.script, []any{fmt.Sprint("SET strict = ", mode.strict), nil, nil})
	}
	d.mode, d.script = &mode, append(d.script, []any{text, nil, nil})
}

// addObject adds the object with a stored name after its prerequisites, unless it was added before.
func (d *dump) addObject(name string) error {
	if d.visited[name] {
		return nil
	}
	d.visited[name] = true
	kind, _ := names.KindOf(name)
	if kind == names.Schema {
		d.add(d.own, "CREATE SCHEMA IF NOT EXISTS "+dumpedName(name))
		return nil
	}
	t, err := d.peek(name)
	if err != nil {
		return err
	}
	defer t.Release()
	schema := t.Schema()
	before := d.catalog().Prerequisites(catalog.Object{Name: name, Text: t.View(), Schema: &schema})
	if in := names.SchemaOf(name); !names.IsPublic(in) {
		before = append(before, names.Schema.Of(in))
	}
	for _, other := range before {
		if err := d.addObject(other); err != nil {
			return err
		}
	}
	switch {
	case kind == names.Type:
		return d.addType(name)
	case kind == names.Sequence:
		return d.addSequence(name)
	case kind == names.Macro:
		return cmp.Or(d.addMacro(name), d.ctx.Err())
	case t.View() != "" || catalog.IsMaterialized(&schema):
		return cmp.Or(d.addView(t), d.ctx.Err())
	}
	return d.addTable(t)
}

// dumpedName returns a stored name so that all dialects read it the same.
func dumpedName(stored string) string {
	_, name := names.KindOf(stored)
	return exactName(name)
}

func (d *dump) addType(name string) error {
	if t, ok := catalog.DecodeNamedType(d.catalog().TypeText(name)); ok {
		d.addNamedType(name, t)
		return nil
	}
	e, ok := d.catalog().Enum(name)
	if !ok {
		return fmt.Errorf("the definition of type %s cannot be read", name)
	}
	labels := make([]string, len(e.Labels))
	for i, label := range e.Labels {
		labels[i] = syntax.QuoteString(label)
	}
	d.add(d.own, "CREATE TYPE "+dumpedName(name)+" AS ENUM ("+strings.Join(labels, ", ")+")")
	return nil
}

func (d *dump) addSequence(name string) error {
	if err := d.allow(access.Select|access.Usage, name); err != nil {
		return err
	}
	q, _ := d.catalog().Sequence(name)
	q = d.core.sequences.state(name, q)
	text := fmt.Sprintf("CREATE SEQUENCE %s AS %s START %d INCREMENT %d MINVALUE %d MAXVALUE %d",
		dumpedName(name), q.Type, q.Start, q.Increment, q.Min, q.Max)
	if q.Cycle {
		text += " CYCLE"
	}
	d.add(d.own, text)
	alter := "ALTER SEQUENCE " + dumpedName(name)
	if next, left := q.Reserve(1); left == 0 {
		d.add(d.own, fmt.Sprintf("SELECT SETVAL(%s, %d)", syntax.QuoteString(dumpedName(name)), q.Last))
	} else if next != q.Start {
		d.add(d.own, fmt.Sprint(alter, " RESTART ", next))
	}
	if q.Table != "" {
		owner := dumpedName(q.Table) + "." + dumpedName(q.Column)
		d.links = append(d.links, link{alter + " OWNED BY " + owner, "the owner of " + name, q.Table})
	}
	return nil
}

func (d *dump) addMacro(name string) error {
	stored := d.catalog().Macro(name).Statement
	var found pathBinding
	m, err := sql.ParseMacro(stored)
	if err == nil {
		found, err = d.findPath("%s, public", func() error {
			_, err := d.planner.tables.files.Describe(func() error {
				return d.planner.lookUp(func() error { return sql.CheckMacro(d.ctx, m, d.planner) })
			})
			return err
		})
	}
	if err != nil {
		d.leaveOut("macro "+name, err)
		return nil
	}
	mode, text := d.storedSQL(stored)
	return d.addInPath(found, mode, text+versionOf(stored))
}

// leaveOut warns of an object whose statement would end the script with an error.
func (d *dump) leaveOut(what string, err error) {
	reason, _, _ := strings.Cut(err.Error(), "\n")
	Warn(d.ctx, what+" is left out, because it cannot be read: "+reason)
}

// storedSQL returns the text of a view or macro without its secrets, and the mode for it.
func (d *dump) storedSQL(stored string) (scriptMode, string) {
	text := redact(d.now(), stored)
	if text != stored {
		Warn(d.ctx, redactedWarning)
	}
	text = sqltext.Unmarked(text)
	word, rest, _ := strings.Cut(text, " ")
	if dialect, ok := syntax.ParseDialect(word); ok {
		return scriptMode{dialect, d.own.strict || dialect.Rules().Strict}, rest
	}
	return scriptMode{syntax.Standard, d.own.strict}, text
}

// versionOf returns what must end a statement that defines some stored SQL, so that it is read by
// the same rules.
func versionOf(stored string) string {
	if _, marker := sqltext.CutMarker(stored); marker.Version == sqltext.NoVersion {
		return sqltext.Unversioned
	}
	return ""
}

// inZoneOf calls add between the statements that set and reset the time zone of some stored SQL.
func (d *dump) inZoneOf(stored string, mode scriptMode, add func()) {
	_, marker := sqltext.CutMarker(stored)
	if marker.Zone != "" {
		d.add(mode, "SET TimeZone = "+syntax.QuoteString(marker.Zone))
		defer d.add(mode, "RESET TimeZone")
	}
	add()
}

// modeIn returns the mode for a part of a table whose dialect has a name, which may be "".
func modeIn(dialect string, strict bool) scriptMode {
	parsed, _ := syntax.ParseDialect(cmp.Or(dialect, syntax.Standard.String()))
	return scriptMode{parsed, strict}
}
