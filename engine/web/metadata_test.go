package web_test

import (
	"errors"
	"fmt"
	"net/http"
	"os"
	"testing"
	"time"

	"github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/internal/tools/icebergtest"
)

// parquetOf returns a file with the rows of a query.
func parquetOf(t *testing.T, e *engine.Engine, query string) []byte {
	path := WriteFile(t, "a.parquet", "")
	asker(t, e, path)("COPY ("+query+") TO '@' (typed)", "written")
	content, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return content
}

const fourRows = "SELECT id FROM RANGE(4) r(id)"

// icebergOfManifests returns the table t with a hint, and a manifest for each of n files with the
// ids 0 to 3. With deletes, a vector, a position and an equality each delete one row of 0.parquet
// or 1.parquet, and the last also the id 3 of all others.
func icebergOfManifests(t *testing.T, n int, hasDeletes bool) map[string]string {
	e := OpenEngine(t, engine.Options{})
	table := &icebergtest.Table{Dir: t.TempDir(), Fields: icebergtest.Fields("id long")}
	var errs []error
	add := func(f icebergtest.File, content []byte) {
		errs = append(errs, table.Write("data/"+f.Name, content), table.Commit(f))
	}
	rows := parquetOf(t, e, fourRows)
	for i := range n {
		add(icebergtest.File{Name: fmt.Sprint(i, ".parquet")}, rows)
	}
	if hasDeletes {
		vector, err := table.WriteVector("0.parquet", 1)
		errs = append(errs, err, table.Commit(vector))
		add(icebergtest.File{Name: "positions.parquet", Content: 1},
			parquetOf(t, e, "SELECT '"+icebergtest.Path("1.parquet")+"' AS file_path, 2 AS pos"))
		add(icebergtest.File{Name: "keys.parquet", Content: 2, More: icebergtest.Object{"equality_ids": []int{1}}},
			parquetOf(t, e, "SELECT 3 AS id"))
		n += 3
	}
	if err := errors.Join(append(errs, table.Write("metadata/version-hint.text", fmt.Append(nil, n)))...); err != nil {
		t.Fatal(err)
	}
	return readFiles(table.Dir, "t")
}

// deltaOfCommits returns the table t with a checkpoint in some parts, and later commits. Each of
// these adds a file with the ids 0 to 3. Some files of vectors delete the id 1 of those of commits.
func deltaOfCommits(t *testing.T, parts, commits, vectorFiles int) map[string]string {
	e := OpenEngine(t, engine.Options{})
	rows, files := string(parquetOf(t, e, fourRows)), map[string]string{}
	const schema = `{"fields": [{"name": "id", "type": "long"}]}`
	for i := range parts {
		files[fmt.Sprintf("t/p%d.parquet", i)] = rows
		files[fmt.Sprintf("t/_delta_log/%020d.checkpoint.%010d.%010d.parquet", 0, i+1, parts)] = string(parquetOf(t, e,
			fmt.Sprintf(`SELECT {path: 'p%d.parquet', size: %d} AS "add", {minReaderVersion: 1} AS protocol,
				{schemaString: '%s'} AS "metaData"`, i, len(rows), schema)))
	}
	files["t/_delta_log/_last_checkpoint"] = `{"version": 0}`
	for i := range commits {
		deletes := "null"
		if vectorFiles > 0 {
			name, vector := fmt.Sprintf("v%d.bin", i%vectorFiles), icebergtest.Vector(1)
			deletes = fmt.Sprintf(`{"storageType": "p", "pathOrInlineDv": %q, "offset": %d, "sizeInBytes": %d,
				"cardinality": 1}`, name, len(files["t/"+name]), len(vector)-8)
			files["t/"+name] += string(vector)
		}
		files[fmt.Sprintf("t/c%d.parquet", i)] = rows
		files[fmt.Sprintf("t/_delta_log/%020d.json", i+1)] = fmt.Sprintf(
			`{"add": {"path": "c%d.parquet", "size": %d, "deletionVector": %s}}`, i, len(rows), deletes)
	}
	return files
}

func watchBucket(t *testing.T, files map[string]string) (*traffic, func(statement, want string)) {
	s := serveBucket(t, "", files)
	return watch(t, s, s.serve), asker(t, OpenEngine(t, engine.Options{}), "s3://data/t")
}

func TestManifestsComeTogetherWithOneRequestEach(t *testing.T) {
	files := icebergOfManifests(t, 70, false)
	for _, table := range []string{"'@'", "iceberg_scan('@')"} {
		requests, ask := watchBucket(t, files)
		requests.expectTogether(map[string]int{`GET .*/version-hint`: 1, `GET .*/v70.metadata`: 1})
		requests.expectTogether(map[string]int{`GET .*/manifest`: 64})
		ask("SELECT SUM(id) FROM "+table, "\n420\n")
		requests.expectCounts(map[string]int{
			`GET .*/manifest`: 70, `GET .*json`: 1, `GET .*/list`: 1, `HEAD .*(manifest|json|text|parquet)`: 0,
			`LIST t/metadata/$`: 1, `(GET|HEAD) .*hoodie`: 0,
		})
	}
}

func TestTheHintOverridesTheHighestVersion(t *testing.T) {
	files := icebergOfManifests(t, 2, false)
	files["t/metadata/v7.metadata.json"] = "never committed"
	_, ask := watchBucket(t, files)
	ask("SELECT SUM(id) FROM '@'", "\n12\n")
}

func TestDeletesComeBesideManifestsAndFooters(t *testing.T) {
	requests, ask := watchBucket(t, icebergOfManifests(t, 2, true))
	requests.expectTogether(map[string]int{`GET .*/manifest`: 5})
	requests.expectTogether(map[string]int{`GET t/data/`: 5})
	ask("SELECT SUM(id) FROM iceberg_scan('@')", "\n3\n")
	requests.expectCounts(map[string]int{`GET .*/manifest`: 5, `GET t/data/`: 5, `HEAD .*(manifest|t/data/)`: 0})
}

func TestWrongSizesInTheMetadataDoNoHarm(t *testing.T) {
	files := icebergOfManifests(t, 2, true)
	files["t/data/0.parquet.puffin"] += "a footer"
	other := icebergOfManifests(t, 11, false)
	files["t/metadata/manifest1.avro"], files["t/data/10.parquet"] = other["t/metadata/manifest11.avro"], other["t/data/0.parquet"]
	files["t/data/keys.parquet"] = string(parquetOf(t, OpenEngine(t, engine.Options{}), "SELECT id FROM RANGE(3, 99) r(id)"))
	_, ask := watchBucket(t, files)
	ask("SELECT SUM(id) FROM iceberg_scan('@')", "\n4\n")
	delete(files, "t/metadata/manifest2.avro")
	ask("SELECT SUM(id) FROM iceberg_scan('@')", "manifest2.avro: file does not exist")
}

func TestALogComesTogetherWithOneRequestEach(t *testing.T) {
	requests, ask := watchBucket(t, deltaOfCommits(t, 3, 70, 2))
	requests.expectTogether(map[string]int{`GET .*_last_checkpoint`: 1, `GET .*\.checkpoint`: 3, `GET .*json`: 61})
	requests.expectTogether(map[string]int{`(GET|HEAD) t/v`: 2, `GET t/[cp]`: 1})
	ask("SELECT SUM(id) FROM '@'", "\n368\n")
	requests.expectCounts(map[string]int{`GET t/_delta_log`: 74, `GET t/v`: 2, `HEAD .*(_delta_log|parquet)`: 0})
}

func TestATableDoesNotWaitForTheListingOfItsFiles(t *testing.T) {
	s := serveBucket(t, "", deltaOfCommits(t, 1, 1, 0))
	watch(t, s, func(w http.ResponseWriter, r *http.Request, key string) {
		if r.FormValue("prefix") == "t/" {
			select {
			case <-r.Context().Done():
			case <-time.After(time.Minute):
				t.Error("the statement waits for the listing")
			}
		} else {
			s.serve(w, r, key)
		}
	})
	ask := asker(t, OpenEngine(t, engine.Options{}), "s3://data/t")
	ask("SELECT SUM(id) FROM '@/'", "\n12\n")
	ask("SELECT COUNT(*) FROM '@/' a, delta_scan('@') b", "\n64\n")
}

func TestPlainFilesAreListedWhileATableIsLookedFor(t *testing.T) {
	rows := string(parquetOf(t, OpenEngine(t, engine.Options{}), fourRows))
	for _, address := range []string{"/", "/*.parquet"} {
		requests, ask := watchBucket(t, map[string]string{"t/a.parquet": rows, "t/b.parquet": rows})
		requests.expectTogether(map[string]int{`LIST t/$`: 1, `LIST t/_delta_log`: 1})
		ask("SELECT SUM(id) FROM '@"+address+"'", "\n12\n")
		requests.expectCounts(map[string]int{`LIST t/_delta_log`: 1})
	}
}

func TestTheRegionIsFoundOnce(t *testing.T) {
	s := serveBucket(t, "", icebergOfManifests(t, 3, false))
	asker(t, OpenEngine(t, engine.Options{}), "s3://data/t")("SELECT SUM(id) FROM iceberg_scan('@')", "\n18\n")
	if n := s.moved.Load(); n > 1 {
		t.Errorf("%d requests went to the wrong region", n)
	}
}
