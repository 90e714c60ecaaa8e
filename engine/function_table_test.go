package engine_test

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"strings"
	"testing"
	"time"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

type countedDay struct {
	N    int
	Day  time.Time `db:"day"`
	Tags []string
}

func init() {
	// go_up_to counts up to a number, or for ever if that is NULL, and then does what Then says.
	RegisterTableFunc("go_up_to", func(ctx context.Context, a struct {
		To   *int
		Then string
	}) iter.Seq2[int, error] {
		return func(yield func(int, error) bool) {
			for i := 1; a.To == nil || i <= *a.To; i++ {
				if !yield(i, nil) {
					return
				}
			}
			switch a.Then {
			case "fail":
				yield(0, errOdd)
			case "panic":
				panic("boom")
			case "wait":
				<-ctx.Done()
			}
		}
	})
	RegisterTableFunc("go_days", func(_ context.Context, from time.Time) iter.Seq2[countedDay, error] {
		return func(yield func(countedDay, error) bool) {
			_ = yield(countedDay{1, from, nil}, nil) && yield(countedDay{2, from.AddDate(0, 0, 1), []string{"a"}}, nil)
		}
	})
	RegisterTableFunc("go_nil", func(context.Context, struct{}) iter.Seq2[int, error] { return nil })
}

func TestTableFunctionsInGo(t *testing.T) {
	onEachDB(t, func(t *testing.T, db DB) {
		converse(t, db,
			"SELECT count(*), sum(go_up_to) FROM go_up_to(5000, '') => 5000 | 12502500",
			"SELECT count(*) FROM go_up_to(3, NULL) => /0/",
			"SELECT n FROM go_up_to(NULL, '') c(n) WHERE n % 3000 = 0 LIMIT 2 => /3000/6000/",
			"FROM go_up_to(3, 'wait') LIMIT 3 => /1/2/3/",
			"SELECT month(day), tags[1], tags IS NULL FROM go_days(DATE '2024-01-31') => /1 | NULL | true/2 | 'a'",
			"CREATE TABLE t AS FROM go_up_to(1500 * 2, '') c(n)",
			"SELECT count(*) FROM t JOIN go_days('2024-01-01') USING (n) => /2/",
			"WITH c(n) AS (FROM go_up_to(100, '')) SELECT count(*) FROM c JOIN c d USING (n) => /100/",
			"CREATE VIEW v AS FROM go_up_to(NULL, '')", "FROM v LIMIT 1 => /1/", "DESCRIBE v => go_up_to",
			"SHOW FUNCTIONS LIKE 'go_days' => FROM go_days(TIMESTAMP)",
		)
		for text, want := range map[string]string{
			"INSERT INTO t FROM go_up_to(3000, 'panic')": "panic in function go_up_to: boom",

			"FROM go_up_to(3, 'fail')": "function go_up_to: an odd number",
			"FROM go_nil()":            "panic in function go_nil",
			"FROM go_days('never')":    "function go_days: argument 1",
			"FROM go_up_to(1)":         "does not take 1 argument",
			"FROM t, go_up_to(n, '')":  "must be constants",
		} {
			if _, err := db.Exec(t.Context(), text); !strings.Contains(fmt.Sprint(err), want) {
				t.Errorf("%s: got %v, want %s", text, err, want)
			}
		}
		converse(t, db, "SELECT count(*) FROM t => /3000/")
		for want := range 3 {
			var got int
			err := db.QueryRow(t.Context(), "SELECT count(*) FROM go_up_to(?, '')", want).Scan(&got)
			if err != nil || got != want {
				t.Errorf("got %d, %v, want %d", got, err, want)
			}
		}
		for _, text := range []string{"FROM go_up_to(1, '')", "FROM v LIMIT 1"} {
			if _, err := db.Exec(ReadOnly(t.Context()), text); !strings.Contains(fmt.Sprint(err), "a table function") {
				t.Errorf("%s with ReadOnly: %v", text, err)
			}
		}
	})
}

func TestErrorsOfGoFunctionsKeepTheirCause(t *testing.T) {
	e := OpenEngine(t, Options{})
	for _, text := range []string{"SELECT go_half(1)", "FROM go_up_to(1, 'fail')"} {
		if _, err := e.Exec(t.Context(), text); !errors.Is(err, errOdd) {
			t.Errorf("%s: %v", text, err)
		}
	}
	ctx, cancel := context.WithTimeout(t.Context(), 10*time.Millisecond)
	defer cancel()
	if _, err := e.Exec(ctx, "SELECT count(*) FROM go_up_to(1, 'wait')"); !errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("a function that ends with its context gives %v", err)
	}
}
