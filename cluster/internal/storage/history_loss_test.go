package storage

import (
	"reflect"
	"strings"
	"testing"

	"github.com/eau2db/eau2/internal/tables/access"
	"github.com/eau2db/eau2/internal/tables/timetravel"
)

// sampleLoss has text that is not UTF-8.
func sampleLoss() timetravel.Loss {
	columns := []timetravel.Column{{ID: 3, Name: "caf\xe9"}}
	needs := []timetravel.Object{
		{ID: "1", Name: "parent", Columns: columns}, {ID: "2", Name: "f", Text: "\xff", LatestText: "\xff"},
	}
	rights := access.Rights{Owner: 7, Grants: access.Grants{{To: 8, Privileges: access.Select}}}
	view := timetravel.Object{ID: "3", Name: "v", Text: "FROM t", Rights: rights}
	return timetravel.Loss{Columns: columns, Dependents: []timetravel.Dependent{
		{Object: view, Schema: []byte{0, 0xff}, Needs: needs},
		{Object: timetravel.Object{ID: "4", Name: "c"}, Schema: []byte{1}, ForeignKey: true, Needs: needs[:1]},
	}}
}

func TestLossesAreReadAsWritten(t *testing.T) {
	o := LossObject(sampleLoss())
	got, err := losses([]timetravel.Object{o, {Name: "t"}, LossObject(timetravel.Loss{})})
	if want := []timetravel.Loss{{}, sampleLoss()}; err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("got %#v, %v\nwant %#v", got, err, want)
	}
	if n := strings.Count(o.Text, "parent"); n != 1 {
		t.Errorf("the table is stored %d times", n)
	}
	if d := (&delta{objects: []timetravel.Object{o}}); len(d.changedObjects()) > 0 {
		t.Error("release 4e2b92c8 would read the loss")
	}
}

func TestADamagedLossHidesNoOther(t *testing.T) {
	o := LossObject(sampleLoss())
	texts := []string{o.Text + "x", o.Text[:len(o.Text)-1] + "\x02"}
	for n := range len(o.Text) {
		texts = append(texts, o.Text[:n])
	}
	for _, text := range texts {
		if got, err := losses([]timetravel.Object{o, {Name: lossPrefix, Text: text}}); err == nil || len(got) != 1 {
			t.Errorf("%q: %d losses, error %v", text, len(got), err)
		}
	}
}

func FuzzLoss(f *testing.F) {
	f.Add(LossObject(sampleLoss()).Text)
	f.Fuzz(func(t *testing.T, text string) {
		all, _ := losses([]timetravel.Object{{Name: lossPrefix, Text: text}})
		for _, l := range all {
			if _, err := losses([]timetravel.Object{LossObject(l)}); err != nil {
				t.Error(err)
			}
		}
	})
}
