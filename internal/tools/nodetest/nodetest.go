package nodetest

import (
	"fmt"
	"math/rand/v2"
	"net"
	"os"
	"sync"
	"testing"
	"time"

	"go.uber.org/goleak"
)

// given has the addresses that FreeAddress has returned.
var given sync.Map

// FreeAddress returns a free loopback address, with TCP or UDP. Its port is outside the ephemeral
// range, and FreeAddress gives it to no other test of this process, so that it stays free until
// the test uses it.
func FreeAddress(t testing.TB) string {
	t.Helper()
	for range 1000 {
		address := fmt.Sprint("127.0.0.1:", 10_000+rand.IntN(20_000))
		if _, taken := given.LoadOrStore(address, true); !taken && isFree(address) {
			return address
		}
	}
	t.Fatal("no free port was found")
	return ""
}

func isFree(address string) bool {
	l, err := net.Listen("tcp", address)
	if err != nil {
		return false
	}
	defer l.Close()
	c, err := net.ListenPacket("udp", address)
	return err == nil && c.Close() == nil
}

// CheckLockOrder is an environment variable. If it is 1, a process that takes the locks of package
// cluster out of order ends with a panic.
const CheckLockOrder = "EAU2_CHECK_LOCK_ORDER"

// VerifyTestMain runs the tests of a package, with CheckLockOrder unless that is 0. It fails if
// goroutines leak. Libraries do not wait for the end of all of theirs, so it gives them half a
// minute.
func VerifyTestMain(m *testing.M) {
	if _, set := os.LookupEnv(CheckLockOrder); !set {
		os.Setenv(CheckLockOrder, "1")
	}
	code := m.Run()
	if code == 0 {
		err := goleak.Find()
		for end := time.Now().Add(30 * time.Second); err != nil && time.Now().Before(end); {
			err = goleak.Find()
		}
		if err != nil {
			fmt.Fprintln(os.Stderr, err)
			code = 1
		}
	}
	os.Exit(code)
}
