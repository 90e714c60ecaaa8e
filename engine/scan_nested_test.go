package engine_test

import (
	stdsql "database/sql"
	"reflect"
	"strings"
	"testing"
	"time"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/engine/remote"
)

type goItem struct {
	SKU     string `json:"sku"`
	Qty     int32
	Price   *float64
	Sold    time.Time `db:"at"`
	Note    stdsql.NullString
	Tags    []string
	Counts  map[int]uint8
	Corners [2]bool
}

func TestGoValuesComeBackAsTheyWereGiven(t *testing.T) {
	e, price := OpenEngine(t, Options{}), 2.5
	item := goItem{`a"b`, 3, &price, time.Date(2024, 5, 1, 12, 0, 0, 0, time.UTC), stdsql.NullString{String: "n", Valid: true}, []string{"x", ""}, map[int]uint8{10: 1, 9: 2}, [2]bool{true}}
	bare := goItem{Sold: item.Sold, Tags: []string{}, Counts: map[int]uint8{}}
	for _, db := range []DB{e, ServeTo(t, e, remote.ServeOptions{})} {
		for _, c := range []struct {
			value   any
			logical string
		}{
			{[]int64{1, 1<<53 + 1}, "INT[]"},
			{[]string{}, "NULL[]"},
			{[][]float64{{1.5}, {}, {2, 3}}, "FLOAT[][]"},
			{[]*string{nil, &item.SKU}, "STRING[]"},
			{map[string][]time.Time{"a": {item.Sold}}, "MAP(STRING, TIMESTAMP[])"},
			{[]any{int64(1), "a", nil, 2.5}, "JSON[]"},
			{map[string]any{"a": []any{map[string]any{"b": true}}}, "MAP(STRING, MAP(STRING, BOOL)[])"},
			{&item, "STRUCT(sku STRING, Qty INT, Price FLOAT, at TIMESTAMP, Note STRING, Tags STRING[], Counts MAP(INT, INT), Corners BOOL[])"},
			{[]goItem{bare, item}, ""},
		} {
			rows, err := db.Query(t.Context(), "SELECT ? AS v", c.value)
			if err != nil || !rows.Next() {
				t.Fatal(c.value, err)
			}
			got := reflect.New(reflect.TypeOf(c.value))
			if err := rows.Scan(got.Interface()); err != nil || !reflect.DeepEqual(got.Elem().Interface(), c.value) {
				t.Errorf("%+v came back as %+v from %s, error %v", c.value, got.Elem(), rows.Value(0), err)
			}
			if got := rows.LogicalType(0); c.logical != "" && got != c.logical {
				t.Errorf("%+v is a %s, want %s", c.value, got, c.logical)
			}
			rows.Close()
		}
		if got, err := Collect[goItem](db.Query(t.Context(), "SELECT ? AS v", item)); err != nil || !reflect.DeepEqual(got, []goItem{item}) {
			t.Errorf("collected %+v, error %v", got, err)
		}
	}
}

func TestNestedValuesThatDoNotFitAreErrors(t *testing.T) {
	e := OpenEngine(t, Options{})
	type cycle struct{ Next *cycle }
	endless := &cycle{}
	endless.Next = endless
	for _, c := range []struct {
		value, dest any
		want        string
	}{
		{[]int{1, 300}, new([]int8), "[2]: INT 300 does not fit int8"},
		{[]any{1, nil}, new([]int), "[2]: NULL does not fit int"},
		{[]int{1}, new([2]int), "a list of 1 elements does not fit [2]int"},
		{[]int{1}, new(map[string]int), "INT[] [1] does not fit map[string]int"},
		{"[1, 2", new([]int), "does not fit []int"},
		{strings.Repeat("[", 100) + strings.Repeat("]", 100), new([]any), "nested more than 64 deep"},
		{endless, new(string), "nested more than 64 deep"},
		{map[any]int{1: 1, "a": 2}, new(string), "not all strings or all numbers"},
	} {
		if err := e.QueryRow(t.Context(), "SELECT ?", c.value).Scan(c.dest); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("into %T: error %v, want %q", c.dest, err, c.want)
		}
	}
	var text any
	tags := []string{"old"}
	if err := e.QueryRow(t.Context(), "SELECT ?, NULL", []int{1}).Scan(&text, &tags); err != nil || text != "[1]" || tags != nil {
		t.Errorf("got %v and %v, error %v", text, tags, err)
	}
}
