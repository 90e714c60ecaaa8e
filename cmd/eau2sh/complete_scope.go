package main

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/internal/files/fileformat"
	"github.com/eau2db/eau2/internal/files/objstore"
	"github.com/eau2db/eau2/internal/sqltext"
)

// scope has the names that the statement at the prompt can use. It does not tell the subqueries of
// a statement apart, and so may have more names than are valid at the cursor.
type scope struct {
	text    string             // the statement, with ? for the word at the cursor
	stored  []engine.TableInfo // the tables of the session
	own     []engine.TableInfo // the files, subqueries and CTEs of the statement
	files   map[string]string  // how FROM names each file in own
	ctes    []string
	windows []string
	aliases []string // those of values and of tables
}

// scopeAt returns the scope of the statement that the cursor is in.
func (sh *shell) scopeAt(before, after string, stored []engine.TableInfo) *scope {
	text := before + " ? " + after
	start, end := 0, len(text)
	for _, t := range tokensOf(text) {
		if t.text == ";" && t.pos < len(before) {
			start = t.pos + 1
		} else if t.text == ";" {
			end = min(end, t.pos)
		}
	}
	s := &scope{text: text[start:end], stored: stored, files: map[string]string{}}
	ctx, cancel := context.WithTimeout(context.Background(), fileTimes*sh.completionTime)
	defer cancel()
	ts := tokensOf(s.text)
	for _, ref := range tableRefs(ts) {
		if paths := ref.paths(); paths != nil && sh.mayRead(paths) {
			s.addFile(ref, paths[0], sh.columnsOf(ctx, ref.source.source(s.text)))
		}
	}
	for i := range ts {
		s.addCTE(ts, i)
		switch {
		case ts.is(i, "SELECT", "RETURNING"):
			s.addAliases(selectList(ts, i))
		case ts.is(i, "RENAME") && ts.is(i+1, "("):
			s.addAliases(ts.list(i + 2))
		case ts.is(i, "WINDOW"):
			s.addWindows(ts.list(i+1, clauseWords...))
		}
	}
	for _, ref := range tableRefs(ts) {
		s.addDerived(ref)
	}
	return s
}

// fileTimes is how many times as long as for the tables TAB may wait for the columns of files.
const fileTimes = 4

// tableRef is a table, file, function or subquery in FROM.
type tableRef struct {
	source  tokens
	alias   string
	columns []tokens // the list after the alias
}

// tableRefs returns all that follow a word that begins tables, or a JOIN or a comma after it.
func tableRefs(ts tokens) (refs []tableRef) {
	for i := range ts {
		if !beginsTables(ts, i) {
			continue
		}
		from := ts[:ts.find(i+1, "SELECT", "WHERE", "GROUP", "HAVING", "QUALIFY", "ORDER", "LIMIT", "RETURNING")]
		for at := i + 1; at < len(from); at = from.find(at, ",", "JOIN") + 1 {
			refs = append(refs, tableRefAt(from[at:]))
		}
	}
	return refs
}

// beginsTables reports whether a table follows token i as it follows FROM.
func beginsTables(ts tokens, i int) bool {
	switch {
	case ts.is(i, "USING"): // later ones are those of joins
		return ts.find(0, "USING") == i && ts.find(0, "MERGE", "DELETE") < i
	case ts.is(i, "PIVOT", "UNPIVOT"):
		return !ts.is(i+1, "(")
	}
	return ts.is(i, "FROM") && !ts.is(i-1, "DISTINCT")
}

func tableRefAt(ts tokens) (ref tableRef) {
	if ts.is(0, "LATERAL") && len(ts) > 1 {
		ts = ts[1:]
	}
	end := 0
	if !ts.is(0, "(") {
		for end = 1; ts.is(end, ".") && end+1 < len(ts); {
			end += 2
		}
	}
	if ts.is(end, "(") {
		end = min(ts.closing(end)+1, len(ts))
	}
	ref.source = ts[:end]
	if ts.is(end, "AS") {
		end++
	}
	if ref.alias = ts.name(end); ref.alias != "" && ts.is(end+1, "(") {
		ref.columns = ts.list(end + 2)
	}
	return ref
}

// paths returns the files that r reads, or nil if it reads none or may do more than that.
func (r tableRef) paths() (paths []string) {
	ts := r.source
	switch {
	case len(ts) == 1 && ts[0].kind == sqltext.String:
		return []string{ts[0].unquoted()}
	case len(ts) == 1 && fileformat.IsData(ts.name(0)):
		return []string{ts.name(0)}
	case !strings.HasPrefix(strings.ToLower(ts.name(0)), "read_") || !ts.is(1, "(") || !ts.is(len(ts)-1, ")"):
		return nil
	}
	for i, t := range ts[2:] {
		if t.text == "(" || strings.Contains(strings.ToLower(ts.name(i+2)), "rejects") { // these make tables
			return nil
		}
	}
	for _, t := range ts[2:ts.find(2, ",")] {
		if t.kind == sqltext.String {
			paths = append(paths, t.unquoted())
		}
	}
	return paths
}

// mayRead reports whether the shell may read some files unasked: those on a disk, and those that
// the session has read before. It must take no data from a pipe, and must contact no new server.
func (sh *shell) mayRead(paths []string) bool {
	return !slices.ContainsFunc(paths, func(path string) bool {
		isKnown := sh.read[path] && path != "-" && localMatches(path) == nil
		return !isKnown && !isOnDisk(path)
	})
}

// isOnDisk reports whether a path or pattern names files of this machine, and no pipe or device.
func isOnDisk(path string) bool {
	matches := localMatches(path)
	return path != "-" && matches != nil && !slices.ContainsFunc(matches, isPipeOrDevice)
}

func localMatches(path string) []string {
	local := objstore.ExpandHome(path)
	if _, err := os.Stat(local); err == nil {
		return []string{local}
	}
	matches, _ := filepath.Glob(strings.ReplaceAll(local, "**/", ""))
	return matches
}

func isPipeOrDevice(path string) bool {
	info, err := os.Stat(path)
	return err == nil && !info.Mode().IsRegular() && !info.IsDir()
}

// noteFiles notes the files that a statement has read.
func (sh *shell) noteFiles(text string) {
	if !sh.interactive {
		return
	}
	for _, ref := range tableRefs(tokensOf(text)) {
		for _, path := range ref.paths() {
			sh.read[path] = true
		}
	}
}

// columnsOf returns the columns of what may follow FROM, or nil if it cannot be read.
func (sh *shell) columnsOf(ctx context.Context, from string) []engine.Column {
	rows, err := sh.queryAside(engine.Once(ctx), "SELECT * FROM "+from+" LIMIT 0")
	if err != nil {
		return nil
	}
	defer rows.Close()
	return rows.Columns()
}

func (s *scope) addFile(ref tableRef, name string, columns []engine.Column) {
	if columns == nil {
		return
	}
	if ref.alias != "" {
		name = ref.alias
	}
	s.own = append(s.own, engine.TableInfo{Name: name, Columns: columns})
	s.files[name] = ref.source.source(s.text)
}

// addCTE adds the CTE whose name is token i, if it is one.
func (s *scope) addCTE(ts tokens, i int) {
	name, next := ts.name(i), i+1
	if name == "" || !ts.is(i-1, "WITH", "RECURSIVE", ",") {
		return
	}
	var list []tokens
	if ts.is(next, "(") {
		list, next = ts.list(next+1), ts.closing(next)+1
	}
	open := next + 1
	for ts.is(open, "NOT", "MATERIALIZED") {
		open++
	}
	if ts.is(next, "AS") && ts.is(open, "(") {
		s.ctes = append(s.ctes, name)
		s.addQuery(name, list, ts[open+1:ts.closing(open)])
	}
}

// addDerived adds the alias of a table, and the columns of a subquery or of a list after the alias.
func (s *scope) addDerived(ref tableRef) {
	if ref.alias != "" {
		s.aliases = append(s.aliases, ref.alias)
	}
	if ref.source.is(0, "(") {
		s.addQuery(ref.alias, ref.columns, ref.source[1:])
	} else if ref.columns != nil {
		s.addQuery(ref.alias, ref.columns, nil)
	}
}

// addQuery adds a table with the columns that list names, or else with those of its query.
func (s *scope) addQuery(name string, list []tokens, query tokens) {
	t := engine.TableInfo{Name: name}
	if at := query.find(0, "SELECT"); list == nil && query.is(at, "SELECT") {
		list = selectList(query, at)
	}
	hasStar := list == nil
	for _, item := range list {
		hasStar = hasStar || item.is(0, "*") || item.is(len(item)-1, "*")
		if name, _ := nameOfItem(item); name != "" {
			t.Columns = append(t.Columns, engine.Column{Name: name})
		}
	}
	if hasStar && len(query) > 0 {
		text := query.source(s.text)
		for _, from := range s.own {
			if file := s.files[from.Name]; file != "" && strings.Contains(text, file) {
				t.Columns = append(t.Columns, from.Columns...)
			}
		}
		for _, from := range namedIn(slices.Concat(s.own, s.stored), text) {
			t.Columns = append(t.Columns, from.Columns...)
		}
	}
	s.own = append(s.own, t)
}

func (s *scope) addAliases(items []tokens) {
	for _, item := range items {
		if name, isAlias := nameOfItem(item); isAlias {
			s.aliases = append(s.aliases, name)
		}
	}
}

func (s *scope) addWindows(definitions []tokens) {
	for _, d := range definitions {
		if name := d.name(0); name != "" {
			s.windows = append(s.windows, name)
		}
	}
}

// selectList returns the items after the SELECT at token i.
func selectList(ts tokens, i int) []tokens {
	if ts.is(i+1, "DISTINCT", "ALL") {
		i++
	}
	return ts.list(i+1, clauseWords...)
}

// nameOfItem returns the name that an item of a select list gives its column, or "".
func nameOfItem(item tokens) (name string, isAlias bool) {
	last := len(item) - 1
	if item.is(1, ":") && item.name(0) != "" {
		return item.name(0), true
	}
	before := item.at(last - 1)
	isValue := item.name(last-1) != "" || before.kind == sqltext.String || before.kind == sqltext.Number
	switch name = item.name(last); {
	case last == 0, item.is(last-1, "."):
		return name, false
	case isValue, item.is(last-1, "AS", "END", ")", "]"):
		return name, name != ""
	}
	return "", false
}

// tables returns the table that a qualifier names, perhaps as its alias, or else the tables of the
// statement, or else all tables.
func (s *scope) tables(qualifier string) []engine.TableInfo {
	for _, t := range slices.Concat(s.own, s.stored) {
		if qualifier != "" && isCalled(t, qualifier, s.text) {
			return []engine.TableInfo{t}
		}
	}
	if used := slices.Concat(s.own, namedIn(s.stored, s.text)); len(used) > 0 {
		return used
	}
	return s.stored
}
