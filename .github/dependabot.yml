# docs/internals/dependencies.md says what else an update of nats-server or Badger needs.
version: 2
updates:
  - package-ecosystem: gomod
    directories: [/, /.ci, /.ci/release, /internal/tool/bench, /internal/testing/kinds, /integrations/dapr, /integrations/telemetry, /integrations/*/go]
    schedule: {interval: weekly}
    groups:
      storage:
        patterns: [github.com/nats-io/*, github.com/dgraph-io/*]
      go:
        patterns: ["*"]
  - package-ecosystem: npm
    directories: [/.ci, /integrations/js, /integrations/mcp, /integrations/openai, /integrations/redis/node]
    schedule: {interval: weekly}
    groups:
      npm:
        patterns: ["*"]
  - package-ecosystem: pip
    directories: [/.ci/docs, /client/python, /examples/assistant, /integrations/*, /integrations/redis/python, /internal/tool/bench]
    schedule: {interval: weekly}
    groups:
      python:
        patterns: ["*"]
  - package-ecosystem: maven
    directory: /integrations/kafka
    schedule: {interval: monthly}
  - package-ecosystem: github-actions
    directory: /
    schedule: {interval: monthly}
