package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/eau2db/eau2/internal/files/destination"
	"github.com/eau2db/eau2/internal/files/objstore"
)

// The history keeps historyEntries statements, none longer than historyLength. Its file may grow to
// twice as many entries before it is shortened.
const (
	historyEntries = 1000
	historyLength  = 1 << 16
)

// historyFile is the name of the file in the home directory.
const historyFile = ".eau2_history"

// history has what was entered at the prompt. Each line of its file is a whole statement, with line
// breaks and backslashes as \n and \\. A statement is appended as soon as it is entered, so that a
// crash loses nothing and several shells can share the file. Only the entries in memory have the
// secrets of URLs.
type history struct {
	path    string // "" if nothing is kept
	entries []string
	changed bool // the editor's copy of entries is stale
}

// historyPath returns the path of the file, or "" if there is none.
func historyPath(getenv func(string) string) string {
	if path := getenv("EAU2_HISTORY"); path != "" {
		return path
	}
	if home := homeDir(getenv); home != "" {
		return home + "/" + historyFile
	}
	return ""
}

// openHistory reads the file, if there is one.
func openHistory(path string) (*history, error) {
	h := &history{path: path, changed: true}
	if path == "" {
		return h, nil
	}
	f, err := os.Open(path)
	if errors.Is(err, os.ErrNotExist) {
		return h, nil
	}
	if err != nil {
		return h, fmt.Errorf("cannot read the history: %w", err)
	}
	defer f.Close()
	count, err := h.read(f)
	if err != nil {
		return h, fmt.Errorf("cannot read the history %s: %w", path, err)
	}
	if count > 2*historyEntries {
		err = h.rewrite()
	}
	return h, err
}

// read adds the entries of a file and returns how many it has.
func (h *history) read(r io.Reader) (count int, err error) {
	lines := bufio.NewScanner(r)
	lines.Buffer(nil, 4*historyLength)
	for lines.Scan() {
		if lines.Text() == "" {
			continue
		}
		count++
		h.keep(decodeEntry(lines.Text()))
	}
	return count, lines.Err()
}

// keep adds an entry at the end, and removes the first if there are too many.
func (h *history) keep(entry string) {
	h.entries = append(h.entries, entry)
	if len(h.entries) > historyEntries {
		h.entries = append(h.entries[:0], h.entries[1:]...)
	}
	h.changed = true
}

// add adds an entry, also to the file, unless it repeats the last one or is too long.
func (h *history) add(entry string) error {
	entry = strings.TrimSpace(entry)
	if entry == "" || len(entry) > historyLength || len(h.entries) > 0 && h.entries[len(h.entries)-1] == entry {
		return nil
	}
	h.keep(entry)
	if h.path == "" {
		return nil
	}
	f, err := os.OpenFile(h.path, os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o600)
	if err != nil {
		return fmt.Errorf("cannot keep the history: %w", err)
	}
	_, err = f.WriteString(encodeEntry(entry) + "\n")
	if err = errors.Join(err, f.Close()); err != nil {
		return fmt.Errorf("cannot keep the history: %w", err)
	}
	return nil
}

// rewrite replaces the file by one that has only the entries in memory.
func (h *history) rewrite() error {
	f, err := destination.Create(context.Background(), h.path)
	if err != nil {
		return fmt.Errorf("cannot shorten the history: %w", err)
	}
	w := bufio.NewWriter(f)
	for _, entry := range h.entries {
		w.WriteString(encodeEntry(entry) + "\n")
	}
	if err = errors.Join(w.Flush(), f.Chmod(0o600)); err != nil {
		f.Abort()
	} else {
		err = f.Commit()
	}
	if err != nil {
		return fmt.Errorf("cannot shorten the history: %w", err)
	}
	return nil
}

func encodeEntry(entry string) string {
	return strings.NewReplacer(`\`, `\\`, "\n", `\n`, "\r", "").Replace(objstore.Redact(entry))
}

func decodeEntry(line string) string {
	return strings.NewReplacer(`\\`, `\`, `\n`, "\n").Replace(line)
}
