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
	for path, want := range map[string]bool{shop: true, shop + "2": true, shop + ".duckdb": true, shop + ".csv": false} {
		_, stderr, code := p.run(path, "-e", "SELECT 1")
		if strings.Contains(stderr, "--dir "+path) != want || code != exitFailed {
			t.Errorf("%s: exit code %d, %q", path, code, stderr)
		}
	}
}
