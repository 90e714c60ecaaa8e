package remote_test

import (
	"errors"
	"fmt"
	"testing"

	"github.com/eau2db/eau2/cluster"
	. "github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/internal/server"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	. "github.com/eau2db/eau2/engine/remote"
	"github.com/eau2db/eau2/internal/sqlstate"
)

func TestCodesOfErrorsComeFromOtherNodes(t *testing.T) {
	sent := fmt.Errorf("node b: %w", sqlstate.New("22008", "no message tells this"))
	if got := server.SQLState(cluster.DecodeError(cluster.EncodeError(sent))); got != "22008" {
		t.Errorf("the code has become %s", got)
	}
	e := OpenEngine(t, Options{})
	client := ServeTo(t, e, ServeOptions{})
	for text, want := range map[string]string{
		"SELECT 1 +": "42601", "SELECT * FROM t": "42P01", "SELECT x": "42703", "SELECT 9223372036854775807 + i FROM range(3) r(i)": "22003",
	} {
		_, here := e.Exec(t.Context(), text)
		_, there := client.Exec(t.Context(), text)
		for _, err := range []error{here, there} {
			if e := (*Error)(nil); !errors.As(err, &e) || e.SQLState() != want {
				t.Errorf("%s: %v has %s, want %s", text, err, server.SQLState(err), want)
			}
		}
	}
}
