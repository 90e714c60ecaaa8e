package remote_test

import (
	"context"
	"fmt"
	"log"
	"net"

	"github.com/eau2db/eau2/engine"
	"github.com/eau2db/eau2/engine/remote"
)

// One program serves its engine, and another one, here the same, sends it queries.
func ExampleConnect() {
	ctx, stop := context.WithCancel(context.Background())
	eng, err := engine.Open(ctx, engine.Options{Dialect: "duckdb"})
	if err != nil {
		log.Fatal(err)
	}
	defer eng.Close()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		log.Fatal(err)
	}
	served := make(chan error)
	go func() { served <- remote.Serve(ctx, eng, l, remote.ServeOptions{}) }()
	defer func() { stop(); <-served }()

	client, err := remote.Connect(ctx, l.Addr().String(), remote.ConnectOptions{})
	if err != nil {
		log.Fatal(err)
	}
	defer client.Close()
	fmt.Println(engine.Collect[int](client.Query(ctx, "SELECT i * i FROM range(4) r(i)")))
	fmt.Println(client.NodeDialect(ctx))
	// Output:
	// [0 1 4 9] <nil>
	// duckdb <nil>
}
