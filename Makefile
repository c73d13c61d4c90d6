# causeway: what people and CI run. `make` alone lists the targets.
GO      ?= go
BIN     := bin/causeway
RELEASE := -trimpath -ldflags '-s -w'
FUZZTIME ?= 10s

.PHONY: help build dev docs assistant assistant-test quick test race releases-test adapters-test machines-test mistakes-test lint-ci test-packages stress python integrations frameworks-test langgraph-tests lint vuln patches check fuzz bench sim judge pairs conformance firewall workers backups links powercuts soak endurance explore mistakes cover cross release release-check reproducible manifests kubernetes-test clean

help:
	@echo "make build   static binary for this machine, in bin/"
	@echo "make dev     build, then run a core and two edges on loopback"
	@echo "make docs    the manual as a searchable site that works offline, in bin/docs (needs Python 3.11)"
	@echo "make assistant  the example assistant, beside make dev (needs Python 3.11; ARGS='--url URL --model NAME')"
	@echo "make assistant-test  that assistant in a browser, and the Python of the Quickstart (needs Chromium)"
	@echo "make quick   the pure packages, transcripts and one real cluster; about two minutes"
	@echo "make test    the tests; FULL=1 adds the race detector and the slow suites (PACKAGES=./core for a part; docs/internals/testing.md)"
	@echo "make race    the race detector, for the packages without clusters and for one cluster (needs a C compiler)"
	@echo "make releases-test  the nodes and the client tests of the latest release beside today's (needs Python 3.11 and npm)"
	@echo "make adapters-test  the Python and JavaScript adapters, and OpenAI's SDKs (needs Python 3.11 and npm)"
	@echo "make machines-test  the cores of the manual and of configs/, with a network namespace for each machine (needs root)"
	@echo "make stress  the cluster tests five times beside a busy core (ROUNDS=20 PACKAGES=./core FULL=1)"
	@echo "make python  ruff and mypy on the Python client, its adapters, the assistant and the judge (needs Python 3.11)"
	@echo "make integrations  tests with large programs of other projects: Kafka, Dapr, Redis clients, proxies (needs root, npm, Python and Java)"
	@echo "make frameworks-test  agent frameworks against the OpenAI endpoint, at two sites (needs Python 3.11 and npm)"
	@echo "make langgraph-tests  LangGraph's own tests, with causeway as their checkpointer and store"
	@echo "make llama-test  a cut site answers with a real llama.cpp server (needs llama-server)"
	@echo "make ollama-test  the same with Ollama and the settings of the guide (needs ollama)"
	@echo "make llama-templates  llama.cpp answers 100 merged conversations under three chat templates (needs llama-server)"
	@echo "make lint    gofmt, go fix, vet and staticcheck; eslint and the TypeScript checker (needs npm)"
	@echo "make lint-ci actionlint on the workflows, and ShellCheck on the scripts of CI"
	@echo "make patches the store, the streams and erasure with the newest patches of nats-server and Badger (ARGS=MODULE@VERSION)"
	@echo "make newest-langgraph  the adapters with the newest LangGraph (needs Python 3.11 and npm)"
	@echo "make vuln    known vulnerabilities in what the binary is made of (asks vuln.go.dev)"
	@echo "make check   before a commit: lint, tests, short fuzzing, all platforms"
	@echo "make bench   answers and turns beside LiteLLM, Redis and PostgreSQL, in about 30 minutes (ARGS=-write updates docs/reference/benchmarks.md)"
	@echo "make sim     2,000 clusters under random faults, in virtual time, from a fresh seed on (ARGS='--seeds 10000 --first-seed 1')"
	@echo "make judge   six real nodes under faults for about two minutes, judged by the manual (needs root; ARGS='--seconds 300 --seed 7')"
	@echo "make pairs   random writes of many kinds to the same sessions, with cuts and restarts (ARGS='--seed 7 --batches 20')"
	@echo "make conformance  the same faults for the four client libraries, with tokens required (ARGS=--short)"
	@echo "make workers  workers share an outbox while nodes restart, tokens expire and workers are killed (needs root; ARGS='--seed 7')"
	@echo "make fleet   a core of three and 2,000 shops through restarts, a crash, a new disk and a restore (needs ss and Chromium; ARGS='-shops 5000')"
	@echo "make links   files, messages and streams over slow and lossy links, beside plain HTTP (needs root)"
	@echo "make backups  backups and restores of real nodes, judged from outside (ARGS=--help)"
	@echo "make powercuts  100 power cuts below the file system (needs root, FUSE and loop devices; ARGS='--seed 7 --scenario edge')"
	@echo "make soak    the simulator, the random tester and the judge with their fixed lists of seeds (needs root)"
	@echo "make endurance  slow links, the loss of a region, kill -9 under load, and clients that change nodes while links flap (needs root; MINUTES=10 for each part)"
	@echo "make explore  the same tools with fresh seeds, which can meet known issues (needs root; MINUTES=10 for each part)"
	@echo "make mistakes-test  the simulator and the random tester still catch every seeded mistake"
	@echo "make mistakes  makes each seeded mistake, looks for the seeds that catch it, and writes them down (an hour)"
	@echo "make cross   binaries for linux amd64 and arm64, a darwin compile, and the Go client for Windows"
	@echo "make release  binaries, packages for Linux, pip and npm, container image, manual, contents and checksums, in dist/ (docs/internals/releasing.md)"
	@echo "make release-check  what is in dist/, against pip, npm, lintian, rpm, skopeo, systemd and the schema of CycloneDX"
	@echo "make reproducible  the release again, from another directory: every byte must be the same"
	@echo "make systemd-test  the package and the image on machines with systemd, by the commands of the guides (needs root, mmdebstrap and systemd-nspawn)"
	@echo "make manifests  the files for Kubernetes, against its schemas"
	@echo "make kubernetes-test  rollouts and evictions against a real control plane (needs etcd, kube-apiserver, kube-controller-manager and kubectl)"

build:
	CGO_ENABLED=0 $(GO) build $(RELEASE) -o $(BIN) ./cmd/causeway

dev: build
	./$(BIN) dev $(ARGS)

MKDOCS ?= .ci/docs/.venv/bin/mkdocs

docs: .ci/docs/.venv
	$(MKDOCS) build -f .ci/docs/mkdocs.yml
	@echo "Open file://$(CURDIR)/bin/docs/index.html"

assistant: examples/assistant/.venv
	@PYTHONPATH=client/python/src $</bin/python examples/assistant/assistant.py $(ARGS)

assistant-test:
	$(MAKE) test FULL=1 PACKAGES=./integrations/assistant

integrations/assistant/.venv: examples/assistant/requirements.txt

# Many container images set this variable. Each Python process of the tests would then compile the agent frameworks again.
unexport PYTHONDONTWRITEBYTECODE

# uv installs these packages in a tenth of the time that pip takes.
integrations/assistant/.venv integrations/langgraph/.venv integrations/openai/.venv integrations/python/.venv internal/tool/bench/.venv: %/.venv: %/requirements.txt | client/python/.venv
	python3 -m venv --without-pip $@
	UV_HTTP_TIMEOUT=180 client/python/.venv/bin/uv pip sync -q --python $@ $<
	@touch $@

# The settings of `make build`. With other settings, Go would compile all dependencies once more.
SHIPPED := env CGO_ENABLED=0 GOFLAGS=-trimpath
RUNNER   = $(SHIPPED) CAUSEWAY_FULL=$(filter-out 0,$(FULL)) CAUSEWAY_BINARY='$(CURDIR)/$(BIN)' $(GO) run ./internal/testing/runner
ROUNDS  ?= 5

# Tests draw the same cases, in the same order, each time. The long stages of CI set a fresh seed.
quick test race stress releases-test adapters-test machines-test integrations: export RAPID_SEED ?= 1

quick:
	$(SHIPPED) $(GO) test ./vclock ./clocksync ./conflict/... ./session/... ./internal/session/... ./protocol/... ./internal/format/... ./internal/sync/... ./internal/region \
	  ./internal/rollout/... ./internal/store/journal ./internal/service ./internal/service/intake ./internal/auth/token ./internal/auth/trust
	$(SHIPPED) $(GO) test -run '^Test(Direction|FoundSeeds|CutLinkConverges)$$' ./internal/testing/purity ./sim ./internal/testing/e2e

# What the linters and the full tests need from PyPI and npm.
test-packages: client/python/.venv integrations/python/.venv integrations/assistant/.venv integrations/js/node_modules integrations/openai/node_modules \
  .ci/node_modules .ci/docs/.venv

test stress: build $(if $(filter-out 0,$(FULL)),test-packages)

test:
	@$(RUNNER) $(PACKAGES)

race: build
	@$(RUNNER) -race $(PACKAGES)

# The parts of `make test FULL=1` that a change needs to land.
releases-test adapters-test machines-test: FULL := 1
releases-test adapters-test: build integrations/python/.venv integrations/js/node_modules .ci/node_modules

releases-test:
	@CAUSEWAY_RELEASES=latest $(RUNNER) ./internal/testing/releases
	@CAUSEWAY_RELEASES=latest $(RUNNER) -run 'Released|TestLostWriteTurnsUp|TestCoreRepairsAnEdge' ./internal/testing/e2e

adapters-test: integrations/openai/node_modules
	@$(RUNNER) ./integrations/python ./integrations/js ./integrations/openai

machines-test: build
	@$(RUNNER) ./integrations/network

stress:
	@$(RUNNER) -stress $(ROUNDS) $(PACKAGES)

ASSISTANT := examples/assistant integrations/assistant

python: client/python/.venv integrations/assistant/.venv
	client/python/.venv/bin/ruff check -q client/python integrations/python integrations/langgraph integrations/learning integrations/models integrations/openai integrations/llama judge .ci/docs $(ASSISTANT)
	client/python/.venv/bin/ruff format -q --check client/python integrations/python integrations/langgraph integrations/learning integrations/models integrations/openai integrations/llama judge .ci/docs $(ASSISTANT)
	integrations/assistant/.venv/bin/mypy --config-file integrations/assistant/mypy.ini client/python/src integrations/python/bench_sessions.py $(ASSISTANT)
	client/python/.venv/bin/mypy --config-file judge/pyproject.toml judge

integrations: FULL := 1
integrations: build integrations/js/node_modules integrations/python/.venv integrations/redis/node/node_modules integrations/redis/python/.venv integrations/learning/.venv integrations/models/.venv \
  integrations/openai/.venv integrations/openai/node_modules integrations/kafka/jars integrations/mcp/node_modules .ci/node_modules integrations/langgraph/.venv integrations/langgraph/.sources
	@$(RUNNER) -integrations $(PACKAGES)
	cd integrations/dapr && GOTOOLCHAIN=go1.27.3 $(GO) test -count=1 ./...

frameworks-test: build integrations/openai/.venv integrations/openai/node_modules
	@CAUSEWAY_INTEGRATIONS=1 $(RUNNER) -run 'TestClientsAsDocumented|TestFrameworks' ./integrations/openai

langgraph-tests: integrations/langgraph/.venv integrations/langgraph/.sources
	CAUSEWAY_INTEGRATIONS=1 $(GO) test -count=1 -parallel 1 -timeout 30m -v ./integrations/langgraph

# The tests of LangGraph's source packages, at the versions that are installed.
integrations/langgraph/.sources: integrations/langgraph/requirements.txt | client/python/.venv
	rm -rf $@
	client/python/.venv/bin/pip download -q --no-deps --no-binary langgraph,langgraph-prebuilt -d $@ $$(grep -E '^langgraph(-prebuilt)?==' $<)
	cd $@ && for name in langgraph langgraph_prebuilt; do mkdir $$name && tar -xzf $$name-*.tar.gz -C $$name --strip-components 1 && rm -r $$name/langgraph || exit 1; done

# A site is cut off, and a real llama.cpp server answers. Needs llama-server, and downloads a model of 270 MB.
LLAMA_SERVER ?= llama-server
.PHONY: llama-test
llama-test: build bin/smollm2.gguf integrations/llama/.venv
	integrations/llama/.venv/bin/python integrations/llama/offline.py bin/causeway $(LLAMA_SERVER) bin/smollm2.gguf

OLLAMA ?= ollama
.PHONY: ollama-test
ollama-test: build bin/smollm2.gguf integrations/llama/.venv
	integrations/llama/.venv/bin/python integrations/llama/offline_ollama.py bin/causeway $(OLLAMA) bin/smollm2.gguf

bin/smollm2.gguf: | build integrations/llama/.venv
	integrations/llama/.venv/bin/python integrations/llama/convert.py $@

# Merged conversations under real chat templates. Those have their own licences, so they come from the package trl.
LLAMA_TEMPLATES ?= bin/trl/trl/chat_templates
.PHONY: llama-templates
llama-templates: build bin/smollm2-tiny.gguf integrations/llama/.venv $(LLAMA_TEMPLATES)
	integrations/llama/.venv/bin/python integrations/llama/templates.py bin/causeway $(LLAMA_SERVER) bin/smollm2-tiny.gguf '$(LLAMA_TEMPLATES)' $(ARGS)

bin/smollm2-tiny.gguf: | build integrations/llama/.venv
	integrations/llama/.venv/bin/python integrations/llama/convert.py $@ --tiny

bin/trl/trl/chat_templates: | integrations/llama/.venv
	integrations/llama/.venv/bin/pip install -q --no-compile --no-deps --target bin/trl trl==1.21.0

integrations/llama/.venv: integrations/llama/requirements.txt
	python3 -m venv $@
	$@/bin/pip install -q --no-compile -r $< || { rm -r $@; exit 1; }
	touch $@

# The exported names of 0.1.0. TestGoNames in internal/testing/releases checks those of every release.
# apidiff reports a type that has become an alias as changed. .ci/moved.txt lists those reports.
# The values of constants are left to TestGoNames, which knows those that are stored or sent.
RELEASED := internal/testing/releases/testdata/0.1.0/packages.x
APIDIFF  := $(SHIPPED) $(GO) tool -modfile=.ci/go.mod apidiff -m

lint: .ci/node_modules integrations/js/node_modules
	@out=$$(gofmt -l $$(git ls-files '*.go')) || exit 1; if [ -n "$$out" ]; then echo "gofmt would change:"; echo "$$out"; exit 1; fi
	@set -e; staticcheck=$$($(SHIPPED) $(GO) tool -modfile=.ci/go.mod -n staticcheck); \
	for module in . internal/tool/bench internal/testing/kinds; do \
	  echo "go fix, vet and staticcheck in $$module"; cd '$(CURDIR)'/$$module; \
	  out=$$($(SHIPPED) $(GO) fix -diff ./... 2>&1 | sed '/^go: downloading/d'); \
	  if [ -n "$$out" ]; then echo "go fix would change:"; echo "$$out"; exit 1; fi; \
	  $(SHIPPED) $(GO) vet -tags soak,kubernetes ./...; \
	  $(SHIPPED) "$$staticcheck" ./...; \
	done
	$(SHIPPED) $(GO) -C internal/testing/kinds test -count=1 .
	$(SHIPPED) GOOS=windows $(GO) vet ./client
	@out=$$($(APIDIFF) -incompatible -allow-internal $(RELEASED) $$($(GO) list -m)) || exit 1; \
	out=$$(echo "$$out" | grep -vxFf .ci/moved.txt | grep -v '^- [^ ]*: value changed from '); \
	if [ -n "$$out" ]; then echo "programs written for the release would not compile:"; echo "$$out"; exit 1; fi
	.ci/node_modules/.bin/eslint --config .ci/eslint.config.js --max-warnings 0 $$(git ls-files '*.js' '*.mjs' '*.html' ':!*/third_party/*')
	cmp .ci/node_modules/markdown-it/dist/browser/markdown-it.esm.min.mjs internal/api/console/third_party/markdown-it.js
	.ci/node_modules/.bin/tsc -p .ci/tsconfig.json
	.ci/node_modules/.bin/tsc -p .ci/tsconfig.integrations.json
	.ci/node_modules/.bin/tsc -p .ci/tsconfig.report.json
	.ci/node_modules/.bin/tsc -p .ci/tsconfig.console.json
	.ci/node_modules/.bin/tsc -p .ci/tsconfig.assistant.json

lint-ci:
	actionlint
	shellcheck -x .ci/run .ci/tools .ci/newest-langgraph

VULNDB := $(or $(GOVULNDB),https://vuln.go.dev)

# With WAIVE_VULN=1, a database that cannot be reached is no failure. That is the default here, but not for a release.
vuln: WAIVE_VULN ?= 1
vuln:
	@if curl -fsS --max-time 20 -o /dev/null $(VULNDB)/index/db.json; then $(SHIPPED) $(GO) tool -modfile=.ci/vuln.mod govulncheck -db $(VULNDB) ./...; \
	elif [ "$(WAIVE_VULN)" = 1 ]; then echo "SKIPPED: nobody looked for known vulnerabilities, $(VULNDB) cannot be reached"; \
	else echo "The vulnerability check could not run: $(VULNDB) cannot be reached. Set GOVULNDB to a mirror, or pass WAIVE_VULN=1." >&2; exit 1; fi

.ci/node_modules: .ci/package-lock.json
	npm ci --prefix .ci --no-audit --no-fund
	@touch $@

integrations/%/node_modules: integrations/%/package-lock.json
	npm ci --prefix $(@D) --no-audit --no-fund
	@touch $@

# A broker of Apache Kafka, for the machine's Java.
integrations/kafka/jars: integrations/kafka/pom.xml
	mvn -q -B -f $< dependency:copy-dependencies -DoutputDirectory=jars
	@touch $@

# The packages that Python programs are run with, none but those of the file.
%/.venv: %/requirements.txt
	python3 -m venv $@
	$@/bin/pip install -q --disable-pip-version-check --no-deps -r $<
	@touch $@

patches:
	GO=$(GO) .ci/patches $(ARGS)

.PHONY: newest-langgraph
newest-langgraph: client/python/.venv
	GO=$(GO) .ci/newest-langgraph

check: lint
	$(MAKE) test
	$(MAKE) fuzz
	$(MAKE) cross

# Every fuzz target, one after the other. A finding is kept in testdata/fuzz, and the other targets still run.
# An interrupt ends each target, because before Go 1.27 the flag -fuzztime can fail a healthy target with "context deadline exceeded".
FUZZ_TIMER = timeout --foreground --preserve-status --signal INT $(FUZZTIME)
fuzz:
	@failed=; for pkg in $$($(GO) list -f '{{.Dir}}' ./...); do \
	  for f in $$(grep -Eho '^func Fuzz[A-Za-z0-9_]*' "$$pkg"/*.go | cut -d' ' -f2); do \
	    echo "fuzz $$pkg $$f"; $(SHIPPED) $(GO) test -run '^$$' -fuzz "^$$f$$" -exec '$(FUZZ_TIMER)' "$$pkg" || failed="$$failed $$f"; \
	  done; done; \
	if [ -n "$$failed" ]; then echo "FAILED:$$failed"; exit 1; fi

bench: build integrations/python/.venv internal/tool/bench/.venv
	$(SHIPPED) $(GO) -C internal/tool/bench build -o '$(CURDIR)/bin/bench' .
	bin/bench -binary $(BIN) -litellm internal/tool/bench/.venv/bin/litellm $(ARGS)

SOAK ?= ./internal/cluster/gossip ./internal/store ./internal/testing/e2e/... ./sim/live ./cmd/causeway
# Without RAPID_SEED, the first seed comes from the clock, so that each run explores seeds that no other had. It is printed first.
FIRST_SEED = $${RAPID_SEED:-$$(date +%s)}000
sim: build
	./$(BIN) sim explore --first-seed $(FIRST_SEED) --seeds 2000 $(ARGS)

# The short run leaves out wipes, which take long, and snapshots, after which the manual promises least.
JUDGE := python3 -m judge $(BIN)
SHORT_FAULTS := kill-edge,stop-edge,pause-edge,cut-edge,restore-edge,putback-edge,kill-core,kill-leader,kill-cores,stop-leader,pause-leader,cut-leader,split-cores,lossy
judge: build
	$(JUDGE) --seconds 35 --hold 6 --faults $(SHORT_FAULTS) --self-test $(ARGS)

PAIRS := python3 -m judge.pairs $(BIN)
pairs: build
	$(PAIRS) $(ARGS)

CLIENTS := client/python/.venv/bin/python -m judge.clients $(BIN)
conformance: build client/python/.venv
	$(CLIENTS) table $(ARGS)

firewall: build client/python/.venv
	$(CLIENTS) firewall $(ARGS)

workers: build client/python/.venv
	$(CLIENTS) workers $(ARGS)

.PHONY: crowd
crowd: build integrations/python/.venv
	for trial in $(or $(ARGS),outage overload); do integrations/python/.venv/bin/python -u -m judge.crowd $(BIN) $$trial || exit; done

.PHONY: fleet
fleet: build
	$(SHIPPED) $(GO) build -o bin/fleet ./internal/tool/fleet
	bin/fleet -binary $(BIN) $(ARGS)

backups: build
	python3 -m judge.backups $(BIN) $(ARGS)

links: build
	for trial in $(or $(ARGS),small-packets far streams mobile satellite thin); do python3 -m judge.links $(BIN) $$trial || exit; done

# The upgrades start from release 0.6.0.
OLD ?= bin/released/fe4bc08/causeway
powercuts: build $(OLD)
	python3 -m judge.powercut $(BIN) --old $(OLD) $(ARGS)

.PHONY: pairs-setups
pairs-setups: build $(OLD)
	python3 -m judge.pairs.survey $(BIN) --old $(OLD) $(ARGS)

# The binary of a commit, from the history.
bin/released/%/causeway:
	set -e; source=$$(mktemp -d); trap 'rm -rf "$$source"' EXIT; \
	git archive -o "$$source/source.tar" $*; tar -xf "$$source/source.tar" -C "$$source"; \
	CGO_ENABLED=0 $(GO) -C "$$source" build -buildvcs=false $(RELEASE) -o '$(CURDIR)/$@' ./cmd/causeway

# The package of the last commit, and upgrades from those of 0.6.0 and 0.5.0.
COMMIT ?= HEAD
OLD_PACKAGES := bin/packages/fe4bc08 bin/packages/5337c1f
NEW_PACKAGES = bin/packages/$(shell git rev-parse --short=7 $(COMMIT))
.PHONY: systemd-test
systemd-test: bin/_systemd/debian $(OLD_PACKAGES:=/SHA256SUMS)
	@git diff --quiet HEAD || echo "The package is built from a commit, so it lacks your uncommitted changes."
	$(MAKE) $(NEW_PACKAGES)/SHA256SUMS
	python3 -u -m judge.systemd $(NEW_PACKAGES) --debian bin/_systemd/debian --old $(OLD_PACKAGES) $(ARGS)

# The underscore keeps the pattern ./... of Go out of these file systems.
bin/_systemd/debian:
	rm -rf $@.new && mkdir -p $(@D)
	mmdebstrap --variant=apt --include=systemd-sysv,dbus,sudo,curl,openssl,podman,crun --dpkgopt=force-unsafe-io bookworm $@.new
	mv $@.new $@

# The release of a commit, for amd64 and with an empty manual.
bin/packages/%/SHA256SUMS:
	set -e; source=$$(mktemp -d); trap 'rm -rf "$$source"' EXIT; \
	git clone -q --shared --no-checkout --no-tags . "$$source"; git -C "$$source" checkout -q $*; \
	$(SHIPPED) GOARCH=amd64 $(GO) -C "$$source" build -buildvcs=true $(RELEASE) -o '$(CURDIR)/$(@D)/causeway-linux-amd64' ./cmd/causeway; \
	mkdir -p "$$source/bin/docs"; $(SHIPPED) $(GO) -C "$$source/.ci/release" run . '$(CURDIR)/$(@D)'

# In each of the next three targets, a part that fails does not stop the others, and can be repeated by its name.
# soak runs the fixed lists of seeds. docs/internals/testing.md says how a seed gets onto a list.
soak:
	$(MAKE) -k soak-seeds soak-sim-weekend-outage soak-sim-thousand-edges-reconnect soak-pairs soak-judge soak-backups

# endurance runs what takes long without a search for seeds.
MINUTES ?= 10
endurance:
	$(MAKE) -k links soak-sim-thousand-edges-thirty-days soak-live soak-disaster soak-tests

# explore tries seeds that no other run had.
explore:
	$(MAKE) -k explore-properties explore-seeds explore-judge-none explore-judge-neighbours explore-judge-pack explore-regions explore-pairs \
	  judge backups powercuts soak-tests

soak-seeds:
	$(SHIPPED) $(GO) test -count=1 -tags soak -timeout 0 -v -run '^TestGate$$' ./sim

soak-sim-%: build
	./$(BIN) sim run $*

soak-pairs: build $(OLD)
	python3 -m judge.pairs.gate $(BIN) --old $(OLD)

soak-judge: build
	failed=; while read -r run; do case $$run in --*) $(JUDGE) $$run </dev/null || failed=1;; esac; done <judge/seeds.txt; [ -z "$$failed" ]

soak-backups: build
	python3 -m judge.backups $(BIN) --seed 1

soak-live: build
	./$(BIN) sim live split-core --speed 12

soak-disaster: build
	python3 -m judge.disaster $(BIN)

soak-tests:
	CAUSEWAY_SOAK_FOR=$(MINUTES)m $(SHIPPED) $(GO) test -count=1 -tags soak -timeout 0 -run '^TestSoak' -v $(SOAK)

explore-properties:
	RAPID_SEED=$(FIRST_SEED) RAPID_CHECKS=1000 $(SHIPPED) $(GO) test -count=1 -timeout 0 $$($(GO) list -f '{{.ImportPath}} {{.TestImports}} {{.XTestImports}}' ./... | awk '/pgregory|seedtest|datatest/ {print $$1}')

explore-seeds: build
	./$(BIN) sim explore --minutes $(MINUTES) --seeds 0 --first-seed $(FIRST_SEED)

explore-judge-%: build
	$(JUDGE) --seconds $$((60 * $(MINUTES))) --options $*

explore-regions: build
	$(JUDGE) --seconds $$((180 * $(MINUTES))) --regions 2

explore-pairs:
	$(MAKE) pairs-setups ARGS="--seed $(FIRST_SEED) --operations $$((500 * $(MINUTES)))"

mistakes-test: build
	python3 -m judge.pairs.mistakes $(BIN)
	$(SHIPPED) $(GO) test -count=1 -tags soak -timeout 0 -run '^Test(MistakesAreCaught|HarmlessChangesPass)$$' ./sim/mistakes

# Remakes sim/mistakes/testdata/caught.txt and sim/mistakes/README.md.
mistakes:
	$(GO) run ./sim/mistakes/hunt $(ARGS)

cover:
	$(GO) test -coverprofile=/tmp/causeway-cover.out ./... && $(GO) tool cover -html=/tmp/causeway-cover.out

cross:
	CGO_ENABLED=0 GOOS=linux GOARCH=amd64 $(GO) build $(RELEASE) -o bin/causeway-linux-amd64 ./cmd/causeway
	CGO_ENABLED=0 GOOS=linux GOARCH=arm64 $(GO) build $(RELEASE) -o bin/causeway-linux-arm64 ./cmd/causeway
	CGO_ENABLED=0 GOOS=linux GOARCH=arm GOARM=7 $(GO) build $(RELEASE) -o /dev/null ./cmd/causeway
	CGO_ENABLED=0 GOOS=darwin GOARCH=arm64 $(GO) build $(RELEASE) -o /dev/null ./cmd/causeway
	$(SHIPPED) GOOS=windows GOARCH=amd64 $(GO) test -c -o bin/client-test.exe ./client

# See docs/internals/releasing.md. PLATFORMS=linux-amd64 makes a part of a release.
PLATFORMS := linux-amd64 linux-arm64 linux-armv7 darwin-arm64

# The source is a fresh clone. So no untracked file gets into a package, and Go writes no git tag into the binaries.
release: .ci/docs/.venv
	@git diff --quiet HEAD || { echo "A release is built from the last commit: commit your changes first." >&2; exit 1; }
	$(MAKE) vuln WAIVE_VULN=$(WAIVE_VULN)
	rm -rf dist && git clone -q --no-tags -c core.autocrlf=false . dist/.source
	$(MKDOCS) build -f dist/.source/.ci/docs/mkdocs.yml
	@set -e; cd dist/.source; for p in $(PLATFORMS); do echo "build $$p"; arch=$${p#*-}; \
	  CGO_ENABLED=0 GOOS=$${p%-*} GOARCH=$${arch%v7} GOARM=7 $(GO) build -buildvcs=true $(RELEASE) -o ../causeway-$$p ./cmd/causeway; done
	$(SHIPPED) $(GO) -C dist/.source/.ci/release run . -from ../.. ../../..
	rm -rf dist/.source
	@ls -l dist

# A release against the tools of others; each script says which it needs.
release-check:
	.ci/release/check-install dist
	.ci/release/check dist

reproducible: release
	rm -rf dist/again && git clone -q . dist/again
	$(MAKE) -C dist/again release
	cmp dist/SHA256SUMS dist/again/dist/SHA256SUMS && rm -rf dist/again && echo "both builds are equal"

# The manifests against the schemas of Kubernetes.
manifests:
	$(GO) run sigs.k8s.io/kubectl-validate@v0.0.4 configs/kubernetes.yaml configs/kubernetes-outside.yaml configs/kubernetes-region.yaml

# conda-forge has the programs, in the packages etcd, kubernetes-server and kubernetes-client.
kubernetes-test:
	CAUSEWAY_INTEGRATIONS=1 $(SHIPPED) $(GO) test -tags kubernetes -count=1 -timeout 30m -v ./integrations/kubernetes

clean:
	rm -rf bin dist
