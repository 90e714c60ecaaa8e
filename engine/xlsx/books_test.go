package xlsx_test

import (
	"archive/zip"
	"bytes"
	"fmt"
	"html"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"

	"go.uber.org/goleak"

	"github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	_ "github.com/eau2db/eau2/engine/xlsx"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// parts are the files of a workbook, by their names.
type parts map[string]string

const (
	relatedSpace = "http://schemas.openxmlformats.org/officeDocument/2006/relationships"
	firstSheet   = "xl/worksheets/1.xml"
)

// book returns a workbook with sheets that are called S1, S2, …, and have this XML of rows. Its
// styles 1 to 3 are a date, a duration and a code of five digits.
func book(sheets ...string) parts {
	related := func(id, kind, target string) string {
		return fmt.Sprintf(`<Relationship Id="%s" Type="%s/%s" Target="%s"/>`, id, relatedSpace, kind, target)
	}
	p := parts{
		"_rels/.rels": "<Relationships>" + related("r", "officeDocument", "xl/workbook.xml") + "</Relationships>",
		"xl/styles.xml": `<styleSheet><numFmts><numFmt numFmtId="164" formatCode="00000"/></numFmts><cellStyleXfs><xf numFmtId="14"/></cellStyleXfs>` +
			`<cellXfs><xf numFmtId="0"><alignment/></xf><xf numFmtId="14"/><xf numFmtId="46"/><xf numFmtId="164"/></cellXfs></styleSheet>`,
	}
	list, rels := "", related("a", "styles", "styles.xml")+related("b", "sharedStrings", "/xl/Strings.xml")
	for i, rows := range sheets {
		name := fmt.Sprintf("worksheets/%d.xml", i+1)
		list += fmt.Sprintf(`<sheet name="S%d" sheetId="9" r:id="r%[1]d"/>`, i+1)
		rels += related(fmt.Sprint("r", i+1), "worksheet", name)
		p["xl/"+name] = `<?xml version="1.0"?><worksheet><dimension ref="A1"/><sheetData>` + rows + "</sheetData></worksheet>"
	}
	p["xl/workbook.xml"] = `<workbook><workbookPr/><sheets>` + list + "</sheets><calcPr/></workbook>"
	p["xl/_rels/workbook.xml.rels"] = "<Relationships>" + rels + "</Relationships>"
	return p
}

// grid returns the XML of rows, which ; separates, of cells, which | separates. A cell is a number
// if it begins with a digit, and may have a style after @. One that begins with < is XML, and all
// others are text, without a first '.
func grid(text string) string {
	var xml strings.Builder
	for row := range strings.SplitSeq(text, ";") {
		xml.WriteString("<row>")
		for c := range strings.SplitSeq(row, "|") {
			switch number, style, _ := strings.Cut(c, "@"); {
			case c == "":
				xml.WriteString("<c/>")
			case c[0] == '<':
				xml.WriteString(c)
			case c[0] >= '0' && c[0] <= '9':
				xml.WriteString(`<c s="0` + style + `"><v>` + number + "</v></c>")
			default:
				xml.WriteString(`<c t="inlineStr"><is><t>` + html.EscapeString(strings.TrimPrefix(c, "'")) + "</t></is></c>")
			}
		}
		xml.WriteString("</row>")
	}
	return xml.String()
}

// with returns p with a part more.
func (p parts) with(name, text string) parts {
	p[name] = text
	return p
}

// edit returns p with some texts replaced in all parts.
func (p parts) edit(oldNew ...string) parts {
	for name, text := range p {
		p[name] = strings.NewReplacer(oldNew...).Replace(text)
	}
	return p
}

func (p parts) zipped(method uint16) []byte {
	var b bytes.Buffer
	z := zip.NewWriter(&b)
	for _, name := range slices.Sorted(maps.Keys(p)) {
		w, _ := z.CreateHeader(&zip.FileHeader{Name: name, Method: method}) // a bytes.Buffer has no errors
		w.Write([]byte(p[name]))
	}
	z.Close()
	return b.Bytes()
}

func (p parts) save(t *testing.T, name string) {
	t.Helper()
	save(t, name, p.zipped(zip.Store))
}

func save(t *testing.T, name string, content []byte) {
	t.Helper()
	if err := os.WriteFile(name, content, 0o666); err != nil {
		t.Fatal(err)
	}
}

// open returns an engine in an empty directory.
func open(t *testing.T) *engine.Engine {
	t.Chdir(t.TempDir())
	return OpenEngine(t, engine.Options{})
}

// ask returns the names and rows of a statement in the notation of grid, and its warnings.
func ask(t *testing.T, e engine.Querier, statement string, args ...any) (result string, warnings []string) {
	t.Helper()
	rows, err := e.Query(t.Context(), statement, args...)
	if err != nil {
		return "error: " + err.Error(), nil
	}
	defer rows.Close()
	var names []string
	for _, c := range rows.Columns() {
		names = append(names, c.Name)
	}
	for result = strings.Join(names, "|"); rows.Next(); {
		var cells []string
		for i := range names {
			if v := rows.Value(i); !v.Valid {
				cells = append(cells, "")
			} else if v.Type == engine.String {
				cells = append(cells, "'"+v.Str)
			} else {
				cells = append(cells, v.String())
			}
		}
		result += ";" + strings.Join(cells, "|")
	}
	if rows.Err() != nil {
		return "error: " + rows.Err().Error(), nil
	}
	return result, rows.Warnings()
}

// check checks the result of a statement, or a part of its error, and a part of each warning.
func check(t *testing.T, e engine.Querier, statement, want string, warnings ...string) {
	t.Helper()
	got, warned := ask(t, e, statement)
	part, fails := strings.CutPrefix(want, "error: ")
	if got != want && !(fails && strings.HasPrefix(got, "error: ") && strings.Contains(got, part)) {
		t.Errorf("%.200s:\n got %.500s\nwant %.500s", statement, got, want)
	}
	if !slices.EqualFunc(warned, warnings, strings.Contains) {
		t.Errorf("%.200s warns\n%s\nand not\n%s", statement, strings.Join(warned, "\n"), strings.Join(warnings, "\n"))
	}
}
