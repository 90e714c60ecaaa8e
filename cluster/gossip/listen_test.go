package gossip

import (
	"io"
	"log"
	"net"
	"testing"

	"github.com/hashicorp/memberlist"
)

// A port that is free for TCP may be taken for UDP.
func TestAnyPortIsFreeForPacketsToo(t *testing.T) {
	for range 400 {
		c, err := net.ListenPacket("udp", "127.0.0.1:0")
		if err != nil {
			t.Skip(err) // few files may be open
		}
		defer c.Close()
	}
	g := &Gossip{options: Options{Bind: "127.0.0.1:0"}}
	for range 400 {
		transport, err := g.listen(&memberlist.Config{Logger: log.New(io.Discard, "", 0)})
		if err != nil {
			t.Fatal(err)
		}
		_ = transport.Shutdown()
	}
}
