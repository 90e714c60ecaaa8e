package names

import "testing"

func TestNamesOfPublicAreStoredAsTheyAre(t *testing.T) {
	for _, schema := range []string{"", "public", "MAIN"} {
		if got := Join(schema, "a.b"); got != "a.b" {
			t.Errorf("in %q: %q", schema, got)
		}
	}
	if schema, own := Split("a.b"); schema != "" || own != "a.b" {
		t.Errorf("a plain dot splits: %q, %q", schema, own)
	}
}

func TestPartsOfStoredNames(t *testing.T) {
	for _, c := range []struct {
		stored             string
		kind               Kind
		schema, own, shown string
	}{
		{"t", Table, "public", "t", "t"},
		{Join("a.b", "c.d"), Table, "a.b", "c.d", "a.b.c.d"},
		{Join("type", "t"), Table, "type", "t", "type.t"},
		{Sequence.Of(Join("s", "q")), Sequence, "s", "q", "s.q"},
		{Type.Of("mood"), Type, "public", "mood", "mood"},
		{Join(Temp+"_x1", "t"), Table, Temp + "_x1", "t", "t"},
	} {
		for _, name := range []string{c.stored, Absolute(c.stored)} {
			if kind, _ := KindOf(name); kind != c.kind || SchemaOf(name) != c.schema || Own(name) != c.own {
				t.Errorf("%q: %s, %q, %q", name, kind, SchemaOf(name), Own(name))
			}
		}
		if got, want := Show("table "+c.stored+" is gone"), "table "+c.shown+" is gone"; got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
