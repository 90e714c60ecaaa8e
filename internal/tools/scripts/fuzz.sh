#!/bin/sh
# Usage: fuzz.sh fuzz|fuzz-packages
# Runs each fuzz target for FUZZTIME inputs, or FUZZLIMIT seconds. fuzz-packages only compiles.
set -eu
: "${FUZZTIME:=20000x}" "${FUZZLIMIT:=20}"
# GUIDED lets the fuzzer see which code of eau2 and of its SQL parser an input reaches. All other
# packages stay as they are in every build.
: "${GUIDED=-gcflags github.com/eau2db/eau2/...=-d=libfuzzer -gcflags github.com/xwb1989/sqlparser/...=-d=libfuzzer}"

packages=$(grep -rEl '^func Fuzz' --include='*_test.go' . | xargs -n1 dirname | sort -u)
if [ "$1" = fuzz-packages ]; then
	exec $GO list -test -export $GUIDED $packages >/dev/null
fi

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
binaries=${TEST_BINARIES:-$work}
corpus=$($GO env GOCACHE)/fuzz/$($GO list -m)

# A SEED repeats the mutations, and leaves out the inputs that earlier runs have collected. Only a
# slow target can still differ, since the fuzzer turns to its next input every 100 ms.
if [ "${SEED:-0}" != 0 ]; then
	export GODEBUG="${GODEBUG:+$GODEBUG,}fuzzseed=$SEED"
	corpus=$work/corpus
fi

# Each package is linked once for all its targets.
$GO test -c -vet off -o "$binaries/" $GUIDED $packages

# Some targets run ten inputs a second. They pass if they are interrupted.
limit=
if [ -n "$GUIDED" ] && command -v timeout >/dev/null; then
	limit="timeout --foreground --preserve-status -s INT $FUZZLIMIT"
fi

root=$(pwd)
for package in $packages; do
	cd "$root/$package"
	for target in $(grep -hEo '^func Fuzz[A-Za-z0-9_]+' ./*_test.go | cut -d' ' -f2); do
		echo "fuzz $target in $package"
		# By default, Go would take a minute to minimize each input that reaches new code.
		$limit "$binaries/${package##*/}.test" -test.run '^$' -test.fuzz "^$target\$" -test.fuzztime "$FUZZTIME" \
			-test.fuzzminimizetime 50x -test.fuzzcachedir "$corpus/$package" </dev/null
	done
done
