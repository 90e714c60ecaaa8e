package sqltest

import (
	"strings"
	"testing"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/engine/remote"
)

// Each client has its own dialect, and so has the engine itself.
func TestDialects(t *testing.T) {
	e := OpenEngine(t, Options{Threads: 1, Dialect: "MySQL"})
	client := ServeTo(t, e, remote.ServeOptions{})
	const text = `SELECT "a" AS x`
	for _, step := range []struct {
		name string
		db   Querier
		stmt string
		want string
	}{
		{"from the options", e, text, "x STRING\n'a'\n"},
		{"of a new client", client, text, "error: line 1, column 8: unknown column a"},
		{"changed by the client", client, "SET dialect = 'mysql'", "the dialect is mysql\n"},
		{"after the change", client, text, "x STRING\n'a'\n"},
		{"changed in the engine", e, "SET dialect = 'standard'", "the dialect is standard\n"},
		{"of the engine now", e, text, "error: line 1, column 8: unknown column a"},
		{"of the client still", client, text, "x STRING\n'a'\n"},
	} {
		if got := Text(t, step.db, step.stmt, false); !strings.HasPrefix(got, step.want) {
			t.Errorf("%s: %s: got\n%swant\n%s", step.name, step.stmt, got, step.want)
		}
	}
	if _, err := Open(t.Context(), Options{Dialect: "klingon"}); err == nil {
		t.Error("an unknown dialect is accepted")
	}
}
