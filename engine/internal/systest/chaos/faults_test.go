//go:build unix

package chaos

import (
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"syscall"
	"time"
)

// fault is something that happens to nodes. When run returns, it is over, and all nodes run.
type fault struct {
	run   func(*chaos)
	world bool // needs a world
}

var faults = []fault{
	{run: kill}, {run: kill}, {run: killSeveral}, {run: restart}, {run: pause}, {run: flipBits},
	{fullDisk, true}, {cutHalves, true}, {cutOne, true}, {cutOneWay, true}, {flap, true}, {replaceApart, true},
}

func kill(c *chaos) {
	n := c.pick(1)
	c.begin("a node is killed", n...)
	n[0].signal(syscall.SIGKILL)
	c.hold(10 * time.Second)
	c.begin("a killed node starts again")
	n[0].start(c.t)
}

// killSeveral kills up to all nodes at the same time.
func killSeveral(c *chaos) {
	killed := c.pick(2 + c.rand.IntN(len(c.nodes)-1))
	if len(killed) == len(c.nodes) {
		c.apart(true) // the first one may begin alone
	}
	c.begin("several nodes are killed", killed...)
	for _, n := range killed {
		n.signal(syscall.SIGKILL)
	}
	c.hold(5 * time.Second)
	c.begin("several nodes start again")
	for _, n := range killed {
		n.start(c.t)
		if c.rand.IntN(2) == 0 {
			c.hold(2 * time.Second)
		}
	}
}

// restart ends a node in good order, as an upgrade does.
func restart(c *chaos) {
	n := c.pick(1)
	c.begin("a node is stopped", n...)
	n[0].signal(syscall.SIGTERM)
	select {
	case <-n[0].Ended():
	case <-time.After(2 * *within):
		c.wrong("%s does not stop", n[0].name)
		n[0].signal(syscall.SIGKILL)
	}
	c.begin("a stopped node starts again")
	n[0].start(c.t)
}

func pause(c *chaos) {
	n := c.pick(1)
	c.apart(true)
	c.begin("a node is paused", n...)
	n[0].signal(syscall.SIGSTOP)
	c.hold(15 * time.Second)
	c.begin("a paused node goes on")
	n[0].signal(syscall.SIGCONT)
}

// flipBits damages files of a node. It is the same node each time, so that other nodes have a copy
// of everything. It does not run meanwhile, because a node checks a value only when it first reads
// it.
func flipBits(c *chaos) {
	if !c.agree() || !c.replicated() {
		return
	}
	n := c.nodes[0]
	c.begin("bits are flipped on a node", n)
	n.signal(syscall.SIGKILL)
	var files []string
	filepath.WalkDir(n.disk, func(path string, e fs.DirEntry, err error) error {
		switch ext := filepath.Ext(path); {
		case err == nil && (ext == ".pack" || ext == ".table" || ext == ".value" || ext == ".members"):
			files = append(files, path)
		}
		return nil
	})
	for range min(3, len(files)) {
		c.flip(files[c.rand.IntN(len(files))])
	}
	n.start(c.t)
	c.hold(5 * time.Second)
}

// flip changes a random bit of a file where it lies, as a bad disk does.
func (c *chaos) flip(path string) {
	f, err := os.OpenFile(path, os.O_RDWR, 0)
	if err != nil {
		c.t.Error(err)
		return
	}
	defer f.Close()
	size, _ := f.Seek(0, io.SeekEnd)
	bit := c.rand.Int64N(8 * size)
	b := make([]byte, 1)
	_, err = f.ReadAt(b, bit/8)
	b[0] ^= 1 << (bit % 8)
	if _, failed := f.WriteAt(b, bit/8); err != nil || failed != nil {
		c.t.Error(path, err, failed)
	}
	c.log("bit %d of %s", bit, filepath.Base(path))
}

func fullDisk(c *chaos) {
	n := c.pick(1)
	c.apart(true) // it cannot store what others have done
	c.begin("a disk is full", n...)
	n[0].mount.Fill(c.t)
	c.hold(c.longest())
	c.begin("a disk has room again")
	n[0].mount.Free(c.t)
}

func cutHalves(c *chaos) {
	c.cut("the network is cut in halves", len(c.nodes)/2, true)
	c.hold(c.longest())
	c.heal()
}

func cutOne(c *chaos) {
	c.cut("a node is cut off", 1, true)
	c.hold(c.longest())
	c.heal()
}

func cutOneWay(c *chaos) {
	c.cut("nobody hears a node", 1, false)
	c.hold(c.longest())
	c.heal()
}

// flap cuts the same nodes off again and again.
func flap(c *chaos) {
	few := c.cut("connections come and go", 1+c.rand.IntN(2), true)
	for range 5 {
		c.hold(3 * time.Second)
		c.world.Heal(c.t)
		c.hold(2 * time.Second)
		c.lose(few, true)
	}
	c.heal()
}

// cut begins a fault in which the others do not hear some nodes, and returns these.
func (c *chaos) cut(name string, count int, both bool) []*node {
	few := c.pick(count)
	c.apart(true)
	c.begin(name, few...)
	c.lose(few, both)
	return few
}

// lose loses what a few nodes send to the others, and also what these send back if both.
func (c *chaos) lose(few []*node, both bool) {
	for _, n := range c.nodes {
		if slices.Contains(few, n) {
			continue
		}
		for _, f := range few {
			f.host.Cut(c.t, n.host)
			if both {
				n.host.Cut(c.t, f.host)
			}
		}
	}
}

func (c *chaos) heal() {
	c.begin("the network is whole again")
	c.world.Heal(c.t)
}
