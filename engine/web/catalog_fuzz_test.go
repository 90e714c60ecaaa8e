package web

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/eau2db/eau2/internal/files/objstore"
)

// FuzzLoadedTable checks that no answer of a remote catalogue leads to a file on this machine, or
// to another service than S3. It sends no requests.
func FuzzLoadedTable(f *testing.F) {
	f.Add(`{"metadata-location": "s3a://b/t/metadata/v1.metadata.json", "config": {"s3.access-key-id": "a"},
		"storage-credentials": [{"prefix": "s3://b/t", "config": {"s3.access-key-id": "b"}}]}`)
	f.Add(`{"metadata-location": "file:///t/metadata/v1.metadata.json.gz"}`)
	f.Add(`{"metadata-location": "https://other.invalid/v1.json", "config": null}`)
	w := &warehouse{restClient: &restClient{endpoint: "https://catalogue.invalid", vended: true}}
	f.Fuzz(func(t *testing.T, text string) {
		var answer loadedTable
		if json.Unmarshal([]byte(text), &answer) != nil {
			return
		}
		if _, err := w.tableOf(&answer); err == nil && !strings.HasPrefix(objstore.UsualSpelling(answer.Location), "s3://") {
			t.Errorf("%q is accepted", answer.Location)
		}
	})
}
