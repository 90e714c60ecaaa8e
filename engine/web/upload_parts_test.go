package web

import (
	"net/url"
	"testing"
)

func TestServersThatLimitPartsGetAFileAtItsEnd(t *testing.T) {
	for host, want := range map[string]bool{
		"s3.amazonaws.com":                   true,
		"localhost:9000":                     true,
		"id.r2.cloudflarestorage.com":        false,
		"id.eu.R2.cloudflarestorage.com:443": false,
		"s3.nl-ams.scw.cloud":                false,
	} {
		if got := takesAnyParts(&url.URL{Host: host}); got != want {
			t.Errorf("%s: got %v", host, got)
		}
	}
}
