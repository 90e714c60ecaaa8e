//go:build unix

package destination

import (
	"io"
	"math/rand"
	"os"
	"path/filepath"
	"syscall"
	"testing"
)

// sizes notes the length of each write.
type sizes []int

func (s *sizes) Write(b []byte) (int, error) {
	*s = append(*s, len(b))
	return len(b), nil
}

func TestABufferWritesWholeBlocksAndTheFileKeepsNoReserve(t *testing.T) {
	r, path := rand.New(rand.NewSource(1)), filepath.Join(t.TempDir(), "f")
	f, err := Create(t.Context(), path)
	if err != nil {
		t.Fatal(err)
	}
	var writes sizes
	want, w := make([]byte, 2*flushBytes+7), NewBuffer(io.MultiWriter(f, &writes))
	r.Read(want)
	for rest := want; len(rest) > 0; {
		size := min([]int{r.Intn(100), r.Intn(3 * blockBytes), blockBytes}[r.Intn(3)], len(rest))
		if n, err := w.Write(rest[:size]); n != size || err != nil {
			t.Fatal(n, err)
		}
		rest = rest[size:]
	}
	for _, n := range writes {
		if n%blockBytes != 0 {
			t.Errorf("a write has %d bytes", n)
		}
	}
	if err := w.Flush(); err != nil || f.Commit() != nil {
		t.Fatal("the file cannot be written", err)
	}
	if got, err := os.ReadFile(path); err != nil || string(got) != string(want) {
		t.Errorf("the file differs, %v", err)
	}
	if info, err := os.Stat(path); err != nil || 512*info.Sys().(*syscall.Stat_t).Blocks > int64(len(want)+blockBytes) {
		t.Errorf("the file takes %v, %v", info.Sys(), err)
	}
}
