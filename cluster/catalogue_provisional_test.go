package cluster

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/eau2db/eau2/internal/tables/names"
)

// ddl is something that one side of a partition does.
type ddl func(t *testing.T, n *Node)

func dropping(name string) ddl {
	return func(t *testing.T, n *Node) { must(t, n.Drop(t.Context(), name)) }
}

func renaming(from, to string) ddl {
	return func(t *testing.T, n *Node) { must(t, n.Rename(t.Context(), from, to)) }
}

func replacingBy(name string, row int) ddl {
	return func(t *testing.T, n *Node) { putNumbers(t, t.Context(), n.Replace, name, row, row+1) }
}

func inserting(name string, row int) ddl {
	return func(t *testing.T, n *Node) { putNumbers(t, t.Context(), n.Append, name, row, row+1) }
}

// viewing makes the view v. Its text is the name of its table.
func viewing(table string) ddl {
	return func(t *testing.T, n *Node) { must(t, n.CreateView(t.Context(), "v", table, numberFields, false)) }
}

// referring gives table p a foreign key to t.
func referring(t *testing.T, n *Node) {
	p, err := n.Table(t.Context(), "p")
	must(t, err)
	defer p.Release()
	s, tx := p.Schema(), n.Begin()
	s.Strict, s.ForeignKeys = true, []ForeignKey{{Name: "k", Table: "t"}}
	must(t, errors.Join(tx.Alter(t.Context(), "p", s), tx.Commit(t.Context())))
}

// Table t is in the log, and p is not.
func TestChangesWithoutAMajorityOverruleNoCommit(t *testing.T) {
	for name, c := range map[string]struct {
		before, alone, majority []ddl
		meanwhile, want         string
	}{
		"drop": {alone: []ddl{inserting("p", 6), dropping("t"), dropping("p")}},
		"drop that misses rows": {
			alone: []ddl{dropping("p")}, majority: []ddl{inserting("p", 6)},
			meanwhile: "t", want: "p@recovered[6] t[0 1 2 3]",
		},
		"drop of renamed tables": {
			alone:    []ddl{dropping("t"), dropping("p")},
			majority: []ddl{renaming("t", "u"), inserting("u", 4), renaming("p", "q"), inserting("q", 6)},
			want:     "q[5 6] u[0 1 2 3 4]",
		},
		"replacement and rename of renamed tables": {
			alone:     []ddl{replacingBy("p", 9), renaming("t", "x"), renaming("x", "y")},
			majority:  []ddl{renaming("t", "u"), renaming("p", "q")},
			meanwhile: "p y", want: "p[9] q[5] u[0 1 2 3]",
		},
		"rename to a name that is taken": {
			alone: []ddl{renaming("p", "q")}, majority: []ddl{replacingBy("q", 7)},
			meanwhile: "q t", want: "q[7] q@n0[5] t[0 1 2 3]",
		},
		"replacement on both sides": {
			alone: []ddl{replacingBy("p", 8)}, majority: []ddl{inserting("t", 4), replacingBy("p", 6), replacingBy("p", 7)},
			meanwhile: "p t", want: "p[7] p@n2[8] t[0 1 2 3 4]",
		},
		"swap": {
			alone: []ddl{renaming("t", "x"), renaming("p", "t"), renaming("x", "p")}, majority: []ddl{inserting("p", 6)},
			meanwhile: "p t", want: "p[0 1 2 3] t[5 6]",
		},
		"repeated replacement": {
			alone:     []ddl{replacingBy("t", 7), replacingBy("t", 8), inserting("t", 9), viewing("t")},
			meanwhile: "p t v", want: "p[5] t[8 9] v[]",
		},
		"new foreign key": {
			alone: []ddl{replacingBy("t", 9)}, majority: []ddl{referring},
			meanwhile: "p t", want: "p[5] t[0 1 2 3] t@n2[9]",
		},
		"parent and child": {before: []ddl{referring}, alone: []ddl{dropping("t"), dropping("p")}},
		"parent and renamed child": {
			before: []ddl{referring}, alone: []ddl{dropping("t"), dropping("p")}, majority: []ddl{renaming("p", "q")},
			want: "q[5] t[0 1 2 3]",
		},
		"new view": {
			alone: []ddl{dropping("p")}, majority: []ddl{viewing("p")}, meanwhile: "t", want: "p[5] t[0 1 2 3] v[]",
		},
		"known view": {
			before: []ddl{viewing("p")}, alone: []ddl{dropping("p"), renaming("v", "w")},
			meanwhile: "t w", want: "t[0 1 2 3] w[]",
		},
	} {
		t.Run(name, func(t *testing.T) {
			inWorld(t, 3, func(t *testing.T, w *world, m []*machine) {
				run := func(m *machine, all []ddl) {
					for _, f := range all {
						f(t, m.node)
					}
				}
				run(m[0], append([]ddl{replacingBy("p", 5)}, c.before...))
				w.cutOff(m[2])
				run(m[2], c.alone)
				run(m[1], c.majority)
				time.Sleep(2 * dropRetentionTime)
				m[2].crash()
				must(t, m[2].start())
				if got := fmt.Sprint(m[2].node.Tables()); got != "["+c.meanwhile+"]" {
					t.Errorf("alone it has %s, want %s", got, c.meanwhile)
				}
				w.heal()
				w.wantTables(c.want)
				if left, _ := m[0].node.provisionalChanges(); left != nil {
					t.Errorf("still provisional: %+v", left)
				}
			})
		})
	}
}

func TestADropInTheDirectoryOfAMemberRemovesNoFile(t *testing.T) {
	inWorld(t, 3, func(t *testing.T, w *world, m []*machine) {
		replacingBy("p", 5)(t, m[0].node)
		m[2].leave()
		renaming("t", "u")(t, m[0].node)
		renaming("p", "q")(t, m[0].node)
		alone := open(t, Options{Dir: dataDir, FS: m[2].disk})
		dropping("t")(t, alone)
		replacingBy("p", 6)(t, alone)
		must(t, errors.Join(alone.Close(), m[2].start()))
		m[0].crash() // before repair could copy anything
		m[1].crash()
		w.wantTables("p[6] q[5] u[0 1 2 3]")
	})
}

func TestOnlyTablesAreDroppedWithoutAMajority(t *testing.T) {
	inWorld(t, 2, func(t *testing.T, w *world, m []*machine) {
		n, ctx := m[0].node, t.Context()
		m[1].leave()
		for _, kind := range []names.Kind{names.Type, names.Sequence, names.Schema} {
			must(t, n.CreateView(ctx, kind.Of("x"), "{}", numberFields, false))
			wantErr(t, n.Drop(ctx, kind.Of("x")), ErrNoMajority)
			wantErr(t, n.Rename(ctx, kind.Of("x"), kind.Of("y")), ErrNoMajority)
			wantErr(t, n.CreateView(ctx, kind.Of("x"), "{}", numberFields, true), ErrNoMajority)
		}
	})
}

func TestChangesOfASequenceLeaveNoFiles(t *testing.T) {
	inWorld(t, 2, func(t *testing.T, w *world, m []*machine) {
		name := names.Sequence.Of("s")
		set := func(ctx context.Context, value int) {
			must(t, m[0].node.CreateView(ctx, name, fmt.Sprint(value), numberFields, true))
		}
		set(t.Context(), 0)
		before, err := m[1].disk.List(dataDir)
		must(t, err)
		for value := range 10 {
			tx := m[0].node.Begin()
			set(tx.Context(t.Context()), value)
			must(t, tx.Commit(t.Context()))
		}
		m[1].crash()
		must(t, m[1].start())
		after, err := m[1].disk.List(dataDir)
		must(t, err)
		added := slices.DeleteFunc(after, func(file string) bool { return slices.Contains(before, file) })
		if text := m[1].node.Snapshot().Lookup(name).View; text != "9" || len(added) > 0 {
			t.Errorf("the sequence is %s, with the new files %v", text, added)
		}
	})
}

// A node that heard only of the change would have no table with that name.
func TestAProvisionalReplacementTravelsWithItsNewTable(t *testing.T) {
	withEmptyTableOn(t, 3, func(t *testing.T, m *mesh) {
		heard := catalogueOf(m.nodes[1].entries())
		m.stop(1)
		m.stop(2)
		lone := m.nodes[0]
		replaceByItself(t, lone, func() {})
		replaceByItself(t, lone, func() {})
		reply, err := lone.serveEntries(Encode(entryRequest{Name: "other"}))
		must(t, err)
		entries, err := decodeEntries(reply)
		must(t, err)
		heard.put(entries...)
		if got, want := heard.ids.Get("t"), lone.Snapshot().ids.Get("t"); got != want {
			t.Errorf("t has the id %q, want %q", got, want)
		}
	})
}
