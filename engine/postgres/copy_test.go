package postgres

import (
	"strings"
	"testing"

	"github.com/eau2db/eau2/engine/internal/pg/pgtype"
)

func FuzzCopy(f *testing.F) {
	for i := range pgtype.All() {
		f.Add(uint8(i), -1, []byte("\x00\x01\x00\x00\x00\x0812345678\x00\x01\xff\xff\xff\xff"))
	}
	f.Fuzz(func(t *testing.T, typ uint8, modifier int, data []byte) {
		of := pgtype.All()[int(typ)%len(pgtype.All())]
		a := newAttribute("c", of.OID, modifier, of.Elem != 0)
		arrays, err := newDecoder([]attribute{a}, []int{0}, nil).decode(data)
		for row := 0; err == nil && row < arrays[0].N; row++ {
			if v := arrays[0].Value(row); v.Type != a.typ.Storage || v.Float-v.Float != 0 {
				t.Errorf("%s has the value %#v", of.Name, v)
			}
		}
	})
}

func TestNoPartOfAPasswordIsTakenForAName(t *testing.T) {
	for _, location := range []string{
		"postgres://u:12/hunter@h/d", "postgres://u:12?hunter@h/d", "postgres://u:a@hunter@h/d", "postgres://u:%hunter@h/d",
		"host=h;password=hunter", "host=h,password=hunter", "host=h user= password=hunter", "password=a hunter host=h", "password='hunter",
	} {
		if _, err := parseLocation(location); err == nil || strings.Contains(err.Error(), "hunter") {
			t.Errorf("%s: %v", location, err)
		}
	}
	for _, location := range []string{"postgres://u:a%40b@h/d", "postgresql://h/d?user=u@x&password=a@b", "host=h password='a@b'"} {
		if c, err := parseLocation(location); err != nil || c.Password != "a@b" {
			t.Errorf("%s: %v", location, err)
		}
	}
}
