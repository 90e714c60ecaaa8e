package main

import (
	"cmp"
	"fmt"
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
	var named, like strings.Builder
	for _, f := range functions {
		if strings.EqualFold(f.Name, pattern) {
			fmt.Fprintf(&named, "%s  -- %s\n", f.Usage, f.Doc)
		} else if orLike && matches(pattern, f.Name) {
			fmt.Fprintf(&like, "%s  -- %s\n", f.Usage, f.Doc)
		}
	}
	return cmp.Or(named.String(), like.String())
}

// errNoHelp returns the error for a pattern that nothing is like.
func errNoHelp(functions []engine.FunctionInfo, pattern string) error {
	var known []string
	for _, c := range dotCommands() {
		known = append(known, c.name)
	}
	for _, f := range functions {
		known = append(known, f.Name)
	}
	hint := ""
	if near := match.Nearest(pattern, known); near != "" {
		hint = "\ndid you mean " + near + "?"
	}
	return fmt.Errorf("no command is like %q: .help lists them all, and .functions the functions%s", pattern, hint)
}
