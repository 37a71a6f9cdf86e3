# Builds, runs and tests Kelvin. `make` alone lists the targets.
SHELL := /bin/bash

# A JDK 25: JAVA_HOME if it is one, else the `java` on PATH, else where systems put JDKs.
jdk_candidates = $(JAVA_HOME) $(patsubst %/bin/javac,%,$(realpath $(shell command -v javac))) \
  $(wildcard /usr/lib/jvm/*25* /Library/Java/JavaVirtualMachines/*25*/Contents/Home $(HOME)/.sdkman/candidates/java/25*)
JDK := $(shell for d in $(jdk_candidates); do \
  [ -x "$$d/bin/javac" ] && "$$d/bin/javac" -version 2>&1 | grep -q '^javac 25' && echo "$$d" && break; done)
MVN = JAVA_HOME="$(JDK)" scripts/maven -q
# Packages these modules, quietly.
BUILD = @JAVA_HOME="$(JDK)" scripts/build
BUILD_IMAGES = $(MAKE) --no-print-directory image
# Runs tests with these arguments of Maven, and ends with what was slow or skipped.
RUN_TESTS = @JAVA_HOME="$(JDK)" scripts/run-tests $(GROUP:%=%/)$@
# Runs tests of the node and of backups as they were built last. The phase only lets the modules find each other.
NODE_TESTS = $(RUN_TESTS) -pl integration -am test-compile -Dmaven.main.skip -Dprotobuf.skip -Dspotless.check.skip \
  failsafe:integration-test@alone failsafe:integration-test@beside-others failsafe:verify
E2E_TESTS = $(RUN_TESTS) -Pe2e -pl e2e -am verify -Dtest=none '-Dkelvin.test.tags=$(TAGS)' $(E2E_OPTIONS)
# The long tests have the tag release. test-slow and e2e run them only as part of a group.
TAGS = $(if $(GROUP),any() | none(),!release)

# Simulation: how many fresh seeds, or the one to replay.
SEEDS ?= 1000
SEED ?=
# Chaos: how long faults happen to real processes (SEED: the one to schedule them from).
SECONDS ?= 60
# Chaos: the milliseconds that are added to each round trip between nodes.
ROUND_TRIP ?= 0
# Comparison with etcd, request by request: how many random programs (SEED: the one to draw them from).
PROGRAMS ?= 2000
# Fuzzing of the protocols: how many frames (SEED: the one to draw them from).
FRAMES ?= 1000000
# One test class only, for test; some, with commas between them, for test-slow and e2e.
TEST ?=
# Groups of slow tests, for test-group.
GROUP =
# Extra options for the comparison with etcd.
BENCH ?=
# Where Kelvin is installed, and the version that is released.
PREFIX ?= /usr/local
VERSION ?=

.DEFAULT_GOAL := help
.PHONY: help run test test-all test-group test-slow test-packages compatibility soak sim chaos differential fuzz bench image package install \
  charts release e2e manifests references format clean jdk last-release turn

help: ## lists the targets
	@awk -F ':.*## ' '/^[a-z0-9-]+:.*## / {printf "  make %-13s %s\n", $$1, $$2}' $(MAKEFILE_LIST)

jdk:
	@[ -n "$(JDK)" ] || { echo "no JDK 25 found: install one (for example Temurin 25) or point JAVA_HOME at it" >&2; exit 1; }

run: jdk ## runs three nodes on this machine until Ctrl-C, with their data under data/
	$(BUILD) -pl backup -am
	@JAVA_HOME="$(JDK)" scripts/local-cluster

test: jdk ## runs the linters and the quick tests; TEST=CrashIT for one class, quick or not
ifeq ($(TEST),)
	$(RUN_TESTS) -T 2 verify '-Dkelvin.test.tags=!slow & !release'
else ifneq ($(filter %Test,$(TEST)),)
	@modules=$$(find */src/test -name '$(TEST).java' | cut -d / -f 1 | paste -s -d , -); \
	  [ -n "$$modules" ] || { echo "make test: finds no $(TEST).java" >&2; exit 1; }; \
	  JAVA_HOME="$(JDK)" scripts/run-tests $@ -pl "$$modules" -am test '-Dtest=$(TEST)'
else
	@[ -n "$$(find node/src/test backup/src/test integration/src/test -name '$(TEST).java')" ] || \
	  { echo "make test: finds no $(TEST).java in node/, backup/ or integration/; a test in e2e/ runs with make e2e TEST=$(TEST)" >&2; exit 1; }
	$(BUILD) -pl integration -am
	$(NODE_TESTS) '-Dit.test=$(TEST)'
endif

test-all: ## runs every test once: the quick ones, the core of the slow ones, and all groups
	@$(MAKE) --no-print-directory test
	@$(MAKE) --no-print-directory test-group GROUP=all BUILD=@true

test-group: jdk ## runs slow tests: GROUP=core, or another group of scripts/test-groups.txt
	@scripts/test-groups --show $(GROUP) >/dev/null
	$(BUILD) -pl integration,operator -am
	@scripts/test-groups $(GROUP)

turn: ## runs the group of slow tests whose turn it is, by the files of the last commit
	@$(MAKE) --no-print-directory test-group GROUP=turn

test-slow: jdk ## runs the slower tests of nodes, with short forms of chaos, differential and fuzz
	$(BUILD) -pl integration -am
	$(NODE_TESTS) '-Dit.test=$(if $(TEST),$(TEST),*IT,*Test)' '-Dkelvin.test.tags=slow & ($(TAGS))'

test-packages: jdk ## installs the archive and the Debian package in containers without Java (needs Docker)
	$(BUILD) -pl backup -am
	$(E2E_TESTS) -Dit.test=PackagesIT

last-release: jdk
	@JAVA_HOME="$(JDK)" scripts/released 903562b5

compatibility: jdk ## upgrades a cluster of the last release to this build, and takes the upgrade back
	$(BUILD) -pl integration -am
	$(NODE_TESTS) -Dit.test=RollingUpgrade

soak: sim chaos differential fuzz test-all ## runs sim, chaos, differential, fuzz, every other test, and the long forms of some
	$(RUN_TESTS) -pl integration,operator -am verify \
	  -Dtest=CopiesTest,RandomNetworkTest,DurableLogTest,FullDiskTest,ModelClusterTest,PrimariesTest,DiskRuleSimulationTest -Dkelvin.disk.seeds=$(SEEDS) \
	  -Dkelvin.primaries.seeds=30000 \
	  -Draft.seeds=$(SEEDS) -Dkelvin.log.seeds=$(SEEDS) -Dkelvin.operator.seeds=$(SEEDS) -Dkelvin.copies.seeds=100 \
	  -Dit.test=PlannedChangesIT,BackupFaultsIT,DamagedTargetIT,BalancedBackupIT,SwitchoverIT -Dkelvin.standby.seeds=10 \
	  -Dkelvin.gaps.seeds=50 -Dkelvin.idle.seconds=660 -Dkelvin.stops=10 -Dkelvin.outage.seconds=60 -Dkelvin.damage.seeds=1000
	for form in mebibytes=512 mebibytes=2048 values=10; do \
	  $(NODE_TESTS) -Dit.test=SmallVolumeIT -Dkelvin.volume.$$form || exit; done
	@$(MAKE) --no-print-directory e2e TEST=ApiServerIT,ApplicationsIT,ThreeNodesIT \
	  E2E_OPTIONS='-Dkelvin.migration.objects=10000 -Dkelvin.applications.clients=300 -Dkelvin.check.rate=100'

sim: jdk ## simulates clusters with faults: SEEDS=1000 clusters, or one again with SEED=n
	@$(MVN) -pl node -am test-compile
	@JAVA_HOME="$(JDK)" scripts/simulate $(if $(SEED),--seed $(SEED),--seeds $(SEEDS))

chaos: jdk ## kills, stops and cuts off real nodes: for SECONDS=60, or the same faults again with SEED=n
	$(BUILD) -pl integration -am
	@JAVA_HOME="$(JDK)" scripts/chaos --seconds $(SECONDS) --round-trip $(ROUND_TRIP) $(if $(SEED),--seed $(SEED))

differential: jdk ## compares the answers of Kelvin and etcd (on PATH): PROGRAMS=2000, or the same again with SEED=n
	$(BUILD) -pl integration -am
	@JAVA_HOME="$(JDK)" scripts/differential --programs $(PROGRAMS) $(if $(SEED),--seed $(SEED))

fuzz: jdk ## sends broken requests to the TCP and HTTP ports: FRAMES=1000000, or the same again with SEED=n
	$(BUILD) -pl integration -am
	@JAVA_HOME="$(JDK)" scripts/fuzz --frames $(FRAMES) $(if $(SEED),--seed $(SEED))

bench: jdk ## compares three Kelvin nodes with three etcd nodes under load: BENCH=--help lists the options
	$(BUILD)
	@JAVA_HOME="$(JDK)" "$(JDK)/bin/java" -XX:+UseSerialGC --sun-misc-unsafe-memory-access=allow \
	  -jar bench/target/kelvin-bench.jar compare $(BENCH)

image: jdk ## builds the images kelvin/node, kelvin/etcd and kelvin/operator in Docker, and kelvin/client for e2e
	$(BUILD) -pl backup,operator,checker -am
	@JAVA_HOME="$(JDK)" scripts/image node etcd operator client

package: jdk ## makes an archive and a Debian package, which need no Java, in dist/
	$(BUILD) -pl backup -am org.cyclonedx:cyclonedx-maven-plugin:makeBom
	@JAVA_HOME="$(JDK)" scripts/package

install: jdk ## installs Kelvin under PREFIX=/usr/local, with a Java of its own
	$(BUILD) -pl backup -am
	@JAVA_HOME="$(JDK)" PREFIX="$(PREFIX)" DESTDIR="$(DESTDIR)" scripts/install

charts: ## packages the Helm charts in dist/
	@mkdir -p dist && helm package --destination dist charts/kelvin-operator charts/kelvin-cluster

release: jdk ## soaks and tests the last commit, and makes all that a release has in dist/: VERSION=1.2.3
	@JAVA_HOME="$(JDK)" scripts/release $(VERSION)

e2e: jdk ## tests on a real Kubernetes: K3s in Docker, or KUBECONFIG with E2E_KUBECONFIG=true; TEST=ScalingIT for one
	@for tool in helm kubectl etcdctl; do command -v $$tool >/dev/null || \
	  { echo "make e2e: needs $$tool, and finds no such command" >&2; exit 1; }; done
	@[ "$$E2E_KUBECONFIG" != true ] || JAVA_HOME="$(JDK)" scripts/build -pl cli -am
	@[ "$$E2E_KUBECONFIG" = true ] || docker version >/dev/null 2>&1 || { echo "make e2e: needs Docker to start K3s in," \
	  "and none answers; or a cluster: E2E_KUBECONFIG=true KUBECONFIG=FILE" >&2; exit 1; }
	@[ "$$E2E_KUBECONFIG" = true ] || $(BUILD_IMAGES)
	$(E2E_TESTS) '-Dit.test=$(if $(TEST),$(TEST),*IT,!PackagesIT,!OperatorFaultsIT,!ManyClustersIT)'

manifests: ## writes the plain manifests in deploy/, and the copy of crds/ in the chart (needs helm)
	@scripts/manifests

references: jdk ## writes docs/reference/ from the options of the node and from crds/, and checks the manual
	$(RUN_TESTS) -pl node -am test -Dtest=ManualTest -Dkelvin.references.rewrite=true

format: jdk ## formats the sources
	@$(MVN) spotless:apply

clean: jdk ## removes what was built; data/ stays
	@$(MVN) clean
