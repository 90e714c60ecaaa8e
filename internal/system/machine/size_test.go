package machine

import "testing"

func TestMegabytesHasTheNumberThatWasWritten(t *testing.T) {
	for written, want := range map[string]string{"512MB": "512 MB", "512MiB": "512 MB", "2GB": "2000 MB", "2GiB": "2048 MB"} {
		limit, err := ParseSize(written)
		if got := Megabytes(limit); got != want || err != nil {
			t.Errorf("%s is shown as %s, %v; want %s", written, got, err, want)
		}
	}
}
