package statement

import (
	"cmp"
	"errors"
	"time"

	"github.com/eau2db/eau2/cluster"
	"github.com/eau2db/eau2/engine/internal/sql/syntax"
	"github.com/eau2db/eau2/internal/system/task"
)

// A retryReason reports whether an attempt that has ended with err, which may be nil, must be
// repeated. Each applies to the smallest part of a statement that can mend it:
//
//	isConflict      the transaction of a statement outside BEGIN
//	isNewDependent  the plan of a DROP or RENAME
//	fileNeedsRerun  a query that streams a file
//	isInterrupted   the whole statement outside BEGIN
type retryReason func(err error) bool

// retry calls attempt for as long as there is a reason. In between, it takes back the warnings and
// the changes of the transaction.
func (s *statement) retry(reason retryReason, attempt func() (*Result, error)) (*Result, error) {
	undo := func() {}
	if tx := cluster.TxOf(s.ctx); tx != nil {
		before := tx.Savepoint()
		defer tx.Release(before)
		undo = func() { tx.RollbackTo(before) }
	}
	var limit task.RestartLimit
	for warned := s.countWarnings(); ; s.keepWarnings(warned) {
		r, err := attempt()
		if !reason(err) {
			return r, err
		} else if s.ctx.Err() != nil {
			return nil, cmp.Or(err, s.ctx.Err())
		}
		if err := limit.Check(err); err != nil {
			return nil, err
		}
		undo()
	}
}

func (s *statement) isConflict(err error) bool {
	return errors.Is(err, cluster.ErrConflict) && !errors.Is(err, errLostPrerequisite) && !s.consumes
}

func isNewDependent(err error) bool { return errors.Is(err, errNewDependent) }

func (s *statement) fileNeedsRerun(err error) bool { return s.planner.tables.files.Ended(err) }

// retryTime is how long after its first failure a write is retried while nodes are unavailable.
const retryTime = 6 * time.Second

// isInterrupted returns the reason for a statement that has lost a node, its schema or a role, or
// whose table others have replaced. It has changed nothing then. After the loss of a node, the
// reason waits for a change of the members.
func (s *statement) isInterrupted(p syntax.Properties) retryReason {
	changed, failed := s.core.Node.Changed(), time.Time{}
	hasInput := s.session.Client == nil || !p.Uploads
	return func(err error) bool {
		if err == nil || s.session.Tx.Open() {
			return false
		} else if errors.Is(err, errLostPrerequisite) {
			return hasInput && !s.consumes
		}
		s.retrying = p.RetryOnConflict && (errors.Is(err, cluster.ErrReplaced) || s.isConflict(err))
		if s.retrying {
			return true
		}
		failed = cmp.Or(failed, time.Now())
		if !errors.Is(err, cluster.ErrUnavailable) || !p.Retryable || !hasInput || time.Since(failed) > retryTime {
			return false
		}
		select {
		case <-changed:
		case <-time.After(200 * time.Millisecond):
		case <-s.ctx.Done():
		}
		changed = s.core.Node.Changed()
		return true
	}
}
