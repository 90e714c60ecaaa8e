//go:build unix

package peers

import (
	"bufio"
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"runtime"
	"syscall"
	"testing"
	"time"

	"github.com/eau2db/eau2/cluster"
)

// seedVariable tells the second process of BenchmarkFetch where to join.
const seedVariable = "EAU2_BENCH_SEED"

// BenchmarkFetch measures the CPU time of requests between two processes, for each of them. Run it
// with GOMAXPROCS=1.
func BenchmarkFetch(b *testing.B) {
	seed := os.Getenv(seedVariable)
	// A node has a large heap, whose pages are mapped, and whose collector runs seldom.
	defer runtime.KeepAlive(make([]byte, 32<<20))
	for range 100 {
		runtime.KeepAlive(bytes.Repeat([]byte{1}, 1<<20))
	}
	if seed != "" {
		serveBenchmark(b, seed)
		return
	}
	n, err := openPeer(b.Context(), "caller", "", 1)
	check(b, err)
	defer n.Close()
	child := exec.Command(os.Args[0], "-test.run=^$", "-test.bench=^BenchmarkFetch$")
	child.Env = append(os.Environ(), seedVariable+"="+n.Self().Gossip)
	end, err := child.StdinPipe()
	check(b, err)
	ready, err := child.StdoutPipe()
	check(b, err)
	check(b, child.Start())
	defer func() { check(b, errors.Join(end.Close(), child.Wait())) }()
	line, err := bufio.NewReader(ready).ReadString('\n')
	check(b, err)
	n.await(2)
	other := cluster.Member{ID: line[:len(line)-1]}

	otherCPU := func() (used time.Duration) {
		check(b, n.Fetch(b.Context(), other, "cpu", nil, func(block []byte) error { return cluster.Decode(block, &used) }))
		return used
	}
	run := func(name, unit string, units int, fetch func()) {
		b.Run(name, func(b *testing.B) {
			here, there := usedCPU(), otherCPU()
			for b.Loop() {
				fetch()
			}
			b.ReportMetric(float64(usedCPU()-here)/float64(b.N*units), "caller-ns/"+unit)
			b.ReportMetric(float64(otherCPU()-there)/float64(b.N*units), "callee-ns/"+unit)
		})
	}
	blocks := func(count, size int) func() {
		request := binary.LittleEndian.AppendUint32([]byte{byte(count)}, uint32(size))
		return func() { check(b, n.Fetch(b.Context(), other, "blocks", request, func([]byte) error { return nil })) }
	}
	run("empty", "request", 1, blocks(0, 0))
	run("one block", "request", 1, blocks(1, 1<<10))
	run("cancelled", "request", 1, func() {
		ctx, cancel := context.WithCancel(b.Context())
		defer cancel()
		if err := n.Fetch(ctx, other, "hold", nil, func([]byte) error { cancel(); return nil }); !errors.Is(err, context.Canceled) {
			b.Fatal(err)
		}
	})
	for _, size := range []int{1 << 10, 64 << 10, 1 << 20} {
		run(fmt.Sprint("blocks of ", size), "byte", 200*size, blocks(200, size))
	}
}

// serveBenchmark is the second process of BenchmarkFetch. It ends with its standard input.
func serveBenchmark(b *testing.B, seed string) {
	n, err := openPeer(b.Context(), "callee", "", 1, seed)
	check(b, err)
	defer n.Close()
	data := bytes.Repeat([]byte{1}, 1<<20)
	n.Handle("cpu", func(_ context.Context, _ []byte, out func([]byte) error) error { return out(cluster.Encode(usedCPU())) })
	n.Handle("blocks", func(_ context.Context, request []byte, out func([]byte) error) (err error) {
		for i := 0; i < int(request[0]) && err == nil; i++ {
			err = out(data[:binary.LittleEndian.Uint32(request[1:])])
		}
		return err
	})
	n.Handle("hold", func(ctx context.Context, _ []byte, out func([]byte) error) error {
		err := out(data[:100])
		<-ctx.Done()
		return errors.Join(err, ctx.Err())
	})
	fmt.Println(n.ID())
	_, err = io.Copy(io.Discard, os.Stdin)
	check(b, err)
}

func usedCPU() time.Duration {
	var u syscall.Rusage
	_ = syscall.Getrusage(syscall.RUSAGE_SELF, &u) // cannot fail for these arguments
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}

func check(b *testing.B, err error) {
	b.Helper()
	if err != nil {
		b.Fatal(err)
	}
}
