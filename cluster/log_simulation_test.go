package cluster

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

// TestSimulationOfChanges lets nodes append to a table, and move its rows to a second one in
// transactions, through crashes, cuts, full disks and joins. So segments come late, are merged
// across commits, and arrive again. In the end each row must be in exactly one of the tables. It
// takes the flags of TestSimulation, but each minute of those is a step of a few seconds.
func TestSimulationOfChanges(t *testing.T) {
	for i := range cmp.Or(*simSeeds, testsize.Of(1, 2, 10)) {
		seed := *simFirst + uint64(i)
		nodes := cmp.Or(*simNodes, []int{1, 3, 5, 2, 4}[seed%5])
		t.Run(fmt.Sprintf("seed=%d,nodes=%d", seed, nodes), func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				s := &changeSimulation{simulation: &simulation{world: newWorld(t, seed, nodes, 2), logged: map[string][]int64{}}}
				s.moved, s.states = map[int64]error{}, map[uint64][]byte{}
				t.Cleanup(s.calls.Wait)
				must(t, sample{columns: 1}.load(s.hosts[0].node, "from"))
				must(t, sample{columns: 1}.load(s.hosts[0].node, "to"))
				for range cmp.Or(*simMinutes, testsize.Of(10, 10, 60)) {
					s.step()
				}
				s.check()
			})
		})
	}
}

type changeSimulation struct {
	*simulation
	moved  map[int64]error   // nil, or ErrUnknownOutcome
	states map[uint64][]byte // by index
}

func (s *changeSimulation) step() {
	s.operations++
	s.reseed()
	running := s.running()
	if len(running) == 0 {
		s.restart()
		return
	}
	s.log(s.pick(running), "from")
	for range 3 {
		choice, pause := s.random.Int64N(7), time.Duration(s.random.IntN(50))*time.Millisecond
		s.change("move", s.pick(running), func(ctx context.Context, n *Node) error {
			time.Sleep(pause)
			return s.move(ctx, n, choice)
		})
	}
	time.Sleep(time.Duration(s.random.IntN(120)) * time.Millisecond) // so that the fault hits a commit
	s.fault(s.pick(running), s.pick(running))
	time.Sleep(time.Duration(s.random.ExpFloat64() * float64(8*time.Second)))
	s.compareStates()
}

// change is call for what commits a record, and so has further ways to fail.
func (s *changeSimulation) change(what string, m *machine, f func(context.Context, *Node) error) {
	s.call(what, m, func(ctx context.Context, n *Node) error {
		err := f(ctx, n)
		if errors.Is(err, ErrNoMajority) || errors.Is(err, ErrConflict) || errors.Is(err, ErrUnknownOutcome) {
			return nil
		}
		return err
	})
}

func (s *changeSimulation) fault(m, other *machine) {
	k := s.random.IntN(20)
	s.t.Logf("%v: fault %d at %s and %s", time.Now().Format(time.TimeOnly), k, m.name, other.name) // elections are not seeded
	switch {
	case k < 3:
		m.crash()
	case k < 8:
		s.restart()
	case k < 10:
		s.isolate(m, other)
	case k < 11:
		s.network.Cut(m.ip, other.ip)
	case k < 15:
		s.network.Heal()
	case k < 16:
		time.AfterFunc(20*time.Second, m.fill())
	case k < 17 && len(s.hosts) < 6:
		s.network.Heal()
		must(s.t, s.add().start())
	case k < 18:
		s.change("vacuum", m, func(ctx context.Context, n *Node) error { return n.Vacuum(ctx, "from") })
	}
}

// move moves a seventh of the rows.
func (s *changeSimulation) move(ctx context.Context, n *Node, choice int64) error {
	tx := n.Begin()
	defer tx.Rollback()
	ctx = tx.Context(ctx)
	if err := cmp.Or(tx.Lock(ctx, "from"), tx.Lock(ctx, "to")); err != nil {
		return err
	}
	rows, err := takeRows(ctx, tx, "from", func(row int64) bool { return row%7 == choice })
	if err != nil || rows == nil {
		return err
	}
	w, err := n.Append(ctx, "to")
	if err != nil {
		return err
	}
	_ = w.Write(ctx, 0, []*column.Array{ints(rows...)}) // Commit returns its error
	piece, err := w.Commit(ctx, sampleFields[:1], make([]*column.Dict, 1))
	if err != nil {
		return err
	}
	err = errors.Join(piece.Release(), tx.Commit(ctx))
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, row := range rows {
		if earlier, again := s.moved[row]; again && earlier == nil && err == nil {
			s.t.Errorf("row %d was moved twice", row)
		} else if err == nil || !again && mayHaveCommitted(err) {
			s.moved[row] = err
		}
	}
	return err
}

// takeRows deletes the rows whose first column matches, and returns these values.
func takeRows(ctx context.Context, tx *Tx, name string, match func(int64) bool) (rows []int64, err error) {
	t, err := tx.node.Table(ctx, name)
	if err != nil {
		return nil, err
	}
	defer t.Release()
	var set RowSet
	for chunk := range t.Chunks() {
		a, err := t.Column(ctx, chunk, 0)
		if err != nil {
			return nil, err
		}
		for row := range a.N {
			if v := a.Value(row).Int; match(v) {
				rows = append(rows, v)
				set.Add([]int64{rowID(chunk, row)})
			}
		}
	}
	return rows, tx.Delete(ctx, t, &set)
}

// compareStates checks that nodes have equal states at equal indexes.
func (s *changeSimulation) compareStates() {
	synctest.Wait()
	for _, m := range s.running() {
		if r := m.node.backend.Replica(); r != nil {
			state := m.node.backend.State().Encode()
			if earlier := s.states[r.Applied]; earlier != nil && !bytes.Equal(earlier, state) {
				s.t.Errorf("%s has another state at index %d", m.name, r.Applied)
			}
			s.states[r.Applied] = state
		}
	}
}

func (s *changeSimulation) check() {
	s.network.Heal()
	for _, m := range s.stopped() {
		must(s.t, m.start())
	}
	s.calls.Wait()
	time.Sleep(3 * prepareTimeout) // so that all files are gone that nodes take for garbage
	s.settled(10 * time.Minute)
	s.compareStates()
	for _, m := range s.running() {
		must(s.t, s.move(s.t.Context(), m.node, 0))
		in := map[int64]string{}
		for _, table := range m.node.Tables() {
			for _, row := range intsOf(s.t, m.node, table) {
				in[row] += table
			}
		}
		for _, row := range slices.AppendSeq(slices.Clone(s.logged["from"]), maps.Keys(in)) {
			outcome, moved := s.moved[row]
			if stays := !moved || outcome != nil; !(in[row] == "to" && moved || in[row] == "from" && stays) {
				s.t.Errorf("at %s, row %d is in %q; moved: %t, %v", m.name, row, in[row], moved, outcome)
			}
		}
	}
	s.t.Logf("%d rows appended, %d moved", len(s.logged["from"]), len(s.moved))
}
