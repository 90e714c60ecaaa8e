package pgwire_test

import "testing"

func TestOperatorsOfJSONBTakeParameters(t *testing.T) {
	c := newNode(t).connect(t, "", "CREATE TABLE t (doc jsonb)", `INSERT INTO t VALUES ('{"a": 1, "l": ["x"]}'), ('{"a": 2}'), (NULL)`)
	for _, test := range []struct {
		condition string
		value     any
		want      int
	}{
		{"doc @> $1", map[string]any{"a": 1}, 1},
		{"$1 <@ doc", `{}`, 2},
		{"doc ? $1", "l", 1},
		{"doc -> 'l' ? $1", "x", 1},
		{"$1 ? 'k'", `{"k": null}`, 3},
		{"doc ?| $1", []string{"l", "a"}, 2},
		{"doc ?& $1", []string{"l", "a"}, 1},
		{"jsonb_exists_any(doc, $1)", []string{"l", "z"}, 1},
		{"(doc || $1) ? 'b'", map[string]any{"b": 1}, 2},
		{"doc - $1 = '{}'", "a", 1},
		{"doc #- $1 = '{}'", []string{"a"}, 1},
		{"doc @? $1", "$.l[0]", 1},
		{"jsonb_set(doc, $1, '1') ? 'z'", []string{"z"}, 2},
		{"jsonb_set(doc, '{z}', $1) @@ '$.z.b == 1'", map[string]any{"b": 1}, 2},
	} {
		var got int
		if err := c.QueryRow(t.Context(), "SELECT count(*) FROM t WHERE "+test.condition, test.value).Scan(&got); err != nil || got != test.want {
			t.Errorf("%s: got %d, %v, want %d", test.condition, got, err, test.want)
		}
	}
}
