package matching

import (
	"fmt"
	"strings"
	"testing"
)

func TestPositions(t *testing.T) {
	for _, c := range []struct{ columns, file, want string }{
		{"order_no,qty", "QTY,Order No.", "[1 0]"},
		{"id,_id", "_id,ID", "[1 0]"},
		{"id", "_id,ID,id", "[2]"},
		{"id", "Id,ID", "[0]"},
		{"a,A", "A,a", "[1 0]"},
		{"rate", "rate %,rate $", "[-1]"},
		{"rate %,rate $", "rate", "[-1 -1]"},
		{"price $,t-1", "price €,t+1", "[-1 -1]"},
		{"#,%", "%,_", "[-1 0]"},
		{"größe,οδος", "ΟΔΟΣ,GRÖßE", "[1 0]"},
		{"कम", "काम", "[-1]"},
		{"m", "m²", "[-1]"},
	} {
		if got := fmt.Sprint(Positions(strings.Split(c.columns, ","), strings.Split(c.file, ","))); got != c.want {
			t.Errorf("%s in %s: got %s, want %s", c.columns, c.file, got, c.want)
		}
	}
}

func TestAConflictAdvisesAListInTheOrderOfTheFile(t *testing.T) {
	for _, c := range []struct{ columns, file, want string }{
		{"a,b,c", "A,x,y", ""},
		{"c1,c2", "c0,c1", ""},
		{"a,b,c", "x,C,B", "(a, c, b)"},
		{"a,b,c", "a,c", "(a, c)"},
		{"a,b", "b,a,x", "(b, a)"},
		{"from,Zip Code", "zip_code,from", `("Zip Code", "from")`},
		{"a,b", "x,a,b", "SELECT"},
	} {
		got := ""
		if conflict := FindConflict(strings.Split(c.columns, ","), strings.Split(c.file, ",")); conflict != nil {
			got = conflict.Error()
		}
		if !strings.Contains(got, c.want) || c.want == "" && got != "" {
			t.Errorf("%s in %s: got %q, want %q", c.columns, c.file, got, c.want)
		}
	}
}
