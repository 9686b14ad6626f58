# Aether. `make help` lists the targets.

SHELL := /bin/bash
# `make run` takes debug unless this is given.
RUN_CONFIGURATION := $(or $(CONFIGURATION),debug)
CONFIGURATION ?= release
# State directory of `make run`; empty: the default of aetherd (/var/lib/aether as root).
ROOT ?=
# Modules or systems that `make test` is limited to, such as "Apps" or "Store Net"; empty: everything.
MODULES ?=
# TIER=2 limits `make test-all` to what `make test` leaves out.
TIER ?=
# Further flags for the build of all tests.
TEST_BUILD_FLAGS ?=
# Installation prefix of `make install`, and the staging directory in front of it (for packages).
PREFIX ?= /usr/local
DESTDIR ?=
BIN := .build/$(CONFIGURATION)
PROGRAMS := aetherd,aether,aether-agent
HELPER := .build/libexec/aether-init
export AETHER_PYTHON := $(CURDIR)/.build/venv/bin/python3
export AETHER_INIT := $(CURDIR)/$(HELPER)
export TEST_BUILD_FLAGS

# A cache that cannot be used is reported here and turned off, so that the steps do not repeat the warning.
ifneq ($(filter /%,$(AETHER_CACHE)),)
CHECKED_CACHE := $(shell export AETHER_CACHE="$(AETHER_CACHE)"; source scripts/building/cache; echo "$$AETHER_CACHE")
ifeq ($(CHECKED_CACHE),off)
override AETHER_CACHE := off
export AETHER_CACHE
endif
endif

.DEFAULT_GOAL := help
.PHONY: help setup setup-test programs board build run test test-all test-release fuzz soak simulate simulate-defects test-wasm test-e2b test-kubernetes test-kubernetes-scale test-server test-server-machines check test-sanitize bench generate docs fmt clean helper console screenshots guest-image firmware firmware-library sdk package package-arm64 test-arm64 install uninstall

help: ## List the targets
	@awk -F ':.*## ' '/^[a-z0-9%-]+:.*## /{printf "  make %-20s %s\n", $$1, $$2}' $(MAKEFILE_LIST)

setup: ## Install what is needed to build and run; does nothing if it is complete
	@scripts/setup

setup-test: ## Also install what all tests need: browsers, emulators, brokers, other compilers
	@scripts/setup test-all
	@scripts/dependencies/setup-python
	@scripts/dependencies/setup-helm

helper: $(HELPER)
$(HELPER): $(wildcard Sources/Node/aether-init/*.c Sources/Node/aether-init/*.h) scripts/building/build-init
	@scripts/building/build-init $@

console: setup ## Build the console's pages and the studio's engine, which the next build of aetherd embeds
	@scripts/building/build-toolchain
	@scripts/building/build-console

# The debug programs, without the parts that take long.
programs:
	@echo "==> Step 1 of 3: packages and libraries"
	@scripts/setup
	@echo "==> Step 2 of 3: the supervisor of cells and the console's pages"
	@scripts/building/build-init $(HELPER) & scripts/building/build-console && wait $$!
	@echo "==> Step 3 of 3: aetherd, aether and aether-agent"
	@AETHER_ONLY=$(PROGRAMS) scripts/swift-build debug
	@ln -sf ../../libexec/aether-init .build/debug/

build: setup helper console ## Build everything (CONFIGURATION=release or debug)
	AETHER_ONLY=$(PROGRAMS) scripts/swift-build $(CONFIGURATION)
	@ln -sf ../../libexec/aether-init $(BIN)/

guest-image: build ## Build what machines boot, from Debian's cloud kernel and the built aetherd
	@scripts/setup machines
	@scripts/building/guest-image $(BIN)

board:
	@scripts/setup firmware
	@scripts/building/build-board

firmware-library: ## Build the runtime of devices for Zephyr or ESP-IDF into .build/library: PROCESSOR=cortex-m4, cortex-m0 or riscv32
	@scripts/setup firmware
	@scripts/building/build-library

# Signing needs no release.
SIGNER := $(if $(wildcard $(BIN)/aether),$(CONFIGURATION),debug)
FIRMWARE = .build/board$(shell BOARD="$(BOARD)" FEATURES="$(FEATURES)"; source scripts/building/features; echo "$$feature_suffix")$(if $(wildcard Firmware/Device/Ports/$(filter-out mps2-an386,$(BOARD))/layout.h),/$(BOARD))
firmware: board $(if $(filter debug,$(SIGNER)),programs,build) ## Build and sign the firmware of boards into .build/board: [BOARD=pico FEATURES="apps wifi" VERSION=1.3.0 KEY=FILE]
	@.build/$(SIGNER)/aether firmware assemble --firmware $(FIRMWARE) -o $(FIRMWARE) $(if $(VERSION),--release $(VERSION)) $(if $(KEY),--key "$(KEY)")

run: $(if $(filter debug,$(RUN_CONFIGURATION)),programs,build) ## Build, start aetherd with default settings, apply Examples/hello.yaml; Ctrl-C stops everything
	@AETHER_ROOT="$(ROOT)" scripts/building/run .build/$(RUN_CONFIGURATION)

sdk: ## Write the packages of the TypeScript and Python SDKs to .build/sdk; without Swift they lack the engine
	@if scripts/dependencies/find-swift >/dev/null 2>&1; then scripts/setup test-all && scripts/building/build-toolchain; fi
	@scripts/dependencies/setup-python packages.sdk.pip
	@scripts/building/build-sdk

# What is shipped, and the tests of it, take nothing from the build cache.
package package-arm64 test-release: export AETHER_CACHE := off

package: export BOARD := all
package: guest-image board ## Write the .deb, and the .tar.gz for other distributions, to .build/package
	@scripts/setup package
	@[ "$$(uname -m)" != x86_64 ] || scripts/testing/check-frames $(BIN)/aetherd $(BIN)/aether $(BIN)/aether-agent
	@scripts/release/package $(BIN) -Zzstd -z12
	@scripts/release/archive $(BIN)

package-arm64: export BOARD := all
package-arm64: console programs board ## Cross-compile the .deb for arm64, such as a Raspberry Pi, to .build/package
	@scripts/setup package
	@scripts/building/build-arm64 $(CONFIGURATION)
	@NATIVE=.build/debug scripts/release/package .build/arm64/$(CONFIGURATION) -Zzstd -z12

test-arm64: package-arm64 ## Run cells, automata, apps and a device from that package, on an emulated arm64 Debian
	@scripts/build-apps
	@scripts/testing/arm64-machine .build/package/aether_*_arm64.deb

install: ## Build what is out of date, and install to PREFIX (/usr/local); for packages below DESTDIR
	@[ -x $(BIN)/aether ] && [ -x $(BIN)/aetherd ] && \
		[ -z "$$(find Package.swift Sources Console/src -type f -newer $(BIN)/aether -newer $(BIN)/aetherd)" ] || \
		$(MAKE) --no-print-directory build
	@[ $(BIN)/guest/id -nt $(BIN)/aetherd ] || { scripts/setup machines && scripts/building/guest-image $(BIN); } || \
		echo "install: the guest of machines is missing or old; run make guest-image, and install again" >&2
	@scripts/release/install $(BIN) "$(PREFIX)" "$(DESTDIR)"

uninstall: ## Remove what make install installed; state and configuration stay
	@scripts/release/install --uninstall "$(PREFIX)" "$(DESTDIR)"

# Without root, scripts/test runs what it can with the packages that are installed.
if_root = $(if $(filter 0,$(shell id -u)),$(1))
test: ## Run the checks, the unit tests and the scenarios with one daemon; MODULES=Apps: all tests of one system or module
	@scripts/setup $(call if_root,test)
	@$(AETHER_PYTHON) -B scripts/test --build $(MODULES)

test-all: ## Also run the scenarios with machines, browsers, clusters and boards; TIER=2: only those
	@scripts/setup $(call if_root,test-all)
	@$(AETHER_PYTHON) -B scripts/test --build --tier $(or $(TIER),all)

test-release: ## Test what is shipped, on bare systems and servers; PARTS="server upgrade": only those
	@scripts/setup test-all
	@$(AETHER_PYTHON) scripts/testing/test-release $(PARTS)

soak: ## Run the random tests with new seeds and more operations, then an hour of mixed use; about three hours
	@scripts/setup test-all
	AETHER_SEED=$$SRANDOM $(AETHER_PYTHON) -B scripts/test --build --tier all
	AETHER_SEED=$$SRANDOM AETHER_SEEDS=500 AETHER_OPERATIONS=2000 $(AETHER_PYTHON) -B scripts/test --build Control EndToEnd.KillTests
	AETHER_OPERATIONS=1000 scripts/scenario database.py
	AETHER_OPERATIONS=1000 scripts/scenario pin_safety.py
	AETHER_OPERATIONS=1000 $(AETHER_PYTHON) -B scripts/test compose_database.py
	$(MAKE) --no-print-directory build
	AETHER_PROGRAMS=$(BIN) scripts/scenario soak.py

fuzz: setup ## Run the coverage-guided fuzz targets: [SECONDS=60 TARGETS="json yaml"]
	@scripts/testing/fuzz $(or $(SECONDS),60) $(TARGETS)

SIMULATOR := .build/simulator/aether-simulate
$(SIMULATOR): $(shell find Sources/Core/Consensus Tests/Support/Simulator Tests/Support/aether-simulate) scripts/testing/build-simulator
	@scripts/testing/build-simulator $@

simulate: $(SIMULATOR) ## Run the consensus simulator: SEEDS=200 [SEED=first OPERATIONS=2000 VERBOSE=1]
	@SEEDS=$(or $(SEEDS),200) $(SIMULATOR)

simulate-defects: ## Show that the consensus simulator finds each seeded defect
	@scripts/testing/simulate-defects

test-wasm: setup-test ## Run the official WebAssembly tests on MicroWasm: SUITE=FOLDER
	@scripts/testing/test-wasm "$(SUITE)"

test-e2b: setup-test guest-image ## Run the official tests of E2B's Python SDK, and openai-agents: SUITE=FOLDER [INTERPRETER=FOLDER]
	@AETHER_PROGRAMS=$(BIN) scripts/testing/test-e2b "$(SUITE)"

test-kubernetes: setup-test programs ## Test with a real Kubernetes: [KUBERNETES_PROGRAMS=FOLDER | KUBECONFIG=FILE]
	[ -n "$$KUBECONFIG" ] || scripts/building/guest-image
	scripts/testing/test-kubernetes

test-kubernetes-scale: setup-test programs ## Run 2,000 agents on a real API server with simulated kubelets: [KUBERNETES_PROGRAMS=FOLDER]
	scripts/testing/test-kubernetes Tests/Systems/Cluster/Kubernetes/RealCluster/many_agents.py

test-server: setup-test programs ## Install a package of the debug programs on an emulated Debian server and run all checks there
	scripts/testing/test-server

test-server-machines: setup-test guest-image ## The same for machines, with KVM on the emulated processor
	KVM=yes LIMIT=3600 scripts/testing/server-machine Tests/Server/machines.sh "$$(scripts/release/package $(BIN) -Znone)"

check: ## Formatting, linters, type checkers, the rule of layers and the links of the manual
	@scripts/setup $(call if_root,test)
	@scripts/dependencies/setup-python packages.pip
	scripts/check

test-sanitize: setup-test helper console ## Run the tests under ThreadSanitizer and AddressSanitizer
	scripts/build-apps
	scripts/testing/test-sanitize

screenshots: setup-test build ## Take the pictures of the console in docs/images anew
	@scripts/build-apps
	AETHER_PROGRAMS=$(BIN) $(AETHER_PYTHON) -B scripts/testing/screenshots

bench: setup-test helper console ## Run all benchmarks; prints tables and writes results to Benchmarks/results/
	scripts/bench all

bench-%: setup-test helper console ## Run one benchmark: bench-agents, bench-cluster, bench-compose, bench-debug, bench-firmware, bench-growth, bench-idle, bench-machines, bench-net, bench-restart, bench-routes, bench-start, bench-store
	scripts/bench $*

generate: setup ## Write the types of Swift and of the SDKs, and the pages of fields and settings, from schemas/; also the blocking Python client and the modules of AuraeScript
	@scripts/dependencies/setup-python packages.pip
	.build/venv/bin/python3 scripts/generate

docs: programs ## Write the pages of commands from their help, and build the manual as a searchable site in .build/site
	@scripts/dependencies/setup-python packages.docs.pip
	.build/venv/bin/python3 scripts/generate --commands .build/debug
	.build/venv/bin/python3 scripts/building/build-docs
	@echo "To read it: python3 -m http.server --bind 127.0.0.1 --directory .build/site"

fmt: ## Format Swift, TypeScript, JavaScript, CSS and Python; files that are exempt from a formatter stay as they are
	@scripts/dependencies/setup-python packages.pip
	scripts/check --fix

clean: ## Remove all build products
	rm -rf .build
