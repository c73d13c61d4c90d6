# The clock of edge-1 is ahead, so the retry at edge-2 is the attempt that is shown. It replies to the client's second message.
length: 20s
nodes:
  - {core: core-1}
  - {edge: edge-1, spaces: ["*"], clock: 1h}
  - {edge: edge-2, spaces: ["*"]}
time: {servers: []}
calls:
  - {at: 1s, client: c0, node: core-1, open: s0, space: default, order: turns}
  - {at: 6s, client: c0, node: edge-1, append: s0, space: default, batch: 1, keyed: true, retries: [{after: 5s, node: edge-2, always: true}]}
  - {at: 7s, client: c0, node: edge-1, append: s0, space: default, batch: 1, after: true}
  - {at: 8s, client: c0, node: edge-2, append: s0, space: default, batch: 1, after: true}
faults:
  - {at: 3s, for: 15s, partition: {nodes: [edge-1]}}
expect: {converge: true}
