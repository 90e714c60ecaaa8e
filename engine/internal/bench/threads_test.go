package main

import (
	"bytes"
	"io"
	"regexp"
	"sync/atomic"
	"testing"
	"time"
)

func TestManyThreadsHaveAWorkRatioAndASerialShare(t *testing.T) {
	o := tiny(t, "^(grouping/hot/q1|pipeline/write/copy_text)$")
	o.threads, o.oneProcess = 16, false
	var head bytes.Buffer
	err := o.benchThreads(t.Context(), &head, io.Discard)
	rows := regexp.MustCompile(`(q1|copy_text): \d+\.\d\d \| +[1-9]\d*\.\d % \|`).FindAll(head.Bytes(), -1)
	if err != nil || len(rows) != 2 {
		t.Errorf("%v\n%s", err, &head)
	}
}

func TestTimeIsSerialUnlessASecondGoroutineCanRun(t *testing.T) {
	var done atomic.Bool
	defer done.Store(true)
	const length = 10 * time.Millisecond
	for _, alone := range []bool{true, false} {
		s, err := traced(func() (sample, error) {
			if !alone {
				go func() {
					for !done.Load() {
					}
				}()
			}
			defer startRegion(t.Context())()
			for began := time.Now(); time.Since(began) < length; {
			}
			return sample{}, nil
		})
		if err != nil || (s.Serial > length/2) != alone {
			t.Errorf("alone: %t; serial time %v, %v", alone, s.Serial, err)
		}
	}
}
