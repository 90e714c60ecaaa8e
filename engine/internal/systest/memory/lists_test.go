package memory

import (
	"fmt"
	"strings"
	"testing"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

func TestAListOfTenMillionElementsFitsOrIsRefused(t *testing.T) {
	scale := testsize.Of[int64](8, 1, 1)
	count, budget := 10_000_000/scale, 32<<20/scale
	for _, q := range []string{
		"SELECT LIST_SUM(l) AS s FROM (SELECT LIST(i) AS l FROM RANGE(%d) r(i))",
		"SELECT LIST_SUM(LIST_TRANSFORM(RANGE(%d), lambda x: x + 0)) AS s",
	} {
		q = fmt.Sprintf(q, count)
		roomy, tight := OpenEngine(t, Options{Memory: 2 << 30}), OpenEngine(t, Options{Memory: budget})
		if got := Text(t, roomy, q, false); !strings.Contains(got, fmt.Sprint(count*(count-1)/2)) {
			t.Errorf("%s gives %s", q, Head(got))
		}
		if got := Text(t, tight, q, false); !strings.Contains(got, "memory") {
			t.Errorf("with %d bytes, %s gives %s", budget, q, Head(got))
		}
	}
}
