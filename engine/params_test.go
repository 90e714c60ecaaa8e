package engine_test

import (
	"database/sql"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/engine/remote"
)

func TestParametersOfAllKinds(t *testing.T) {
	e := OpenEngine(t, Options{Threads: 1})
	client := ServeTo(t, e, remote.ServeOptions{})
	file := WriteFile(t, "x.csv", "a,b\n1,x\n2,y\n3,\n")
	out := filepath.Join(t.TempDir(), "out.csv")
	for _, step := range []struct {
		text string
		args []any
		want string // the values, or a part of the error
	}{
		{"LOAD ? INTO t", []any{file}, ""},
		{"DROP TABLE t", nil, ""},
		{"LOAD :file INTO t", []any{sql.Named("file", file)}, ""},
		{"SELECT a FROM ? WHERE a > ?", []any{file, 1}, "2 3"},
		{"SELECT a FROM $2 WHERE a > $1", []any{1, file}, "2 3"},
		{"SELECT COUNT(*) FROM t JOIN ? AS u USING (a)", []any{file}, "3"},
		{"SELECT COUNT(*) FROM read_csv(?)", []any{file}, "3"},
		{"COPY (SELECT a FROM t WHERE a < ?) TO ?", []any{3, out}, ""},
		{"SELECT a FROM ?", []any{out}, "1 2"},
		{"SELECT * FROM ?", []any{5}, "the name of a file is a STRING, not INT"},
		{"SELECT * FROM ?", []any{"t; DROP TABLE t"}, "t; DROP TABLE t"},
		{"SELECT $1 + $2 * $1", []any{2, 3}, "8"},
		{"SELECT $2 - $1", []any{2, 3}, "1"},
		{"SELECT ?2 - ?1", []any{2, 3}, "1"},
		{"SELECT $1 + ?", []any{1, 2}, "cannot have both"},
		{"SELECT $1 + :a", []any{1, 2}, "cannot have both"},
		{"SELECT $2", []any{1, 2}, "a value was given for $1"},
		{"SELECT $3", []any{1, 2}, "no value was given for $3"},
		{"SELECT $0", []any{1}, "counted from 1"},
		{"SELECT $1", []any{1, 2}, "1 parameter, but 2 values were given"},
		{"SELECT a FROM t WHERE a IN ?", []any{[]int{1, 3, 9}}, "1 3"},
		{"SELECT a FROM t WHERE a IN (?)", []any{[]int64{1, 3, 9}}, "1 3"},
		{"SELECT a FROM t WHERE a IN (?, ?)", []any{[]int{1}, 2}, "1 2"},
		{"SELECT a FROM t WHERE b IN ($1)", []any{[]string{"x", "y", "'"}}, "1 2"},
		{"SELECT a FROM t WHERE b IN :b", []any{sql.Named("b", []string{"y"})}, "2"},
		{"SELECT a FROM t WHERE a = ANY ($1)", []any{[]int{1, 3}}, "1 3"},
		{"SELECT a FROM t WHERE a <> ALL ($1)", []any{[]int{1, 3}}, "2"},
		{"SELECT a FROM t WHERE a = ANY ($1)", []any{SetOf(2)}, "2"},
		{"SELECT a FROM t WHERE a IN (?)", []any{[]int{}}, ""},
		{"SELECT a FROM t WHERE a NOT IN (?)", []any{[]int(nil)}, "1 2 3"},
		{"SELECT a FROM t WHERE b NOT IN ?", []any{[]any{"x", nil}}, ""},
		{"SELECT a FROM t WHERE a IN (?)", []any{[]string{"x"}}, "cannot compare"},
		{"SELECT a FROM t WHERE a = ?", []any{[]int{1}}, "right side of IN"},
		{"SELECT a FROM t WHERE a IN (?)", []any{[][]chan int{{nil}}}, "argument 1"},
		{"SELECT ?", []any{[]byte("text")}, "text"},
		{"CREATE VIEW v AS SELECT ? AS a", []any{1}, "parameter"},
		{"SHOW TABLES", []any{1}, "0 parameters, but 1 value was given"},
		{"DROP TABLE t", nil, ""},
	} {
		for name, db := range map[string]DB{"engine": e, "client": client} {
			if name == "client" && (strings.HasPrefix(step.text, "DROP") || strings.HasPrefix(step.text, "LOAD") || strings.Contains(step.text, "FROM ?") || slices.Contains(step.args, any(file))) {
				continue // the client has the same tables, and no files
			}
			var got []string
			rows, err := db.Query(t.Context(), step.text, step.args...)
			if err == nil {
				for rows.Next() {
					got = append(got, rows.Value(0).String())
				}
				err = rows.Close()
			}
			if err != nil {
				if step.want == "" || !strings.Contains(err.Error(), step.want) {
					t.Errorf("%s: %s with %v: %v", name, step.text, step.args, err)
				}
			} else if text := strings.Join(got, " "); text != step.want {
				t.Errorf("%s: %s with %v: %q, want %q", name, step.text, step.args, text, step.want)
			}
		}
	}
}
