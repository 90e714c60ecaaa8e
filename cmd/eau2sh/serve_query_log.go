package main

import (
	"log/slog"
	"os"
	"strconv"
	"sync/atomic"

	"github.com/eau2db/eau2/internal/system/osfile"
)

// The file of --query-log becomes FILE.1 at queryLogBytes, and so on up to oldQueryLogs.
const (
	queryLogBytes = 100 << 20
	oldQueryLogs  = 9
)

// queryLog is the file of --query-log. Each Write is a line, and one goroutine writes at a time.
type queryLog struct {
	path  string
	limit int64
	log   *slog.Logger
	lost  atomic.Int64 // lines

	file    *os.File // nil if it could not be opened again
	failing bool     // the last line was lost
	torn    bool     // the file ends within a line
}

func (l *queryLog) open() (err error) {
	l.file, err = osfile.Open(l.path, os.O_WRONLY|os.O_APPEND|os.O_CREATE, 0o600)
	return err
}

func (l *queryLog) close() { l.file.Close() }

func (l *queryLog) Write(line []byte) (n int, err error) {
	if err = l.prepare(); err == nil {
		n, err = l.file.Write(line)
		l.torn = n > 0 && n < len(line)
	}
	if err != nil {
		l.lost.Add(1)
		if !l.failing {
			l.log.Error("the query log loses lines", "error", err)
		}
	}
	l.failing = err != nil
	return n, err
}

// prepare makes l.file the one that gets the next line. Another program may have moved it away.
func (l *queryLog) prepare() error {
	if l.torn {
		_, err := l.file.WriteString("\n")
		l.torn = err != nil
	}
	opened, _ := l.file.Stat() // SameFile is false after an error
	named, _ := os.Stat(l.path)
	if os.SameFile(opened, named) && (opened.Size() < l.limit || !l.rotate()) {
		return nil
	}
	l.close()
	return l.open()
}

// rotate reports whether it has moved the file away. It leaves a link such as /dev/stderr alone.
func (l *queryLog) rotate() bool {
	if info, err := os.Lstat(l.path); err != nil || !info.Mode().IsRegular() {
		return false
	}
	old := func(i int) string { return l.path + "." + strconv.Itoa(i) }
	if os.Rename(l.path, old(0)) != nil {
		return false
	}
	for i := oldQueryLogs; i > 0; i-- {
		_ = os.Rename(old(i-1), old(i)) // the file may not exist yet
	}
	return true
}
