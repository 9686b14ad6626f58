# Aether. `make help` lists the targets.

SHELL := /bin/bash
CONFIGURATION ?= release
# State directory of `make run`; empty: the default of aetherd (/var/lib/aether as root).
ROOT ?=
# Modules or systems that `make test` is limited to, such as "Apps" or "Store Net"; empty: everything.
MODULES ?=
# Further flags for the build of all tests.
TEST_BUILD_FLAGS ?=
# Installation prefix of `make install`, and the staging directory in front of it (for packages).
PREFIX ?= /usr/local
DESTDIR ?=
SWIFT := $(shell scripts/find-swift 2>/dev/null || echo swift)
BIN := .build/$(CONFIGURATION)
# Release builds link Swift's runtime statically: they run without a Swift installation, and 10 % faster.
BUILD_FLAGS := -c $(CONFIGURATION) $(if $(filter release,$(CONFIGURATION)),--static-swift-stdlib)
HELPER := .build/libexec/aether-init
export AETHER_PYTHON := $(CURDIR)/.build/venv/bin/python3
export AETHER_INIT := $(CURDIR)/$(HELPER)

.DEFAULT_GOAL := help
.PHONY: help setup setup-test build run test soak simulate simulate-defects test-wasm test-e2b test-kubernetes test-server test-server-machines check test-sanitize bench fmt clean helper console screenshots guest-image firmware sdk package install uninstall

help: ## List the targets
	@awk -F ':.*## ' '/^[a-z-]+:.*## /{printf "  make %-14s %s\n", $$1, $$2}' $(MAKEFILE_LIST)

setup: ## Install what is needed to build and run; does nothing if it is complete
	@scripts/setup

setup-test: ## Also install what the tests need: browsers, emulators, brokers, other compilers
	@scripts/setup test
	@scripts/setup-python

helper: $(HELPER)
$(HELPER): $(wildcard Sources/Resources/aether-init/*.c Sources/Resources/aether-init/*.h) scripts/build-init
	@scripts/build-init $@

console: setup ## Build the console's pages, which the next build of aetherd embeds
	@scripts/build-toolchain
	@scripts/build-console
	@scripts/pack-console

build: setup helper console ## Build everything (CONFIGURATION=release or debug)
	$(SWIFT) build $(BUILD_FLAGS) --product aetherd
	$(SWIFT) build $(BUILD_FLAGS) --product aether
	$(SWIFT) build $(BUILD_FLAGS) --product aether-agent

guest-image: build ## Build what machines boot, from Debian's cloud kernel and the built aetherd
	@scripts/setup machines
	@scripts/guest-image $(BIN)

firmware: build ## Build and sign the firmware of boards into .build/board: [VERSION=1.3.0 KEY=FILE]
	@scripts/setup firmware
	@scripts/build-board
	@$(BIN)/aether firmware assemble --firmware .build/board -o .build/board $(if $(VERSION),--release $(VERSION)) $(if $(KEY),--key "$(KEY)")

run: build ## Build, start aetherd with default settings, apply Examples/hello.yaml; Ctrl-C stops everything
	@[ "$$(id -u)" != 0 ] || { scripts/setup machines && scripts/guest-image $(BIN); } || echo "Going on without machines."
	@AETHER_ROOT="$(ROOT)" scripts/run $(BIN)

sdk: setup-test ## Write the packages of the TypeScript and Python SDKs to .build/sdk
	@scripts/build-toolchain
	@scripts/build-sdk

package: guest-image ## Write .build/package/aether_VERSION_ARCH.deb
	@scripts/setup firmware
	@scripts/build-board
	@scripts/package $(BIN)

install: ## Install the built programs to PREFIX (/usr/local); for packages below DESTDIR
	@[ -x $(BIN)/aether ] && [ -x $(BIN)/aetherd ] || $(MAKE) --no-print-directory build
	@scripts/install $(BIN) "$(PREFIX)" "$(DESTDIR)"

uninstall: ## Remove what make install installed; state and configuration stay
	@scripts/install --uninstall "$(PREFIX)" "$(DESTDIR)"

# A system, which is a folder of Sources, stands for its modules that have tests.
TESTED := $(patsubst Tests/%Tests,%,$(wildcard Tests/*Tests))
SELECTED = $(foreach module,$(MODULES),$(or $(sort $(filter $(TESTED),$(notdir $(wildcard Sources/$(module) Sources/$(module)/*)))),$(module)))
empty :=
comma := ,

test: $(if $(MODULES),setup-test helper) $(if $(filter Console,$(MODULES)),console) ## Run the tests of every module, and the short server test; MODULES=Apps: only those of one system or module
ifeq ($(MODULES),)
	@scripts/setup test
	@# Each of the two keeps only one processor busy.
	{ scripts/setup-python && scripts/build-board; } & scripts/build-toolchain && wait $$!
	@$(MAKE) --no-print-directory helper console
	$(SWIFT) build --build-tests $(TEST_BUILD_FLAGS)
	scripts/test --server
else
	AETHER_ONLY=$(subst $(empty) $(empty),$(comma),$(strip $(SELECTED))) $(SWIFT) build --build-tests
	scripts/test $(SELECTED)
endif

soak: setup-test helper ## Run the random tests for about an hour: more seeds, more operations
	$(SWIFT) build --build-tests
	AETHER_SEEDS=500 AETHER_OPERATIONS=2000 scripts/test Control EndToEnd

SIMULATOR := .build/simulator/aether-simulate
$(SIMULATOR): $(shell find Sources/Core/Consensus Tests/Simulator Tests/Programs/aether-simulate) scripts/build-simulator
	@scripts/build-simulator $@

simulate: $(SIMULATOR) ## Run the consensus simulator: SEEDS=200 [SEED=first OPERATIONS=2000 VERBOSE=1]
	@SEEDS=$(or $(SEEDS),200) $(SIMULATOR)

simulate-defects: ## Show that the consensus simulator finds each seeded defect
	@scripts/simulate-defects

test-wasm: setup-test ## Run the official WebAssembly tests on MicroWasm: SUITE=FOLDER
	@scripts/test-wasm "$(SUITE)"

test-e2b: setup-test guest-image ## Run the official tests of E2B's Python SDK, and openai-agents: SUITE=FOLDER
	@AETHER_PROGRAMS=$(BIN) scripts/test-e2b "$(SUITE)"

test-kubernetes: setup-test helper console ## Test with a real Kubernetes: [KUBERNETES_PROGRAMS=FOLDER | KUBECONFIG=FILE]
	$(SWIFT) build --product aetherd
	$(SWIFT) build --product aether
	$(SWIFT) build --product aether-agent
	[ -n "$$KUBECONFIG" ] || scripts/guest-image
	scripts/test-kubernetes

test-server: setup-test helper console ## Install the package on an emulated Debian server and run all checks there
	$(SWIFT) build --product aetherd
	$(SWIFT) build --product aether
	$(SWIFT) build --product aether-agent
	scripts/test-server

test-server-machines: setup-test guest-image ## The same for machines, with KVM on the emulated processor
	LIMIT=3600 scripts/server-machine Tests/Server/machines.sh "$$(scripts/package $(BIN) -Znone)"

check: setup-test ## Fast subset: formatting, linters, tests of the pure modules
	scripts/check

test-sanitize: setup-test helper console ## Run the tests under ThreadSanitizer and AddressSanitizer
	scripts/build-apps
	scripts/test-sanitize

screenshots: setup-test build ## Take the pictures of the console in docs/images anew
	@scripts/build-apps
	AETHER_PROGRAMS=$(BIN) $(AETHER_PYTHON) -B scripts/screenshots

bench: setup-test helper console ## Run all benchmarks; prints tables and writes results to bench/results/
	scripts/bench all

bench-%: setup-test helper console ## Run one benchmark: bench-agents, bench-cluster, bench-firmware, bench-machines, bench-net, bench-start, bench-store
	scripts/bench $*

fmt: ## Format all Swift and TypeScript sources
	$(SWIFT) format format --in-place --parallel --recursive Package.swift Sources Tests Benchmarks Firmware Web \
		SDK/apps/AppSDK.swift SDK/apps/swift/Guest.swift Examples/apps
	.build/venv/bin/deno fmt --quiet --config Console/deno.json Console/src SDK/typescript/src

clean: ## Remove all build products
	rm -rf .build
