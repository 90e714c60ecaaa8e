package main

import (
	"io"
	"os"

	_ "github.com/eau2db/eau2/engine/iceberg"  // Iceberg tables
	_ "github.com/eau2db/eau2/engine/postgres" // ATTACH
	_ "github.com/eau2db/eau2/engine/sqlite"   // ATTACH
	_ "github.com/eau2db/eau2/engine/web"      // files at https:// and s3://
	_ "github.com/eau2db/eau2/engine/xlsx"     // Excel workbooks

	"golang.org/x/term"
)

func main() {
	enableEscapes()
	os.Exit(run(os.Args[1:], systemEnvironment(), openEngine))
}

// environment is what the shell gets from its process. Tests make their own.
type environment struct {
	stdin  io.Reader
	stdout io.Writer
	stderr io.Writer
	getenv func(string) string
	pager  string // the command that shows large results, or ""
}

// systemEnvironment returns the environment of this process.
func systemEnvironment() environment {
	pager, set := os.LookupEnv("PAGER")
	if !set {
		pager = "less"
	}
	return environment{stdin: os.Stdin, stdout: os.Stdout, stderr: os.Stderr, getenv: os.Getenv, pager: pager}
}

// isTerminal reports whether a stream of the environment is a terminal.
func isTerminal(stream any) bool {
	f, ok := stream.(*os.File)
	return ok && term.IsTerminal(int(f.Fd()))
}

// terminalSize returns the columns and rows of a terminal, or 80 by 24 if they are not known.
func terminalSize(stream any) (width, height int) {
	if f, ok := stream.(*os.File); ok {
		width, height, _ = term.GetSize(int(f.Fd()))
	}
	if width <= 0 {
		width = 80
	}
	if height <= 0 {
		height = 24
	}
	return width, height
}
