package readoptions

import (
	"slices"
	"strings"
	"testing"
)

func TestNamesAreNormalizedAsInDuckDB(t *testing.T) {
	names := strings.Split("Order ID,Größe €,select,2nd,a-b,A B, a  b ,name,time,_x,Élan,Tiếng,a.b,%", ",")
	got, err := (&Options{NormalizeNames: true}).Rename(names)
	if want := "order_id groe _select _2nd ab a_b a_b_1 _name time _x elan tieng ab_1 _"; strings.Join(got, " ") != want || err != nil {
		t.Errorf("%q, %v", got, err)
	}
	if !slices.IsSorted(keywords()) {
		t.Error("the keywords are not in order")
	}
}

func TestGivenNamesStayAsTheyAre(t *testing.T) {
	got, err := (&Options{Names: []string{"X Y", "c"}, NormalizeNames: true}).Rename([]string{"a", "b", "C"})
	if !slices.Equal(got, []string{"X Y", "c", "c_1"}) || err != nil {
		t.Errorf("%q, %v", got, err)
	}
}
