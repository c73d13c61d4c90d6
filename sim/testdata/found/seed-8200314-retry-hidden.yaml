# Written by the simulator.
drawn: true
name: ""
shows: ""
length: 20.728801768s
settle: 4m
required: 0
messages: true
small_limits: true
ahead_ops: 1
history: 14.488994724s
mixed: 26
files: 3
rollouts: 2
timing: {}
nodes:
  - {core: core-3, drift: 11ppm}
  - {edge: edge-3, spaces: ["*"], drift: -18.5ppm, site: shop}
  - {edge: edge-4, spaces: ["*"], drift: 44.25ppm, site: shop}
links:
  default: {delay: 87.54759ms, jitter: 33.686741ms, reorder: 2.8838057835228328%}
  between:
    - {nodes: [edge-3], delay: 145.064387ms, jitter: 78.501286ms, loss: 0.203193179397716%}
calls:
  - {at: 13.246654419s, client: c2, node: edge-3, edit: s0, space: default, target: 3, keyed: true, retries: [{after: 8.417s}]}
  - {at: 13.407775675s, client: c0, node: edge-3, open: s0, space: default, target: 5, keyed: true, order: turns}
  - {at: 13.933443173s, client: c2, node: edge-3, patch: s0, space: default, target: 5, core: true, keyed: true, retries: [{after: 6.177s, node: edge-4}]}
  - {at: 17.752642457s, client: c4, node: edge-4, patch: s0, space: default, target: 5, core: true, keyed: true, retries: [{after: 1.13s, node: edge-3, always: true}]}
  - {at: 18.638762694s, client: c2, node: edge-4, patch: s0, space: default, target: 5, core: true, keyed: true, retries: [{after: 3.302s}]}
faults:
  - {at: 13.918066696s, for: 4.657168231s, partition: {nodes: [edge-3, edge-4], from: [core-3]}}
expect: {converge: true}
