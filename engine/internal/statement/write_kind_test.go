package statement

import (
	"testing"

	"github.com/eau2db/eau2/cluster"
)

func TestTheKindOfAnInsert(t *testing.T) {
	keys := []cluster.UniqueKey{{Columns: []string{"id"}}}
	strict, history := &cluster.Schema{Strict: true}, &cluster.Schema{History: "1 day"}
	identity := &cluster.Schema{Columns: []cluster.Column{{Identity: cluster.IdentityAlways}}}
	for want, all := range map[insertKind][]insertFacts{
		plainAppend: {
			{}, {hasQuery: true}, {schema: strict}, {schema: history}, {schema: &cluster.Schema{Keys: keys}},
		},
		queryAppend: {{schema: strict, hasQuery: true}, {schema: history, hasQuery: true}},
		transactionInsert: {
			{inTransaction: true}, {inTransaction: true, schema: strict, hasQuery: true}, {schema: identity},
			{schema: &cluster.Schema{Enforced: true, Keys: keys}, hasQuery: true},
		},
	} {
		for i, facts := range all {
			if got := facts.kind(); got != want {
				t.Errorf("case %d of kind %d has kind %d", i, want, got)
			}
		}
	}
}
