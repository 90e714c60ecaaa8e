package statement

import (
	"errors"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/eau2db/eau2/cluster"
)

func TestNestedRestartsEndTogether(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, runs := &statement{ctx: t.Context()}, 0
		_, err := s.retry(isNewDependent, func() (*Result, error) {
			return s.retry(isNewDependent, func() (*Result, error) {
				runs++
				time.Sleep(time.Second)
				return nil, errNewDependent
			})
		})
		if runs != 101 || !errors.Is(err, cluster.ErrConflict) || !strings.Contains(err.Error(), "restarted more than 100 times") {
			t.Errorf("%d runs end with %v", runs, err)
		}
	})
}
