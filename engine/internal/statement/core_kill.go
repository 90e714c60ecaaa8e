package statement

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine/internal/catalog"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/system/activity"
	"github.com/eau2db/eau2/internal/tables/access"
)

// killQuery ends a statement or other work, on whichever node it runs.
func (s *statement) killQuery(st *syntax.Kill) (*Result, error) {
	id := strings.ToLower(st.ID)
	first := strings.TrimRight(id, "0123456789")
	number, _ := strconv.Atoi(id[len(first):]) // no work has the number 0
	killed := false
	if nodes := s.core.membersWithPrefix(first); len(nodes) == 1 {
		err := s.checkKill(nodes[0], number)
		if err == nil {
			killed, err = s.core.killAt(s.ctx, nodes[0], number)
		}
		if err != nil {
			return nil, err
		}
	}
	if !killed {
		return nil, syntax.NewError(s.text, st.Pos, fmt.Sprintf("no statement %s is running", st.ID),
			"SHOW QUERIES lists those that are", nil)
	}
	return done("%s killed", st.ID), nil
}

// checkKill returns an error unless s may end the work with a number on a node.
func (s *statement) checkKill(m cluster.Member, number int) error {
	if s.session.IsSuperuser(s.ctx) {
		return nil
	}
	node, err := s.core.activityOf(s.ctx, m)
	for _, e := range node.Entries {
		if e.Number == number {
			return s.session.checkEndsWorkOf(s.ctx, catalog.RoleID(e.User))
		}
	}
	return cmp.Or(err, access.Deniedf("none of your statements has this id"))
}

func (c *Core) killAt(ctx context.Context, m cluster.Member, number int) (killed bool, err error) {
	if m.ID == c.Node.ID() {
		return c.kill(number)
	}
	err = c.Node.Fetch(ctx, m, kindKill, cluster.Encode(number), func(b []byte) error { return cluster.Decode(b, &killed) })
	return killed, err
}

// kill ends the work with a number on this node, and reports whether there is such work.
func (c *Core) kill(number int) (bool, error) {
	w := c.Node.Activity().Find(number)
	if w == nil {
		return false, nil
	} else if w.Kind == activity.Session && w.Abort == nil {
		return false, errors.New("this session is in the node's own process, so only that can release its advisory lock")
	}
	w.Kill(ErrKilled)
	return true, nil
}
