//go:build unix

package vfs

import (
	"bytes"
	"os"
	"path/filepath"
	"testing"
)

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
