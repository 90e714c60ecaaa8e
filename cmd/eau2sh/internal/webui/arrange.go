package webui

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/eau2db/eau2/cmd/eau2sh/internal/display"
	"github.com/eau2db/eau2/cmd/eau2sh/internal/profile"
	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/internal/sqltext"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// arrangeRequest asks for the rows of a query in another order, or for some of them. It gives
// columns by their indexes, since the names of a result may repeat.
type arrangeRequest struct {
	SQL    string
	Sort   *sortKey
	Filter *filter
}

type sortKey struct {
	Column     int
	Descending bool
}

type filter struct {
	Column   int    // a column index, or anyColumn
	Operator string // contains, null, not null, or one of comparisons
	Text     string
}

// anyColumn is the column of a filter that looks for its text in all columns.
const anyColumn = -1

var comparisons = []string{"=", "<>", "<", "<=", ">", ">="}

var errNoColumn = errors.New("the column does not exist any more")

// arrange runs a query again, inside one that sorts and filters all of its rows. The outcome has
// the text of this outer query, so profiles and downloads get the rows that the page shows.
func (s *Server) arrange(ctx context.Context, in arrangeRequest, out *events) error {
	if !isSubquery(in.SQL) {
		return errors.New("only the result of a SELECT can be sorted or filtered, because it runs again")
	}
	var columns []profile.Column
	err := s.run(ctx, "SELECT * FROM ("+in.SQL+"\n) AS s LIMIT 0", func(rows *engine.Rows) error {
		columns = columnsOf(rows)
		return nil
	})
	if err != nil {
		return err
	}
	query, err := in.query(columns)
	if err != nil {
		return err
	}
	if s.o.Shell.Volatile(in.SQL) {
		out.send("warnings", []string{"the query has other rows each time it runs, so these are not the rows that were " +
			"shown; CREATE TABLE … AS keeps one result"})
	}
	// With a limit, a sort keeps only the first rows. One more row shows that there are others.
	return s.statement(ctx, query, fmt.Sprint(" LIMIT ", maxRows+1), out)
}

// isSubquery reports whether a statement changes nothing, and may stand in the FROM of another.
func isSubquery(text string) bool {
	return !display.IsInspection(text) && engine.IsQuery(text) && engine.IsQuery("WITH q AS ("+text+"\n) SELECT 1")
}

// query returns the outer query for a result with these columns. Names and the text of the filter
// stand before the inner query, so that no way to read its quotes can take them for SQL.
func (r arrangeRequest) query(columns []profile.Column) (string, error) {
	aliases := make([]string, len(columns))
	items := make([]string, len(columns))
	for i, c := range columns {
		name := sqltext.QuoteName(c.Name)
		if c.Name == "" {
			name = `""` // backticks cannot be empty
		}
		aliases[i] = alias(i)
		items[i] = alias(i) + " AS " + name
	}
	source := fmt.Sprintf("(%s\n) AS s (%s)", r.SQL, strings.Join(aliases, ", "))
	if r.Filter != nil {
		condition, err := r.Filter.condition(columns)
		if err != nil {
			return "", err
		}
		source = fmt.Sprintf("(SELECT *, (%s) AS wanted FROM %s) AS f WHERE f.wanted", condition, source)
	}
	query := "SELECT " + strings.Join(items, ", ") + " FROM " + source
	if r.Sort == nil {
		return query, nil
	}
	if r.Sort.Column < 0 || r.Sort.Column >= len(columns) {
		return "", errNoColumn
	}
	direction := "ASC"
	if r.Sort.Descending {
		direction = "DESC"
	}
	return fmt.Sprintf("%s ORDER BY %d %s NULLS LAST", query, r.Sort.Column+1, direction), nil
}

// alias returns the name that a column of the inner query has in the outer one.
func alias(column int) string { return fmt.Sprint("c", column) }

// condition returns the filter as an expression.
func (f filter) condition(columns []profile.Column) (string, error) {
	if f.Column == anyColumn && f.Operator == "contains" {
		tests := make([]string, len(columns))
		for i, c := range columns {
			tests[i] = contains(alias(i), c, f.Text)
		}
		return strings.Join(tests, " OR "), nil
	}
	if f.Column < 0 || f.Column >= len(columns) {
		return "", errNoColumn
	}
	x := alias(f.Column)
	switch {
	case f.Operator == "contains":
		return contains(x, columns[f.Column], f.Text), nil
	case f.Operator == "null":
		return x + " IS NULL", nil
	case f.Operator == "not null":
		return x + " IS NOT NULL", nil
	case !slices.Contains(comparisons, f.Operator):
		return "", fmt.Errorf("a filter has no operator %q", f.Operator)
	}
	value, err := f.operand(columns[f.Column])
	if err != nil {
		return "", err
	}
	return x + " " + f.Operator + " " + value, nil
}

// operand returns the text of the filter as a literal that can be compared with a column.
func (f filter) operand(c profile.Column) (string, error) {
	word := strings.ToLower(strings.TrimSpace(f.Text))
	if display.IsBlob(c.Type) { // the text is hex, as the grid shows it, or else the bytes themselves
		return fmt.Sprintf("UNHEX('%x')", sqltype.BlobOfText(f.Text)), nil
	}
	switch c.Role {
	case profile.RoleNumber:
		if word == "null" || json.Unmarshal([]byte(word), new(float64)) != nil {
			return "", fmt.Errorf("%s has numbers, and %q is not a number such as 12 or -0.5", c.Name, f.Text)
		}
		return word, nil
	case profile.RoleBool:
		if word != "true" && word != "false" {
			return "", fmt.Errorf("%s is true or false, not %q", c.Name, f.Text)
		}
		return word, nil
	}
	return stringLiteral(f.Text), nil
}

// contains returns the test whether the text that the grid shows for x has a part, in upper or
// lower case.
func contains(x string, c profile.Column, part string) string {
	text := "CAST(" + x + " AS STRING)"
	if display.IsBlob(c.Type) {
		text = fmt.Sprintf("CASE WHEN %[1]s IS NOT NULL THEN CONCAT(%s, HEX(%[1]s)) END", x, stringLiteral(hexPrefix))
	} else if scale := profile.Scale(c.Type); scale > 0 { // the grid adds trailing zeros
		text = fmt.Sprintf("RPAD(%[1]s, GREATEST(LENGTH(%[1]s), INSTR(%[1]s, '.') + %d), '0')", text, scale)
	}
	return fmt.Sprintf("CONTAINS(LOWER(%s), LOWER(%s))", text, stringLiteral(part))
}

// stringLiteral returns text as SQL. After E, a backslash begins an escape in every dialect.
func stringLiteral(text string) string {
	return "E'" + strings.NewReplacer("'", "''", `\`, `\\`, "\x00", `\0`).Replace(text) + "'"
}
