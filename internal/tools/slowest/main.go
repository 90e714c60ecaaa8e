// Command slowest runs go test, and then lists the twenty slowest tests:
//
//	go run ./internal/tools/slowest go test -short ./...
//
// Like go test without -v, it prints a line for each package, and the output of the tests that have
// failed or never ended.
package main

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
)

func main() {
	if err := run(os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, "FAIL:", err)
		os.Exit(1)
	}
}

func run(command []string) error {
	if len(command) == 0 {
		return errors.New("usage: slowest go test ARGUMENTS")
	}
	test := exec.Command(command[0], append(command[1:], "-json")...)
	test.Stderr = os.Stderr
	events, err := test.StdoutPipe()
	if err != nil {
		return err
	}
	if err := test.Start(); err != nil {
		return err
	}
	report(os.Stdout, events)
	return test.Wait()
}
