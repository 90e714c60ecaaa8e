package main

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"iter"
	"math"
	"os"

	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/app"
)

// sorShare returns a node's share of the STRING columns of a SoR file. Any row can make a column a
// STRING, so each node reads all of them for the types.
func sorShare(ctx context.Context, node *app.Node, file string) (_ *engine.DataFrame, columns int, _ error) {
	all := engine.FromSQL(node.Engine(), "FROM read_sor(?, sample = -1)", file)
	none, err := all.Filter(engine.Lit(false)).Collect(ctx) // Schema would look only at the first rows
	if err != nil {
		return nil, 0, err
	}
	var texts []engine.Expr
	for _, c := range none.Columns() {
		if c.Type == engine.String {
			texts = append(texts, engine.Col(c.Name))
		}
	}
	return all.Share(node.Index(), node.Size()).Select(texts...), len(texts), none.Close()
}

// textShare returns a node's share of a text. A text is no table: it may have any bytes and no
// line breaks. So a table function reads it.
func textShare(_ context.Context, node *app.Node, file string) (_ *engine.DataFrame, columns int, _ error) {
	return engine.FromSQL(node.Engine(), "FROM text_pieces(?, ?, ?)", file, node.Index(), node.Size()), 1, nil
}

func init() { engine.RegisterTableFunc("text_pieces", textPieces) }

// byteRange is one of Count equal parts of a file.
type byteRange struct {
	File         string
	Index, Count int64
}

// textPieces returns the words of a range, some dozen in each string.
func textPieces(_ context.Context, r byteRange) iter.Seq2[string, error] {
	return func(yield func(string, error) bool) {
		if err := r.read(func(piece string) bool { return yield(piece, nil) }); err != nil {
			yield("", err)
		}
	}
}

func (r byteRange) read(yield func(string) bool) error {
	info, err := os.Stat(r.File)
	if err != nil {
		return err
	} else if !info.Mode().IsRegular() {
		return fmt.Errorf("%s is not a regular file", r.File)
	}
	f, err := os.Open(r.File)
	if err != nil {
		return err
	}
	defer f.Close()
	from, err := boundary(f, info.Size()*r.Index/r.Count)
	if err != nil {
		return err
	}
	to, err := boundary(f, info.Size()*(r.Index+1)/r.Count)
	if err != nil {
		return err
	}
	pieces := bufio.NewScanner(io.NewSectionReader(f, from, to-from))
	pieces.Buffer(make([]byte, 256<<10), math.MaxInt)
	pieces.Split(cutPiece)
	for pieces.Scan() && yield(pieces.Text()) {
	}
	return pieces.Err()
}

// boundary moves an offset to the end of its word, so that each word is in one range.
func boundary(f *os.File, offset int64) (int64, error) {
	rest := bufio.NewReader(io.NewSectionReader(f, offset, math.MaxInt64))
	for ; offset > 0; offset++ {
		if b, err := rest.ReadByte(); err == io.EOF || err == nil && blank[b] {
			break
		} else if err != nil {
			return 0, err
		}
	}
	return offset, nil
}

// cutPiece is a bufio.SplitFunc that cuts at the first blank after 500 bytes.
func cutPiece(text []byte, atEOF bool) (int, []byte, error) {
	for i := 500; i < len(text); i++ {
		if blank[text[i]] {
			return i + 1, text[:i], nil
		}
	}
	if atEOF && len(text) > 0 {
		return len(text), text, nil
	}
	return 0, nil, nil
}
