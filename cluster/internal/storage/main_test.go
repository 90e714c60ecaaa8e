package storage

import (
	"fmt"
	"testing"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/tools/nodetest"
)

func TestMain(m *testing.M) { nodetest.VerifyTestMain(m) }

var sampleFields = []column.Field{
	{Name: "count", Type: column.Int},
	{Name: "kind", Type: column.String}, // with a dictionary
	{Name: "flag", Type: column.Bool},
	{Name: "ratio", Type: column.Float},
	{Name: "note", Type: column.String}, // without a dictionary
}

// sampleChunks returns four chunks with the columns of sampleFields. Each has some NULLs.
func sampleChunks() (chunks [][]*column.Array, dicts []*column.Dict) {
	kinds := column.NewDictBuilder(0)
	for first := 0; first < 100; first += 30 {
		var arrays []*column.Array
		for col, dict := range []*column.DictBuilder{nil, kinds, nil, nil, nil} {
			b := column.NewBuilder(sampleFields[col].Type, dict)
			b.Append(column.Null(sampleFields[col].Type))
			for row := first + 1; row < min(first+30, 100); row++ {
				b.Append([]column.Value{
					column.IntValue(int64(row) << 33), column.StringValue(fmt.Sprint("kind ", row%4)), column.BoolValue(row%2 == 0),
					column.FloatValue(float64(row) / 7), column.StringValue(fmt.Sprint("\xff ", row)),
				}[col])
			}
			arrays = append(arrays, b.Finish())
		}
		chunks = append(chunks, arrays)
	}
	return chunks, []*column.Dict{nil, kinds.Dict(), nil, nil, nil}
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
