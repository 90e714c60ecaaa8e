package sql

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/files/format"
	"github.com/eau2db/eau2/engine/internal/pg/pgcatalog"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	address "github.com/eau2db/eau2/internal/files/objstore"
	"github.com/eau2db/eau2/internal/match"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/tables/access"
	"github.com/eau2db/eau2/internal/tables/names"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// from binds the FROM clause or a part of it.
func (b *binder) from(n ast.Node, outer *scope) (*rel, error) {
	switch n := n.(type) {
	case boundFrom:
		return n.rel, nil
	case *ast.Join:
		return b.join(n, outer)
	case *ast.Values:
		return b.values(n.Rows, outer)
	case *ast.Source:
		r, err := b.table(n, outer)
		if err == nil {
			r, err = b.named(r, n)
		}
		if err != nil {
			return nil, err
		}
		return sampled(withImplicitNames(r, n), n.Sample)
	}
	// A SELECT without FROM reads one row without columns.
	return &rel{node: &plan.Values{Rows: [][]column.Value{{}}}}, nil
}

// table binds a table, function or derived table.
func (b *binder) table(e *ast.Source, outer *scope) (*rel, error) {
	if _, isClient := b.cat.(clientCatalogue); isClient { // not even the catalogue's tables are there
		return nil, errCannotRun
	}
	if b.hasCatalog() && e.At == nil {
		if r, err := b.catalogTable(e); r != nil || err != nil {
			return r, err
		}
	}
	if call := e.AsCall; call != nil && (b.hasMacro(call.Name, true) || userTable(call) != nil) {
		return b.tableFunction(e, call, outer)
	} else if e.NoReader != nil {
		return nil, e.NoReader
	}
	switch of := e.Of.(type) {
	case *ast.Name:
		return b.tableName(e, of, outer)
	case *ast.Call:
		return b.tableFunction(e, of, outer)
	}
	r, err := b.query(e.Of, outer)
	if err != nil {
		return nil, err
	}
	return r.as(aliasOf(e, "")), nil
}

// aliasOf returns the alias of a table in FROM, or name if it has none.
func aliasOf(e *ast.Source, name string) string {
	if e.Alias != nil {
		return cmp.Or(e.Alias.Name, name)
	}
	return name
}

// as returns r with alias as the table of its columns.
func (r *rel) as(alias string) *rel {
	c := *r
	c.cols = make([]scopeCol, len(r.cols))
	for i, col := range r.cols {
		col.table = alias
		col.origin, col.stored = origin{}, nil
		c.cols[i] = col
	}
	return &c
}

func (b *binder) tableName(e *ast.Source, n *ast.Name, outer *scope) (*rel, error) {
	at, name, written := n.Hi, n.Name, n.Name
	switch last := len(n.Qualifiers) - 1; {
	case n.Qualifiers == nil:
	case len(n.Qualifiers) > 2:
		return nil, b.Errorf(n.Lo, "write schema.table", "the name of a table has too many parts")
	case strings.EqualFold(n.Qualifiers[last], "information_schema"):
		r, err := b.schemaTable(e, n)
		if err != nil {
			return nil, err
		}
		return r.as(aliasOf(e, name)), nil
	case !strings.EqualFold(n.Qualifiers[last], "pg_catalog"):
		written = b.WrittenName(n)
	}
	if err := b.charge(at, tableSize); err != nil {
		return nil, err
	}
	if e.At != nil {
		return b.tableAt(e, n, written)
	}
	if r := b.recurring(e.With, n); r != nil {
		return r.as(aliasOf(e, name)), nil
	}
	if n.Qualifiers == nil && !n.IsFile() { // main.t is never a CTE
		if r, err := b.with(e.With, n, outer); r != nil || err != nil {
			if err != nil {
				return nil, err
			}
			return r.as(aliasOf(e, name)), nil
		}
	}
	if n.Spelling == ast.AsParam {
		if b.params[at].Code != nil {
			return b.goSource(e, at)
		}
		if _, ok := b.ParamString(at); !ok {
			return nil, b.Errorf(at, "", "the name of a file is a STRING, not %s", b.Args[at].Value.Type)
		}
	}
	// FROM "sales.csv" is a file, too, if no table has that name. A URL may have secrets, so no
	// attached database is asked for it.
	hasName := func(table string) bool { return names.Own(table) == name }
	looksLikeFile := n.Qualifiers == nil && n.Spelling == ast.InDoubleQuotes && strings.Contains(name, ".")
	mayBeFile := looksLikeFile && !slices.ContainsFunc(b.cat.Names(), hasName)
	if n.IsFile() || mayBeFile && address.Is(name) {
		return b.file(e, name, at)
	}
	t, err := b.findTable(written)
	switch {
	case errors.Is(err, ErrNoTable) && mayBeFile:
		return b.file(e, name, at)
	case errors.Is(err, ErrNoTable):
		return b.noTable(e, written, err)
	case err != nil:
		return nil, b.Wrap(at, "", err)
	}
	if t.Traits().View != "" {
		r, err := b.view(at, t.Name(), t.Traits(), t.Fields())
		if err != nil {
			return nil, err
		}
		return b.noteTable(r.as(aliasOf(e, name)).ofTable(t), e, t), nil
	}
	r, err := b.scanWithCTID(t, len(t.Fields()))
	if err != nil {
		return nil, b.Wrap(at, "", err)
	}
	for i := range t.Fields() {
		r.cols[i].null = b.untyped && r.cols[i].t.Storage == column.String && isEmpty(t, i)
	}
	return b.noteTable(r.as(aliasOf(e, name)).ofTable(t), e, t), b.charge(at, len(t.Fields()))
}

// inPath returns a name of the query as the search path of the session must see it.
func (b *binder) inPath(written string) string {
	if b.IsView {
		return names.Absolute(written)
	}
	return written
}

// findTable returns the table with a name as the query has it.
func (b *binder) findTable(written string) (plan.Table, error) {
	return b.findObject(b.inPath(written))
}

// findObject returns a table, a macro or a type of the catalogue.
func (b *binder) findObject(name string) (plan.Table, error) {
	ref := TableRef{Name: name, Reader: b.reader}
	return b.find(name, func() (plan.Table, error) { return b.cat.Table(b.ctx, ref) })
}

// fileTable returns the table of the file with a name, which is at token at.
func (b *binder) fileTable(e *ast.Source, name string, at int) (plan.Table, error) {
	ref := FileRef{Path: name, Options: e.Options, FromNode: e.FromNode, Reader: b.reader, Go: b.goFiles(at)}
	ref.NoRows = b.described != nil && b.described.Span == e.Span // e may be a copy
	key := fmt.Sprintf("'%s%+v%t%t%p", name, e.Options, e.FromNode, ref.NoRows, ref.Go)
	t, err := b.find(key, func() (plan.Table, error) {
		return b.cat.File(b.ctx, ref)
	})
	if err != nil {
		return nil, b.Wrap(at, "", err)
	}
	return t, nil
}

// scanFile returns the rows of that table.
func (b *binder) scanFile(e *ast.Source, name string, at int) (*rel, error) {
	e, err := b.withBoundTypes(e)
	if err != nil {
		return nil, b.Wrap(at, "", err)
	}
	t, err := b.fileTable(e, name, at)
	if err != nil {
		return nil, err
	}
	r, err := b.declaredScan(t)
	if err != nil {
		return nil, b.Wrap(at, "", err)
	}
	sample := t.Traits().Sample // later rows may have values
	for i := range r.cols {     // a column without values has no declared type
		r.cols[i].null = !sample && !t.Traits().Typed && isEmpty(t, i)
	}
	if e.Options != nil && !e.Options.SQL.HasFormats() && !t.Traits().Typed {
		r = b.withTimesInZone(r, e.Options)
	}
	if e.Options != nil {
		r = b.inGivenDomains(r, e.Options)
	}
	if e.Options != nil && e.Options.Logical != nil {
		r = inDeclaredShapes(r, e.Options.Logical)
	}
	if e.Options != nil && e.Options.SQL.HasFormats() {
		if r, err = b.withTimeFormats(r, t, e.Options, at); err != nil {
			return nil, err
		}
	}
	r = b.inTypesOfTable(r, e, t, format.HasColumns(name))
	return r.as(aliasOf(e, syntax.BaseName(name))), b.charge(at, len(t.Fields()))
}

// inDeclaredShapes returns the rows of a file with the texts of the named columns cast to their
// lists, structs and maps, and their numbers to FLOAT32.
func inDeclaredShapes(r *rel, declared map[string]string) *rel {
	p := &plan.Project{Input: r.node, Exprs: plan.ColumnsOf(r.node), Names: plan.NamesOf(r.node)}
	names, same := slices.Collect(maps.Keys(declared)), true
	for i, c := range r.cols {
		if c.t.Depth() > 0 && hasName(names, c.name) {
			p.Exprs[i], _ = plan.ConvertNested(plan.NewColumn(i, c.name, stringType), c.t) // a string always fits
			same = false
		} else if c.t.Sub == sqltype.Float32 && hasName(names, c.name) {
			p.Exprs[i], same = toFloat32(p.Exprs[i], false), false
		}
	}
	if same {
		return r
	}
	return &rel{node: p, cols: r.cols}
}

// noTable returns what a name in FROM means if no table has it.
func (b *binder) noTable(e *ast.Source, written string, err error) (*rel, error) {
	n := e.Of.(*ast.Name)
	schema, name := names.Split(written)
	if strings.EqualFold(name, "dual") && names.IsPublic(schema) {
		return &rel{node: &plan.Values{Rows: [][]column.Value{{}}}}, nil
	}
	if catalogView(b.Dialect, name) != "" && names.IsPublic(schema) {
		return b.catalogViewTable(e, name)
	}
	if pgcatalog.IsTableList(name) && names.IsPublic(schema) {
		return b.tableList(name).as(aliasOf(e, name)), nil
	}
	if r, err := b.sequenceTable(written); err != nil {
		return nil, b.Wrap(n.Hi, "", err)
	} else if r != nil {
		return r.as(aliasOf(e, name)), nil
	}
	if b.isVirtual(e, n) {
		if r, err := b.catalogTable(e); r != nil || err != nil {
			return r, err
		}
	}
	all := append(b.cat.AttachedNames(b.ctx, written), b.cat.Names()...)
	if schema == "" && NoTableHint(written, all) == "" { // the database may have been forgotten
		all = b.allNames()
	}
	for w := e.With; w != nil; w = w.Before {
		all = append(all, w.Name.Name)
	}
	hint, at := NoTableHint(written, all), n.Hi
	if full := names.Show(written); schema != "" && format.OfFile(full) != nil {
		hint, at = "the name of a file needs quotes: '"+full+"'", n.Lo
	}
	unknown := b.CodedErrorf(sqlstate.UndefinedTable, at, cmp.Or(hint, syntax.Listing("tables", all)),
		"unknown table %s", written)
	unknown.Err = err
	return nil, unknown
}

// NoTableHint returns a hint with the one of tables that a name may mean, or "". That may be in
// another schema.
func NoTableHint(written string, tables []string) string {
	own := make([]string, len(tables))
	for i, t := range tables {
		own[i] = names.Own(t)
	}
	inAnySchema := func(name string) string {
		if i := slices.IndexFunc(own, func(t string) bool { return strings.EqualFold(t, name) }); i >= 0 {
			return "did you mean `" + names.Absolute(tables[i]) + "`?"
		}
		return ""
	}
	name := names.Own(written)
	return cmp.Or(inAnySchema(name), syntax.DidYouMean(names.Join(names.Split(written)), tables),
		inAnySchema(match.Nearest(name, own)))
}

// tableUse is a key of binder.tables, and whose rights the Catalogue has checked for it.
type tableUse struct {
	key    string
	reader access.Reader
}

// find calls ask for a table, but only once in a statement for each access.Reader.
func (b *binder) find(key string, ask func() (plan.Table, error)) (plan.Table, error) {
	use := tableUse{key, b.reader}
	if b.tables[key] == nil || !b.allowed[use] {
		t, err := ask()
		if err != nil {
			return nil, err
		} else if b.tables[key] == nil {
			b.tables[key] = t
		}
		b.allowed[use] = true
	}
	return b.tables[key], nil
}

// scanOf returns a scan of all columns of a table, which have some kinds.
func scanOf(t plan.Table, kinds sqltype.Kinds) *rel { return relOf(plan.RowsOf(t, kinds)) }

// declaredScan is scanOf with the declaredKinds.
func (b *binder) declaredScan(t plan.Table) (*rel, error) {
	kinds, err := b.declaredKinds(t)
	return scanOf(t, kinds), err
}

// ofTable returns r, the columns of t, with their origin and their schema.
func (r *rel) ofTable(t plan.Table) *rel {
	traits := t.Traits()
	for i := range r.cols {
		r.cols[i].schema = names.SchemaOf(t.Name())
		if traits.View == "" && !r.cols[i].system {
			r.cols[i].origin, r.cols[i].isDeclared = origin{&t, i}, traits.Strict
		}
	}
	return r
}

// isEmpty reports whether t has no value in column i that shows its type. A file without rows may
// have types of its own, other than STRING.
func isEmpty(t plan.Table, i int) bool {
	if isUntyped := t.Traits().IsUntyped; isUntyped != nil {
		return isUntyped(i)
	}
	for c := range t.Chunks() {
		if t.ChunkStats(c, i).Nulls < int64(t.ChunkRows(c)) {
			return false
		}
	}
	return t.Chunks() > 0 || t.Fields()[i].Type == column.String
}

// relOf returns the rows of n, with its names of columns.
func relOf(n plan.Node) *rel {
	s := plan.SchemaOf(n)
	r := &rel{node: n, cols: make([]scopeCol, len(s.Columns))}
	for i, f := range s.Columns {
		r.cols[i] = scopeCol{name: f.Name, t: s.Type(i)}
	}
	return r
}
