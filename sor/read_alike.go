package sor

import (
	"bytes"
	"context"
	"slices"

	"github.com/eau2db/eau2/internal/files/readoptions"
)

// A read with the hook FileRows stands for a read of each of its files, which would take longer. So
// it fails with readoptions.ErrNotAlike wherever one file could change how another is read.

// fileRows counts the rows of one of several files.
type fileRows struct {
	rows int64
	// hasFirst says that a row begins with the text of the file, so no row of another runs into it.
	hasFirst bool
}

// checkAlike returns ErrNotAlike unless the files of whole were joined as they are, in one layout.
func (in *Input) checkAlike(ctx context.Context, whole *Input, o *Options) error {
	j := in.joined
	if j == nil || !j.haveOneLayout || len(j.files) != len(whole.files) {
		return readoptions.ErrNotAlike
	}
	if j.format == JSON && o.SQL.ByName { // the keys of each file choose its columns
		return readoptions.ErrNotAlike
	}
	for i := 0; i < len(j.files) && j.format == SoR; i++ {
		const headBytes = 1024
		head, err := j.files[i].Start(ctx, int(j.skips[i])+headBytes)
		if err != nil {
			return err
		}
		if widthOfSoR(bytes.NewReader(head), j.skips[i], o) < len(o.Columns) {
			return readoptions.ErrNotAlike
		}
	}
	return nil
}

// countFileRows adds n rows to the counts of their files. at is as in addFiles.
func (w *worker) countFileRows(n int, at func(row int) int) {
	if w.o.SQL.Hooks.FileRows == nil {
		return
	}
	j := w.rd.in.joined
	if w.tally.files == nil {
		w.tally.files = make([]fileRows, len(j.files))
	}
	j.mu.Lock()
	defer j.mu.Unlock()
	for row := range n {
		offset := w.block.offset + int64(at(row)-w.block.lo)
		i := j.at(offset)
		w.tally.files[i].rows++
		w.tally.files[i].hasFirst = w.tally.files[i].hasFirst || offset == j.starts[i]
	}
}

// addFileRows adds the counts of a part to the report.
func (r *Report) addFileRows(part []fileRows) {
	if r.files == nil {
		r.files = slices.Clone(part)
		return
	}
	for i, f := range part {
		r.files[i] = fileRows{r.files[i].rows + f.rows, r.files[i].hasFirst || f.hasFirst}
	}
}

// passFileRows calls the hook FileRows at the end of a read.
func (rd *reader) passFileRows() error {
	if rd.report.files == nil || rd.spellings.needEvidence() {
		return readoptions.ErrNotAlike
	}
	var rows []int64
	for i, f := range rd.report.files {
		if f.rows == 0 || i > 0 && !f.hasFirst { // the first file keeps its header
			return readoptions.ErrNotAlike
		}
		rows = append(rows, f.rows)
	}
	rd.o.SQL.Hooks.FileRows(rows)
	return nil
}

// needEvidence reports whether the meaning of some values may depend on others. s may be nil.
func (s *spellings) needEvidence() bool {
	for j := 0; s != nil && j < len(s.columns); j++ {
		e, l := s.columns[j], &s.schema.Layout
		if s.o.needsOrder(s.schema, j) && e.Orders != 0 {
			return true
		}
		pointsMayGroup := l.Format == CSV && l.Delimiter == ';' || s.stored.At(j).Point == ','
		isInDoubt := e.HasComma || e.HasUnclearAmount || e.HasUnclearNumber && pointsMayGroup
		if isInDoubt && s.schema.hasGivenNumbers(j) && s.o.point() == 0 {
			return true
		}
	}
	return false
}
