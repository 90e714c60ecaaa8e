# Needs Go and make; everything else is fetched by Go. Start with `make run` or `make test`.

GO        ?= go
VERSION   ?= $(shell git describe --tags --always --dirty 2>/dev/null || echo dev)
N         ?= 10000000# rows of `make bench`
SCALE     ?= 10# of TPC-H in `make bench-cluster`
FUZZTIME  ?= 20000x# of each fuzz target in `make fuzz`
MINUTES   ?= 2# of `make chaos` and `make history`
SEED      ?= 0# of their random choices; 0 takes a new one
WITHIN    ?= 10s# for each statement in `make chaos`
STATICCHECK = $(GO) run honnef.co/go/tools/cmd/staticcheck@v0.8.2

# All builds share their packages, also those in a copy of the tree and those that tests start. Without
# debug information compiling and linking are faster; stack traces and profiles do not need it.
export GOFLAGS := $(shell $(GO) env GOFLAGS) -trimpath -gcflags=all=-dwarf=false -ldflags=-w
# As in a release: the program then starts faster. Only the race detector and DuckDB need cgo.
export CGO_ENABLED = 0

# GUIDED lets the fuzzer see which code of eau2 and of its SQL parser an input reaches. All other
# packages stay as they are in every build.
GUIDED = $(foreach module,eau2db/eau2 xwb1989/sqlparser,-gcflags github.com/$(module)/...=-d=libfuzzer)

# KERNELS are the packages that call kernels. ANSWERS are the tests of package engine that use them all.
ANSWERS = Suite$$|Answer|AllRows|FullSort
KERNELS = ./column ./sor $(addprefix ./engine/internal/,eval exec/... function vector)

# SERIAL are tests that compare many answers one after the other, or measure memory. They take minutes
# with the race detector, and it finds nothing there.
SERIAL = TestWindowsOfManyRowsHaveTheOrderOfASort TestQueriesOfColumnFilesGiveWhatTablesGive TestSlicesOfEverySplit \
	TestJSONLikeTheStandardLibrary TestTheFirstRowsAreThoseOfAFullSort TestRowsOfAConditionAndOfItsOppositeAreAllRows \
	TestRowsAreGivenOnceHoweverTheyAreRead TestRowsBeyondMemoryGiveTheSameAnswers/alone TestQueriesOfTextFilesNeedNoTable \
	TestTimesAnswerAsTheirStringsDo TestTimesOfAllSpellingsCompareAsInstants TestStatementsTooLongOrTooDeep \
	TestLongStringsStayWithinTheBudget TestUnpackedColumnsStayWithinTheBudget TestLongStringsStreamInBoundedMemory \
	TestWindowsFollowTheirDefinition TestEveryPlanGivesTheSameAnswer TestEveryLoadIsOfAllRows TestSuiteOnProcesses \
	TestLargeGroupsAndPartitionsFitInLittleMemory TestSortOfRowsThatAreHardToSpread TestDamagedFilesGiveErrors \
	TestQueriesOfFoldersOfTextsGiveWhatTablesGive TestOthersReadOurFiles TestCSVLikeTheStandardLibrary TestMalformedJSON \
	TestSparseTablesInMemoryStayInTheBudget TestLineOfOneGigabyte TestSmallInputsThatWantMuch TestValuesTakeTheMeaningOfTheirColumn \
	TestLeavesGiveTheAnswersOfTheText TestListFunctionsAgreeWithRows TestListsThatGrowTooLargeAreRefused TestPruningChangesNoValues \
	TestMuchTextBecomesSeveralRecords TestADamagedByteOfArrowTakesLittleMemory FuzzStatements TestSuite/memory,_1_thread \
	TestCrashLeavesAChangeAbsentOrWhole TestFailureLeavesAChangeAbsentOrWhole TestLargeKeyChecksAndUpsertsSpill \
	TestRandomQueriesAnswerAsARowAtATimeEvaluatorDoes/chunks_of_0

# SLOW_RACE are tests that `make race` runs, but `make check` does not: with the detector they take ten minutes.
SLOW_RACE = TestRowsOfAFileThatIsCutShort TestMeasuredGroupsDecideWhatTravels TestChunksLargerThanMemoryAreReadInRanges \
	TestStreamsAndProjectionsGiveWhatTablesGive TestOtherNodesHaveWhatAFileHasLost TestALargeFileIsStreamedOnce \
	TestABackupHasAllTables TestFilesThatAreCutShortAreDamage TestOperatorsCopyTheStringsThatAStreamOverwrites \
	TestTroubleWithTheDiskLeavesNothingBehind TestSuite/memory,_3_threads TestRowsBeyondMemoryGiveTheSameAnswers \
	TestGrownTablesAnswerAsARowAtATimeEvaluatorDoes TestRandomQueriesAnswerAsARowAtATimeEvaluatorDoes TestOnlyWhatIsNeededTravels \
	TestAGrowingDictionaryKeepsItsCodes TestColumnFilesGiveWayToTheBudget TestJoinsFindWhatNestedLoopsFind \
	TestJoinsOfSpreadKeysFindWhatNestedLoopsFind TestQueriesOverSeveralTablesAnswerAsNestedLoopsDo \
	TestTiesBetweenGroupsAreBrokenByTheirKeys TestSortOrdersByAllKeysAndKeepsTheOrderOfEqualRows TestStringKeysInAllForms \
	TestAnyNumberOfNodesFindsWhatThePlainSearchFinds TestChunksMadeApartShareAMergedDictionary TestALongLineStaysInTheBudget \
	TestKeptStringsDoNotKeepTheTextAroundThem TestASheetHasLimits TestResultsAreBoundedAndSaySo

# NO_RACE are the packages that start no goroutines, and three that test programs which they build themselves.
NO_RACE = pgtype pgcatalog plan function fragment typetext kernel times jsontext match gunzip codec fileformat fileset machine docs chaos history

# The race detector and the comparison with DuckDB need a C++ compiler; without one they are left out.
COMPILER = $(shell command -v $$($(GO) env CXX))
CGO      = CGO_ENABLED=1 $(GO)

# The tests of the page need npm and Chromium; without them they are left out. make drops the output of a
# shell that ends with the status of a missing command.
BROWSER_TOOLS = $(shell command -v npm >/dev/null && for b in "$$CHROMIUM" chromium chromium-browser google-chrome; do command -v "$$b" || :; done)

SAMPLE  = sample/files.sor
COLUMNS = path,size,modified,kind
FIRST   = docs/examples/sample/first.sql
EAU2SH  = bin/eau2sh --load files=$(SAMPLE):$(COLUMNS)

.DEFAULT_GOAL := help
.PHONY: help build run run-cluster test check lint wasm race processors long modules web chaos history bench bench-cluster fuzz cover release clean

help: ## show this list
	@awk -F ':.*## ' '/^[a-z-]+:.*## / { printf "  make %-14s %s\n", $$1, $$2 }' Makefile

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

# Package engine takes longest, so it starts first.
test: ## run all tests, and the commands of the pages
	$(GO) test -short -vet off ./engine ./...

# STAGE defines a shell function that makes a target and prints how long that took.
STAGE = stage() { began=$$(date +%s) && $(MAKE) --no-print-directory "$$@" && echo "== $$1 took $$(($$(date +%s) - began)) s"; }

# Most stages keep only one core busy, so they run in two lanes. The output of the second comes last.
# It begins with a low priority, because the chaos test has time limits.
# WITHIN: the machine may be busy. SEED: a failure should follow from a change.
# GUIDED: a hundred inputs are too few to learn from, and a build for that takes minutes.
check: ## check what `make test` leaves out: lint, wasm, race, processors, long, modules, web, chaos, history, fuzz
	@$(STAGE); log=$$(mktemp) && trap 'rm -f "$$log"' EXIT; \
	{ stage lint GO="nice -n 19 $(GO)" && stage wasm GO="nice -n 19 $(GO)" && stage modules && stage processors; } >"$$log" 2>&1 & \
	stage chaos SEED=1 WITHIN=30s && stage history SEED=1 MINUTES=0.67 && \
	$(if $(COMPILER),stage race SKIP="$(SLOW_RACE)" &&) stage fuzz FUZZTIME=100x GUIDED= && \
	stage long && $(if $(BROWSER_TOOLS),stage web,echo "== web needs npm and Chromium"); \
	first=$$?; wait $$!; second=$$?; cat "$$log"; [ $$first = 0 ] && [ $$second = 0 ]

wasm: ## build package engine for WebAssembly
	GOOS=wasip1 GOARCH=wasm $(GO) build -o /dev/null ./engine

# GORACE: otherwise each process with the race detector sleeps for a second before it ends, and tests
# start hundreds of them.
race: ## run the tests with concurrency under the race detector
	GORACE=atexit_sleep_ms=10 $(CGO) test -short -vet off -race -timeout 20m -skip "$$(echo $(SERIAL) $(SKIP) | tr ' ' '|')" \
		./engine $$($(GO) list ./... | grep -Ev "/($$(echo $(NO_RACE) | tr ' ' '|'))$$")

# Without AVX-512 in the processor, `make test` has run the kernels for AVX2.
processors: ## run the kernels for processors with less than this one
	for off in $$([ -r /proc/cpuinfo ] && ! grep -q avx512f /proc/cpuinfo || echo avx512f) avx2; do export GODEBUG=cpu.$$off=off; \
		$(GO) test -short -vet off $(KERNELS) && $(GO) test -short -vet off ./engine -run '$(ANSWERS)' || exit 1; \
	done

long: ## run the long forms of tests: attacks, a day of INSERTs, simulations of clusters
	$(GO) test -vet off ./cmd/eau2sh -run UnderAttack
	$(GO) test -vet off ./cluster -run 'TestSimulation|DuringADay' -minutes 60 -seeds 12
	$(GO) test -vet off ./cluster/gossip -run TestSimulation -hours 6 -seeds 12

modules: ## test the modules of their own: benchmarks, other clients, sqllogictest
	$(if $(COMPILER),cd internal/bench && $(CGO) test -vet all .)
	for module in clients sqllogictest; do (cd internal/systest/$$module && $(GO) test -vet all .) || exit 1; done

web: build ## lint and type-check the page of --web, and test it in headless Chromium
	sh internal/systest/browser/run.sh bin/eau2sh

lint: ## gofmt, go vet, staticcheck, go.mod
	@unformatted=$$(gofmt -l .) && if [ -n "$$unformatted" ]; then echo "not gofmt'ed:" $$unformatted; exit 1; fi
	$(GO) vet ./...
	$(STATICCHECK) ./...
	$(GO) mod tidy -diff
	$(GO) vet -tags purego ./internal/kernel
	$(GO) vet -C internal/kernel/gen .

chaos: ## kill, pause, cut off and damage nodes for MINUTES (2) under queries with known answers; SEED=n repeats faults
	$(GO) test -v -vet off -timeout 0 ./internal/systest/chaos -minutes $(MINUTES) -seed $(SEED) -within $(WITHIN)

history: ## mix all kinds of writers and kills for MINUTES (2), on one node and on three, and check what they saw; SEED=n
	$(GO) test -v -vet off -timeout 0 ./internal/systest/history -run TestHistory -minutes $(MINUTES) -seed $(SEED)

# A count of inputs, not a time: up to Go 1.26 a time's end can fail a run that found nothing (go.dev/issue/75804).
# Each package is linked once for all its targets.
fuzz: ## run every fuzz target for FUZZTIME (20000x) inputs
	@built=$$(mktemp -d) && trap 'rm -rf "$$built"' EXIT && root=$$(pwd) && kept=$$($(GO) env GOCACHE)/fuzz && \
	for package in $$(grep -rEl '^func Fuzz' --include='*_test.go' . | xargs -n1 dirname | sort -u); do \
		cd "$$root/$$package" && $(GO) test -c -o "$$built/fuzz.test" $(GUIDED) . || exit 1; \
		for target in $$(grep -hEo '^func Fuzz[A-Za-z0-9_]+' *_test.go | cut -d' ' -f2); do \
			echo "fuzz $$target in $$package" && \
			"$$built/fuzz.test" -test.run '^$$' -test.fuzz "^$$target\$$" -test.fuzztime $(FUZZTIME) \
				-test.fuzzcachedir "$$kept/$$($(GO) list .)" </dev/null || exit 1; \
		done; \
	done

bench: build ## the comparison with DuckDB at N rows (10000000); internal/bench/doc.go lists FLAGS
	cd internal/bench && $(CGO) run . -n $(N) $(FLAGS)

bench-cluster: build ## how much faster eight nodes can be than one, at N rows and TPC-H of SCALE (10)
	cd internal/bench && $(CGO) run . -nodes 8 -n $(N) -scale $(SCALE) $(FLAGS)

cover: ## tests with coverage, summed up by function
	$(GO) test -coverprofile coverage.out -coverpkg ./... ./...
	$(GO) tool cover -func coverage.out

release: build ## build archives, a .deb and checksums of this commit in dist/, for all systems or PLATFORMS="OS/ARCH ..."
	@GO="$(GO)" VERSION="$(VERSION)" sh packaging/release.sh

clean: ## remove what was built and made, but not the benchmark's data
	rm -rf bin dist sample coverage.out
