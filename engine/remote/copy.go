package remote

import (
	"slices"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/cluster/wire"
	"github.com/eau2db/eau2/engine/internal/load"
	"github.com/eau2db/eau2/engine/internal/server"
)

// fileSender is the statement.FileSink of a client that has set query.Copy. It sends the bytes of
// the file as blocks, before the columns of a result that then has no rows.
type fileSender struct {
	out   *wire.Sender
	stats *server.Stats
}

func (s fileSender) Append(b []byte) error {
	for block := range slices.Chunk(b, load.BlockBytes) {
		if err := s.out.Block(block, nil); err != nil {
			return err
		}
		s.stats.RowBytes.Add(int64(len(block)))
	}
	return nil
}

func (s fileSender) Reset() error { return s.out.Metadata(cluster.Encode(note{Reset: true})) }
