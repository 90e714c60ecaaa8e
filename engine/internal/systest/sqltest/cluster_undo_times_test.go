package sqltest

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

func TestATimeInAGapGivesTheEarlierVersion(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		e := enginetest.OpenEngine(t, engine.Options{History: "1 day"})
		enginetest.Expect(t, e, "CREATE TABLE t (n INT)")
		for range 1010 {
			time.Sleep(time.Second) // of the bubble's clock, which begins with the year 2000
			enginetest.Expect(t, e, "INSERT INTO t VALUES (1)")
		}
		enginetest.Expect(t, e, "VACUUM t\nDROP TABLE t")
		time.Sleep(time.Minute)
		enginetest.Expect(t, e, "UNDROP TABLE t")
		const count = "SELECT COUNT(*) FROM t AT (TIMESTAMP=>'2000-01-01 00:%02d:%02d') => %v"
		for minute := range 17 {
			enginetest.Expect(t, e, fmt.Sprintf(count, minute, 0, 60*minute))
		}
		enginetest.Expect(t, e, fmt.Sprintf(count, 8, 31, 510)) // version 512 is the first to go
		enginetest.Expect(t, e, fmt.Sprintf(count, 8, 31, "warning: this is version 511"))
		enginetest.Expect(t, e, "FROM t AT (VERSION=>512) => error: version 511 ended")
		enginetest.Expect(t, e, fmt.Sprintf(count, 17, 0, "error: has no version")) // t was dropped
		enginetest.Expect(t, e, "RESTORE TABLE t AT (TIMESTAMP=>'2000-01-01 00:08:31') => warning: no longer kept")
	})
}

func TestSeveralTablesAreRestoredByATime(t *testing.T) {
	e := enginetest.OpenEngine(t, engine.Options{History: "1 day"})
	enginetest.Expect(t, e, `
		SET strict = true
		CREATE TABLE p (id INT PRIMARY KEY)
		CREATE TABLE c (p INT REFERENCES p ON DELETE CASCADE)
		INSERT INTO p VALUES (1)
		INSERT INTO p VALUES (2)
		INSERT INTO c VALUES (1)
		INSERT INTO p VALUES (3)
		DELETE FROM p`)
	_, err := e.Exec(t.Context(), "RESTORE TABLE c AT (VERSION => 2)")
	var refusal *engine.Error
	if !errors.As(err, &refusal) {
		t.Fatal(err)
	}
	_, at, _ := strings.Cut(refusal.Hint, "write ")
	if r, err := e.Exec(t.Context(), "RESTORE TABLE c, p "+at); err != nil || len(r.Warnings) > 0 {
		t.Fatalf("%s: %+v, %v", refusal.Hint, r, err)
	}
	enginetest.Expect(t, e, `
		FROM c, p ORDER BY id => 1 1; 1 2; 1 3
		RESTORE TABLE c, p AT (VERSION=>3) => warning: version 3 of p and version 3 of c were never current`)
}
