package function

import (
	"runtime/debug"
)

const module = "github.com/eau2db/eau2"

// Version returns the version of this module in the running program.
func Version() string {
	info, ok := debug.ReadBuildInfo()
	if !ok {
		return "eau2"
	}
	for _, m := range append(info.Deps, &info.Main) {
		if m.Path == module && m.Version != "" && m.Version != "(devel)" {
			return "eau2 " + m.Version
		}
	}
	return "eau2"
}
