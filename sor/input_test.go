package sor

import (
	"bytes"
	"compress/gzip"
	"context"
	"encoding/binary"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"testing/iotest"
	"testing/synctest"
	"time"
	"unicode/utf16"

	"github.com/klauspost/compress/zstd"

	"github.com/eau2db/eau2/internal/files/objstore"
	"github.com/eau2db/eau2/internal/system/tempfile"
	"github.com/eau2db/eau2/internal/tools/testsize"
)

const small = "<1><2><x>\n<0><3><\"y z\">\n<><4.5><>\n"

const smallRows = "true|2.0|x\nfalse|3.0|y z\nNULL|4.5|NULL\n"

func write(t *testing.T, name string, text []byte) (path string) {
	t.Helper()
	path = filepath.Join(t.TempDir(), name)
	if err := os.WriteFile(path, text, 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

func gzipped(t testing.TB, text string) []byte {
	t.Helper()
	var b bytes.Buffer
	z := gzip.NewWriter(&b)
	if _, err := io.WriteString(z, text); err != nil {
		t.Fatal(err)
	}
	if err := z.Close(); err != nil {
		t.Fatal(err)
	}
	return b.Bytes()
}

func zstandard(t testing.TB, text string) []byte {
	t.Helper()
	z, err := zstd.NewWriter(nil)
	if err != nil {
		t.Fatal(err)
	}
	defer z.Close()
	return z.EncodeAll([]byte(text), nil)
}

func readFile(t *testing.T, path string, o Options) (table, error) {
	t.Helper()
	in, err := Open(path)
	if err != nil {
		return table{}, err
	}
	defer in.Close()
	return collect(in, o)
}

func TestFilesAndStreams(t *testing.T) {
	for _, c := range []struct {
		name string
		text []byte
	}{
		{"plain.sor", []byte(small)},
		{"packed.sor.gz", gzipped(t, small)},
		{"twice.sor.GZ", append(gzipped(t, small[:10]), gzipped(t, small[10:])...)},
		{"packed.zst", zstandard(t, small)},
		{"gzip.sor", gzipped(t, small)},
		{"zstd", zstandard(t, small)},
		{"twice.zst", append(zstandard(t, small[:10]), zstandard(t, small[10:])...)},
	} {
		for _, sample := range []int{0, -1} {
			t.Run(c.name, func(t *testing.T) {
				got, err := readFile(t, write(t, c.name, c.text), Options{Sample: sample})
				if err != nil {
					t.Fatal(err)
				}
				if got.texts() != smallRows {
					t.Errorf("rows are\n%s", got.texts())
				}
				if got.report.Bytes != int64(len(small)) {
					t.Errorf("%d bytes of text, want %d", got.report.Bytes, len(small))
				}
			})
		}
	}
}

func TestReaderOfCompressedText(t *testing.T) {
	got, err := collect(FromReader("x.gz", bytes.NewReader(gzipped(t, small))), Options{Sample: -1})
	if err != nil {
		t.Fatal(err)
	}
	if got.texts() != smallRows {
		t.Errorf("rows are\n%s", got.texts())
	}
}

func TestUTF16(t *testing.T) {
	const text = "\ufeffname,n\r\n\"Zoë, 😀\",1\r\n\U0010ffff€,2\r\n"
	for name, order := range map[string]binary.AppendByteOrder{"little.csv": binary.LittleEndian, "big.csv": binary.BigEndian} {
		var b []byte
		for _, c := range utf16.Encode([]rune(text)) {
			b = order.AppendUint16(b, c)
		}
		for kind, in := range map[string]func() (*Input, error){
			"file":   func() (*Input, error) { return Open(write(t, name, b)) },
			"gzip":   func() (*Input, error) { return Open(write(t, name+".gz", gzipped(t, string(b)))) },
			"zstd":   func() (*Input, error) { return Open(write(t, name+".zst", zstandard(t, string(b)))) },
			"reader": func() (*Input, error) { return FromReader(name, iotest.OneByteReader(bytes.NewReader(b))), nil },
		} {
			in, err := in()
			if err != nil {
				t.Fatal(err)
			}
			got, err := collect(in, Options{})
			if want := "name STRING, n INT; Zoë, 😀|1; \U0010ffff€|2"; err != nil || got.text() != want {
				t.Errorf("%s, %s: %v, %q", name, kind, err, got.text())
			}
			in.Close()
		}
	}
	if _, err := collect(FromReader("x.csv", strings.NewReader("\xff\xfea\x00\n\x001")), Options{}); !errors.Is(err, io.ErrUnexpectedEOF) {
		t.Errorf("half a character: %v", err)
	}
}

func TestLatin(t *testing.T) {
	dir := t.TempDir()
	for name, text := range map[string]string{"a.csv": "Gr\xf6\xdfe;x\r\n1;\x80 \xe4\r\n", "b.csv": "Größe;x\n2;ö\n", "d.csv": "a,b\n\"é, è\",x\xff\n"} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	for pattern, want := range map[string]string{
		"a.csv":    "Größe INT, x STRING; 1|€ ä",
		"[ab].csv": "Größe INT, x STRING; 1|€ ä; 2|ö",
		"d.csv":    "a STRING, b STRING; é, è|xÿ", // a damaged byte does not change the encoding of the others
	} {
		got, err := readFile(t, filepath.Join(dir, pattern), Options{})
		if err != nil || got.text() != want {
			t.Errorf("%s: %v, %q, not %q", pattern, err, got.text(), want)
		}
	}
	got, err := collect(FromReader("x.csv", strings.NewReader("a,b\n1,\xe4\n")), Options{})
	if err != nil || got.text() != "a INT, b STRING; 1|ä" || !got.report.Latin {
		t.Errorf("from a reader: %v, %q", err, got.text())
	}
}

func TestOtherFilesAreNamed(t *testing.T) {
	for name, text := range map[string]string{"x.csv": "PK\x03\x04\x14\x00", "x.xlsx": "PK\x03\x04\x14\x00", "x.db": "SQLite format 3\x00", "x.json": "%PDF-1.4\n"} {
		if _, err := readFile(t, write(t, name, []byte(text)), Options{}); err == nil || !strings.Contains(err.Error(), "it is a") {
			t.Errorf("%s: %v", name, err)
		}
	}
}

// standardInput makes f the standard input until the test ends.
func standardInput(t *testing.T, f *os.File) {
	old := os.Stdin
	os.Stdin = f
	t.Cleanup(func() { os.Stdin = old })
}

func TestStandardInput(t *testing.T) {
	t.Run("a pipe", func(t *testing.T) {
		r, w, err := os.Pipe()
		if err != nil {
			t.Fatal(err)
		}
		defer r.Close()
		go func() {
			io.WriteString(w, small)
			w.Close()
		}()
		standardInput(t, r)
		got, err := readFile(t, "-", Options{Sample: -1})
		if err != nil {
			t.Fatal(err)
		}
		if got.texts() != smallRows {
			t.Errorf("rows are\n%s", got.texts())
		}
	})
	t.Run("a file, from where it stands", func(t *testing.T) {
		f, err := os.Open(write(t, "in", []byte("header\n"+small)))
		if err != nil {
			t.Fatal(err)
		}
		defer f.Close()
		if _, err := f.Seek(7, io.SeekStart); err != nil {
			t.Fatal(err)
		}
		standardInput(t, f)
		got, err := readFile(t, "-", Options{})
		if err != nil {
			t.Fatal(err)
		}
		if got.texts() != smallRows {
			t.Errorf("rows are\n%s", got.texts())
		}
		if _, err := f.Stat(); err != nil {
			t.Errorf("Close closed standard input: %v", err)
		}
	})
}

func TestWhatIsNotReadable(t *testing.T) {
	dir := t.TempDir()
	secret := write(t, "secret.sor", []byte(small))
	if err := os.Chmod(secret, 0); err != nil {
		t.Fatal(err)
	}
	long := strings.Repeat("\x7fELF\x02\x01\x01\x00\x00\x00\x00\n", 1000)
	for _, c := range []struct {
		name, path string
		is         error
		says       string
	}{
		{"missing", filepath.Join(dir, "no.sor"), fs.ErrNotExist, "there is no such file"},
		{"directory", dir, nil, "is a directory"},
		{"unreadable", secret, fs.ErrPermission, "no permission"},
		{"empty", write(t, "empty.sor", nil), ErrNoRows, "empty.sor: no rows to infer a schema from"},
		{"blank", write(t, "blank.sor", []byte("\n \n\t\r\n")), ErrNoRows, "no rows"},
		{"binary", write(t, "bin.sor", []byte(long)), ErrNotSoR, "none of its first 500 lines"},
		{"one line", write(t, "text.sor", []byte("hello")), ErrNotSoR, "none of its first 1 line is"},
		{"gzip by name", write(t, "z.gz", []byte(small)), gzip.ErrHeader, "z.gz: uncompress"},
		{"zstd by name", write(t, "z.zst", []byte(small)), nil, "z.zst: "},
		{"cut gzip", write(t, "z.gz", gzipped(t, strings.Repeat(small, 100))[:40]), io.ErrUnexpectedEOF, "z.gz: "},
		{"gzip without its last byte", write(t, "z.gz", gzipped(t, small)[:len(gzipped(t, small))-1]), io.ErrUnexpectedEOF, "z.gz: "},
		{"cut zstd", write(t, "z.zst", zstandard(t, strings.Repeat(small, 100))[:40]), io.ErrUnexpectedEOF, "z.zst: "},
	} {
		t.Run(c.name, func(t *testing.T) {
			if c.name == "unreadable" && os.Getuid() <= 0 { // modes bind neither root nor Windows
				t.Skip("root reads everything")
			}
			_, err := readFile(t, c.path, Options{})
			if err == nil || c.is != nil && !errors.Is(err, c.is) && !strings.Contains(err.Error(), c.is.Error()) || !strings.Contains(err.Error(), c.says) {
				t.Errorf("error is %v, want one that says %q", err, c.says)
			}
			if c.is == fs.ErrNotExist && !strings.HasSuffix(err.Error(), c.says) {
				t.Errorf("error is %v, which says it twice", err)
			}
		})
	}
}

func TestTypedColumnsNeedNoRows(t *testing.T) {
	typed := Options{Format: SoR, Columns: []Column{{Name: "a", Typed: true}}}
	if got := mustRead(t, "", typed); len(got.rows) != 0 || got.types() != "BOOL" {
		t.Errorf("an empty input gives %v", got)
	}
	if got := mustRead(t, "\n", Options{Columns: []Column{{Name: "a"}}}); len(got.rows) != 0 || got.types() != "BOOL" {
		t.Errorf("a blank input gives %v", got)
	}
	if _, err := collect(fromText("a\nb\n"), typed); !errors.Is(err, ErrNotSoR) || !strings.Contains(err.Error(), "line 1 (byte 0)") {
		t.Errorf("text without a row gives %v", err)
	}
	typed.From, typed.Len = 1, 2
	if got := mustRead(t, "a\nb\nc\n<1>\n", typed); got.report.Dropped != 1 {
		t.Errorf("a slice without a row gives %v", got.report)
	}
}

func TestShrinkingFile(t *testing.T) {
	path := write(t, "rows.sor", bytes.Repeat([]byte(small), 10000))
	in, err := Open(path)
	if err != nil {
		t.Fatal(err)
	}
	defer in.Close()
	_, _, err = in.Read(context.Background(), Options{Threads: 1, part: 4096, block: 4096}, func(Chunk) error {
		return os.Truncate(path, 100000)
	})
	want, text := ErrShrunk, "it ends at byte 100000"
	if runtime.GOOS == "windows" { // there the file is opened again for each read
		want, text = objstore.ErrChanged, "has changed"
	}
	if !errors.Is(err, want) || !strings.Contains(err.Error(), text) {
		t.Errorf("error is %v", err)
	}
}

// endless is a text that is made while it is read: head, then fill for n bytes, then tail.
type endless struct {
	head, tail string
	fill       int64
}

func (e endless) Size() int64 { return int64(len(e.head)) + e.fill + int64(len(e.tail)) }

func (e endless) ReadAt(p []byte, at int64) (n int, err error) {
	for n < len(p) && at < e.Size() {
		k := 0
		switch body := at - int64(len(e.head)); {
		case body < 0:
			k = copy(p[n:], e.head[at:])
		case body < e.fill:
			k = copy(p[n:n+int(min(int64(len(p)-n), e.fill-body))], filler[:])
		default:
			k = copy(p[n:], e.tail[body-e.fill:])
		}
		n += k
		at += int64(k)
	}
	if n < len(p) {
		err = io.EOF
	}
	return n, err
}

var filler = [1 << 16]byte{}

func init() {
	for i := range filler {
		filler[i] = 'a'
	}
}

func TestLineOfOneGigabyte(t *testing.T) {
	text := endless{"<1><a>\n<2><", "><x>\n<3><b>\n", testsize.Of[int64](1<<25, 1<<29, 1<<30)}
	for _, c := range []struct {
		name string
		in   func() *Input
	}{
		{"file", func() *Input { return FromSource("long", text) }},
		{"stream", func() *Input { return FromReader("long", io.NewSectionReader(text, 0, text.Size())) }},
	} {
		t.Run(c.name, func(t *testing.T) {
			var before, after runtime.MemStats
			runtime.ReadMemStats(&before)
			got, err := collect(c.in(), Options{Threads: 2, Sample: 500})
			if err != nil {
				t.Fatal(err)
			}
			runtime.ReadMemStats(&after)
			if got.texts() != "1|a\n3|b\n" {
				t.Errorf("rows are\n%s", got.texts())
			}
			p := got.report.Problems
			if len(p) != 1 || p[0].String() != "line 2 (byte 7): row longer than the limit of 16777216 bytes" {
				t.Errorf("problems are %v", p)
			}
			if got.report.Bytes != text.Size() {
				t.Errorf("%d bytes of %d", got.report.Bytes, text.Size())
			}
			// Some of the line is used; how much depends on how the buffers grow.
			if used := after.TotalAlloc - before.TotalAlloc; used > testsize.Of[uint64](512<<20, 256<<20, 512<<20) {
				t.Errorf("it took %d MB", used>>20)
			}
		})
	}
}

func TestSpoolGoesToFile(t *testing.T) {
	t.Setenv("TMPDIR", t.TempDir())
	s := &spool{rest: io.NopCloser(strings.NewReader(small + small)), space: tempfile.SpaceOf(t.Context(), ""), limit: 10}
	if _, err := io.CopyN(io.Discard, s, 40); err != nil {
		t.Fatal(err)
	}
	for _, last := range []bool{false, true} {
		if err := s.rewind(last); err != nil {
			t.Fatal(err)
		}
		if got, err := io.ReadAll(s); err != nil || string(got) != small+small {
			t.Errorf("the stream is %q, %v", got, err)
		}
	}
	if err := s.Close(); err != nil {
		t.Error(err)
	}
	if left, err := os.ReadDir(os.Getenv("TMPDIR")); err != nil || len(left) > 0 {
		t.Errorf("left behind: %v, %v", left, err)
	}
}

func TestProgressIsNotTooOften(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		calls := 0
		m := newMeter(fromText(small), &Options{Progress: func(Progress) { calls++ }})
		for range 1000 {
			m.add(1, 1)
			time.Sleep(time.Millisecond)
		}
		if calls < 9 || calls > 10 {
			t.Errorf("%d calls in a second", calls)
		}
	})
}

func TestProgressEndsAtTotal(t *testing.T) {
	path := write(t, "x.gz", gzipped(t, small))
	packed, err := os.Stat(path)
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		name string
		open func() (*Input, error)
		o    Options
		want Progress
	}{
		{"file", func() (*Input, error) { return fromText(small), nil }, Options{Restart: restarts}, Progress{int64(len(small)), int64(len(small)), 3}},
		{"file twice", func() (*Input, error) { return fromText(small), nil }, Options{Sample: -1}, Progress{2 * int64(len(small)), 2 * int64(len(small)), 3}},
		{"slice", func() (*Input, error) { return fromText(small), nil }, Options{From: 9, Len: 3, Sample: 1}, Progress{3, 3, 1}},
		{"slice of a whole", func() (*Input, error) { return fromText(small), nil }, Options{From: 9, Len: 3}, Progress{int64(len(small)) + 3, int64(len(small)) + 3, 1}},
		{"file from the beginning again", func() (*Input, error) { return fromText(small), nil }, Options{Restart: restarts, Threads: 1, head: 1, part: 9, block: 9}, Progress{2*int64(len(small)) + 24, 2*int64(len(small)) + 24, 3}},
		{"stream", func() (*Input, error) { return fromStream(small), nil }, Options{}, Progress{int64(len(small)), 0, 3}},
		{"gzip", func() (*Input, error) { return Open(path) }, Options{Restart: restarts}, Progress{packed.Size(), packed.Size(), 3}},
	} {
		t.Run(c.name, func(t *testing.T) {
			in, err := c.open()
			if err != nil {
				t.Fatal(err)
			}
			defer in.Close()
			var last Progress
			c.o.Progress = func(p Progress) { last = p }
			if _, err := collect(in, c.o); err != nil {
				t.Fatal(err)
			}
			if last != c.want {
				t.Errorf("the last progress is %+v, want %+v", last, c.want)
			}
		})
	}
}

// The first byte beyond ASCII may come late in a file.
func TestLateLatin(t *testing.T) {
	text := "a,b\n" + strings.Repeat("1,nobody\n", 20_000) + strings.Repeat("2,Zo\xeb\n", 20_000)
	file, pipe := FromSource("f.csv", strings.NewReader(text)), FromReader("f.csv", strings.NewReader(text))
	for _, in := range []*Input{file, pipe} {
		got, err := collect(in, Options{})
		if err != nil {
			t.Fatal(err)
		}
		if r := got.report; !r.Repaired || r.Invalid != 20_000 || !strings.HasSuffix(got.text(), "; 2|Zoë") {
			t.Error(r.Repaired, r.Invalid, got.text()[:50])
		}
	}
}

// A damaged byte does not make a text in UTF-8 one in Windows-1252.
func TestOneByteIsNotLatin(t *testing.T) {
	text := "a,b\n1,José\n1,José\n" + strings.Repeat("1,nobody\n", 20_000) + "2,\xe9\n" + strings.Repeat("1,nobody\n", 20_000)
	got, err := collect(FromSource("f.csv", strings.NewReader(text)), Options{})
	if err != nil || got.report.Latin {
		t.Error(err, got.report.Latin)
	}
}
