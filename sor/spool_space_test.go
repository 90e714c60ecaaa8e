package sor

import (
	"errors"
	"strings"
	"testing"

	"github.com/eau2db/eau2/internal/system/tempfile"
)

func TestCopyOfAStreamIsInTheSpaceOfItsContext(t *testing.T) {
	for limit, want := range map[int64]error{0: tempfile.ErrFull, 5: tempfile.ErrFull, 100: nil} {
		space := &tempfile.Space{Dir: t.TempDir(), Limit: limit}
		in := FromReader("pipe", strings.NewReader("more than five bytes"))
		_, err := in.Content(tempfile.WithSpace(t.Context(), space), "no such folder")
		if !errors.Is(err, want) || (space.Used() > 0) != (want == nil) {
			t.Errorf("limit %d: %d bytes, %v", limit, space.Used(), err)
		}
		if err := in.Close(); err != nil || space.Used() != 0 {
			t.Errorf("limit %d: %d bytes are left: %v", limit, space.Used(), err)
		}
	}
}
