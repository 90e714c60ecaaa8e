package main

import "testing"

func TestTheNoteOnNullsWaitsForOneThatComesFirst(t *testing.T) {
	t.Chdir(t.TempDir())
	write(t, "t.csv", "name,price\npen,2\nink,\n")
	sh := engineShell(t, "CREATE TABLE t AS FROM 't.csv'")
	for text, want := range map[string]bool{
		"FROM t ORDER BY price":                                    true,
		"FROM t ORDER BY 2 ASC LIMIT 1":                            true,
		"SELECT price FROM t ORDER BY ALL":                         true,
		"FROM t ORDER BY name IS NULL, t.price":                    true,
		"SELECT name FROM t ORDER BY price * 2 LIMIT 1":            true,
		"FROM 't.csv' ORDER BY price":                              true,
		"SELECT price, RANK() OVER (ORDER BY price) FROM t":        true,
		"FROM t ORDER BY name":                                     false,
		"FROM t ORDER BY price DESC":                               false,
		"FROM t ORDER BY price NULLS FIRST":                        false,
		"FROM t WHERE price > 0 ORDER BY price":                    false,
		"SELECT price FROM t ORDER BY name":                        false,
		"SELECT name FROM t ORDER BY COALESCE(price, 0), random()": false,
	} {
		st := statement{text: text, result: &retained{ran: true, repeatable: true}}
		err := sh.readRows(t.Context(), text, func(rows result) error {
			for rows = st.result.record(rows); rows.Next(); {
			}
			return rows.Err()
		})
		if got := sh.sortedNullsFirst(t.Context(), st, 0); got != want || err != nil {
			t.Errorf("%s: got %v, %v", text, got, err)
		}
	}
}

func TestTheNoteOnNullsRepeatsNoEffect(t *testing.T) {
	t.Chdir(t.TempDir())
	write(t, "t.csv", "name,price\npen,2\nink,\n")
	sh := engineShell(t, "CREATE SEQUENCE s", "CREATE MACRO id() AS nextval('s')")
	st := statement{text: "SELECT id() FROM 't.csv' ORDER BY price", result: &retained{ran: true, repeatable: true}}
	sh.sortedNullsFirst(t.Context(), st, 0)
	err := sh.readRows(t.Context(), "SELECT nextval('s')", func(rows result) error {
		if !rows.Next() || rows.Value(0).Int != 1 {
			t.Error("the sequence has advanced")
		}
		return rows.Err()
	})
	if err != nil {
		t.Fatal(err)
	}
}
