package web_test

import (
	"bytes"
	"fmt"
	"io"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/internal/files/lakehouse"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/engine/remote"
	"github.com/eau2db/eau2/internal/files/objstore"
	"github.com/eau2db/eau2/internal/tools/icebergtest"
	"github.com/eau2db/eau2/internal/tools/nodetest"
	"github.com/eau2db/eau2/internal/tools/proctest"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

// startSeaweed points the process to a new SeaweedFS on loopback, with the bucket "data".
func startSeaweed(t *testing.T) {
	if _, err := exec.LookPath("weed"); err != nil {
		t.Skip("SKIPPED: it needs weed, the program of SeaweedFS, which `make s3` can install")
	}
	users := WriteFile(t, "s3.json", `{"identities": [
		{"name": "t", "credentials": [{"accessKey": "key", "secretKey": "secret"}], "actions": ["Admin"]}]}`)
	args := []string{"-logtostderr", "server", "-ip=127.0.0.1", "-ip.bind=127.0.0.1", "-master.telemetry=false",
		"-dir=" + t.TempDir(), "-master.volumeSizeLimitMB=64", "-volume.max=50",
		"-s3", "-s3.ip.bind=127.0.0.1", "-s3.config=" + users, "-s3.port.iceberg=0"}
	port := ""
	for _, name := range []string{"master", "volume", "filer", "s3"} {
		for _, kind := range []string{".port.grpc", ".port"} {
			_, port, _ = strings.Cut(nodetest.FreeAddress(t), ":")
			args = append(args, fmt.Sprintf("-%s%s=%s", name, kind, port))
			service := name + strings.ReplaceAll(strings.TrimPrefix(kind, ".port"), ".", "-")
			socket := fmt.Sprintf("/tmp/seaweedfs-%s-%s.sock", service, port)
			t.Cleanup(func() { _ = os.Remove(socket) }) // weed leaves one for most ports
		}
	}
	weed := proctest.Command(t, "weed", args...)
	var log bytes.Buffer
	weed.Stderr = &log
	if err := weed.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _, _ = weed.Process.Kill(), weed.Wait() })
	keys := WriteFile(t, "credentials", "[p]\naws_access_key_id = key\naws_secret_access_key = secret\n")
	for name, value := range map[string]string{
		"ENDPOINT_URL_S3": fmt.Sprint("http://127.0.0.1:", port), "IGNORE_CONFIGURED_ENDPOINT_URLS": "",
		"EC2_METADATA_DISABLED": "true", "REGION": "us-east-1",
		"ACCESS_KEY_ID": "", "ACCESS_KEY": "", "SECRET_ACCESS_KEY": "", "SECRET_KEY": "", "SESSION_TOKEN": "",
		"PROFILE": "p", "CONFIG_FILE": os.DevNull, "SHARED_CREDENTIALS_FILE": keys,
	} {
		t.Setenv("AWS_"+name, value)
	}
	for start := time.Now(); ; time.Sleep(time.Second / 4) {
		err := putObject(t, "first", "1")
		if err == nil {
			return
		}
		if time.Since(start) > 2*time.Minute {
			_, _ = weed.Process.Kill(), weed.Wait() // until then, it writes to the log
			t.Fatalf("the server has not made the bucket: %v\n%s", err, &log)
		}
	}
}

func putObject(t *testing.T, key, content string) error {
	body := io.NewSectionReader(strings.NewReader(content), 0, int64(len(content)))
	return objstore.Stores["s3"].Put(t.Context(), objstore.Parse("s3://data/"+key), body)
}

func putObjects(t *testing.T, files map[string]string) {
	for key, content := range files {
		if err := putObject(t, key, content); err != nil {
			t.Fatal(key, ": ", err)
		}
	}
}

func TestS3(t *testing.T) {
	startSeaweed(t)
	for name, test := range map[string]func(*testing.T, *engine.Engine){
		"write and read":    testS3Files,
		"parts":             testS3Parts,
		"uploads":           testS3Uploads,
		"globs":             testS3Globs,
		"backups":           testS3Backups,
		"Delta":             testS3Delta,
		"Iceberg":           testS3Iceberg,
		"wrong credentials": testS3WrongCredentials,
	} {
		t.Run(name, func(t *testing.T) { test(t, OpenEngine(t, engine.Options{})) })
	}
}

func testS3Files(t *testing.T, e *engine.Engine) {
	ask := asker(t, e, "s3://data")
	writeAndRead(ask)
	rows, sum, _ := table()
	for _, format := range []string{"parquet", "csv"} {
		ask("COPY "+rows+" TO '@/"+format+"' (FORMAT "+format+", PARTITION_BY (k))", "written")
		ask("COPY "+rows+" TO '@/"+format+"' (FORMAT "+format+", PARTITION_BY (k))", "files already")
		ask("SELECT SUM(k) FROM '@/"+format+"/'", sum)
		ask("SELECT COUNT(s) FROM '@/"+format+"/*/*."+format+"' WHERE k = 0", testsize.Of("8334", "33334", "33334"))
	}
}

func testS3Parts(t *testing.T, e *engine.Engine) {
	putObjects(t, map[string]string{"large.csv": "n,s\n" + strings.Repeat("3,"+strings.Repeat("x", 900)+"\n", 40_000)})
	asker(t, e, "s3://data")("SELECT SUM(n + LENGTH(s)) FROM '@/large.csv'", "\n36120000\n")
}

func testS3Globs(t *testing.T, e *engine.Engine) {
	const files = 1100 // more than one page of a listing
	err := lakehouse.InParallel(t.Context(), files, func(i int) error {
		return putObject(t, fmt.Sprintf("many/%d/é +%%#&%04d.csv", i%2, i), fmt.Sprintf("n\n%d\n", i+10))
	})
	if err != nil {
		t.Fatal(err)
	}
	ask := asker(t, e, "s3a://data/many")
	ask("SELECT COUNT(DISTINCT n) FROM '@/**/*.csv'", "\n1100\n")
	ask("SELECT SUM(n) FROM '@/?/*000[1-3].csv'", "\n36\n")
	ask("SELECT COUNT(*) FROM GLOB('@/1/*')", "\n550\n")
	ask("FROM '@/1/é +%#&0007.csv'", "\n17\n")
	ask("FROM '@/*.csv'", "does not exist")
}

func testS3Delta(t *testing.T, e *engine.Engine) {
	putObjects(t, deltaFiles(t))
	ask := asker(t, e, "s3://data/d")
	ask("SELECT SUM(n) FROM delta_scan('@')", "\n21\n")
	ask("SELECT SUM(n) FROM '@' AT (VERSION => 1)", "\n28\n")
	readDeltaAtNode(t, "s3://data/d")
	// Only its ETag tells this commit from the cached one.
	putObjects(t, map[string]string{deltaCommit(2): `{"remove": {"path": "k=none/a.parquet"}}`})
	ask("SELECT SUM(n) FROM delta_scan('@')", "\n28\n")
}

func testS3Iceberg(t *testing.T, e *engine.Engine) {
	putObjects(t, icebergFiles(t))
	ask := asker(t, e, "s3://data/t")
	ask("SELECT SUM(id) FROM '@'", "\n177\n")
	ask("SELECT SUM(id) FROM iceberg_scan('@/metadata/v1.metadata.json')", "\n190\n")
	client := ServeTo(t, e, remote.ServeOptions{Files: []string{"s3://data"}})
	asker(t, client, "s3://data/t")("LOAD '@' INTO t WITH (from_node=true)", "19 rows")

	c := &catalog{table: icebergtest.Object{
		"metadata-location": "s3://data/t/metadata/v2.metadata.json",
		"config":            map[string]string{"s3.access-key-id": "key", "s3.secret-access-key": "secret"},
	}}
	t.Setenv("AWS_ACCESS_KEY_ID", "key")
	t.Setenv("AWS_SECRET_ACCESS_KEY", "wrong")
	ask("ATTACH 'w' AS lake (TYPE iceberg, TOKEN 'hush0', ENDPOINT '"+listen(t, c.serve)+"')", "attached")
	ask("SELECT SUM(id) FROM"+orders, "\n177\n")
}

func testS3WrongCredentials(t *testing.T, e *engine.Engine) {
	ask := asker(t, e, "s3://data/private")
	ask("COPY (SELECT 7 AS n) TO '@/a.csv'", "written")
	ask("FROM '@/a.csv'", "\n7\n")
	for id, secret := range map[string]string{"key": "wrong", "nobody": "secret"} {
		t.Setenv("AWS_ACCESS_KEY_ID", id)
		t.Setenv("AWS_SECRET_ACCESS_KEY", secret)
		for _, statement := range []string{
			"FROM '@/a.csv'", "FROM '@/*.csv'", "FROM delta_scan('@')", "FROM iceberg_scan('@')",
			"COPY (SELECT 1) TO '@/a.csv'", "BACKUP INTO '@'", "VERIFY BACKUP '@'", "RESTORE ALL FROM '@'",
		} {
			ask(statement, "AWS_PROFILE")
		}
	}
}
