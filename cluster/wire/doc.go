// Package wire is the data plane: the calls between nodes, and from clients to nodes. They use
// Arrow Flight over gRPC. No other package of cluster knows either.
//
// This package is low-level. Programs serve and connect through package engine/remote.
//
// A [Server] has handlers with names. There are three kinds, which use these methods of Flight:
//
//	HandleCall    a request, a small reply                             Conn.Call     DoExchange
//	HandleStream  a request, a stream of messages                      Conn.Stream   DoExchange
//	HandlePut     a stream of messages from the caller, a small reply  Conn.Put      DoPut
//
// The calls of other Flight clients have other descriptors. They go to the service that
// [Server.HandleFlight] registers.
//
//	s, err := wire.New(wire.Options{Listener: l})
//	s.HandleStream("scan", func(ctx context.Context, request []byte, out *wire.Sender) error {
//		return errors.Join(out.Start(schema, nil), out.Record(r, nil))
//	})
//	go s.Serve()
//
//	c, err := wire.Dial(ctx, addr, wire.ClientOptions{})
//	in, err := c.Stream(ctx, "scan", request)
//	defer in.Close()
//	for {
//		m, err := in.Next() // io.EOF after the last
//	}
//
// # Streams
//
// A stream consists of messages: the columns of the records that follow, records, and blocks of
// bytes. Each may have metadata, and metadata can be sent alone. Blocks and records are sent
// without copying. The receiver copies them once, into memory that is aligned as Arrow needs it,
// and may retain them. Flow control blocks a sender while its receiver is some megabytes behind.
// The columns of a record are booleans, numbers, strings and dictionaries of strings. Records are
// checked when they arrive, so that reading their values is safe. Senders must split large blocks,
// because a server accepts messages of up to 1 MiB.
//
// # Links
//
// A call of gRPC costs several times as much CPU as its packets. So the streams and puts from one
// node to another share a link (ClientOptions.Link): a second connection to the same port, with the
// same TLS. The caller gets a one-time ticket for it from a call that only nodes may make. The link
// lasts as long as this call, so gRPC still authenticates the node and notices its failure. Each
// stream has its own window. gRPC carries them while there is no link that can, and those
// with requests of more than 1 MiB. Only a link carries a message without a reply ([Conn.Post]).
//
// On Linux, busy sockets bypass Go's scheduler (socket_linux.go).
//
// # Compression
//
// On a slow network (package bandwidth), the blocks on a link and those of a put are compressed
// (compress.go). Both ends agree on that for each link, and for each put over gRPC. The goroutine
// that sends a block compresses it. Windows and limits count the bytes before that.
//
// # Cancellation
//
// A call ends with its context, on both sides at once. The context of the handler also ends when
// the caller is gone, the connection breaks, or the server closes. If a handler panics, the call
// fails.
//
// # Errors
//
// The caller gets the error of a handler with its message. errors.Is and errors.As find the causes
// that are registered ([cluster.RegisterError], [cluster.RegisterErrorType]). If no handler has
// answered, the error is a [ConnError] with the address. It usually wraps [ErrUnavailable]: the
// connection was refused or broke, or the node is closing. The call may have had its effect. A node
// that does not answer at all is noticed after 15 seconds. If you know earlier that it is gone,
// call [Pool.Gone].
//
// # Authentication
//
// Every call presents a secret, which gives its caller a [Right]. Handlers find the right with
// [CallerOf]. Clients present a token, which allows them to read, or to read and write. Nodes
// present a secret that is derived from the key of the cluster, and only they may call the
// handlers for nodes. On an address other than loopback, a server requires TLS, and a token or a
// certificate from every caller, unless Options.Insecure is set. Secrets are read from files, and
// never logged.
//
// # Limits
//
// The right of a caller is known from the headers of a call, so an unauthenticated caller is
// refused before any message is read. The server receives a limited number of requests at the same
// time, and others wait. Each message of a request must arrive within a time limit. There is a
// limit for connections: idle ones are closed to make room for new ones. Arrow messages are
// checked before arrow-go reads them, because arrow-go trusts the lengths in them.
package wire
