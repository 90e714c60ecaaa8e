package main

import (
	"strings"
	"testing"
)

func TestReportShowsFailuresAndSlowTests(t *testing.T) {
	const events = `{"Action":"build-output","Output":"syntax error\n"}
{"Action":"output","Package":"m/b","Test":"TestGood","Output":"chatter\n"}
{"Action":"pass","Package":"m/b","Test":"TestGood/parallel","Elapsed":4}
{"Action":"pass","Package":"m/b","Test":"TestGood","Elapsed":1}
{"Action":"output","Package":"m/a","Output":"PASS\n"}
{"Action":"output","Package":"m/a","Output":"ok m/a\n"}
{"Action":"pass","Package":"m/a","Elapsed":9}
{"Action":"output","Package":"m/b","Test":"TestBad","Output":"=== RUN TestBad\n"}
{"Action":"output","Package":"m/b","Test":"TestBad","Output":"got 1\n"}
{"Action":"fail","Package":"m/b","Test":"TestBad","Elapsed":2}
{"Action":"output","Package":"m/b","Test":"TestHangs","Output":"timed out\n"}
{"Action":"fail","Package":"m/b"}
not JSON
`
	const want = "syntax error\nok m/a\ngot 1\ntimed out\nnot JSON\n" +
		"== the slowest tests\n   4.0 s  b.TestGood\n   2.0 s  b.TestBad\n"
	var out strings.Builder
	report(&out, strings.NewReader(events))
	if out.String() != want {
		t.Errorf("got\n%swant\n%s", &out, want)
	}
}
