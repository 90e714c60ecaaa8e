package govalue

import (
	"database/sql"
	"net/netip"
	"reflect"
	"strings"
	"sync"
	"testing"
	"time"
)

func TestFieldsMatchNames(t *testing.T) {
	type inner struct{ CreatedAt int }
	type left struct{ Out int }
	type row struct {
		*inner
		left `db:"-"`
		sync.Mutex
		time.Time
		UnitPrice int
		Tagged    int `db:"other_name,omitempty" json:"ignored"`
		Name      int `json:"title"`
		Title     int `json:"subtitle"`
		Secret    int `json:"-"`
		Skipped   int `db:"-"`
		AB, Ab    int
	}
	fields := Fields(reflect.TypeFor[*row]())
	for names, want := range map[string]string{
		"unit_price UNITPRICE created_at": "UnitPrice UnitPrice CreatedAt",
		"other_name OtherName secret":     "Tagged Tagged Secret",
		"tagged ignored skipped - out":    "? ? ? ? ?",
		"name title":                      "Name Title",
		"title subtitle":                  "Name Title",
		"Ab AB time":                      "Ab AB Time",
	} {
		var got []string
		for _, at := range Match(fields, strings.Fields(names)) {
			if at < 0 {
				got = append(got, "?")
			} else {
				got = append(got, fields[at].GoName)
			}
		}
		if strings.Join(got, " ") != want {
			t.Errorf("%s have the fields %v, want %s", names, got, want)
		}
	}
}

type tree struct {
	Label    string `json:"label"`
	Children []tree
}

func TestGoTypesHaveSQLTypes(t *testing.T) {
	for want, value := range map[string]any{
		"INT": int8(0), "LONG_DIGITS": uint64(0), "FLOAT32": float32(0), "BLOB": []byte{}, "UUID": [16]byte{},
		"TIMESTAMP": sql.NullTime{}, "INTERVAL[]": []*time.Duration{}, "STRING": netip.Addr{},
		"MAP(INT, JSON)":                        map[int]any{},
		"STRUCT(label STRING, Children JSON[])": tree{},
		"field C: a chan int has no SQL type":   struct{ C chan int }{},
	} {
		typ, err := TypeOf(reflect.TypeOf(value))
		got := typ.FullName()
		if err != nil {
			got = err.Error()
		}
		if got != want {
			t.Errorf("a %T is %s, want %s", value, got, want)
		}
	}
}
