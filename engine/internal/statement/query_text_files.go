package statement

import (
	"context"
	"fmt"
	"io"
	"os"
	"strings"
	"unicode/utf8"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/engine/internal/files/lakehouse"
	"github.com/eau2db/eau2/engine/internal/sql"
	"github.com/eau2db/eau2/internal/files/objstore"
	"github.com/eau2db/eau2/internal/tables/access"
	"github.com/eau2db/eau2/sor"
)

// maxTextBytes is what READ_TEXT reads in one statement. The strings of a batch must fit an array.
const maxTextBytes = 1 << 30

// ListFiles returns the rows of GLOB, or with content those of READ_TEXT.
func (pl *planner) ListFiles(
	ctx context.Context, reader access.Reader, pattern string, content bool,
) (rows [][]column.Value, err error) {
	ctx, address, err := pl.locate(ctx, sql.FileRef{Path: pattern, Reader: reader})
	if err != nil {
		return nil, err
	}
	if pattern, err = objstore.Find(ctx, address); err != nil {
		return nil, err
	}
	paths, warnings := lakehouse.PlainFiles(ctx, pattern)
	Warn(ctx, warnings...)
	for _, path := range paths {
		row := []column.Value{column.StringValue(objstore.Name(path))}
		if content {
			text, err := pl.tables.texts.read(ctx, path)
			if err != nil {
				return nil, err
			}
			row = append(row, column.StringValue(text), column.IntValue(int64(len(text))))
		} else if _, err := os.Stat(path); err != nil && !objstore.Is(path) {
			continue
		}
		rows = append(rows, row)
	}
	return rows, nil
}

// textFiles holds what a statement has read of files that are no tables.
type textFiles struct {
	memory   *exec.Memory
	reserved int64
	byPath   map[string]string // may be nil
}

func (s *textFiles) release() {
	s.memory.Shrink(s.reserved)
	s.byPath, s.reserved = nil, 0
}

// read returns the content of a file. It reads it once, however often the statement is bound.
func (s *textFiles) read(ctx context.Context, path string) (string, error) {
	if text, ok := s.byPath[path]; ok {
		return text, nil
	}
	in, err := sor.Open(path)
	if err != nil {
		return "", err
	}
	defer in.Close()
	from, err := in.Content(ctx, "")
	if err != nil {
		return "", err
	}
	if s.reserved+from.Size() > maxTextBytes {
		return "", fmt.Errorf("%s: READ_TEXT reads up to 1 GiB in a statement", in.Name())
	}
	if err := s.memory.Grow(from.Size(), "READ_TEXT"); err != nil {
		return "", err
	}
	s.reserved += from.Size()
	var text strings.Builder
	text.Grow(int(from.Size()))
	if _, err := io.Copy(&text, io.NewSectionReader(from, 0, from.Size())); err != nil {
		return "", err
	}
	if !utf8.ValidString(text.String()) {
		return "", fmt.Errorf("%s is not text in UTF-8", in.Name())
	}
	if s.byPath == nil {
		s.byPath = map[string]string{}
	}
	s.byPath[path] = text.String()
	return text.String(), ctx.Err()
}
