package memory

import (
	"strings"
	"testing"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/enginetest"
)

func TestAListOfTenMillionElementsFitsOrIsRefused(t *testing.T) {
	for _, q := range []string{
		"SELECT LIST_SUM(l) AS s FROM (SELECT LIST(i) AS l FROM RANGE(10000000) r(i))",
		"SELECT LIST_SUM(LIST_TRANSFORM(RANGE(10000000), lambda x: x + 0)) AS s",
	} {
		roomy, tight := OpenEngine(t, Options{Memory: 2 << 30}), OpenEngine(t, Options{Memory: 32 << 20})
		if got := Text(t, roomy, q, false); !strings.Contains(got, "49999995000000") {
			t.Errorf("%s gives %s", q, Head(got))
		}
		if got := Text(t, tight, q, false); !strings.Contains(got, "memory") {
			t.Errorf("with 32 MiB, %s gives %s", q, Head(got))
		}
	}
}
