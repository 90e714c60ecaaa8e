//go:build !linux || race

package wire

import "net"

func newSocket(conn net.Conn) net.Conn { return conn }
