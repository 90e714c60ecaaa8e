package remote

import (
	"bytes"
	"io"
	"reflect"
	"testing"

	"github.com/eau2db/eau2/engine/internal/files/input"
	"github.com/eau2db/eau2/internal/files/fileset"
)

func FuzzListedFiles(f *testing.F) {
	f.Add(encodeListing([]input.Listed{{Name: "a.sor", ID: "/a.sor", IsMember: true}, {Name: "b", Err: io.EOF}}))
	f.Add([]byte{frameData, 1, 0, 0, 0, 'x', frameEnd, 0, 0, 0, 0})
	f.Fuzz(func(t *testing.T, b []byte) {
		unlimited := func(int64) error { return nil }
		if files, err := decodeListing(b, unlimited); err == nil {
			if again, err := decodeListing(encodeListing(files), unlimited); !reflect.DeepEqual(again, files) {
				t.Errorf("%v became %v, %v", files, again, err)
			}
		}
		var file bytes.Buffer
		s := &clientSource{in: bytes.NewReader(b), back: func([]byte) error { return nil }}
		s.files = []input.Listed{{Name: "a.sor"}}
		if s.Fetch(0, &file) == nil && file.Len() > len(b)-frameHeader {
			t.Error("a file without an end was accepted")
		}
	})
}

func TestTheErrorOfAClientKeepsItsFile(t *testing.T) {
	const text = "read a.sor: EOF"
	end := append([]byte{frameEnd, byte(len(text)), 0, 0, 0}, text...)
	s := &clientSource{in: bytes.NewReader(end), back: func([]byte) error { return nil }}
	s.files = []input.Listed{{Name: "a.sor"}}
	if err := s.Fetch(0, io.Discard); fileset.PathOf(err) != "a.sor" || err.Error() != text {
		t.Errorf("got %v", err)
	}
}
