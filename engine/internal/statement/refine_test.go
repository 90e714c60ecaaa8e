package statement

import (
	"context"
	"errors"
	"fmt"
	"testing"

	"github.com/eau2db/eau2/cluster"
)

func TestAKilledCommitKeepsItsUnknownOutcome(t *testing.T) {
	ctx, cancel := context.WithCancelCause(t.Context())
	cancel(ErrKilled)
	for _, cause := range []error{context.Canceled, context.DeadlineExceeded} {
		if err := Refine(ctx, fmt.Errorf("%w: %w", cluster.ErrUnknownOutcome, cause)); !errors.Is(err, cluster.ErrUnknownOutcome) {
			t.Errorf("after %v the error is %v", cause, err)
		}
	}
}
