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
// which must all be started with the same files. Node 0 reads the files and prints; if it dies, the
// next node retries. With -dir the tables are kept, and need not be loaded the next time.
// README.md has the commands.
package main

import (
	"context"
	"errors"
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

// Run runs on every node. Node 0 starts the search. All nodes hold chunks of the commits, and
// search them.
func (a *finder) Run(ctx context.Context, node *app.Node) error {
	if node.Index() != 0 {
		return nil
	}
	return a.search(ctx, node)
}

// search makes the tables that do not exist, searches, and prints the result.
func (a *finder) search(ctx context.Context, node *app.Node) error {
	s := &search{committers: a.committers, keepUnknown: a.keepUnknown}
	for _, t := range []struct {
		table      **engine.DataFrame
		name, file string
		columns    []engine.LoadColumn
	}{
		{&s.users, "users", a.users, ids("uid")},
		{&s.projects, "projects", a.projects, ids("pid")},
		{&s.commits, "commits", a.commits, ids("pid", "author", "committer")},
	} {
		var err error
		if *t.table, err = a.load(ctx, node.Engine(), t.name, t.file, t.columns); err != nil {
			return err
		}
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

// ids returns columns of ids with these names.
func ids(names ...string) (columns []engine.LoadColumn) {
	for _, n := range names {
		columns = append(columns, engine.LoadColumn{Name: n, Type: engine.Int, Typed: true})
	}
	return columns
}

// load returns a table. If there is none, it makes the table from a file.
func (a *finder) load(ctx context.Context, eng *engine.Engine, name, file string, columns []engine.LoadColumn) (*engine.DataFrame, error) {
	tables, err := eng.Tables(ctx)
	if err != nil {
		return nil, err
	}
	for _, t := range tables {
		if t.Name == name {
			return engine.FromTable(eng, name), nil
		}
	}
	if file == "" {
		return nil, errors.New("a file of " + name + " is needed: -" + name + " FILE")
	}
	start := time.Now()
	if _, err := eng.Load(ctx, name, file, engine.LoadOptions{Columns: columns}); err != nil {
		return nil, err
	}
	fmt.Fprintf(a.notes, "%s loaded in %v\n", name, time.Since(start).Round(time.Millisecond))
	return engine.FromTable(eng, name), nil
}

// Recover continues without the nodes that died, because others have copies of their chunks. If all
// nodes before this one have died, this one searches from the beginning. That costs less than
// saving the result after each degree.
func (a *finder) Recover(ctx context.Context, node *app.Node, lost []int) error {
	fmt.Fprintf(a.notes, "going on without nodes %v\n", lost)
	if first := slices.Min(node.Alive()); first == node.Index() && slices.Min(lost) < first {
		return a.search(ctx, node)
	}
	return nil
}
