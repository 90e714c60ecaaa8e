//go:build unix

package chaos

import (
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
)

// world has a network and a disk for each node. The process of the test is in namespaces of its own
// then, and the system removes them when the test ends.
type world struct {
	hosts map[*node]int
}

// diskSize is the size of each node's disk.
const diskSize = "300m"

// enterWorld runs this program again in new namespaces, and returns its exit code. It returns an
// error if the system does not allow them.
func enterWorld(env ...string) (code int, err error) {
	const trial = "mount -t tmpfs chaos /run && ip link add chaos type bridge && ip netns add n0 && nsenter --net=/run/netns/n0 true"
	// Root may be forbidden to make namespaces of users, but does not need them.
	for _, flags := range []string{"-rmnpf", "-mnpf"} {
		if out, failed := exec.Command("unshare", flags, "sh", "-c", trial).CombinedOutput(); failed != nil {
			err = fmt.Errorf("%w: %s", failed, strings.TrimSpace(string(out)))
			continue
		}
		c := exec.Command("unshare", append([]string{flags, "--kill-child", os.Args[0]}, os.Args[1:]...)...)
		c.Env = append(os.Environ(), env...)
		c.Stdout, c.Stderr = os.Stdout, os.Stderr
		c.Run()
		return c.ProcessState.ExitCode(), nil
	}
	return 0, err
}

func command(t *testing.T, line string, args ...any) {
	t.Helper()
	words := strings.Fields(fmt.Sprintf(line, args...))
	if out, err := exec.Command(words[0], words[1:]...).CombinedOutput(); err != nil {
		t.Fatalf("%s: %v: %s", strings.Join(words, " "), err, out)
	}
}

// newWorld returns a world with a bridge between all nodes and the test.
func newWorld(t *testing.T) *world {
	command(t, "mount -t tmpfs chaos /run")
	command(t, "ip link set lo up")
	command(t, "ip link add chaos type bridge")
	command(t, "ip addr add 10.77.0.100/24 dev chaos")
	command(t, "ip link set chaos up")
	return &world{hosts: map[*node]int{}}
}

// add gives a node its network and disk, and returns its address.
func (w *world) add(t *testing.T, n *node) string {
	host := len(w.hosts) + 1
	w.hosts[n] = host
	command(t, "ip netns add %s", n.name)
	command(t, "ip link add %s master chaos type veth peer name eth0 address %s netns %s", n.name, hardware(host), n.name)
	command(t, "ip link set %s up", n.name)
	command(t, "ip -n %s addr add 10.77.0.%d/24 dev eth0", n.name, host)
	command(t, "ip -n %s link set lo up", n.name)
	command(t, "ip -n %s link set eth0 up", n.name)
	command(t, "mount -t tmpfs -o size=%s chaos %s", diskSize, n.disk)
	n.Args = []string{"nsenter", "--net=/run/netns/" + n.name}
	return fmt.Sprintf("10.77.0.%d", host)
}

// hardware returns the address of a node's network card. Host 0 does not exist.
func hardware(host int) string { return fmt.Sprintf("02:00:00:00:00:%02x", host) }

// cut loses everything that from sends to the nodes in to, and nothing that they send.
func (w *world) cut(t *testing.T, from *node, to ...*node) {
	for _, n := range to {
		if n != from {
			w.lead(t, from, n, 0)
		}
	}
}

// heal connects all nodes again.
func (w *world) heal(t *testing.T) {
	for from := range w.hosts {
		for to, host := range w.hosts {
			if from != to {
				w.lead(t, from, to, host)
			}
		}
	}
}

// lead makes from send its packets for another node to the network card of host.
func (w *world) lead(t *testing.T, from, to *node, host int) {
	command(t, "ip -n %s neigh replace 10.77.0.%d lladdr %s dev eth0 nud permanent", from.name, w.hosts[to], hardware(host))
}

// ballast is a file that fills the disk of a node.
func ballast(n *node) string { return filepath.Join(n.disk, "ballast") }

// fill leaves no room on the disk of a node, until its ballast is removed.
func (w *world) fill(t *testing.T, n *node) {
	f, err := os.Create(ballast(n))
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	if _, err := io.Copy(f, zeros{}); !errors.Is(err, syscall.ENOSPC) {
		t.Fatalf("fill the disk of %s: %v", n.name, err)
	}
}

// zeros is a stream of zeros without an end.
type zeros struct{}

func (zeros) Read(b []byte) (int, error) {
	clear(b)
	return len(b), nil
}

// keep copies what is on the disks of the nodes to where it outlives the test.
func (w *world) keep(t *testing.T) {
	for n := range w.hosts {
		os.Remove(ballast(n))
		if err := os.CopyFS(n.disk+".disk", os.DirFS(n.disk)); err != nil {
			t.Log(err)
		}
	}
}
