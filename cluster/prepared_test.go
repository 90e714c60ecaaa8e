package cluster

import (
	"context"
	"testing"
	"time"

	"github.com/eau2db/eau2/column"
)

// The nodes that store a new table end before its entry arrives, and the entry also says that the
// old rows are gone. So they must still have the new ones when they come back.
func TestNewRowsOutliveNodesThatEndBeforeTheEntry(t *testing.T) {
	for _, crash := range []bool{false, true} {
		m := startOlderMesh(t, 3, 1, true) // view stops the log, which a replacement would ask
		must(t, sample{seed: 1, rows: 300, chunkRows: 7}.load(m.nodes[0], "t"))
		s := sample{seed: 2, rows: 200, chunkRows: 7}
		m.view(0).tells = func() {
			for _, i := range []int{1, 2} {
				if crash {
					m.disks[i] = m.disks[i].Clone()
				}
				m.kill(i)
			}
		}
		w, err := m.nodes[0].Replace(t.Context(), "t")
		must(t, err)
		must(t, s.write(t.Context(), w, 0, s.rows))
		m.start(1)
		m.start(2)
		for _, n := range m.nodes {
			must(t, s.check(n, "t"))
		}
	}
}

// hung is a network whose nodes take nothing.
type hung struct{ Network }

func (hung) Send(ctx context.Context, _, _ string, _ []byte) (Outgoing, error) {
	return hungStream{ctx}, nil
}

type hungStream struct{ ctx context.Context }

func (s hungStream) Send([]byte) error       { <-s.ctx.Done(); return s.ctx.Err() }
func (s hungStream) Finish() ([]byte, error) { <-s.ctx.Done(); return nil, s.ctx.Err() }
func (s hungStream) Abort()                  {}

// A load ends when its context does, even if the disk of another node hangs.
func TestALoadDoesNotWaitForADiskThatHangs(t *testing.T) {
	m := startMesh(t, 2, 2, false)
	net := m.nodes[0].net
	m.view(0).Network = hung{net}
	s := sample{seed: 1, rows: 300, chunkRows: 7}
	ctx, cancel := context.WithCancel(t.Context())
	w, err := m.nodes[0].Create(ctx, "t")
	must(t, err)
	time.AfterFunc(10*time.Millisecond, cancel)
	wantErr(t, s.write(ctx, w, 0, s.rows), context.Canceled)
	ctx, cancel = context.WithCancel(t.Context())
	w, err = m.nodes[0].Create(ctx, "t")
	must(t, err)
	time.AfterFunc(10*time.Millisecond, cancel)
	_, err = w.Commit(ctx, sampleFields, make([]*column.Dict, len(sampleFields)))
	wantErr(t, err, context.Canceled)
}
