# edge-2 restarts before it has purged an erased session, and releases the guest space while it is cut off. The feeds of
# the space default fill the attach, so no answer tells edge-2 that the core has the erasure. It must purge all the same.
length: 50s
settle: 2m
small_limits: true
nodes:
  - {core: core-1}
  - {core: core-2}
  - {core: core-3}
  - {edge: edge-1, spaces: [default, store-42], site: shop}
  - {edge: edge-2, guests: 10s, site: shop}
  - {edge: edge-3}
calls:
  - {at: 2s, client: a, node: core-1, open: of-core-1}
  - {at: 2s, client: a, node: core-2, open: of-core-2}
  - {at: 2s, client: a, node: core-3, open: of-core-3}
  - {at: 2s, client: a, node: edge-1, open: of-edge-1}
  - {at: 2s, client: a, node: edge-2, open: of-edge-2}
  - {at: 2s, client: a, node: edge-3, open: of-edge-3}
  - {at: 5s, client: b, node: edge-2, open: s0, space: store-42}
  - {at: 12s, client: b, node: edge-2, read: s0, space: store-42}
  - {at: 15s, client: b, node: edge-1, erase: s0, space: store-42}
faults:
  - {at: 15.4s, for: 30s, partition: {nodes: [edge-1, edge-2], from: [core-1, core-2, core-3]}}
  - {at: 15.4s, for: 1s, stop: {nodes: [edge-2]}}
expect: {converge: true}
