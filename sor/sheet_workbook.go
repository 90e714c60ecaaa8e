package sor

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"path"
	"slices"
	"strings"

	"github.com/eau2db/eau2/internal/files/fileformat"
	"github.com/eau2db/eau2/internal/files/matching"
	"github.com/eau2db/eau2/internal/files/readoptions"
	"github.com/eau2db/eau2/internal/files/workbook"
	"github.com/eau2db/eau2/internal/system/tempfile"
)

// The table on a sheet is written to a temporary file as CSV, and read like any other. What the
// text cannot show, such as that 1e5 was a string, goes to inference as notes on the columns.

// errNoHead says that a workbook has no first rows that are cheaper than all.
var errNoHead = errors.New("a workbook is read whole")

// wantsWorkbook reports whether some option is only for workbooks.
func (o *Options) wantsWorkbook() bool { return o.Format == XLSX || o.Sheet != "" || o.Range != "" }

// isWorkbook reports whether a ZIP archive with these members is a workbook.
func (in *Input) isWorkbook(members []archiveMember) bool {
	has := func(name string) bool {
		return slices.ContainsFunc(members, func(m archiveMember) bool { return strings.EqualFold(m.path(), name) })
	}
	return has("xl/workbook.xml") || has("_rels/.rels") && !has("xl/workbook.bin") && fileformat.OfName(in.name) == fileformat.Excel
}

// isOwnerFile reports whether Excel has made a file to mark a workbook as open.
func (in *Input) isOwnerFile() bool {
	return strings.HasPrefix(path.Base(in.name), "~$") && fileformat.OfName(in.name) == fileformat.Excel
}

// checkNoWorkbook returns an error if a file that is not a workbook should be one.
func (in *Input) checkNoWorkbook(ctx context.Context, o *Options) error {
	if !o.wantsWorkbook() && fileformat.OfName(in.name) != fileformat.Excel {
		return nil
	}
	start, err := in.Start(ctx, fileformat.StartBytes)
	switch f := fileformat.OfContent(start); {
	case f == fileformat.XLS && fileformat.OfName(in.name) == fileformat.Excel: // the same container
		return errors.New("it is a workbook with a password, or an old Excel file with a new ending: save it as .xlsx without a password")
	case len(start) == 0 && err == nil && !in.part:
		return workbook.ErrEmpty
	case o.wantsWorkbook():
		return cmp.Or(err, f.Refusal(), errors.New("it is no Excel workbook, and format=xlsx, sheet and range are for these"))
	}
	return nil
}

// convertSheet makes in, which is a workbook, the text of a table in it.
func (in *Input) convertSheet(ctx context.Context, o *Options) error {
	area, err := workbook.ParseRange(o.Range)
	switch {
	case o.headOnly:
		return errNoHead
	case err != nil:
		return err
	case o.Format != Any && o.Format != XLSX || o.Delimiter != 0 || o.Rows != "" || o.From != 0 || o.Len != 0 ||
		o.CSV != CSVOptions{Null: o.CSV.Null, Decimal: o.CSV.Decimal, Skip: o.CSV.Skip, Totals: o.CSV.Totals}:
		return errors.New("it is an Excel workbook, and options such as delimiter, quote, encoding and from are for text")
	case o.SQL.Fields.NotNull != nil:
		return errors.New("it is an Excel workbook, and the option force_not_null is for text")
	case o.CSV.Skip > 0:
		area.Top = max(area.Top, 1) + min(o.CSV.Skip, workbook.MaxRows)
	}
	s := &sheet{file: in.name, o: o, area: area, packed: in.source.Size()}
	request := workbook.Request{File: io.NewSectionReader(in.source, 0, s.packed), Sheet: o.Sheet, Memory: o.Memory,
		Temp: tempfile.SpaceOf(ctx, o.Temp)}
	text, err := in.sharedCopies().add(ctx, o.Temp, func(w io.Writer) (err error) {
		s.out = bufio.NewWriterSize(w, 64<<10)
		if s.Sheet, err = workbook.Read(ctx, request, s.add); err != nil {
			return err
		}
		return s.end()
	})
	if err == nil {
		in.source, in.sheet, s.out = text, s, nil
	}
	return err
}

// sheets is the tables of the workbooks of an input.
type sheets []*sheet

// sheets returns nil unless the files are workbooks. Then it makes o the options for their text.
func (in *Input) sheets(ctx context.Context, o *Options) (all sheets, err error) {
	files := in.Files()
	for _, f := range files {
		if (f.sheet == nil) != (files[0].sheet == nil) {
			return nil, fmt.Errorf("%s has another format than %s: a pattern such as '*.xlsx' chooses files", f.name, files[0].name)
		} else if f.sheet != nil {
			all = append(all, f.sheet)
		}
	}
	if all == nil {
		return nil, nil
	}
	o.Format, o.Delimiter, o.Header = CSV, ',', WithHeader
	o.CSV = CSVOptions{Escape: `"`, Encoding: "utf-8", Decimal: o.CSV.Decimal, Totals: o.CSV.Totals}
	o.SQL.Fields = readoptions.Fields{}
	o.notes = make([]notes, len(all[0].names))
	for _, s := range all {
		s.order = o.orderOf(all[0].names, s.names)
		if o.SQL.Order != nil {
			s.order = matching.Permutation(o.SQL.Order, s.names)
		}
		for i, at := range s.order {
			o.notes[i] |= s.columns[at].allNotes()
		}
	}
	for i, columns := range all.blanksAmongTimes() {
		if !o.AllText && err == nil {
			err = files[i].clearBlanks(ctx, o, columns)
		}
	}
	return all, err
}

// locate changes the line of a problem to the number of its row on the sheet.
func (all sheets) locate(p *Problem) {
	if i := slices.IndexFunc(all, func(s *sheet) bool { return p.File == "" || p.File == s.file }); i >= 0 {
		p.Line = all[i].rowOfLine(p.Line)
	}
}
