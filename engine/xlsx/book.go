package xlsx

import (
	"archive/zip"
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/klauspost/compress/flate"
	"golang.org/x/text/encoding/unicode"

	"github.com/eau2db/eau2/internal/files/workbook"
)

// book is an open workbook.
type book struct {
	ctx context.Context
	workbook.Request
	parts      map[string]*zip.File // keyed by lower-case name
	unpacked   int64                // bytes of the parts that were read
	used, held int64                // bytes of memory, and those of them that are reserved

	related  []relationship // the relationships of the main part
	sheets   []tab
	date1904 bool           // days count from 1904
	stale    bool           // the writer asks to compute all formulas
	formats  []numberFormat // indexed by style
	strings  sharedStrings
}

// relationship names another part.
type relationship struct{ id, kind, part string }

// tab is a sheet in the list of a workbook.
type tab struct {
	name   string
	part   string // "" if it has a chart or macros
	hidden bool
}

// read implements workbook.Read.
func read(ctx context.Context, r workbook.Request, yield func(workbook.Row) error) (s workbook.Sheet, err error) {
	z, err := zip.NewReader(r.File, r.File.Size())
	if err != nil && !errors.Is(err, zip.ErrInsecurePath) { // no name is used as a path
		return s, explain(err)
	}
	z.RegisterDecompressor(zip.Deflate, flate.NewReader)
	b := &book{ctx: ctx, Request: r, parts: map[string]*zip.File{}}
	defer b.release()
	for _, f := range z.File {
		b.parts[partName("", f.Name)] = f
	}
	if err := b.readSheetList(); err != nil {
		return s, err
	}
	t, others, err := b.choose()
	if err == nil {
		err = b.scanKind("styles", b.readStyles)
	}
	if err == nil {
		err = b.scanKind("sharedStrings", b.readStrings)
	}
	if err == nil {
		err = b.scan(t.part, func(x *scanner) { s.Merged = b.readRows(x, yield) })
	}
	s.Name, s.Others = t.name, others
	return s, err
}

// explain words the errors of a damaged archive.
func explain(err error) error {
	if errors.Is(err, zip.ErrFormat) || errors.Is(err, zip.ErrChecksum) || errors.Is(err, io.ErrUnexpectedEOF) || errors.As(err, new(flate.CorruptInputError)) {
		return fmt.Errorf("it is damaged: %w", err)
	}
	return err
}

// partName returns the name of the part to which one in a directory refers.
func partName(dir, target string) string {
	if target = strings.ReplaceAll(target, `\`, "/"); path.IsAbs(target) {
		dir = ""
	}
	return strings.ToLower(path.Join("/", dir, target))
}

// scan lets f read a part. Package zip makes sure that it is no larger than the archive says.
func (b *book) scan(part string, f func(*scanner)) error {
	file, size := b.parts[part], b.File.Size()
	if file == nil {
		return fmt.Errorf("it is damaged, or no Excel workbook: it has no part %q", part)
	}
	if file.UncompressedSize64 > uint64(workbook.Limit(size)-b.unpacked) {
		return workbook.TooLarge(size)
	}
	r, err := file.Open()
	if err != nil {
		return explain(err)
	}
	defer r.Close()
	left := &io.LimitedReader{R: r, N: int64(file.UncompressedSize64) + 1}
	text := bufio.NewReader(left)
	x := &scanner{ctx: b.ctx, r: text}
	if start, _ := text.Peek(1); len(start) > 0 && start[0] >= 0xfe { // the first Read gives the same error
		x.r = unicode.UTF16(unicode.LittleEndian, unicode.ExpectBOM).NewDecoder().Reader(text)
	}
	f(x)
	b.unpacked += int64(file.UncompressedSize64) + 1 - left.N
	return x.err
}

// scanKind is scan for the part of a kind, if there is one.
func (b *book) scanKind(kind string, f func(*scanner)) error {
	if part := partOfKind(b.related, kind); b.parts[part] != nil {
		return b.scan(part, f)
	}
	return nil
}

func partOfKind(all []relationship, kind string) string {
	if i := slices.IndexFunc(all, func(r relationship) bool { return r.kind == kind }); i >= 0 {
		return all[i].part
	}
	return ""
}

// use counts memory that stays in use until release. It ends a scan that exceeds the budget.
func (b *book) use(x *scanner, bytes int) {
	const step = 1 << 20
	if b.used += int64(bytes); b.used < b.held+step || b.Memory == nil {
		return
	}
	if err := b.Memory.Grow(b.used-b.held, "the strings and styles of a workbook"); err != nil {
		x.fail(err)
	} else {
		b.held = b.used
	}
}

func (b *book) release() {
	if b.held > 0 {
		b.Memory.Shrink(b.held)
	}
	if b.strings.rest != nil {
		b.strings.rest.Close()
	}
}

// entryBytes is about the memory of an entry of a list or map, without its strings.
const entryBytes = 128

// relationships returns those of a part, or of the archive for "/".
func (b *book) relationships(of string) (all []relationship, err error) {
	dir, name := path.Split(of)
	err = b.scan(dir+"_rels/"+name+".rels", func(x *scanner) {
		for name := range x.elements {
			if string(name) == "Relationship" {
				r := relationship{x.attr("Id"), strings.Clone(path.Base(x.attr("Type"))), partName(dir, x.attr("Target"))}
				b.use(x, entryBytes+len(r.id)+len(r.kind)+len(r.part))
				all = append(all, r)
			}
		}
	})
	return all, err
}

// readSheetList reads the main part.
func (b *book) readSheetList() error {
	root, err := b.relationships("/")
	main := cmp.Or(partOfKind(root, "officeDocument"), "/xl/workbook.xml")
	if err == nil {
		b.related, err = b.relationships(main)
	}
	if err != nil {
		return err
	}
	worksheets := map[string]string{}
	for _, r := range b.related {
		if r.kind == "worksheet" {
			worksheets[r.id] = r.part
		}
	}
	return b.scan(main, func(x *scanner) {
		for name := range x.elements {
			switch string(name) {
			case "workbookPr":
				b.date1904 = b.date1904 || x.flag("date1904")
			case "calcPr":
				b.stale = x.flag("fullCalcOnLoad")
			case "sheet":
				t := tab{string(unescape([]byte(x.attr("name")), 0)), worksheets[x.attr("id")], cmp.Or(x.attr("state"), "visible") != "visible"}
				if b.sheets = append(b.sheets, t); len(b.sheets) > maxSheets || len(t.name) > maxSheetName {
					x.fail(fmt.Errorf("it has more than %d sheets, or one with a name of more than %d bytes", maxSheets, maxSheetName))
				}
			}
		}
	})
}

// The limits of the list of sheets.
const maxSheets, maxSheetName = 10_000, 1024

// choose returns the sheet to read, and the names of the others that the caller may have meant.
func (b *book) choose() (chosen tab, others []string, err error) {
	if b.Sheet != "" {
		chosen, err = b.named()
		return chosen, nil, err
	}
	filled := slices.DeleteFunc(slices.Clone(b.sheets), func(t tab) bool { return t.part == "" || b.isEmpty(t) })
	if len(filled) == 0 {
		return chosen, nil, workbook.ErrEmpty
	}
	at := max(slices.IndexFunc(filled, func(t tab) bool { return !t.hidden }), 0)
	for i, t := range filled {
		if i != at {
			others = append(others, t.name)
		}
	}
	return filled[at], others, nil
}

// named returns the sheet with the name of the request, in any case, or else with its number.
func (b *book) named() (tab, error) {
	i := slices.IndexFunc(b.sheets, func(t tab) bool { return strings.EqualFold(t.name, b.Sheet) })
	if n, err := strconv.Atoi(b.Sheet); i < 0 && err == nil && n > 0 && n <= len(b.sheets) {
		i = n - 1
	}
	if i < 0 {
		var names []string
		for _, t := range b.sheets {
			names = append(names, "'"+t.name+"'")
		}
		return tab{}, fmt.Errorf("it has no sheet '%s', but %s", b.Sheet, strings.Join(names, ", "))
	}
	if b.sheets[i].part == "" {
		return tab{}, fmt.Errorf("the sheet '%s' has a chart or macros, and no cells", b.sheets[i].name)
	}
	return b.sheets[i], nil
}

// isEmpty reports whether a sheet has no values. It is false after an error, which recurs if the
// sheet is read.
func (b *book) isEmpty(t tab) bool {
	found := false
	err := b.scan(t.part, func(x *scanner) {
		for name := range x.elements {
			if found = string(name) == "v" || string(name) == "is" || string(name) == "f"; found {
				return
			}
		}
	})
	return err == nil && !found
}

// readStyles reads the number format of each style.
func (b *book) readStyles(x *scanner) {
	custom := map[string]numberFormat{}
	for name := range x.elements {
		switch string(name) {
		case "numFmt":
			id, code := x.attr("numFmtId"), x.attr("formatCode")
			b.use(x, 4*entryBytes+len(id)+2*len(code))
			custom[id] = parseFormat(code)
		case "cellXfs":
			b.readCellStyles(x, custom)
		case "dxfs": // conditional formats have numbers of their own
			x.skip()
		}
	}
}

// readCellStyles reads the list of styles. Cells refer to them by position, so of alternatives
// exactly one must count: the last, which is the Fallback if there is one.
func (b *book) readCellStyles(x *scanner, custom map[string]numberFormat) {
	before := 0 // styles before the current alternatives
	for name := range x.allElements {
		switch string(name) {
		case "AlternateContent":
			before = len(b.formats)
		case "Choice", "Fallback":
			b.formats = b.formats[:before]
		case "xf":
			f, ok := custom[string(x.raw("numFmtId"))]
			if !ok {
				f = builtIn(index(x.raw("numFmtId")))
			}
			b.use(x, entryBytes)
			b.formats = append(b.formats, f)
			x.skip()
		}
	}
}
