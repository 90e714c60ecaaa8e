package statement

import (
	"context"
	"fmt"
	"sync"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/engine/internal/files/source"
	"github.com/eau2db/eau2/engine/internal/pg/pgcatalog"
	"github.com/eau2db/eau2/engine/internal/sql"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/tables/access"
	"github.com/eau2db/eau2/internal/tables/timetravel"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// planner turns the queries of one attempt of a statement into plans that can run. For the binder,
// it resolves names and checks the rights of the session. For the optimizer, it runs the steps. For
// the plan cache, it records what a plan depends on.
type planner struct {
	core    *Core
	session *Session
	tables  Tables
	memory  *exec.Memory
	mode    mode
	steps   []*step // the steps that EXPLAIN shows

	// These settings stay as they were when the attempt began.
	strict    bool
	zone      zoneSettings
	variables []syntax.Arg

	// These fields decide what a query may read.
	limited              bool  // see Session.isLimited
	forUpdate            bool  // tables need UPDATE, too
	unchecked            bool  // tables need no privileges
	hidesRows            bool  // see onlyDefinitions
	noFiles, noNodeFiles error // why File fails, or nil

	// These fields record what the binder has asked for.
	asked       []askedTable
	uncacheable bool                    // the plan also depends on files, steps or missing tables
	hasSequence bool                    // the statement uses one
	point       *timetravel.Point       // the last AT (…) after a table of the engine, or nil
	catalog     *pgcatalog.Catalog      // nil until the statement uses it
	calls       map[string]column.Value // see FirstValue
	assigned    assignments             // the calls of set_config

	versionEnums map[*cluster.Table]map[string]sqltype.Type // see VersionEnums

	// These fields serve the functions of sequences.
	generatesFor string     // the id of the table whose identity column the statement may fill, or ""
	usesTx       bool       // functions use the transaction, so the plan must end with the statement
	txUse        sync.Mutex // lets such functions take turns
}

var _ sql.Runner = (*planner)(nil)

// mode says how much of a statement runs.
type mode uint8

const (
	executing  mode = iota
	analyzing       // everything runs and is measured, for EXPLAIN ANALYZE
	describing      // only the steps that the binder needs run
	planning        // steps are only planned, as for EXPLAIN
)

// hasEffects reports whether functions such as NEXTVAL may change something.
func (m mode) hasEffects() bool { return m == executing || m == analyzing }

// newPlanner returns a planner for the engine's own queries. The caller must release its tables.
func (c *Core) newPlanner() *planner {
	return &planner{
		core: c, session: c.local,
		tables: Tables{core: c, named: map[string]source.Table{}, files: source.Files{Cache: c.files}},
	}
}

// newPlanner returns the planner of a statement of s, which refuses files if s may not read any.
func (s *Session) newPlanner(ctx context.Context) *planner {
	pl, settings := s.core.newPlanner(), s.Settings()
	pl.session, pl.memory = s, exec.MemoryOf(ctx, s.Memory)
	pl.strict, pl.variables = settings.Strict, settings.Variables
	pl.zone = zoneSettings{settings.Zone(), s.set.login != nil}
	pl.limited, pl.unchecked = s.isLimited(ctx), s.unchecked
	pl.tables.tx, pl.tables.texts.memory = cluster.TxOf(ctx), pl.memory
	if IsReadOnly(ctx) {
		pl.noFiles, pl.noNodeFiles = errOnlyTables, errOnlyTables
	} else if s.Client != nil {
		pl.noFiles, pl.tables.files.Folders = ErrClientFile, &s.Client.Folders
		if s.Principal.ReadOnly {
			pl.noNodeFiles = fmt.Errorf("%w: a file of the node needs a token that may write", access.ErrDenied)
		}
	}
	return pl
}
