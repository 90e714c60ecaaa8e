package tempfile

import (
	"errors"
	"os"
	"runtime"
	"testing"
)

func filled(t *testing.T, s *Space, text string) *File {
	t.Helper()
	f, err := s.CreateTemp()
	if err == nil {
		_, err = f.Write([]byte(text))
	}
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { f.Close() })
	return f
}

func TestFilesHaveNoNameAndShareTheLimit(t *testing.T) {
	s := &Space{Dir: t.TempDir(), Limit: 10}
	cache, f := filled(t, s, "123456"), filled(t, s, "abcd")
	if names, _ := os.ReadDir(s.Dir); len(names) > 0 && runtime.GOOS != "windows" {
		t.Errorf("a kill would leave %v", names)
	}
	if _, err := f.WriteAt([]byte("DE"), 3); !errors.Is(err, ErrFull) {
		t.Errorf("beyond the limit: %v", err)
	}
	s.Evict = func() bool { return cache.Size() > 0 && cache.Close() == nil }
	if _, err := f.WriteAt([]byte("DE"), 3); err != nil || s.Used() != 5 {
		t.Errorf("after an eviction: %d bytes, %v", s.Used(), err)
	}
	if _, err := (&Space{Dir: s.Dir}).CreateTemp(); !errors.Is(err, ErrFull) {
		t.Errorf("with a limit of 0: %v", err)
	}
}

func TestMappingCountsUntilItIsClosed(t *testing.T) {
	s := &Space{Dir: t.TempDir(), Limit: 10}
	f := filled(t, s, "abc")
	m, err := f.Map()
	if err != nil {
		t.Fatal(err)
	}
	f.Close()
	if string(m.Bytes()) != "abc" || s.Used() != 3 {
		t.Errorf("%q counts as %d bytes", m.Bytes(), s.Used())
	}
	if err := errors.Join(m.Close(), m.Close()); err != nil || s.Used() != 0 {
		t.Errorf("%d bytes are left: %v", s.Used(), err)
	}
}
