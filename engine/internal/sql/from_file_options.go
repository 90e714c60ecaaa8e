package sql

import (
	"errors"
	"io/fs"
	"slices"
	"strings"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/ast"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/files/fileset"
	"github.com/eau2db/eau2/internal/files/objstore"
	"github.com/eau2db/eau2/internal/files/readoptions"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/types/sqltype"
	"github.com/eau2db/eau2/sor"
)

// file binds the file with a name, which is at token at. It follows the options that no reader can.
func (b *binder) file(e *ast.Source, name string, at int) (*rel, error) {
	e = b.withDestination(e)
	if b.inserted.hasWholeFile && b.inserted.file == "" {
		b.inserted.file = objstore.Name(name)
	}
	if e.Options == nil {
		return b.scanFile(e, name, at)
	}
	r, err := b.fileWithOptions(e, name, at)
	if err == nil {
		b.inserted.noteListed(e, name, r)
	}
	if errors.Is(err, fs.ErrNotExist) && e.Options.SQL.AllowsNoFiles && strings.ContainsAny(name, fileset.Wildcards) {
		return noFiles().as(aliasOf(e, syntax.BaseName(name))), nil
	}
	return r, err
}

// noFiles returns what the option allow_empty makes of no files.
func noFiles() *rel {
	none := &plan.Values{}
	none.Add("empty", sqltype.Type{Storage: column.Bool})
	return relOf(none)
}

func (b *binder) fileWithOptions(e *ast.Source, name string, at int) (r *rel, err error) {
	if e.Options.SQL.TypeList != nil {
		if e, err = b.withTypeList(e, name, at); err != nil {
			return nil, err
		}
	}
	if r, err = b.scanFile(e, name, at); err != nil {
		return nil, err
	}
	for _, given := range e.Options.SQL.PartitionTypes {
		if !b.cat.HasPartitionColumn(given.Name) {
			return nil, b.CodedErrorf(sqlstate.UndefinedColumn, at, "",
				"no directory gives the column %s of hive_types", given.Name)
		}
	}
	if r, err = b.withChosenTypes(r, e.Options, at); err != nil || !e.Options.SQL.Sniff {
		return r, err
	}
	return b.sniffCSV(e, r, name, at)
}

// withTypeList returns e with the names of the file's first columns for its list of types.
func (b *binder) withTypeList(e *ast.Source, name string, at int) (*ast.Source, error) {
	if name == "-" {
		return nil, b.Errorf(at, "", "for standard input, the option types needs the names of the columns")
	}
	own, head := *e, *e.Options
	head.SQL.Sniff, head.Sample = true, 0
	own.Options = &head
	if err := b.NumberTypes(&head, at); err != nil { // the types help to find the header
		return nil, err
	}
	t, err := b.fileTable(&own, name, at)
	if err != nil {
		return nil, err
	}
	own.Options, err = b.NameTypes(*e.Options, sqltype.FieldNames(t.Fields()), at)
	return &own, err
}

// withChosenTypes returns the rows r of a file in the types that the options choose for partition
// columns, times and the parts of JSON.
func (b *binder) withChosenTypes(r *rel, o *sor.Options, at int) (_ *rel, err error) {
	if o.SQL.PartitionTypes == nil && o.SQL.Candidates == 0 && o.SQL.JSON == (readoptions.JSON{}) {
		return r, nil
	}
	p := &plan.Project{Input: r.node, Exprs: plan.ColumnsOf(r.node), Names: plan.NamesOf(r.node)}
	cols, call := slices.Clone(r.cols), &ast.Call{Span: ast.Span{Lo: at, Hi: at}, Name: "CAST"}
	for i, c := range cols {
		x := p.Exprs[i]
		if to := b.chosenType(c, o); to != "" {
			x, err = b.formulaIn(b.Dialect, "CAST(a AS "+to+")", formulaParams, call, &scope{clause: inFrom}, x)
		} else if to := limitedShape(c.t, o.SQL.JSON, 0); !to.Is(c.t) && !hasGivenType(o, c.name) {
			x, err = plan.ConvertNested(plan.NewColumn(i, c.name, stringType), to)
		}
		if err != nil {
			return nil, err
		}
		p.Exprs[i], cols[i].t = x, plan.TypeOf(x)
	}
	return &rel{node: p, cols: cols}, nil
}

func hasGivenType(o *sor.Options, name string) bool {
	isIt := func(c sor.Column) bool { return c.Typed && strings.EqualFold(c.Name, name) }
	return slices.ContainsFunc(o.Types, isIt) || slices.ContainsFunc(o.Columns, isIt)
}

// chosenType returns the SQL of the type to which the options cast a column, or "".
func (b *binder) chosenType(c scopeCol, o *sor.Options) string {
	for _, given := range o.SQL.PartitionTypes {
		if strings.EqualFold(given.Name, c.name) {
			return given.Type
		}
	}
	switch allows := o.SQL.Candidates.Allows; {
	case hasGivenType(o, c.name) || c.name == o.FileColumn:
		return ""
	case o.SQL.JSON.Raw && !b.cat.HasPartitionColumn(c.name):
		return "JSON"
	case allows(syntax.CandidateOf(c.t)) || c.t.Storage != column.String:
		return ""
	case c.t.Of == column.Date && allows(readoptions.Timestamps):
		return "TIMESTAMP"
	}
	return "VARCHAR"
}

// limitedShape returns an inferred type, which has some levels above it in its column, as
// maximum_depth and map_inference_threshold make it.
func limitedShape(t sqltype.Type, o readoptions.JSON, above int) sqltype.Type {
	switch {
	case o.Depth > 0 && above >= o.Depth:
		return sqltype.AnyJSON
	case t.IsList():
		return sqltype.ListOf(limitedShape(t.Elem(), o, above+1))
	case t.IsMap():
		return sqltype.MapOf(t.KeyType(), limitedShape(t.Elem(), o, above+1))
	case !t.IsStruct():
		return t
	}
	members, alike := t.Members(), true
	for i, m := range members {
		members[i].Type = limitedShape(m.Type, o, above+1)
		alike = alike && members[i].Type.Is(members[0].Type)
	}
	if alike && o.MapKeys > 0 && len(members) >= o.MapKeys {
		return sqltype.MapOf(stringType, members[0].Type)
	}
	return sqltype.StructOf(members...)
}
