package sqltest

import (
	"strings"
	"testing"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

func TestDeepMembersHaveTheirValues(t *testing.T) {
	for _, depth := range []int{31, 32, 33, 62} {
		deep := strings.NewReplacer("<", strings.Repeat("{k: ", depth), ">>", strings.Repeat("}", depth),
			"#", "s"+strings.Repeat(".k", depth))
		Expect(t, OpenEngine(t, Options{}), deep.Replace(`
			CREATE TABLE t AS SELECT <{n: 5, l: [1, 2]}>> AS s
			INSERT INTO t VALUES (<{n: 6, l: [3]}>>)
			SELECT #.n, LEN(#.l), #.l[1] FROM t => 5 2 1; 6 1 3
			SELECT COUNT(*) FROM t WHERE #.n = 6 => 1`))
	}
}
