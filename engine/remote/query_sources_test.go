package remote

import (
	"errors"
	"testing"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine/internal/sql"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/engine/internal/statement"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

func FuzzSentRows(f *testing.F) {
	rows := &sql.GoRows{Name: "structs"}
	rows.Schema.Add("at", sqltype.ListOf(sqltype.GoTime.Type()))
	for _, index := range []int{-1, 0, 1} {
		f.Add(cluster.Encode(describeRows(index, rows)))
	}
	f.Add([]byte(`{"columns":["YQ=="]}`))
	f.Fuzz(func(t *testing.T, request []byte) {
		var r sentRows
		params, session := make([]syntax.Arg, 1), &statement.Session{Client: new(statement.Client)}
		if cluster.Decode(request, &r) != nil || r.bind(params, session) != nil {
			return
		}
		err := params[0].Code.Value.(*sql.GoRows).ScanAll(t.Context(), nil)
		if !errors.Is(err, statement.ErrClientFile) {
			t.Errorf("rows without their file: %v", err)
		}
	})
}
