package main

import (
	"path/filepath"
	"strings"
	"testing"
)

func TestADatabaseAsTheArgumentGetsAdvice(t *testing.T) {
	t.Parallel()
	p, shop := newProgram(t), filepath.Join(t.TempDir(), "shop")
	p.outputOf(t, "CREATE TABLE t (a INT)", "--dir", shop)
	empty := t.TempDir()
	for path, want := range map[string]bool{
		shop: true, shop + "2": true, shop + ".duckdb": true, empty: true, shop + ".csv": false,
	} {
		_, stderr, code := p.run(path, "-e", "SELECT 1")
		if strings.Contains(stderr, "--dir "+path) != want || code != exitFailed {
			t.Errorf("%s: exit code %d, %q", path, code, stderr)
		}
	}
}

func TestADatabaseAsTheArgumentOfServeGetsAdvice(t *testing.T) {
	t.Parallel()
	_, stderr, code := newProgram(t).run("serve", "shop")
	if !strings.Contains(stderr, "--dir shop") || !strings.Contains(stderr, "--postgres") || code == 0 {
		t.Errorf("exit code %d, %q", code, stderr)
	}
}
