#!/bin/sh
# Usage: stages.sh check|long
# Runs the stages of `make check` or `make long`, two at a time. A stage is a target of the Makefile
# with its variables. A failed stage does not stop the others; the last lines list all results.
# `long` skips the stages that have passed on this commit with the same settings.

# A stage is skipped without its program. CI sets these, so that the stage fails instead.
: "${COMPILER=$(command -v $($GO env CXX))}"
: "${EMULATOR=$(command -v qemu-aarch64)}"
: "${WINE_TOOLS=$(command -v wine >/dev/null && ld -V 2>/dev/null | grep i386pep)}"
browsers=$(for name in "$CHROMIUM" chromium chromium-browser google-chrome; do command -v "$name"; done)
: "${BROWSER_TOOLS=$(command -v npm >/dev/null && echo "$browsers")}"

variables='AGAINST|FAULTS|FUZZLIMIT|FUZZTIME|GUIDED|MINUTES|NODES|PACKAGES|PROGRAM|QUERIES|QUERY|RELEASES|REPEATS|SEEDS?|SIZES|WAITS|WITHIN'
settings=$(env | grep -E "^($variables)=" | sort | paste -sd' ' -)

# The stages with time limits often wait. Compilers with a low priority take the time that is left.
check() {
	stage test-slow
	together check_timed check_compiling
	together check_queue check_queue
}

check_timed() {
	stage history SEED=1 MINUTES=0.67 # with a fixed seed, a failure follows from a change
	stage web
}

check_compiling() {
	for target in lint race-packages vet-modules arm-packages; do
		stage $target GO="nice -n 19 $GO"
	done
}

check_queue() {
	stage race-short
	stage fuzz SEED=1 FUZZTIME=100x GUIDED= # a guided build takes minutes, and 100 inputs teach it nothing
	stage arm
}

long() {
	together long_timed long_compiling
	together long_queue long_queue
}

# compare has new inputs each time, so it is the most likely to fail. It must not run beside upgrade,
# which builds the same releases.
long_timed() {
	stage compare
	stage chaos WITHIN="${WITHIN:-30s}"
	stage crowd
	stage history
	stage upgrade
	stage s3
}

long_compiling() {
	stage fuzz-packages GO="nice -n 19 $GO"
	stage wasm GO="nice -n 19 $GO"
}

# The longest stages come first, so that none runs alone at the end.
long_queue() {
	stage test-long
	stage modules SIZES="${SIZES:-}"
	stage race
	stage arm-long
	stage wine
	stage stress
	stage fuzz FUZZLIMIT="${FUZZLIMIT:-5}"
	stage repeat REPEATS="${REPEATS:-10}"
	stage processors
}

# missing prints what a target needs and the machine lacks.
missing() {
	case $1 in
	race*) [ -n "$COMPILER" ] || echo "a C++ compiler" ;;
	arm*) [ -n "$EMULATOR" ] || echo qemu-aarch64 ;;
	wine) [ -n "$WINE_TOOLS" ] || echo "Wine and GNU ld" ;;
	web) [ -n "$BROWSER_TOOLS" ] || echo "npm and Chromium" ;;
	esac
}

# together runs two functions at once. Ctrl-C ends both sides of a pipe, but no background job.
together() {
	{ "$1" >&3 | "$2"; } 3>&1
}

# stage makes a target, unless the other function of `together` has taken it.
stage() {
	mkdir "$logs/$1" 2>/dev/null || return 0
	if [ -n "$(missing "$1")" ]; then
		report "$1 SKIPPED: it needs $(missing "$1")"
	elif can_resume && grep -Fqsx -e "$commit $* $settings" "$passed"; then
		report "$1 has passed on this commit"
	else
		run "$@"
	fi
}

# run prints the output of a stage at its end, so that two outputs do not mix.
run() {
	echo "== $1 begins, and writes to $logs/$1/log"
	began=$(date +%s)
	if $MAKE --no-print-directory "$@" </dev/null >"$logs/$1/log" 2>&1; then
		result=took
		can_resume && echo "$commit $* $settings" >>"$passed"
	else
		result="FAILED after"
	fi
	cat "$logs/$1/log"
	report "$1 $result $(($(date +%s) - began)) s"
}

report() {
	echo "== $1" | tee -a "$logs/results"
}

# clean_commit prints the commit of the tree, or nothing if the tree differs from it.
clean_commit() {
	changes=$(git status --porcelain 2>/dev/null) && [ -z "$changes" ] && git rev-parse HEAD
}

# can_resume asks git each time, because the tree may change while the stages run.
can_resume() {
	[ -n "$commit" ] && [ "$commit" = "$(clean_commit)" ]
}

case ${1:-} in
check) commit= ;;
long) commit=$(clean_commit) || echo "== the tree is not a clean commit, so this run cannot be resumed" ;;
*) echo "usage: stages.sh check|long" >&2 && exit 2 ;;
esac
logs=bin/stages/$1
passed=bin/stages/passed
rm -rf "$logs" && mkdir -p "$logs" || exit
started=$(date +%s)

"$1"

echo
cat "$logs/results" || exit
echo "== $1 took $(($(date +%s) - started)) s"

# A stage without a result has failed too: its shell was killed, or the disk is full.
failed=
for folder in "$logs"/*/; do
	name=$(basename "$folder")
	grep -Eq "^== $name (took|has passed|SKIPPED)" "$logs/results" || failed="$failed $name"
done
[ -z "$failed" ] || { echo "== FAILED:$failed"; exit 1; }
