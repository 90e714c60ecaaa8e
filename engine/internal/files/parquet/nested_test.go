package parquet

import (
	"bytes"
	"errors"
	"slices"
	"strings"
	"testing"
)

// TestListsAndMapsOfAllAges has the schemas of LogicalTypes.md of the format, and some that are
// stranger.
func TestListsAndMapsOfAllAges(t *testing.T) {
	numbers := func(reps, defs string, values ...int32) madeColumn {
		return madeColumn{pages: []madePage{{reps, defs, ints32(values...)}}}
	}
	words := func(reps, defs string, values ...string) madeColumn {
		return madeColumn{pages: []madePage{{reps, defs, strs(values...)}}}
	}
	for _, test := range []struct {
		schema  string
		columns []madeColumn
		want    []string
	}{
		{"optional group a (LIST) { repeated int32 element }", []madeColumn{numbers("010", "220", 1, 2)}, []string{"[1,2]", "NULL"}},
		{"optional group a (LIST) { repeated group element { required binary str (UTF8) required int32 num } }",
			[]madeColumn{words("01", "22", "x", "y"), numbers("01", "22", 1, 2)}, []string{`[{"str":"x","num":1},{"str":"y","num":2}]`}},
		{"optional group a (LIST) { repeated group array (LIST) { repeated int32 array } }", []madeColumn{numbers("021100", "333210", 1, 2, 3)},
			[]string{"[[1,2],[3],[]]", "[]", "NULL"}},
		{"optional group a (LIST) { repeated group array (LIST) { repeated group array (LIST) { repeated int32 array } } }",
			[]madeColumn{numbers("0321", "4444", 1, 2, 3, 4)}, []string{"[[[1,2],[3]],[[4]]]"}},
		{"optional group a (LIST) { repeated group array (MAP) { repeated group map { required binary key (UTF8) optional int32 value } } }",
			[]madeColumn{words("021", "333", "x", "y", "z"), numbers("021", "443", 1, 2)}, []string{`[{"x":1,"y":2},{"z":null}]`}},
		{"optional group a (LIST) { repeated group array { repeated int32 b } }", []madeColumn{numbers("021", "333", 1, 2, 3)}, []string{`[{"b":[1,2]},{"b":[3]}]`}},
		{"optional group a (LIST) { repeated group array { required binary str (UTF8) } }", []madeColumn{words("01", "22", "x", "y")}, []string{`[{"str":"x"},{"str":"y"}]`}},
		{"optional group a (LIST) { repeated group a_tuple { required binary str (UTF8) } }", []madeColumn{words("0", "2", "x")}, []string{`[{"str":"x"}]`}},
		{"optional group a (LIST) { repeated group element { optional binary str (UTF8) } }", []madeColumn{words("01", "32", "x")}, []string{`["x",null]`}},
		{"optional group a (LIST) { repeated group list { optional group element { } optional int32 b } }", []madeColumn{numbers("01", "32", 7)}, []string{"[7,null]"}},
		{"repeated int32 a", []madeColumn{numbers("010", "110", 1, 2)}, []string{"[1,2]", "[]"}},
		{"optional group a (MAP) { repeated group map { required binary str (UTF8) required int32 num } }",
			[]madeColumn{words("01", "22", "x", "y"), numbers("01", "22", 1, 2)}, []string{`{"x":1,"y":2}`}},
		{"optional group a (MAP_KEY_VALUE) { repeated group map { required int32 key optional int32 value } }",
			[]madeColumn{numbers("0", "2", 5), numbers("0", "2")}, []string{`{"5":null}`}},
		{"optional group a (MAP) { repeated group key_value { required binary key (UTF8) } }", []madeColumn{words("0100", "2210", "x", "y")}, []string{`["x","y"]`, "[]", "NULL"}},
		{"optional group a (MAP) { required group map { required binary key (UTF8) required int32 value } }",
			[]madeColumn{words("", "11", "x", "y"), numbers("", "11", 1, 2)}, []string{`{"map":{"key":"x","value":1}}`, `{"map":{"key":"y","value":2}}`}},
		{"optional group a { optional group none { } required int32 b }", []madeColumn{numbers("", "10", 1)}, []string{`{"b":1}`, "NULL"}},
	} {
		file := made{rows: len(test.want), schema: test.schema, columns: test.columns}.file(t)
		f, err := Open(bytes.NewReader(file), int64(len(file)))
		if err != nil {
			t.Errorf("%s: %v", test.schema, err)
			continue
		}
		if got, err := texts(f, 0); err != nil || !slices.Equal(got, test.want) {
			t.Errorf("%s: %q, not %q; %v", test.schema, got, test.want, err)
		}
	}
}

func TestAGroupWithoutFieldsIsNoColumn(t *testing.T) {
	file := made{rows: 1, schema: "optional group none { } optional int32 a optional group deep { required group deeper { } }",
		columns: []madeColumn{flat("1", ints32(7), madeStats{})}}.file(t)
	f, err := Open(bytes.NewReader(file), int64(len(file)))
	if err != nil || len(f.Fields()) != 1 || f.Fields()[0].Name != "a" {
		t.Fatalf("%v, %v", f, err)
	}
	if got, err := texts(f, 0); err != nil || !slices.Equal(got, []string{"7"}) {
		t.Errorf("%q, %v", got, err)
	}
}

// The last row of a list can go on in the last page, so a damaged one is no end.
func TestADamagedLastPageOfAListIsAnError(t *testing.T) {
	pages := []madePage{{"01", "11", ints32(1, 2)}, {"11", "11", ints32(3, 4)}}
	m := made{rows: 1, schema: "repeated int32 a", columns: []madeColumn{{pages: pages}}}
	file := m.file(t)
	read := func(file []byte) ([]string, error) {
		f, err := Open(bytes.NewReader(file), int64(len(file)))
		if err != nil {
			t.Fatal(err)
		}
		return texts(f, 0)
	}
	if got, err := read(file); err != nil || !slices.Equal(got, []string{"[1,2,3,4]"}) {
		t.Errorf("%q, %v", got, err)
	}
	m.columns[0].pages = pages[:1]
	first := len(magic) + int(readChunk(t, m.file(t)).size) // where the second page begins
	for i := range 8 {
		broken := slices.Clone(file)
		copy(broken[first+i:], []byte{0xff, 0xff, 0xff, 0xff})
		if got, err := read(broken); err == nil && !slices.Equal(got, []string{"[1,2,3,4]"}) {
			t.Errorf("damage at byte %d of the second page: %q", i, got)
		} else if err != nil && (!errors.Is(err, ErrDamaged) || !strings.Contains(err.Error(), "column a, row group 0")) {
			t.Errorf("damage at byte %d of the second page: %v", i, err)
		}
	}
}

// readChunk returns the only column chunk of a file.
func readChunk(t *testing.T, file []byte) columnChunk {
	f, err := Open(bytes.NewReader(file), int64(len(file)))
	if err != nil {
		t.Fatal(err)
	}
	return f.groups[0].columns[0]
}

func TestColumnsThatAreNestedTooDeeplyAreAnError(t *testing.T) {
	for _, depth := range []int{10, 1000, 1_000_000} {
		_, err := tree(append(slices.Repeat([]element{{group: true, children: 1}}, depth), element{}))
		if deep := err != nil && strings.Contains(err.Error(), "nested more than"); deep != (depth > maxSchemaDepth) {
			t.Errorf("%d levels: %v", depth, err)
		}
	}
}
