package parquet

import (
	"bytes"
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/apache/arrow-go/v18/arrow"
	"github.com/apache/arrow-go/v18/arrow/array"
	"github.com/apache/arrow-go/v18/arrow/memory"
	other "github.com/apache/arrow-go/v18/parquet"
	"github.com/apache/arrow-go/v18/parquet/pqarrow"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/tools/testsize"
	"github.com/eau2db/eau2/internal/types/jsontext"
	"github.com/eau2db/eau2/internal/types/shapes"
)

// randomJSON returns a value of a type, as eau2 writes it.
func randomJSON(r *rand.Rand, t arrow.DataType) string {
	if r.IntN(6) == 0 {
		return "null"
	}
	var parts []string
	switch t := t.(type) {
	case *arrow.StructType:
		for _, f := range t.Fields() {
			parts = append(parts, strconv.Quote(f.Name)+":"+randomJSON(r, f.Type))
		}
		return "{" + strings.Join(parts, ",") + "}"
	case *arrow.ListType:
		for range r.IntN(5) {
			parts = append(parts, randomJSON(r, t.Elem()))
		}
		return "[" + strings.Join(parts, ",") + "]"
	case *arrow.StringType:
		return strconv.Quote(strings.Repeat("a", r.IntN(9)))
	case *arrow.BooleanType:
		return fmt.Sprint(r.IntN(2) == 0)
	case *arrow.Date32Type:
		return fmt.Sprintf(`"2024-01-1%d"`, r.IntN(9))
	case *arrow.Float64Type:
		return fmt.Sprint(r.IntN(9), ".5")
	}
	return fmt.Sprint(r.IntN(300))
}

// partsOf returns what a leaf should have for some texts.
func partsOf(texts []string, l shapes.Leaf) (want []string) {
	outer, rest, listed := strings.Cut(l.Path, shapes.Elements)
	path, _ := jsontext.ParsePath(outer)
	inner, _ := jsontext.ParsePath("$" + rest)
	for _, text := range texts {
		part, _ := path.Find(text)
		switch {
		case part == "" || part == "null":
			part = "NULL"
		case l.Length:
			part = fmt.Sprint(jsontext.Len(part))
		case listed:
			var elements []string
			for _, element := range jsontext.Members(part) {
				element, _ = inner.Find(element)
				elements = append(elements, cmp.Or(element, "null"))
			}
			part = "[" + strings.Join(elements, ",") + "]"
		}
		want = append(want, jsontext.Text(part))
	}
	return want
}

func TestLeavesHaveThePartsOfTheText(t *testing.T) {
	field := func(name string, t arrow.DataType) arrow.Field {
		return arrow.Field{Name: name, Type: t, Nullable: true}
	}
	ints := arrow.ListOf(arrow.PrimitiveTypes.Int64)
	item := arrow.StructOf(field("grid", arrow.ListOf(ints)), field("s", arrow.BinaryTypes.String), field("day", arrow.FixedWidthTypes.Date32),
		field("a.b", arrow.StructOf(field("ok", arrow.FixedWidthTypes.Boolean), field("f", arrow.PrimitiveTypes.Float64))))
	typ := arrow.StructOf(field("item", item), field("items", arrow.ListOf(item)), field("ints", ints))
	for seed := range testsize.Of[uint64](2, 8, 8) {
		r := rand.New(rand.NewPCG(seed, 1))
		var rows []string
		for range 150 {
			rows = append(rows, randomJSON(r, typ))
		}
		a, _, err := array.FromJSON(memory.DefaultAllocator, typ, strings.NewReader("["+strings.Join(rows, ",")+"]"))
		if err != nil {
			t.Fatal(err)
		}
		var file bytes.Buffer
		table := array.NewTableFromSlice(arrow.NewSchema([]arrow.Field{field("x", typ)}, nil), [][]arrow.Array{{a}})
		props := other.NewWriterProperties(other.WithDictionaryDefault(seed&1 == 0), other.WithDataPageVersion(other.DataPageVersion(seed>>1&1)),
			other.WithDictionaryPageSizeLimit(40<<(seed&4*2)), other.WithDataPageSize(30), other.WithBatchSize(7))
		if err := pqarrow.WriteTable(table, &file, 1000, props, pqarrow.DefaultWriterProps()); err != nil {
			t.Fatal(err)
		}
		f, err := Open(bytes.NewReader(file.Bytes()), int64(file.Len()))
		if err != nil || len(f.Leaves()) < 12 {
			t.Fatal(f, err)
		}
		f.chunks = []chunk{{0, 0, 1}, {0, 1, 60}, {0, 61, 2}, {0, 63, 87}}
		d := NewDecoder()
		for i, l := range append([]shapes.Leaf{{Path: "$"}}, f.Leaves()...) {
			for _, c := range append(r.Perm(4), 0, 1, 2, 3) {
				texts, some := rows[f.chunks[c].lo:][:f.chunks[c].n], []int32(nil)
				if !l.Length && len(texts) > 9 && r.IntN(2) == 0 {
					texts, some = []string{texts[3], texts[4], texts[50]}, []int32{3, 4, 50}
				}
				a, err := f.Decode(t.Context(), d, c, i, some)
				if err != nil {
					t.Fatal(seed, l, err)
				}
				var got []string
				for a = a.Texts(); len(got) < a.N; {
					got = append(got, shownValue(a.Value(len(got))))
				}
				if want := partsOf(texts, l); !slices.Equal(got, want) {
					t.Fatalf("seed %d, chunk %d, %+v:\n%q, not\n%q", seed, c, l, got, want)
				}
			}
		}
		d.Close()
	}
}

func shownValue(v column.Value) string {
	if !v.Valid {
		return "NULL"
	}
	return strings.Clone(v.String())
}
