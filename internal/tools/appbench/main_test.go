package main

import (
	"bytes"
	"os"
	"regexp"
	"strings"
	"testing"

	"go.uber.org/goleak"
)

func TestMain(m *testing.M) {
	if os.Getenv(plainVariable) != "" {
		main()
		return
	}
	goleak.VerifyTestMain(m)
}

func TestApplicationsPrintWhatThePlainProgramsPrint(t *testing.T) {
	if testing.Short() {
		t.Skip("it links three programs")
	}
	var out bytes.Buffer
	o := options{rows: 100_000, runs: 1, only: regexp.MustCompile("^apps/"), data: t.TempDir()}
	if err := o.report(t.Context(), &out); err != nil {
		t.Fatal(err)
	}
	for _, a := range applications {
		if !strings.Contains(out.String(), "| "+a.name) {
			t.Errorf("no figures of %s in\n%s", a.name, &out)
		}
	}
}
