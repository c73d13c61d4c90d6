# Clients overwrite the same values all the time, and nodes free the old ones. A shop that is away for longer than the retention still merges.
length: 6m
retention: 20s
nodes: {cores: 3, edges: [shop, branch]}
workload: {clients: 3, sessions: 2, every: 3s, until: 5m, keyed: 50%, mix: {patch: 20, append: 2, read: 5}}
faults:
  - {at: 1m, for: 2m, partition: shop}
expect:
  acked: 100
  counts:
    - {of: value_freed, at_least: 50}
    - {of: freeing_put_off, at_least: 1}
