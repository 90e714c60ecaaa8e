package exec

import (
	"strings"
	"testing"

	"github.com/eau2db/eau2/column"
	"github.com/eau2db/eau2/engine/internal/vector"
)

func TestOnlyARuntimeFilterThatIsMadeKeepsMemory(t *testing.T) {
	for length, want := range map[int]int{maxFilterText: 2, maxFilterText + 1: 0} {
		v, memory := vector.Make(column.String, 3), NewMemory(1<<20)
		v.Str[0], v.Str[1], v.Str[2] = "a", "a", strings.Repeat("x", length)
		if list := distinctStrings(v, memory); len(list) != want || (memory.Used() > 0) != (want > 0) {
			t.Errorf("with a string of %d bytes, %d values take %d bytes", length, len(list), memory.Used())
		}
	}
}
