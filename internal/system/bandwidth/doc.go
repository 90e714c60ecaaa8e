// Package bandwidth tells whether a connection is so slow that compression pays.
//
//	m := bandwidth.NewMeter(conn)
//	if m.IsSlow() {
//		message = compress(message)
//	}
//
// A connection within one machine is never slow. Any other is, until it has shown itself to be
// faster than a core compresses. Only Linux can show that: its TCP measures the rate of delivery by
// the acknowledgements, so a busy sender or receiver does not distort it much.
//
// The context of a request has the Meter of the connection that its response takes ([With]), so
// that a handler can choose a smaller encoding.
package bandwidth
