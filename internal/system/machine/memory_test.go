package machine

import (
	"math"
	"strings"
	"testing"
	"testing/fstest"
)

// Lines of /proc/self/mountinfo, as systems and containers have them.
const (
	mount2  = "30 23 0:26 / /sys/fs/cgroup rw,nosuid - cgroup2 cgroup2 rw,nsdelegate\n"
	mount1  = "32 23 0:29 / /sys/fs/cgroup ro - tmpfs tmpfs ro\n36 32 0:33 / /sys/fs/cgroup/memory rw - cgroup cgroup rw,memory\n41 32 0:38 / /sys/fs/cgroup/systemd rw - cgroup cgroup rw,name=systemd\n"
	inside1 = "36 32 0:33 /docker/c1 /sys/fs/cgroup/memory ro master:9 - cgroup cgroup rw,memory\n"
)

func TestTheSmallestLimitOfAllGroupsHolds(t *testing.T) {
	const unlimited1 = "9223372036854771712"
	for _, test := range []struct {
		name, groups, mounts, files string
		want                        int64
	}{
		{"no groups", "", "", "", math.MaxInt64},
		{"a container", "0::/", mount2, "memory.max=536870912", 512 << 20},
		{"a container without a limit", "0::/", mount2, "memory.max=max memory.high=max", math.MaxInt64},
		{"a service", "0::/system.slice/eau2.service", mount2, "system.slice/memory.max=max system.slice/eau2.service/memory.max=1000", 1000},
		{"a limit around the service", "0::/system.slice/eau2.service", mount2, "system.slice/memory.max=900 system.slice/eau2.service/memory.max=1000", 900},
		{"memory.high", "0::/a", mount2, "a/memory.max=1000 a/memory.high=800", 800},
		{"a group outside of what can be seen", "0::/../b", mount2, "memory.max=700", 700},
		{"version 1", "5:cpu,cpuacct:/x\n4:memory:/a/b\n0::/", mount1, "memory/memory.limit_in_bytes=" + unlimited1 + " memory/a/memory.limit_in_bytes=600 memory/a/b/memory.limit_in_bytes=" + unlimited1, 600},
		{"version 1 in a container", "4:memory:/docker/c1", inside1, "memory/memory.limit_in_bytes=500", 500},
		{"version 1 in a container in a limited group", "4:memory:/docker/c1", inside1, "memory/memory.limit_in_bytes=" + unlimited1 + " memory/memory.stat=cache~3\nhierarchical_memory_limit~400\nrss~5", 400},
		{"version 1 with a limit around the group", "4:memory:/a/b", mount1, "memory/a/memory.limit_in_bytes=350 memory/a/b/memory.stat=hierarchical_memory_limit~350", 350},
		{"both versions", "4:memory:/a\n0::/a", mount1 + "42 32 0:39 / /sys/fs/cgroup/unified rw - cgroup2 cgroup2 rw\n", "memory/a/memory.limit_in_bytes=300", 300},
		{"a blank in the path", "0::/", `30 23 0:26 / /sys/fs/cgroup/a\040b rw - cgroup2 cgroup2 rw`, "a~b/memory.max=200", 200},
		{"nonsense", "::\n0:", "x - y\n- cgroup2 a b\n" + mount2, "memory.max=-1", math.MaxInt64},
	} {
		files := fstest.MapFS{
			"proc/self/cgroup":    {Data: []byte(test.groups + "\n")},
			"proc/self/mountinfo": {Data: []byte(test.mounts)},
		}
		for file := range strings.SplitSeq(test.files, " ") {
			name, text, _ := strings.Cut(strings.ReplaceAll(file, "~", " "), "=")
			files["sys/fs/cgroup/"+name] = &fstest.MapFile{Data: []byte(text + "\n")}
		}
		if got := limit(files, groups(files)); got != test.want {
			t.Errorf("%s: %d bytes, want %d", test.name, got, test.want)
		}
	}
}

// A process with the default budget stays below the limit of a container.
func TestTheDefaultBudgetFits(t *testing.T) {
	for _, mb := range []int64{256, 512, 1024, 4096, 1 << 20} {
		if b := budgetWithin(mb<<20, math.MaxInt64); b <= 0 || Process(b) > mb<<20 {
			t.Errorf("with %d MiB the budget is %d MiB, and the process takes %d MiB", mb, b>>20, Process(b)>>20)
		}
	}
	if got, want := budgetWithin(16<<30, math.MaxInt64), int64(16<<30)/10*7; got != want {
		t.Errorf("a machine with 16 GiB gives %d, want %d", got, want)
	}
	if installed() <= 0 {
		t.Error("this system does not tell how much memory it has")
	}
}

func TestOnlyTheLimitOfTheSystemNeedsAReserve(t *testing.T) {
	if got := budgetWithin(16<<30, 200<<20); got != 140<<20 {
		t.Errorf("GOMEMLIMIT=200MiB gives %d MiB", got>>20)
	}
	if got := budgetWithin(256<<20, 200<<20); Process(got) > 256<<20 {
		t.Errorf("in a container of 256 MiB it gives %d MiB", got>>20)
	}
}
