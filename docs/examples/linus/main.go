// Command linus finds how many projects and users are within some degrees of one user of a version
// control system. A project is reached if a reached user authored a commit to it. A user is reached
// if they authored a commit to a reached project.
//
//	linus -commits commits.sor -projects projects.sor -users users.sor -from 4967 -degrees 7
//
// The files contain users (uid, name), projects (pid, name) and commits (pid, author, committer).
// Ids are INTs, in any order and as far apart as you like. The program prints one line for each
// degree, separated by tabs: the degree, and the numbers of projects and users reached so far,
// including the first user. Ids that only commits name are left out, and their number is printed;
// with -keep-unknown they count like the others. With -committers, committers count like authors.
//
// With -local N the search runs on N nodes in this process. With -nodes N it runs on N processes,
// which must all be started with the same files. Each loads its share of them. Node 0 prints; if it
// dies, the next node retries. With -dir the tables are kept, and need not be loaded the next time.
// README.md has the commands.
package main

import (
	"context"
	"flag"
	"fmt"
	"io"
	"os"
	"slices"
	"time"

	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/app"
)

func main() {
	a := &finder{out: os.Stdout, notes: os.Stderr}
	flag.StringVar(&a.commits, "commits", "", "SoR file of commits: pid, author's uid, committer's uid")
	flag.StringVar(&a.projects, "projects", "", "SoR file of projects: pid, name")
	flag.StringVar(&a.users, "users", "", "SoR file of users: uid, name")
	flag.Int64Var(&a.from, "from", 4967, "uid to start from")
	flag.IntVar(&a.degrees, "degrees", 7, "how far to go")
	flag.BoolVar(&a.committers, "committers", false, "count committers like authors")
	flag.BoolVar(&a.keepUnknown, "keep-unknown", false, "also count ids that only commits name")
	app.Main(a)
}

// finder searches when it runs.
type finder struct {
	out, notes               io.Writer
	commits, projects, users string
	from                     int64
	degrees                  int
	committers, keepUnknown  bool
}

// Run runs on every node. All load their shares of the files. Then node 0 starts the search, and
// all search the chunks of the commits that they hold.
func (a *finder) Run(ctx context.Context, node *app.Node) error {
	for _, t := range []table{
		{"users", a.users, []string{"uid"}},
		{"projects", a.projects, []string{"pid"}},
		{"commits", a.commits, []string{"pid", "author", "committer"}},
	} {
		if err := t.load(ctx, node, a.notes); err != nil {
			return err
		}
	}
	if node.Index() != 0 {
		return nil
	}
	return a.search(ctx, node.Engine())
}

// search searches the tables, and prints the result.
func (a *finder) search(ctx context.Context, eng *engine.Engine) error {
	s := &search{
		commits: engine.FromTable(eng, "commits"), users: engine.FromTable(eng, "users"),
		projects: engine.FromTable(eng, "projects"), committers: a.committers, keepUnknown: a.keepUnknown,
	}
	start := time.Now()
	err := s.run(ctx, a.from, a.degrees, func(degree int, all tagged) error {
		_, err := fmt.Fprintf(a.out, "%d\t%d\t%d\n", degree, all.projects.Len(), all.users.Len())
		return err
	})
	if err != nil {
		return err
	}
	fmt.Fprintf(a.notes, "%d degrees in %v\n", a.degrees, time.Since(start).Round(time.Millisecond))
	u, err := s.unknown(ctx)
	if err != nil {
		return err
	}
	if u != (unknown{}) {
		what := "left out"
		if a.keepUnknown {
			what = "counted"
		}
		fmt.Fprintf(a.notes, "%s: %d projects and %d users that only commits name, %d of them\n", what, u.projects, u.users, u.commits)
	}
	return nil
}

// Recover continues without the nodes that died, because others have copies of their chunks. If all
// nodes before this one have died, this one searches from the beginning. That costs less than
// saving the result after each degree.
func (a *finder) Recover(ctx context.Context, node *app.Node, lost []int) error {
	fmt.Fprintf(a.notes, "going on without nodes %v\n", lost)
	if first := slices.Min(node.Alive()); first == node.Index() && slices.Min(lost) < first {
		return a.search(ctx, node.Engine())
	}
	return nil
}
