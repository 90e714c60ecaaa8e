package objstore

import (
	"context"
	"errors"
	"fmt"
	"testing"
)

func TestAWindowHoldsOnlyTheFilesThatFit(t *testing.T) {
	const size = WindowBytes / 4
	var objects []Object
	var paths []string
	for i := range 12 {
		paths = append(paths, fmt.Sprintf("s3://window/%d.csv", i))
		read := func(context.Context, []byte, int64) error {
			if i%4 == 0 {
				return errors.New("refused")
			}
			return nil
		}
		objects = append(objects, Object{Address: paths[i], Size: size, Read: read, Release: func() {}})
	}
	useCache(t.Context(), objects)
	noteEach(t.Context(), objects)
	var w Window
	for from := 0; from < len(paths); from += 4 {
		w.Move(paths[from:])
		c := objects[0].cache
		if c.memory != 3*size || c.file != nil || !c.has(objects[from+3].key, size-1, 1) {
			t.Errorf("from file %d on: %d files, %d bytes in memory", from, len(c.extents), c.memory)
		}
	}
}
