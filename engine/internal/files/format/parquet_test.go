package format

import (
	"bytes"
	"errors"
	"strings"
	"testing"

	"github.com/apache/arrow-go/v18/parquet/file"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

func TestTypedParquetMarksValidJSON(t *testing.T) {
	text := sqltype.Type{Storage: column.String}
	record := sqltype.StructOf(
		sqltype.Member{Name: "m", Type: sqltype.MapOf(text, sqltype.AnyJSON)},
		sqltype.Member{Name: "s", Type: text},
		sqltype.Member{Name: "l", Type: sqltype.ListOf(sqltype.AnyJSON)})
	for _, c := range []struct {
		typing Typing
		typ    sqltype.Type
		values []string // one for each row group
		want   string
	}{
		{Typed, sqltype.AnyJSON, []string{`{"a":1}`, `"x"`}, "JSON"},
		{Typed, sqltype.AnyJSON, []string{"1", "oops", "2"}, "String"},
		{Untyped, sqltype.AnyJSON, []string{"1"}, "String"},
		{Typed, text, []string{"1"}, "String"},
		{Typed, record, []string{`{"m":{"1":[1]},"s":"1","l":[1,null,{}]}`}, "String JSON String JSON"},
	} {
		var out bytes.Buffer
		o := Options{Converter: Converter{Typing: c.typing, Kinds: sqltype.Kinds{c.typ.Kind}}}
		o.Parquet.GroupRows = 1
		w, err := newParquet(&out, []column.Field{{Name: "j", Type: column.String}}, o)
		if err != nil {
			t.Fatal(err)
		}
		rows := vector.NewBatch(len(c.values), []*vector.Vec{{Type: column.String, Str: c.values}})
		if err := errors.Join(w.Write(rows), w.Close()); err != nil {
			t.Fatal(err)
		}
		r, err := file.NewParquetReader(bytes.NewReader(out.Bytes()))
		if err != nil {
			t.Fatal(err)
		}
		var types []string
		for i := range r.MetaData().Schema.NumColumns() {
			types = append(types, r.MetaData().Schema.Column(i).LogicalType().String())
		}
		if got := strings.Join(types, " "); got != c.want {
			t.Errorf("%v: got %s, want %s", c.values, got, c.want)
		}
	}
}

func TestParquetWarnsOfTheFirstLostValue(t *testing.T) {
	var warnings []string
	o := Options{Converter: Converter{Typing: Typed, Kinds: sqltype.Kinds{sqltype.Date}}}
	o.Parquet.GroupRows = 1
	o.Warn = func(text string) { warnings = append(warnings, text) }
	days := strings.Fields("2024-01-31 first" + strings.Repeat(" later", 50))
	rows := vector.NewBatch(len(days), []*vector.Vec{{Type: column.String, Str: days}})
	written(t, "parquet", o, []string{"day"}, rows)
	if len(warnings) != 1 || !strings.Contains(warnings[0], "first") {
		t.Errorf("the warnings are %q", warnings)
	}
}
