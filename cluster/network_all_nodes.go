package cluster

import (
	"context"
	"errors"
	"fmt"

	"github.com/eau2db/eau2/internal/system/task"
)

// needAllNodes returns an error that names a missing node, if there is one.
func (n *Node) needAllNodes() error {
	if n.net == nil && n.hasPeers() {
		if members, _ := n.storedMembers(); members > 1 {
			return errNotServed
		}
	}
	if missing := n.missing(); len(missing) > 0 {
		return errMissing(missing[0], fmt.Errorf("%w: start it, or an empty node with its name and address", ErrUnavailable))
	}
	return nil
}

var errNotServed = fmt.Errorf("in a cluster this needs every node, and the directory belongs to one of several: "+
	"%w while it is opened alone, so serve it, and connect to the cluster", ErrUnavailable)

func errMissing(m Member, err error) error {
	return fmt.Errorf("in a cluster this needs every node: %w", atMember(m, err))
}

// askAll sends a request to members, and calls f with each answer.
func (n *Node) askAll(ctx context.Context, members []Member, kind string, request []byte, f func(reply []byte) error) error {
	var g task.Group
	for _, m := range members {
		g.Go(func() error {
			b, err := n.call(ctx, m, kind, request)
			if err == nil {
				return atMember(m, f(b))
			} else if errors.Is(err, ErrUnavailable) {
				return errMissing(m, err)
			}
			return atMember(m, err)
		})
	}
	return g.Wait()
}
