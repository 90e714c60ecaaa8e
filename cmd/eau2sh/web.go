package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"

	"github.com/eau2db/eau2/cmd/eau2sh/internal/webui"
	"github.com/eau2db/eau2/engine"
)

// serveWeb serves the page of --web until ctx ends.
func (sh *shell) serveWeb(ctx context.Context, o options) (err error) {
	s, ok := sh.session.(dbSession)
	if !ok {
		return errors.New("this session has no page")
	}
	if sh.history, err = openHistory(historyPath(sh.env.getenv)); err != nil {
		sh.report(err)
	}
	server, err := webui.Listen(webui.Options{
		DB: s.db, Conn: s.Conn, Shell: &webShell{sh: sh, views: o.opensViews(), readOnly: o.engine.ReadOnly}, Port: o.webPort,
		Title: o.webTitle(), Cluster: o.node.addr != "", Dialect: sh.splitter.Dialect, Timeout: sh.settings.timeout,
		TempDir:  o.engine.TempDir,
		Warnings: sh.warnings.ofStart,
		Queries:  queriesPath(sh.env.getenv),
		NextLink: func(link string) { fmt.Fprintf(sh.env.stdout, "For another tab: %s\n", link) },
	})
	if err == nil {
		fmt.Fprintf(sh.env.stdout, "The page is at %s\n", server.Link())
		sh.note("The link works once. Ctrl-C ends the page.")
		if command := browserCommand(runtime.GOOS, sh.env.getenv); command != nil {
			sh.openBrowser(command, server.BrowserLink())
		}
		err = server.Serve(ctx)
	}
	if err != nil {
		sh.report(err)
	}
	return err
}

// queriesPath returns the directory for the queries of the page's tabs, or "" if there is none.
func queriesPath(getenv func(string) string) string {
	if path := getenv("EAU2_QUERIES"); path != "" {
		return path
	}
	if home := homeDir(getenv); home != "" {
		return filepath.Join(home, ".eau2_queries")
	}
	return ""
}

// opensViews reports whether Parquet and Arrow files become views, so that the page shows their
// first rows at once. In a directory or a cluster, a view would outlive the file or lack it.
func (o *options) opensViews() bool { return o.web && o.engine.Dir == "" && o.node.addr == "" }

// webTitle says where the tables are.
func (o *options) webTitle() string {
	title := cmp.Or(o.node.addr, o.engine.Dir, "in memory")
	if o.engine.ReadOnly {
		title += " (read-only)"
	}
	return title
}

// browserCommand returns the command that opens a link, or nil if there is no screen for it.
func browserCommand(system string, getenv func(string) string) []string {
	switch browser := getenv("BROWSER"); {
	case browser == "none":
		return nil
	case browser != "":
		return []string{browser}
	case getenv("SSH_CONNECTION") != "":
		return nil
	case system == "darwin":
		return []string{"open"}
	case system == "windows":
		return []string{"rundll32", "url.dll,FileProtocolHandler"}
	case getenv("DISPLAY") != "" || getenv("WAYLAND_DISPLAY") != "":
		return []string{"xdg-open"}
	}
	return nil
}

// openBrowser starts a browser, which may outlive the shell.
func (sh *shell) openBrowser(command []string, link string) {
	c := exec.Command(command[0], append(command[1:], link)...)
	c.SysProcAttr = ownProcessGroup()
	if err := c.Start(); err != nil {
		sh.note(fmt.Sprintf("cannot start a browser, so open the link yourself: %v", err))
		return
	}
	go c.Wait()
}

// webShell lends the page the completion, history and rules of a shell. It is a webui.Shell.
type webShell struct {
	mu       sync.Mutex // guards the history of sh, and the files that it has read
	sh       *shell
	views    bool // see options.opensViews
	readOnly bool
}

func (w *webShell) Complete(before, after string) (string, []webui.Candidate) {
	if strings.HasPrefix(strings.TrimSpace(before), ".") {
		return "", nil
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	word, found := w.sh.candidates(before, after)
	var names, functions []webui.Candidate // Tab takes the first, which should be a name
	for _, c := range found {
		if strings.HasSuffix(c.text, "(") {
			functions = append(functions, webui.Candidate{Text: c.text})
		} else {
			names = append(names, webui.Candidate{Text: c.text, After: c.after})
		}
	}
	return word, append(names, functions...)
}

func (w *webShell) History() []string {
	w.mu.Lock()
	defer w.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(w.sh.history.entries), isDotCommand)
}

func (w *webShell) Remember(script string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.sh.noteFiles(script)
	if err := w.sh.history.add(script); err != nil {
		w.sh.history.path = "" // one report is enough
		w.sh.report(err)
	}
}

func (w *webShell) Keywords() []string           { return slices.Collect(maps.Keys(keywordStyles())) }
func (w *webShell) Arguments(text string) []any  { return w.sh.arguments(text) }
func (w *webShell) QuoteName(name string) string { return quoteTable(name) }

func (w *webShell) Volatile(query string) bool { return traitsOf(statement{text: query}).volatile }

func (w *webShell) Advise(err error) string {
	return strings.TrimSpace(advise(err, w.sh.node.addr != ""))
}

func (w *webShell) Progress(p engine.Progress) string {
	isBar := func(part string) bool { return strings.HasPrefix(part, "[") } // the page has its own
	return strings.TrimSpace(strings.Join(slices.DeleteFunc(progressParts(p), isBar), " · "))
}

func (w *webShell) Open(ctx context.Context, path string) (script, table string) {
	if w.readOnly {
		return "SELECT * FROM " + quoteString(filepath.ToSlash(path)), ""
	}
	tables, _ := w.sh.session.Tables(ctx) // the script will meet the same error
	taken := make([]load, len(tables))
	for i, t := range tables {
		_, taken[i].table = engine.SplitName(t.Name) // the search path may begin with any schema
	}
	l := loadFiles([]string{filepath.ToSlash(path)}, taken)[0]
	l.view = w.views
	return l.statement() + ";\nSELECT * FROM " + quoteName(l.table), l.table
}

// ChooseChart applies the rules of --mode chart. Where these draw many bars over numbers, the page
// draws points.
func (w *webShell) ChooseChart(rows *engine.Rows) (row func(), choice func() webui.Chart) {
	c := newChart(renderOptions{}).(*chart)
	c.begin(nil, rows.Columns())
	return func() { c.row(nil, rows) }, func() webui.Chart {
		choice := webui.Chart{Kind: "bar", X: c.label, By: c.by, Y: append([]int{}, c.indexes...)}
		switch {
		case len(c.indexes) == 0:
		case c.isLine():
			choice.Kind = "line"
		case c.numeric && c.rows >= lineRows && (c.by < 0 || c.placed.namesRepeat()):
			choice.Kind = "scatter"
		}
		return choice
	}
}
