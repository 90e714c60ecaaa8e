package remote_test

import (
	"strings"
	"testing"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
	. "github.com/eau2db/eau2/engine/remote"

	"github.com/eau2db/eau2/internal/tools/testsize"
)

// A node keeps 16 MB of a client's file. It asks for more only if late rows change a type.
func TestAClientSendsItsFileAgainIfTheTypesWereWrong(t *testing.T) {
	for _, c := range []struct {
		rows     int64
		last     string
		sendings int64
		want     Type
	}{{20000, "7", 1, Int}, {20000, "seven", 2, String}, {2000, "seven", 1, String}}[testsize.Of(1, 0, 0):] {
		text := "n,s\n" + strings.Repeat("12,"+strings.Repeat("x", 1000)+"\n", int(c.rows)-1) + c.last + ",y\n"
		e, stats := OpenEngine(t, Options{}), &ServeStats{}
		client := ServeTo(t, e, ServeOptions{Stats: stats})
		if _, err := client.Query(t.Context(), "LOAD '"+WriteFile(t, "in.csv", text)+"' INTO t"); err != nil {
			t.Fatal(err)
		}
		if got := RowsOf(t, e, "SELECT COUNT(n), MAX(n) FROM t")[0]; got[0].Int != c.rows || got[1].Type != c.want {
			t.Errorf("%v: the table gives %v", c, got)
		}
		size := int64(len(text))
		if sent := stats.LoadBytes.Load(); (sent+size-1)/size != c.sendings || stats.Failed.Load() > 0 {
			t.Errorf("%v: %d bytes came for %d, and %d statements failed", c, sent, size, stats.Failed.Load())
		}
	}
}
