package web_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/eau2db/eau2/engine"
	_ "github.com/eau2db/eau2/engine/iceberg"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/engine/remote"
	"github.com/eau2db/eau2/internal/tools/icebergtest"
	"github.com/eau2db/eau2/sor"
)

func serveIceberg(t *testing.T) *store { return serveBucket(t, "", icebergFiles(t)) }

// icebergFiles returns the files of a table in the directory t. Its first snapshot has the ids
// below 20, and the second lacks 13.
func icebergFiles(t *testing.T) map[string]string {
	table := &icebergtest.Table{Dir: t.TempDir(), Fields: icebergtest.Fields("id long", "twice long")}
	vector, err := table.WriteVector("1.parquet", 3)
	ask := asker(t, OpenEngine(t, engine.Options{}), table.Dir)
	var data []icebergtest.File
	for i := range 2 {
		ask(fmt.Sprintf("COPY (SELECT id, 2 * id AS twice FROM RANGE(%d, %d) r(id)) TO '@/data/%d.parquet'", 10*i, 10*i+10, i), "written")
		data = append(data, icebergtest.File{Name: fmt.Sprint(i, ".parquet"), Bounds: []int{10 * i, 10*i + 9}})
	}
	if err := errors.Join(err, table.Commit(data...), table.Commit(vector)); err != nil {
		t.Fatal(err)
	}
	return readFiles(table.Dir, "t")
}

// readFiles returns the files below a directory, with a prefix in its place.
func readFiles(dir, prefix string) map[string]string {
	files := map[string]string{}
	for _, path := range sor.Files(dir + "/**") {
		b, _ := os.ReadFile(path)
		files[prefix+filepath.ToSlash(path[len(dir):])] = string(b)
	}
	return files
}

func TestIcebergTableInABucket(t *testing.T) {
	s := serveIceberg(t)
	ask := asker(t, OpenEngine(t, engine.Options{}), "s3://data")
	ask("SELECT twice FROM iceberg_scan('@/t') WHERE id = 4", "\n8\n")
	s.mu.Lock()
	if s.gets["t/data/1.parquet"]+s.gets["t/data/1.parquet.puffin"] > 0 {
		t.Errorf("pruned files were asked for: %v", s.gets)
	}
	s.mu.Unlock()
	ask("SELECT SUM(id) FROM '@/t'", "\n177\n")
	ask("SELECT SUM(twice) FROM '@/t'", "\n354\n") // from the files that the last query has opened
	ask("LOAD '@/t/' INTO t", "19 rows")
}

// catalog is a REST catalogue with the table sales.eu.Orders. All its secrets have "hush" in them.
type catalog struct {
	url string

	mu     sync.Mutex
	logins int // only the last token is valid
	table  icebergtest.Object
}

func (c *catalog) change(f func()) {
	c.mu.Lock()
	defer c.mu.Unlock()
	f()
}

// serveCatalog also serves a bucket, for which the process has the wrong keys.
func serveCatalog(t *testing.T) *catalog {
	serveIceberg(t)
	c := &catalog{table: icebergtest.Object{"metadata-location": "s3a://data/t/metadata/v2.metadata.json",
		"config": map[string]string{"s3.endpoint": os.Getenv("AWS_ENDPOINT_URL_S3"), "s3.secret-access-key": "hush"}}}
	c.vend("secret")
	t.Setenv("AWS_SECRET_ACCESS_KEY", "wrong")
	c.url = listen(t, func(w http.ResponseWriter, r *http.Request) { c.change(func() { c.serve(w, r) }) })
	return c
}

func (c *catalog) vend(secret string) {
	keys := func(prefix, secret string) any {
		return icebergtest.Object{"prefix": prefix, "config": map[string]string{"s3.access-key-id": "key", "s3.secret-access-key": secret, "s3.session-token": "hush"}}
	}
	c.table["storage-credentials"] = []any{keys("s3://data/t", secret), keys("s3", "hush"), keys("s3://data/other", "hush")}
}

func (c *catalog) serve(w http.ResponseWriter, r *http.Request) {
	table, _ := json.Marshal(c.table)
	answer, ok := map[string]string{
		"/v1/config?warehouse=w":                          `{"defaults": {"prefix": "no"}, "overrides": {"prefix": "p"}}`,
		"/v1/config?warehouse=page":                       `<html>hush`,
		"/v1/p/namespaces":                                `{"namespaces": [["sales"]]}`,
		"/v1/p/namespaces?parent=sales":                   `{"namespaces": [["sales", "eu"]]}`,
		"/v1/p/namespaces/sales%1Feu/tables":              `{"identifiers": [], "next-page-token": "2"}`,
		"/v1/p/namespaces/sales%1Feu/tables?pageToken=2":  `{"identifiers": [{"name": "Orders"}]}`,
		"/v1/p/namespaces/sales%1Feu/tables/Orders":       string(table),
		"/v1/p/namespaces/default/tables/a%2Fb%20c%3F%23": string(table),
	}[r.RequestURI]
	switch {
	case r.URL.Path == "/v1/oauth/tokens" && r.PostFormValue("grant_type") == "client_credentials" && r.PostFormValue("client_secret") == "hush&":
		c.logins++
		fmt.Fprintf(w, `{"access_token": "hush%d", "expires_in": 36000}`, c.logins)
	case r.Header.Get("Authorization") != fmt.Sprint("Bearer hush", c.logins):
		http.Error(w, fmt.Sprint(r.Header, r.PostForm), http.StatusUnauthorized)
	case r.FormValue("warehouse") == "moved":
		http.Redirect(w, r, "/v1/config?warehouse=w", http.StatusTemporaryRedirect)
	case !ok:
		http.NotFound(w, r)
	default:
		io.WriteString(w, answer)
	}
}

// asker is the function of that name, and also looks for secrets.
func (c *catalog) asker(t *testing.T, e engine.Querier) func(statement, want string) {
	return func(statement, want string) {
		t.Helper()
		if got := Text(t, e, strings.ReplaceAll(statement, "@", c.url), false); !strings.Contains(got, want) || strings.Contains(got, "hush") {
			t.Errorf("%s:\n got %s\nwant %s", statement, got, want)
		}
	}
}

const orders = ` lake."sales.eu".orders `

func TestRESTCatalog(t *testing.T) {
	c, e := serveCatalog(t), OpenEngine(t, engine.Options{})
	ask := c.asker(t, e)
	ask("ATTACH 'w' AS lake (TYPE iceberg, ENDPOINT '@/', CLIENT_ID 'me', CLIENT_SECRET 'hush&')", "attached")
	ask("SHOW ALL TABLES", "Orders")
	ask("SELECT SUM(id) FROM"+orders, "\n177\n")
	ask(`SELECT SUM(id) FROM lake."a/b c?#"`, "\n177\n")
	ask("SELECT id FROM"+orders+"AT (VERSION => 1) EXCEPT SELECT id FROM"+orders, "\n13\n")
	ask("EXPLAIN ANALYZE FROM"+orders+"WHERE id = 4", "1 of 2 files")
	ask("DESCRIBE"+orders, "twice")
	ask("CREATE VIEW v AS FROM"+orders+"AT (VERSION => 1)", "created")
	ask("FROM lake.sales.nothing", "unknown table")
	ask("DELETE FROM"+orders, "can only be queried")
	ask("FROM iceberg_scan('s3://data/t/metadata/v2.metadata.json')", "AWS_ACCESS_KEY_ID")
	c.change(func() { c.logins++ })
	c.asker(t, ServeTo(t, e, remote.ServeOptions{}))("SELECT SUM(id) FROM v", "\n190\n")
	c.change(func() {
		if c.logins != 3 {
			t.Errorf("%d logins", c.logins)
		}
		c.table["metadata-location"] = "s3://data/t/metadata/v1.metadata.json"
	})
	ask("SELECT SUM(id) FROM"+orders, "\n190\n")
	c.change(func() { c.vend("hush") })
	ask("FROM"+orders, "403 Forbidden, with the keys from the catalogue")
}

func TestRESTCatalogRefusals(t *testing.T) {
	c := serveCatalog(t)
	ask := c.asker(t, OpenEngine(t, engine.Options{}))
	for options, want := range map[string]string{
		"TOKEN 'hush'":                                       "needs ENDPOINT",
		"ENDPOINT '@?key=hush'":                              "without a login or a query",
		"ENDPOINT '@', TOKEN 'hush9'":                        "401 Unauthorized: it needs a valid TOKEN",
		"ENDPOINT '@', CLIENT_ID 'me', CLIENT_SECRET 'hush'": "no token for CLIENT_ID",
		"ENDPOINT '@', CLIENT_SECRET 'hush'":                 "both CLIENT_ID and",
		"ENDPOINT '@', AUTHORIZATION_TYPE sigv4":             "sigv4 is not supported",
	} {
		ask("ATTACH 'w' AS lake (TYPE iceberg, "+options+")", want)
	}
	for warehouse, want := range map[string]string{"other": "no catalogue with this warehouse", "page": "not that of an Iceberg", "moved": "307"} {
		ask("ATTACH '"+warehouse+"' AS lake (TYPE iceberg, ENDPOINT '@', TOKEN 'hush0')", want)
	}
	ask("ATTACH 'w' AS lake (TYPE iceberg, ENDPOINT '@', TOKEN 'hush0', ACCESS_DELEGATION_MODE none)", "attached")
	ask("FROM"+orders, "AWS_ACCESS_KEY_ID")
	ask("ATTACH OR REPLACE 'w' AS lake (TYPE iceberg, ENDPOINT '@', TOKEN 'hush0')", "attached")
	for want, table := range map[string]icebergtest.Object{
		"no metadata file":    {},
		"table is at http://": {"metadata-location": c.url + "/v1.metadata.json"},
		"scan planning":       {"config": map[string]string{"scan-planning-mode": "server"}},
		"remote signing":      {"metadata-location": "s3://data/v1.metadata.json", "config": map[string]string{"s3.remote-signing-enabled": "true"}},
	} {
		c.change(func() { c.table = table })
		ask("FROM"+orders, want)
	}
}

func TestATableOfACatalogMayHaveFilesElsewhere(t *testing.T) {
	c, e := serveCatalog(t), OpenEngine(t, engine.Options{})
	parquet := deltaFiles(t)["d/k=gone/a.parquet"]
	files := map[string]string{"t2/a.parquet": parquet, "other/a.parquet": parquet}
	onDisk := writeFiles(t, files)
	dirs := map[string]string{}
	for name, dir := range map[string]string{
		"near": "s3a://data/t2", "keys": "s3://data/other", "far": "s3://data2/t2", "disk": onDisk + "/t2",
		"dots": "s3://data/t2/../other",
	} {
		table := &icebergtest.Table{Dir: t.TempDir(), Fields: icebergtest.Fields("n long")}
		file := icebergtest.File{More: icebergtest.Object{"file_path": dir + "/a.parquet"}}
		if err := table.Commit(file); err != nil {
			t.Fatal(err)
		}
		dirs[name] = table.Dir
		maps.Copy(files, readFiles(table.Dir, "t/"+name))
	}
	serveBucket(t, "", files)
	use := func(dir string) {
		c.change(func() { c.table["config"], c.table["metadata-location"] = nil, dir+"/metadata/v1.metadata.json" })
	}
	ask := c.asker(t, e)
	ask("ATTACH 'w' AS lake (TYPE iceberg, ENDPOINT '@', TOKEN 'hush0')", "attached")
	for name, want := range map[string]string{"keys": "403", "far": "outside", "disk": "outside", "dots": "outside"} {
		use("s3://data/t/" + name)
		ask("FROM"+orders, want)
	}
	for dir, top := range map[string]string{"s3://data/t/near": "s3://data", dirs["disk"]: onDisk} {
		use(dir)
		ask("FROM"+orders, "\n7\n")
		ask("FROM iceberg_scan('"+dir+"')", "attach the table's catalogue")
		c.asker(t, ServeTo(t, e, remote.ServeOptions{}))("FROM"+orders, "reads none of its files")
		for folder, want := range map[string]string{"/t2": "\n7\n", "/other": "not below a folder"} {
			c.asker(t, ServeTo(t, e, remote.ServeOptions{Files: []string{top + folder}}))("FROM"+orders, want)
		}
	}
}

func TestRESTCatalogWithAnotherURIAndDottedNamespaces(t *testing.T) {
	serveIceberg(t)
	const table = `{"metadata-location": "s3://data/t/metadata/v1.metadata.json"}`
	broken := listen(t, func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) })
	root := listen(t, func(w http.ResponseWriter, r *http.Request) {
		answer, ok := map[string]string{
			"/old/v1/config":                        `{"overrides": {"uri": "http://` + r.Host + `/"}}`,
			"/v1/config":                            `{"overrides": {"uri": "` + broken + `"}}`,
			"/v1/namespaces":                        `{"namespaces": [["a.b"]]}`,
			"/v1/namespaces?parent=a%2Eb":           `{"namespaces": [["a.b", "c"]]}`,
			"/v1/namespaces/a%2Eb%1Fc/tables":       `{"identifiers": [{"name": "mixed"}]}`,
			"/v1/namespaces/a%2Eb%1Fc/tables/mixed": table,
			"/v1/namespaces/a%2Eb/tables/unlisted":  table,
			"/v1/namespaces/x%2Ey/tables/flat":      table,
		}[r.RequestURI]
		if strings.Contains(r.RequestURI, "x%1Fy") {
			w.WriteHeader(http.StatusBadRequest)
		} else if !ok {
			w.WriteHeader(http.StatusNotFound)
		}
		io.WriteString(w, answer)
	})
	ask := asker(t, OpenEngine(t, engine.Options{}), root)
	for _, endpoint := range []string{"@/old", "@"} {
		ask("ATTACH OR REPLACE '' AS lake (TYPE iceberg, ENDPOINT '"+endpoint+"')", "attached")
		ask("SHOW ALL TABLES", "mixed")
		for _, name := range []string{`"a.b.c".mixed`, `"a.b".unlisted`, `"x.y".flat`} {
			ask("SELECT SUM(id) FROM lake."+name, "\n190\n")
		}
		ask(`FROM lake."x.y".nothing`, "unknown table")
	}
}
