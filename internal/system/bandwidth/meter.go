package bandwidth

import (
	"context"
	"net"
	"sync/atomic"
)

const (
	fastRate = 400e6 // bytes a second
	// fastSamples must be fast in a row, because a slow link may let a burst pass at once.
	fastSamples = 32
)

// Meter watches what one end of a connection sends. Any number of goroutines may use it. A nil
// Meter is that of a connection within one machine.
type Meter struct {
	rate func() float64 // the latest rate of delivery, or 0
	fast atomic.Int64   // the number of samples since the last slow one
}

// NewMeter returns the Meter of a connection below any TLS.
func NewMeter(conn net.Conn) *Meter {
	own, _ := conn.LocalAddr().(*net.TCPAddr)
	other, _ := conn.RemoteAddr().(*net.TCPAddr)
	if own == nil || other == nil || other.IP.IsLoopback() || other.IP.Equal(own.IP) {
		return nil
	}
	return &Meter{rate: func() float64 { return deliveryRate(conn) }}
}

// IsSlow takes a sample, and reports whether the next large message should be compressed.
func (m *Meter) IsSlow() bool {
	if m == nil {
		return false
	}
	if m.rate() < fastRate {
		m.fast.Store(0)
		return true
	}
	return m.fast.Add(1) < fastSamples
}

type meterKey struct{}

// With returns a context that has m.
func With(ctx context.Context, m *Meter) context.Context {
	return context.WithValue(ctx, meterKey{}, m)
}

// From returns the Meter of a context, or nil.
func From(ctx context.Context) *Meter {
	m, _ := ctx.Value(meterKey{}).(*Meter)
	return m
}
