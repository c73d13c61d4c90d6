# Agents at three sites share a conversation. They compact, clear, edit and redact it, also while their link is cut.
# What others wrote meanwhile stays, and what was removed leaves every store.
length: 5m
mixed: 400
nodes: {cores: 3, edges: [shop, branch, van]}
workload: {clients: 3, sessions: 2, every: 5s, until: 4m, keyed: 40%, mix: {append: 20, patch: 5, read: 5}}
faults:
  - {at: 30s, for: 1m, partition: shop}
  - {at: 1m, for: 20s, crash: branch}
  - {at: 2m, for: 1m, partition: van}
  - {at: 150s, for: 40s, partition: branch}
  - {at: 4m, for: 10s, crash: core-1}
expect:
  acked: 60
  counts:
    - {of: attachment_lost, at_least: 3}
    - {of: mixed_removal, at_least: 30}
