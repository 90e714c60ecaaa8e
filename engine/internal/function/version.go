package function

import (
	"fmt"
	"math/rand/v2"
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

// uuid returns a random UUID, of version 4.
func uuid() string {
	hi, lo := rand.Uint64(), rand.Uint64()
	hi, lo = hi&^0xf000|0x4000, lo&^(3<<62)|2<<62
	return fmt.Sprintf("%08x-%04x-%04x-%04x-%012x", hi>>32, hi>>16&0xffff, hi&0xffff, lo>>48, lo&(1<<48-1))
}
