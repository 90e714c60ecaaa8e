package sqltest

import "testing"

func TestInTakesAllRowsOfASubqueryInMoreParentheses(t *testing.T) {
	expectEverywhere(t, "duckdb", `
		SELECT 1 NOT IN ((SELECT 1 WHERE false)), 2 IN (((FROM range(3)))), (1, 2) IN ((SELECT 1, 2)) => true true true
		SELECT list_filter([1, 2], x -> x IN ((SELECT 1)))[-1], len(list_filter([1, 2], x -> x NOT IN ((FROM range(0))))) => 1 2
		SELECT 2 IN ((SELECT 1), (SELECT 2)), 2 IN ((SELECT 1) + 1) => true true
		SELECT 1 IN ((SELECT '1'::TEXT)), 'true' IN ((SELECT true)), '[a]' IN ((SELECT ['a'])) => true true true
		SELECT '2024-1-5' IN ((SELECT DATE '2024-01-05')), 0.1 IN ((SELECT 0.1::FLOAT)) => true true`)
}
