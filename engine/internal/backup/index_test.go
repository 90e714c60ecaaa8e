package backup

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"math"
	"os"
	"path/filepath"
	"regexp"
	"testing"

	"go.uber.org/goleak"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/column"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// samples returns the files in a subdirectory of a place of format 1. Package engine restores it.
func samples(t testing.TB, dir string) (all [][]byte) {
	paths, _ := filepath.Glob("testdata/format1/" + dir + "/*")
	for _, path := range paths {
		content, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, content)
	}
	return all
}

// sampleBody returns an index without its checksum.
func sampleBody(t testing.TB) []byte {
	index := samples(t, indexDir)[0]
	return index[:len(index)-sha256.Size]
}

func TestAnIndexTellsDamageFromALaterFormat(t *testing.T) {
	index := samples(t, indexDir)[0]
	for i := range index {
		index[i] ^= 2
		if _, err := decodeIndex(index); !errors.Is(err, column.ErrCorrupt) {
			t.Errorf("byte %d is flipped: %v", i, err)
		}
		index[i] ^= 2
	}
	later := sampleBody(t)
	later[len(magic)] = format + 1
	if _, err := decodeIndex(withChecksum(later)); !errors.Is(err, column.ErrVersion) {
		t.Errorf("a later format: %v", err)
	}
}

func FuzzIndex(f *testing.F) {
	f.Add(sampleBody(f))
	x, err := decodeIndex(samples(f, indexDir)[0])
	if err != nil {
		f.Fatal(err)
	}
	for _, o := range x.Objects {
		for _, c := range o.Chunks {
			c.files[0].deletedRows = 2
		}
	}
	withDeletions := x.encode()
	f.Add(withDeletions[:len(withDeletions)-sha256.Size])
	withinPlace := regexp.MustCompile(`^columns/[0-9a-f]{64}$`)
	f.Fuzz(func(t *testing.T, body []byte) {
		x, err := decodeIndex(withChecksum(bytes.Clone(body)))
		if errors.Is(err, column.ErrCorrupt) || errors.Is(err, column.ErrVersion) {
			return
		} else if err != nil {
			t.Fatal(err)
		}
		for _, o := range x.Objects {
			for _, c := range o.Chunks {
				for col := range o.Schema.Columns {
					if name := c.files[col].name(); !withinPlace.MatchString(name) {
						t.Errorf("it names the file %q", name)
					}
				}
			}
		}
		if again, err := decodeIndex(x.encode()); err != nil || again.Totals() != x.Totals() {
			t.Errorf("written again, it is %+v, %v", again, err)
		}
	})
}

func FuzzColumnFile(f *testing.F) {
	for _, content := range samples(f, columnsDir) {
		f.Add(content)
	}
	f.Fuzz(func(t *testing.T, content []byte) {
		if a, err := decodeColumn(content, column.String, 2); err == nil {
			a.Value(1)
		}
	})
}

func TestAColumnMustFitItsIndex(t *testing.T) {
	for _, c := range []struct {
		value float64
		typ   column.Type
		rows  int
	}{{1, column.Float, 2}, {1, column.Int, 1}, {math.Inf(1), column.Float, 1}} {
		content, err := encodeColumn(cluster.Column{}, column.Floats([]float64{c.value}, nil))
		if err != nil {
			t.Fatal(err)
		}
		if _, err := decodeColumn(content, c.typ, c.rows); !errors.Is(err, column.ErrCorrupt) {
			t.Errorf("%+v: %v", c, err)
		}
	}
}
