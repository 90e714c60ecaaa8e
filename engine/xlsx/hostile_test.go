package xlsx_test

import (
	"archive/zip"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"testing"

	"github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	"github.com/eau2db/eau2/internal/files/workbook"
	"github.com/eau2db/eau2/internal/system/tempfile"
	"github.com/eau2db/eau2/sor"
)

// claiming returns a workbook whose archive states a size for the first sheet.
func claiming(size uint64) []byte {
	var b bytes.Buffer
	z := zip.NewWriter(&b)
	for name, text := range book(grid("v;1")) {
		var w io.Writer
		if name == firstSheet {
			w, _ = z.CreateRaw(&zip.FileHeader{Name: name, CompressedSize64: uint64(len(text)), UncompressedSize64: size})
		} else {
			w, _ = z.Create(name)
		}
		io.WriteString(w, text)
	}
	z.Close()
	return b.Bytes()
}

func TestOtherFilesAndDamageAreNamed(t *testing.T) {
	e := open(t)
	of := func(rows string) []byte { return book(rows).zipped(zip.Store) }
	good, compound := of(grid("v;1234")), []byte("\xd0\xcf\x11\xe0\xa1\xb1\x1a\xe1\x00")
	for i, c := range []struct {
		ending  string
		content []byte
		want    string
	}{
		{"xls", compound, "old Excel file, which eau2 does not read: save it as .xlsx"},
		{"xlsx", compound, "a workbook with a password"},
		{"xlsb", parts{"_rels/.rels": "", "xl/workbook.bin": "x"}.zipped(zip.Store), "binary Excel workbook"},
		{"ods", parts{"META-INF/manifest.xml": "x"}.zipped(zip.Store), "OpenDocument"},
		{"csv", []byte("v\n1\n"), "it is no Excel workbook"},
		{"xlsx", good[:len(good)/2], "damaged or cut short"},
		{"xlsx", bytes.Replace(good, []byte("1234"), []byte("4321"), 1), "damaged: zip: checksum"},
		{"xlsx", book(grid("v;1")).edit("</sheetData></worksheet>", "").zipped(zip.Store), "cut short"},
		{"xlsx", book(grid("v;1")).edit("worksheets/1", "none").zipped(zip.Store), `no part "/xl/none.xml"`},
		{"xlsx", of(`<row r="2"/><row r="1"/>`), "out of order"},
		{"xlsx", of(`<row r="1048577"/>`), "beyond the 1048576 rows"},
		{"xlsx", of(`<row><c r="B1"/><c r="A1"/></row>`), "out of order"},
		{"xlsx", of("<row>" + strings.Repeat("<c/>", 16385) + "</row>"), "beyond the 16384 columns"},
		{"xlsx", of(grid(`<c t="s"><v>0</v></c>`)), "a string that is missing"},
		{"xlsx", of(`<!DOCTYPE a [<!ENTITY b "c">]>`), "document type"},
		{"xlsx", of(strings.Repeat("<a>", 200)), "more than 100 levels deep"},
		{"xlsx", of("<row" + strings.Repeat(` a=""`, 2000) + "/>"), "more than 1000 attributes"},
		{"xlsx", of(strings.Repeat(" ", 17<<20)), "more than 16 MiB"},
		{"xlsx", claiming(257 << 20), "unpacks to more than 256 MiB"},
		{"xlsx", claiming(1 << 63), "unpacks to more than 256 MiB"},
		{"xlsx", claiming(20), "damaged"},
	} {
		name := fmt.Sprint(i, ".", c.ending)
		save(t, name, c.content)
		check(t, e, "FROM read_xlsx('"+name+"', sheet = 1)", "error: "+c.want)
	}
}

// discarded is a temporary file that keeps nothing.
type discarded struct{ io.ReaderAt }

func (discarded) WriteAt(b []byte, _ int64) (int, error) { return len(b), nil }
func (discarded) Close() error                           { return nil }

func TestRepeatedStringsCountTowardsTheLimit(t *testing.T) {
	b := book(strings.Repeat(`<row><c t="s"><v>0</v></c></row>`, 9000)).with("xl/strings.xml", "<sst><si><t>"+strings.Repeat("x", 32000)+"</t></si></sst>")
	ctx := tempfile.WithSpace(t.Context(), &tempfile.Space{Limit: 1 << 30, Create: func() (tempfile.Storage, error) { return discarded{}, nil }})
	in := sor.FromSource("a.xlsx", bytes.NewReader(b.zipped(zip.Store)))
	defer in.Close()
	if err := in.Unpack(ctx, sor.Options{}); err == nil || !strings.Contains(err.Error(), "unpacks to more than 256 MiB") {
		t.Error(err)
	}
}

func TestSharedStringsCountTowardsTheMemory(t *testing.T) {
	t.Chdir(t.TempDir())
	e := OpenEngine(t, engine.Options{Memory: 8 << 20})
	book(grid("v;1")).with("xl/strings.xml", "<sst>"+strings.Repeat("<si/>", 1_500_000)+"</sst>").save(t, "a.xlsx")
	check(t, e, "FROM 'a.xlsx'", "error: the strings and styles of a workbook")
	if used := MemoryUsed(e); used != 0 {
		t.Errorf("%d bytes stay in use", used)
	}
}

func TestReadingCanBeCancelled(t *testing.T) {
	const rows = 20_000
	content := book(strings.Repeat(grid("1"), rows)).zipped(zip.Store)
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	seen := 0
	_, err := workbook.Read(ctx, workbook.Request{File: io.NewSectionReader(bytes.NewReader(content), 0, int64(len(content)))}, func(workbook.Row) error {
		seen++
		cancel()
		return nil
	})
	if !errors.Is(err, context.Canceled) || seen > rows/10 {
		t.Errorf("%v after %d rows", err, seen)
	}
}

// FuzzWorkbook changes the parts of a workbook, since the checksums of the archive would stop
// almost any change of the whole.
func FuzzWorkbook(f *testing.F) {
	seed := book(grid(`Title;;a|b||c;1|45296.5@1|`+yes+`|<c t="s"><v>0</v></c>;12@3|1.5@2|`+broken+`|<c r="F5" t="d"><v>2024-01-05</v></c>;|<c><f>SUM(B4:B5)</f><v>3</v></c>;Total|3;;note`), "")
	f.Add(seed[firstSheet], "<sst><si><r><t>a_x000D_&#65;</t></r></si></sst>", seed["xl/styles.xml"], seed["xl/workbook.xml"], seed["xl/_rels/workbook.xml.rels"], "")
	f.Add(seed[firstSheet], "<sst><si/></sst>", `<numFmt numFmtId="1" formatCode="[h]\-&quot;0"/><cellXfs><xf numFmtId="1"/></cellXfs>`,
		seed["xl/workbook.xml"], seed["xl/_rels/workbook.xml.rels"], "B2:E9")
	f.Fuzz(func(t *testing.T, sheet, shared, styles, list, related, area string) {
		p := book().with(firstSheet, sheet).with("xl/strings.xml", shared).with("xl/styles.xml", styles).with("xl/workbook.xml", list).with("xl/_rels/workbook.xml.rels", related)
		in := sor.FromSource("a.xlsx", bytes.NewReader(p.zipped(zip.Store)))
		defer in.Close()
		r, _, err := in.Read(t.Context(), sor.Options{ForTable: true, Range: area, Threads: 1}, func(sor.Chunk) error { return nil })
		if err == nil && (r.Dropped > 0 || r.ExtraFields > 0 || r.Loose > 0 || len(r.Problems) > 0) {
			t.Errorf("the text of the sheet does not read back: %+v", r)
		}
	})
}
