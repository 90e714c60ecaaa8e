package cluster

import (
	"context"
	"errors"
	"testing"

	"github.com/eau2db/eau2/internal/system/task"
)

// panicking is a Handler that cannot receive anything.
type panicking struct{ Handler }

func (panicking) Merge([]Entry) error { return nil }
func (panicking) Entries() []Entry    { return nil }

func TestAPanicOfTheReceiverIsAnErrorOfTheSender(t *testing.T) {
	m := NewMesh()
	var nodes []Network
	for _, id := range []string{"a", "b"} {
		n, err := m.join(id, id)
		if err == nil {
			err = n.Serve(t.Context(), panicking{})
		}
		if err != nil {
			t.Fatal(err)
		}
		nodes = append(nodes, n)
	}
	to, err := nodes[0].Send(context.Background(), "b", "any", nil)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := to.Finish(); !errors.As(err, new(*task.Panic)) {
		t.Errorf("error %v", err)
	}
}
