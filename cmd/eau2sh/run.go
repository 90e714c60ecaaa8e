package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"strings"
	"syscall"
	"time"

	"github.com/spf13/cobra"

	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/internal/files/objstore"
)

// Exit codes of the process.
const (
	exitOK          = 0
	exitFailed      = 1 // a statement failed
	exitUsage       = 2 // the command line is wrong
	exitTimeout     = 124
	exitInterrupted = 130
	exitTerminated  = 143
)

// run runs the program and returns its exit code. It handles the signals of the process.
func run(args []string, env environment, open opener) int {
	var code error
	c := newCommand(func(o options) error {
		code = start(o, env, open)
		return nil
	})
	c.PersistentPreRunE = func(chosen *cobra.Command, _ []string) error {
		chosen.Flags().Visit(expandPathFlag)
		return resolveDialect(chosen, env.getenv)
	}
	c.SetArgs(append([]string{}, longFlags(args, c.Flags())...)) // cobra would replace nil by os.Args
	c.SetIn(env.stdin)
	c.SetOut(env.stdout)
	c.SetErr(env.stderr)
	err := c.Execute()
	if command, ok := errors.AsType[commandError](err); ok {
		if code = command.error; !errors.As(code, new(reportedError)) {
			fmt.Fprintf(env.stderr, "error: %s%s\n", objstore.Redact(code.Error()), advise(code, false))
		}
	} else if err != nil {
		code = usageError{err}
	}
	if usage, ok := errors.AsType[usageError](code); ok {
		fmt.Fprintf(env.stderr, "eau2sh: %s\nTry 'eau2sh --help'.\n", objstore.Redact(usage.Error()))
	}
	return exitCode(code)
}

// exitCode returns the exit code of the process for err.
func exitCode(err error) int {
	var usage usageError
	switch {
	case err == nil, errors.Is(err, errClosedOutput):
		return exitOK
	case errors.As(err, &usage):
		return exitUsage
	case errors.Is(err, errInterrupted):
		return exitInterrupted
	case errors.Is(err, errTerminated):
		return exitTerminated
	case errors.Is(err, errTimedOut):
		return exitTimeout
	}
	return exitFailed
}

// start opens the session and runs what the command line asks for. It reports all errors, except
// errors of usage.
func start(o options, env environment, open opener) (err error) {
	if err := o.check(); err != nil {
		return err
	}
	set := defaultSettings()
	if err := o.apply(&set); err != nil {
		return err
	}
	var loads []load
	for _, arg := range o.loads {
		l, err := parseLoad(arg)
		if err != nil {
			return usageError{err}
		}
		loads = append(loads, l)
	}
	loads = append(loads, loadFiles(o.files, loads)...)
	for i := range loads {
		loads[i].view = o.opensViews()
	}
	interactive := len(o.steps) == 0 && !o.web && isTerminal(env.stdin) && (isTerminal(env.stdout) || isTerminal(env.stderr))
	if len(o.steps) == 0 && !o.web && !interactive {
		o.steps = []step{{file: "-"}}
	}

	sh := newShell(env, nil, set)
	if err := o.node.readPassword(env); err != nil {
		sh.report(err)
		return err
	}
	sh.interactive, sh.node, sh.splitter.Dialect = interactive, o.node, o.engine.Dialect
	sh.choseDialect = o.engine.Dialect != ""
	defer sh.watchSignals()()
	ctx, done := sh.interruptible(context.Background())
	if o.node.addr != "" {
		open = o.node.open
	}
	if sh.session, err = open(ctx, o.engine); err != nil {
		done()
		sh.report(err)
		return err
	}
	defer func() {
		if sh.inTransaction() && (interactive || err != nil) {
			sh.note(errUncommitted.Error())
		} else if sh.inTransaction() { // the script has not done what it says
			sh.report(errUncommitted)
			err = errUncommitted
		}
		closed := errors.Join(sh.close(), sh.session.Close())
		if err == nil && closed != nil {
			sh.report(closed)
			err = closed
		}
	}()
	if err := attachAll(ctx, o.attach, sh.session.Query); err != nil {
		done()
		sh.report(err)
		return err
	}
	if !o.noInit {
		sh.runInit(ctx)
		if err := o.apply(&sh.settings); err != nil {
			return err
		}
	}
	if interactive {
		err := sh.loadAll(ctx, loads)
		done()
		if errors.Is(err, errTerminated) {
			return err
		}
		return sh.repl()
	}
	defer done()
	if err := sh.loadAll(ctx, loads); err != nil && !sh.continuesAfter(err) {
		return err
	}
	if err := sh.runSteps(ctx, o.steps, !o.web); !o.web || sh.quit || err != nil && !sh.continuesAfter(err) {
		return err
	}
	return sh.serveWeb(ctx, o)
}

// runSteps runs the steps of -e and -f and returns the first error. final says that the shell ends
// after them.
func (sh *shell) runSteps(ctx context.Context, steps []step, final bool) error {
	var first error
	for i, s := range steps {
		var err error
		last := final && i == len(steps)-1
		if s.file != "" {
			err = sh.readFile(ctx, s.file, last)
		} else {
			err = sh.runScript(ctx, strings.NewReader(s.text), "", last)
		}
		if first == nil {
			first = err
		}
		if sh.quit || err != nil && !sh.continuesAfter(err) {
			break
		}
	}
	return first
}

// loadAll loads files as tables, reports errors and returns the first.
func (sh *shell) loadAll(ctx context.Context, loads []load) error {
	var first error
	sh.quiet = !sh.interactive // a script's output should not change with every row of its input
	defer func() { sh.quiet = false }()
	for _, l := range loads {
		if l.renamed {
			sh.note(fmt.Sprintf("%s becomes table %s", objstore.Parse(l.path), l.table))
		}
		err := sh.run(ctx, statement{text: l.statement()})
		if err == nil {
			continue
		}
		switch {
		case errors.Is(err, engine.ErrTableExists) && sh.interactive:
			sh.note(l.notLoaded())
			continue
		case errors.Is(err, engine.ErrTableExists):
			sh.report(errors.New(l.notLoaded() + "\nwithout the file on the command line, the table is used as it is"))
		default:
			sh.report(l.explain(err))
		}
		if first == nil {
			first = err
		}
		if !sh.continuesAfter(err) {
			break
		}
	}
	sh.last = statement{}
	return first
}

// initFile is the script in the home directory that runs first.
const initFile = ".eau2shrc"

// runInit runs the init file if there is one. It reports errors, and has no other effect on the
// shell.
func (sh *shell) runInit(ctx context.Context) {
	home := homeDir(sh.env.getenv)
	if home == "" {
		return
	}
	path := home + "/" + initFile
	f, err := os.Open(path)
	if err != nil {
		if !errors.Is(err, os.ErrNotExist) {
			sh.report(fmt.Errorf("cannot read the init file: %w", err))
		}
		return
	}
	defer f.Close()
	sh.runScript(ctx, f, path, false)
	sh.last, sh.quit = statement{}, false
}

// watchSignals ends what runs when the process gets a signal. Call stop to end this.
//
// At the prompt, an interrupt ends only the current statement. Otherwise, the first interrupt ends
// the program gracefully, and a second one ends it at once, as the system does. A write to a
// closed pipe returns an error; by default it would end the process.
func (sh *shell) watchSignals() (stop func()) {
	ch := make(chan os.Signal, 4)
	pipe := make(chan os.Signal, 1)
	signal.Notify(ch, os.Interrupt, syscall.SIGTERM, syscall.SIGHUP)
	signal.Notify(pipe, syscall.SIGPIPE)
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		for wait := time.Duration(0); ; { // the delay before the writers are woken again
			var again <-chan time.Time
			if wait > 0 {
				again = time.After(wait)
			}
			select {
			case s, ok := <-ch:
				if !ok {
					return
				}
				sh.signalled(s)
				wait = firstWake
			case <-again:
				sh.wakeWriters()
				if wait *= 2; wait > lastWake {
					wait = 0
				}
			}
		}
	}()
	return func() {
		signal.Stop(ch)
		signal.Stop(pipe)
		close(ch)
		<-ended
	}
}

// After an interrupt, writers that wait for a terminal are woken at once, and again after
// firstWake, twice that and so on up to lastWake, because they may have gone to sleep again.
const (
	firstWake = 20 * time.Millisecond
	lastWake  = 3 * time.Second
)

func (sh *shell) wakeWriters() {
	wakeWriters(sh.env.stdout)
	wakeWriters(sh.env.stderr)
}

func (sh *shell) signalled(s os.Signal) {
	switch {
	case s != os.Interrupt:
		sh.interrupt(errTerminated)
		sh.hangUp()
	case sh.interactive:
		sh.dropInput() // first, because the prompt continues after the interrupt
		sh.interrupt(errInterrupted)
	default:
		signal.Reset(os.Interrupt)
		sh.interrupt(errInterrupted)
	}
	if s == os.Interrupt {
		sh.wakeWriters()
	}
}
