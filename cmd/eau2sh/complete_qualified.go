package main

import (
	"context"
	"slices"
	"strings"

	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/internal/match"
	"github.com/eau2db/eau2/internal/tables/names"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// qualifierPattern matches a name, perhaps in quotes and with subscripts, and the dot after it.
const qualifierPattern = "([\\pL\\pN_$]+|(?:`[^`]*`)+|(?:\"[^\"]*\")+)" + `(?:\[[^\]]*\])*\.`

var (
	oneQualifier   = match.Regexp(qualifierPattern)
	lastQualifiers = match.Regexp("(?:" + qualifierPattern + ")+$")
)

// cutQualifiers returns the names that text ends with, such as o and items for "o.items[1].", and
// the text before them.
func cutQualifiers(text string) (before string, path []string) {
	qualifiers := lastQualifiers().FindString(text)
	for _, found := range oneQualifier().FindAllStringSubmatch(qualifiers, -1) {
		name := found[1]
		if quote := name[:1]; quote == "`" || quote == `"` {
			name = strings.ReplaceAll(name[1:len(name)-1], quote+quote, quote)
		}
		path = append(path, name)
	}
	return strings.TrimSuffix(text, qualifiers), path
}

// members returns the members of the struct that a path names in a statement. The path begins with
// a column, or with the schema and table before it.
func (sh *shell) members(ctx context.Context, in *scope, path []string) []sqltype.Member {
	qualifier := ""
	for i, name := range path {
		for _, t := range in.tables(qualifier) {
			if found := membersBelow(sh.typeOfColumn(ctx, in, t, name), path[i+1:]); found != nil {
				return found
			}
		}
		qualifier = name
	}
	return nil
}

// typeOfColumn returns the type of a column of a table or file, or the zero type if it has no such
// column or cannot be read.
func (sh *shell) typeOfColumn(ctx context.Context, in *scope, t engine.TableInfo, name string) sqltype.Type {
	i := slices.IndexFunc(t.Columns, func(c engine.Column) bool { return strings.EqualFold(c.Name, name) })
	if i < 0 {
		return sqltype.Type{}
	}
	query, from := sh.session.Query, quoteName(names.Absolute(t.Name))
	if slices.ContainsFunc(in.own, func(own engine.TableInfo) bool { return own.Name == t.Name }) {
		query, from = sh.queryAside, in.files[t.Name]
	}
	if from == "" { // t is a subquery
		return sqltype.Type{}
	}
	rows, err := query(ctx, "SELECT * FROM "+from+" LIMIT 0")
	if err != nil {
		return sqltype.Type{}
	}
	defer rows.Close()
	if shown, ok := rows.(shownRows); ok && i < len(rows.Columns()) {
		return sqltype.TypeOfColumn(shown.Rows, i)
	}
	return sqltype.Type{}
}

// membersBelow returns the members of the struct at a path within t. Lists and maps stand for their
// elements.
func membersBelow(t sqltype.Type, path []string) []sqltype.Member {
	for t.IsList() || t.IsMap() {
		t = t.Elem()
	}
	if !t.IsStruct() {
		return nil
	}
	if len(path) == 0 {
		return t.Members()
	}
	for _, m := range t.Members() {
		if strings.EqualFold(m.Name, path[0]) {
			return membersBelow(m.Type, path[1:])
		}
	}
	return nil
}

// addAfterDot adds what follows a qualifier in an expression: the columns of a table, or else the
// members of a struct, or else the tables of a schema.
func (sh *shell) addAfterDot(c *collector, in *scope, path []string) {
	ctx, cancel := context.WithTimeout(context.Background(), sh.completionTime)
	defer cancel()
	last := path[len(path)-1]
	inScope := in.tables(last)
	if len(path) == 1 && len(inScope) == 1 && isCalled(inScope[0], last, in.text) {
		c.addColumns(inScope)
	}
	if c.found != nil {
		return
	}
	if members := sh.members(ctx, in, path); members != nil {
		for _, m := range members {
			c.addName(m.Name, "")
		}
		return
	}
	c.addBelow(in.stored, last)
	if c.found == nil { // the qualifier may be an alias that is not typed yet
		c.addColumns(inScope)
	}
}
