package machine

import "testing"

func TestFormatLimitHasTheNumberThatWasWritten(t *testing.T) {
	for written, want := range map[string]string{
		"512MB": "512 MB", "512MiB": "512 MB", "2GB": "2000 MB", "2GiB": "2048 MB",
		"500KB": "500 KB", "64KiB": "64 KB", "1010KB": "1 MB", "100B": "100 bytes",
	} {
		limit, err := ParseSize(written)
		if got := FormatLimit(limit); got != want || err != nil {
			t.Errorf("%s is shown as %s, %v; want %s", written, got, err, want)
		}
	}
}
