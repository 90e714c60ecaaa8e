package main

import (
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
)

// apps runs the suite apps/cpu. It is a command of its own, which needs neither DuckDB nor cgo.
func (o options) apps(ctx context.Context, out io.Writer) error {
	data, err := filepath.Abs(o.data)
	if err != nil {
		return err
	}
	c := exec.CommandContext(ctx, "go", "run", "./internal/tools/appbench",
		"-n", strconv.Itoa(o.rows), "-runs", strconv.Itoa(o.runs), "-only", o.only.String(), "-data", data)
	c.Dir, c.Env = "../../..", append(os.Environ(), "CGO_ENABLED=0")
	c.Stdout, c.Stderr = out, os.Stderr
	if err := c.Run(); err != nil {
		return fmt.Errorf("apps/cpu: %w", err)
	}
	return nil
}
