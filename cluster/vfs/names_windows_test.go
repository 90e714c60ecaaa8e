package vfs

import (
	"os"
	"testing"

	"github.com/eau2db/eau2/internal/system/osfile"
)

func TestACrashWhileAFileIsReplacedLeavesTheOldOrTheNew(t *testing.T) {
	t.Chdir(t.TempDir())
	create(t, osfile.Replaced("early"), "old")
	create(t, osfile.Replaced("late"), "old")
	create(t, "late", "new")
	create(t, ".eau2-removed-1", "gone")
	check := func(names ...string) {
		expectNames(t, ".", names...)
		for name, want := range map[string]string{"early": "old", "late": "new"} {
			if got, err := OS.ReadFile(name); string(got) != want {
				t.Errorf("%s has %q: %v", name, got, err)
			}
		}
	}
	check("early", "late")
	lock, err := OS.Lock("lock", "")
	must(t, err)
	defer lock.Close()
	check("early", "late", "lock")
	if all, err := os.ReadDir("."); len(all) != 3 {
		t.Errorf("%v are left: %v", all, err)
	}
}
