package source_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/sor"
)

func TestFilesThatAreGoneLeaveTheCache(t *testing.T) {
	changes := map[string]func(file string) error{
		"deleted":   os.Remove,
		"renamed":   func(file string) error { return os.Rename(file, file+".old") },
		"replaced":  func(file string) error { return os.WriteFile(file, []byte("other"), 0o600) },
		"no folder": func(file string) error { return os.RemoveAll(filepath.Dir(file)) },
		"unchanged": nil,
	}
	writer := OpenEngine(t, engine.Options{})
	for name, change := range changes {
		for _, query := range []string{"f.csv", "f.json", "f.parquet", "f.arrow", "*.csv", "*.parquet"} {
			dir := t.TempDir()
			file := filepath.Join(dir, "f"+filepath.Ext(query))
			RowsOf(t, writer, fmt.Sprintf("COPY (SELECT i, 'k' || i AS k FROM RANGE(4000) i) TO '%s'", file))
			now := time.Now()
			synctest.Test(t, func(t *testing.T) {
				<-time.After(time.Until(now) + time.Second) // the clock of the bubble begins in 2000
				if stamp, err := sor.StampOf(file); err != nil || !stamp.Settled() {
					t.Fatal("the file would not be cached", err)
				}
				e := OpenEngine(t, engine.Options{})
				RowsOf(t, e, fmt.Sprintf("SELECT MAX(k), SUM(i) FROM '%s'", filepath.Join(dir, query)))
				<-time.After(time.Minute)
				before, _ := e.MemoryUsed()
				if change != nil {
					if err := change(file); err != nil {
						t.Skip("this system does not change open files:", err)
					}
				}
				<-time.After(10 * time.Second)
				if after, _ := e.MemoryUsed(); before == 0 || (after == 0) != (change != nil) {
					t.Errorf("%s, %s: %d bytes, and then %d", query, name, before, after)
				}
			})
		}
	}
}

func TestTheSweepKeepsWhatAQueryHasNotedAfterAChange(t *testing.T) {
	text := "id,note\n" + strings.Repeat("1,"+strings.Repeat("n", 1000)+"\n", 18_000) // enough to be streamed
	file, now := WriteFile(t, "f.csv", text), time.Now()
	synctest.Test(t, func(t *testing.T) {
		<-time.After(time.Until(now) + time.Hour) // so that both versions of the file are settled
		e, sum := OpenEngine(t, engine.Options{}), "SELECT SUM(id) FROM '"+file+"'"
		_, end, err := Core(e).Begin(t.Context()) // so that the engine is not idle before the sweep
		if err != nil {
			t.Fatal(err)
		}
		defer end()
		RowsOf(t, e, sum)
		if err := os.WriteFile(file, []byte(text+"5,more\n"), 0o600); err != nil {
			t.Fatal(err)
		}
		RowsOf(t, e, sum)
		<-time.After(time.Minute)
		end()
		<-time.After(time.Minute)
		if !Core(e).HasCached(file) {
			t.Error("the idle engine has not loaded the new version")
		}
		if got := RowsOf(t, e, sum)[0][0].Int; got != 18_005 {
			t.Errorf("the sum is %d", got)
		}
	})
}
