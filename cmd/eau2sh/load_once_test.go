package main

import (
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/eau2db/eau2/internal/tools/testsize"
)

const loadNewEvents = "LOAD 'event*.sor' INTO events WITH (append, once, by_name)"

// raceLoaders runs a loader at each node. It kills the one at a node after a delay.
func (v *voters) raceLoaders(killedAt string, delay time.Duration) {
	var all sync.WaitGroup
	defer all.Wait()
	for name, node := range v.nodes {
		c := v.command("--connect", node.addr, "--timeout", "30s", "-e", loadNewEvents)
		if err := c.Start(); err != nil {
			v.t.Fatal(err)
		}
		all.Go(func() {
			if name == killedAt {
				defer time.AfterFunc(delay, func() { c.Process.Kill() }).Stop()
			}
			if err := c.Wait(); err != nil && killedAt == "" {
				v.t.Errorf("the loader at %s: %v", name, err)
			}
		})
	}
}

func TestAHundredFilesAreLoadedOnceByProcessesThatAreKilled(t *testing.T) {
	t.Parallel()
	v, leader, others := startVoters(t)
	v.expect(leader, "", "CREATE TABLE events (i INT)")
	files := 0
	arrive := func() {
		for range 20 {
			write(t, filepath.Join(v.dir, fmt.Sprint("event", files, ".sor")), fmt.Sprintf("<%d>\n<%d>\n", 2*files, 2*files+1))
			files++
		}
	}
	for name := range v.nodes {
		v.await(name, "the table", func() (string, bool) {
			_, stderr, code := v.ask(name, "FROM events")
			return stderr, code == exitOK
		})
	}
	arrive()
	began := time.Now()
	v.raceLoaders("", 0)
	took, r := time.Since(began), rand.New(rand.NewPCG(1, 2))
	duringLoad := func() time.Duration { return took * time.Duration(30+r.IntN(60)) / 100 }

	victims := []string{others[0], leader}[:testsize.Of(1, 2, 2)] // an election takes long
	for round := range 4 {
		arrive()
		if round >= len(victims) {
			v.raceLoaders(others[round%2], duringLoad())
			continue
		}
		name, node := victims[round], v.nodes[victims[round]]
		time.AfterFunc(duringLoad(), func() { node.Process.Kill() })
		v.raceLoaders(others[1], duringLoad())
		node.Wait()
		v.nodes[name] = v.serve(voterFlags(name, "--join", v.nodes[others[1]].join)...)
		v.awaitNodes(name, "up leader 0, up voter 0, up voter 0")
	}
	for name := range v.nodes {
		v.await(name, "a load", func() (string, bool) {
			stdout, stderr, code := v.ask(name, loadNewEvents,
				"SELECT COUNT(*), COUNT(DISTINCT i) FROM events", "SELECT COUNT(*) FROM loaded_files('events')")
			if code == exitOK && strings.TrimSpace(stdout) != "200\t200\n100" {
				t.Errorf("%s has these rows, distinct rows and files: %q", name, stdout)
			}
			return stderr, code == exitOK
		})
	}
}
