# Requests are retried at a site that is cut off, and overridden meanwhile; each has one effect, also for followers.
#
# F41: each site makes an op for the request. Whoever has seen one of the two has seen the write.
length: 4m
nodes:
  cores: 1
  edges: [shop, branch]
calls:
  - {at: 1s, client: ann, node: shop, open: s0, keyed: true}
  - {at: 2s, client: ann, node: shop, move: s0, to: active}
  - {at: 3s, client: tim, node: shop, text: s0, target: 1, keyed: true}
  - {at: 4s, client: tim, node: shop, text: s0, target: 0, keyed: true}
  # Overridden at the site of the first try.
  - {at: 20s, client: ann, node: shop, append: s0, keyed: true, retries: [{after: 30s, node: branch, always: true}]}
  - {at: 21s, client: ann, node: shop, insert: s0, target: 1, keyed: true, retries: [{after: 30s, node: branch, always: true}]}
  - {at: 22s, client: ann, node: shop, patch: s0, target: 1, keyed: true, retries: [{after: 30s, node: branch, always: true}]}
  - {at: 23s, client: ann, node: shop, move: s0, to: paused, retries: [{after: 30s, node: branch, always: true}]}
  - {at: 25s, client: ann, node: shop, remove: s0, target: 1, keyed: true}
  - {at: 26s, client: ann, node: shop, patch: s0, target: 1, keyed: true}
  - {at: 27s, client: ann, node: shop, move: s0, to: active}
  # Written at the second site between the first try and the retry.
  - {at: 30s, client: ann, node: shop, patch: s0, target: 6, keyed: true, retries: [{after: 30s, node: branch, always: true}]}
  - {at: 35s, client: bob, node: branch, patch: s0, target: 6, keyed: true}
  # A word that is deleted at the site of the retry: the third edit of a client deletes one.
  - {at: 70s, client: tim, node: shop, text: s0, target: 1, keyed: true, retries: [{after: 1s, node: branch, always: true}]}
  - {at: 72s, client: eve, node: branch, text: s0, target: 0, keyed: true}
  - {at: 73s, client: eve, node: branch, text: s0, target: 0, keyed: true}
  - {at: 74s, client: eve, node: branch, text: s0, target: 1, keyed: true}
  - {at: 3m, client: ann, node: shop, read: s0}
  - {at: 3m, client: bob, node: branch, read: s0}
faults:
  - {at: 10s, for: 100s, partition: branch}
expect:
  converge: true
  acked: 23
  facts: [repeat_told]
