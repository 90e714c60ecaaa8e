package sqltest

import (
	"testing"

	. "github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/internal/exec"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/engine/remote"
)

func TestASessionOnlyLowersItsThreadsAndMemory(t *testing.T) {
	o := Options{Threads: 3, Memory: 256 << 20}
	for _, db := range []DB{OpenEngine(t, o), ServeTo(t, OpenEngine(t, o), remote.ServeOptions{})} {
		Expect(t, db, `
			SET dialect = duckdb
			PRAGMA worker_threads = 2
			SELECT current_setting('threads') + 0 => 2
			SET threads TO 64 => warning: is only 3
			SHOW threads => 3
			SET threads = 0 => error: above 0
			SET memory_limit = 4 => error: a size
			SET memory_limit = '1TB' => warning: may not use more
			SET GLOBAL max_memory = '1MB'
			SHOW memory_limit => 976.5 KiB
			SELECT length(string_agg(repeat('x', 99) || range)) > 0 FROM range(50000) => error: memory_limit
			RESET GLOBAL memory_limit
			SELECT length(string_agg(repeat('x', 99) || range)) > 0 FROM range(50000) => true
			SET preserve_insertion_order = false => warning: only tunes DuckDB
			PRAGMA temp_directory = 'x' => warning: only tunes DuckDB
			PRAGMA enable_progress_bar => warning: only tunes DuckDB
			SET enable_external_access = false => error: can only be true
			SET default_order = 'desc' => error: can only be
			SET integer_division = true => error: no setting`)
	}
}

func TestTheCapsOfASessionReachItsPlans(t *testing.T) {
	e := OpenEngine(t, Options{Threads: 3})
	core := Core(e)
	for asked, want := range map[int]int{1: 1, 8: 3} {
		caps := exec.Caps{Bytes: 1 << 20, Threads: asked}
		o := core.Runner.Options(exec.WithMemory(t.Context(), core.Memory.Capped(caps).Part(caps.Bytes)))
		if o.Threads != want || o.Memory.Quota().Caps != caps {
			t.Errorf("with %v, a plan has %d threads, and other nodes get %v", caps, o.Threads, o.Memory.Quota())
		}
	}
}
