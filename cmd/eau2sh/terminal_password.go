package main

import (
	"fmt"
	"io"
	"os"
	"strings"

	"golang.org/x/term"
)

// readPassword finds the password of --user: in its file, in the environment, or at the terminal.
func (n *node) readPassword(env environment) (err error) {
	if n.user == "" {
		return nil
	}
	if n.passwordFile != "" {
		text, err := os.ReadFile(n.passwordFile)
		if err != nil {
			return fmt.Errorf("--password-file: %w", err)
		}
		n.password = strings.TrimRight(string(text), "\r\n")
		return nil
	}
	n.password = env.getenv("EAU2_PASSWORD")
	if n.password == "" && isTerminal(env.stdin) {
		n.password, err = askPassword(env.stdin.(*os.File), env.stderr, "Password for "+n.user+": ")
	}
	return err
}

// askPassword reads a line without an echo. In raw mode, Ctrl-C cannot leave the echo turned off.
func askPassword(terminal *os.File, out io.Writer, prompt string) (string, error) {
	state, err := term.MakeRaw(int(terminal.Fd()))
	if err != nil {
		return "", err
	}
	defer term.Restore(int(terminal.Fd()), state)
	both := struct {
		io.Reader
		io.Writer
	}{terminal, out}
	password, err := term.NewTerminal(both, "").ReadPassword(prompt)
	if err == io.EOF {
		err = errInterrupted
	}
	return password, err
}
