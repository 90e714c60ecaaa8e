package pgwire_test

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5/pgproto3"

	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

func TestCopyReadsAmountsWithTheSeparatorOfTheirColumn(t *testing.T) {
	e := enginetest.OpenEngine(t, engine.Options{})
	c := copyClients(t, e)().login()
	far := strings.Repeat("0\n", 9000)
	for i, test := range []struct{ data, notice, sum string }{
		{"4.000\n1.100,25\n0,75\n", "notice ", "5101"},
		{"0,5\n0,5\n" + far + "4.000\n", "notice ", "5"},
		{"1.000,5\n0,5\n" + far + "4.000\n", "notice ", "5001"},
		{"3.125\n2.375\n1,5\n", "notice ", "7"},
		{"4.000\n3.000\n", "", "7"},
		{"4.000\n" + far + "0,5\n0,5\n", "notice ", "5"},
		{"4.000\n0.5\n0,5\n", "notice ", "5"},
		{"4.000\n0,5\n" + far + "0.5\n", "notice ", "5"},
	} {
		c.want("CREATE TABLE in[0]", fmt.Sprintf("CREATE TABLE t%d (x numeric); COPY t%[1]d FROM STDIN", i))
		c.want(fmt.Sprintf("%sCOPY %d I", test.notice, strings.Count(test.data, "\n")), []byte(test.data), copyDone)
		enginetest.Expect(t, e, fmt.Sprintf("SELECT CAST(SUM(x) AS BIGINT) FROM t%d => %s", i, test.sum))
	}
}

func TestTraceGetsTheWarningsThatAClientWasSent(t *testing.T) {
	traced := make(chan string, 1)
	trace := func(ctx context.Context, _ engine.StatementInfo) (context.Context, func(engine.StatementInfo)) {
		return ctx, func(s engine.StatementInfo) {
			if strings.HasPrefix(s.Text, "SELECT 1") {
				traced <- s.Warnings
			}
		}
	}
	e := enginetest.OpenEngine(t, engine.Options{Trace: trace})
	path := enginetest.WriteFile(t, "a.csv", "k,due\n1,2023-05-01\n2,n/a\n3,2023-05-02\n")
	enginetest.RunAll(t, e, "LOAD '"+path+"' INTO t")
	c := copyClients(t, e)().login()
	c.Send(&pgproto3.Query{String: "SELECT 1 FROM t ORDER BY due"})
	if err := c.Flush(); err != nil {
		t.Fatal(err)
	}
	if got := <-traced; !strings.Contains(got, "n/a") {
		t.Errorf("the warnings are %q", got)
	}
}
