package pgwire_test

import (
	"bytes"
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/engine/remote"
	"github.com/eau2db/eau2/internal/tools/proctest/pgtest"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

var record = flag.Bool("record", false, "write the answers of the installed PostgreSQL to testdata/privileges")

// answerer runs a statement as some role. It returns the SQLSTATE of an error, and otherwise may
// return the rows.
type answerer func(text string) string

func codeOf(err error) string {
	var coded interface{ SQLState() string }
	switch {
	case err == nil, strings.Contains(err.Error(), "arguments in Scan"): // driverDoor reads one column
		return ""
	case status.Code(err) == codes.PermissionDenied:
		return "42501"
	case errors.As(err, &coded) && !strings.Contains(err.Error(), "secret"):
		return coded.SQLState()
	}
	return err.Error()
}

func simpleQueries(t *testing.T, addr, user string) answerer {
	config, err := pgconn.ParseConfig("postgres://" + user + ":password@" + addr + "/postgres?sslmode=disable")
	must(t, err)
	var lines []string
	config.OnNotice = func(_ *pgconn.PgConn, n *pgconn.Notice) {
		if n.Severity == "WARNING" {
			lines = append(lines, "warning")
		}
	}
	c, err := pgconn.ConnectConfig(t.Context(), config)
	must(t, err)
	t.Cleanup(func() { c.Close(context.Background()) })
	return func(text string) string {
		lines = nil
		results, err := c.Exec(t.Context(), text).ReadAll()
		if err != nil {
			t.Log(err)
			return codeOf(err)
		}
		for _, row := range results[len(results)-1].Rows {
			lines = append(lines, strings.TrimSpace(string(bytes.Join(row, []byte(" ")))))
		}
		return strings.Join(lines, "; ")
	}
}

// embeddedDoor has no login, and so takes SET ROLE.
func embeddedDoor(t *testing.T, n *node, user, _ string) (session, error) {
	c := sessionOf(t, n.Engine, user)
	return func(text string) (string, error) { return "", errorOf(c.Exec(t.Context(), text)) }, nil
}

// withRoles makes three users at a server, and returns their sessions and that of the superuser.
func withRoles(t *testing.T, addr string) map[string]answerer {
	sessions := map[string]answerer{"admin": simpleQueries(t, addr, "postgres")}
	for _, user := range []string{"ann", "bob", "cy"} {
		sessions["admin"]("CREATE USER " + user + " PASSWORD 'password'")
		sessions[user] = simpleQueries(t, addr, user)
	}
	return sessions
}

func startPostgres(t *testing.T) (addr string) {
	s, err := pgtest.Start("trust", "-c fsync=off")
	must(t, err)
	t.Cleanup(s.Stop)
	return "127.0.0.1:" + s.Port
}

// playFile compares the answers in a file with those of answer, or writes them there. The answer *
// stands for any success.
func playFile(t *testing.T, name string, writes bool, answer func(question string) string) {
	path := "testdata/privileges/" + name
	text, err := os.ReadFile(path)
	must(t, err)
	lines := strings.Split(string(text), "\n")
	for i, line := range lines {
		question, want, _ := strings.Cut(line, " => ")
		if line == "" || line[0] == '#' {
			continue
		}
		switch got := answer(question); {
		case got == want, want == "*" && !isCode(got):
		case writes:
			lines[i] = strings.TrimSuffix(question+" => "+got, " => ")
		default:
			t.Errorf("%s:%d: %s: got %q, want %q", path, i+1, question, got, want)
		}
	}
	if writes {
		must(t, os.WriteFile(path, []byte(strings.Join(lines, "\n")), 0o644))
	}
}

var isCode = regexp.MustCompile(`^[0-9A-Z]{5}$|rror`).MatchString

func byRole(sessions map[string]answerer) func(string) string {
	return func(line string) string {
		role, text, _ := strings.Cut(line, ": ")
		return sessions[role](text)
	}
}

func TestScriptsOfPrivileges(t *testing.T) {
	if *record {
		playFile(t, "postgres.txt", true, byRole(withRoles(t, startPostgres(t))))
	}
	for _, name := range []string{"postgres.txt", "eau2.txt", "undo.txt"} {
		for _, nodes := range []int{1, 3}[:testsize.Of(1, 1, 2)] {
			t.Run(fmt.Sprint(name, "/", nodes), func(t *testing.T) {
				n := serve(t, enginetest.OpenNodes(t, nodes, min(nodes, 2), engine.Options{Strict: true})[0], remote.ServeOptions{})
				playFile(t, name, false, byRole(withRoles(t, n.addr)))
			})
		}
	}
}

// matrixRights are what ann has on s.t in the columns of matrix.txt. Last, she owns it.
var matrixRights = []string{
	"", "SELECT", "INSERT", "UPDATE", "DELETE", "TRUNCATE", "REFERENCES", "SELECT, INSERT", "SELECT, UPDATE",
	"SELECT, DELETE", "ALL", "owner",
}

const matrixTables = `DROP SCHEMA IF EXISTS s CASCADE; CREATE SCHEMA s; GRANT ALL ON SCHEMA s TO ann;
	CREATE TABLE s.t (id int PRIMARY KEY, v int); INSERT INTO s.t VALUES (1, 1);
	CREATE VIEW s.v AS SELECT id FROM s.t; GRANT SELECT ON s.v TO ann;`

// matrixRow returns a function for the outcomes of a statement. The sessions of ann take turns.
func matrixRow(t *testing.T, admin answerer, ann ...answerer) func(string) string {
	return func(text string) (row string) {
		setUp := matrixTables
		for _, rights := range matrixRights {
			if rights == "owner" {
				setUp += "ALTER TABLE s.t OWNER TO ann"
			} else if rights != "" {
				setUp += "GRANT " + rights + " ON s.t TO ann"
			}
			if got := admin(setUp); isCode(got) {
				t.Fatalf("%s: %s", setUp, got)
			}
			ann, setUp = append(ann[1:], ann[0]), "REVOKE ALL ON s.t FROM ann;"
			if got := ann[0](text); isCode(got) {
				row += strings.ReplaceAll("("+got+")", "(42501)", "-")
			} else {
				row, setUp = row+"y", matrixTables
			}
		}
		return row
	}
}

func TestEachDoorNeedsThePrivilegesThatPostgresNeeds(t *testing.T) {
	if *record {
		roles := withRoles(t, startPostgres(t))
		playFile(t, "matrix.txt", true, matrixRow(t, roles["admin"], roles["ann"]))
	}
	n := strictNode(t)
	roles := withRoles(t, n.addr)
	all := []answerer{roles["ann"]}
	for _, d := range []door{embeddedDoor, postgresDoor, driverDoor, flightDoor} {
		run, err := d(t, n, "ann", "password")
		must(t, err)
		all = append(all, func(text string) string { return codeOf(errorOf(run(text))) })
	}
	for i := 0; i < len(all) && !testing.Short(); i++ {
		t.Run(fmt.Sprint(i), func(t *testing.T) { playFile(t, "matrix.txt", false, matrixRow(t, roles["admin"], all[i])) })
	}
	playFile(t, "matrix.txt", false, matrixRow(t, roles["admin"], all...))
}
