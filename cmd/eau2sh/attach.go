package main

import (
	"context"
	"errors"
	"io"
	"strings"

	"github.com/spf13/pflag"

	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/internal/match"
)

// attachments are the values of --attach. They may have passwords, so no error repeats one.
type attachments []string

func (a *attachments) flag(f *pflag.FlagSet) {
	f.StringArrayVar((*[]string)(a), "attach", nil, "read a PostgreSQL database, SQLite file or directory: `NAME=LOCATION`; may be repeated")
}

var (
	namedLocation = match.Regexp(`(?s)^[\pL\pN_-]+=.`)
	bareKeywords  = match.Regexp(`^(host|hostaddr|port|dbname|user|password)=[^\s=]*\s+\w+=`)
	// withOptions matches a location as ATTACH has it: in quotes, and with options.
	withOptions = match.Regexp(`(?s)^('(?:[^']|'')*')\s*(\(.*\))$`)
)

func (a attachments) check() error {
	for _, arg := range a {
		if !namedLocation().MatchString(arg) || bareKeywords().MatchString(arg) {
			return errors.New("--attach takes NAME=LOCATION, such as shop=shop.db or shop=postgres://host/shop")
		}
	}
	return nil
}

// attachAll attaches the databases, with the method Query of an engine or session.
func attachAll[R io.Closer](ctx context.Context, a attachments, query func(context.Context, string, ...any) (R, error)) error {
	for _, arg := range a {
		name, location, _ := strings.Cut(arg, "=")
		text := "ATTACH " + quoteString(location) + " AS " + quoteName(name)
		if m := withOptions().FindStringSubmatch(location); m != nil {
			text = "ATTACH " + m[1] + " AS " + quoteName(name) + " " + m[2]
		}
		rows, err := query(ctx, text)
		if e := (*engine.Error)(nil); errors.As(err, &e) {
			return errors.New(e.Msg) // the user has not written the statement
		} else if err != nil {
			return err
		}
		if err := rows.Close(); err != nil {
			return err
		}
	}
	return nil
}
