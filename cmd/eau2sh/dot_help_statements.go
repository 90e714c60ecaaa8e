package main

import (
	"fmt"
	"strings"
)

// statementHelp has an example of each common statement, and its page of the manual.
var statementHelp = []struct{ example, page string }{
	{"SELECT region, SUM(units) FROM sales WHERE price > 1 GROUP BY region ORDER BY 2 DESC LIMIT 10", "queries"},
	{"SELECT * FROM read_sor('sales.sor', names = ['day', 'region'], on_error = 'fail')", "sor"},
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
		if has || strings.EqualFold(word, "sql") {
			fmt.Fprintf(&text, "%s  -- docs/%s.md\n", s.example, s.page)
		}
	}
	return text.String()
}
