package statement

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/catalog"
	"github.com/eau2db/eau2/engine/internal/exec"
	"github.com/eau2db/eau2/engine/internal/function/aggregate"
	"github.com/eau2db/eau2/engine/internal/plan"
	"github.com/eau2db/eau2/engine/internal/plan/lower"
	"github.com/eau2db/eau2/engine/internal/sql"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/engine/internal/vector/loss"
	"github.com/eau2db/eau2/internal/match"
	"github.com/eau2db/eau2/internal/sqltext"
	"github.com/eau2db/eau2/internal/system/task"
	"github.com/eau2db/eau2/internal/tables/access"
	"github.com/eau2db/eau2/internal/tables/names"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

func (s *statement) describe(st *syntax.Describe) (*Result, error) {
	if st.Query != nil {
		var b *sql.Bound
		_, err := s.planner.tables.files.Describe(func() (err error) {
			b, err = s.planner.bind(s.ctx, st.Query, s.args)
			return err
		})
		if err != nil {
			return nil, err
		}
		n := b.Plan
		Warn(s.ctx, b.Warnings...)
		s.warnOfFiles()
		var rows [][]any
		kinds := plan.Kinds(n)
		for i, f := range n.Fields() {
			rows = append(rows, []any{f.Name, f.Type.String(), kindName(kinds.At(i))})
		}
		r := table([]column.Field{{Name: "column", Type: column.String}, {Name: "type", Type: column.String}, {Name: "kind", Type: column.String}}, rows...)
		return s.withTypeNames(r, plan.SchemaOf(n)), nil
	}
	isHidden := !st.Table.File && s.require(access.Select, names.Table, st.Table) != nil
	if isHidden || st.Create {
		s.planner.onlyDefinitions(s.planner.limited)
	}
	var t plan.Table
	var n plan.Node
	estimated, err := s.planner.tables.files.Describe(func() (err error) {
		t, n, err = s.scan(st.Table)
		return err
	})
	if err != nil {
		return nil, err
	}
	if estimated {
		s.warnOfFiles()
	}
	source, _ := n.(*plan.Scan)
	scan := source != nil && source.Table == t
	var scanned sqltype.Kinds
	if scan {
		source = lower.StoredScan(source)
		scanned = plan.Kinds(source)
	}
	fields, kinds := n.Fields(), plan.Kinds(n)
	if st.Create {
		return showCreate(s.ctx, s.now(), s.session.Settings().Dialect, t, n), nil
	}
	rows := make([][]any, len(fields))
	for i, f := range fields {
		rows[i] = []any{f.Name, f.Type.String(), nil, nil, nil, kindName(kinds.At(i))}
		if estimated || isHidden {
			continue
		}
		lo, hi, nulls := column.Null(f.Type), column.Null(f.Type), int64(0)
		least, most := true, true  // false if the value is not known, for example because strings are long
		counted := true            // false if a file does not tell the number of NULLs
		col, converted := i, false // true if the statistics are of another type
		if scan {
			col, converted = source.Cols[i], source.Field(i).Type != f.Type
		}
		for c := range t.Chunks() {
			st := t.ChunkStats(c, col)
			nulls += st.Nulls
			counted = counted && st.Rows > 0
			if st.Nulls < st.Rows || st.Rows == 0 {
				least, most = least && st.Min.Valid && !st.Loose, most && st.Max.Valid && !st.Loose
			}
			if st.Min.Valid && (!lo.Valid || st.Min.Compare(lo) < 0) {
				lo = st.Min
			}
			if st.Max.Valid && (!hi.Valid || st.Max.Compare(hi) > 0) {
				hi = st.Max
			}
		}
		stored, _ := t.(*cluster.Table)
		compute := converted || stored != nil && stored.Logged() && !(least && most) // the bounds may be those of deleted rows
		if scan && kinds.At(i).Collation().Shown() != column.NoKind {
			scale := plan.ScaleOf(t, i)
			compute = compute || counted && (scale == nil || !scale.Ordered() || scale.HasOdd())
		}
		if compute {
			if lo, hi, err = s.minMax(n, i, scanned.At(i)); err != nil {
				return nil, err
			}
			least, most = true, true
		}
		if counted && scan { // nobody knows what is in a view
			rows[i][2] = nulls
		}
		if kinds.At(i).Sub == sqltype.Blob {
			lo.Str, hi.Str = sqltype.BlobText(lo.Str), sqltype.BlobText(hi.Str)
		}
		if least && lo.Valid {
			rows[i][3] = lo.String()
		}
		if most && hi.Valid {
			rows[i][4] = hi.String()
		}
	}
	r := table([]column.Field{{Name: "column", Type: column.String}, {Name: "type", Type: column.String},
		{Name: "nulls", Type: column.Int}, {Name: "min", Type: column.String}, {Name: "max", Type: column.String},
		{Name: "kind", Type: column.String}}, rows...)
	return s.withTypeNames(r, declaredSchema(t, n)), nil
}

// declaredSchema returns the columns of n, which reads all of t, with their domains. t may be nil.
func declaredSchema(t plan.Table, n plan.Node) (declared sqltype.Schema) {
	columns := plan.SchemaOf(n)
	stored, ok := t.(*cluster.Table)
	if !ok || stored.View() != "" {
		return columns
	}
	for i, f := range columns.Columns {
		declared.Add(f.Name, columns.Type(i).AsDeclared(stored.Declaration(i).Name))
	}
	return declared
}

// withTypeNames returns r, which has a row for each of some columns, with the names of their types.
func (s *statement) withTypeNames(r *Result, columns sqltype.Schema) *Result {
	v := s.session.Settings().Dialect.Vocabulary()
	for i := range columns.Columns {
		r.Naming.Described = append(r.Naming.Described, sqltype.BriefName(columns.Type(i).ShownIn(v)))
	}
	return r
}

// kindName returns a kind as DESCRIBE shows it.
func kindName(k sqltype.Kind) any {
	if k.Of == column.NoKind && k.Sub != sqltype.NoSubtype {
		return k.Sub.String()
	}
	if k.Shown() == column.NoKind {
		return nil
	}
	return k.Type().Brief()
}

// minMax returns MIN and MAX of a column whose statistics do not tell them. The scan of
// n has it with the kind k.
func (s *statement) minMax(n plan.Node, col int, k sqltype.Kind) (lo, hi column.Value, err error) {
	x := plan.ColumnsOf(n)[col : col+1]
	ctx := loss.With(s.ctx, nil) // the queries are not the user's, and give no warnings
	both := plan.Grouped(&plan.Aggregate{Input: n, Names: []string{"min", "max"}, Aggs: []plan.Agg{
		{Func: aggregate.Min, Args: x, T: x[0].Type()}, {Func: aggregate.Max, Args: x, T: x[0].Type()},
	}})
	both, err = s.planner.optimize(ctx, lower.ForColumns(both, sqltype.Kinds{k, k}))
	if err == nil {
		err = exec.InOrder(ctx, both, s.core.Runner.Options(s.ctx), func(b *vector.Batch) error {
			lo, hi = k.SeenValue(b.Col(0).Value(0)), k.SeenValue(b.Col(1).Value(0))
			return nil
		})
	}
	return lo, hi, err
}

func (s *statement) showTables(st *syntax.ShowTables) (*Result, error) {
	var rows [][]any
	tables, err := s.tablesFrom(st.From)
	if err != nil {
		return nil, err
	}
	for _, t := range tables {
		own := names.Own(t.Name)
		t.Name = names.Show(t.Name)
		if !match.Name(st.Like, t.Name) && !match.Name(st.Like, own) {
			continue
		}
		row := []any{t.Name, t.Rows, len(t.Columns), t.Chunks, t.Bytes}
		if t.View != "" || t.Rows < 0 {
			row = []any{t.Name, nil, len(t.Columns), nil, nil}
		}
		if t.Columns == nil {
			row = []any{t.Name, nil, nil, nil, nil}
			if s.core.Node.Self().Name == "" && t.Problem != "" && t.Rows >= 0 { // other nodes may have all of it
				t.Problem += "; DROP TABLE removes it"
			}
		}
		if t.Problem != "" {
			Warn(s.ctx, t.Problem)
		}
		rows = append(rows, row)
	}
	r := table([]column.Field{{Name: "table", Type: column.String}, {Name: "rows", Type: column.Int},
		{Name: "columns", Type: column.Int}, {Name: "chunks", Type: column.Int}, {Name: "bytes", Type: column.Int}}, rows...)
	return r, nil
}

// tablesFrom returns the tables of a schema or database, or all if it has no name.
func (s *statement) tablesFrom(from syntax.Ref) ([]TableInfo, error) {
	database, schema := names.Split(from.Name)
	switch {
	case from.Name == "":
		return s.session.Tables(s.ctx), nil
	case s.core.attached.has(from.Name):
		return s.planner.listAttached(s.ctx, []string{from.Name}), nil
	case s.core.attached.has(database):
		return slices.DeleteFunc(s.planner.listAttached(s.ctx, []string{database}), func(t TableInfo) bool {
			_, own, _ := strings.Cut(names.SchemaOf(t.Name), ".")
			return t.Problem == "" && !names.SameSchema(own, schema)
		}), nil
	case s.catalog().FindSchema(schema) == "":
		return nil, s.noSchema(from)
	}
	all := strings.EqualFold(from.Name, names.Main) // main is also the name of the database
	return s.session.withoutStatistics(s.ctx, s.core.Stored(s.ctx, func(name string) bool {
		return s.session.lists(name) && (all || names.SameSchema(names.SchemaOf(name), schema))
	})), nil
}

func (s *statement) showChunks(st *syntax.ShowChunks) (*Result, error) {
	if _, err := s.nameOf(st.Table.Name); err != nil {
		return nil, s.at(st.Table, err)
	}
	t, _, err := s.scan(st.Table)
	if err != nil {
		return nil, err
	}
	holders, err := t.(*cluster.Table).Holders(s.ctx)
	if err != nil {
		return nil, err
	}
	var rows [][]any
	for c := range t.Chunks() {
		var names []string
		for _, m := range holders[c] {
			names = append(names, m.String())
		}
		slices.Sort(names)
		rows = append(rows, []any{c, t.ChunkRows(c), strings.Join(names, " ")})
	}
	return table([]column.Field{{Name: "chunk", Type: column.Int}, {Name: "rows", Type: column.Int}, {Name: "nodes", Type: column.String}}, rows...), nil
}

func (s *statement) showFunctions(st *syntax.ShowFunctions) *Result {
	var rows [][]any
	for _, f := range append(sql.Functions(), s.macros()...) {
		if match.Name(st.Like, f.Name) {
			rows = append(rows, []any{f.Name, f.Class, f.Usage, f.Doc})
		}
	}
	return table([]column.Field{{Name: "function", Type: column.String}, {Name: "class", Type: column.String},
		{Name: "usage", Type: column.String}, {Name: "does", Type: column.String}}, rows...)
}

func (s *statement) showNodes() (*Result, error) {
	h, err := s.core.Node.Health(s.ctx)
	if err != nil {
		return nil, err
	}
	log := s.core.Node.LogStatus()
	Warn(s.ctx, append(logWarnings(log), h.Warnings...)...)
	warnOfSick := func(m cluster.Member, problem string) {
		Warn(s.ctx, fmt.Sprintf("node %s is sick: %s", m, problem))
	}
	var rows [][]any
	for _, n := range h.Nodes {
		state := "up"
		if n.Err != nil {
			state = "silent"
		} else if n.Problem != "" {
			state = "sick"
			warnOfSick(n.Member, n.Problem)
		}
		var lag any
		if n.Err == nil && n.Role != "" {
			lag = n.Lag
		}
		rows = append(rows, []any{n.Member.String(), n.Addr, n.ID == s.core.Node.ID(), n.Chunks, n.Lacks, repairText(n), state, roleOrNull(n.Role), lag})
	}
	for _, n := range s.core.Node.Lost() {
		since := n.Since.UTC().Format(time.DateTime)
		state, reason := "dead", "dead since "+since
		if slices.Contains(h.Stalled, n.Member) {
			state, reason = "sick", "its disk hangs since "+since
			warnOfSick(n.Member, "its disk hangs, so the others go on without it")
		}
		rows = append(rows, []any{n.Member.String(), n.Addr, false, nil, nil, reason, state, roleOrNull(log.Roles[n.ID]), nil})
	}
	r := table([]column.Field{
		{Name: "node", Type: column.String}, {Name: "address", Type: column.String}, {Name: "here", Type: column.Bool},
		{Name: "chunks", Type: column.Int}, {Name: "lacks", Type: column.Int}, {Name: "repair", Type: column.String},
		{Name: "state", Type: column.String}, {Name: "role", Type: column.String}, {Name: "lag", Type: column.Int},
	}, rows...)
	return r, nil
}

func roleOrNull(role cluster.Role) any {
	if role == "" {
		return nil
	}
	return string(role)
}

// logWarnings says why the commit log takes no commits, if that is so.
func logWarnings(log cluster.LogStatus) []string {
	switch {
	case log.Voters == 0: // the log has not started
	case !log.HasMajority():
		return []string{fmt.Sprintf("there is no majority: %d of %s up, and changes need %d; queries, LOAD and plain INSERT go on",
			log.LiveVoters, plan.Plural(int64(log.Voters), "voter"), log.Voters/2+1)}
	case !log.HasLeader():
		return []string{"this node knows no leader: changes resume when the voters have elected one"}
	}
	return nil
}

func (s *statement) leaveCluster() (*Result, error) {
	if err := s.core.Node.Depart(s.ctx); err != nil {
		return nil, err
	}
	self := s.core.Node.Self()
	if s.core.Departed != nil {
		s.core.Departed()
	}
	return done("%s has left the cluster: other nodes have all that it had", self), nil
}

// repairText says what a node does about its missing chunks.
func repairText(n cluster.NodeHealth) string {
	r := n.Repair
	switch {
	case n.Err != nil:
		return "does not answer: " + n.Err.Error()
	case n.Problem != "":
		return n.Problem
	case n.Departing:
		return "leaves the cluster when others have its chunks"
	case r.Running:
		return fmt.Sprintf("%d of %s copied, %d bytes", r.Copied, plan.Plural(int64(r.ToCopy), "chunk"), r.Bytes)
	case r.Failed != "":
		first, more, _ := strings.Cut(r.Failed, "\n")
		if more != "" {
			first += fmt.Sprintf(", and %d more", 1+strings.Count(more, "\n"))
		}
		return "waits: " + first
	case n.Lacks > 0:
		return "waits until no node has joined or left for a while"
	}
	return "idle"
}

func (s *statement) showReplicas() (*Result, error) {
	h, err := s.core.Node.Health(s.ctx)
	if err != nil {
		return nil, err
	}
	var rows [][]any
	for _, t := range h.Tables {
		if names.Role.Has(t.Name) && t.Err == nil {
			continue
		} else if t.Err != nil {
			Warn(s.ctx, t.Err.Error())
			rows = append(rows, []any{names.Show(t.Name), nil, nil, nil, nil, nil})
			continue
		}
		rows = append(rows, []any{names.Show(t.Name), t.Chunks, t.Copies, t.Few, t.None, t.Surplus})
	}
	r := table([]column.Field{
		{Name: "table", Type: column.String}, {Name: "chunks", Type: column.Int}, {Name: "copies", Type: column.Int},
		{Name: "few", Type: column.Int}, {Name: "none", Type: column.Int}, {Name: "surplus", Type: column.Int},
	}, rows...)
	if s.core.Node.Clustered() {
		r.Message = faultTolerance(s.core.Node.LogStatus(), h)
	}
	return r, nil
}

// faultTolerance says how many more nodes may fail at once.
func faultTolerance(log cluster.LogStatus, h cluster.Health) string {
	nodes := h.FewestReplicas - 1
	why := "some chunks have " + plan.Plural(int64(h.FewestReplicas), "live replica")
	if log.Voters > 0 {
		majority, up := log.Voters/2+1, 0
		for _, n := range h.Nodes { // gossip takes some seconds to notice that a node is gone
			if n.Err == nil && (n.Role == cluster.RoleLeader || n.Role == cluster.RoleVoter) {
				up++
			}
		}
		nodes = min(nodes, up-majority)
		why += fmt.Sprintf(", and changes need %d of %s, with %d up", majority, plan.Plural(int64(log.Voters), "voter"), up)
	}
	if nodes < 0 {
		return "the cluster has lost more nodes than it survives: " + why
	}
	return "the cluster survives the loss of " + plan.Plural(int64(nodes), "node") + ": " + why
}

// TableInfo describes a table.
type TableInfo struct {
	Name    string
	Columns []column.Field
	Rows    int64 // -1 in an attached database, and without the privilege SELECT
	Chunks  int
	Bytes   int64
	View    string // the query of a view
	Problem string
}

// Tables returns all tables that s sees, ordered by their stored names, and then those of attached
// databases.
func (s *Session) Tables(ctx context.Context) []TableInfo {
	own := s.withoutStatistics(ctx, s.core.Stored(ctx, s.lists))
	if task.SkipsAttached(ctx) || s.isLimited(ctx) {
		return own
	}
	pl := s.core.newPlanner()
	defer pl.tables.release()
	return append(own, pl.listAttached(ctx, s.core.attached.names())...)
}

// Stored is Tables for the names in the catalogue that keep accepts. If it is nil, these are all,
// with those of other kinds of objects.
func (c *Core) Stored(ctx context.Context, keep func(name string) bool) []TableInfo {
	var infos []TableInfo
	_ = c.Node.Refresh() // the tables of the last statement stay readable after an error
	if tx := cluster.TxOf(ctx); tx != nil {
		_, _ = tx.LockBeforeRead(ctx) // after an error, COMMIT tries again
	}
	for _, name := range c.Node.SnapshotOf(ctx).Tables() {
		if names.Role.Has(name) || keep != nil && !keep(name) {
			continue
		}
		t, err := c.Node.Table(ctx, name)
		// It was dropped meanwhile, or ctx has ended.
		if errors.Is(err, cluster.ErrNoTable) || ctx.Err() != nil {
			continue
		}
		if err != nil {
			infos = append(infos, TableInfo{Name: name, Problem: err.Error()})
			continue
		}
		info := TableInfo{Name: name, Columns: sqltype.Schema{Columns: t.Fields(), Kinds: t.Kinds()}.Seen().Columns,
			Rows: t.Rows(), Chunks: t.Chunks(), Bytes: t.Bytes()}
		info.View = sqltext.Unmarked(catalog.DecodeView(t.View()).Query)
		if err := t.Damage(); err != nil {
			info.Problem = err.Error()
		}
		infos = append(infos, info)
		t.Release()
	}
	return infos
}
