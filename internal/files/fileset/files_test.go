package fileset

import (
	"os"
	"path"
	"slices"
	"strings"
	"testing"
)

func TestDiskAndBucketHaveTheSameFiles(t *testing.T) {
	keys := Keys{"t/a.csv", "t/README.md", "t/_SUCCESS", "t/.b.csv", "t/_temporary/0/a.csv", "t/.git/c.csv", "t/k=1/d.csv.gz", "t/k=1.5/e.pq",
		"t/_unfinished-1/k=1/a.csv",
		"t/_log/0.json", "why?.csv", "why2.csv", "r[1].csv", "r1.csv", "s[1]/f.csv", "s1/g.csv", "*.tsv", "h.tsv"}
	slices.Sort(keys)
	t.Chdir(t.TempDir())
	for _, key := range keys {
		if os.MkdirAll(path.Dir(key), 0o777) != nil || os.WriteFile(key, nil, 0o666) != nil {
			t.Skip("the file system does not allow " + key)
		}
	}
	for name, want := range map[string]string{
		"t":             "t/a.csv t/k=1/d.csv.gz t/k=1.5/e.pq",
		"t/":            "t/a.csv t/k=1/d.csv.gz t/k=1.5/e.pq",
		"t/_log/":       "t/_log/0.json",
		"t/.git":        "t/.git/c.csv",
		"t/.git/**":     "t/.git/c.csv",
		"t/*.csv":       "t/.b.csv t/a.csv",
		"t/k*/*":        "t/k=1/d.csv.gz t/k=1.5/e.pq",
		"t/**/*.csv":    "t/a.csv",
		"t/**/*.json":   "t/_log/0.json",
		"t/_temp*/**":   "t/_temporary/0/a.csv",
		"**/k=1/**/d.*": "t/k=1/d.csv.gz",
		"why?.csv":      "why?.csv",
		"wh??.csv":      "why2.csv why?.csv",
		"r[1].csv":      "r[1].csv",
		"r[12].csv":     "r1.csv",
		`r\[1].*`:       "r[1].csv",
		"s[1]/":         "s[1]/f.csv",
		"*.tsv":         "*.tsv",
		"t/[":           "",
		"t/a":           "",
	} {
		for _, tree := range []Tree{Disk{}, keys} {
			if got := strings.Join(Files(tree, name), " "); got != want {
				t.Errorf("%s in %T: %s, want %s", name, tree, got, want)
			}
		}
	}
}
