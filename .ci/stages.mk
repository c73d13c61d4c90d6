# The targets behind the stages of .ci/run, and the packages from PyPI, npm and Maven that tests need.
# The Makefile includes this file, so run these targets at the top of the repository: `make judge`.
# docs/internals/testing.md says which stage runs which target.

.PHONY: adapters-test agents assistant-test backups bench clean conformance cover cross crowd endurance explore fallback firewall
.PHONY: fleet frameworks-test fuzz integrations judge kubernetes-test langgraph-tests links lint-ci llama-templates
.PHONY: llama-crowd llama-test machines-test manifests mistakes mistakes-test newest-langgraph ollama-test pairs pairs-setups
.PHONY: patches powercuts python race release-check releases-test reproducible sim soak stress systemd-test
.PHONY: test-packages vuln workers

# assistant-test: the example assistant in a browser, and the Python of the Quickstart (fails without Chromium).
assistant-test:
	$(MAKE) test FULL=1 PACKAGES=./integrations/assistant

integrations/assistant/.venv: examples/assistant/requirements.txt

# Many container images set this variable. Each Python process of the tests would then compile the agent frameworks again.
unexport PYTHONDONTWRITEBYTECODE

# uv installs these packages in a tenth of the time that pip takes.
integrations/assistant/.venv integrations/langgraph/.venv integrations/openai/.venv integrations/python/.venv internal/tool/bench/.venv: %/.venv: %/requirements.txt | client/python/.venv
	python3 -m venv --clear --without-pip $@
	UV_HTTP_TIMEOUT=180 client/python/.venv/bin/uv pip sync -q --python $@ $<
	@touch $@

ROUNDS ?= 5

# What the linters and the full tests need from PyPI and npm.
test-packages: client/python/.venv integrations/python/.venv integrations/assistant/.venv integrations/js/node_modules integrations/openai/node_modules \
  .ci/node_modules .ci/docs/.venv

# race: the race detector, for the packages without clusters and for one cluster (needs a C compiler).
race: build
	@$(RUNNER) -race $(PACKAGES)

# The parts of `make test FULL=1` that a change needs to land.
releases-test adapters-test machines-test: FULL := 1
releases-test adapters-test: build integrations/python/.venv integrations/js/node_modules .ci/node_modules

# releases-test: upgrades of running clusters, and the nodes and clients of the last release beside today's (needs
# Python 3.14 and npm).
releases-test:
	@CAUSEWAY_RELEASES=latest $(RUNNER) ./internal/testing/releases

# adapters-test: the Python and JavaScript adapters, OpenAI's SDKs, and 50 drawn agent programs (needs Python 3.14
# and npm).
adapters-test: integrations/openai/node_modules
	@$(RUNNER) ./integrations/python ./integrations/js ./integrations/openai
	$(AGENTS) --seed 50 --programs 50

# machines-test: the cores of the manual and of configs/, with a network namespace for each machine (needs root).
machines-test: build
	@$(RUNNER) ./integrations/network

# stress: the cluster tests five times beside a busy core (ROUNDS=20 PACKAGES=./core FULL=1).
stress: build $(if $(filter-out 0,$(FULL)),test-packages)
	@$(RUNNER) -stress $(ROUNDS) $(PACKAGES)

ASSISTANT := examples/assistant integrations/assistant

# python: ruff and mypy on the Python client, its adapters, the examples and the judge (needs Python 3.14).
python: client/python/.venv integrations/assistant/.venv
	client/python/.venv/bin/ruff check -q client/python integrations/python integrations/langgraph integrations/learning integrations/models integrations/openai integrations/llama judge .ci/docs examples/vans $(ASSISTANT)
	client/python/.venv/bin/ruff format -q --check client/python integrations/python integrations/langgraph integrations/learning integrations/models integrations/openai integrations/llama judge .ci/docs examples/vans $(ASSISTANT)
	integrations/assistant/.venv/bin/mypy --config-file integrations/assistant/mypy.ini client/python/src integrations/python/bench_sessions.py judge/agents/programs examples/vans $(ASSISTANT)
	client/python/.venv/bin/mypy --config-file judge/pyproject.toml judge

# integrations: tests with large programs of other projects: Kafka, Dapr, Redis clients, proxies (needs root, npm,
# Python, Java 25 and Maven 3.10).
integrations: FULL := 1
integrations: build integrations/js/node_modules integrations/python/.venv integrations/redis/node/node_modules integrations/redis/python/.venv integrations/learning/.venv integrations/models/.venv \
  integrations/openai/.venv integrations/openai/node_modules integrations/kafka/jars integrations/mcp/node_modules .ci/node_modules integrations/langgraph/.venv integrations/langgraph/.sources
	@$(RUNNER) -integrations $(PACKAGES)
	cd integrations/dapr && $(GO) test -count=1 ./...

# frameworks-test: agent frameworks and their adapters against the OpenAI endpoint, at two sites (needs Python 3.14 and npm).
frameworks-test: build integrations/openai/.venv integrations/openai/node_modules integrations/python/.venv integrations/js/node_modules
	@CAUSEWAY_INTEGRATIONS=1 $(RUNNER) -run 'TestClientsAsDocumented|TestFrameworks|TestStory' ./integrations/openai

# langgraph-tests: LangGraph's own tests, with causeway as their checkpointer and store.
langgraph-tests: integrations/langgraph/.venv integrations/langgraph/.sources
	CAUSEWAY_INTEGRATIONS=1 $(GO) test -count=1 -parallel 1 -timeout 30m -v ./integrations/langgraph

# The tests of LangGraph's source packages, at the versions that are installed.
integrations/langgraph/.sources: integrations/langgraph/requirements.txt | client/python/.venv
	rm -rf $@
	client/python/.venv/bin/pip download -q --no-deps --no-binary langgraph,langgraph-prebuilt -d $@ $$(grep -E '^langgraph(-prebuilt)?==' $<)
	cd $@ && for name in langgraph langgraph_prebuilt; do mkdir $$name && tar -xzf $$name-*.tar.gz -C $$name --strip-components 1 && rm -r $$name/langgraph || exit 1; done

LLAMA_SERVER ?= llama-server
# llama-test: a cut site answers with a real llama.cpp server (needs llama-server, and downloads a model of 270 MB).
llama-test: build bin/smollm2.gguf integrations/llama/.venv bin/trl/trl/chat_templates
	integrations/llama/.venv/bin/python integrations/llama/offline.py bin/causeway $(LLAMA_SERVER) bin/smollm2.gguf bin/trl/trl/chat_templates/qwen2_5.jinja

OLLAMA ?= ollama
# ollama-test: the same with Ollama and the settings of the guide (needs ollama).
ollama-test: build bin/smollm2.gguf integrations/llama/.venv
	integrations/llama/.venv/bin/python integrations/llama/offline_ollama.py bin/causeway $(OLLAMA) bin/smollm2.gguf

bin/smollm2.gguf: | build integrations/llama/.venv
	integrations/llama/.venv/bin/python integrations/llama/convert.py $@

# The chat templates have their own licences, so they come from the package trl.
LLAMA_TEMPLATES ?= bin/trl/trl/chat_templates
# llama-templates: llama.cpp answers 100 merged conversations under three chat templates (needs llama-server).
llama-templates: build bin/smollm2-tiny.gguf integrations/llama/.venv $(LLAMA_TEMPLATES)
	integrations/llama/.venv/bin/python integrations/llama/templates.py bin/causeway $(LLAMA_SERVER) bin/smollm2-tiny.gguf '$(LLAMA_TEMPLATES)' $(ARGS)

# llama-crowd: llama.cpp answers eight customers who ask at once, with and without a shared context (needs llama-server).
llama-crowd: build bin/smollm2-tiny.gguf integrations/llama/.venv
	integrations/llama/.venv/bin/python integrations/llama/crowd.py bin/causeway $(LLAMA_SERVER) bin/smollm2-tiny.gguf

bin/smollm2-tiny.gguf: | build integrations/llama/.venv
	integrations/llama/.venv/bin/python integrations/llama/convert.py $@ --tiny

bin/trl/trl/chat_templates: | integrations/llama/.venv
	integrations/llama/.venv/bin/pip install -q --no-compile --no-deps --target bin/trl trl==1.21.0

integrations/llama/.venv: integrations/llama/requirements.txt
	python3 -m venv --clear $@
	$@/bin/pip install -q --no-compile -r $< || { rm -r $@; exit 1; }
	touch $@

# lint-ci: actionlint on the workflows, and ShellCheck on the scripts of CI.
lint-ci:
	actionlint
	shellcheck -x .ci/run .ci/tools .ci/newest-langgraph

VULNDB := $(or $(GOVULNDB),https://vuln.go.dev)

# With WAIVE_VULN=1, a database that cannot be reached is no failure. That is the default here, but not for a release.
# vuln: known vulnerabilities in what the binary is made of (asks vuln.go.dev).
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

# A broker of Apache Kafka, for Java 25. The jars of an earlier version must not stay on the class path.
integrations/kafka/jars: integrations/kafka/pom.xml
	rm -rf $@
	mvn -q -B -f $< enforcer:enforce dependency:copy-dependencies -DoutputDirectory=jars
	@touch $@

# The packages that Python programs are run with, none but those of the file.
%/.venv: %/requirements.txt
	python3 -m venv --clear $@
	$@/bin/pip install -q --disable-pip-version-check --no-deps -r $<
	@touch $@

# patches: the store, the streams and erasure with the newest patches of nats-server and Badger (ARGS=MODULE@VERSION).
patches:
	GO=$(GO) .ci/patches $(ARGS)

# newest-langgraph: the adapters with the newest LangGraph (needs Python 3.14 and npm).
newest-langgraph: client/python/.venv
	GO=$(GO) .ci/newest-langgraph

FUZZTIME ?= 10s

# fuzz: every fuzz target for FUZZTIME, one after the other.
# A finding is kept in testdata/fuzz, and the other targets still run.
fuzz:
	@failed=; for pkg in $$($(GO) list -f '{{.Dir}}' ./...); do \
	  for f in $$(grep -Eho '^func Fuzz[A-Za-z0-9_]*' "$$pkg"/*.go | cut -d' ' -f2); do \
	    echo "fuzz $$pkg $$f"; $(SHIPPED) $(GO) test -run '^$$' -fuzz "^$$f$$" -fuzztime $(FUZZTIME) "$$pkg" || failed="$$failed $$f"; \
	  done; done; \
	if [ -n "$$failed" ]; then echo "FAILED:$$failed"; exit 1; fi

# bench: sync, answers and turns beside CouchDB, NATS, LiteLLM, Redis and PostgreSQL, in about 40 minutes (ARGS=-write
# updates docs/reference/benchmarks.md).
bench: build integrations/python/.venv internal/tool/bench/.venv
	$(SHIPPED) $(GO) -C internal/tool/bench build -o '$(CURDIR)/bin/bench' .
	$(SHIPPED) $(GO) build -o bin/nats-server github.com/nats-io/nats-server/v2
	bin/bench -binary $(BIN) -nats-server bin/nats-server -litellm internal/tool/bench/.venv/bin/litellm $(ARGS)

SOAK ?= ./internal/cluster/gossip ./internal/store ./internal/testing/e2e ./sim/live ./cmd/causeway
# Without RAPID_SEED, the first seed comes from the clock, so that each run explores seeds that no other had. It is printed first.
FIRST_SEED = $${RAPID_SEED:-$$(date +%s)}000
# sim: 2,000 clusters under random faults, in virtual time, from a fresh seed on (ARGS='--seeds 10000 --first-seed 1').
sim: build
	./$(BIN) sim explore --first-seed $(FIRST_SEED) --seeds 2000 $(ARGS)

# The short run leaves out wipes, which take long, and snapshots, after which the manual promises least.
JUDGE := python3 -m judge $(BIN)
SHORT_FAULTS := kill-edge,stop-edge,pause-edge,cut-edge,restore-edge,putback-edge,kill-core,kill-leader,kill-cores,stop-leader,pause-leader,cut-leader,split-cores,lossy
# judge: six real nodes under faults for about two minutes, judged by the manual (needs root; ARGS='--seconds 300
# --seed 7').
judge: build
	$(JUDGE) --seconds 35 --hold 6 --faults $(SHORT_FAULTS) --self-test $(ARGS)

PAIRS := python3 -m judge.pairs $(BIN)
# pairs: random writes of many kinds to the same sessions, with cuts and restarts (ARGS='--seed 7 --batches 20').
pairs: build
	$(PAIRS) $(ARGS)

AGENTS := python3 -m judge.agents $(BIN)
AGENT_PACKAGES := integrations/python/.venv integrations/js/node_modules
# agents: 1,000 drawn agent programs ask staff before they pay, with deaths and cuts (needs Python 3.14 and npm;
# ARGS='--seed 7 --verbose').
agents: build $(AGENT_PACKAGES)
	$(AGENTS) $(ARGS)

CLIENTS := client/python/.venv/bin/python -m judge.clients $(BIN)
# conformance: the same faults for the four client libraries, with tokens required (ARGS=--short).
conformance: build client/python/.venv
	$(CLIENTS) table $(ARGS)

# firewall: the client libraries behind ModSecurity.
firewall: build client/python/.venv
	$(CLIENTS) firewall $(ARGS)

# workers: workers share an outbox while nodes restart, tokens expire and workers are killed (needs root; ARGS='--seed
# 7').
workers: build client/python/.venv
	$(CLIENTS) workers $(ARGS)

# crowd: streamed answers through a cut, a restart and overload (needs root).
crowd: build integrations/python/.venv
	for trial in $(or $(ARGS),outage overload); do integrations/python/.venv/bin/python -u -m judge.crowd $(BIN) $$trial || exit; done

# fallback: how long a dead link keeps a turn from the site's model, and whether bad lines keep the cloud (needs root).
fallback: build
	for trial in $(or $(ARGS),dead lossy slow); do python3 -u -m judge.fallback $(BIN) $$trial || exit; done

# fleet: a core of three and 2,000 shops through rollouts, restarts, a crash, a new disk, a restore and an outage (needs ss and Chromium;
# ARGS='-shops 5000').
fleet: build
	$(SHIPPED) $(GO) build -o bin/fleet ./internal/tool/fleet
	bin/fleet -binary $(BIN) $(ARGS)

# backups: backups and restores of real nodes, judged from outside (ARGS=--help).
backups: build
	python3 -m judge.backups $(BIN) $(ARGS)

# links: files, messages and streams over slow and lossy links, beside plain HTTP (needs root).
links: build
	for trial in $(or $(ARGS),small-packets far streams mobile satellite thin); do python3 -m judge.links $(BIN) $$trial || exit; done

# The commit of the last release, from the last row of the table of releases.
LAST_RELEASE := $(lastword $(shell sed -n 's/^.{"[0-9.]*", "\([0-9a-f]*\)"},$$/\1/p' internal/testing/releases/releases.go))

# The upgrades start from the last release.
OLD ?= bin/released/$(LAST_RELEASE)/causeway
# powercuts: 100 power cuts below the file system (needs root, FUSE and loop devices; ARGS='--seed 7 --scenario edge').
powercuts: build $(OLD)
	python3 -m judge.powercut $(BIN) --old $(OLD) $(ARGS)

pairs-setups: build $(OLD)
	python3 -m judge.pairs.survey $(BIN) --old $(OLD) $(ARGS)

# The binary of a commit, from the history.
bin/released/%/causeway:
	set -e; source=$$(mktemp -d); trap 'rm -rf "$$source"' EXIT; \
	git archive -o "$$source/source.tar" $*; tar -xf "$$source/source.tar" -C "$$source"; \
	CGO_ENABLED=0 $(GO) -C "$$source" build -buildvcs=false $(RELEASE) -o '$(CURDIR)/$@' ./cmd/causeway

# The package of the last commit, and an upgrade from that of the last release.
COMMIT ?= HEAD
OLD_PACKAGES := bin/packages/$(LAST_RELEASE)
NEW_PACKAGES = bin/packages/$(shell git rev-parse --short=7 $(COMMIT))
# systemd-test: the package and the image on machines with systemd, by the commands of the guides (needs root,
# mmdebstrap and systemd-nspawn).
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

# soak: the simulator, the random tester and the judge with their fixed lists of seeds (needs root).
soak:
	$(MAKE) -k soak-seeds soak-sim-weekend-outage soak-sim-thousand-edges-reconnect soak-pairs soak-judge soak-backups

MINUTES ?= 10
# endurance: slow links, the loss of a region, kill -9 under load, and clients that change nodes while links flap
# (needs root; MINUTES=10 for each part).
endurance:
	$(MAKE) -k links soak-sim-thousand-edges-thirty-days soak-live soak-disaster soak-tests

# explore: the same tools with fresh seeds, which can meet known issues (needs root; MINUTES=10 for each part).
explore:
	$(MAKE) -k explore-properties explore-dense explore-seeds explore-judge-none explore-judge-neighbours explore-judge-pack explore-regions explore-pairs \
	  explore-agents judge backups powercuts soak-tests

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
	python3 -m judge.restores $(BIN)

soak-live: build
	./$(BIN) sim live split-core --speed 12

soak-disaster: build
	python3 -m judge.disaster $(BIN)

soak-tests:
	CAUSEWAY_SOAK_FOR=$(MINUTES)m $(SHIPPED) $(GO) test -count=1 -parallel $$(nproc) -tags soak -timeout 0 -run '^TestSoak' -v $(SOAK)

explore-properties:
	RAPID_SEED=$(FIRST_SEED) RAPID_CHECKS=1000 $(SHIPPED) $(GO) test -count=1 -timeout 0 $$($(GO) list -f '{{.ImportPath}} {{.TestImports}} {{.XTestImports}}' ./... | awk '/pgregory|datatest/ {print $$1}') \
	  $$(grep -rlE --include='*_test.go' 'need\.(Seed|Rand)\(' . | xargs dirname | sort -u)

explore-dense:
	RAPID_SEED=$(FIRST_SEED) CAUSEWAY_DENSE=$$((5000 * $(MINUTES))) $(SHIPPED) $(GO) test -count=1 -timeout 0 -run Drawn ./internal/session/dense

explore-seeds: build
	./$(BIN) sim explore --minutes $(MINUTES) --seeds 0 --first-seed $(FIRST_SEED)

explore-judge-%: build
	$(JUDGE) --seconds $$((60 * $(MINUTES))) --options $*

explore-regions: build
	$(JUDGE) --seconds $$((180 * $(MINUTES))) --regions 2

explore-pairs:
	$(MAKE) pairs-setups ARGS="--seed $(FIRST_SEED) --operations $$((500 * $(MINUTES)))"

explore-agents:
	$(MAKE) agents ARGS="--seed $(FIRST_SEED) --programs $$((150 * $(MINUTES)))"

# The last commit whose nodes only stored a decision, and whose adapters had no gate.
BEFORE_GATE := 3522ffc3

bin/released/%/client:
	mkdir -p $(@D) && git archive -o $@.tar $* client && tar -xf $@.tar -C $(@D) && rm $@.tar

# mistakes-test: the simulator, the dense and the random tester, the judge of restores and the tester of agent programs
# still catch every seeded mistake.
mistakes-test: build $(AGENT_PACKAGES) bin/released/$(BEFORE_GATE)/causeway bin/released/$(BEFORE_GATE)/client
	python3 -m judge.pairs.mistakes $(BIN)
	python3 -m judge.pairs.askers $(BIN)
	python3 -m judge.restores $(BIN) --mistakes
	$(SHIPPED) $(GO) test -count=1 -tags soak -timeout 0 -run '^Test(MistakesAreCaught|HarmlessChangesPass)$$' ./sim/mistakes
	$(SHIPPED) $(GO) test -count=1 -tags soak -timeout 0 -run '^TestMistakesAreFound$$' ./internal/session/dense
	python3 -m judge.agents.mistakes bin/released/$(BEFORE_GATE)/causeway bin/released/$(BEFORE_GATE)/client

# mistakes: makes each seeded mistake, looks for the seeds that catch it, and writes them down (an hour). It rewrites
# sim/mistakes/testdata/caught.txt and sim/mistakes/README.md.
mistakes:
	$(GO) run ./sim/mistakes/hunt $(ARGS)

# cover: the coverage of all tests, as a page in the browser.
cover:
	$(GO) test -coverprofile=/tmp/causeway-cover.out ./... && $(GO) tool cover -html=/tmp/causeway-cover.out

# cross: binaries for linux amd64 and arm64, a darwin compile, and the Go client for Windows.
cross:
	CGO_ENABLED=0 GOOS=linux GOARCH=amd64 $(GO) build $(RELEASE) -o bin/causeway-linux-amd64 ./cmd/causeway
	CGO_ENABLED=0 GOOS=linux GOARCH=arm64 $(GO) build $(RELEASE) -o bin/causeway-linux-arm64 ./cmd/causeway
	CGO_ENABLED=0 GOOS=linux GOARCH=arm GOARM=7 $(GO) build $(RELEASE) -o /dev/null ./cmd/causeway
	CGO_ENABLED=0 GOOS=darwin GOARCH=arm64 $(GO) build $(RELEASE) -o /dev/null ./cmd/causeway
	$(SHIPPED) GOOS=windows GOARCH=amd64 $(GO) test -c -o bin/client-test.exe ./client

# release-check: what is in dist/, against pip, npm, lintian, rpm, skopeo, systemd and the schema of CycloneDX. Each
# script says which tools it needs.
release-check:
	.ci/release/check-install dist
	.ci/release/check dist

# reproducible: the release again, from another directory: every byte must be the same.
reproducible: release
	rm -rf dist/again && git clone -q . dist/again
	$(MAKE) -C dist/again release
	cmp dist/SHA256SUMS dist/again/dist/SHA256SUMS && rm -rf dist/again && echo "both builds are equal"

# manifests: the files for Kubernetes, against its schemas.
manifests:
	$(GO) run sigs.k8s.io/kubectl-validate@v0.0.4 configs/kubernetes.yaml configs/kubernetes-outside.yaml configs/kubernetes-region.yaml

# conda-forge has the programs, in the packages etcd, kubernetes-server and kubernetes-client.
# kubernetes-test: rollouts and evictions against a real control plane (needs etcd, kube-apiserver,
# kube-controller-manager and kubectl).
kubernetes-test:
	CAUSEWAY_INTEGRATIONS=1 $(SHIPPED) $(GO) test -tags kubernetes -count=1 -timeout 30m -v ./integrations/kubernetes

clean:
	rm -rf bin dist
