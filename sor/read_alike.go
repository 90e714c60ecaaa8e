package sor

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"io"
	"slices"
	"sync/atomic"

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
	for i, f := range j.files {
		switch {
		case j.format == SoR && !f.hasFullRow(ctx, j.skips[i], o):
			return readoptions.ErrNotAlike
		case j.format == JSON && o.SQL.ByName && !f.hasOnlyKeys(ctx, o): // they choose its columns
			return readoptions.ErrNotAlike
		}
	}
	return nil
}

// hasFullRow reports whether one of the first rows of SoR from an offset on fills all o.Columns.
func (in *Input) hasFullRow(ctx context.Context, start int64, o *Options) bool {
	const headBytes = 4 << 10
	head, err := in.Start(ctx, int(start)+headBytes)
	return err == nil && widthOfSoR(bytes.NewReader(head), start, o) >= len(o.Columns)
}

// hasOnlyKeys reports whether the keys in all lines of JSON are exactly the names of o.Columns.
func (in *Input) hasOnlyKeys(ctx context.Context, o *Options) bool {
	text, err := in.reopen(ctx, new(atomic.Int64))
	if err != nil {
		return false
	}
	defer text.Close()
	keys, lines := map[string]bool{}, bufio.NewReader(text)
	for line := []byte(nil); err == nil && len(keys) <= len(o.Columns); {
		line, err = appendLine(line[:0], lines, o.MaxRow)
		for _, key := range keysOf(withoutBreak(line)) {
			keys[key] = true
		}
	}
	isMissing := func(c Column) bool { return !keys[c.Name] }
	return errors.Is(err, io.EOF) && len(keys) == len(o.Columns) && !slices.ContainsFunc(o.Columns, isMissing)
}

// countFileRows adds n rows to the counts of their files. at is as in addFiles.
func (w *worker) countFileRows(n int, at func(row int) int) {
	if w.o.SQL.Hooks.FileRows == nil {
		return
	}
	j := w.rd.in.joined
	j.mu.Lock()
	defer j.mu.Unlock()
	if w.rd.fileRows == nil {
		w.rd.fileRows = make([]fileRows, len(j.files))
	}
	for row := range n {
		offset := w.block.offset + int64(at(row)-w.block.lo)
		i := j.at(offset)
		f := &w.rd.fileRows[i]
		f.rows, f.hasFirst = f.rows+1, f.hasFirst || offset == j.starts[i]
	}
}

// passFileRows calls the hook FileRows at the end of a read.
func (rd *reader) passFileRows() error {
	if rd.fileRows == nil || rd.spellings.needEvidence() {
		return readoptions.ErrNotAlike
	}
	var rows []int64
	for i, f := range rd.fileRows {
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
