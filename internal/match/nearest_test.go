package match

import (
	"strings"
	"testing"
)

func TestNearestName(t *testing.T) {
	names := []string{"author", "committer", "pid", "id", "Total"}
	for name, want := range map[string]string{
		"autor": "author", "auhtor": "author", "AUTHOR": "author", "comitter": "committer", "pdi": "pid",
		"totall": "Total", "x": "", "zzzzzz": "", "i": "", "ib": "id", "": "", strings.Repeat("a", 100): "",
	} {
		if got := Nearest(name, names); got != want {
			t.Errorf("%q: got %q, want %q", name, got, want)
		}
	}
}

func TestDistance(t *testing.T) {
	for _, c := range []struct {
		a, b string
		want int
	}{{"", "", 0}, {"a", "", 1}, {"abc", "abc", 0}, {"abc", "acb", 1}, {"abc", "abd", 1}, {"abc", "ab", 1}, {"kitten", "sitting", 3}, {"ca", "abc", 3}} {
		if got := distance(c.a, c.b, 10); got != c.want {
			t.Errorf("%q, %q: got %d, want %d", c.a, c.b, got, c.want)
		}
		if got := distance(c.a, c.b, 2); got != min(c.want, 2) {
			t.Errorf("%q, %q with limit 2: got %d", c.a, c.b, got)
		}
	}
}

func TestNearestExpandsAbbreviations(t *testing.T) {
	names := []string{
		"pickup_hour", "pickup_zone", "pickup_borough", "passenger_count", "fare_amount", "tip_amount", "trip_distance",
		"PULocationID", "quantity", "dates", "data", "start time", "__",
	}
	for name, want := range map[string]string{
		"pickup_boro": "pickup_borough", "PICKUP_B": "pickup_borough", "pickupboro": "pickup_borough",
		"pass_count": "passenger_count", "passenger_cnt": "passenger_count", "fare": "fare_amount", "tip_amt": "tip_amount",
		"qty": "quantity", "pulocation": "PULocationID", "start_t": "start time",
		"distance": "trip_distance", "boro": "pickup_borough",
		"pickup_zoen": "pickup_zone", "dat": "data", // a typo comes first
		"pa": "", "___": "__", "____": "", "pear": "", "amount_fare": "", "ount": "",
	} {
		if got := Nearest(name, names); got != want {
			t.Errorf("%q: got %q, want %q", name, got, want)
		}
	}
}
