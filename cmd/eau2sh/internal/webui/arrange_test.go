package webui

import (
	"fmt"
	"strings"
	"testing"
)

// firstValues returns the first column of an answer, or its error.
func firstValues(a *answer) string {
	if a.Error != nil {
		return a.Error.Message
	}
	var values []string
	for _, row := range a.Rows {
		values = append(values, fmt.Sprint(row[0]))
	}
	return strings.Join(values, " ")
}

func TestSortsAndFiltersSeeAllRows(t *testing.T) {
	p := newPage(t, nil)
	query := fmt.Sprintf("SELECT n FROM generate_series(1, %d) AS g (n) -- the end", maxRows+2)
	a := p.stream("arrange", arrangeRequest{SQL: query, Sort: &sortKey{Descending: true}})
	if a.Error != nil || a.Rows[0][0] != fmt.Sprint(maxRows+2) || !a.Outcome.More {
		t.Fatalf("the error is %+v, the outcome %+v", a.Error, a.Outcome)
	}
	if s := p.stream("profile", profileRequest{SQL: a.Outcome.SQL}).Statistics; s.Rows != maxRows+2 {
		t.Errorf("the profile of the sorted result is of %d rows", s.Rows)
	}
	a = p.stream("arrange", arrangeRequest{SQL: query, Filter: &filter{0, ">", fmt.Sprint(maxRows)}})
	if got := firstValues(a); got != fmt.Sprint(maxRows+1, maxRows+2) {
		t.Errorf("the filter leaves %s", got)
	}
	if s := p.stream("profile", profileRequest{SQL: a.Outcome.SQL}).Statistics; s.Rows != 2 {
		t.Errorf("the profile is of %d rows", s.Rows)
	}
}

func TestSortsAndFiltersInEachDialect(t *testing.T) {
	const query = "SELECT id AS c1, s AS `a``'b`, price AS c1, day AS \"\", ok AS wanted FROM t ORDER BY id DESC"
	p := newPage(t, nil)
	p.run(`CREATE TABLE t (id INT, s STRING, price DECIMAL(6, 2), day DATE, ok BOOL);
		INSERT INTO t VALUES (1, 'Äpfel 5%', 10, '2024-03-01', TRUE), (2, E'it''s \\', 2.5, '2023-12-31', FALSE), (3, NULL, NULL, NULL, NULL)`)
	for _, dialect := range []string{"standard", "mysql", "postgres"} {
		p.run("SET dialect = " + dialect)
		columns := fmt.Sprint(p.run(query).Columns)
		for _, c := range []struct {
			sort   *sortKey
			filter *filter
			want   string
		}{
			{nil, nil, "3 2 1"},
			{&sortKey{0, false}, nil, "1 2 3"},
			{&sortKey{2, false}, nil, "2 1 3"},
			{&sortKey{2, true}, nil, "1 2 3"},
			{&sortKey{3, true}, &filter{1, "not null", ""}, "1 2"},
			{nil, &filter{1, "not null", ""}, "2 1"},
			{nil, &filter{1, "null", ""}, "3"},
			{nil, &filter{anyColumn, "contains", "äPF"}, "1"},
			{nil, &filter{anyColumn, "contains", "2.50"}, "2"},
			{nil, &filter{anyColumn, "contains", "-12-"}, "2"},
			{nil, &filter{anyColumn, "contains", "%"}, "1"},
			{nil, &filter{anyColumn, "contains", `'s \`}, "2"},
			{nil, &filter{anyColumn, "contains", `\' OR TRUE -- ? :x`}, ""},
			{nil, &filter{1, "contains", "2"}, ""},
			{nil, &filter{1, "=", `it's \`}, "2"},
			{nil, &filter{2, ">", " 9 "}, "1"},
			{nil, &filter{0, "<", "1.5"}, "1"},
			{nil, &filter{0, "<>", "-1e2"}, "3 2 1"},
			{nil, &filter{3, ">=", "2024-01-01"}, "1"},
			{nil, &filter{4, "=", "False"}, "2"},
		} {
			a := p.stream("arrange", arrangeRequest{query, c.sort, c.filter})
			if got := firstValues(a); got != c.want || fmt.Sprint(a.Columns) != columns {
				t.Errorf("%s, %+v, %+v: got %q with %v, want %q with %s", dialect, c.sort, c.filter, got, a.Columns, c.want, columns)
			}
		}
	}
}

func TestWrongSortsAndFiltersAreRefused(t *testing.T) {
	p := newPage(t, nil)
	const query = "SELECT 1 AS n, TRUE AS ok"
	for _, c := range []struct {
		in   arrangeRequest
		want string
	}{
		{arrangeRequest{SQL: "SHOW TABLES"}, "only the result of a SELECT"},
		{arrangeRequest{SQL: query, Sort: &sortKey{Column: 2}}, "does not exist"},
		{arrangeRequest{SQL: query, Filter: &filter{anyColumn, "=", "1"}}, "does not exist"},
		{arrangeRequest{SQL: query, Filter: &filter{0, "= 1 OR n =", "1"}}, "no operator"},
		{arrangeRequest{SQL: query, Filter: &filter{0, "=", "1 OR TRUE"}}, "not a number"},
		{arrangeRequest{SQL: query, Filter: &filter{0, "=", "NULL"}}, "not a number"},
		{arrangeRequest{SQL: query, Filter: &filter{1, "=", "ok"}}, "true or false"},
	} {
		if a := p.stream("arrange", c.in); a.Error == nil || !strings.Contains(a.Error.Message, c.want) {
			t.Errorf("%+v, %+v: the error is %+v, want %q", c.in.Sort, c.in.Filter, a.Error, c.want)
		}
	}
}
