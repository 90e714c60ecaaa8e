package server

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/engine/internal/pg/pgtype"
	"github.com/eau2db/eau2/engine/internal/sql"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/engine/internal/statement"
	"github.com/eau2db/eau2/internal/tables/access"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// client is a session in the dialect postgres.
type client struct {
	*testing.T
	*statement.Session
}

func newClients(t *testing.T) (a, b client) {
	core, err := statement.Open(t.Context(), statement.Options{Memory: 1 << 28, Threads: 1, Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { core.Close() })
	open := func() client {
		s := statement.NewSession(core)
		s.Defaults.Dialect, s.Defaults.Constraints, s.Tx, s.Memory, s.Principal = syntax.Postgres, true, new(statement.Transaction), core.Memory, statement.WriteToken
		return client{t, s}
	}
	return open(), open()
}

func (c client) describe(text string, declared ...sqltype.Type) (*statement.Description, error) {
	st, release, err := c.Prepare(c.Context(), text)
	defer release()
	if err != nil {
		return nil, err
	}
	return c.Describe(c.Context(), st, text, declared)
}

// run returns the columns of a statement, and the values of the first.
func (c client) run(text string, args ...syntax.Arg) (_ sqltype.Schema, values []string, _ error) {
	st, release, err := c.Parse(c.Context(), text, args)
	defer release()
	if err != nil {
		return sqltype.Schema{}, nil, err
	}
	r, err := c.Session.Run(c.Context(), st, text, args)
	if err != nil {
		return sqltype.Schema{}, nil, err
	}
	for b := r.Next(); b != nil; b = r.Next() {
		for i := range b.Len() {
			values = append(values, strings.Clone(b.Col(0).Value(i).String()))
		}
	}
	return r.Schema, values, r.Close()
}

func (c client) must(texts ...string) {
	c.Helper()
	for _, text := range texts {
		if _, _, err := c.run(text); err != nil {
			c.Fatalf("%s: %v", text, err)
		}
	}
}

func typesOf(s sqltype.Schema) (types []sqltype.Type) {
	for i := range s.Columns {
		types = append(types, s.Type(i))
	}
	return types
}

func signature(d *statement.Description) string {
	var words []string
	for i, t := range slices.Concat(d.Params, typesOf(d.Schema)) {
		oid, _ := pgtype.Of(t)
		pg, _ := pgtype.ByOID(oid)
		if i == len(d.Params) {
			words = append(words, "->", pg.Name)
		} else {
			words = append(words, pg.Name)
		}
	}
	if d.Columns == nil {
		words = append(words, "->")
	}
	return strings.Join(words, " ")
}

// sample returns one of four values of a type. The last is NULL.
func sample(t sqltype.Type, i int) column.Value {
	switch {
	case i == 3:
		return column.Value{}
	case t.Storage == column.Bool:
		return column.BoolValue(i == 0)
	case t.Storage == column.Int:
		return column.IntValue([]int64{1, 7, 115}[i])
	case t.Storage == column.Float:
		return column.FloatValue([]float64{1, 0.5, 1.0 / 3}[i])
	case t.IsList():
		v := sample(t.Elem(), 0).String()
		if t.Elem().Storage == column.String {
			v = `"` + v + `"`
		}
		return column.StringValue([]string{"[" + v + "]", "[]", "[null]"}[i])
	}
	return column.StringValue(map[column.TextKind][]string{
		column.NoKind: {"day", "2024-01-02", "UTC"}, column.Date: {"2024-01-02", "2023-12-31", "2024-02-29"},
		column.Timestamp: {"2024-01-02 03:04:05", "2024-01-02 00:00:00", "2024-01-03 03:04:05.5"}, column.Time: {"10:00:00", "00:00:00", "23:59:59.5"},
		column.Interval: {"1 day", "01:00:00", "1 month"}, column.Nested: {`{"day":1}`, "[]", "1"},
	}[t.Of][i])
}

// Each line has a statement, and the types of its parameters and columns or the code of its error.
// They are those of PostgreSQL, unless a comment has these.
func TestStatementsHaveTheirTypesAndCodes(t *testing.T) {
	c, _ := newClients(t)
	data, err := os.ReadFile("testdata/statements.txt")
	if err != nil {
		t.Fatal(err)
	}
	for line := range strings.Lines(string(data)) {
		text, want, _ := strings.Cut(strings.TrimSpace(line), " => ")
		if want, _, _ = strings.Cut(want, " -- "); want == "setup" {
			c.must(text)
			continue
		}
		d, err := c.describe(text)
		worked, failure := false, error(nil)
		for i := 0; i < 4 && err == nil && (i == 0 || len(d.Params) > 0); i++ {
			var args []syntax.Arg
			for p, t := range d.Params {
				args = append(args, d.Arg(p, sample(t, i)))
			}
			c.must("BEGIN")
			schema, _, err := c.run(text, args...)
			c.must("ROLLBACK")
			if err != nil {
				failure = err
			} else {
				worked = worked || i < 3
				if !slices.Equal(schema.Columns, d.Columns) || !slices.Equal(typesOf(schema), typesOf(d.Schema)) {
					t.Errorf("%s with %v: the columns are %v, and were described as %v", text, args, schema, d.Schema)
				}
			}
		}
		if err == nil && !worked {
			err = failure
		}
		if err != nil && SQLState(err) != want {
			t.Errorf("%s => %s (%v), want %s", text, SQLState(err), err, want)
		} else if err == nil && signature(d) != want {
			t.Errorf("%s => %s, want %s", text, signature(d), want)
		}
	}
}

func TestDeclaredTypesWinAndNeedNotBeUsed(t *testing.T) {
	c, _ := newClients(t)
	c.must("CREATE TABLE t (id BIGINT)", "INSERT INTO t VALUES (1), (2)")
	const text = "SELECT id + $3 FROM t WHERE id > $1"
	float := sqltype.Type{Storage: column.Float}
	for want, declared := range map[string][]sqltype.Type{
		"int8 text int8 -> int8":          nil,
		"float8 date int8 -> int8":        {float, sqltype.Date.Type()},
		"int8 text float8 bool -> float8": {sqltype.Unknown, sqltype.Unknown, float, {}},
	} {
		d, err := c.describe(text, declared...)
		if err != nil || signature(d) != want {
			t.Fatalf("%v, %v, want %s", d, err, want)
		}
		var args []syntax.Arg
		for i, p := range d.Params {
			args = append(args, d.Arg(i, sample(p, 0)))
		}
		if _, rows, err := c.run(text, args...); err != nil || len(rows) != 1 {
			t.Errorf("%s: %v, %v", want, rows, err)
		}
	}
}

func TestListsAndLimitsAsParameters(t *testing.T) {
	c, _ := newClients(t)
	c.must("CREATE TABLE t AS SELECT * FROM (VALUES (1), (2), (NULL)) x(id)")
	for _, x := range [][3]string{
		{"WHERE id = ANY($1)", "[2,5]", "2"}, {"WHERE id = ANY($1)", "[]", ""}, {"WHERE id = ANY($1)", "", ""},
		{"WHERE id = ANY($1)", "[" + strings.Repeat("123456789,", 10000) + "1]", "1"},
		{"WHERE id <> ALL($1)", "[2,5]", "1"}, {"WHERE id <> ALL($1)", "[]", "1 2 NULL"}, {"WHERE id <> ALL($1)", "", ""},
		{"WHERE id <> ALL($1)", "[2,null]", ""}, {"WHERE id > ANY($1)", "[1,5]", "2"}, {"LIMIT $1", "", "1 2 NULL"}, {"OFFSET $1", "", "1 2 NULL"},
	} {
		text := "SELECT id FROM t " + x[0]
		d, err := c.describe(text)
		if err != nil {
			t.Fatal(err)
		}
		v := column.StringValue(x[1])
		v.Valid = x[1] != ""
		if _, rows, err := c.run(text, d.Arg(0, v)); err != nil || strings.Join(rows, " ") != x[2] {
			t.Errorf("%s with %.20s: %v, %v, want %s", text, x[1], rows, err, x[2])
		}
	}
}

func TestDescriptionsFollowTheirTables(t *testing.T) {
	c, _ := newClients(t)
	const text = "SELECT b, a + 1, a FROM t WHERE a = $1 ORDER BY 2"
	c.must("CREATE TABLE t (a BIGINT, b TEXT)")
	first, _ := c.describe(text)
	if again, err := c.describe(text); err != nil || again != first {
		t.Fatalf("the description is not cached: %v", err)
	}
	if o := first.Origins; o[0].Table == 0 || !slices.Equal(o, []statement.Origin{{Table: o[0].Table, Column: 2}, {}, {Table: o[0].Table, Column: 1}}) {
		t.Errorf("the origins are %v", o)
	}
	c.must("BEGIN", "DROP TABLE t", "CREATE TABLE t (a FLOAT8, b DATE)")
	if d, err := c.describe(text); err != nil || signature(d) != "float8 -> date float8 float8" {
		t.Errorf("within the transaction: %v, %v", d, err)
	}
	c.must("ROLLBACK")
	if d, err := c.describe(text); err != nil || signature(d) != signature(first) {
		t.Errorf("after it: %v, %v", d, err)
	}
}

func TestDescribeNeitherLocksNorReads(t *testing.T) {
	a, b := newClients(t)
	a.must("CREATE TABLE t AS SELECT 1 AS x", "CREATE TABLE u AS SELECT 1 AS x", "BEGIN", "SELECT * FROM u")
	for _, text := range []string{"UPDATE t SET x = $1 RETURNING x", "SELECT x FROM t", "SELECT x FROM t FOR UPDATE"} {
		if _, err := a.describe(text); err != nil {
			t.Fatal(err)
		}
	}
	b.must("UPDATE t SET x = 2", "CREATE TABLE later (x BIGINT)")
	if _, err := a.describe("INSERT INTO later VALUES ($1)"); err != nil {
		t.Error(err)
	}
	a.must("UPDATE t SET x = x + 1", "COMMIT")
}

func TestNestedOpenParametersAreNotExponential(t *testing.T) {
	c, _ := newClients(t)
	text := "1"
	for i := range 40 {
		text = fmt.Sprintf("GREATEST(%s + $%d, NULL)", text, i+1)
	}
	if d, err := c.describe("SELECT " + text); err != nil || d.Params[39].Storage != column.Int {
		t.Fatal(d, err)
	}
}

func TestCausesHaveCodes(t *testing.T) {
	for want, cause := range map[string]error{
		"57014": context.Canceled, "53200": &exec.ErrMemory{}, "53300": ErrTooMany, "53100": syscall.ENOSPC, "42501": access.ErrDenied,
		"57P01": ErrEnding, "57P03": ErrStarting, "XX001": cluster.ErrCorrupt, "40001": cluster.ErrConflict, "25006": cluster.ErrReadOnly,
		"40003": errors.Join(cluster.ErrUnknownOutcome, cluster.ErrUnavailable), "58P01": fs.ErrNotExist, "22000": errors.New("other"),
		"28P01": errors.Join(access.ErrDenied, &syntax.Error{Code: "28P01"}), "25P01": statement.ErrTxDone,
	} {
		if got := SQLState(syntax.NewError("", -1, cause.Error(), "", cause)); got != want {
			t.Errorf("%v has %s, want %s", cause, got, want)
		}
	}
}

func TestNoMajorityYieldsOnlyToAnUnknownOutcome(t *testing.T) {
	for other, want := range map[error]string{nil: "57P03", context.DeadlineExceeded: "57P03", cluster.ErrUnknownOutcome: "40003"} {
		err := cluster.DecodeError(cluster.EncodeError(errors.Join(cluster.ErrNoMajority, other)))
		if got := SQLState(err); got != want || ClassOf(err) == Unavailable {
			t.Errorf("%v has %s and class %d, want %s", err, got, ClassOf(err), want)
		}
	}
}

func TestTypedValuesMeanWhatLiteralsMean(t *testing.T) {
	c, _ := newClients(t)
	c.must("CREATE TABLE t (i BIGINT, s TEXT)")
	for _, x := range []struct {
		text  string
		value column.Value
		want  string
	}{
		{"SELECT regexp_replace('aa', 'a', 'x', $1)", column.StringValue("i"), "xa"},
		{"SELECT date_part($1, TIMESTAMP '1970-01-01 00:00:01.5')", column.StringValue("epoch"), "1.5"},
		{"INSERT INTO t (s) VALUES ($1) RETURNING s", column.FloatValue(2.5), "2.5"},
		{"INSERT INTO t (i) VALUES ($1) RETURNING i", column.StringValue("12"), "12"},
	} {
		arg := sql.TypedArg(x.value, sqltype.Type{Storage: x.value.Type})
		if _, rows, err := c.run(x.text, arg); err != nil || !slices.Equal(rows, []string{x.want}) {
			t.Errorf("%s: %v, %v, want %s", x.text, rows, err, x.want)
		}
	}
}
