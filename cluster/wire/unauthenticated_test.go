package wire

import (
	"context"
	"errors"
	"net"
	"testing"

	"github.com/apache/arrow-go/v18/arrow/flight"
	gen "github.com/apache/arrow-go/v18/arrow/flight/gen/flight"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"
)

// foreignClient connects to s like another program.
func foreignClient(t *testing.T, s *Server) *grpc.ClientConn {
	t.Helper()
	c, err := grpc.NewClient(s.Addr().String(), grpc.WithTransportCredentials(insecure.NewCredentials()))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { c.Close() })
	return c
}

// Strangers are refused before they have sent a message, so that the node never keeps their data.
func TestTheTokenIsCheckedBeforeTheRequestComes(t *testing.T) {
	s := serve(t, Options{Listener: listen(t), Token: testToken}, nil)
	c := foreignClient(t, s)
	var methods []string
	for _, m := range gen.FlightService_ServiceDesc.Methods {
		methods = append(methods, m.MethodName)
	}
	for _, m := range gen.FlightService_ServiceDesc.Streams {
		methods = append(methods, m.StreamName)
	}
	for _, m := range methods {
		stream, err := c.NewStream(t.Context(), &grpc.StreamDesc{ClientStreams: true, ServerStreams: true}, "/arrow.flight.protocol.FlightService/"+m)
		if err != nil {
			t.Fatal(err)
		}
		if err := stream.RecvMsg(new(flight.Empty)); status.Code(err) != codes.Unauthenticated {
			t.Errorf("%s: %v", m, err)
		}
	}
}

func TestRequestsOfOtherProgramsAreLimited(t *testing.T) {
	s := serve(t, Options{Listener: listen(t), Token: testToken}, nil)
	c := flight.NewClientFromConn(foreignClient(t, s), nil)
	ctx := metadata.AppendToOutgoingContext(t.Context(), "authorization", "Bearer "+testToken)
	for n, want := range map[int]codes.Code{1 << 10: codes.Unimplemented, 2 << 20: codes.ResourceExhausted} {
		if _, err := c.GetFlightInfo(ctx, &flight.FlightDescriptor{Cmd: make([]byte, n)}); status.Code(err) != want {
			t.Errorf("%d bytes: %v", n, err)
		}
	}
	long := metadata.AppendToOutgoingContext(ctx, "x", string(make([]byte, 1<<20)))
	if _, err := c.GetFlightInfo(long, &flight.FlightDescriptor{}); err == nil || status.Code(err) == codes.Unimplemented {
		t.Errorf("headers of a megabyte: %v", err)
	}
}

// Long requests are sent in several messages.
func TestLongRequestsArrive(t *testing.T) {
	c, _ := start(t, Options{}, ClientOptions{}, func(s *Server) {
		s.HandleCall("echo", echo)
		s.HandleStream("echo stream", func(_ context.Context, request []byte, out *Sender) error { return out.Block(request, nil) })
	})
	long := make([]byte, 5<<20+3)
	for i := range long {
		long[i] = byte(i >> 10)
	}
	if got, err := c.Call(t.Context(), "echo", long); err != nil || string(got) != string(long) {
		t.Errorf("%d bytes came back, %v", len(got), err)
	}
	in, err := c.Stream(t.Context(), "echo stream", long)
	if err != nil {
		t.Fatal(err)
	}
	defer in.Close()
	if m, err := in.Next(); err != nil || string(m.Block) != string(long) {
		t.Errorf("a stream: %v", err)
	}
	if _, err := c.Call(t.Context(), "echo", make([]byte, maxRequest+1)); !errors.Is(err, ErrTooLarge) {
		t.Errorf("one that is too long: %v", err)
	}
}

// Idle connections are closed to make room for others. Connections with a running call stay open.
func TestIdleConnectionsLockNobodyOut(t *testing.T) {
	began, ended := make(chan error, 1), make(chan error, 1)
	s := serve(t, Options{Listener: listen(t), MaxConns: 4}, func(s *Server) {
		s.HandleCall("echo", echo)
		s.HandleCall("hang", hang(began, ended))
	})
	busy, err := newConn(s.Addr().String(), ClientOptions{})
	if err != nil {
		t.Fatal(err)
	}
	defer busy.Close()
	failed := make(chan error, 1)
	go func() {
		_, err := busy.Call(t.Context(), "hang", nil)
		failed <- err
	}()
	<-began
	for range 20 {
		idle, err := net.Dial("tcp", s.Addr().String())
		if err != nil {
			t.Fatal(err)
		}
		defer idle.Close()
	}
	for range 3 {
		c, err := Dial(t.Context(), s.Addr().String(), ClientOptions{})
		if err != nil {
			t.Fatal(err)
		}
		defer c.Close()
	}
	select {
	case err := <-failed:
		t.Errorf("the call of a busy connection ends with %v", err)
	default:
	}
	busy.Close()
	<-failed
	<-ended
}
