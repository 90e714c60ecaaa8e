package web_test

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

// folderWith returns a new folder with some files of one row, and the same files for a bucket.
func folderWith(t *testing.T, names ...string) (dir string, files map[string]string) {
	dir, files = t.TempDir(), map[string]string{}
	for _, name := range names {
		files[name] = "k\n2\n"
		path := filepath.Join(dir, name)
		err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, []byte(files[name]), 0o600))
		if err != nil {
			t.Fatal(err)
		}
	}
	return dir, files
}

func TestLoadOnceSaysWhyItFindsNoFiles(t *testing.T) {
	dir, files := folderWith(t, "deep/05/a.csv", "other/a.tsv", "idle/.keep", "idle/_SUCCESS", "idle/a.csv.tmp")
	serveBucket(t, "", files)
	warnings := map[string]string{
		dir + "/typo/*/*.csv": "there is no folder " + dir + "/typo",
		"s3://typo/in/*.csv":  "there is no bucket typo",
		"s3://typo/":          "there is no bucket typo",
		"s3://data/new/*.csv": "",
	}
	for _, root := range []string{dir, "s3://data"} {
		warnings[root+"/deep/"] = "deep/05/a.csv; a pattern with /**"
		warnings[root+"/other/*.csv"] = "other/a.tsv"
		warnings[root+"/other/b*.tsv"] = ""
		warnings[root+"/deep/*.csv"] = ""
		warnings[root+"/deep/*/*.tsv"] = "deep/05/a.csv"
		warnings[root+"/idle/"] = ""
		warnings[root+"/idle/*.csv"] = ""
	}
	eachWayToLoad(t, []string{dir, "s3://data", "s3://typo"}, func(t *testing.T, q engine.Querier, load string) {
		for source, want := range warnings {
			got := Text(t, q, strings.Replace(load, "@", source, 1), false)
			_, warning, warns := strings.Cut(got, "warning")
			if !strings.Contains(got, "0 rows loaded") || warns != (want != "") || !strings.Contains(warning, want) {
				t.Errorf("%s: %s, want the warning %q", source, got, want)
			}
		}
	})
}

func TestAnUnreadableFolderGetsAWarning(t *testing.T) {
	dir, _ := folderWith(t, "open/a.csv", "shut/a.csv")
	shut := filepath.Join(dir, "shut")
	if err := os.Chmod(shut, 0); err != nil {
		t.Fatal(err)
	}
	defer os.Chmod(shut, 0o700)
	if _, err := os.ReadDir(shut); err == nil {
		t.Skip("this user may read every folder")
	}
	eachWayToLoad(t, []string{dir}, func(t *testing.T, q engine.Querier, load string) {
		warns := func(statement, pattern string) {
			Expect(t, q, strings.Replace(statement, "@", dir+pattern, 1)+" => warning: "+shut+" cannot be read")
		}
		warns(load, "/*/*.csv")
		warns(load, "/s*/*.csv")
		warns("LOAD '@' INTO u WITH (header"+load[strings.Index(load, "once")+len("once"):], "/**/*.csv")
		if strings.Contains(load, "from_node") {
			warns("FROM read_csv('@', from_node = true)", "/*/*.csv")
			return
		}
		warns("FROM '@'", "/*/a.csv")
		warns("FROM '@'", "/*/a.csv") // the file is cached
		if _, isEmbedded := q.(*engine.Engine); isEmbedded {
			warns("FROM glob('@')", "/*/*")
			Expect(t, q, strings.Replace(load, "@", shut, 1)+" => error: shut: no permission")
		}
		warns(load, "/shut/below/*.csv")
	})
}
