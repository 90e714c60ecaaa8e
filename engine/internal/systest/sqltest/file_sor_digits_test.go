package sqltest

import (
	"strings"
	"testing"

	. "github.com/eau2db/eau2/engine"
	. "github.com/eau2db/eau2/engine/internal/systest/enginetest"
)

func TestTheAdviceOnAlteredNumbersKeepsThem(t *testing.T) {
	path := WriteFile(t, "f.sor", "<0815><10000000000000000000.01>\n<815><0.5>\n<1><1>\n<x><>\n<0><0>\n")
	clean := WriteFile(t, "g.sor", "<0815><10000000000000000000.01>\n<815><0.5>\n")
	Expect(t, OpenEngine(t, Options{}), strings.NewReplacer("@", path, "#", clean).Replace(`
		FROM '#' => warning: 0815 in column c0 lose their leading zeros
		LOAD '#' INTO a => warning: c1 are rounded; LOAD … WITH (types='c0 DIGITS, c1 LONG_DIGITS')
		LOAD '@' INTO b WITH (types='c0 DIGITS, c1 LONG_DIGITS')
		FROM b WHERE c0 IS NOT NULL => 0815 10000000000000000000.01; 815 0.5; 1 1; 0 0`))
}
