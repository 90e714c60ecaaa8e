package sqltest

import "testing"

func TestSubscriptOfJSONWarnsInDuckDB(t *testing.T) {
	expectEverywhere(t, "duckdb", `
		SELECT ('[7, 8]'::JSON)[1] => 7
		SELECT ('[7, 8]'::JSON)[1] => warning: j -> n
		SELECT j.a[i] FROM (SELECT '{"a": [7]}'::JSON AS j), range(2) r(i) => warning: j -> n`)
}
