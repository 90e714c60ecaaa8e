package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"os"
)

const bufferSize = 1 << 20

// eachLine calls f with each line of a file. The line is valid only during the call.
func eachLine(path string, f func(line []byte) error) error {
	file, err := os.Open(path)
	if err != nil {
		return err
	}
	defer file.Close()
	lines := bufio.NewScanner(file)
	lines.Buffer(make([]byte, bufferSize), bufferSize)
	for lines.Scan() {
		if err := f(lines.Bytes()); err != nil {
			return fmt.Errorf("%s: %w", path, err)
		}
	}
	return lines.Err()
}

// writeLines writes a file of n lines, each of which appendLine appends without its line break.
func writeLines(ctx context.Context, path string, n int, appendLine func([]byte) []byte) error {
	file, err := os.Create(path)
	if err != nil {
		return err
	}
	w := bufio.NewWriterSize(file, bufferSize)
	for i := 0; i < n && ctx.Err() == nil; i++ {
		w.Write(append(appendLine(w.AvailableBuffer()), '\n')) // Flush returns the error
	}
	return errors.Join(ctx.Err(), w.Flush(), file.Close())
}
