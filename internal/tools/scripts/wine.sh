#!/bin/sh
# Usage: wine.sh ARGUMENTS OF GO TEST
# Builds tests for Windows, and runs them under Wine, in a prefix of their own.
set -e
work=$(mktemp -d)
export WINEPREFIX="$work/prefix" WINEDEBUG=-all WINEDLLOVERRIDES='mscoree,mshtml,winemenubuilder.exe='
export LC_ALL=C.UTF-8 # the encoding of the names of files
unset DISPLAY WAYLAND_DISPLAY
trap 'wineserver -k && wineserver -w; rm -rf "$work"' EXIT
trap 'exit 130' INT TERM

# Wine's own processes must outlive each test, or they would keep its output open.
mkdir "$WINEPREFIX"
wineserver -p
wine wineboot --init >"$work/log" 2>&1 || { cat "$work/log" && exit 1; }

# Go gets random bytes from ProcessPrng, which Wine 8 lacks. An older function does the same.
library=$WINEPREFIX/drive_c/windows/system32/bcryptprimitives.dll
if [ ! -f "$library" ]; then
	printf 'EXPORTS\nProcessPrng = advapi32.SystemFunction036\n' >"$work/random.def"
	ld -m i386pep --shared --entry 0 -o "$library" "$work/random.def"
fi

# Under Wine 8, os.RemoveAll cannot remove the TempDir of a test. So each package gets a file that
# makes Go delete files in its older way, except osfile, which tests how the program does without.
export GOOS=windows GOARCH=amd64
$GO list -e -f '{{.Name}} {{.Dir}}' ./... | while read -r name dir; do
	[ "$name" != osfile ] || continue
	cat >"$work/$name.go" <<-END
		package $name
		import _ "unsafe"
		//go:linkname deletesTheOlderWay internal/syscall/windows.TestDeleteatFallback
		var deletesTheOlderWay bool
		func init() { deletesTheOlderWay = true }
	END
	printf '"%s/wine_test.go": "%s"\n' "$dir" "$work/$name.go"
done | paste -sd, - | sed 's/.*/{"Replace": {&}}/' >"$work/overlay.json"

$GO test -vet off -overlay "$work/overlay.json" -ldflags '-w -checklinkname=0' -exec wine "$@"
