package sor

import (
	"bytes"
	"errors"
	"fmt"
)

// member is a key with its value, which begins at the position at.
type member struct {
	key, value field
	at         int
}

// members calls each for every member of the object that begins at i and is the rest of the line.
// An error of each ends it.
func members(line []byte, i int, each func(member) error) error {
	if i >= len(line) || line[i] != '{' {
		return fmt.Errorf("not a JSON object: %s", excerpt(line[min(i, len(line)):]))
	}
	i = skipBlanks(line, i+1)
	if i < len(line) && line[i] == '}' {
		return nothingElse(line, i+1)
	}
	for {
		if i == len(line) {
			return errNotClosed
		}
		if line[i] != '"' {
			return fmt.Errorf("a key in quotes should be here: %s", excerpt(line[i:]))
		}
		key, next := jsonString(line, i)
		if next < 0 {
			return fmt.Errorf("quote not closed: %s", excerpt(line[i:]))
		}
		colon := skipBlanks(line, next)
		if colon == len(line) || line[colon] != ':' {
			return fmt.Errorf("no colon after the key %s", excerpt(line[key.start:key.end]))
		}
		at := skipBlanks(line, colon+1)
		value, next, err := jsonValue(line, at)
		if err != nil {
			return err
		}
		if err := each(member{key, value, at}); err != nil {
			return err
		}
		i = skipBlanks(line, next)
		switch {
		case i == len(line):
			return errNotClosed
		case line[i] == '}':
			return nothingElse(line, i+1)
		case line[i] != ',':
			return fmt.Errorf("a comma or } should be here: %s", excerpt(line[i:]))
		}
		i = skipBlanks(line, i+1)
	}
}

var (
	errNotClosed        = errors.New("object not closed")
	errBracketNotClosed = errors.New("bracket not closed")
)

func nothingElse(line []byte, i int) error {
	if i = skipBlanks(line, i); i < len(line) {
		return fmt.Errorf("text after the object: %s", excerpt(line[i:]))
	}
	return nil
}

// jsonValue reads the value that begins at i. next is the position after it.
func jsonValue(line []byte, i int) (value field, next int, err error) {
	if i == len(line) {
		return field{}, i, errNotClosed
	}
	switch line[i] {
	case '"':
		if value, next = jsonString(line, i); next < 0 {
			err = fmt.Errorf("quote not closed: %s", excerpt(line[i:]))
		}
		return value, next, err
	case '{', '[':
		if next = nestedEnd(line, i); next < 0 {
			err = fmt.Errorf("%w: %s", errBracketNotClosed, excerpt(line[i:]))
		}
		return field{start: i, end: next}, next, err
	}
	for next = i; next < len(line) && inJSONWord(line[next]); {
		next++
	}
	word := line[i:next]
	switch string(word) {
	case "null", "NaN": // Python writes NaN
		return field{}, next, nil
	}
	if !isJSONWord(word) {
		return field{}, next, fmt.Errorf("not a JSON value: %s", excerpt(line[i:]))
	}
	return field{start: i, end: next}, next, nil
}

// inJSONWord reports whether c does not end a value without quotes and brackets.
func inJSONWord(c byte) bool {
	switch c {
	case ',', ':', '"', '{', '}', '[', ']', ' ', '\t':
		return false
	}
	return true
}

// isJSONWord reports whether a text without quotes and brackets is a value other than null.
func isJSONWord(text []byte) bool {
	switch string(text) {
	case "true", "false", "Infinity", "-Infinity":
		return true
	}
	return shapeOf(text) != shapeText
}

// jsonString reads the string whose quote opens at i. next is the position after it, or -1 if it
// does not close.
func jsonString(line []byte, i int) (value field, next int) {
	for at := i + 1; ; at++ {
		n := bytes.IndexByte(line[at:], '"')
		if n < 0 {
			return field{}, -1
		}
		at += n
		escapes := 0
		for line[at-1-escapes] == '\\' { // the opening quote ends this
			escapes++
		}
		if escapes%2 == 0 {
			return field{start: i + 1, end: at, quoted: true}, at + 1
		}
	}
}

// nestedEnd returns the position after the object or array that begins at i, or -1 if it does not
// close.
func nestedEnd(line []byte, i int) int {
	for depth := 0; i < len(line); i++ {
		switch line[i] {
		case '{', '[':
			depth++
		case '}', ']':
			if depth--; depth == 0 {
				return i + 1
			}
		case '"':
			_, next := jsonString(line, i)
			if next < 0 {
				return -1
			}
			i = next - 1
		}
	}
	return -1
}
