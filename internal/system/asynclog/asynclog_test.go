package asynclog_test

import (
	"bytes"
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/eau2db/eau2/internal/system/asynclog"
)

// terminal stands still until its channel is closed.
type terminal struct {
	goesOn chan struct{}
	text   bytes.Buffer
}

func (t *terminal) Write(b []byte) (int, error) {
	<-t.goesOn
	return t.text.Write(b)
}

func TestNobodyWaitsForTheTerminal(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		screen := &terminal{goesOn: make(chan struct{})}
		log, flush := asynclog.Start(slog.New(slog.NewTextHandler(screen, nil)))
		log.Info("first")
		synctest.Wait()
		for i := range 5000 {
			log.With("on", "a").WithGroup("g").Info("next", "i", i)
		}
		flush() // it gives up
		close(screen.goesOn)
		synctest.Wait()
		lines := strings.Split(strings.TrimSpace(screen.text.String()), "\n")
		if len(lines) != 4098 || !strings.Contains(lines[0], "msg=first") || !strings.Contains(lines[4096], "msg=next on=a g.i=4095") {
			t.Errorf("%d lines, the first %q and the last %q", len(lines), lines[0], lines[len(lines)-1])
		}
		if last := lines[len(lines)-1]; !strings.Contains(last, "lines=904") {
			t.Errorf("the last line does not tell how many are missing: %s", last)
		}
	})
}

func TestFlushWaitsForWhatWaits(t *testing.T) {
	var text bytes.Buffer
	log, flush := asynclog.Start(slog.New(slog.NewTextHandler(&text, nil)))
	again, flushAgain := asynclog.Start(log.With("on", "a"))
	for i := range 100 {
		again.Info(fmt.Sprint("line ", i))
	}
	flushAgain()
	flush()
	if n := strings.Count(text.String(), "\n"); n != 100 || !strings.Contains(text.String(), `"line 99" on=a`) {
		t.Errorf("%d lines: %s", n, &text)
	}
}
