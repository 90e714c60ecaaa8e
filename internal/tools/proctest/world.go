package proctest

import (
	"fmt"
	"os"
	"os/exec"
	"strings"
)

// World is a private network of hosts whose connections a test can cut. It is in namespaces that
// the system removes when the test's process ends. It is not safe for concurrent use.
type World struct {
	hosts []*Host
}

// Host is a network namespace in a World. The test itself can always reach it.
type Host struct {
	IP    string
	Enter []string // a command that runs its further arguments on the host

	name, mac string
}

// Reporter gets the failures of a World. It is usually a test.
type Reporter interface {
	Helper()
	Fatalf(format string, args ...any)
}

const (
	worldVariable = "EAU2_WORLD" // is set for the process in the namespaces
	unusedMAC     = "02:00:00:00:00:00"
)

// EnterWorld runs this program again in new namespaces, with further variables in its environment,
// and returns its exit code. It returns an error if the system does not allow namespaces, or lacks
// unshare, nsenter or ip. Call it from TestMain.
func EnterWorld(env ...string) (code int, err error) {
	const trial = "mount -t tmpfs world /run && ip link add world type bridge && ip netns add n0 && nsenter --net=/run/netns/n0 true"
	// Root may be forbidden to make namespaces of users, but does not need them.
	for _, flags := range []string{"-rmnpf", "-mnpf"} {
		if out, failed := exec.Command("unshare", flags, "sh", "-c", trial).CombinedOutput(); failed != nil {
			err = fmt.Errorf("%w: %s", failed, strings.TrimSpace(string(out)))
			continue
		}
		c := exec.Command("unshare", append([]string{flags, "--kill-child", os.Args[0]}, os.Args[1:]...)...)
		c.Env = append(append(os.Environ(), worldVariable+"=1"), env...)
		c.Stdout, c.Stderr = os.Stdout, os.Stderr
		_ = c.Run() // the exit code tells
		return c.ProcessState.ExitCode(), nil
	}
	return 0, err
}

// InWorld reports whether EnterWorld has started this process.
func InWorld() bool { return os.Getpid() == 1 && os.Getenv(worldVariable) != "" }

// configure runs a command that changes the network or the mounts. Its last arguments may contain
// spaces.
func configure(t Reporter, command string, last ...string) {
	t.Helper()
	if !InWorld() {
		t.Fatalf("%s: the process is not in the namespaces of EnterWorld", command)
		return
	}
	words := append(strings.Fields(command), last...)
	if out, err := exec.Command(words[0], words[1:]...).CombinedOutput(); err != nil {
		t.Fatalf("%s: %v: %s", strings.Join(words, " "), err, out)
	}
}

// NewWorld returns a world without hosts. It needs InWorld, and a process can have only one.
func NewWorld(t Reporter) *World {
	configure(t, "mount -t tmpfs world /run")
	configure(t, "ip link set lo up")
	// A bridge without an address of its own changes it when hosts are added.
	configure(t, "ip link add world address 02:00:00:00:01:00 type bridge")
	configure(t, "ip addr add 10.77.0.254/24 dev world")
	configure(t, "ip link set world up")
	return &World{}
}

// AddHost returns a new host that is connected to all others.
func (w *World) AddHost(t Reporter) *Host {
	number := len(w.hosts) + 1
	h := &Host{IP: fmt.Sprint("10.77.0.", number), name: fmt.Sprint("host", number), mac: fmt.Sprintf("02:00:00:00:00:%02x", number)}
	h.Enter = []string{"nsenter", "--net=/run/netns/" + h.name}
	w.hosts = append(w.hosts, h)
	configure(t, "ip netns add", h.name)
	configure(t, fmt.Sprintf("ip link add %s master world type veth peer name eth0 address %s netns %[1]s", h.name, h.mac))
	configure(t, "ip link set", h.name, "up")
	h.configure(t, "addr add "+h.IP+"/24 dev eth0")
	h.configure(t, "link set lo up")
	h.configure(t, "link set eth0 up")
	return h
}

// Limit gives the link of each host a rate such as 1gbit, in both directions. What the test itself
// sends gets that rate, too. It needs tc.
func (w *World) Limit(t Reporter, rate string) {
	// A smaller bucket would split the kernel's large packets, and lose time with each late timer.
	bucket := " root tbf burst 256kb latency 20ms rate " + rate
	configure(t, "tc qdisc replace dev world"+bucket)
	for _, h := range w.hosts {
		configure(t, "tc qdisc replace dev "+h.name+bucket)
		configure(t, "tc -n "+h.name+" qdisc replace dev eth0"+bucket)
	}
}

// Heal ends all cuts.
func (w *World) Heal(t Reporter) {
	for _, from := range w.hosts {
		for _, to := range w.hosts {
			if from != to {
				from.Reconnect(t, to)
			}
		}
	}
}

// Cut drops all packets that h sends to another host, and none in the other direction.
func (h *Host) Cut(t Reporter, to *Host) { h.setNeighbour(t, to, unusedMAC) }

// Reconnect undoes Cut.
func (h *Host) Reconnect(t Reporter, to *Host) { h.setNeighbour(t, to, to.mac) }

func (h *Host) setNeighbour(t Reporter, to *Host, mac string) {
	h.configure(t, fmt.Sprintf("neigh replace %s lladdr %s dev eth0 nud permanent", to.IP, mac))
}

func (h *Host) configure(t Reporter, args string) { configure(t, "ip -n "+h.name+" "+args) }
