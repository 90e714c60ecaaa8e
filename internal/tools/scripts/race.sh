#!/bin/sh
# Usage: race.sh race|race-short|race-packages PACKAGE...
# Runs the tests of the packages under the race detector: all, or those with concurrency.
# race-packages compiles what race-short needs, and neither links nor runs it.
set -eu
mode=$1
shift

# These packages start no goroutines, or test programs that they build themselves.
: "${NO_RACE:=pgtype pgcatalog plan function fragment typetext kernel times jsontext match gunzip codec
	fileformat fileset machine generate slowest immutable radix objects bloom calendar sqltype decimal
	names readoptions shapes sqlstate workbook check chaos history upgrade arm}"
packages=$($GO list "$@")
packages=$(echo "$packages" | grep -Ev "/($(echo $NO_RACE | tr ' ' '|'))\$" | sed "s|^$($GO list -m)|.|")

# concurrent prints the tests of a package that start a goroutine in their own body, or have
# "concurrent" in their name or that of their file. It adds the SQL suite, which runs all operators
# on several threads and nodes.
concurrent() {
	find "$1" -maxdepth 1 -name '*_test.go' -exec awk '
		/^func / { name = $2; sub(/\(.*/, "", name) }
		name !~ /^Test/ || name == "TestMain" { next }
		/^\t+go |\.Go\(/ || tolower(FILENAME name) ~ /concurrent/ || name ~ /^TestSuite(OnNodes)?$/ {
			print name
			name = ""
		}
		/^}/ { name = "" }' {} +
}

tests=
if [ "$mode" != race ]; then
	packages=$(for package in $packages; do [ -z "$(concurrent "$package")" ] || echo "$package"; done)
	tests="^($(for package in $packages; do concurrent "$package"; done | paste -sd'|' -))\$"
fi
if [ "$mode" = race-packages ]; then
	exec env CGO_ENABLED=1 $GO list -race -test -export $packages >/dev/null
fi

# `make test` runs the kernels for AVX-512 if the processor has it, so this runs those for AVX2.
if [ -n "${AVX512-$(grep -oswm1 avx512f /proc/cpuinfo)}" ]; then
	export GODEBUG=cpu.avx512f=off
fi
# By default, each process sleeps for a second before it ends, and tests start hundreds of them.
export GORACE=atexit_sleep_ms=10
$GO run ./internal/tools/slowest env CGO_ENABLED=1 $GO test -short -vet off -race -timeout 1h -run "$tests" $packages
