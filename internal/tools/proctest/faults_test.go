package proctest

import (
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"testing"
	"time"
)

const childVariable = "PROCTEST_SYNCING_CHILD"

// TestSyncingChild is the process of the tests below.
func TestSyncingChild(t *testing.T) {
	if os.Getenv(childVariable) == "" {
		t.Skip("other tests run it")
	}
	fmt.Println("time", time.Now().Unix())
	fmt.Println("synced", os.Stdout.Sync())
}

func syncingChild(t *testing.T, program string) *Server {
	t.Setenv(childVariable, "1")
	return &Server{Args: []string{program, "-test.run=^TestSyncingChild$"}, Log: filepath.Join(t.TempDir(), "log")}
}

func TestHeldSyncWaitsForRelease(t *testing.T) {
	if err := CanHoldSyncs(); err != nil {
		t.Skip(err)
	}
	s := syncingChild(t, os.Args[0])
	s.Syncs = &Syncs{}
	s.Syncs.Hold()
	s.Start(t)
	for begun := false; !begun; {
		begun = len(s.Logged("time")) > 0
		select {
		case <-s.Ended():
			t.Fatal("the process has not waited:", s.Logged(""))
		case <-time.After(100 * time.Millisecond):
		}
	}
	s.Syncs.Release()
	<-s.Ended()
	if len(s.Logged("synced <nil>")) != 1 {
		t.Error("the sync has not succeeded:", s.Logged(""))
	}
}

func TestShiftedProgramHasAnotherTime(t *testing.T) {
	if runtime.GOOS != "linux" || runtime.GOARCH != "amd64" {
		t.Skip("it needs an ELF program for amd64")
	}
	for _, shift := range []time.Duration{1000 * time.Hour, -time.Hour} {
		shifted := filepath.Join(t.TempDir(), "shifted")
		if err := ShiftClock(os.Args[0], shifted, shift); err != nil {
			t.Fatal(err)
		}
		s, earliest := syncingChild(t, shifted), time.Now().Add(shift).Unix()
		s.Start(t)
		<-s.Ended()
		var got int64
		_, err := fmt.Sscanf(fmt.Sprint(s.Logged("time")), "[time %d]", &got)
		if err != nil || got < earliest || got > time.Now().Add(shift).Unix() {
			t.Errorf("a shift of %s gives %q, want about %d", shift, s.Logged(""), earliest)
		}
	}
}
