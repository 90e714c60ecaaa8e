package format

import (
	"bytes"
	"encoding/base64"
	"strings"
	"testing"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/ipc"
	pq "github.com/apache/arrow-go/v18/parquet"
	"github.com/apache/arrow-go/v18/parquet/file"
	"github.com/apache/arrow-go/v18/parquet/schema"
)

func schemaMessage(t testing.TB, typ arrow.DataType) []byte {
	var b bytes.Buffer
	if err := ipc.NewWriter(&b, ipc.WithSchema(arrow.NewSchema([]arrow.Field{{Name: "a", Type: typ}}, nil))).Close(); err != nil {
		t.Fatal(err)
	}
	return b.Bytes()
}

// parquetOfDurations returns a file with one duration, stored as pyarrow stores it: as an INT64,
// with its unit only in the Arrow schema.
func parquetOfDurations(t *testing.T, typ arrow.DataType, n int64) Reader {
	var b bytes.Buffer
	root := schema.MustGroup(schema.NewGroupNode("schema", pq.Repetitions.Required, schema.FieldList{schema.NewInt64Node("a", pq.Repetitions.Required, -1)}, -1))
	w := file.NewParquetWriter(&b, root)
	group, err := w.AppendRowGroupChecked()
	if err != nil {
		t.Fatal(err)
	}
	values, err := group.NextColumn()
	if err == nil {
		_, err = values.(*file.Int64ColumnChunkWriter).WriteBatch([]int64{n}, nil, nil)
	}
	if err != nil || w.AppendKeyValueMetadata("ARROW:schema", base64.StdEncoding.EncodeToString(schemaMessage(t, typ))) != nil || w.Close() != nil {
		t.Fatal("the file cannot be written", err)
	}
	r, err := openReader(t.Context(), "a.parquet", bytes.NewReader(b.Bytes()), smallLimits())
	if err != nil {
		t.Fatal(err)
	}
	return r
}

func TestParquetHasTheUnitOfDurationsInItsArrowSchema(t *testing.T) {
	files := []Reader{parquetOfDurations(t, arrow.FixedWidthTypes.Duration_us, 7), parquetOfDurations(t, arrow.FixedWidthTypes.Duration_ns, 5)}
	r := newMultiFile([]string{"a", "b"}, files, "", nil)
	if got := typedValues(t, r); !strings.Contains(got, "7000") || strings.Contains(got, "5000") {
		t.Errorf("the values are %s", got)
	}
	if s := r.ChunkStats(0, 0); s.Max.Valid && s.Max.Int != 7000 {
		t.Errorf("the maximum is %v", s.Max)
	}
}

func FuzzArrowSchemaOfParquet(f *testing.F) {
	f.Add(schemaMessage(f, arrow.ListOf(arrow.FixedWidthTypes.Duration_s)))
	f.Fuzz(func(t *testing.T, message []byte) {
		for _, own := range durationsOf(decodeSchema(base64.StdEncoding.EncodeToString(message))) {
			for _, unit := range own {
				if unit < arrow.Second || unit > arrow.Nanosecond {
					t.Errorf("unit %d", unit)
				}
			}
		}
	})
}
