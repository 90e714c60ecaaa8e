package sor

import (
	"archive/tar"
	"archive/zip"
	"bytes"
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
)

// zipped returns an archive of files, which are given as a name, its text, the next name and so on.
func zipped(t testing.TB, files ...string) []byte {
	var b bytes.Buffer
	z := zip.NewWriter(&b)
	for i := 0; i < len(files); i += 2 {
		w, err := z.CreateHeader(&zip.FileHeader{Name: files[i], Method: []uint16{zip.Deflate, zip.Store}[i/2%2]})
		if err != nil {
			t.Fatal(err)
		}
		io.WriteString(w, files[i+1])
	}
	z.Close()
	return b.Bytes()
}

// tarred is zipped for tar. A text that begins with -> is the target of a link.
func tarred(t testing.TB, format tar.Format, files ...string) []byte {
	var b bytes.Buffer
	w := tar.NewWriter(&b)
	for i := 0; i < len(files); i += 2 {
		h := &tar.Header{Name: files[i], Size: int64(len(files[i+1])), Format: format}
		if target, ok := strings.CutPrefix(files[i+1], "->"); ok {
			h.Typeflag, h.Linkname, h.Size = tar.TypeLink, target, 0
		}
		if err := w.WriteHeader(h); err != nil {
			t.Fatal(err)
		}
		io.WriteString(w, files[i+1][:h.Size])
	}
	w.Close()
	return b.Bytes()
}

func TestArchivesAreReadLikeFolders(t *testing.T) {
	long := strings.Repeat("folder/", 20)
	for _, c := range []struct {
		files []string
		want  string
	}{
		{[]string{"a.csv", "n\n7\n"}, "n INT; 7"},
		{[]string{"d/", "", "d/a.csv", "n,s\n1,x", "README.md", "Hi", "__MACOSX/d/._a.csv", "\x00", ".git/c.csv", "x", "d/b.csv", "n,s\n2,y\n"}, "n INT, s STRING; 1|x; 2|y"},
		{[]string{"empty.csv", "", "./a.csv", "n\n1\n", long + "b.csv.gz", string(gzipped(t, "n\n2\n"))}, "n INT; 1; 2"},
		{[]string{"a.json", `[{"a": 1},` + "\n" + `{"a": 2}]`, "b.jsonl", `{"b": true}`}, "a INT, b BOOL; 1|NULL; 2|NULL; NULL|true"},
		{[]string{"readme.txt", "Places", "places.txt", "id\tname\n1\tOslo\n"}, "id INT, name STRING; 1|Oslo"},
		{[]string{"../../a.csv", "n\n1\n", "/b.csv", "n\n2\n"}, "n INT; 1; 2"},
		{[]string{"a.csv", "n\n1\n", "a.csv", "n\n2\n"}, "n INT; 2"},
		{[]string{"a.csv", "n\n1\n", "b.json", "{}"}, `"b.json" in it has another format than "a.csv"`},
		{[]string{"README", "Hi", "a.orc", "ORC"}, "a.orc: it is an ORC file"},
		{[]string{"docProps/app.xml", "<a/>", "xl/workbook.bin", "<a/>"}, "it is a binary Excel workbook"},
		{[]string{"t/a.parquet", "PAR1", "t/_delta_log/00000000000000000000.json", "{}"}, "it has a Delta table"},
	} {
		plain := tarred(t, tar.FormatUSTAR, c.files...)
		for name, content := range map[string][]byte{
			"a.zip": zipped(t, c.files...), "zip.csv": zipped(t, c.files...), "a.tar": plain, "download": plain,
			"a.tar.gz": gzipped(t, string(tarred(t, tar.FormatGNU, c.files...))), "a.tgz": gzipped(t, string(tarred(t, tar.FormatPAX, c.files...))),
		} {
			path := write(t, name, content)
			if got := outcome(t, path, Options{}); got != c.want && !(strings.HasPrefix(got, "error") && strings.Contains(got, c.want)) {
				t.Errorf("%s of %q: %s, not %s", name, c.files, got, c.want)
			}
			if left, _ := os.ReadDir(filepath.Dir(path)); len(left) != 1 {
				t.Errorf("%s of %q left %v", name, c.files, left)
			}
			in := FromReader("standard input", bytes.NewReader(content))
			if got, err := collect(in, Options{}); err == nil && got.text() != c.want || err != nil && !strings.Contains(err.Error(), c.want) {
				t.Errorf("%s of %q from a pipe: %v, %v", name, c.files, got.rows, err)
			}
			in.Close()
		}
	}
}

func TestPatternOfArchives(t *testing.T) {
	dir := filepath.Dir(write(t, "1.zip", zipped(t, "a.csv", "n\n1\n", "b.csv", "n\n2\n")))
	if err := os.WriteFile(filepath.Join(dir, "2.zip"), zipped(t, "a.csv", "n\n3\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	if got := outcome(t, filepath.Join(dir, "*.zip"), Options{}); got != "n INT; 1; 2; 3" {
		t.Error(got)
	}
}

func TestFolderOfAnotherFormatIsNamed(t *testing.T) {
	if got := outcome(t, filepath.Dir(write(t, "part-0.avro", nil)), Options{}); !strings.Contains(got, "part-0.avro: it is an Avro file") {
		t.Errorf("a folder: %s", got)
	}
}

func TestBzip2(t *testing.T) {
	packed, _ := hex.DecodeString("425a6839314159265359a3d7b51000000459800010000400c0000108602000310c0823419a8e0422178bb9229c284851ebda8800")
	for _, path := range []string{write(t, "a.csv.bz2", packed), write(t, "a", packed), filepath.Dir(write(t, "a.csv.bz2", packed))} {
		if got := outcome(t, path, Options{}); got != "n INT, s STRING; 7|x; 8|y" {
			t.Errorf("%s: %s", path, got)
		}
	}
	if got := outcome(t, write(t, "cut.csv.bz2", packed[:len(packed)-8]), Options{}); !strings.HasPrefix(got, "error") {
		t.Errorf("cut short: %s", got)
	}
}

func TestDamagedArchivesAreErrors(t *testing.T) {
	files := []string{"a.csv", "n\n1\n", "b.csv", "n\n2222\n"}
	z, plain := zipped(t, files...), tarred(t, tar.FormatUSTAR, files...)
	locked := bytes.Clone(z)
	locked[bytes.Index(z, []byte("PK\x01\x02"))+8] |= 1
	badSum := gzipped(t, string(plain))
	badSum[len(badSum)-6]++
	for name, c := range map[string]struct {
		content []byte
		want    string
	}{
		"cut.zip":       {z[:len(z)-9], "damaged or cut short"},
		"changed.zip":   {bytes.Replace(z, []byte("2222"), []byte("2322"), 1), "checksum"},
		"locked.zip":    {locked, "is encrypted"},
		"between.tar":   {plain[:2*tarBlock], "damaged or cut short"},
		"within.tar":    {plain[:3*tarBlock+3], "damaged or cut short"},
		"changed.tar":   {bytes.Replace(plain, []byte("b.csv"), []byte("b.txt"), 1), "damaged or cut short"},
		"changed.tgz":   {badSum, "checksum"},
		"link.tar":      {tarred(t, tar.FormatUSTAR, "a.csv", "n\n1\n", "b.csv", "->a.csv"), "is a link"},
		"hidden.csv.gz": {gzipped(t, string(plain)), "it is a tar archive"},
	} {
		if got := outcome(t, write(t, name, c.content), Options{}); !strings.Contains(got, c.want) {
			t.Errorf("%s: %s, not %s", name, got, c.want)
		}
	}
}

// countedSource counts the bytes that are read from it.
type countedSource struct {
	Source
	read atomic.Int64
}

func (c *countedSource) ReadAt(p []byte, at int64) (int, error) {
	n, err := c.Source.ReadAt(p, at)
	c.read.Add(int64(n))
	return n, err
}

func TestCompressedTarIsNotReadAgainForEachFile(t *testing.T) {
	var files []string
	for i := range 100 {
		files = append(files, fmt.Sprintf("%d.csv", 99-i), fmt.Sprintf("n\n%d\n", i))
	}
	s := &countedSource{Source: bytes.NewReader(gzipped(t, string(tarred(t, tar.FormatUSTAR, files...))))}
	got, err := collect(FromSource("a.tgz", s), Options{})
	if err != nil || len(got.rows) != 100 || s.read.Load() > 12*s.Size() {
		t.Errorf("%d rows, %v, after %d bytes of %d", len(got.rows), err, s.read.Load(), s.Size())
	}
}

func TestUnpackEndsWithItsContext(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	in := FromSource("a.tar", bytes.NewReader(tarred(t, tar.FormatUSTAR, "a.csv", "n\n1\n")))
	if err := in.Unpack(ctx, Options{}); !errors.Is(err, context.Canceled) {
		t.Error(err)
	}
}

func FuzzArchive(f *testing.F) {
	files := []string{"a.csv", "n\n1\n", strings.Repeat("é", 60) + ".csv", "n\n2\n"}
	f.Add(zipped(f, files...))
	f.Add(tarred(f, tar.FormatGNU, files...))
	f.Add(tarred(f, tar.FormatPAX, files...))
	f.Fuzz(func(t *testing.T, content []byte) {
		_, _ = collect(FromSource("a", bytes.NewReader(content)), Options{})
		members, _ := FromSource("a", bytes.NewReader(content)).tarMembers(t.Context())
		for _, m := range members {
			if m.size < 0 || m.err == nil && m.size > int64(len(content)) {
				t.Errorf("%s has %d bytes of %d", m.name, m.size, len(content))
			}
		}
	})
}

func TestArchiveHasAHeadUnlessFoldersGiveColumns(t *testing.T) {
	rows := "n\n" + strings.Repeat("1\n", 4*DefaultSample)
	for name, want := range map[string]bool{"d/a.csv": true, "k=1/a.csv": false} {
		in := FromSource("a.tgz", bytes.NewReader(gzipped(t, string(tarred(t, tar.FormatUSTAR, name, rows, "b.csv", rows)))))
		if head, err := in.Head(t.Context(), len(rows)/2); err != nil || (head != nil) != want {
			t.Errorf("%s: %v, %v", name, head, err)
		}
		if got, err := collect(in, Options{}); err != nil || len(got.rows) != 8*DefaultSample {
			t.Errorf("%s: %d rows after Head, %v", name, len(got.rows), err)
		}
		in.Close()
	}
}

func TestWorkbooksNeedAnImport(t *testing.T) {
	_, err := readFile(t, write(t, "a.xlsx", zipped(t, "xl/workbook.xml", "<a/>")), Options{})
	if err == nil || !strings.Contains(err.Error(), `import _ "github.com/eau2db/eau2/engine/xlsx"`) {
		t.Error(err)
	}
}
