package main

import (
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

const secretAddress = "https://ann:hush@127.0.0.1/sales.csv?signature=a/hush"

func TestTheHistoryFileHasNoSecrets(t *testing.T) {
	h := &history{path: filepath.Join(t.TempDir(), "history")}
	statement := "FROM '" + secretAddress + "';"
	for _, write := range []func() error{func() error { return h.add(statement) }, h.rewrite} {
		err := write()
		if text, _ := os.ReadFile(h.path); err != nil || string(text) != "FROM 'https://***@127.0.0.1/sales.csv?***';\n" {
			t.Errorf("the file has %q: %v", text, err)
		}
	}
	if h.entries[0] != statement {
		t.Errorf("Up gives %s", h.entries[0])
	}
}

func TestNamesOfTablesHaveNoSecrets(t *testing.T) {
	if l := loadFiles([]string{secretAddress}, nil)[0]; l.table != "sales" {
		t.Errorf("the table is %s", l.table)
	}
	if _, err := parseLoad(secretAddress); err == nil || strings.Contains(err.Error(), "hush") {
		t.Errorf("--load without a name: %v", err)
	}
}

func TestTheProfilerShowsNoSecretsOfTheCommandLine(t *testing.T) {
	w := httptest.NewRecorder()
	commandLine([]string{"--files=" + secretAddress, "--pprof"})(w, nil)
	if got := w.Body.String(); got != "--files=https://***@127.0.0.1/sales.csv?***\x00--pprof" {
		t.Errorf("got %q", got)
	}
}
