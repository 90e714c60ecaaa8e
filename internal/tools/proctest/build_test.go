package proctest

import (
	"strings"
	"testing"
)

func TestBuildNamesAMissingPackage(t *testing.T) {
	_, err := Build(t.TempDir(), "./missing")
	if err == nil || !strings.Contains(err.Error(), "build ./missing") {
		t.Errorf("got the error %v", err)
	}
}

func TestResultsAreNotCachedAfterABuild(t *testing.T) {
	if testing.Short() {
		t.Skip("it links the tests twice")
	}
	for range 2 {
		out, err := Command(t, "go", "test", "-vet", "off", "-run", "^TestBuildNamesAMissingPackage$", ".").CombinedOutput()
		if err != nil || strings.Contains(string(out), "(cached)") {
			t.Fatalf("%v\n%s", err, out)
		}
	}
}
