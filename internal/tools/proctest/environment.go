package proctest

import "os"

// A developer's own dialect must not reach the shells and nodes that tests start.
func init() { os.Unsetenv("EAU2_DIALECT") }
