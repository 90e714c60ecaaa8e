package backup

import (
	"fmt"
	"runtime"
	"testing"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

func TestEncodingLongStringsFitsTheCopiesThatAreReserved(t *testing.T) {
	if testsize.Race {
		t.Skip("a bytes.Buffer that grows allocates twice under the race detector")
	}
	off, text := []int32{0}, []byte(nil)
	for row := range 500 {
		for i := range 1000 {
			text = fmt.Append(text, row*101+i, ",")
		}
		off = append(off, int32(len(text)))
	}
	a := column.Texts(off, text, nil)
	allocated := func() int64 {
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		if _, err := encodeColumn(cluster.Column{}, a); err != nil {
			t.Fatal(err)
		}
		runtime.ReadMemStats(&after)
		return int64(after.TotalAlloc - before.TotalAlloc)
	}
	allocated() // the first call makes the compressors
	if bytes := allocated(); a.Size()+bytes > partCopies*a.Size() {
		t.Errorf("%d bytes are allocated for an array of %d", bytes, a.Size())
	}
}
