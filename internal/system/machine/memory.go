package machine

import (
	"io/fs"
	"iter"
	"math"
	"os"
	"path"
	"runtime/debug"
	"strconv"
	"strings"
	"sync"
)

// Memory returns the bytes that this process may take: the memory of the machine, or less if a
// container, its service, ulimit or GOMEMLIMIT limits it. If the system does not tell, it is 4 GiB.
func Memory() int64 { return min(systemMemory(), goMemLimit) }

// systemMemory is Memory without regard to GOMEMLIMIT.
func systemMemory() int64 {
	all := installed()
	if all <= 0 {
		all = 4 << 30
	}
	return min(all, limit(os.DirFS("/"), ownGroups()), processLimit())
}

// ownGroups are looked up once, as the Go runtime does for CPU limits. Their limits may change.
var ownGroups = sync.OnceValue(func() []group { return groups(os.DirFS("/")) })

// goMemLimit is GOMEMLIMIT. A limit that the program sets later is for its garbage only.
var goMemLimit = debug.SetMemoryLimit(-1)

// Beside the budget, a process needs memory for what is not counted, such as garbage, buffers of
// connections and unused space between objects: a quarter of the budget, and overheadBytes.
const overheadBytes = 128 << 20

// Process returns the bytes that a process with a budget takes at most. The garbage collector
// should keep it below that.
func Process(budget int64) int64 { return budget + budget/4 + overheadBytes }

// Budget returns the default budget of this process. It is 70 % of Memory, or less if the process
// would take too much: at the limit of a container, the system kills it.
func Budget() int64 { return budgetWithin(systemMemory(), goMemLimit) }

// budgetWithin returns the budget for the system's limit and the garbage collector's. The latter
// needs no reserve, because passing it ends nothing.
func budgetWithin(hard, soft int64) int64 {
	fits := (hard - hard/16 - overheadBytes) / 5 * 4
	return min(min(hard, soft)/10*7, max(fits, hard/8))
}

// limit returns the smallest limit of the control groups of this process and of their ancestors,
// in bytes. root has the files of the system. Without a limit the result is math.MaxInt64.
func limit(root fs.FS, own []group) int64 {
	smallest := int64(math.MaxInt64)
	for _, g := range own {
		for dir := g.dir; ; dir = path.Dir(dir) {
			outermost := dir == g.top || dir == "."
			for _, name := range g.files {
				for line := range lines(root, path.Join(dir, name)) {
					smallest = min(smallest, number(line))
					outermost = outermost || strings.HasPrefix(line, hierarchicalLimit) // includes the ancestors' limits
				}
			}
			if outermost {
				break
			}
		}
	}
	return smallest
}

// group is a control group of this process that may limit memory.
type group struct {
	dir, top string // the directories of the group and of its outermost visible ancestor
	files    []string
}

// hierarchicalLimit begins the line of memory.stat with the smallest limit of a group and of its
// ancestors, some of which cannot be seen from a container.
const hierarchicalLimit = "hierarchical_memory_limit "

// Files with limits. In version 2, a process that exceeds memory.high is slowed down a lot.
var (
	version1 = []string{"memory.limit_in_bytes", "memory.stat"}
	version2 = []string{"memory.max", "memory.high"}
)

// groups returns the groups that limit the memory of this process. It looks for their directories
// where the system has mounted them, because a container may see only a part.
func groups(root fs.FS) (all []group) {
	paths := map[string]string{} // keyed by controller; "" for cgroup v2
	for line := range lines(root, "proc/self/cgroup") {
		if part := strings.SplitN(line, ":", 3); len(part) == 3 {
			for _, controller := range strings.Split(part[1], ",") {
				paths[controller] = part[2]
			}
		}
	}
	for line := range lines(root, "proc/self/mountinfo") {
		before, after, _ := strings.Cut(line, " - ")
		mount, system := strings.Fields(before), strings.Fields(after)
		if len(mount) < 5 || len(system) < 3 {
			continue
		}
		g, controller := group{files: version2}, ""
		switch {
		case system[0] == "cgroup" && strings.Contains(","+system[2]+",", ",memory,"):
			g.files, controller = version1, "memory"
		case system[0] != "cgroup2":
			continue
		}
		own, known := paths[controller]
		if !known {
			continue
		}
		g.top = strings.TrimPrefix(path.Clean(unescape(mount[4])), "/")
		g.dir = g.top
		if below, ok := strings.CutPrefix(own+"/", strings.TrimSuffix(unescape(mount[3]), "/")+"/"); ok {
			g.dir = path.Join(g.top, path.Join("/", below)) // a leading .. would leave the visible groups
		}
		all = append(all, g)
	}
	return all
}

// lines yields the lines of a file, or nothing if it cannot be read.
func lines(root fs.FS, name string) iter.Seq[string] {
	b, _ := fs.ReadFile(root, name)
	return strings.SplitSeq(strings.TrimSpace(string(b)), "\n")
}

// number returns the limit in a line, or math.MaxInt64 if there is none.
func number(line string) int64 {
	n, err := strconv.ParseInt(strings.TrimPrefix(line, hierarchicalLimit), 10, 64)
	if err != nil || n <= 0 {
		return math.MaxInt64
	}
	return n
}

// unescape returns a path of mountinfo, where blanks and some other characters are octal numbers.
func unescape(text string) string {
	for i := 0; i+3 < len(text); i++ {
		if n, err := strconv.ParseUint(text[i+1:i+4], 8, 8); text[i] == '\\' && err == nil {
			text = text[:i] + string([]byte{byte(n)}) + text[i+4:]
		}
	}
	return text
}
