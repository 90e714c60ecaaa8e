package vfs

import (
	"bytes"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"testing"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func create(t *testing.T, name, content string) {
	t.Helper()
	f, err := OS.Create(name)
	must(t, err)
	_, err = f.WriteAt([]byte(content), 0)
	must(t, errors.Join(err, f.Close()))
}

func expectNames(t *testing.T, dir string, want ...string) {
	t.Helper()
	if got, err := OS.List(dir); err != nil || !slices.Equal(got, want) {
		t.Errorf("the directory has %q, want %q: %v", got, want, err)
	}
}

func TestAMappingOutlivesTheNameOfItsFile(t *testing.T) {
	dir := t.TempDir()
	name, other := filepath.Join(dir, "f"), filepath.Join(dir, "other")
	mappings := map[string]Mapping{}
	mapAs := func(content string) {
		m, err := OS.Map(name)
		must(t, err)
		mappings[content] = m
	}
	create(t, name, "first")
	mapAs("first")
	for _, content := range []string{"renamed over", "renamed over again"} {
		create(t, other, content)
		must(t, OS.Rename(other, name))
		mapAs(content)
		expectNames(t, dir, "f")
	}
	create(t, name, "created over")
	mapAs("created over")
	must(t, errors.Join(OS.Rename(name, other), OS.Remove(other)))
	expectNames(t, dir)
	if _, err := OS.ReadFile(name); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("reading a file that is gone: %v", err)
	}
	for want, m := range mappings {
		if string(m.Bytes()) != want {
			t.Errorf("a mapping has %q, want %q", m.Bytes(), want)
		}
		must(t, m.Close())
	}
	if left, err := os.ReadDir(dir); len(left) > 0 || err != nil {
		t.Errorf("%v are left: %v", left, err)
	}
}

func TestAMappingIsNoCopy(t *testing.T) {
	name := filepath.Join(t.TempDir(), "f")
	create(t, name, "old")
	m, err := OS.Map(name)
	must(t, err)
	defer m.Close()
	f, err := OS.(Reopener).Reopen(name)
	must(t, err)
	_, err = f.WriteAt([]byte("new"), 0)
	must(t, errors.Join(err, f.Close()))
	if string(m.Bytes()) != "new" {
		t.Errorf("the mapping has %q", m.Bytes())
	}
}

func TestReleasedMappingKeepsItsContent(t *testing.T) {
	name, content := filepath.Join(t.TempDir(), "f"), bytes.Repeat([]byte("eau2 "), 5000)
	if err := os.WriteFile(name, content, 0o600); err != nil {
		t.Fatal(err)
	}
	m, err := OS.Map(name)
	if err != nil {
		t.Fatal(err)
	}
	defer m.Close()
	for read := range 2 {
		if !bytes.Equal(m.Bytes(), content) {
			t.Fatalf("read %d has other bytes", read)
		}
		m.(interface{ Release() }).Release()
	}
}
