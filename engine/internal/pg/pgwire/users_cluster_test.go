package pgwire_test

import (
	"bytes"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/eau2db/eau2/cluster/wire"
	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/internal/catalog"
	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/engine/internal/statement"
	"github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/engine/remote"
	"github.com/eau2db/eau2/internal/tables/access"
)

func TestRolesHoldOnAllNodes(t *testing.T) {
	nodes, mesh := enginetest.OpenMesh(t, 3, 3, engine.Options{})
	var creating sync.WaitGroup
	for i, e := range nodes {
		creating.Go(func() {
			name := fmt.Sprint("u", i)
			if _, err := e.Exec(t.Context(), "CREATE USER "+name+" PASSWORD ?", name); err != nil {
				t.Error(err)
			}
		})
	}
	creating.Wait()
	m := &team{serve(t, nodes[0], remote.ServeOptions{Token: rootToken}), t, postgresDoor, map[string]session{}}
	m.play("u1: SELECT count(DISTINCT usesysid) FROM pg_user => 4")
	enginetest.RowsOf(t, nodes[2], "DROP USER u1")
	m.play("u1: SELECT 1 => 28000")
	if testing.Short() { // an election may follow
		return
	}
	mesh.Kill(enginetest.Core(nodes[2]).Node.ID())
	enginetest.Expect(t, nodes[0], "DROP USER u2 => warning: is absent")
	mesh.Kill(enginetest.Core(nodes[1]).Node.ID())
	m.play(`root: DROP USER u0 => 57P03
		u0: SELECT 1 => 1`)
}

func TestTheMemoryLimitOfAUserHoldsOnAllNodes(t *testing.T) {
	nodes := enginetest.OpenNodes(t, 2, 1, engine.Options{})
	enginetest.CreateOn(t, "CREATE TABLE t AS SELECT i * 7919 AS k FROM range(200000) r(i)", 10_000, nodes[0])
	m := &team{serve(t, nodes[0], remote.ServeOptions{Token: rootToken}), t, postgresDoor, map[string]session{}}
	m.play(`root: CREATE USER ann PASSWORD 'ann' IN ROLE pg_read_all_data
		root: ALTER USER ann SET max_user_memory = '1GB'`)
	core := enginetest.Core(nodes[1])
	ann, _ := core.Roles(t.Context()).ByName("ann")
	budget := core.Memory.Of(exec.Quota{User: int64(ann.ID), Bytes: statement.LimitsOf(ann).Memory})
	must(t, budget.Grow(budget.Limit(), "her other statements"))
	const grouping = "SELECT count(*) FROM (SELECT k FROM t GROUP BY k) g"
	m.play("root: " + grouping + " => 200000\nann: " + grouping + " => 53200")
	if _, err := m.run("ann", grouping); !strings.Contains(fmt.Sprint(err), "max_user_memory") {
		t.Errorf("the error does not name her limit: %v", err)
	}
	budget.Shrink(budget.Limit())
	m.play("ann: " + grouping + " => 200000")
}

func TestADirectoryWithRolesJoinsNoCluster(t *testing.T) {
	join := func(script string, seeds ...string) (*engine.Engine, *remote.Member, error) {
		e := enginetest.OpenEngine(t, engine.Options{Dir: t.TempDir()})
		enginetest.Expect(t, e, script)
		m, err := remote.Join(t.Context(), e, remote.ClusterOptions{Listener: listen(t), Join: seeds})
		return e, m, err
	}
	_, founder, err := join("CREATE USER ann")
	must(t, err)
	_, _, seed := founder.Addresses()
	if _, _, err := join("CREATE USER bob", seed); err == nil || !strings.Contains(err.Error(), "has roles") {
		t.Errorf("got %v", err)
	}
	e, _, err := join("CREATE USER bob\nDROP USER bob", seed)
	must(t, err)
	enginetest.Expect(t, e, "SELECT usename FROM pg_user => eau2; ann")
}

func TestOnlySuperusersGetVerifiers(t *testing.T) {
	const readToken = "fedcba9876543210"
	m := newTeam(t, driverDoor, remote.ServeOptions{TokenFile: enginetest.WriteFile(t, "tokens", "read "+readToken)})
	backup := filepath.Join(t.TempDir(), "backup")
	enginetest.Expect(t, m.Engine, fmt.Sprintf(`CREATE USER ann PASSWORD 'ann' IN ROLE pg_read_all_data
		BACKUP TO '%s'
		ATTACH '%[1]s' AS old
		SHOW CREATE VIEW "%s" => error: unknown
		SHOW CREATE VIEW old."%[2]s" => error: unknown
		DROP VIEW main."%[2]s" => error: unknown`, backup, strings.ToUpper(catalog.RolesName)))
	if _, err := m.Exec(engine.ReadOnly(t.Context()), "FROM pg_authid"); !errors.Is(err, wire.ErrDenied) {
		t.Errorf("untrusted SQL: %v", err)
	}
	ann := access.Basic + base64.StdEncoding.EncodeToString([]byte("ann:ann"))
	requests := map[string]string{"tables": "all", "snapshot": "warnings", "stored": catalog.RolesName}
	for _, token := range []string{rootToken, readToken, ann} {
		c, err := wire.Dial(t.Context(), m.other, wire.ClientOptions{Token: token})
		must(t, err)
		defer c.Close()
		for handler, request := range requests {
			if got := sendsVerifier(t, c, "sql/"+handler, request); got != (token == rootToken && handler != "tables") {
				t.Errorf("%s with %s: %v", handler, token, got)
			}
		}
	}
}

func sendsVerifier(t *testing.T, c *wire.Conn, handler, request string) bool {
	in, err := c.Stream(t.Context(), handler, []byte(request))
	must(t, err)
	defer in.Close()
	for m, err := in.Next(); err == nil; m, err = in.Next() {
		var header struct{ View []byte }
		_ = json.Unmarshal(m.Metadata, &header) // not every message is one
		if bytes.Contains(slices.Concat(header.View, m.Block), []byte("SCRAM")) {
			return true
		}
	}
	return false
}

// distantListener pretends that its clients are on another machine.
type distantListener struct{ net.Listener }

type distantConn struct{ net.Conn }

func (l distantListener) Accept() (net.Conn, error) {
	c, err := l.Listener.Accept()
	return distantConn{c}, err
}

func (distantConn) RemoteAddr() net.Addr { return &net.TCPAddr{IP: net.IPv4(192, 0, 2, 1), Port: 1} }

func TestAPasswordFromAnotherMachineNeedsTLS(t *testing.T) {
	e, l := enginetest.OpenEngine(t, engine.Options{}), distantListener{listen(t)}
	enginetest.Expect(t, e, "CREATE USER ann PASSWORD 'ann'")
	var serving sync.WaitGroup
	t.Cleanup(serving.Wait)
	serving.Go(func() { remote.Serve(t.Context(), e, l, remote.ServeOptions{}) })
	_, err := remote.Connect(t.Context(), l.Addr().String(), remote.ConnectOptions{User: "ann", Password: "ann"})
	if !errors.Is(err, wire.ErrDenied) || !strings.Contains(err.Error(), "TLS") {
		t.Errorf("got %v", err)
	}
}
