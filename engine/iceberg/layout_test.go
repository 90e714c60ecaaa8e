package iceberg_test

import (
	"encoding/json"
	"os"
	"path"
	"strings"
	"testing"

	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/engine/remote"
	"github.com/eau2db/eau2/internal/tools/icebergtest"
)

func TestMetadataMayHaveAPathOfItsOwn(test *testing.T) {
	for _, dir := range []string{"meta", "a/b/metadata", "../apart", "../apart/metadata"} {
		t, location := newTable(test, "id long"), icebergtest.Location
		if strings.HasPrefix(dir, "..") { // such a table cannot be moved
			location = t.Dir
		}
		written, actual := "file://"+path.Join(location, dir), path.Join(t.Dir, dir)
		mapping, _ := json.Marshal([]object{{"field-id": 1, "names": []string{"id"}}})
		t.Metadata = object{
			"location":   location,
			"properties": object{"write.metadata.path": written + "/", "schema.name-mapping.default": string(mapping)},
			"snapshots":  []object{{"snapshot-id": 1, "manifests": []string{written + "/manifest1.avro"}}},
		}
		t.data("a", "7 id")
		t.commit(file{More: object{"file_path": location + "/data/a"}})
		t.check(os.MkdirAll(path.Dir(actual), 0o700))
		t.check(os.Rename(t.Dir+"/metadata", actual))
		t.is("FROM iceberg_scan('"+actual+"/v1.metadata.json')", "7")

		for _, c := range []struct{ folder, dir, want string }{
			{path.Dir(t.Dir), path.Join("t", dir), "\n7\n"},
			{actual, actual, "not below a folder"},
		} {
			client := ServeTo(test, t.e, remote.ServeOptions{Files: []string{c.folder}})
			got := Text(t, client, "FROM iceberg_scan('"+c.dir+"/v1.metadata.json', from_node = true)", false)
			if !strings.Contains(got, c.want) {
				t.Errorf("%s below %s: %s", c.dir, c.folder, got)
			}
		}
	}
}
