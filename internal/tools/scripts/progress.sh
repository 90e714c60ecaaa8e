#!/bin/sh
# Usage: progress.sh go build ARGUMENT...
# Runs a build, and on a terminal counts the compiled packages in place. With -v, Go names each in a
# line of its own. All other lines have blanks, and are shown.
[ -t 1 ] || exec "$@"
{ GOFLAGS="$GOFLAGS -v" "$@" 2>&1 || echo failed; } | {
	n=0
	while IFS= read -r line; do
		case $line in
		failed) exit 1 ;;
		*[[:blank:]]*) printf '\r%s\n' "$line" ;;
		*) n=$((n + 1)) && printf '\rpackages compiled: %s' $n ;;
		esac
	done
	[ $n = 0 ] || echo
}
