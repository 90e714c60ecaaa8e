package main

import (
	"context"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/signal"
	"path/filepath"
	"strings"

	"github.com/dolthub/sqllogictest/go/logictest"
)

func main() {
	if len(os.Args) < 2 {
		fmt.Fprintln(os.Stderr, "usage: sqllogictest FILE|FOLDER ...")
		os.Exit(2)
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	defer stop()
	if err := run(ctx, os.Stdout, os.Args[1:]...); err != nil {
		fmt.Fprintln(os.Stderr, "sqllogictest:", err)
		os.Exit(1)
	}
}

// run runs the tests at paths and writes a report to out.
func run(ctx context.Context, out io.Writer, paths ...string) error {
	all := &score{}
	for _, path := range paths {
		s := &score{}
		err := filepath.WalkDir(path, func(file string, entry fs.DirEntry, err error) error {
			if err != nil || entry.IsDir() || !strings.HasSuffix(file, ".test") {
				return err
			}
			entries, err := runFile(ctx, file)
			s.add(entries)
			return err
		})
		if err != nil {
			return err
		}
		fmt.Fprintf(out, "%s: %s\n", path, s)
		all.merge(s)
	}
	fmt.Fprintf(out, "all: %s\n", all)
	all.writeFailures(out)
	return nil
}

// runFile runs the tests of a file and returns the log of the runner. The runner writes it to
// standard output, which is a file meanwhile.
func runFile(ctx context.Context, path string) ([]*logictest.ResultLogEntry, error) {
	log, err := os.CreateTemp("", "sqllogictest-")
	if err != nil {
		return nil, err
	}
	defer os.Remove(log.Name())
	defer log.Close()
	h := &harness{ctx: ctx}
	defer h.close()
	stdout := os.Stdout
	os.Stdout = log
	logictest.RunTestFiles(h, path)
	os.Stdout = stdout
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	return logictest.ParseResultFile(log.Name())
}
