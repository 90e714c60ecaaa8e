package storage

import (
	"reflect"
	"testing"
)

var sampleProvisional = Provisional{
	Next: Entry{
		ID: "i", Name: "u", Named: Stamp{3, "a"}, Made: Stamp{1, "b"}, Home: "h", Maker: "m", Replicas: 2,
		Replaces: "r", View: "v",
	},
	Name: "t", Named: Stamp{2, "c"}, Successor: "s", Views: []string{"x", "y"},
}

const provisionalOfProtocol8 = `{"Next":{"ID":"i","Dropped":false,"Name":"u","Named":{"Count":3,"Node":"a"},` +
	`"Made":{"Count":1,"Node":"b"},"Home":"h","Maker":"m","Replicas":2,"Of":"","From":0,"Replaces":"r","View":"v"},` +
	`"Name":"t","Named":{"Count":2,"Node":"c"},"Successor":"s","Views":["x","y"]}`

func TestProvisionalChangesAreReadInBothEncodings(t *testing.T) {
	if got := sampleProvisional.JSON(); got != provisionalOfProtocol8 {
		t.Errorf("nodes of protocol 8 get %s", got)
	}
	for _, p := range []Provisional{sampleProvisional, {Next: Entry{ID: "i", Dropped: true}, Name: "t"}} {
		e := p.Entry("p", Stamp{4, "a"})
		must(t, e.Check())
		for _, e.View = range []string{e.View, p.JSON()} {
			if got := ProvisionalOf(e); !reflect.DeepEqual(got, p) {
				t.Errorf("%q is %+v, want %+v", e.View, got, p)
			}
			if got := ProvisionalOf(Entry{View: e.View[:len(e.View)-4]}); got.Next.ID != "" {
				t.Errorf("a part of %q is %+v", e.View, got)
			}
		}
	}
}

func FuzzProvisional(f *testing.F) {
	f.Add(sampleProvisional.Entry("p", Stamp{}).View)
	f.Add(provisionalOfProtocol8)
	f.Fuzz(func(t *testing.T, view string) {
		if p := ProvisionalOf(Entry{View: view}); p.Next != (Entry{}) {
			must(t, p.Next.Check())
		}
	})
}
