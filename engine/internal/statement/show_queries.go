package statement

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/catalog"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/feature"
	"github.com/eau2db/eau2/internal/sorting"
	"github.com/eau2db/eau2/internal/system/activity"
	"github.com/eau2db/eau2/internal/system/schedule"
	"github.com/eau2db/eau2/internal/tables/names"
)

// The columns of SHOW QUERIES, and of SHOW ALL QUERIES. The latter has those that matter least in
// the middle, which a narrow terminal leaves out.
var (
	queryColumns = []column.Field{
		{Name: "id", Type: column.String}, {Name: "node", Type: column.String}, {Name: "client", Type: column.String},
		{Name: "seconds", Type: column.Float}, {Name: "memory", Type: column.Int},
		{Name: "statement", Type: column.String}, {Name: "waiting", Type: column.String},
	}
	workColumns = []column.Field{
		{Name: "id", Type: column.String}, {Name: "blocked_by", Type: column.String},
		{Name: "waiting", Type: column.String}, {Name: "kind", Type: column.String}, {Name: "holds", Type: column.String},
		{Name: "memory", Type: column.Int}, {Name: "seconds", Type: column.Float}, {Name: "node", Type: column.String},
		{Name: "client", Type: column.String}, {Name: "statement", Type: column.String},
	}
)

// What work waits for, besides a schedule.Reason.
const forLock, forClient = "lock", "client"

func (s *statement) showQueries(st *syntax.ShowQueries) (*Result, error) {
	all := s.core.allActivity(s.ctx)
	if err := s.ctx.Err(); err != nil {
		return nil, err
	}
	for i, m := range all.members {
		if all.errs[i] != nil {
			Warn(s.ctx, fmt.Sprintf("node %s (%s) does not answer, so its statements are missing", m, m.Addr))
		} else if st.All && cluster.AnyLacks(all.members[i:i+1], feature.Activity) {
			Warn(s.ctx, fmt.Sprintf("node %s runs an older release, so its transactions and locks are missing", m))
		}
	}
	var shown []activity.Place
	for at, e := range all.entries {
		if (st.All || isQuery(e)) && s.session.seesWorkOf(s.ctx, catalog.RoleID(e.User)) {
			shown = append(shown, at)
		}
	}
	sorting.Stable(shown, func(a, b activity.Place) int { return cmp.Compare(all.at(b).Seconds, all.at(a).Seconds) })
	columns, rowOf := queryColumns, all.queryRow
	if st.All {
		columns, rowOf = workColumns, all.workRow
	}
	var rows [][]any
	for _, at := range shown {
		client := all.at(at).Client
		if user, ok := s.core.Roles(s.ctx).ByID(catalog.RoleID(all.at(at).User)); ok {
			client = user.Name + "@" + client
		}
		rows = append(rows, rowOf(at, client))
	}
	return table(columns, rows...), nil
}

// queryRow returns the values of queryColumns.
func (all *clusterActivity) queryRow(at activity.Place, client string) []any {
	e := all.at(at)
	return []any{
		all.id(at.Node, e.Number), all.members[at.Node].String(), orNull(client), shownSeconds(e),
		all.nodes[at.Node].Memory[e.Order], e.Text, orNull(all.waitOf(at)),
	}
}

func shownSeconds(e activity.Entry) float64 { return math.Round(e.Seconds*1000) / 1000 }

func orNull(text string) any {
	if text == "" {
		return nil
	}
	return text
}

// workRow returns the values of workColumns.
func (all *clusterActivity) workRow(at activity.Place, client string) []any {
	e, memory := all.at(at), int64(0)
	for _, node := range all.nodes {
		memory += node.Memory[e.Order]
	}
	kind, waiting := string(e.Kind), all.waitOf(at)
	if e.Transaction != 0 {
		kind += " of " + all.id(at.Node, e.Transaction)
	}
	if e.AwaitsLock() {
		waiting = describeLock(e.Awaits)
	} else if waiting == "" && e.AwaitsClient {
		waiting = fmt.Sprintf("%s for %.0f s", forClient, e.Waited)
	}
	var blockers []string
	for _, p := range all.blockers[at] {
		blockers = append(blockers, all.id(p.Node, all.at(p).Number))
	}
	return []any{
		all.id(at.Node, e.Number), orNull(listOf(blockers)), orNull(waiting), kind, orNull(listOf(describeHeld(e.Holds))),
		memory, shownSeconds(e), all.members[at.Node].String(), orNull(client), orNull(names.Show(e.Text)),
	}
}

// describeLock leaves out the node, since the locks of all nodes on a table are one to users.
func describeLock(l activity.Lock) string {
	if l.Subject == "" {
		return l.Kind + " " + forLock
	}
	return l.Kind + " " + forLock + " on " + names.Show(l.Subject)
}

// describeHeld returns the subjects of locks, each with its kinds: sales (change, write).
func describeHeld(locks []activity.Lock) (texts []string) {
	kinds := map[string][]string{}
	for _, l := range locks {
		kinds[l.Subject] = append(kinds[l.Subject], l.Kind)
	}
	for subject, all := range kinds {
		texts = append(texts, fmt.Sprintf("%s (%s)", names.Show(cmp.Or(subject, "cluster")), listOf(all)))
	}
	return texts
}

// maxListed is the number of blockers or locks that a row of SHOW ALL QUERIES names.
const maxListed = 20

// listOf returns the different texts in order.
func listOf(texts []string) string {
	slices.Sort(texts)
	texts = slices.Compact(texts)
	if len(texts) > maxListed {
		return fmt.Sprintf("%s and %d more", strings.Join(texts[:maxListed], ", "), len(texts)-maxListed)
	}
	return strings.Join(texts, ", ")
}

// waitOf returns what some work waits for on any node, or "". The longer kinds of waits come first.
func (all *clusterActivity) waitOf(at activity.Place) string {
	e := all.at(at)
	if e.AwaitsLock() {
		return forLock
	}
	for _, reason := range []schedule.Reason{schedule.ForMemory, schedule.ForThread} {
		if all.nodes[at.Node].Waiting[e.Order] == reason {
			return string(reason)
		}
		for i, m := range all.members {
			if all.nodes[i].Waiting[e.Order] == reason {
				return fmt.Sprintf("%s on %s", reason, m)
			}
		}
	}
	return ""
}
