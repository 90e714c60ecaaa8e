package plan

import (
	"testing"

	"go.uber.org/goleak"

	"github.com/eau2db/eau2/column"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

func TestConstantsThatAreNoTextAreShownInHexadecimal(t *testing.T) {
	for value, want := range map[string]string{"it's é": "'it''s é'", "\x80s\x00": "x'807300'"} {
		if got := (&Const{Value: column.StringValue(value)}).String(); got != want {
			t.Errorf("%q is shown as %q, want %q", value, got, want)
		}
	}
}
