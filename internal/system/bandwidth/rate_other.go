//go:build !linux

package bandwidth

import "net"

func deliveryRate(net.Conn) float64 { return 0 }
