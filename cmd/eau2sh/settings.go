package main

import (
	"context"
	"fmt"
	"strconv"
	"strings"
	"time"
)

// settings can be changed with flags and dot commands.
type settings struct {
	mode   *outputMode // nil means table in a terminal, and tsv elsewhere
	header bool
	timing bool
	// separator stands between the values of csv and tsv. 0 is that of the mode.
	separator byte
	pager     paging
	vertical  bool   // every result is shown as with \G
	null      string // how people see NULL
	widths    []int  // fixed widths of the first columns; 0 fits the content
	params    []param
	// maxRows is the number of rows to show. 0 means all. A negative number means the default:
	// what fits a terminal, and all elsewhere.
	maxRows   int64
	timeout   time.Duration
	keepGoing bool
}

// paging says which results open in the pager if they are too large for the terminal.
type paging uint8

const (
	pageLast paging = iota // only .last uses the pager; other results are cut to fit
	pageAlways
	pageNever
)

func (p paging) String() string { return [...]string{"auto", "on", "off"}[p] }

// defaultSettings returns the settings without flags.
func defaultSettings() settings {
	return settings{header: true, null: "NULL", maxRows: -1}
}

func (sh *shell) dotMode(ctx context.Context, args string) error {
	if args == "" {
		text := "mode " + sh.settings.modeName() + "; there are:\n"
		for _, m := range modes {
			text += fmt.Sprintf("%-9s %s\n", m.name, m.doc)
		}
		return sh.print(ctx, text+"auto      by where results go\n")
	}
	if args == "auto" {
		sh.settings.mode = nil
		return nil
	}
	m, err := parseMode(args)
	if err != nil {
		return err
	}
	sh.settings.mode = &m
	return nil
}

func (o settings) modeName() string {
	if o.mode == nil {
		return "auto (a table in a terminal, a file's by its ending)"
	}
	return strings.TrimSpace(o.mode.name + " " + o.mode.arg)
}

func (sh *shell) dotHeaders(_ context.Context, args string) error {
	return sh.setSwitch("headers", &sh.settings.header, args)
}

func (sh *shell) dotPager(_ context.Context, args string) error {
	if strings.EqualFold(args, "auto") {
		sh.settings.pager = pageLast
		return nil
	}
	on := sh.settings.pager == pageAlways
	if sh.setSwitch("pager", &on, args) != nil {
		return fmt.Errorf(".pager takes on, off or auto, not %q", args)
	}
	sh.settings.pager = pageNever
	if on {
		sh.settings.pager = pageAlways
	}
	return nil
}

func (sh *shell) dotTimer(_ context.Context, args string) error {
	return sh.setSwitch("timer", &sh.settings.timing, args)
}

func (sh *shell) dotVertical(_ context.Context, args string) error {
	return sh.setSwitch("vertical", &sh.settings.vertical, args)
}

func (sh *shell) dotBail(_ context.Context, args string) error {
	bail := !sh.settings.keepGoing
	err := sh.setSwitch("bail", &bail, args)
	sh.settings.keepGoing = !bail
	return err
}

// setSwitch sets a setting to on or off. Without arguments it changes it and says so.
func (sh *shell) setSwitch(name string, to *bool, args string) error {
	switch strings.ToLower(args) {
	case "":
		*to = !*to
		sh.note(name + " " + onOff(*to))
	case "on", "yes", "true", "1":
		*to = true
	case "off", "no", "false", "0":
		*to = false
	default:
		return fmt.Errorf(".%s takes on or off, not %q", name, args)
	}
	return nil
}

func onOff(on bool) string {
	if on {
		return "on"
	}
	return "off"
}

func (sh *shell) dotMaxRows(_ context.Context, args string) error {
	n, err := parseMaxRows(args)
	if err != nil {
		return fmt.Errorf(".maxrows: %w", err)
	}
	sh.settings.maxRows = n
	return nil
}

func (sh *shell) dotShow(ctx context.Context, _ string) error {
	maxRows := itoa(sh.settings.maxRows)
	switch {
	case sh.settings.maxRows < 0:
		maxRows = "auto (what fits a terminal, all elsewhere)"
	case sh.settings.maxRows == 0:
		maxRows = "0 (all)"
	}
	output := sh.output.name
	if output == "" {
		output = "off (standard output)"
	}
	timeout := "none"
	if sh.settings.timeout > 0 {
		timeout = sh.settings.timeout.String()
	}
	var text string
	for _, s := range [][2]string{
		{"mode", sh.settings.modeName()}, {"headers", onOff(sh.settings.header)}, {"timer", onOff(sh.settings.timing)},
		{"pager", sh.settings.pager.String()}, {"vertical", onOff(sh.settings.vertical)}, {"bail", onOff(!sh.settings.keepGoing)},
		{"maxrows", maxRows}, {"output", output}, {"timeout", timeout},
	} {
		text += fmt.Sprintf("%-9s%s\n", s[0], s[1])
	}
	return sh.print(ctx, text)
}

func (sh *shell) dotNullValue(_ context.Context, args string) error {
	text, err := oneWord(".nullvalue", args, "a string, such as ''")
	if err == nil {
		sh.settings.null = text
	}
	return err
}

func (sh *shell) dotSeparator(_ context.Context, args string) error {
	if args == "" { // a semicolon at the end belongs to no command
		args = ";"
	}
	text, err := oneWord(".separator", args, "a character")
	if err != nil {
		return err
	}
	return sh.settings.setSeparator(text)
}

func (o *settings) setSeparator(text string) error {
	if text == `\t` {
		text = "\t"
	}
	if len(text) != 1 || strings.ContainsAny(text, "\"\r\n") {
		return fmt.Errorf(`%q is not one character, such as ; or \t`, text)
	}
	o.separator = text[0]
	return nil
}

func (sh *shell) dotWidth(_ context.Context, args string) error {
	var widths []int
	for _, word := range strings.Fields(args) {
		n, err := strconv.Atoi(word)
		if err != nil || n < 0 || n > 1e6 {
			return fmt.Errorf(".width takes numbers of characters, not %q", word)
		}
		widths = append(widths, n)
	}
	sh.settings.widths = widths
	return nil
}
