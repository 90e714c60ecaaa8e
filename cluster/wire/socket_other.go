//go:build !linux || race

package wire

import (
	"net"
	"time"
)

func newSocket(conn net.Conn) net.Conn { return conn }

func noteRequest(time.Time) {}
