package exec

import (
	"testing"

	"github.com/eau2db/eau2/internal/tables/contract"
)

// fileTable is a coldTable that says that it reads a file.
type fileTable struct{ *coldTable }

func (fileTable) Traits() contract.Traits { return contract.Traits{ReadsFile: true} }

func TestWorkersWithManyChunksOfAFileReadThemWhole(t *testing.T) {
	const chunks = 2 * manyChunks
	stored := newColdTable(textTable(100*chunks, 100))
	for _, c := range []struct {
		isFile, mayStop bool
		threads         int
		wantsRanges     bool
	}{
		{isFile: true, threads: 2},
		{isFile: true, threads: 3, wantsRanges: true},
		{isFile: true, threads: 2, mayStop: true, wantsRanges: true},
		{threads: 2, wantsRanges: true},
	} {
		n := scanAll(stored.memTable)
		n.Table = stored
		if c.isFile {
			n.Table = fileTable{stored}
		}
		s := newScan(t.Context(), n, Options{Memory: NewMemory(1 << 30)}, c.threads, false)
		s.lends, s.mayStop = lendAll, c.mayStop
		if s.rangesPay() != c.wantsRanges {
			t.Errorf("%+v: it is the other way", c)
		}
	}
}
