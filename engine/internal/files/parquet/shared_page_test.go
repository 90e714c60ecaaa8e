package parquet

import (
	"bytes"
	"fmt"
	"slices"
	"sync"
	"testing"
)

func TestDecodersShareAPageOfSeveralChunks(t *testing.T) {
	const chunks, rows = 8, 700
	var values []string
	for i := range chunks * rows {
		values = append(values, fmt.Sprint(i * i)[i%2:])
	}
	file := made{rows: len(values), schema: "required binary a", columns: []madeColumn{{codec: snappyCodec, pages: []madePage{{values: strs(values...)}}}}}.file(t)
	f, err := Open(bytes.NewReader(file), int64(len(file)))
	if err != nil {
		t.Fatal(err)
	}
	f.chunks = nil
	for c := range chunks {
		f.chunks = append(f.chunks, chunk{0, c * rows, rows})
	}
	var wg sync.WaitGroup
	all := []*Decoder{NewDecoder(), NewDecoder(), NewDecoder()}
	for w, d := range all {
		wg.Go(func() {
			for i := w; i < 2*chunks; i += len(all) {
				c := i % chunks
				if got, err := decoded(f, d, c, 0, nil); err != nil || !slices.Equal(got, values[c*rows:][:rows]) {
					t.Errorf("chunk %d differs, %v", c, err)
				}
			}
		})
	}
	wg.Wait()
	if all[0].held == nil || all[0].held != all[1].held || all[0].held != all[2].held {
		t.Error("the page is not shared")
	}
	for _, d := range all {
		d.Close()
	}
	if len(f.shared) > 0 {
		t.Error("the page stays")
	}
}
