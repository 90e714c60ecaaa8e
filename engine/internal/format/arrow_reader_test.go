package format

import (
	"bytes"
	"errors"
	"os"
	"runtime/metrics"
	"testing"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/testsize"
)

// In one file a field contains itself, and in the other a buffer claims to have two terabytes.
func TestHostileArrowFiles(t *testing.T) {
	for _, file := range []string{"endless.arrow", "huge.arrows"} {
		b, err := os.ReadFile("testdata/" + file)
		if err != nil {
			t.Fatal(err)
		}
		r, err := openArrow(bytes.NewReader(b))
		if err == nil {
			err = r.ReadColumn(t.Context(), 0, 0, column.NewBuilder(r.Fields()[0].Type, nil))
		}
		if !errors.Is(err, errArrow) {
			t.Errorf("%s: error is %v", file, err)
		}
	}
}

func TestADamagedByteOfArrowTakesLittleMemory(t *testing.T) {
	allocated := []metrics.Sample{{Name: "/gc/heap/allocs:bytes"}}
	metrics.Read(allocated)
	for n, file := range smallArrowFiles(t) {
		if err := readArrow(t, file); err != nil {
			t.Fatalf("file %d: %v", n, err)
		}
		for i := 0; i < len(file); i += testsize.Of(7, 1, 1) {
			before := allocated[0].Value.Uint64()
			file[i] ^= 8
			readArrow(t, file)
			file[i] ^= 8
			metrics.Read(allocated)
			if allocated[0].Value.Uint64()-before > 100<<20 {
				t.Fatalf("byte %d of file %d takes %d bytes", i, n, allocated[0].Value.Uint64()-before)
			}
		}
	}
}
