package statement

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/catalog"
	"github.com/eau2db/eau2/engine/internal/pg/pgcatalog"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/sqltext"
	"github.com/eau2db/eau2/internal/tables/names"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// showCreate returns the statement that makes a table or a view like t, which n reads.
func showCreate(ctx context.Context, now cluster.Snapshot, d syntax.Dialect, t plan.Table, n plan.Node) *Result {
	columns := declaredSchema(t, n)
	s, view := cluster.Schema{Columns: make([]cluster.Column, len(columns.Columns))}, ""
	comments := ""
	if stored, ok := t.(*cluster.Table); ok {
		for _, comment := range commentStatements(stored) {
			comments += ";\n" + comment
		}
		if view = sqltext.Unmarked(catalog.DecodeView(stored.View()).Query); view == "" {
			s = catalog.Shown(stored.Schema())
			view = s.Materialized.Query
		}
	}
	text := "CREATE TABLE " + syntax.Name(t.Name()) + " " + definitionText(d, columns, s, nil)
	if view != "" {
		query := redact(now, view)
		text = viewText(t.Name(), query)
		if catalog.IsMaterialized(&s) {
			text = materializedText(t.Name(), query, s)
		}
		if query != view {
			Warn(ctx, redactedWarning)
		}
	}
	for _, x := range s.Indexes {
		text += ";\n" + pgcatalog.IndexText(x, syntax.Name(x.Name), syntax.Name(t.Name()))
	}
	fields := []column.Field{{Name: "table", Type: column.String}, {Name: "statement", Type: column.String}}
	return table(fields, []any{names.Show(t.Name()), text + comments})
}

// viewText returns the statement that makes a view of a stored query.
func viewText(name, query string) string {
	return "CREATE VIEW " + syntax.Name(name) + " AS " + withoutDialect(query)
}

// withoutDialect returns a stored query without the name of the dialect before it.
func withoutDialect(query string) string {
	if q, err := sql.ParseView(query); err == nil {
		return q.Text()
	}
	return query
}

// columnText returns the name and the type of a column in CREATE TABLE. The standard dialect leaves
// out a domain that the table does not enforce, unless the Base is too narrow for the values.
func columnText(d syntax.Dialect, name string, t sqltype.Type, strict bool) string {
	if v := d.Vocabulary(); v != 0 {
		return d.QuoteName(name) + " " + t.NameIn(v)
	}
	isWide := func(t sqltype.Type) bool { return t.Definition().Exact && t.Definition().Bits > 0 }
	if !strict && !t.HasScalar(isWide) {
		t = t.Base()
		if t.Sub == sqltype.Float32 {
			t = t.Coarse()
		}
	}
	return syntax.Name(name) + " " + t.NameIn(0)
}

// definitionText returns what follows the name in CREATE TABLE. spellings has those that
// columns declare, by their index.
func definitionText(d syntax.Dialect, columns sqltype.Schema, s cluster.Schema, spellings map[int]string) string {
	var parts, options []string
	for i, c := range s.Columns {
		text := columnText(d, columns.Columns[i].Name, columns.Type(i), s.Strict)
		if spellings[i] != "" {
			text += " SPELLING " + syntax.QuoteString(spellings[i])
		}
		switch {
		case isIdentity(c):
			when := map[cluster.Identity]string{cluster.IdentityAlways: "ALWAYS", cluster.IdentityByDefault: "BY DEFAULT"}[c.Identity]
			text += " GENERATED " + when + " AS IDENTITY"
			if s.NextIdentity > 1 {
				text += fmt.Sprintf(" (START WITH %d)", s.NextIdentity)
			}
		case c.NotNull:
			text += " NOT NULL"
		}
		if c.Default != "" {
			text += " DEFAULT " + c.Default
		}
		parts = append(parts, text)
	}
	for _, k := range s.Keys {
		text := ""
		if k.Name != "" {
			text, k.Name = "CONSTRAINT "+syntax.Name(k.Name)+" ", ""
		}
		parts = append(parts, text+keyName(k))
	}
	for _, c := range s.Checks {
		parts = append(parts, "CONSTRAINT "+syntax.Name(c.Name)+" CHECK ("+c.Condition+")")
	}
	for _, k := range s.ForeignKeys {
		parts = append(parts, "CONSTRAINT "+syntax.Name(k.Name)+" "+pgcatalog.ForeignKeyText(k, syntax.Name(k.Table),
			syntax.Name))
	}
	if s.Strict {
		options = append(options, "strict = true")
	}
	if (s.Enforced || constrained(s)) && !slices.ContainsFunc(s.Keys, func(k cluster.UniqueKey) bool { return k.Unchecked }) {
		options = append(options, fmt.Sprint("constraints = ", s.Enforced))
	}
	if s.History != "" {
		options = append(options, "history = "+syntax.QuoteString(s.History))
	}
	if s.Retain != "" {
		options = append(options, retentionOf(&s).String())
	}
	text := "(" + strings.Join(parts, ", ") + ")" + clusterByText(s)
	if options != nil {
		text += " WITH (" + strings.Join(options, ", ") + ")"
	}
	return text
}
