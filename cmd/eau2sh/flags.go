package main

import (
	"cmp"
	"errors"
	"fmt"
	"runtime"
	"runtime/debug"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/internal/files/objstore"
	"github.com/eau2db/eau2/internal/release"
)

// version is printed by --version. A release sets it when it is linked.
var version = ""

// options are the flags and arguments of the command line.
type options struct {
	files  []string
	attach attachments
	loads  []string
	params []string
	steps  []step
	engine engine.Options
	node   node
	noInit bool

	web     bool
	webPort int

	mode      string
	header    bool // turns on what the init file has turned off
	noHeader  bool
	separator string
	null      string
	timing    bool
	maxRows   int64
	timeout   time.Duration
	keepOn    bool

	answerLimit int64 // bytes, for the MCP server
}

// step is one -e or -f. Steps run in the order given.
type step struct {
	text string // the argument of -e
	file string // the argument of -f; "-" is standard input
}

// usageError is a mistake on the command line.
type usageError struct{ error }

func (e usageError) Unwrap() error { return e.error }

// newCommand returns the command line. Its main command calls start with the options.
func newCommand(start func(o options) error) *cobra.Command {
	var o options
	var showsVersion bool
	c := &cobra.Command{
		Use:   "eau2sh [FILE ...]",
		Short: "SQL over big typed text data",
		Long: `eau2sh queries files with SQL, such as CSV, JSON, Parquet and SoR: at a prompt, in a browser, or with -e and -f in one shot.
Each FILE becomes a table named after it. A statement can also name a file itself: SELECT * FROM 'commits.sor'.

For new work, use --dialect duckdb, or set EAU2_DIALECT=duckdb once. Queries then answer as in DuckDB, tables enforce
their types and constraints, and Parquet files keep dates, decimals and lists.

Results go to standard output, as a table in a terminal and as tsv with a header line elsewhere; --mode overrides
both. Everything else goes to standard error. Scripts may contain dot commands, too.

Exit status: 0 all went well, 1 a statement failed, 2 the command line is wrong, 124 a statement ran out of time,
130 interrupted.`,
		Example: `  eau2sh --dialect duckdb sales.csv
  eau2sh --web sales.csv
  eau2sh -e "SELECT COUNT(*) FROM 'commits.sor'"
  eau2sh --load c=commits.sor:project,author,committer -f report.sql --mode csv > report.csv
  eau2sh --connect HOST:PORT -e "BACKUP TO 'monday'"`,
		Args:              cobra.ArbitraryArgs,
		SilenceErrors:     true,
		SilenceUsage:      true,
		DisableAutoGenTag: true,
		RunE: func(c *cobra.Command, args []string) error {
			if showsVersion {
				fmt.Fprintln(c.OutOrStdout(), versionText())
				return nil
			}
			for _, arg := range args {
				if arg == "-" {
					o.steps = append(o.steps, step{file: "-"})
				} else {
					o.files = append(o.files, arg)
				}
			}
			return start(o)
		},
	}
	o.flags(c)
	c.ValidArgsFunction = cobra.FixedCompletions(nil, cobra.ShellCompDirectiveDefault) // files, beside the commands
	c.Flags().BoolVarP(&showsVersion, "version", "v", false, "version for eau2sh")     // cobra's own takes a template
	c.SetFlagErrorFunc(func(_ *cobra.Command, err error) error { return usageError{err} })
	c.AddCommand(newServeCommand(), newStatusCommand(), newLeaveCommand(), newKeygenCommand(), newMCPCommand(openEngine))
	c.AddCommand(&cobra.Command{
		Use:   "version",
		Short: "Show the version",
		Args:  cobra.NoArgs,
		Run:   func(c *cobra.Command, _ []string) { fmt.Fprintln(c.OutOrStdout(), versionText()) },
	})
	return c
}

func (o *options) flags(c *cobra.Command) {
	f := c.Flags()
	f.SortFlags = false
	execute := &stepFlag{add: func(s string) { o.steps = append(o.steps, step{text: s}) }}
	f.VarP(execute, "execute", "e", "run `STATEMENTS` and exit; may be repeated and mixed with -f")
	f.VarP(execute, "command", "c", "the same as -e")
	script := &stepFlag{add: func(s string) { o.steps = append(o.steps, step{file: objstore.ExpandHome(s)}) }}
	f.VarP(script, "file", "f", "run a script `FILE` and exit; - is standard input")
	f.StringVar(&o.engine.Dir, "dir", "", "keep tables in `DIR`; without it they are in memory and nothing is written")
	f.BoolVar(&o.engine.ReadOnly, "read-only", false,
		"with --dir: read its tables, even while another process has them open, and change none; COPY TO and the like still write files")
	o.node.flags(f)
	f.BoolVar(&o.web, "web", false, "open a page in the browser instead of the prompt")
	f.IntVar(&o.webPort, "web-port", 0, "with --web: the `PORT` of the page on 127.0.0.1 (default a free one)")
	f.StringArrayVar(&o.loads, "load", nil, "load a table: `NAME=FILE[:column,column,…]`")
	o.attach.flag(f)
	f.StringArrayVar(&o.params, "param", nil, "give :NAME in statements a value: `NAME=VALUE`; may be repeated")
	modeFlag(c, &o.mode, "`MODE` of results: "+modeNames())
	f.BoolVar(&o.noHeader, "no-header", false, "leave out the line with the names of columns")
	f.StringVar(&o.separator, "separator", "", "one `CHARACTER` between the values of csv, which is then the mode, or tsv")
	f.BoolVar(&o.timing, "timing", false, "show how long each statement takes")
	f.Var(maxRowsFlag{&o.maxRows}, "max-rows", "show at most `N` rows of a result; 0 is all (default: what fits a terminal, all elsewhere)")
	engineFlags(c, &o.engine)
	f.DurationVar(&o.timeout, "timeout", 0, "end a statement after `TIME`, such as 30s or 5m")
	f.BoolVar(&o.keepOn, "keep-going", false, "go on after a statement that failed")
	f.BoolVar(&o.noInit, "no-init", false, "do not run ~/.eau2shrc first")
	o.addCompatFlags(f)
	o.maxRows = -1
}

// expandPathFlag puts the home directory into a flag whose help calls its value a path. The user's
// shell does not do that in --dir=~/d.
func expandPathFlag(f *pflag.Flag) {
	if value, _ := pflag.UnquoteUsage(f); value != "FILE" && value != "DIR" && value != "FOLDER" {
		return
	}
	if list, ok := f.Value.(pflag.SliceValue); ok {
		paths := list.GetSlice()
		for i, path := range paths {
			paths[i] = objstore.ExpandHome(path)
		}
		_ = list.Replace(paths) // a flag of strings takes any
	} else if path := objstore.ExpandHome(f.Value.String()); path != f.Value.String() {
		_ = f.Value.Set(path)
	}
}

// modeFlag adds --mode, with the values that shells complete.
func modeFlag(c *cobra.Command, to *string, usage string) {
	c.Flags().StringVar(to, "mode", "", usage)
	_ = c.RegisterFlagCompletionFunc("mode", cobra.FixedCompletions(strings.Split(modeNames(), ", "), cobra.ShellCompDirectiveNoFileComp))
}

// check finds what the flags' own types do not.
func (o *options) check() error {
	if err := o.attach.check(); err != nil {
		return usageError{err}
	}
	switch {
	case o.engine.Threads < 0:
		return usageError{errors.New("--threads must not be negative")}
	case o.engine.ReadOnly && o.engine.Dir == "":
		return usageError{errors.New("--read-only goes with --dir")}
	case o.webPort != 0 && !o.web:
		return usageError{errors.New("--web-port goes with --web")}
	case o.webPort < 0 || o.webPort > 65535:
		return usageError{errors.New("--web-port takes a number from 0 to 65535")}
	case o.timeout < 0:
		return usageError{errors.New("--timeout must not be negative")}
	}
	if err := o.node.check(o.engine); err != nil {
		return usageError{err}
	}
	for _, f := range o.files {
		if word, _, more := strings.Cut(f, " "); more && isKeyword(word) && !fileExists(f) {
			return usageError{fmt.Errorf("there is no file %q: -e runs a statement", f)}
		}
	}
	stdin := 0
	for _, s := range o.steps {
		if s.file == "-" {
			stdin++
		}
	}
	if stdin > 1 {
		return usageError{errors.New("standard input can be read only once")}
	}
	return nil
}

// apply changes the settings that flags set, and leaves the others.
func (o *options) apply(s *settings) error {
	if o.mode == "auto" {
		s.mode = nil
	} else if o.mode != "" {
		m, err := parseMode(o.mode)
		if err != nil {
			return usageError{fmt.Errorf("--mode: %w", err)}
		}
		s.mode = &m
	}
	if o.separator != "" {
		if err := s.setSeparator(o.separator); err != nil {
			return usageError{fmt.Errorf("--separator: %w", err)}
		}
		if o.mode == "" {
			csv := mustMode("csv")
			s.mode = &csv
		}
	}
	s.null = cmp.Or(o.null, s.null)
	s.header = (s.header || o.header) && !o.noHeader
	s.timing = s.timing || o.timing
	s.keepGoing = s.keepGoing || o.keepOn
	if o.maxRows >= 0 {
		s.maxRows = o.maxRows
	}
	if o.timeout > 0 {
		s.timeout = o.timeout
	}
	for _, arg := range o.params {
		if err := s.setParam(arg); err != nil {
			return usageError{fmt.Errorf("--param: %w", err)}
		}
	}
	return nil
}

// versionText returns the text that --version prints.
func versionText() string {
	v := version
	if v == "" {
		v = "devel"
		if info, ok := debug.ReadBuildInfo(); ok && info.Main.Version != "" && info.Main.Version != "(devel)" {
			v = info.Main.Version
		}
	}
	return fmt.Sprintf("eau2sh %s (%s %s/%s), release %s", v, runtime.Version(), runtime.GOOS, runtime.GOARCH, release.Number)
}

// stepFlag is a flag that may be repeated. Steps keep their order among all such flags.
type stepFlag struct{ add func(string) }

func (f *stepFlag) String() string { return "" }
func (f *stepFlag) Type() string   { return "string" }
func (f *stepFlag) Set(s string) error {
	f.add(s)
	return nil
}

// maxRowsFlag is a number of rows, or auto.
type maxRowsFlag struct{ to *int64 }

func (f maxRowsFlag) String() string { return "" }
func (f maxRowsFlag) Type() string   { return "int" }
func (f maxRowsFlag) Set(s string) error {
	n, err := parseMaxRows(s)
	*f.to = n
	return err
}

func parseMaxRows(s string) (int64, error) {
	if s == "auto" {
		return -1, nil
	}
	if s == "all" {
		return 0, nil
	}
	n, err := strconv.ParseInt(s, 10, 64)
	if err != nil || n < 0 {
		return 0, fmt.Errorf("%q is not a number of rows", s)
	}
	return n, nil
}

// sizeFlag is a size in bytes.
type sizeFlag struct{ to *int64 }

func (f sizeFlag) String() string { return "" }
func (f sizeFlag) Type() string   { return "size" }
func (f sizeFlag) Set(s string) error {
	n, err := engine.ParseSize(s)
	*f.to = n
	return err
}

// tempFlags adds the flags for rows that do not fit in memory.
func tempFlags(f *pflag.FlagSet, o *engine.Options) {
	f.StringVar(&o.TempDir, "temp-dir", "", "`FOLDER` for rows that do not fit in --memory (default --dir, or the system's temporary folder)")
	f.Func("temp-limit", "`SIZE` that these rows may take; 0 keeps them off the disk (default 64 times --memory)", func(v string) (err error) {
		o.TempLimit = -1
		if v != "0" {
			o.TempLimit, err = engine.ParseSize(v)
		}
		return err
	})
}

// engineFlags adds the flags that the shell and serve have in common.
func engineFlags(c *cobra.Command, o *engine.Options) {
	f := c.Flags()
	f.Var(sizeFlag{&o.Memory}, "memory", "`SIZE` for queries, and for tables in memory, such as 4GB (default 70% of the machine or container)")
	tempFlags(f, o)
	f.IntVar(&o.Threads, "threads", 0, "`N` threads for all queries (default one per core)")
	dialectFlag(c, &o.Dialect)
	f.StringVar(&o.History, "history", "", "let new tables keep their versions for an `INTERVAL` such as '7 days'")
	f.BoolVar(&o.Strict, "strict", false, "enforce declared types and all constraints, fail on bad casts, and give files and clients real types")
}
