# Needs Go and make; everything else is fetched by Go. Start with `make run` or `make test`.

GO        ?= go
VERSION   ?= $(shell git describe --tags --always --dirty 2>/dev/null || echo dev)
N         ?= 10000000# rows of `make bench`
SCALE     ?= 10# of TPC-H in `make bench-cluster`
FUZZTIME  ?= 20000x# of each fuzz target in `make fuzz`
FUZZLIMIT ?= 20# seconds after which a guided target ends with fewer inputs; 0 for no limit
MINUTES   ?= 2# of `make chaos` and `make history`
SEED      ?= 0# of their random choices; 0 takes a new one
NODES     ?= 0# of `make history`; 0 means one, and then three
FAULTS    ?=# its kinds of faults, such as kill,cut
SEEDS     ?= 12# simulations of each kind in `make stress`
REPEATS   ?= 100# of each test in `make repeat`
WITHIN    ?= 10s# for each statement in `make chaos`
SIZES     ?= -short# of the tests in `make processors` and `make modules`; empty for the long ones
RELEASES  ?= 376bff11 7a2b02c6 4e2b92c8# the commits from which `make upgrade` starts
TEST_BINARIES ?=# the absolute path of a folder for the test binaries, so that later stages need not link them again
STATICCHECK = GOGC=300 $(GO) run honnef.co/go/tools/cmd/staticcheck@v0.8.2

# All builds share their packages, also those in a copy of the tree and those that tests start. Without
# debug information compiling and linking are faster; stack traces and profiles do not need it.
# The linker, which runs for each package with tests, saves a quarter of its time without garbage collection.
export GOFLAGS := $(shell $(GO) env GOFLAGS) -trimpath -gcflags=all=-dwarf=false -ldflags=-w \
	'-toolexec=env GOGC=off GOMEMLIMIT=1GiB'
# As in a release: the program then starts faster. Only the race detector and DuckDB need cgo.
export CGO_ENABLED = 0
# Tests and benchmarks choose their dialects themselves.
unexport EAU2_DIALECT

# GUIDED lets the fuzzer see which code of eau2 and of its SQL parser an input reaches. All other
# packages stay as they are in every build.
GUIDED = $(foreach module,eau2db/eau2 xwb1989/sqlparser,-gcflags github.com/$(module)/...=-d=libfuzzer)

# ENGINE are the packages that test the whole engine. ANSWERS are those of their tests that use all kernels.
ENGINE  = ./engine ./engine/internal/systest/...
ANSWERS = Suite$$|SuiteOnNodes|Answer|AllRows|FullSort
# KERNELS are the packages that call kernels.
KERNELS = ./column ./sor $(addprefix ./engine/internal/,eval exec/... function vector)

# PACKAGES are all packages. Those whose tests take longest start first, so that none runs alone at the end.
PACKAGES = ./cmd/eau2sh ./cluster ./docs $(ENGINE) ./...
# EXCEPT lists PACKAGES without those whose last names are in its argument.
EXCEPT = $$($(GO) list $(PACKAGES) | grep -Ev "/($$(echo $(1) | tr ' ' '|'))$$")

# Tests of real processes often wait. On a small machine, one more package at a time keeps the cores busy.
TEST = test -vet off $(if $(filter 1 2,$(shell getconf _NPROCESSORS_ONLN)),-p 3)
# SLOWEST runs a go test, and then lists its twenty slowest tests.
SLOWEST = $(GO) run ./internal/tools/slowest
KEEP = $(if $(TEST_BINARIES),-o '$(TEST_BINARIES)/')

# NO_RACE are the packages that start no goroutines, and five that test programs which they build themselves.
NO_RACE = pgtype pgcatalog plan function fragment typetext kernel times jsontext match gunzip codec fileformat fileset machine \
	generate slowest immutable radix objects bloom calendar sqltype decimal names readoptions shapes sqlstate workbook docs chaos history upgrade arm

# The race detector and the comparison with DuckDB need a C++ compiler; without one they are left out.
COMPILER = $(shell command -v $$($(GO) env CXX))
CGO      = CGO_ENABLED=1 $(GO)

# The tests of the page need npm and Chromium; without them they are left out. make drops the output of a
# shell that ends with the status of a missing command.
BROWSER_TOOLS = $(shell command -v npm >/dev/null && for b in "$$CHROMIUM" chromium chromium-browser google-chrome; do command -v "$$b" || :; done)

# The tests for arm64 need qemu-user; without it they are left out. A Cortex-A53 has only ARMv8.0.
EMULATOR = $(shell command -v qemu-aarch64)
ARM_TEST = GOARCH=arm64 $(GO) test -short -vet off -timeout 1h -exec 'qemu-aarch64 -cpu cortex-a53'
EMULATED = $(if $(EMULATOR),stage $(1),echo "== $(1) needs qemu-aarch64")
# ARM_SHORT import little, so they compile quickly. ARM_LONG start no programs, which the emulator cannot follow.
ARM_SHORT = $(addprefix ./internal/,kernel times)
ARM_LONG  = $(KERNELS) ./cluster/internal/bloom $(addprefix ./internal/,sqltype decimal match shapes) $(addprefix ./engine/internal/,parquet systest/oracles)

SAMPLE  = sample/files.sor
COLUMNS = path,size,modified,kind
FIRST   = docs/examples/sample/first.sql
EAU2SH  = bin/eau2sh --dialect duckdb --load files=$(SAMPLE):$(COLUMNS)

.DEFAULT_GOAL := help
.PHONY: help build run run-cluster test check lint wasm race race-packages arm arm-packages arm-long processors stress repeat s3 long modules web chaos history upgrade bench bench-threads bench-cluster fuzz cover release clean

help: ## show this list
	@awk -F ':.*## ' '/^[a-z0-9-]+:.*## / { printf "  make %-14s %s\n", $$1, $$2 }' Makefile

BUILD = $(GO) build -ldflags "-w -X main.version=$(VERSION)" -o bin/eau2sh ./cmd/eau2sh

# With -v, Go names each package that it compiles in a line of its own. On a terminal these are counted
# in place, and all other lines, which have blanks, are shown.
build: ## build bin/eau2sh
	@echo "Building bin/eau2sh. The first time some 450 packages are compiled, which takes a minute or two."
	@if ! [ -t 1 ]; then $(BUILD); else \
		{ GOFLAGS="$$GOFLAGS -v" $(BUILD) 2>&1 || echo failed; } | { n=0; \
			while IFS= read -r line; do case $$line in \
				failed) exit 1 ;; \
				*[[:blank:]]*) printf "\r%s\n" "$$line" ;; \
				*) n=$$((n + 1)) && printf "\rpackages compiled: %s" $$n ;; \
			esac; done; [ $$n = 0 ] || echo; }; \
	fi

run: build $(SAMPLE) ## build, then ask a first question of this machine's own files; on a terminal, stay at the prompt
	@echo && cat $(FIRST) && echo
	@$(EAU2SH) --mode table -f $(FIRST)
	@if [ -t 0 ] && [ -t 1 ]; then \
		echo "The table is loaded as files($(COLUMNS)). Your turn; .help helps, Ctrl-D leaves." && $(EAU2SH); \
	fi

run-cluster: build $(SAMPLE) ## start three nodes on loopback with the sample loaded; on a terminal, open the prompt at one
	@sh docs/examples/sample/cluster.sh bin/eau2sh $(SAMPLE) $(COLUMNS) $(FIRST)

$(SAMPLE):
	@echo "Listing the files of this machine in $@."
	@sh docs/examples/sample/make.sh $@

test: ## run all tests at their short sizes, and the commands of the pages
	$(SLOWEST) $(GO) $(TEST) $(KEEP) -timeout 40m -short $(PACKAGES)
	@command -v pg_ctl >/dev/null || ls /usr/lib/postgresql/*/bin/pg_ctl >/dev/null 2>&1 || \
		echo "== SKIPPED: the tests of an attached PostgreSQL need its server (pg_ctl)"
	@command -v sqlite3 >/dev/null || echo "== SKIPPED: the test of SQLite beside a writer needs the program sqlite3"

# STAGE defines a shell function that makes a target and prints how long that took.
STAGE = stage() { began=$$(date +%s) && $(MAKE) --no-print-directory "$$@" && echo "== $$1 took $$(($$(date +%s) - began)) s"; }

# BESIDE runs two lists of stages at the same time. The output of the second comes last.
BESIDE = $(STAGE); log=$$(mktemp) && trap 'rm -f "$$log"' EXIT; { $(2); } >"$$log" 2>&1 & $(1); \
	first=$$?; wait $$!; second=$$?; cat "$$log"; [ $$first = 0 ] && [ $$second = 0 ]

# TIMED are the stages with time limits, and with pauses. All but web have longer forms in `make long`.
# WITHIN: the machine may be busy. SEED: a failure should follow from a change.
TIMED = stage chaos SEED=1 WITHIN=30s MINUTES=1 && stage history SEED=1 MINUTES=0.67 && stage stress SEEDS=4 && \
	$(if $(BROWSER_TOOLS),stage web,echo "== web needs npm and Chromium")

# COMPILING are the stages that run no tests. With a low priority, they take the time that TIMED leave.
NICE      = GO="nice -n 19 $(GO)"
COMPILING = stage lint $(NICE) && stage wasm $(NICE) $(if $(EMULATOR),&& stage arm-packages $(NICE)) \
	$(if $(COMPILER),&& stage race-packages $(NICE))

# ONE_CORE are the stages that seldom keep more than one core busy.
# GUIDED: a hundred inputs are too few to learn from, and a build for that takes minutes.
# WITHOUT: `make race` has the kernels for AVX2.
ONE_CORE = stage modules && stage fuzz FUZZTIME=100x GUIDED= && stage processors $(if $(COMPILER),WITHOUT=avx2) && $(call EMULATED,arm)

check: ## check what `make test` leaves out: lint, wasm, race, processors, arm, stress, modules, web, chaos, history, fuzz
	@$(call BESIDE,$(TIMED),$(COMPILING))
	@$(call BESIDE,$(if $(COMPILER),stage race,echo "== race needs a C++ compiler"),$(ONE_CORE))

# The tests of chaos and history have time limits, so they do not run beside the others.
long: ## run all tests at their long sizes, s3, upgrade, repeat, guided fuzzing, and the full forms of processors, modules, arm, stress, chaos and history
	$(SLOWEST) $(GO) $(TEST) -timeout 1h -skip '^TestS3$$' $(call EXCEPT,chaos history)
	$(GO) test -short -vet off ./engine/internal/systest/chaos ./engine/internal/systest/history
	@$(STAGE); stage s3 && stage processors SIZES= && stage modules SIZES= && $(call EMULATED,arm-long) && stage stress && stage chaos && stage history
	@$(STAGE); stage upgrade && stage fuzz && stage repeat

# Without weed on the PATH, micromamba installs it in SEAWEED.
SEAWEED ?= $(CURDIR)/bin/seaweedfs
s3: ## test against a real S3 server, SeaweedFS, on loopback
	@export PATH="$$PATH:$(SEAWEED)/bin"; \
	if ! command -v weed >/dev/null && command -v micromamba >/dev/null; then \
		echo "Installing SeaweedFS in $(SEAWEED)." && micromamba create -y -q -p "$(SEAWEED)" -c conda-forge seaweedfs; \
	fi; \
	if command -v weed >/dev/null; then $(GO) test -v -vet off -count 1 -run '^TestS3$$' ./engine/web; \
	else echo "== SKIPPED: the tests against a real S3 server need weed of SeaweedFS, or micromamba to install it"; fi

wasm: ## build package engine for WebAssembly
	GOOS=wasip1 GOARCH=wasm $(GO) build -o /dev/null ./engine

# GORACE: otherwise each process with the race detector sleeps for a second before it ends, and tests
# start hundreds of them. GODEBUG: `make test` has run the kernels for AVX-512, so this runs those for AVX2.
race: ## run the tests with concurrency under the race detector, at sizes of their own
	$(SLOWEST) env GORACE=atexit_sleep_ms=10 $(if $(AVX512),GODEBUG=cpu.avx512f=off) \
		$(CGO) test -short -vet off -race -timeout 20m $(call EXCEPT,$(NO_RACE))

# This compiles what `make race` needs, and neither links nor runs it.
race-packages:
	$(CGO) list -race -test -export $(call EXCEPT,$(NO_RACE)) >/dev/null

# Without AVX-512 in the processor, `make test` has run the kernels for AVX2.
AVX512  = $(shell grep -oswm1 avx512f /proc/cpuinfo || :)
WITHOUT = $(if $(wildcard /proc/cpuinfo),$(AVX512),avx512f) avx2
processors: ## run the kernels for processors with less than this one
	for off in $(WITHOUT); do export GODEBUG=cpu.$$off=off; \
		$(GO) test $(KEEP) $(SIZES) -vet off $(KERNELS) && $(GO) test $(KEEP) $(SIZES) -vet off $(ENGINE) -run '$(ANSWERS)' || exit 1; \
	done

arm: ## test the kernels for arm64 in an emulator
	$(ARM_TEST) $(ARM_SHORT)

# This compiles what `make arm` needs, and neither links nor runs it.
arm-packages:
	GOARCH=arm64 $(GO) list -test -export $(ARM_SHORT) >/dev/null

arm-long: arm ## also test their callers and the SQL suite, count instructions, and look for fused multiply-add
	GOARCH=arm64 $(GO) vet ./internal/kernel
	$(GO) test -vet off -count 1 -timeout 1h ./engine/internal/systest/arm -arm
	$(ARM_TEST) $(ARM_LONG)
	$(ARM_TEST) ./engine -run 'Suite$$|SuiteOnNodes'

stress: ## attack a node, insert for a day, and simulate clusters for hours, with SEEDS (12) seeds
	$(GO) test -vet off ./cmd/eau2sh -run UnderAttack
	$(GO) test -vet off ./cluster -run 'TestSimulation|DuringADay' -minutes 60 -seeds $(SEEDS)
	$(GO) test -vet off ./cluster/gossip -run TestSimulation -hours 6 -seeds $(SEEDS)

# Elections and gossip are random, so these tests take another course each time.
repeat: ## run the tests of the commit log REPEATS (100) times
	$(GO) test -short -vet off -timeout 0 -count $(REPEATS) ./cluster \
		-run "^($$(grep -hEo '^func Test[A-Za-z0-9_]+' cluster/log*_test.go | cut -d' ' -f2 | paste -sd'|' -))\$$"

# TEST_MODULE vets and tests the module in a folder, with a go command. Go compiles eau2 again for a module that
# requires it, but not in a workspace with both. `go list` checks the module's own go.mod and go.sum.
# go vet shares with `make lint` what it has found out about the imported packages; `go test -vet all` does not.
TEST_MODULE = cd $(1) && $(2) list -deps -test . >/dev/null && work=$$(mktemp -d) && trap 'rm -rf "$$work"' EXIT && \
	export GOWORK="$$work/go.work" && $(GO) work init "$$(pwd)" "$(CURDIR)" && $(2) vet . && $(2) test $(SIZES) -vet off -timeout 1h .

modules: ## test the modules of their own: benchmarks, other clients, sqllogictest
	$(if $(COMPILER),$(call TEST_MODULE,engine/internal/bench,$(CGO)))
	$(call TEST_MODULE,engine/internal/systest/clients,$(GO))
	$(call TEST_MODULE,engine/internal/systest/sqllogictest,$(GO))

web: build ## lint and type-check the page of --web, and test it in headless Chromium
	sh engine/internal/systest/browser/run.sh bin/eau2sh

lint: ## gofmt, go vet, staticcheck, go.mod
	@unformatted=$$(gofmt -l .) && if [ -n "$$unformatted" ]; then echo "not gofmt'ed:" $$unformatted; exit 1; fi
	$(GO) vet ./...
	$(STATICCHECK) ./...
	$(GO) mod tidy -diff
	$(GO) vet -tags purego ./internal/kernel
	$(GO) vet -C internal/kernel/gen ./...

chaos: ## kill, pause, cut off and damage nodes for MINUTES (2) under queries with known answers; SEED=n repeats faults
	$(GO) test -v -vet off -timeout 0 ./engine/internal/systest/chaos -minutes $(MINUTES) -seed $(SEED) -within $(WITHIN)

history: ## mix all kinds of writers and faults for MINUTES (2), on NODES (1, then 3), and check what they saw; SEED=n
	$(GO) test -v -vet off -timeout 0 ./engine/internal/systest/history -run TestHistory -minutes $(MINUTES) -seed $(SEED) -nodes $(NODES) -faults "$(FAULTS)"

upgrade: $(RELEASES:%=bin/releases/eau2sh-%) ## upgrade three nodes under writes, and compare stored SQL, from each of RELEASES
	$(GO) test -v -vet off -count 1 -timeout 30m ./engine/internal/systest/upgrade $(^:%=-from "$(CURDIR)/%")

# The program of a commit never changes, so it is built once. A shallow clone lacks the commit.
bin/releases/eau2sh-%:
	work=$$(mktemp -d) && trap 'rm -rf "$$work"' EXIT && git archive -o "$$work/source.tar" $* && \
		tar -xf "$$work/source.tar" -C "$$work" && $(GO) build -C "$$work" -buildvcs=false -o "$(CURDIR)/$@" ./cmd/eau2sh

# A count of inputs, not a time: up to Go 1.26 a time's end can fail a run that found nothing (go.dev/issue/75804).
# Each package is linked once for all its targets.
FUZZED = $$(grep -rEl '^func Fuzz' --include='*_test.go' . | xargs -n1 dirname | sort -u)
# Some targets run ten inputs a second. They pass if they are interrupted. By default, Go would also
# take a minute to minimize each input that reaches new code.
INTERRUPTED = $(and $(GUIDED),$(shell command -v timeout),timeout --foreground --preserve-status -s INT $(FUZZLIMIT))

fuzz: ## run every fuzz target for FUZZTIME (20000x) inputs, or FUZZLIMIT (20) seconds
	@work=$$(mktemp -d) && trap 'rm -rf "$$work"' EXIT && built="$(or $(TEST_BINARIES),$$work)" && \
	kept=$$($(GO) env GOCACHE)/fuzz/$$($(GO) list -m) && $(GO) test -c -vet off -o "$$built/" $(GUIDED) $(FUZZED) && \
	for package in $(FUZZED); do \
		cd "$(CURDIR)/$$package" || exit 1; \
		for target in $$(grep -hEo '^func Fuzz[A-Za-z0-9_]+' *_test.go | cut -d' ' -f2); do \
			echo "fuzz $$target in $$package" && \
			$(INTERRUPTED) "$$built/$${package##*/}.test" -test.run '^$$' -test.fuzz "^$$target\$$" -test.fuzztime $(FUZZTIME) \
				-test.fuzzminimizetime 50x -test.fuzzcachedir "$$kept/$$package" </dev/null || exit 1; \
		done; \
	done

bench: build ## the comparison with DuckDB at N rows (10000000); engine/internal/bench/doc.go lists FLAGS
	cd engine/internal/bench && $(CGO) run . -n $(N) $(FLAGS)

bench-threads: ## how much more work 16 threads do than one for each core, and the serial share of each suite
	cd engine/internal/bench && $(CGO) run . -threads 16 -n $(N) $(FLAGS)

bench-cluster: build ## how much faster eight nodes can be than one, at N rows and TPC-H of SCALE (10)
	cd engine/internal/bench && $(CGO) run . -nodes 8 -n $(N) -scale $(SCALE) $(FLAGS)

cover: ## tests with coverage, summed up by function
	$(GO) test -coverprofile coverage.out -coverpkg ./... ./...
	$(GO) tool cover -func coverage.out

release: build ## build archives, a .deb and checksums of this commit in dist/, for all systems or PLATFORMS="OS/ARCH ..."
	@GO="$(GO)" VERSION="$(VERSION)" sh packaging/release.sh

clean: ## remove what was built and made, but not the benchmark's data
	rm -rf bin dist sample coverage.out
