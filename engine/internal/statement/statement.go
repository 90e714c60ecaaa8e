package statement

import (
	"cmp"
	"context"
	stdsql "database/sql"
	"errors"
	"fmt"
	"slices"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine/internal/files/columnfile"
	"github.com/eau2db/eau2/engine/internal/files/input"
	"github.com/eau2db/eau2/engine/internal/goapi/govalue"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/sql"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/engine/internal/vector/set"
	"github.com/eau2db/eau2/internal/files/destination"
	"github.com/eau2db/eau2/internal/files/objstore"
	"github.com/eau2db/eau2/internal/sqlstate"
	"github.com/eau2db/eau2/internal/system/activity"
	"github.com/eau2db/eau2/internal/system/task"
	"github.com/eau2db/eau2/internal/tables/access"
	"github.com/eau2db/eau2/internal/tables/names"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// Run runs a parsed statement of any kind. A query still runs while its rows are read. A statement
// without rows is complete when Run returns.
func (s *Session) Run(ctx context.Context, st syntax.Statement, text string, args []syntax.Arg) (*Result, error) {
	return s.watched(ctx, st.Properties().Kind, text, func(ctx context.Context) (*Result, error) {
		return s.core.run(ctx, s, st, text, args)
	})
}

func (c *Core) run(ctx context.Context, session *Session, st syntax.Statement, text string, args []syntax.Arg) (result *Result, err error) {
	defer func() { session.Tx.watch(result, err) }()
	ctx, end, err := session.BeginListed(session.withCaps(ctx), text)
	if err != nil {
		return nil, err
	}
	if err := CheckReadOnly(ctx, st); err != nil {
		end()
		return nil, err
	}
	ctx, end = session.limitTime(ctx, end)
	ctx, end = reportWaits(ctx, st.Properties().Kind, end)
	warned := new(warnings)
	ctx = warned.attach(ctx)
	if mayUseTables(st) {
		c.Node.CheckStale(ctx)
	}
	s := &statement{core: c, ctx: ctx, text: text, args: args, end: end, session: session}
	s.planner = session.newPlanner(ctx)
	defer func() {
		if result == nil { // the statement has failed or panicked
			s.planner.tables.release()
			end()
		}
	}()
	err = task.Run(func() (err error) {
		result, err = s.runInSession(st)
		return err
	})
	if err != nil {
		return nil, c.refine(ctx, err)
	}
	if err := s.setConfig(st, result); err != nil {
		result.Close()
		return nil, asError(err)
	}
	result.kind = cmp.Or(result.kind, kindOf(st))
	result.Warnings = append(result.Warnings, warned.all()...)
	if c.unreported.Load() != nil && !session.inCall {
		if warnings := c.unreported.Swap(nil); warnings != nil {
			result.Warnings = append(*warnings, result.Warnings...)
			result.logged = len(*warnings)
		}
	}
	result.Message = names.Show(result.Message)
	for i, w := range result.Warnings {
		result.Warnings[i] = names.Show(w)
	}
	result.Naming.Declared = result.Kinds
	if !s.planner.strict {
		result.Schema = result.Schema.Base()
	}
	settings := session.Settings()
	result.Typing = settings.Typing
	result.SetDialect(settings.Dialect)
	result.warnOf(&warned.losses)
	if result.Batches != nil {
		result.work = activity.Of(ctx)
		result.work.AwaitFetch(true)
	}
	return result, nil
}

// mayUseTables is false for the statements that must not wait for other nodes, or have no need to.
func mayUseTables(st syntax.Statement) bool {
	switch st.(type) {
	case *syntax.Transaction, *syntax.Set, *syntax.ShowSetting, *syntax.Kill, *syntax.ShowQueries, *syntax.ShowNodes, *syntax.ForgetNodes:
		return false
	}
	return true
}

// Args returns the arguments of a statement as values. Arguments made by sql.Named of database/sql
// keep their names.
func Args(args []any) ([]syntax.Arg, error) {
	as := make([]syntax.Arg, len(args))
	for i, a := range args {
		named, ok := a.(stdsql.NamedArg)
		if ok {
			a = named.Value
		}
		var err error
		if as[i], err = Arg(a); err != nil {
			return nil, asError(fmt.Errorf("argument %d: %w", i+1, err))
		}
		as[i].Name = named.Name
	}
	return as, nil
}

// Arg is Args for one argument without a name.
func Arg(a any) (syntax.Arg, error) {
	a = Inside.Arg(a)
	if code, ok := a.(*syntax.GoCode); ok {
		return syntax.Arg{Code: code}, nil
	} else if s, ok := a.(*set.Set); ok && s != nil {
		return syntax.Arg{Set: s}, nil
	}
	v, err := govalue.ArgumentOf(a)
	return syntax.Arg{Value: v.Value, List: v.List, Kind: v.Kind, Go: v.Datum}, err
}

// statement is a running statement.
type statement struct {
	core    *Core
	ctx     context.Context
	text    string
	args    []syntax.Arg
	planner *planner
	end     func()
	session *Session

	restarts bool // see streamingFiles
	consumes bool // the statement has read rows of its client, and so cannot be retried
	yields   bool // see Ingest.Yields
	retrying bool // the statement is retried because others replaced its table

	required  []requirement
	lockFirst []string              // tables that an earlier attempt has locked in order to read them
	schemas   map[string]seenSchema // see noteSchema
}

func (s *statement) run(st syntax.Statement) (*Result, error) {
	if s.planner.limited {
		if err := s.authorize(st); err != nil {
			return nil, err
		}
	}
	if q, ok := st.(*syntax.Select); ok {
		if k, ok := q.Cached.(*cachedStatement); ok {
			return s.runCached(k)
		} else if q.Query.Frame != nil {
			return s.collectFrame(q.Query)
		}
		n, err := s.boundPlan(q.Query)
		if err != nil {
			return nil, err
		}
		return s.rowsOf(n, s.end)
	}
	_, exports := st.(*syntax.Copy)
	s.planner.tables.copies = exports || st.Properties().Access == syntax.Writes
	if c, ok := st.(*syntax.Copy); ok && s.session.Client != nil {
		return s.copyRows(c, s.session.Client.sink(s.ctx), s.end)
	}
	if s.session.Client == nil {
		st = syntax.WithHome(st)
	}
	defer s.end()
	isFirst := true
	return s.retry(s.isInterrupted(st.Properties()), func() (*Result, error) {
		if !isFirst {
			s.planner = s.session.newPlanner(s.ctx)
		}
		isFirst = false
		defer func() { s.planner.tables.release() }()
		return s.dispatch(st)
	})
}

// dispatch runs a statement that returns no rows of tables.
func (s *statement) dispatch(st syntax.Statement) (*Result, error) {
	switch st := st.(type) {
	case *syntax.Load:
		return s.loadFile(st)
	case *syntax.CreateTable:
		return s.creatingWith(st.OnCommit, st.Name, func() (*Result, error) { return s.createEmpty(st) })
	case *syntax.CreateTableAs:
		return s.creatingWith(st.OnCommit, st.Name, func() (*Result, error) { return s.createAs(st) })
	case *syntax.CreateMaterializedView:
		return s.createMaterializedView(st)
	case *syntax.ExecuteEach:
		return s.executeEach(st)
	case *syntax.Refresh:
		return s.refresh(st)
	case *syntax.CreateView:
		s.planner.mode = describing
		return s.createView(st)
	case *syntax.CreateMacro:
		s.planner.mode = describing
		return s.createMacro(st)
	case *syntax.SetVariable:
		rows, err := s.query(st.Query)
		if err != nil {
			return nil, err
		}
		return s.session.SetVariable(st.Name, rows)
	case *syntax.Change:
		return s.modify(st)
	case *Ingest:
		return s.ingest(st)
	case *call:
		return st.run(s)
	case *Fold:
		return s.runFold(st)
	case *Columns:
		return s.columnsOf(st)
	case *Repeated:
		return s.repeat(st)
	case *syntax.Truncate:
		return s.truncate(st, access.Truncate, func(childKey) (string, bool) { return "", true })
	case *syntax.Copy:
		if !objstore.Is(st.Path.Name) && destination.InPlace(st.Path.Name) {
			return s.copyTo(st)
		}
		return s.streamingFiles(func() (*Result, error) { return s.copyTo(st) })
	case syntax.BackupStatement:
		return s.runBackup(st)
	case *syntax.Explain:
		return s.explain(st)
	case *syntax.Drop:
		return s.drop(st)
	case *syntax.Rename:
		return s.rename(st)
	case *syntax.CreateSchema:
		return s.createSchema(st)
	case *syntax.DefineSequence:
		return s.defineSequence(st)
	case *syntax.DefineType:
		return s.defineType(st)
	case *syntax.ChangeRights:
		return s.changeRights(st)
	case *syntax.Comment:
		return s.comment(st)
	case *syntax.Lock:
		return s.lockTables(st)
	case *syntax.SetConstraints:
		return s.setConstraints(st)
	case *syntax.Prepare: // PostgreSQL's clients count on the error, and DuckDB's on none
		return orError(done("%s prepared", st.Name), s.session.set.named.add(st, s.session.set.login == nil))
	case *syntax.Cursor:
		if st.Op == syntax.Deallocate || st.Op == syntax.DeallocateAll {
			return orError(done("deallocated"), s.session.Deallocate(st.Name))
		}
	case *syntax.Set:
		if st.Uses.Name != "" {
			return s.use(st)
		}
		return s.setSettings(st)
	case *syntax.DefineRole:
		return s.defineRole(st)
	case *syntax.DropRole:
		return s.dropRoles(st)
	case *syntax.GrantRole:
		return s.grantRoles(st)
	case *syntax.Attach:
		return s.attach(st)
	case *syntax.Detach:
		return s.detach(st)
	case *syntax.ShowDatabases:
		return s.showDatabases(), nil
	case *syntax.AlterTable:
		return s.alter(st)
	case *syntax.DropIndex:
		return s.dropIndex(st)
	case *syntax.RenameIndex:
		return s.renameIndex(st)
	case *syntax.RestoreVersion:
		return s.restoreVersion(st)
	case *syntax.Undrop:
		return s.undrop(st)
	case *syntax.ShowGrants:
		return s.showGrants(st)
	case *syntax.ShowHistory:
		return s.showHistory(st)
	case *syntax.Vacuum:
		return s.vacuum(st)
	case *syntax.Describe:
		s.planner.mode = describing
		return s.describe(st)
	case *syntax.Summarize:
		return s.summarize(st)
	case *syntax.NoOp:
		if st.Warns {
			Warn(s.ctx, st.What+" has no effect: "+st.Why)
		}
		return done("nothing to do: %s", st.Why), nil
	case *syntax.ShowSchemas:
		return s.showSchemas(), nil
	case *syntax.Dump:
		return s.showDump(st)
	case *syntax.ShowTables:
		return s.showTables(st)
	case *syntax.ShowFunctions:
		return s.showFunctions(st), nil
	case *syntax.ShowNodes:
		return s.showNodes()
	case *syntax.ShowReplicas:
		return s.showReplicas()
	case *syntax.ShowChunks:
		return s.showChunks(st)
	case *syntax.ShowQueries:
		return s.showQueries(st)
	case *syntax.Kill:
		return s.killQuery(st)
	case *syntax.LeaveCluster:
		return s.leaveCluster()
	case *syntax.ForgetNodes:
		return s.forgetNodes(st)
	case *syntax.ForgetLostRows:
		return s.forgetLostRows(st)
	}
	if r, err := s.session.Set(st); r != nil || err != nil {
		return r, err
	}
	return nil, sqlstate.Errorf(sqlstate.FeatureNotSupported, "%s is not possible here", st.Properties().Kind)
}

// boundPlan returns the bound plan of a query, not yet optimized.
func (s *statement) boundPlan(q *syntax.Query) (plan.Node, error) {
	b, err := s.bindWithWarnings(q)
	if err != nil {
		return nil, err
	}
	return b.Plan, nil
}

// bindWithWarnings is bindTables, and adds the warnings to those of s.
func (s *statement) bindWithWarnings(q *syntax.Query) (*sql.Bound, error) {
	b, err := s.bindTables(q)
	if err == nil {
		Warn(s.ctx, b.Warnings...)
		s.warnOfFiles()
	}
	return b, err
}

// optimized makes a bound plan ready to run.
func (s *statement) optimized(n plan.Node) (plan.Node, error) {
	n, err := s.planner.optimize(s.ctx, n)
	if err != nil {
		return nil, err
	}
	Warn(s.ctx, crossJoinWarnings(n)...)
	return n, nil
}

// optimizedResult is optimized for a plan whose rows go to a user or a file.
func (s *statement) optimizedResult(bound plan.Node) (resultPlan, error) {
	p, err := s.withDisplayScales(bound, func(n plan.Node) (resultPlan, error) {
		return s.planner.optimizeResult(s.ctx, n)
	})
	if err == nil {
		Warn(s.ctx, crossJoinWarnings(p.root)...)
	}
	return p, err
}

// query runs q for a statement that uses its rows.
func (s *statement) query(q *syntax.Query) (*Result, error) {
	n, err := s.boundPlan(q)
	if err != nil {
		return nil, err
	}
	return s.rowsOf(n, func() {})
}

// rowsOf runs a bound plan. It calls end when the rows are computed.
func (s *statement) rowsOf(bound plan.Node, end func()) (*Result, error) {
	p, err := s.resultPlanOf(bound)
	if err != nil {
		return nil, err
	}
	return s.planner.start(s.ctx, p, end), nil
}

// resultPlanOf is optimizedResult, but faster for a whole table.
func (s *statement) resultPlanOf(bound plan.Node) (resultPlan, error) {
	isRewritten := func(k sqltype.Kind) bool { return k.Of.IsTime() || k.AnyScale }
	scan, whole := bound.(*plan.Scan)
	if whole && !scan.AsNumbers && !slices.ContainsFunc(plan.Kinds(bound), isRewritten) { // the optimizer would change nothing
		return newResultPlan(bound, bound, nil), nil
	}
	return s.optimizedResult(bound)
}

func (s *statement) loadFile(st *syntax.Load) (*Result, error) {
	if st.ReadsEachFile() {
		return s.loadEach(st)
	}
	var in input.Files
	var err error
	switch client := s.session.Client; {
	case client != nil && st.FromNode && st.Path.Name == "-":
		err = errors.New("- is standard input, and a node has none: name a file")
	case client != nil && st.FromNode:
		in, err = s.core.loader.Locator.Files(s.ctx, &client.Folders, st.Path.Name)
	case client != nil && client.Files != nil:
		in, err = client.Files.input(s.ctx)
		st = new(*st)
		st.FromAll = false // only this node has the files
	case client != nil:
		in, err = client.input(s.ctx)
	default:
		in, err = s.core.loader.Locator.Files(s.ctx, nil, st.Path.Name)
	}
	if err != nil {
		return nil, s.at(st.Path, err)
	}
	if !st.Append {
		return s.loadNewTable(st, in)
	}
	return s.inserting(st.Table, false, func(tx *cluster.Tx, name string) (*Result, error) {
		st := new(*st)
		subset, err := s.bindList(tx, name, st)
		if err != nil {
			return nil, err
		}
		s.consumes = true
		s.warnOfEarlyExpiry(name, s.now().LoggedSchema(name))
		return s.loadInput(st, name, in, subset)
	})
}

// copyRows returns the rows that a COPY writes. It calls end when they are computed. If there are
// many, the nodes may write the file to sink instead, unless that is nil.
func (s *statement) copyRows(st *syntax.Copy, sink FileSink, end func()) (*Result, error) {
	n, err := s.exportPlan(s.session.CopyOf(st))
	if err != nil {
		return nil, err
	}
	p, err := s.resultPlanOf(n)
	if err != nil {
		return nil, err
	}
	if s.session.Client == nil && st.Format.IsParallel() {
		p = p.forCopy(s.session.CopyOf(st))
	}
	if e := s.newSharedExport(s.session.CopyOf(st), p, sink); e != nil {
		return e.start(columnfile.Copying(s.ctx), s.planner, p, end)
	}
	return s.planner.start(columnfile.Copying(s.ctx), p, end), nil
}

func (s *statement) copyTo(st *syntax.Copy) (*Result, error) {
	var sink FileSink
	file := NewEncodedFile(s.ctx, st)
	if file != nil {
		sink = file
		defer file.Reset()
	}
	rows, err := s.copyRows(st, sink, func() {})
	if err != nil {
		return nil, err
	}
	defer rows.Close()
	rows.End = nil // see streamingFiles
	rows.SetDialect(s.session.Settings().Dialect)
	r, err := rows.Export(s.ctx, s.session.CopyOf(st), file, s.core.Runner.ThreadsFor(s.ctx))
	if err != nil && rows.Err() == nil {
		err = s.at(st.Path, err)
	}
	return r, err
}

// scan returns a table, and a plan that reads it.
func (s *statement) scan(ref syntax.Ref) (t plan.Table, n plan.Node, err error) {
	err = s.planner.lookUp(func() error {
		if ref.File {
			t, err = s.planner.File(s.ctx, sql.FileRef{Path: ref.Name})
		} else {
			t, err = s.planner.Table(s.ctx, sql.TableRef{Name: ref.Name})
		}
		if err == nil {
			n, err = s.planner.Scan(s.ctx, t)
		}
		return err
	})
	if err != nil {
		return nil, nil, s.at(ref, err)
	}
	return t, n, nil
}

// at adds the position of ref in the statement to err. If a table does not exist, it adds the
// nearest name as a hint.
func (s *statement) at(ref syntax.Ref, err error) error {
	if errors.As(err, new(*syntax.Error)) || s.ctx.Err() != nil {
		return err
	}
	if errors.Is(err, cluster.ErrReplaced) {
		how := "dropped or replaced"
		if s.yields {
			how = "altered, " + how
		}
		return syntax.NewError(s.text, ref.Pos, fmt.Sprintf("table %s was %s meanwhile", ref.Name, how), "", err)
	}
	kind, _ := names.KindOf(ref.Name)
	if errors.Is(err, cluster.ErrNoTable) && !ref.File {
		code, hint := map[names.Kind]string{names.Schema: sqlstate.InvalidSchemaName, names.Type: sqlstate.UndefinedObject}[kind], ""
		if kind == names.Table {
			hint = sql.NoTableHint(ref.Name, append(s.planner.AttachedNames(s.ctx, ref.Name), s.planner.Names()...))
		} else if kind == names.Macro {
			hint = "SHOW FUNCTIONS lists the macros, too"
		}
		return syntax.NewCodedError(cmp.Or(code, sqlstate.UndefinedTable), s.text, ref.Pos,
			"unknown "+kind.String()+" "+ref.Name, hint, err)
	}
	if errors.Is(err, cluster.ErrTableExists) {
		code := map[names.Kind]string{names.Type: sqlstate.DuplicateObject}[kind]
		return syntax.NewCodedError(code, s.text, ref.Pos, fmt.Sprintf("%s %s exists already", kind, ref.Name), "", err)
	}
	return syntax.NewError(s.text, ref.Pos, err.Error(), "", err)
}

// inStoredSQL returns an error in the text of an object with the name of that. Its position goes,
// because it is not in the user's statement.
func inStoredSQL(object string, err error) error {
	if e := (*syntax.Error)(nil); errors.As(err, &e) {
		return syntax.NewCodedError(sqlstate.Of(err), "", -1, object+": "+e.Msg, e.Hint, e.Err)
	}
	return err
}
