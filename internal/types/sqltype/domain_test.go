package sqltype

import (
	"bytes"
	"testing"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/tables/names"
)

func TestEachDomainSurvivesItsDeclaration(t *testing.T) {
	for _, d := range definitions {
		if d.Domain == Enum {
			continue
		}
		for _, typ := range []Type{d.Type, ListOf(d.Type), StructOf(Member{`a~"integer"`, d.Type})} {
			declared, want := typ.Declaration(), typ
			if typ.Domain == Literal || d.Domain == Quotient || d.Domain == FromGo {
				want = typ.Base() // only queries have these
			}
			if got := (Type{typ.Storage, declared.Kind}).AsDeclared(declared.Name); got != want {
				t.Errorf("%#v has become %#v", typ, got)
			}
			if declared.HasDomains() || typ.EncodeFull() != typ.Base().EncodeFull() {
				t.Errorf("older releases would get the domain of %s", typ.EncodeDomains())
			}
		}
	}
}

func TestTheCommonWidthHoldsBoth(t *testing.T) {
	for _, a := range definitions {
		for _, b := range definitions {
			least, greatest, narrow := a.Range()
			if !narrow || b.Storage != column.Int {
				continue
			}
			if both := a.With(b.Type); both != b.With(a.Type) || !both.Holds(least) || !both.Holds(greatest) {
				t.Errorf("%s with %s is %s", a.DuckDB, b.DuckDB, both.Definition().DuckDB)
			}
		}
	}
}

func FuzzEnumsInShapes(f *testing.F) {
	f.Add("z", "a", "m")
	f.Add("\"~\"), \n", "", `~"`)
	f.Add("a\xff!1", "a[]", `["a`)
	f.Fuzz(func(t *testing.T, first, second, other string) {
		enum := EnumOf(names.Type.Of("e"), []string{first, second})
		typ := StructOf(Member{other, ListOf(enum)})
		decoded, err := DecodeType(typ.EncodeDomains())
		if err != nil || decoded.Members()[0].Type.Elem() != enum {
			t.Fatalf("%s is %#v, %v", typ.Shape, decoded, err)
		}
		if want := StructOf(Member{other, ListOf(enum.Base())}); typ.Base() != want {
			t.Errorf("the base is %s, not %s", typ.Base().Shape, want.Shape)
		}
		tree := NewTree(enum)
		if first != second && bytes.Compare(tree.AppendKey(nil, first), enum.AppendKey(nil, second)) >= 0 {
			t.Errorf("%q is not before %q", first, second)
		}
		if _, _, outside := tree.Outside(other); outside != (other != first && other != second) {
			t.Errorf("%q is outside: %t", other, outside)
		}
		NewTree(ListOf(enum)).Outside(other) // any text must do
	})
}
