package join

import (
	"fmt"
	"testing"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec/key"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// stringTable has a name and two columns of strings, but no rows.
type stringTable struct {
	plan.Table
	name string
}

func (t stringTable) Name() string         { return t.name }
func (t stringTable) Kinds() sqltype.Kinds { return nil }
func (t stringTable) Fields() []column.Field {
	return []column.Field{{Name: "a", Type: column.String}, {Name: "b", Type: column.String}}
}

// If the codes of the build side are the keys, probe rows with that dictionary hash no string.
func TestASelfJoinHasTheCodesOfItsDictionaryAsKeys(t *testing.T) {
	strs := make([]string, 10_000)
	for i := range strs {
		strs[i] = fmt.Sprint("string ", i)
	}
	scan := func(table string, col int) plan.Node {
		return &plan.Scan{Table: stringTable{name: table}, Cols: []int{col}}
	}
	union := func(ins ...plan.Node) plan.Node { return &plan.Union{Ins: ins} }
	own := scan("t", 0)
	for name, c := range map[string]struct {
		probe, build plan.Node
		hasCodes     bool
	}{
		"scans":                         {own, own, true},
		"a union as probe side":         {union(own, union(own, own)), own, true},
		"a union as build side":         {own, union(own, own), true},
		"a union with another table":    {union(own, scan("u", 0)), own, false},
		"a union with another column":   {union(scan("t", 1), own), own, false},
		"two unions of the same tables": {union(own, scan("u", 0)), union(own, scan("u", 0)), false},
	} {
		on := plan.Operator("=", &plan.Column{Index: 0, T: column.String}, &plan.Column{Index: 1, T: column.String})
		j, v := New(&plan.Join{Left: c.probe, Right: c.build, On: on}, 1, nil), &vector.Vec{}
		v.SetDict(column.NewDict(strs), 2)
		v.Code[0], v.Code[1] = 7, 9000
		if err := j.Build(0, vector.NewBatch(2, []*vector.Vec{v})); err != nil {
			t.Fatal(err)
		}
		if err := j.Finish(t.Context()); err != nil {
			t.Fatal(err)
		}
		if keys, _ := key.Slots(j.survey.Components()); (keys >= uint64(len(strs))) != c.hasCodes {
			t.Errorf("%s: %d possible keys for %d codes", name, keys, len(strs))
		}
	}
}
