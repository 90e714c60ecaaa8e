package statement

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"os"
	"strings"
	"unicode/utf8"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/internal/access"
	"github.com/eau2db/eau2/internal/objstore"
	"github.com/eau2db/eau2/sor"
)

// maxTextBytes is what READ_TEXT reads in one statement. The strings of a batch must fit an array.
const maxTextBytes = 1 << 30

// ListFiles returns the rows of GLOB, or with content those of READ_TEXT.
func (s *Tables) ListFiles(ctx context.Context, reader access.Reader, pattern string, content bool) (rows [][]column.Value, err error) {
	address := objstore.Parse(pattern)
	if err := cmp.Or(s.noFiles, s.allowExternal(ctx, reader, nodeFile)); err != nil {
		return nil, fmt.Errorf("file %s: %w", address, err)
	}
	s.uncacheable = true
	if pattern, err = objstore.Find(ctx, address); err != nil {
		return nil, err
	}
	for _, path := range sor.Files(pattern) {
		row := []column.Value{column.StringValue(objstore.Name(path))}
		if content {
			text, err := s.text(ctx, path)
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

// text returns the content of a file. It reads it once, however often the statement is bound.
func (s *Tables) text(ctx context.Context, path string) (string, error) {
	if text, ok := s.texts[path]; ok {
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
	if s.textBytes+from.Size() > maxTextBytes {
		return "", fmt.Errorf("%s: READ_TEXT reads up to 1 GiB in a statement", in.Name())
	}
	if err := s.memory.Grow(from.Size(), "READ_TEXT"); err != nil {
		return "", err
	}
	s.textBytes += from.Size()
	var text strings.Builder
	text.Grow(int(from.Size()))
	if _, err := io.Copy(&text, io.NewSectionReader(from, 0, from.Size())); err != nil {
		return "", err
	}
	if !utf8.ValidString(text.String()) {
		return "", fmt.Errorf("%s is not text in UTF-8", in.Name())
	}
	if s.texts == nil {
		s.texts = map[string]string{}
	}
	s.texts[path] = text.String()
	return text.String(), ctx.Err()
}
