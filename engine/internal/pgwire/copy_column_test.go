package pgwire_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/internal/enginetest"
)

func TestCopyReadsAmountsWithTheSeparatorOfTheirColumn(t *testing.T) {
	e := enginetest.OpenEngine(t, engine.Options{})
	c := copyClients(t, e)().login()
	far := strings.Repeat("0\n", 9000)
	for i, test := range []struct{ data, notice, sum string }{
		{"4.000\n1.100,25\n0,75\n", "", "5101"},
		{"0,5\n0,5\n" + far + "4.000\n", "", "4001"},
		{"4.000\n3.000\n", "", "7"},
		{"4.000\n" + far + "0,5\n0,5\n", "notice ", "5"},
		{"4.000\n0.5\n0,5\n", "notice ", "5"},
		{"4.000\n0,5\n" + far + "0.5\n", "notice ", "4001"},
	} {
		c.want("CREATE TABLE in[0]", fmt.Sprintf("CREATE TABLE t%d (x numeric); COPY t%[1]d FROM STDIN", i))
		c.want(fmt.Sprintf("%sCOPY %d I", test.notice, strings.Count(test.data, "\n")), []byte(test.data), copyDone)
		enginetest.Expect(t, e, fmt.Sprintf("SELECT CAST(SUM(x) AS BIGINT) FROM t%d => %s", i, test.sum))
	}
}
