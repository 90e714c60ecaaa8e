//go:build unix

package sqltest

import (
	"context"
	"errors"
	"os"
	"slices"
	"strings"
	"testing"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/engine/remote"
)

// endless is a statement that runs for hours over the table of Large.
const endless = "SELECT COUNT(*)\n FROM t a, t b, t c WHERE a.row + b.row + c.row < 0"

// begin runs endless with q. It returns a channel for the error with which the statement ends.
func begin(t *testing.T, q Querier) <-chan error {
	t.Helper()
	ctx, cancel := context.WithCancel(t.Context())
	t.Cleanup(cancel)
	ended := make(chan error, 1)
	go func() {
		_, err := Finish(q.Query(ctx, endless))
		ended <- err
	}()
	return ended
}

// running waits until n statements that begin has begun take memory. It returns what SHOW QUERIES,
// sent to q, says of them.
func running(t *testing.T, q Querier, n int) (rows [][]Value) {
	t.Helper()
	WaitFor(t, func() bool {
		rows = slices.DeleteFunc(RowsOf(t, q, "SHOW QUERIES"), func(row []Value) bool { return row[4].Int == 0 || !strings.HasPrefix(row[5].Str, "SELECT") })
		return len(rows) == n
	})
	return rows
}

func TestQueriesAreListedAndKilled(t *testing.T) {
	e := Large(t, 5000, Options{Threads: 1})
	ended := begin(t, e)
	row := running(t, e, 1)[0]
	if got := strings.Join(Cells(row[1:3]), " ") + " " + row[5].Str; got != "'local' 'local' SELECT COUNT(*) FROM t a, t b, t c WHERE a.row + b.row + c.row < 0" {
		t.Errorf("SHOW QUERIES has %s", got)
	}
	id := row[0].Str
	if r, err := e.Exec(t.Context(), "KILL QUERY "+id); err != nil || r.Message != id+" killed" {
		t.Fatal(r, err)
	}
	if err := <-ended; !errors.Is(err, ErrKilled) || errors.Is(err, context.Canceled) {
		t.Errorf("the killed statement has the error %v", err)
	}
	for _, id := range []string{id, "0", "x1", "x", "99999999999999999999999"} {
		if _, err := e.Exec(t.Context(), "KILL "+id); err == nil || !strings.Contains(err.Error(), "no statement "+id+" is running") {
			t.Errorf("KILL %s: %v", id, err)
		}
	}
	if got := RowsOf(t, e, "SHOW FULL PROCESSLIST"); len(got) != 1 || got[0][5].Str != "SHOW FULL PROCESSLIST" {
		t.Errorf("then SHOW QUERIES has %v", got)
	}
}

// Nodes may have the same name, and each numbers its own statements.
func TestQueriesOfAllNodesAreListedAndKilled(t *testing.T) {
	nodes, mesh := OpenMesh(t, 2, 2, Options{Threads: 1})
	again := OpenEngine(t, Options{Threads: 1})
	JoinMesh(t, again, 2, mesh.Join("node1"))
	nodes = append(nodes, again)
	if _, err := nodes[0].Exec(t.Context(), "CREATE TABLE t AS SELECT * FROM GENERATE_SERIES(1, 5000) s(row)"); err != nil {
		t.Fatal(err)
	}
	var killed []<-chan error
	for _, e := range nodes {
		killed = append(killed, begin(t, e))
	}
	client := ServeTo(t, nodes[0], remote.ServeOptions{})
	ids := map[string]bool{}
	for _, row := range running(t, client, len(nodes)) {
		ids[row[0].Str] = true
	}
	if len(ids) != len(nodes) {
		t.Fatalf("the ids of the statements are %v", ids)
	}
	for id := range ids {
		if _, err := client.Exec(t.Context(), "KILL "+strings.ToUpper(id)); err != nil {
			t.Fatal(err)
		}
	}
	for _, ended := range killed {
		if err := <-ended; !errors.Is(err, ErrKilled) {
			t.Errorf("a killed statement has the error %v", err)
		}
	}
}

func TestAClientLearnsThatItsQueryWasKilled(t *testing.T) {
	e := Large(t, 5000, Options{Threads: 1})
	ended := begin(t, ServeTo(t, e, remote.ServeOptions{}))
	row := running(t, e, 1)[0]
	if row[2].Str == "local" {
		t.Errorf("the statement of a client is in the list as %v", row)
	}
	if _, err := e.Exec(t.Context(), "KILL "+row[0].Str); err != nil {
		t.Fatal(err)
	}
	if err := <-ended; !errors.Is(err, ErrKilled) || !strings.Contains(err.Error(), "killed by a KILL") {
		t.Errorf("the client gets the error %v", err)
	}
}

// The client has the file open, and sends nothing.
func TestALoadThatWaitsForItsClientIsKilled(t *testing.T) {
	e := OpenEngine(t, Options{})
	client := ServeTo(t, e, remote.ServeOptions{})
	pipe := makePipe(t)
	writer, err := os.OpenFile(pipe, os.O_RDWR, 0)
	if err != nil {
		t.Fatal(err)
	}
	defer writer.Close()
	killed := make(chan error, 1)
	go func() {
		_, err := client.Exec(t.Context(), "LOAD '"+pipe+"' INTO t")
		killed <- err
	}()
	WaitFor(t, func() bool {
		rows := RowsOf(t, e, "SHOW QUERIES")
		i := slices.IndexFunc(rows, func(row []Value) bool { return strings.HasPrefix(row[5].Str, "LOAD") })
		if i >= 0 {
			_, err = e.Exec(t.Context(), "KILL "+rows[i][0].Str)
		}
		return i >= 0 && err == nil
	})
	if err := <-killed; !errors.Is(err, ErrKilled) {
		t.Errorf("the client gets the error %v", err)
	}
}

func TestANodeThatDoesNotAnswerIsMissingInTheList(t *testing.T) {
	nodes := OpenNodes(t, 3, 2, Options{})
	Core(nodes[1]).Node.Handle("activity", func(ctx context.Context, _ []byte, _ func([]byte) error) error {
		<-ctx.Done()
		return ctx.Err()
	})
	rows, err := nodes[0].Query(t.Context(), "SHOW QUERIES")
	if _, all := ReadAll(t, rows, err); len(all) != 1 {
		t.Errorf("SHOW QUERIES has %v", all)
	}
	if w := rows.Warnings(); len(w) != 1 || !strings.Contains(w[0], "node node1 ") {
		t.Errorf("the warnings are %q", w)
	}
}
