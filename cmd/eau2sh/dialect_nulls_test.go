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
		if got := sh.sortedNullsFirst(t.Context(), ranStatement(t, sh, text), 0); got != want {
			t.Errorf("%s: got %v", text, got)
		}
	}
}

// ranStatement runs a query, and retains its rows as the prompt does.
func ranStatement(t *testing.T, sh *shell, text string) statement {
	t.Helper()
	st := statement{text: text, result: &retained{ran: true, repeatable: true}}
	err := sh.readRows(t.Context(), text, func(rows result) error {
		for rows = st.result.record(rows); rows.Next(); {
		}
		return rows.Err()
	})
	if err != nil {
		t.Fatalf("%s: %v", text, err)
	}
	return st
}

func TestTheNoteOnNullsIsForAnswersThatDependOnThem(t *testing.T) {
	t.Chdir(t.TempDir())
	write(t, "s.csv", "city,revenue\nUlm,5\nBonn,\nKiel,3\n")
	sh := engineShell(t, "CREATE TABLE t AS FROM 's.csv'", "COPY t TO 's.parquet'",
		"CREATE TABLE ties AS SELECT i, i * 7 % 5 AS k FROM range(3000) r (i)")
	for text, want := range map[string]bool{
		"SELECT city FROM 's.csv' ORDER BY revenue":                      true,
		"SELECT city FROM read_parquet('s.parquet') ORDER BY revenue":    true,
		"FROM t ORDER BY revenue+1":                                      true,
		"SELECT city FROM t ORDER BY length(city), revenue DESC, 1":      false,
		"SELECT city FROM t ORDER BY length(city), revenue":              true,
		"SELECT city FROM (SELECT * FROM t ORDER BY revenue LIMIT 1)":    true,
		"SELECT city, row_number() OVER (ORDER BY revenue) FROM t":       true,
		"SELECT string_agg(city, ',' ORDER BY revenue) FROM t":           true,
		"SELECT group_concat(city ORDER BY revenue SEPARATOR '') FROM t": true,
		"SELECT * FROM t ORDER BY city, revenue":                         false,
		"FROM t WHERE revenue IS NULL ORDER BY revenue":                  false,
		"FROM t WHERE revenue IS NULL ORDER BY revenue LIMIT 1":          false,
		"FROM ties ORDER BY k":                                           false,
		"FROM ties ORDER BY k LIMIT 7":                                   false,
		"SELECT i, row_number() OVER (ORDER BY k) FROM ties":             false,
		"SELECT string_agg(i, ',' ORDER BY k) FROM ties":                 false,
		"SELECT i % 100, COUNT(*) FROM ties GROUP BY 1 ORDER BY 2":       false,
	} {
		if got := sh.sortedNullsFirst(t.Context(), ranStatement(t, sh, text), 0); got != want {
			t.Errorf("%s: got %v", text, got)
		}
	}
}

func TestTheNoteOnNullsRepeatsNoSlowQuery(t *testing.T) {
	sh := engineShell(t, "CREATE TABLE t AS FROM (VALUES ('pen', 2), ('ink', NULL)) v (name, price)")
	aside := completionShell(t)
	for text, want := range map[string]bool{
		"FROM t ORDER BY price":                     true,
		"FROM t ORDER BY price LIMIT 1":             true,
		"FROM t ORDER BY name, price":               false,
		"FROM t WHERE price IS NULL ORDER BY price": false,
		"SELECT name FROM t ORDER BY price":         false,
	} {
		if got := aside.sortedNullsFirst(t.Context(), ranStatement(t, sh, text), aside.completionTime); got != want {
			t.Errorf("%s: got %v", text, got)
		}
	}
	if log := aside.session.(*fakeSession).log; log != nil {
		t.Errorf("the note has run %q", log)
	}
}

func TestTheNoteOnNullsIgnoresOtherChangesOfTheAnswer(t *testing.T) {
	sh := engineShell(t, "CREATE TABLE t AS SELECT 2 AS a", "BEGIN", "INSERT INTO t VALUES (1)")
	if sh.sortedNullsFirst(t.Context(), ranStatement(t, sh, "FROM t ORDER BY a"), 0) {
		t.Error("an uncommitted row counts as a NULL")
	}
}

func TestTheNoteOnNullsReadsOnlyTheFilesThatAQueryNames(t *testing.T) {
	t.Chdir(t.TempDir())
	write(t, "t.csv", "name,price\npen,2\nink,\n")
	write(t, "one.csv", "one\n1\n")
	sh := engineShell(t, "CREATE VIEW v AS FROM 't.csv'") // a view might as well read a pipe
	if sh.sortedNullsFirst(t.Context(), ranStatement(t, sh, "SELECT name FROM v, 'one.csv' ORDER BY price"), 0) {
		t.Error("the file of a view was read again")
	}
}

func TestTheNoteOnNullsRepeatsNoEffect(t *testing.T) {
	t.Chdir(t.TempDir())
	write(t, "t.csv", "name,price\npen,2\nink,\n")
	sh := engineShell(t, "CREATE SEQUENCE s", "CREATE MACRO id() AS nextval('s')")
	st := ranStatement(t, sh, "SELECT id() FROM 't.csv' ORDER BY price")
	sh.sortedNullsFirst(t.Context(), st, 0)
	err := sh.readRows(t.Context(), "SELECT nextval('s')", func(rows result) error {
		if !rows.Next() || rows.Value(0).Int != 3 {
			t.Error("the sequence has advanced")
		}
		return rows.Err()
	})
	if err != nil {
		t.Fatal(err)
	}
}

func TestTheNoteOnNullsReadsNoPipeAndNoServer(t *testing.T) {
	for _, path := range []string{"-", "/dev/null", "/dev/nul?", "http://127.0.0.1/a.csv"} {
		text := "FROM '" + path + "' JOIN read_csv(['" + path + "']) ON a ORDER BY a"
		if paths := filesOnDisk(tokensOf(text)); len(paths) > 0 {
			t.Errorf("the note may read %q", paths)
		}
	}
}
