#!/bin/sh
# Usage: modules.sh test|vet FLAG...
# Tests or vets the modules that require eau2.
set -eu
root=$(pwd)
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

# in_module runs go in a folder. Go compiles eau2 again for a module that requires it, but not in a
# workspace with both.
in_module() (
	cd "$1"
	export GOWORK="$work/${1##*/}.work"
	shift
	GOWORK=off $GO list -deps -test . >/dev/null # checks the module's own go.mod and go.sum
	$GO work init "$(pwd)" "$root"
	$GO "$@" .
)

in_module engine/internal/systest/clients "$@"
in_module engine/internal/systest/sqllogictest "$@"

export CGO_ENABLED=1 # DuckDB needs cgo
if [ -z "${COMPILER-$(command -v $($GO env CXX))}" ]; then
	echo "== SKIPPED: the comparison with DuckDB needs a C++ compiler"
elif [ "$1" = vet ]; then
	in_module engine/internal/bench "$@" -race # `make check` has compiled eau2 with cgo only in this form
else
	in_module engine/internal/bench "$@"
fi
