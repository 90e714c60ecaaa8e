package sql

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"

	"github.com/eau2db/eau2/engine/internal/files/format"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
)

// TestData runs the scripts in testdata; -rewrite updates them. The commands are
//
//	tables   name column TYPE, column TYPE
//	bind     a query [dialect=mysql]; prints its plan, or the error in detail
//	columns  a query; prints the columns of its result
//	errors   a query a line; prints the error of each without its place, or its columns
//	parse    a statement; prints what it was parsed to, or the error
//	split    a script; prints its statements and the rest
func TestData(t *testing.T) {
	datadriven.Walk(t, "testdata", func(t *testing.T, path string) {
		cat := newCatalogue("t a INT, b INT, f FLOAT, s STRING, flag BOOL")
		datadriven.RunTest(t, path, func(t *testing.T, d *datadriven.TestData) string {
			switch d.Cmd {
			case "tables":
				cat = newCatalogue(d.Input)
				return "ok"
			case "bind":
				var dialect syntax.Dialect
				if d.HasArg("dialect") {
					dialect = syntax.MySQL
				}
				b, err := bindText(d.Input, cat, dialect)
				if err != nil {
					return detail(err)
				}
				out := plan.Format(b.Plan)
				for _, w := range b.Warnings {
					out += "warning: " + w + "\n"
				}
				return out
			case "columns":
				b, err := bindText(d.Input, cat, syntax.Standard)
				if err != nil {
					return detail(err)
				}
				var s []string
				for _, f := range b.Plan.Fields() {
					s = append(s, f.Name+" "+f.Type.String())
				}
				return strings.Join(s, "\n")
			case "errors":
				var out strings.Builder
				for line := range strings.Lines(d.Input) {
					b, err := bindText(line, cat, syntax.Standard)
					if err != nil {
						out.WriteString(oneLine(err) + "\n")
						continue
					}
					out.WriteString("columns " + strings.Join(plan.NamesOf(b.Plan), ", ") + "\n")
				}
				return out.String()
			case "parse":
				st, err := Parse(d.Input)
				if err != nil {
					return detail(err)
				}
				return describe(st)
			case "split":
				stmts, rest := syntax.Split(d.Input)
				return fmt.Sprintf("%q\nrest %q", stmts, rest)
			}
			d.Fatalf(t, "unknown command %s", d.Cmd)
			return ""
		})
	})
}

func bindText(text string, cat Catalogue, d syntax.Dialect) (*Bound, error) {
	st, err := ParserOf(d).Parse(text)
	if err != nil {
		return nil, err
	}
	switch st := st.(type) {
	case *syntax.Select:
		return Bind(context.Background(), st.Query, cat, nil)
	case *syntax.CreateTableAs:
		return Bind(context.Background(), st.Query, cat, nil)
	}
	return nil, fmt.Errorf("%s has no query", st.Properties().Kind)
}

func detail(err error) string {
	if e, ok := errors.AsType[*syntax.Error](err); ok {
		return e.Detail()
	}
	return "not an *Error: " + err.Error()
}

// oneLine returns an error and its hint without the place.
func oneLine(err error) string {
	var e *syntax.Error
	switch {
	case !errors.As(err, &e):
		return "not an *Error: " + err.Error()
	case e.Hint == "":
		return e.Msg
	}
	return e.Msg + " (" + e.Hint + ")"
}

// describe returns a statement and its queries as text.
func describe(st syntax.Statement) string {
	s := fmt.Sprintf("%T", st)
	switch st := st.(type) {
	case *syntax.Select:
		return s + " " + st.Query.Text()
	case *syntax.Load:
		o := st.Options
		text := fmt.Sprintf("%s %v into %v columns=%v onError=%v onMismatch=%v sample=%d from=%d len=%d", s, st.Path, st.Table, o.Columns, o.OnError, o.OnMismatch, o.Sample, o.From, o.Len)
		if st.FromNode {
			text += fmt.Sprintf(" fromNode fromAll=%v", st.FromAll)
		}
		return text
	case *syntax.Explain:
		return fmt.Sprintf("%s analyze=%v %s", s, st.Analyze, st.Query.Text())
	case *syntax.CreateTableAs:
		return fmt.Sprintf("%s %v ifNotExists=%v %s", s, st.Name, st.IfNotExists, st.Query.Text())
	case *syntax.CreateView:
		return fmt.Sprintf("%s %v replace=%v %s", s, st.Name, st.Replace, st.Query.Text())
	case *syntax.Change:
		return fmt.Sprintf("%s %s %v", s, st.Kind, st.Table)
	case *syntax.Copy:
		options := ""
		if !reflect.DeepEqual(st.Options, format.Options{}) {
			options = fmt.Sprintf(" %+q", fmt.Sprintf("%+v", st.Options))
		}
		if st.PartitionBy != nil {
			options += fmt.Sprintf(" by %v", st.PartitionBy)
		}
		return fmt.Sprintf("%s (%s) to %v as %s%s", s, st.Query.Text(), st.Path, st.Format.Name, options)
	}
	return fmt.Sprintf("%s %+v", s, st)
}
