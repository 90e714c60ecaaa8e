package sor

import (
	"bufio"
	"bytes"
	"context"
	"io"
	"slices"
	"sync/atomic"

	"github.com/eau2db/eau2/internal/files/matching"
	"github.com/eau2db/eau2/internal/files/readoptions"
)

// In a load, each object of JSON gives a column the key that package matching finds for it. So the
// spelling may differ from file to file. But a key such as _id that stands beside id in one of the
// first objects is another thing, also in objects without id.

// firstKeys is what the first objects of a text show about their keys.
type firstKeys struct {
	hasObjects bool
	has        []bool   // for each column
	others     []string // see Layout.OtherKeys
	areAlike   bool     // some column has a key that is not spelled like it
}

// findKeys looks at objects, one on each line, until each column has had a key spelled like it. It
// ignores errors, which recur when the rows are read.
func findKeys(text io.Reader, columns []string, maxRow int) firstKeys {
	found, isExact := firstKeys{has: make([]bool, len(columns))}, make([]bool, len(columns))
	index, lines := matching.NewIndex(columns), bufio.NewReader(text)
	var line []byte
	var keys, before []string
	var err error
	for n := 0; n < DefaultSample && err == nil && slices.Contains(isExact, false); n++ {
		line, err = appendLine(line[:0], lines, maxRow)
		if keys = keysOf(withoutBreak(line)); slices.Equal(keys, before) {
			continue
		}
		before, found.hasObjects = keys, true
		positions := index.Positions(keys)
		for _, key := range keys {
			switch col := index.Column(key); {
			case col < 0 || slices.Contains(found.others, key):
			case positions[col] < 0 || keys[positions[col]] != key:
				found.others = append(found.others, key)
			case key == columns[col]:
				found.has[col], isExact[col] = true, true
			default:
				found.has[col], found.areAlike = true, true
			}
		}
	}
	return found
}

// keysOf returns the keys of the object on a line, up to an error.
func keysOf(line []byte) (keys []string) {
	var f jsonText
	_ = members(line, skipBlanks(line, 0), func(m member) error {
		keys = append(keys, string(f.unescape(nil, line[m.key.start:m.key.end])))
		return nil
	})
	return keys
}

// matchKeys lets the Columns of a load take keys in other spellings, given the head of the text.
func (rd *reader) matchKeys(text []byte) {
	l := rd.layout
	if !l.Chosen || !rd.o.ForTable || rd.o.SQL.Casts.Into == readoptions.Query {
		return
	}
	var lines io.Reader = bytes.NewReader(text)
	if l.Spread {
		lines = newReader(rd.in, rd.o).newObjectReader(lines) // rd would note that the head is cut
	}
	found := findKeys(lines, l.Names, rd.o.MaxRow)
	l.MatchesKeys, l.OtherKeys, rd.overruled = true, found.others, found.areAlike
}

// hasAlikeKeys reports whether the read needs keys that a node of an older release would ignore.
func (rd *reader) hasAlikeKeys() bool {
	j := rd.in.joined
	inLaterFile := j != nil && j.overruled
	return rd.layout.MatchesKeys && (rd.overruled || inLaterFile)
}

// alikeKeys finds the columns of keys that are not spelled like them.
type alikeKeys struct {
	index  *matching.Index
	others []string
}

// column returns the column of a key, or -1. k may be nil.
func (k *alikeKeys) column(key string) int {
	if k == nil {
		return -1
	}
	col := k.index.Column(key)
	if col < 0 || slices.Contains(k.others, key) {
		return -1
	}
	return col
}

// checkKeys warns of the files of JSON that lack a column which others have.
func (j *joined) checkKeys(ctx context.Context, o *Options) {
	var columns []string
	switch {
	case len(j.files) < 2:
	case o.SQL.Casts.Into != readoptions.Query:
		columns = o.filledColumns()
	case o.SQL.InsertsAllColumns():
		columns = j.keysOfFirstObjects(ctx, o.MaxRow)
	}
	if columns == nil {
		return
	}
	var files []string
	var has [][]bool
	for _, f := range j.files {
		found := f.firstKeys(ctx, columns, o.MaxRow)
		j.overruled = j.overruled || found.areAlike
		if found.hasObjects {
			files, has = append(files, f.name), append(has, found.has)
		}
	}
	if o.SQL.UnionByName != readoptions.Yes {
		j.doubts = append(j.doubts, matching.Gaps(columns, files, has)...)
	}
}

// keysOfFirstObjects returns the keys that the first object of any file has.
func (j *joined) keysOfFirstObjects(ctx context.Context, maxRow int) (all []string) {
	isKnown := map[string]bool{}
	for _, f := range j.files {
		text, err := f.reopen(ctx, new(atomic.Int64))
		if err != nil {
			continue // it recurs when the rows are read
		}
		line, _ := appendLine(nil, bufio.NewReader(text), maxRow)
		text.Close()
		for _, key := range keysOf(withoutBreak(line)) {
			if !isKnown[key] {
				isKnown[key], all = true, append(all, key)
			}
		}
	}
	return all
}

// firstKeys is findKeys for a file that can be read again.
func (in *Input) firstKeys(ctx context.Context, columns []string, maxRow int) firstKeys {
	text, err := in.reopen(ctx, new(atomic.Int64))
	if err != nil {
		return firstKeys{}
	}
	defer text.Close()
	return findKeys(text, columns, maxRow)
}
