package main

import (
	"strings"
	"testing"

	"github.com/eau2db/eau2/engine"
)

func TestAttachFlag(t *testing.T) {
	p, dir := newProgram(t), t.TempDir()
	p.run("--dir", dir, "-e", "CREATE TABLE t AS SELECT 21 AS x")
	out, errs, _ := p.run("--attach", "a="+dir, "--attach", "b='"+dir+"' (TYPE eau2)", "--no-header", "-e", "SELECT a.t.x + b.t.x FROM a.t, b.t", "-e", ".tables")
	if want := "42\na.t\t\t1\t\nb.t\t\t1\t\n"; out != want {
		t.Errorf("got %q, want %q\n%s", out, want, errs)
	}
	for _, arg := range []string{"postgres://u:hunter@h/d", "user=u password=hunter", "p=postgres:password='hunter", "p=sqlite:password=hunter"} {
		_, errs, code := p.run("serve", "--listen", "127.0.0.1:0", "--bind", "127.0.0.1:0", "--attach", arg)
		if code == 0 || !strings.Contains(errs, "attach") || strings.Contains(errs, "hunter") {
			t.Errorf("--attach %s: status %d, %s", arg, code, errs)
		}
	}
}

func TestAttachedNamesCompleteAPartAtATime(t *testing.T) {
	s, err := openEngine(t.Context(), engine.Options{})
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	dir, sh := t.TempDir(), completionShell(t)
	newProgram(t).run("--dir", dir, "-e", "CREATE SCHEMA audit; CREATE TABLE audit.log (who TEXT); CREATE TABLE orders (zebra INT)")
	if err := attachAll(t.Context(), attachments{"shop=" + dir}, s.Query); err != nil {
		t.Fatal(err)
	}
	sh.session = s
	for typed, want := range map[string]string{
		"FROM sh": "shop", "FROM shop.o": "orders", "FROM shop.a": "audit", "FROM shop.audit.l": "log", "FROM shop.orders o WHERE o.z": "zebra",
	} {
		if _, found := sh.candidates("SELECT * "+typed, ""); len(found) != 1 || found[0].text != want {
			t.Errorf("%s: %v", typed, found)
		}
	}
}
