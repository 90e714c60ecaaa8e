package sor

import (
	"bytes"
	"context"
	"errors"
	"io"
	"sync/atomic"

	"github.com/eau2db/eau2/internal/files/readoptions"
)

// rejectsByLine has the rejects of one file.
type rejectsByLine map[int64][]*readoptions.Reject

// restoreTexts gives rejects the texts that their rows had before a rewriter. places has their
// files and lines.
func (rd *reader) restoreTexts(ctx context.Context, places []Problem, rejects []readoptions.Reject) error {
	byFile := map[string]rejectsByLine{}
	for i, p := range places {
		if byFile[p.File] == nil {
			byFile[p.File] = rejectsByLine{}
		}
		byFile[p.File][p.Line] = append(byFile[p.File][p.Line], &rejects[i])
	}
	room := readoptions.MaxRejectBytes
	if rd.in.joined == nil {
		return rd.readAsWritten(ctx, byFile[""], &room)
	}
	for _, own := range rd.in.joined.readers {
		if err := own.readAsWritten(ctx, byFile[own.in.name], &room); err != nil {
			return err
		}
	}
	return nil
}

// readAsWritten is restoreTexts for one file, if that can be read again. It takes the bytes of the
// texts from room, and ends when there are none left.
func (rd *reader) readAsWritten(ctx context.Context, wanted rejectsByLine, room *int) error {
	in := rd.written
	if in == nil || len(wanted) == 0 {
		return nil
	}
	if in.source != nil {
		in = in.streamed()
	}
	if !in.again {
		return nil
	}
	if rd.decode != nil {
		in = in.as(rd.decode)
	}
	text, err := in.stream(ctx, new(atomic.Int64))
	if err != nil {
		return err
	}
	defer text.Close()
	w := newRewriter(&interrupted{ctx, text}, rd.dialect, rd.o.MaxRow)
	line, row := int64(1), []byte(nil)
	endRow := func() {
		for _, r := range wanted[line] {
			if *room -= len(row); *room > 0 {
				r.Text = rejectText(bytes.TrimRight(row, "\r\n"))
			}
		}
		delete(wanted, line)
		line, row = w.countLines()+1, row[:0]
	}
	w.consumed = func(field []byte) {
		row = append(row, field[:min(len(field), readoptions.MaxRejectText-len(row))]...)
		if w.field == 0 {
			endRow()
		}
	}
	for err == nil && len(wanted) > 0 && *room > 0 {
		_, err = io.CopyN(io.Discard, w, headBytes)
	}
	if !errors.Is(err, io.EOF) {
		return err
	}
	endRow() // the last line may have no line break
	return nil
}
