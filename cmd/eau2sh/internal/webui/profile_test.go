package webui

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"
)

func TestProfilesOfSpellingsInFiles(t *testing.T) {
	p := newPage(t, nil)
	text := "price,day,zip\n"
	for n := 1; n <= 100; n++ {
		text += fmt.Sprintf("\"$%d,000.00\",%s,%05d\n", n, time.Date(2024, 1, n, 0, 0, 0, 0, time.UTC).Format("02/01/2006"), n%20)
	}
	path := filepath.Join(t.TempDir(), "a.csv")
	os.WriteFile(path, []byte(text), 0o600)
	p.run(fmt.Sprintf("LOAD '%s' INTO `a``b`", path))
	for i, want := range []string{"{0 5000 4}", "{2024-01-01 2024-01-08 7}", "{00000  5}"} {
		if a := p.stream("profile", profileRequest{Table: "a`b", Column: i}); a.Error != nil || fmt.Sprint(a.Distribution.Bars[0]) != want {
			t.Errorf("column %d: %+v, %v", i, a.Error, a.Distribution)
		}
	}
	if a := p.stream("profile", profileRequest{Table: "a`b", Column: 3}); a.Error == nil {
		t.Error("a column that does not exist has a profile")
	}
	if got := p.run("SELECT price FROM `a``b` LIMIT 1").Rows[0][0]; !slices.Equal(got.([]any), []any{"$1,000.00", 1000.0}) {
		t.Errorf("an amount is sent as %v", got)
	}
}

func TestAProfileOfAResultHasItsWarnings(t *testing.T) {
	a := newPage(t, nil).stream("profile", profileRequest{SQL: "SELECT 0 AS x, CAST(x AS INT) AS x FROM (VALUES ('1'), ('one')) AS v (x) -- end", Column: 1})
	if a.Error != nil || a.Statistics.Nulls != 1 || len(a.Warnings) == 0 {
		t.Errorf("got %+v", a)
	}
}

func TestAProfileWarnsOfDifferentCurrenciesByTheNameOfTheColumn(t *testing.T) {
	path := filepath.Join(t.TempDir(), "a.csv")
	os.WriteFile(path, []byte("price\n$5\n€6\n$7\n"), 0o600)
	a := newPage(t, nil).stream("profile", profileRequest{SQL: "FROM '" + path + "'"})
	if got := fmt.Sprint(a.Warnings); !strings.Contains(got, "price: different currencies") {
		t.Errorf("got %s, %v", got, a.Error)
	}
}
