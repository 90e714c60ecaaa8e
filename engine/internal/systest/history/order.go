package history

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
)

// version is a list as an operation has read it.
type version struct {
	list   []int
	reader *op
}

// checkOrders checks that of any two lists of a key one begins with the other. The longest gives
// the order of the writers, which it adds to the graph.
func (c *checker) checkOrders() {
	for _, o := range c.ops {
		for _, s := range o.steps {
			for _, r := range s.reads {
				if !r.recovered && !c.forked(r.table, s.end) {
					c.compareLists(o, s, r)
				}
			}
		}
	}
	for _, v := range c.longest {
		writers := c.writers(v.list)
		for i := 1; i < len(writers); i++ {
			c.graph.add(writers[i-1], writers[i], writeWrite)
		}
	}
}

func (c *checker) compareLists(reader *op, s *step, r *read) {
	for _, row := range r.rows {
		list := slices.DeleteFunc(slices.Clone(row.list), func(element int) bool {
			e, written := c.elements[element]
			return !written || e.op == reader || e.op.outcome == aborted || !c.counts(reader, s.end, e)
		})
		key := tableKey{r.table, row.key}
		known := c.longest[key]
		common := min(len(list), len(known.list))
		if !slices.Equal(list[:common], known.list[:common]) {
			c.report(incompatibleOrder, []*op{known.reader, reader}, "key %d of %s was read as %v and as %v", row.key, r.table, known.list, list)
		} else if len(list) > common {
			c.longest[key] = version{list, reader}
		}
	}
}

// orderByTime adds to the graph that a change comes after those that were acknowledged before it
// began. It leaves out the edges that follow from others.
func (c *checker) orderByTime() {
	changes := slices.DeleteFunc(slices.Clone(c.ops), func(o *op) bool { return !c.changes[o] || o.outcome == aborted })
	slices.SortFunc(changes, func(a, b *op) int { return cmp.Compare(a.start(), b.start()) })
	for i, earlier := range changes {
		firstEnd := never // of its successors
		for _, later := range changes[i+1:] {
			if later.start() > firstEnd {
				break
			}
			if later.start() > earlier.end() {
				c.graph.add(earlier, later, realTime)
				firstEnd = min(firstEnd, later.end())
			}
		}
	}
}

// dependency says why one operation must come before another.
type dependency string

const (
	writeWrite dependency = "appended before"
	writeRead  dependency = "was seen by"
	readWrite  dependency = "did not see"
	realTime   dependency = "ended before"
)

// graph is the direct serialization graph of a history with mixed levels (Adya, Weak Consistency,
// 1999): only operations that read one snapshot must come before those that they did not see.
type graph struct {
	edges map[*op]map[*op]dependency
}

func newGraph() *graph { return &graph{edges: map[*op]map[*op]dependency{}} }

func (g *graph) add(from, to *op, why dependency) {
	if from == to {
		return
	}
	if g.edges[from] == nil {
		g.edges[from] = map[*op]dependency{}
	}
	g.edges[from][to] = cmp.Or(g.edges[from][to], why)
}

// after returns the operations that depend on o, in the order of the history.
func (g *graph) after(o *op) []*op {
	return slices.SortedFunc(maps.Keys(g.edges[o]), func(a, b *op) int { return a.id - b.id })
}

// onCycle returns an operation that is part of a cycle, or nil.
func (g *graph) onCycle(ops []*op) *op {
	open, done := map[*op]bool{}, map[*op]bool{}
	var visit func(o *op) *op
	visit = func(o *op) *op {
		if done[o] {
			return nil
		} else if open[o] {
			return o
		}
		open[o] = true
		for _, next := range g.after(o) {
			if found := visit(next); found != nil {
				return found
			}
		}
		done[o] = true
		return nil
	}
	for _, o := range ops {
		if found := visit(o); found != nil {
			return found
		}
	}
	return nil
}

// shortestCycle returns the operations of a shortest cycle through first, which must be on one.
func (g *graph) shortestCycle(first *op) []*op {
	before := map[*op]*op{}
	for queue := []*op{first}; before[first] == nil; queue = queue[1:] {
		for _, next := range g.after(queue[0]) {
			if before[next] == nil {
				before[next] = queue[0]
				queue = append(queue, next)
			}
		}
	}
	var cycle []*op
	for o := before[first]; o != first; o = before[o] {
		cycle = append(cycle, o)
	}
	cycle = append(cycle, first)
	slices.Reverse(cycle)
	return cycle
}

// checkCycles checks that the operations can be put in one order.
func (c *checker) checkCycles() {
	first := c.graph.onCycle(c.ops)
	if first == nil {
		return
	}
	cycle := c.graph.shortestCycle(first)
	var links []string
	for i, o := range cycle {
		next := cycle[(i+1)%len(cycle)]
		links = append(links, fmt.Sprintf("op %d %s op %d", o.id, c.graph.edges[o][next], next.id))
	}
	c.report(dependencyCycle, cycle, "%s", strings.Join(links, ", "))
}
