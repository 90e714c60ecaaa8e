package sor

import (
	"errors"
	"fmt"
	"io"

	"github.com/eau2db/eau2/internal/types/jsontext"
)

// arrayReader returns the arrays that the objects of a JSON text have under one key, and blanks in
// place of all else, so that lines and offsets stay the same. It needs no memory for the arrays, so
// a document may have any size. See Options.Rows.
type arrayReader struct {
	r   io.Reader
	key string

	depth            int // open brackets
	inString, escape bool
	last             []byte // the last string at depth 1, with its quotes
	inArray, found   bool
}

func (a *arrayReader) Read(p []byte) (int, error) {
	n, err := a.r.Read(p)
	for i, c := range p[:n] {
		wasInArray := a.inArray
		a.next(c)
		isKept := wasInArray || a.inArray
		if !isKept && c != '\n' && c != '\r' {
			p[i] = ' '
		}
	}
	if errors.Is(err, io.EOF) && !a.found {
		err = fmt.Errorf("its outermost object has no array with the key %s, from which to take the rows", a.key)
	}
	return n, err
}

// next takes the next byte.
func (a *arrayReader) next(c byte) {
	const mostEscaped = len(`\u0000`)
	switch {
	case a.inString:
		a.inString, a.escape = a.escape || c != '"', !a.escape && c == '\\'
		if a.depth == 1 && len(a.last) <= mostEscaped*len(a.key)+1 {
			a.last = append(a.last, c)
		}
	case c == '"':
		a.inString, a.last = true, append(a.last[:0], c)
	case c == '{' || c == '[':
		if a.depth++; a.depth == 2 && c == '[' && len(a.last) > 1 && jsontext.Text(string(a.last)) == a.key {
			a.inArray, a.found = true, true
		}
	case c == '}' || c == ']':
		a.depth--
		a.inArray = a.inArray && a.depth > 1
	}
}
