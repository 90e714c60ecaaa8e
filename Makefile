# Needs Go and make; everything else is fetched by Go. Start with `make run` or `make test`.
# docs/testing.md explains the targets for tests and their variables.
export GO ?= go
VERSION   ?= $(shell git describe --tags --always --dirty 2>/dev/null || echo dev)
N         ?= 10000000
SCALE     ?= 3
BASELINE  ?= 7739519a
MINUTES   ?= 2
SEED      ?= 0
NODES     ?= 0
SEEDS     ?= 12
REPEATS   ?= 100
WITHIN    ?= 10s
QUERIES   ?= 5000
QUERY     ?= 0
LOADS     ?= 4000
LOAD      ?= 0
WAITS     ?= 25
MIX       ?= 0
AGAINST   ?= bfda4836 7739519a
SIZES     ?= -short
RELEASES  ?= 376bff11 7a2b02c6 4e2b92c8 bfda4836 7739519a

# All builds share their packages, also those that tests start. Compiling and linking are faster without
# garbage collection, and without debug information, which stack traces and profiles do not need.
# COLD libraries handle no rows outside tests, so they need no inlining. The TAGS leave out a JSON library
# and gRPC's page of traces, whose templates would make the linker keep all exported methods.
COLD = github.com/minio/minio-go/... github.com/modelcontextprotocol/... github.com/google/jsonschema-go/... \
	github.com/prometheus/... github.com/miekg/dns/... github.com/spf13/... github.com/tinylib/... \
	github.com/segmentio/... github.com/chzyer/... github.com/jackc/pgx/v5/pgtype \
	github.com/apache/arrow-go/v18/arrow/compute/... github.com/apache/arrow-go/v18/parquet/... github.com/apache/thrift/... \
	github.com/twmb/avro/... github.com/hashicorp/... google.golang.org/protobuf/... google.golang.org/grpc/... \
	encoding/gob net/rpc go.etcd.io/raft/... \
	github.com/apache/arrow-go/v18/arrow/flight/... github.com/jedib0t/go-pretty/v6/table \
	$(addprefix github.com/eau2db/eau2/,cluster/gossip cluster/replicate cmd/eau2sh/internal/webui engine/iceberg \
		engine/internal/backup engine/internal/pg/pgcatalog engine/web)
TAGS = grpcnotrace,arrow_json_stdlib
export GOFLAGS := $(shell $(GO) env GOFLAGS) -trimpath -tags=$(TAGS) -gcflags=all=-dwarf=false -ldflags=-w \
	$(COLD:%='-gcflags=%=-dwarf=false -l') '-toolexec=env GOGC=off GOMEMLIMIT=1GiB'
# The program starts faster without cgo. Tests and benchmarks choose their dialects themselves.
export CGO_ENABLED = 0
unexport EAU2_DIALECT

SCRIPTS = internal/tools/scripts
SYSTEST = ./engine/internal/systest
SAMPLE  = sample/files.sor
COLUMNS = path,size,modified,kind
FIRST   = docs/examples/sample/first.sql
EAU2SH  = bin/eau2sh --dialect duckdb --load files=$(SAMPLE):$(COLUMNS)

# ENGINE test the whole engine, and their ANSWERS use all kernels. In PACKAGES, the slowest start first.
ENGINE    = $(SYSTEST)/sqltest $(SYSTEST)/oracles $(SYSTEST)/memory ./engine
ANSWERS   = Suite$$|SuiteOnNodes|Answer|AllRows|FullSort
PACKAGES  = ./cmd/eau2sh ./cluster ./docs/check $(ENGINE) ./...
KERNELS   = ./column ./sor $(addprefix ./engine/internal/,exec/... function/... vector)
# The emulator cannot run tests that start programs. A Cortex-A53 has only ARMv8.0.
ARM_SHORT = ./internal/kernel ./internal/types/times
ARM_LONG  = $(KERNELS) ./cluster/internal/bloom $(addprefix ./internal/,types/sqltype types/decimal match types/shapes) \
	./engine/internal/files/parquet $(SYSTEST)/oracles

# Wine runs the tests of the WINE_PACKAGES, the SQL suite, and the tests in the WINE_FILES.
WINE_PACKAGES = ./cluster/internal/storage ./cluster/vfs/... $(addprefix ./internal/system/,errno osfile tempfile) \
	$(addprefix ./internal/files/,filepool fileset objstore prefetch) ./engine/xlsx ./engine/iceberg \
	$(addprefix ./engine/internal/,backup exec/spool load $(addprefix files/,buffers columnfile lakehouse source))
WINE_FILES = sor/input_test.go \
	$(patsubst %,cmd/eau2sh/%_test.go,flags_home render_output system terminal_console_windows terminal_history) \
	$(patsubst %,$(SYSTEST)/sqltest/%_test.go,client_files export_values load_once load_places storage_* \
		$(addprefix file_,bad_input exports folders in_place names partitions source))
WINE_TESTS = ^(TestSuite|$(shell grep -hEo '^func Test[A-Za-z0-9_]+' $(WINE_FILES) | cut -d' ' -f2 | paste -sd'|' -))$$

# Tests of real processes often wait, so a small machine takes one more package at a time.
TEST        = test -vet off $(if $(filter 1 2,$(shell getconf _NPROCESSORS_ONLN)),-p 3)
SLOWEST     = $(GO) run ./internal/tools/slowest
SLOW        = $(SCRIPTS)/slow-tests.txt
SLOW_TESTS  = ^($(shell awk '/^\./ { print $$2 }' $(SLOW) | paste -sd'|' -))$$
SLOW_PACKAGES = $(SYSTEST)/sqltest $(shell awk '/^\./ { print $$1 }' $(SLOW) | uniq)
KEEP        = $(if $(TEST_BINARIES),-o '$(TEST_BINARIES)/')
STATICCHECK = GOGC=300 $(GO) run honnef.co/go/tools/cmd/staticcheck@v0.8.2
ARM_TEST    = GOARCH=arm64 $(GO) test -short -vet off -timeout 1h -exec 'qemu-aarch64 -cpu cortex-a53'
WINE_TEST   = sh $(SCRIPTS)/wine.sh -short -timeout 1h -skip '$(SLOW_TESTS)'
WITHOUT     = $(if $(wildcard /proc/cpuinfo),$(shell grep -owm1 avx512f /proc/cpuinfo),avx512f) avx2
STAGES      = MAKE='$(MAKE)' sh $(SCRIPTS)/stages.sh

.PHONY: help build run run-cluster test test-slow check long test-long lint modules vet-modules race race-short race-packages \
	fuzz fuzz-packages web s3 cover wasm processors arm arm-packages arm-long wine stress repeat chaos crowd history upgrade \
	compare compare-queries compare-loads compare-functions compare-waits compare-builds \
	bench bench-threads bench-cluster release clean
help: ## show this list
	@awk -F '[ :].*## ' '/^[a-z0-9 -]+:.*## / { printf "  make %-14s %s\n", $$1, $$2 }' Makefile
build: ## build bin/eau2sh
	@echo "Building bin/eau2sh. The first time some 650 packages are compiled: up to five minutes on two cores."
	@sh $(SCRIPTS)/progress.sh $(GO) build -ldflags "-w -X main.version=$(VERSION)" -o bin/eau2sh ./cmd/eau2sh
run: build $(SAMPLE) ## build, then ask a first question of this machine's own files; on a terminal, stay at the prompt
	@echo && cat $(FIRST) && echo
	@$(EAU2SH) --mode table -f $(FIRST)
	@if [ -t 0 ] && [ -t 1 ]; then \
		echo "The table is loaded as files($(COLUMNS)). Your turn; .help helps, Ctrl-D leaves." && $(EAU2SH); fi
run-cluster: build $(SAMPLE) ## start three nodes on loopback with the sample; on a terminal, open the prompt at one
	@sh docs/examples/sample/cluster.sh bin/eau2sh $(SAMPLE) $(COLUMNS) $(FIRST)
$(SAMPLE):
	@echo "Listing the files of this machine in $@."
	@sh docs/examples/sample/make.sh $@

test: ## run the quick tests of all packages, at their short sizes
	@echo "Building and running the tests. Those in $(SLOW) are left to make test-slow."
	@$(SLOWEST) $(GO) $(TEST) $(KEEP) -timeout 40m -short -skip '$(SLOW_TESTS)' $(PACKAGES)
	@command -v pg_ctl >/dev/null || ls /usr/lib/postgresql/*/bin/pg_ctl >/dev/null 2>&1 || \
		echo "== SKIPPED: the tests of an attached PostgreSQL need its server (pg_ctl)"
	@command -v sqlite3 >/dev/null || echo "== SKIPPED: the test of SQLite beside a writer needs the program sqlite3"
test-slow: ## run the tests that make test leaves out, such as the commands of the pages
	@$(SLOWEST) $(GO) $(TEST) -timeout 40m -short -run '$(SLOW_TESTS)' $(SLOW_PACKAGES)
check: ## run test-slow, lint, vet-modules, race-short, web, arm, and briefly history and fuzz
	@$(STAGES) check
long: ## run the slow stages, except those that have passed on this commit
	@$(STAGES) long

test-long: ## run all tests at their long sizes, except those of s3, chaos, crowd, history and stress
	$(SLOWEST) $(GO) $(TEST) -timeout 2h -skip '^Test(S3|Chaos|Crowd|History)$$|UnderAttack|TestSimulation|DuringADay' $(PACKAGES)
lint: ## gofmt, go vet, staticcheck, go.mod
	@unformatted=$$(gofmt -l .) && if [ -n "$$unformatted" ]; then echo "not gofmt'ed:" $$unformatted; exit 1; fi
	$(GO) vet ./...
	$(STATICCHECK) ./...
	$(GO) mod tidy -diff
	$(GO) vet -tags $(TAGS),purego ./internal/kernel
	$(GO) vet -C internal/kernel/gen ./...
modules: ## test the modules of their own: benchmarks, other clients, sqllogictest
	sh $(SCRIPTS)/modules.sh test $(SIZES) -vet off -timeout 2h
vet-modules: ## vet them
	sh $(SCRIPTS)/modules.sh vet
race: ## run the tests under the race detector, at sizes of their own
	sh $(SCRIPTS)/race.sh $@ $(PACKAGES)
race-short race-packages: ## the same for the tests that start goroutines, and the SQL suite
	sh $(SCRIPTS)/race.sh $@ $(PACKAGES)
fuzz fuzz-packages: ## run every fuzz target for FUZZTIME (20000x) inputs, or FUZZLIMIT (20) seconds; SEED=n repeats them
	@sh $(SCRIPTS)/fuzz.sh $@
web: build ## lint and type-check the page of --web, and test it in headless Chromium
	sh $(SYSTEST)/browser/run.sh bin/eau2sh
s3: ## test against a real S3 server, SeaweedFS, on loopback
	@sh $(SCRIPTS)/s3.sh
cover: ## tests with coverage, summed up by function
	$(GO) test -coverprofile coverage.out -coverpkg ./... ./...
	$(GO) tool cover -func coverage.out

wasm: ## build package engine for WebAssembly
	GOOS=wasip1 GOARCH=wasm $(GO) build -o /dev/null ./engine
processors: ## run the kernels for processors with less than this one
	for off in $(WITHOUT); do export GODEBUG=cpu.$$off=off; $(GO) $(TEST) $(SIZES) $(KERNELS) && \
		$(GO) $(TEST) $(SIZES) $(ENGINE) -run '$(ANSWERS)' || exit; done
arm: ## test the kernels for arm64 in an emulator
	$(ARM_TEST) $(ARM_SHORT)
arm-packages:
	GOARCH=arm64 $(GO) list -test -export $(ARM_SHORT) >/dev/null
arm-long: arm ## also test their callers and the SQL suite, count instructions, and look for fused multiply-add
	GOARCH=arm64 $(GO) vet ./internal/kernel
	$(GO) test -vet off -count 1 -timeout 1h $(SYSTEST)/arm -arm
	$(ARM_TEST) $(ARM_LONG)
	$(ARM_TEST) $(SYSTEST)/sqltest -run 'Suite$$|SuiteOnNodes'
wine: ## run the SQL suite and the tests of files, storage and the shell for Windows, under Wine
	@$(WINE_TEST) $(WINE_PACKAGES)
	@$(WINE_TEST) -run '$(WINE_TESTS)' $(SYSTEST)/sqltest ./cmd/eau2sh ./sor

stress: ## start applications, attack a node, insert for a day, and simulate clusters for hours, with SEEDS (12) seeds
	$(GO) test -vet off -count 1 -parallel 8 ./engine/app -run StartAtOnce -starts 150
	$(GO) test -vet off ./cmd/eau2sh -run UnderAttack
	$(GO) test -vet off -timeout 1h ./cluster -run 'TestSimulation|DuringADay' -minutes 60 -seeds $(SEEDS)
	$(GO) test -vet off ./cluster/gossip -run TestSimulation -hours 6 -seeds $(SEEDS)
repeat: ## run the tests of the commit log REPEATS (100) times, since elections are random
	$(GO) test -short -vet off -timeout 0 -count $(REPEATS) ./cluster \
		-run "^($$(grep -hEo '^func Test[A-Za-z0-9_]+' cluster/log*_test.go | cut -d' ' -f2 | paste -sd'|' -))\$$"
chaos: ## kill, pause, cut off and damage nodes for MINUTES (2) under queries with known answers; SEED=n repeats faults
	$(GO) test -v -vet off -timeout 0 $(SYSTEST)/chaos -run TestChaos -minutes $(MINUTES) -seed $(SEED) -within $(WITHIN)
crowd: ## let 64 clients query, write, cancel and stall for MINUTES (2) on three nodes, one of which is killed; SEED=n
	$(GO) test -v -vet off -timeout 0 $(SYSTEST)/chaos -run TestCrowd -minutes $(MINUTES) -seed $(SEED)
history: ## mix all kinds of writers and faults for MINUTES (2), on NODES (1, then 3), and check what they saw; SEED=n
	$(GO) test -v -vet off -timeout 0 $(SYSTEST)/history -run TestHistory \
		-minutes $(MINUTES) -seed $(SEED) -nodes $(NODES) -faults "$(FAULTS)" -mixes "$(MIXES)"
upgrade: $(RELEASES:%=bin/releases/eau2sh-%) ## upgrade nodes under writes, and compare stored SQL, from RELEASES
	$(GO) test -v -vet off -count 1 -timeout 30m $(SYSTEST)/upgrade $(^:%=-from "$(CURDIR)/%")
compare: ## check that nothing has got worse since the last releases: compare-queries, -loads, -functions, -waits and -builds
	@$(MAKE) --no-print-directory --keep-going $(if $(filter 0,$(LOAD)),compare-queries) \
		$(if $(filter 0,$(QUERY)),compare-loads $(if $(filter 0,$(LOAD)),compare-functions compare-waits compare-builds))
compare-queries: $(AGAINST:%=bin/releases/eau2sh-%) ## compare answers and CPU time of QUERIES (5000) with the releases AGAINST; SEED=n
	$(GO) test -v -vet off -count 1 -timeout 0 $(SYSTEST)/compare -run '^TestQueries$$' $(^:%=-from "$(CURDIR)/%") \
		$(PROGRAM:%=-program "$(abspath $(PROGRAM))") -seed $(SEED) -queries $(QUERIES) -query $(QUERY)
compare-loads: bin/releases/eau2sh-$(lastword $(AGAINST)) ## compare values, warnings and CPU time of LOADS (4000) with the last release; SEED=n
	$(GO) test -v -vet off -count 1 -timeout 0 $(SYSTEST)/compare -run '^TestLoads$$' -from "$(CURDIR)/$<" \
		$(PROGRAM:%=-program "$(abspath $(PROGRAM))") -seed $(SEED) -loads $(LOADS) -load $(LOAD)
compare-functions: $(AGAINST:%=bin/releases/functions-%) ## compare a program with Go functions, built by the releases AGAINST
	$(GO) test -v -vet off -count 1 -timeout 30m $(SYSTEST)/compare -run '^TestGoFunctions$$' \
		$(^:%=-functions-from "$(CURDIR)/%")
compare-waits: $(AGAINST:%=bin/releases/eau2sh-%) ## compare waits and errors in WAITS (25) mixes of statements with the releases AGAINST; SEED=n
	$(GO) test -v -vet off -count 1 -timeout 0 $(SYSTEST)/compare -run '^TestWaits$$' $(^:%=-from "$(CURDIR)/%") \
		$(PROGRAM:%=-program "$(abspath $(PROGRAM))") -seed $(SEED) -mixes $(WAITS) -mix $(MIX)
compare-builds: bin/releases/eau2sh-$(lastword $(AGAINST)) ## run the SQL suite on clusters of two builds; SEED=n
	$(GO) test -vet off -count 1 -timeout 1h -parallel 6 $(SYSTEST)/sqltest -run '^TestSuiteOnTwoBuilds$$' \
		-beside "$(CURDIR)/$<" -seed $(SEED)
bin/releases/eau2sh-%:
	work=$$(mktemp -d) && trap 'rm -rf "$$work"' EXIT && git archive -o "$$work/source.tar" $* && \
		tar -xf "$$work/source.tar" -C "$$work" && $(GO) build -C "$$work" -buildvcs=false -o "$(CURDIR)/$@" ./cmd/eau2sh
bin/releases/functions-%: $(wildcard $(SYSTEST)/compare/testdata/functions/*.go)
	work=$$(mktemp -d) && trap 'rm -rf "$$work"' EXIT && git archive -o "$$work/source.tar" $* && \
		tar -xf "$$work/source.tar" -C "$$work" && mkdir "$$work/cmd/functions" && cp $^ "$$work/cmd/functions" && \
		$(GO) build -C "$$work" -buildvcs=false -o "$(CURDIR)/$@" ./cmd/functions

bench: build ## the comparison with DuckDB at N rows (10000000); engine/internal/bench/doc.go lists FLAGS
	cd engine/internal/bench && CGO_ENABLED=1 $(GO) run . -n $(N) $(FLAGS)
bench-threads: ## how much more work 16 threads do than one for each core, and the serial share of each suite
	cd engine/internal/bench && CGO_ENABLED=1 $(GO) run . -threads 16 -n $(N) $(FLAGS)
bench-cluster: build $(BASELINE:%=bin/releases/eau2sh-%) ## how much faster eight nodes can be than one, at N rows and TPC-H of SCALE (3)
	cd engine/internal/bench && CGO_ENABLED=1 $(GO) run . -nodes 8 -n $(N) -scale $(SCALE) \
		$(BASELINE:%=-baseline "$(CURDIR)/bin/releases/eau2sh-%") $(FLAGS)
release: build ## build archives, a .deb and checksums in dist/, for all systems or PLATFORMS="OS/ARCH ..."
	@VERSION="$(VERSION)" sh packaging/release.sh
clean: ## remove what was built and made, but not the benchmark's data
	rm -rf bin dist sample coverage.out
