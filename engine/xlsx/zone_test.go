package xlsx_test

import (
	"path/filepath"
	"testing"

	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

func TestInstantsAreWrittenInTheZoneOfTheSession(t *testing.T) {
	path := filepath.Join(t.TempDir(), "t.xlsx")
	enginetest.Expect(t, enginetest.OpenEngine(t, engine.Options{Dialect: "duckdb"}), `SET TimeZone = 'Asia/Tokyo'
		COPY (SELECT TIMESTAMPTZ '2024-01-02 01:04:05+00' AS t) TO '`+path+`' => warning: the session's zone
		FROM '`+path+`' => 2024-01-02 10:04:05`)
}
