package web

import "testing"

// This test sends no requests.
func TestACatalogCannotMoveToLessSafety(t *testing.T) {
	for to, want := range map[string]bool{
		"https://other.invalid/api": true,
		"http://catalogue.invalid":  false,
		"https://localhost":         false,
		"https://a:b@other.invalid": false,
		"":                          false,
	} {
		if got := mayMove("https://catalogue.invalid", to); got != want {
			t.Errorf("%q: %v", to, got)
		}
	}
}
