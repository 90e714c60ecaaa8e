package server

import (
	"slices"
	"testing"
)

// SQLAlchemy sends as parameters what people write as constants.
func TestParametersInPlacesOfConstants(t *testing.T) {
	c, _ := newClients(t)
	d, err := c.describe(`SELECT CAST($1 AS REGCLASS), '{}'::json #>> $2, generate_subscripts(ARRAY[1], $3::INTEGER) LIMIT $4::INTEGER`)
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, p := range d.Params {
		got = append(got, p.String())
	}
	if want := []string{"STRING", "STRING[]", "INT", "INT"}; !slices.Equal(got, want) {
		t.Errorf("the parameters are %v, want %v", got, want)
	}
}
