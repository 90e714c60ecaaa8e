package server

import (
	"errors"
	"sync"
	"testing"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

var registerDescribed = sync.OnceValue(func() error {
	params := []sqltype.Type{{Storage: column.Int}, sqltype.Timestamp.Type()}
	scalar := &function.Func{
		Name: "described", Class: function.User, Signature: &function.Signature{Params: params},
		Overloads: []function.Overload{{Args: []column.Type{column.String}, Mixed: true}},
	}
	table := &function.Table{Name: "described_rows", Params: params}
	table.Columns.Add("x", sqltype.Type{Storage: column.Float})
	return errors.Join(function.Register(scalar), function.RegisterTable(table))
})

func TestParametersTakeTheTypesOfGoFunctions(t *testing.T) {
	if err := registerDescribed(); err != nil {
		t.Fatal(err)
	}
	c, _ := newClients(t)
	const want = "int8 timestamp int8 timestamp -> bool float8"
	d, err := c.describe("SELECT described($1, $2), * FROM described_rows($3, $4)")
	if err != nil {
		t.Fatal(err)
	}
	if got := signature(d); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
