package engine_test

import (
	"context"
	"fmt"
	"log"
	"net/netip"

	"github.com/eau2db/eau2/engine"
)

type subnetArgs struct {
	Address string
	Bits    int
}

var _ = engine.RegisterFunc("subnet", func(a subnetArgs) (string, error) {
	address, err := netip.ParseAddr(a.Address)
	if err != nil {
		return "", err
	}
	prefix, err := address.Prefix(a.Bits)
	return prefix.String(), err
})

func ExampleRegisterFunc() {
	ctx := context.Background()
	eng, err := engine.Open(ctx, engine.Options{})
	if err != nil {
		log.Fatal(err)
	}
	defer eng.Close()

	const query = "SELECT subnet(ip, 24) FROM (VALUES ('192.0.2.7'), ('198.51.100.9')) visits(ip)"
	fmt.Println(engine.Collect[string](eng.Query(ctx, query)))
	_, err = eng.Exec(ctx, "SELECT subnet('home', 24)")
	fmt.Println(err)
	// Output:
	// [192.0.2.0/24 198.51.100.0/24] <nil>
	// function subnet: ParseAddr("home"): unable to parse IP
}
