package parquet

import (
	"bytes"
	"strings"
	"testing"

	"github.com/eau2db/eau2/internal/types/sqltype"
)

func TestShapesOfColumns(t *testing.T) {
	deep := strings.Repeat("optional group a { ", 70) + "optional int32 b" + strings.Repeat(" }", 70)
	for schema, want := range map[string]string{
		"repeated int32 a": "INT[]",
		"optional group a (LIST) { repeated group list { optional binary s (UTF8) } }":                     "STRING[]",
		"optional group a (LIST) { repeated group array { repeated double b } }":                           "STRUCT(b FLOAT[])[]",
		"optional group a (MAP) { repeated group map { required int32 key optional int32 value (DATE) } }": "MAP(INT, DATE)",
		"optional group a (MAP) { repeated group map { required binary key (UTF8) } }":                     "STRING[]",
		"optional group a { optional boolean b optional group c (LIST) { repeated int64 array } }":         "STRUCT(b BOOL, c INT[])",
		deep: strings.Repeat("STRUCT(a ", sqltype.MaxDepth) + "JSON" + strings.Repeat(")", sqltype.MaxDepth),
	} {
		leaves := strings.Count(schema, "optional ") + strings.Count(schema, "required ") + strings.Count(schema, "repeated ") - strings.Count(schema, "group ")
		file := made{schema: schema, columns: make([]madeColumn, leaves)}.file(t)
		f, err := Open(bytes.NewReader(file), int64(len(file)))
		if err != nil {
			t.Fatalf("%s: %v", schema, err)
		}
		got := f.Kinds().At(0).Type()
		if _, err := sqltype.DecodeType(got.Encode()); err != nil || got.String() != want {
			t.Errorf("%s: %v, not %s; %v", schema, got, want, err)
		}
	}
}
