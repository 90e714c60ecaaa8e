package driver

import (
	"errors"
	"fmt"
	"maps"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
)

// source is a data source, read from its name.
type source struct {
	engine            engine.Options // with nodes, only Constraints and Strict are set
	nodes             string         // HOST:PORT,…
	times, typed      bool           // see format.TypingOf
	scripts           bool           // Exec takes several statements
	dialect           string         // for nodes; may be ""
	tokenFile, caFile string         // for nodes
}

// setters are functions by the names of options. Each one stores the value of its option.
type setters map[string]func(value string) error

// parseSource reads a data source name, as sql.Open takes it.
func parseSource(name string) (s source, err error) {
	defer func() { s.typed = s.typed || s.engine.Strict }()
	if node, ok := strings.CutPrefix(name, "eau2://"); ok {
		var options string
		s.nodes, options, _ = strings.Cut(node, "?")
		for addr := range strings.SplitSeq(s.nodes, ",") {
			if u, err := url.Parse("eau2://" + addr); err != nil || u.Host != addr || u.Hostname() == "" || u.Port() == "" {
				return s, fmt.Errorf("%q is not the HOST:PORT of a node", addr)
			}
		}
		err = setters{
			"constraints": flag(&s.engine.Constraints), "dialect": dialect(&s.dialect), "multi-statements": flag(&s.scripts),
			"strict": flag(&s.engine.Strict), "times": flag(&s.times), "typed": flag(&s.typed), "token-file": text(&s.tokenFile), "tls-ca": text(&s.caFile),
		}.parse(options)
		return s, err
	}
	if name != "" && !strings.Contains(name, "=") {
		return s, errors.New(`it must be "" for memory, "dir=DIR" for a directory, or "eau2://HOST:PORT" for a node`)
	}
	err = setters{
		"dialect":    dialect(&s.engine.Dialect),
		"dir":        text(&s.engine.Dir),
		"temp-dir":   func(v string) error { s.engine.TempDir = v; return nil },
		"temp-limit": func(v string) (err error) { s.engine.TempLimit, err = engine.ParseSize(v); return err },
		"memory":     func(v string) (err error) { s.engine.Memory, err = engine.ParseSize(v); return err },
		"threads": func(v string) (err error) {
			if s.engine.Threads, err = strconv.Atoi(v); err != nil || s.engine.Threads < 1 {
				return fmt.Errorf("%q is not a number of threads", v)
			}
			return nil
		},
		"constraints":      flag(&s.engine.Constraints),
		"multi-statements": flag(&s.scripts),
		"read-only":        flag(&s.engine.ReadOnly),
		"strict":           flag(&s.engine.Strict),
		"times":            flag(&s.times),
		"typed":            flag(&s.typed),
	}.parse(name)
	return s, err
}

func text(to *string) func(string) error {
	return func(v string) error { *to = v; return nil }
}

func flag(to *bool) func(string) error {
	return func(v string) (err error) { *to, err = strconv.ParseBool(v); return err }
}

func dialect(to *string) func(string) error {
	return func(v string) error {
		if _, ok := syntax.ParseDialect(v); !ok {
			return fmt.Errorf("there is no dialect %q, only standard, mysql, postgres and duckdb", v)
		}
		*to = v
		return nil
	}
}

// parse reads options, NAME=VALUE&NAME=VALUE…, and calls their setters.
func (s setters) parse(options string) error {
	if options == "" {
		return nil
	}
	for option := range strings.SplitSeq(options, "&") {
		name, raw, _ := strings.Cut(option, "=")
		if s[name] == nil {
			return fmt.Errorf("no option is called %q, only %s", name, strings.Join(slices.Sorted(maps.Keys(s)), ", "))
		}
		value, err := url.PathUnescape(raw)
		switch {
		case err != nil:
			return fmt.Errorf("option %s: %w; a %% is written as %%25", name, err)
		case value == "":
			return fmt.Errorf("option %s has no value", name)
		}
		if err := s[name](value); err != nil {
			return fmt.Errorf("option %s: %w", name, err)
		}
	}
	return nil
}
