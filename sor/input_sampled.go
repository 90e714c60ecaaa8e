package sor

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"slices"

	"github.com/eau2db/eau2/internal/system/task"
)

// Shorten makes one of the [Input.Files] of an input with several end with the last whole row in
// its first size bytes of text. Such a file counts for the columns and types, at a fixed cost.
func (in *Input) Shorten(size int) { in.limit = size }

func (in *Input) isShortened() bool { return in.limit > 0 }

// shortened returns the files, with the beginnings of those that are shortened in memory. These
// may still end within a row: see wholeRows.
func shortened(ctx context.Context, files []*Input) ([]*Input, error) {
	const together = 16 // files may be remote
	files = slices.Clone(files)
	g, ctx := task.WithContext(ctx)
	turns := make(chan struct{}, together)
	for i, f := range files {
		if !f.isShortened() {
			continue
		}
		turns <- struct{}{}
		g.Go(func() error {
			defer func() { <-turns }()
			text, err := f.Start(ctx, f.limit)
			if err != nil {
				return fmt.Errorf("%s: %w", f.name, err)
			}
			part := len(text) == f.limit
			if part && !(isJSON(text) && isMultiline(text)) {
				text = text[:bytes.LastIndexByte(text, '\n')+1]
			}
			files[i] = FromSource(f.name, bytes.NewReader(text))
			files[i].part = part
			return nil
		})
	}
	return files, g.Wait()
}

// wholeRows returns the beginning of a text, which is in memory, without a row that has no end.
func wholeRows(ctx context.Context, in *Input, f format) (*Input, error) {
	text, err := in.Start(ctx, int(in.source.Size()))
	end := 0
	for n := 0; n >= 0 && end < len(text); end += n + 1 {
		n = f.end(text[end:], false)
	}
	return in.section(0, int64(end)), err
}

// wholeObjects returns the beginning of a JSON as lines, without an object that has no end.
func (rd *reader) wholeObjects(ctx context.Context) (*Input, error) {
	defer rd.release()
	r, err := rd.open(ctx, true)
	if err != nil {
		return nil, err
	}
	lines, err := io.ReadAll(r)
	return FromSource(rd.in.name, bytes.NewReader(lines)), err
}

// headOfFiles is Head for several files. The shortened ones belong to it, as they decide on types.
func (in *Input) headOfFiles(ctx context.Context, size int) (*Input, error) {
	first := slices.IndexFunc(in.files, func(f *Input) bool { return !f.isShortened() })
	if first < 0 {
		return nil, nil
	}
	head, err := in.files[first].Head(ctx, size)
	if head == nil || !slices.ContainsFunc(in.files, (*Input).isShortened) {
		return head, err
	}
	rest := slices.DeleteFunc(slices.Clone(in.files[first:]), func(f *Input) bool { return !f.isShortened() })
	return &Input{name: in.name, again: true, files: slices.Concat(in.files[:first], []*Input{head}, rest), close: head.close}, nil
}
