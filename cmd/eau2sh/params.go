package main

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"strconv"
	"strings"

	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/types/decimal"
)

// param is a value for the parameter :name of statements. A number as its name is the position of
// a ?, from 1.
type param struct {
	name string
	text string // the value as the user wrote it
}

// value returns the value with the type that its text has. Quoted text is always a STRING.
func (p param) value() any {
	text := p.text
	if n := len(text); n > 1 && (text[0] == '\'' || text[0] == '"') && text[n-1] == text[0] {
		return text[1 : n-1]
	}
	if text == "" || strings.EqualFold(text, "NULL") {
		return nil
	}
	if n, err := strconv.ParseInt(text, 10, 64); err == nil {
		return n
	}
	if n, exact, ok := decimal.Parse(text); ok && exact && !strings.ContainsAny(text, "eE") {
		if x, held := n.Float64(); !held {
			return engine.Value{Type: engine.Float, Valid: true, Float: x, Str: n.String()}
		}
	}
	if strings.Trim(text, "0123456789+-.eE") == "" {
		if f, err := strconv.ParseFloat(text, 64); err == nil {
			return f
		}
	}
	switch strings.ToLower(text) {
	case "true", "false":
		return strings.EqualFold(text, "true")
	}
	return text
}

// setParam takes NAME=VALUE.
func (s *settings) setParam(arg string) error {
	name, text, found := strings.Cut(arg, "=")
	name = strings.TrimPrefix(strings.TrimSpace(name), ":")
	if !found || name == "" || strings.ContainsFunc(name, func(r rune) bool { return !isWordRune(r) }) {
		return fmt.Errorf("a parameter is given as NAME=VALUE, not as %q", arg)
	}
	p := param{name, strings.TrimSpace(text)}
	for i := range s.params {
		if s.params[i].name == name {
			s.params[i] = p
			return nil
		}
	}
	s.params = append(s.params, p)
	return nil
}

func (sh *shell) dotParam(ctx context.Context, args string) error {
	if args != "" {
		return sh.settings.setParam(args)
	}
	l := newList("parameter STRING", "value STRING")
	for _, p := range sh.settings.params {
		l.add(stringOf(p.name), stringOf(p.text))
	}
	return sh.showList(ctx, l)
}

// arguments returns the values for the parameters that a statement has. If some are missing, the
// engine says so.
func (sh *shell) arguments(text string) []any {
	if len(sh.settings.params) == 0 {
		return nil
	}
	var args []any
	for i, name := range engine.Params(text) {
		for _, p := range sh.settings.params {
			switch {
			case name != "" && p.name == name:
				args = append(args, sql.Named(name, p.value()))
			case name == "" && p.name == strconv.Itoa(i+1):
				args = append(args, p.value())
			}
		}
	}
	return args
}

// explainParam adds to the error about a parameter without a value how to give one.
func explainParam(err error) error {
	var e *engine.Error
	if errors.As(err, &e) && e.Hint == "" && e.SQLState() == sqlstate.UndefinedParameter {
		e.Hint = "--param NAME=VALUE gives one, or .param NAME=VALUE; the name of the first ? is 1"
	}
	return err
}
