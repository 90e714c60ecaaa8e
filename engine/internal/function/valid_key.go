package function

import (
	"github.com/eau2db/eau2/engine/internal/vector"
	"github.com/eau2db/eau2/internal/types/sqltype"
)

// AppendValidKey appends what Key returns for s. ok is false if Key would warn, because s is no
// valid value of its kind.
func AppendValidKey(dst []byte, s string, k sqltype.Kind) (key []byte, ok bool) {
	var out vector.Vec
	key = appendKey(dst, s, k, &out, 0)
	return key, len(out.Lost) == 0
}
