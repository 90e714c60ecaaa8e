//go:build !linux

package destination

import "os"

func startFlush(*os.File, int64, int64) {}
