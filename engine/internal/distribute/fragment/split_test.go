package fragment

import (
	"bytes"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/function"
	"github.com/eau2db/eau2/engine/internal/plan"
)

// everywhere treats every scan as one of chunks on other nodes.
var everywhere = Options{Remote: func(*plan.Scan) bool { return true }}

// TestSplit runs the scripts in testdata. The command split cuts the plan of a query without
// stages; m is on this node, and the other tables are not. The command stages
// cuts it for three nodes. -rewrite updates the scripts.
func TestSplit(t *testing.T) {
	datadriven.RunTest(t, "testdata/split", func(t *testing.T, d *datadriven.TestData) string {
		o := everywhere
		if d.Cmd == "stages" {
			o.Cluster = &threeNodes{t: t}
		}
		n, err := Split(optimised(t, d.Input), o)
		if err != nil {
			return err.Error()
		}
		if o.Cluster == nil && !strings.Contains(plan.Format(n), "Scan m") {
			survives(t, n)
		}
		checkRemotes(t, n)
		return plan.Format(n)
	})
}

// threeNodes is a Cluster that only checks that its stages survive their bytes, and keeps these.
type threeNodes struct {
	t       testing.TB
	encoded [][]byte
}

func (*threeNodes) Nodes() int { return 3 }

func (*threeNodes) Assign(s *plan.Scan) ([][]int, error) {
	chunks := make([][]int, 3)
	for _, c := range s.ChunkList() {
		chunks[c%3] = append(chunks[c%3], c)
	}
	return chunks, nil
}

func (c *threeNodes) Run(s *Stage) error {
	if s.Local {
		return nil
	}
	b, marks, err := s.Encode()
	if err != nil {
		return err
	}
	back, err := DecodeStage(b, marks, 3, resolve)
	if err != nil {
		return err
	}
	if again, _, _ := back.Encode(); string(again) != string(b) {
		c.t.Errorf("%s\ncame back as\n%s", plan.Format(s.Plan), plan.Format(back.Plan))
	}
	c.encoded = append(c.encoded, b)
	return nil
}

// checkRemotes encodes and decodes every fragment of a plan.
func checkRemotes(t *testing.T, n plan.Node) {
	t.Helper()
	if r, ok := n.(*plan.Remote); ok {
		survives(t, r.Fragment)
		if r.Scan().Table.Name() == "" {
			t.Fatal("no scan")
		}
		return
	}
	for _, in := range n.Inputs() {
		checkRemotes(t, in)
	}
}

// survives fails unless n is the same after it was encoded and decoded.
func survives(t *testing.T, n plan.Node) {
	t.Helper()
	b, err := Encode(n)
	if err != nil {
		t.Fatalf("%v\n%s", err, plan.Format(n))
	}
	back, err := Decode(b, resolve)
	if err != nil || plan.Format(back) != strings.ReplaceAll(plan.Format(n), "ties by ", "") { // they are keys like others
		t.Fatalf("%s\ncame back as\n%s, %v", plan.Format(n), plan.Format(back), err)
	}
}

// TestFunctionsOfTheUserStayHere uses such a function in a filter, with another condition, and in
// an aggregate.
func TestFunctionsOfTheUserStayHere(t *testing.T) {
	own := &function.Func{Name: "mine", Overloads: []function.Overload{{Args: []column.Type{column.Int}, Result: column.Bool}}}
	call := &plan.Call{Func: own, Overload: &own.Overloads[0], Args: []plan.Expr{col(0, column.Int)}}
	s := scan(storedT)
	s.Filter = plan.And(col(3, column.Bool), call)
	n := &plan.Aggregate{Input: s, Keys: []plan.Expr{call}, Names: []string{"k"}}
	cut, err := Split(n, everywhere)
	if err != nil {
		t.Fatal(err)
	}
	want := strings.TrimSpace(`
Distinct by mine(c)
  Filter mine(c)
    Remote
      Scan t (a, f, s, flag) where c`)
	if got := strings.TrimSpace(plan.Format(cut)); got != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
}

func TestOlderNodesGetNoNewerFunctions(t *testing.T) {
	for _, call := range []string{"`NEAR SUM`(f, a)", "LIST_TRANSFORM([f], x -> `NEAR SUM`(x, a))"} {
		n := optimised(t, "SELECT "+call+" AS d, COUNT(*) FROM t GROUP BY d")
		for _, protocol := range []byte{0, 8, 9} {
			o, nodes := everywhere, &threeNodes{t: t}
			o.Cluster, o.Protocol = nodes, protocol
			if _, err := Split(n, o); err != nil {
				t.Fatal(err)
			}
			if sent := string(bytes.Join(nodes.encoded, nil)); strings.Contains(sent, "NEAR SUM") == (protocol == 8) {
				t.Errorf("with protocol %d, the nodes get %q", protocol, sent)
			}
		}
	}
}

func TestScansThatAreHereStayWhole(t *testing.T) {
	n := optimised(t, "SELECT s, COUNT(*) FROM t GROUP BY s")
	cut, err := Split(n, Options{Remote: func(*plan.Scan) bool { return false }})
	if err != nil || cut != n {
		t.Errorf("got %s, %v", plan.Format(cut), err)
	}
}
