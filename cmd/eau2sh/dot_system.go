package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"

	"github.com/eau2db/eau2/engine"
)

func (sh *shell) dotCd(_ context.Context, args string) error {
	if args == "" || args == "~" {
		args = "~/"
	}
	dir, err := oneWord(".cd", args, "a directory")
	if err != nil {
		return err
	}
	return os.Chdir(expandHome(dir, sh.env.getenv))
}

func (sh *shell) dotShell(ctx context.Context, args string) error {
	if args == "" {
		return errors.New(".shell takes a command")
	}
	c := systemCommand(args)
	c.Stdin, c.Stdout, c.Stderr = sh.env.stdin, sh.env.stdout, sh.env.stderr
	if err := c.Run(); err != nil {
		return causeOf(ctx, fmt.Errorf("%s: %w", args, err))
	}
	return nil
}

func (sh *shell) dotPrint(ctx context.Context, args string) error {
	all, err := words(args)
	if err != nil {
		return err
	}
	return sh.print(ctx, strings.Join(all, " ")+"\n")
}

// dotConnect replaces the session by one of a node. Tables in memory are lost with the old one.
func (sh *shell) dotConnect(ctx context.Context, args string) error {
	n := sh.node
	n.addr = args
	if args == "" {
		return errors.New(".connect takes HOST:PORT")
	}
	if sh.inTransaction() {
		return errors.New("a transaction is open: COMMIT or ROLLBACK first")
	}
	if err := n.check(engine.Options{}); err != nil {
		return err
	}
	s, err := n.open(ctx, engine.Options{Dialect: sh.dialect()})
	if err != nil {
		return err
	}
	before := sh.session
	sh.session, sh.node = s, n
	return before.Close()
}
