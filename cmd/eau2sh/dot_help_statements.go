package main

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/internal/match"
)

// statementHelp has an example of each common statement, and its page of the manual.
var statementHelp = []struct{ example, page string }{
	{"SELECT region, SUM(units) FROM sales WHERE price > 1 GROUP BY region ORDER BY 2 DESC LIMIT 10", "queries"},
	{"SELECT * FROM read_sor('sales.sor', names = ['day', 'region'], on_error = 'fail')", "sor"},
	{"SELECT * FROM read_csv('sales.csv', header = true, delim = ';')", "csv"},
	{"SELECT * FROM read_json('events.jsonl')", "json"},
	{"SELECT * FROM read_parquet('sales/*.parquet', filename = true)", "parquet"},
	{"SELECT * FROM read_xlsx('sales.xlsx', sheet = 'May')", "excel"},
	{"SELECT * FROM sales LEFT JOIN products USING (product)", "joins"},
	{"PIVOT sales ON product USING SUM(units) GROUP BY region", "windows"},
	{"LOAD 'sales.csv' INTO sales", "loading"},
	{"COPY sales TO 'sales.parquet'", "writing"},
	{"CREATE TABLE big AS SELECT * FROM sales WHERE units > 10", "tables"},
	{"INSERT INTO big SELECT * FROM sales", "tables"},
	{"DROP TABLE big", "tables"},
	{"UPDATE sales SET price = 0.6 WHERE product = 'apple'", "changes"},
	{"DELETE FROM sales WHERE returned", "changes"},
	{"ALTER TABLE sales RENAME COLUMN units TO amount", "changes"},
	{"BEGIN, COMMIT, ROLLBACK", "changes"},
	{"UNDROP TABLE big", "undo"},
	{"DESCRIBE sales", "inspecting"},
	{"SUMMARIZE sales", "inspecting"},
	{"EXPLAIN ANALYZE SELECT COUNT(*) FROM sales", "inspecting"},
	{"SHOW TABLES, SHOW FUNCTIONS, SHOW QUERIES", "inspecting"},
	{"SET dialect = duckdb", "settings"},
	{"ATTACH 'shop.db' AS shop", "attach"},
	{"BACKUP INTO 'backups'", "backup"},
	{"RESTORE TABLE sales FROM 'backups'", "backup"},
}

// tableFunctions are those that neither statementHelp nor the engine's list of functions has.
const tableFunctions = "delta_scan duckdb_columns duckdb_indexes duckdb_schemas duckdb_sequences " +
	"duckdb_tables duckdb_views glob iceberg_scan json_each json_populate_record " +
	"json_populate_recordset json_to_record json_to_recordset loaded_files parquet_metadata " +
	"parquet_scan parquet_schema read_csv_auto read_json_auto read_json_objects " +
	"read_json_objects_auto read_ndjson read_ndjson_auto read_ndjson_objects read_text sniff_csv"

// helpOfStatements returns the lines about the statements that have a keyword, or about all for
// "sql".
func helpOfStatements(word string) string {
	var text strings.Builder
	for _, s := range statementHelp {
		has := word != "" && strings.Contains(" "+strings.ReplaceAll(s.example, ",", "")+" ", " "+strings.ToUpper(word)+" ")
		has = has || strings.Contains(s.example, "FROM "+strings.ToLower(word)+"(")
		if has || strings.EqualFold(word, "sql") {
			fmt.Fprintf(&text, "%s  -- docs/%s.md\n", s.example, s.page)
		}
	}
	return text.String()
}

// helpOfFunctions returns the lines about the function that a pattern names. If there is none, and
// orLike is set, it returns those about all functions with such names.
func helpOfFunctions(functions []engine.FunctionInfo, pattern string, orLike bool) string {
	pattern = strings.TrimRight(pattern, "() ")
	isNamed := func(name string) bool { return strings.EqualFold(name, pattern) }
	var named, like strings.Builder
	for _, f := range functions {
		if slices.ContainsFunc(namesOf(f), isNamed) {
			fmt.Fprintf(&named, "%s  -- %s\n", f.Usage, descriptionOf(f))
		} else if orLike && matchesFunction(pattern, f) {
			fmt.Fprintf(&like, "%s  -- %s\n", f.Usage, descriptionOf(f))
		}
	}
	if slices.ContainsFunc(strings.Fields(tableFunctions), isNamed) {
		fmt.Fprintf(&named, "SELECT * FROM %s(…)  -- docs/functions.md\n", strings.ToLower(pattern))
	}
	if rest, ok := strings.CutPrefix(strings.ToUpper(pattern), "JSONB_"); ok && named.Len() == 0 {
		named.WriteString(helpOfFunctions(functions, "JSON_"+rest, false)) // each has both names
	}
	return cmp.Or(named.String(), like.String())
}

// namesOf returns the name of a function, and its aliases.
func namesOf(f engine.FunctionInfo) []string {
	return append([]string{f.Name}, strings.Fields(f.Aliases)...)
}

// matchesFunction reports whether a pattern matches one of the names of a function.
func matchesFunction(pattern string, f engine.FunctionInfo) bool {
	return slices.ContainsFunc(namesOf(f), func(name string) bool { return matches(pattern, name) })
}

// descriptionOf returns what a function does, and its aliases. Some have these in Doc already.
func descriptionOf(f engine.FunctionInfo) string {
	if f.Aliases == "" {
		return f.Doc
	}
	also := "; also " + strings.ReplaceAll(f.Aliases, " ", ", ")
	return strings.TrimSuffix(f.Doc, also) + also
}

// errNoHelp returns the error for a pattern that nothing is like.
func errNoHelp(functions []engine.FunctionInfo, pattern string) error {
	var known []string
	for _, c := range dotCommands() {
		known = append(known, c.name)
	}
	for _, f := range functions {
		known = append(known, namesOf(f)...)
	}
	hint := ""
	if near := match.Nearest(pattern, known); near != "" {
		hint = "\ndid you mean " + near + "?"
	}
	return fmt.Errorf("no command is like %q: .help lists them all, and .functions the functions%s", pattern, hint)
}
