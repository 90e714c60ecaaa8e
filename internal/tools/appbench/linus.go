package main

import (
	"context"
	"fmt"
	"io"
	"math/bits"
	"os"
	"strconv"

	"github.com/eau2db/eau2/docs/examples/linus/data"
)

const degrees = 7

var linus = application{
	name: "linus", generate: generateCommits, plain: searchCommits,
	args: []string{
		"-commits", data.CommitsFile, "-projects", data.ProjectsFile, "-users", data.UsersFile,
		"-from", strconv.Itoa(data.Linus), "-degrees", strconv.Itoa(degrees),
	},
}

func generateCommits(ctx context.Context, dir string, rows int) error {
	o := data.FullSize
	scale := float64(rows) / float64(o.Commits)
	o.Commits, o.Projects = rows, int(scale*float64(o.Projects))
	o.Users = max(int(scale*float64(o.Users)), data.Linus+1)
	return data.Write(ctx, dir, o)
}

// bitmap is a set of ids.
type bitmap []uint64

func (b bitmap) has(id uint32) bool { return int(id/64) < len(b) && b[id/64]&(1<<(id%64)) != 0 }

func (b *bitmap) add(id uint32) {
	for int(id/64) >= len(*b) {
		*b = append(*b, 0)
	}
	(*b)[id/64] |= 1 << (id % 64)
}

func (b bitmap) count() (n int) {
	for _, word := range b {
		n += bits.OnesCount64(word)
	}
	return n
}

// cutID returns the id in the first field of a row, and the fields after it.
func cutID(row []byte) (id uint32, rest []byte, err error) {
	i := 1
	for ; i < len(row) && row[i]-'0' <= 9; i++ {
		id = 10*id + uint32(row[i]-'0')
	}
	fits := i > 1 && i <= len("<999999999")
	if closed := i < len(row) && row[i] == '>'; !fits || !closed {
		return 0, nil, fmt.Errorf("%q does not begin with an id", row)
	}
	return id, row[i+1:], nil
}

func readIDs(path string) (ids bitmap, err error) {
	err = eachLine(path, func(row []byte) error {
		id, _, err := cutID(row)
		ids.add(id)
		return err
	})
	return ids, err
}

type commit struct{ project, author uint32 }

// readCommits returns the commits of known users to known projects. Like the example, it says how
// many ids are unknown.
func readCommits(users, projects bitmap) (commits []commit, err error) {
	var unknownUsers, unknownProjects bitmap
	dropped := 0
	err = eachLine(data.CommitsFile, func(row []byte) error {
		project, rest, err := cutID(row)
		if err != nil {
			return err
		}
		author, _, err := cutID(rest)
		hasProject, hasAuthor := projects.has(project), users.has(author)
		if hasProject && hasAuthor {
			commits = append(commits, commit{project, author})
			return err
		}
		dropped++
		if !hasProject {
			unknownProjects.add(project)
		}
		if !hasAuthor {
			unknownUsers.add(author)
		}
		return err
	})
	fmt.Fprintf(os.Stderr, "left out: %d projects and %d users that only commits name, %d of them\n",
		unknownProjects.count(), unknownUsers.count(), dropped)
	return commits, err
}

// searchCommits is the plain search.
func searchCommits(out io.Writer) error {
	knownUsers, err := readIDs(data.UsersFile)
	if err != nil {
		return err
	}
	knownProjects, err := readIDs(data.ProjectsFile)
	if err != nil {
		return err
	}
	commits, err := readCommits(knownUsers, knownProjects)
	if err != nil {
		return err
	}
	users, projects := make(bitmap, len(knownUsers)), make(bitmap, len(knownProjects))
	users.add(data.Linus)
	for degree := 1; degree <= degrees; degree++ {
		for _, c := range commits {
			if users.has(c.author) {
				projects.add(c.project)
			}
		}
		for _, c := range commits {
			if projects.has(c.project) {
				users.add(c.author)
			}
		}
		fmt.Fprintf(out, "%d\t%d\t%d\n", degree, projects.count(), users.count())
	}
	return nil
}
