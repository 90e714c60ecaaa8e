package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/eau2db/eau2/internal/files/destination"
	"github.com/eau2db/eau2/internal/system/task"
	"github.com/eau2db/eau2/internal/tables/names"
)

// readDepth is how deep scripts may read each other.
const readDepth = 16

func (sh *shell) dotRead(ctx context.Context, args string) error {
	path, err := oneWord(".read", args, "the name of a script")
	if err != nil {
		return err
	}
	if sh.depth >= readDepth {
		return fmt.Errorf("cannot read %s: scripts read each other %d deep", path, readDepth)
	}
	sh.depth++
	defer func() { sh.depth-- }()
	if err := sh.readFile(ctx, expandHome(path, sh.env.getenv), false); err != nil {
		return reportedError{err}
	}
	return nil
}

func (sh *shell) dotImport(ctx context.Context, args string) error {
	all, err := words(args)
	if err != nil {
		return err
	}
	if len(all) != 2 {
		return errors.New(".import takes a file and the name of the table it becomes")
	}
	path := expandHome(all[0], sh.env.getenv)
	table, err := sh.findTable(ctx, all[1])
	if err != nil {
		return err
	}
	if table == "" {
		return sh.execute(ctx, statement{text: loadStatement(path, all[1], nil)})
	}
	return sh.execute(ctx, statement{text: "COPY " + quoteName(table) + " FROM " + quoteString(path)})
}

// findTable returns the name for a statement of the table that a user means, or "" if there is
// none. It provokes no error, which could abort a transaction.
func (sh *shell) findTable(ctx context.Context, written string) (string, error) {
	tables, err := sh.session.Tables(task.SkipAttached(ctx))
	var schemas []string // the schemas that have a table with that name
	for _, t := range tables {
		if strings.EqualFold(names.Own(t.Name), written) {
			schemas = append(schemas, names.SchemaOf(t.Name))
		} else if strings.EqualFold(names.Show(names.Absolute(t.Name)), written) {
			return names.Absolute(t.Name), nil
		}
	}
	if err != nil || schemas == nil {
		return "", err
	}
	isVisible := slices.ContainsFunc(schemas, names.IsTemp)
	err = sh.readRows(ctx, "SHOW search_path", func(rows result) error {
		for rows.Next() {
			for entry := range strings.SplitSeq(rows.Value(0).Str, ",") {
				isEntry := func(schema string) bool { return names.SameSchema(schema, strings.Trim(entry, ` "`)) }
				isVisible = isVisible || slices.ContainsFunc(schemas, isEntry)
			}
		}
		return rows.Err()
	})
	if !isVisible {
		return "", err
	}
	return written, err
}

func (sh *shell) dotOnce(_ context.Context, args string) error {
	if strings.HasPrefix(args, "|") {
		sh.once = args
		return nil
	}
	path, err := oneWord(".once", args, "a file, or a command after |")
	if err != nil {
		return err
	}
	sh.once = expandHome(path, sh.env.getenv)
	return nil
}

func (sh *shell) dotPipe(_ context.Context, args string) error {
	args = strings.TrimSpace(strings.TrimPrefix(args, "|"))
	if args == "" {
		return errors.New(".pipe takes a command")
	}
	sh.once = "|" + args
	return nil
}

func (sh *shell) dotOutput(ctx context.Context, args string) error {
	out := standardOutput(sh.env)
	if args != "" && args != "off" && args != "stdout" {
		target := args
		if !strings.HasPrefix(args, "|") {
			path, err := oneWord(".output", args, "a file, or off")
			if err != nil {
				return err
			}
			target = expandHome(path, sh.env.getenv)
		}
		var err error
		if out, err = openOutput(ctx, sh.env, target, sh.settings.mode != nil, destination.Open); err != nil {
			return err
		}
		out.name = target
	}
	before := sh.output
	sh.output = out
	return before.close()
}

func (sh *shell) dotWatch(ctx context.Context, args string) error {
	seconds := 2.0
	if args != "" {
		var err error
		if seconds, err = strconv.ParseFloat(args, 64); err != nil || !(seconds > 0) || seconds > 1e6 {
			return fmt.Errorf(".watch takes a number of seconds, not %q", args)
		}
	}
	if sh.last.text == "" {
		return errNoStatement
	}
	defer func(pager paging) { sh.settings.pager = pager }(sh.settings.pager)
	sh.settings.pager = pageNever
	ticks := time.NewTicker(time.Duration(seconds * float64(time.Second)))
	defer ticks.Stop()
	// The first time, the screen is cleared in a way that keeps the earlier output in the
	// scrollback.
	for erase := "\x1b[H\x1b[2J"; ; erase = "\x1b[H" + eraseBelow {
		if sh.output.terminal {
			sh.print(ctx, erase)
			sh.note(fmt.Sprintf("every %gs: %s", seconds, fit(strings.Join(strings.Fields(sh.last.text), " "), 60)))
		}
		if err := sh.execute(ctx, sh.last); err != nil {
			if ctx.Err() != nil || !sh.continuesAfter(err) {
				return err
			}
			sh.reportIn("", sh.last, err)
		}
		select {
		case <-ticks.C:
		case <-ctx.Done():
			return context.Cause(ctx)
		}
	}
}

// dotEdit lets the user change the last statement in $EDITOR, and runs the result.
func (sh *shell) dotEdit(ctx context.Context, _ string) error {
	if !sh.interactive {
		return errors.New(".edit needs a terminal")
	}
	text, err := sh.editText(sh.last.text)
	if err != nil {
		return fmt.Errorf("cannot edit the statement: %w", err)
	}
	s := sh.newScript()
	stmts := []statement(nil)
	for _, line := range strings.Split(strings.TrimRight(text, "\n"), "\n") {
		stmts = append(stmts, s.feed(line)...)
	}
	stmts = append(stmts, s.finish()...)
	if len(stmts) == 0 {
		return nil
	}
	if sh.history != nil {
		sh.history.add(strings.TrimSpace(text))
	}
	sh.note(strings.TrimSpace(text))
	if err := sh.runAll(ctx, stmts, ""); err != nil {
		return reportedError{err}
	}
	return nil
}

// editText lets the user change text in an editor, and returns the result.
func (sh *shell) editText(text string) (string, error) {
	f, err := os.CreateTemp("", "eau2sh-*.sql")
	if err != nil {
		return "", err
	}
	defer os.Remove(f.Name())
	if text != "" {
		text = strings.TrimRight(text, ";\n") + ";\n"
	}
	_, err = f.WriteString(text)
	if err := errors.Join(err, f.Close()); err != nil {
		return "", err
	}
	editor := cmp.Or(sh.env.getenv("VISUAL"), sh.env.getenv("EDITOR"), defaultEditor)
	c := editorCommand(editor, f.Name())
	c.Stdin, c.Stdout, c.Stderr = sh.env.stdin, sh.env.stdout, sh.env.stderr
	if err := c.Run(); err != nil {
		return "", fmt.Errorf("%s: %w", editor, err)
	}
	edited, err := os.ReadFile(f.Name())
	return strings.ReplaceAll(strings.TrimPrefix(string(edited), "\ufeff"), "\r\n", "\n"), err // as Notepad may save it
}

// homeDir returns the home directory, or "". Windows has it in USERPROFILE.
func homeDir(getenv func(string) string) string { return cmp.Or(getenv("HOME"), getenv("USERPROFILE")) }

// expandHome replaces ~/ at the beginning of a path by the home directory.
func expandHome(path string, getenv func(string) string) string {
	if home := homeDir(getenv); home != "" && strings.HasPrefix(filepath.ToSlash(path), "~/") {
		return home + path[1:]
	}
	return path
}
