# What a core node read behind a gap was taken to be safe when its author lost it.
drawn: true
whole_spaces: true
name: ""
shows: ""
length: 29.018454545s
settle: 15m
required: 0
messages: true
budget: 3
timing: {}
nodes:
  - {core: core-1, drift: -11.25ppm}
  - {core: core-2, drift: -34.75ppm}
  - {core: core-3, drift: -4.75ppm}
  - {edge: edge-1, spaces: ["*"], drift: -38.75ppm, compress: true}
  - {edge: edge-2, spaces: ["*"], drift: -5ppm, clock: -34m39.963813919s, ntp: true, compress: true}
links:
  default: {delay: 3ms, jitter: 0s}
time: {poll: 4.812551213s, servers: [{name: ntp-4, delay: 11.747257ms, jitter: 10.304229ms, conduct: denying, from: 25.320624358s, for: 3.451708505s}, {name: ntp-3, delay: 11.883266ms, jitter: 9.310257ms}, {name: ntp-1, delay: 6.591002ms, jitter: 1.197077ms}, {name: ntp-2, delay: 60.863029ms, jitter: 39.600777ms, loss: 21.136871563556234%}]}
calls:
  - {at: 1ms, client: opener, node: edge-1, open: s0, space: default, keyed: true, order: turns}
  - {at: 2ms, client: opener, node: edge-2, open: s1, space: default, keyed: true, order: turns}
  - {at: 3ms, client: opener, node: edge-1, open: s2, space: default, keyed: true, order: chat}
  - {at: 4ms, client: opener, node: edge-2, open: s3, space: default, keyed: true, order: turns}
  - {at: 4.298587205s, client: c1, node: edge-2, append: s3, space: default, target: 6, if_match: true}
  - {at: 4.856006187s, client: c1, node: edge-2, move: s2, space: default, target: 2, to: active}
  - {at: 5.278907263s, client: c2, node: edge-1, append: s0, space: default, target: 2}
  - {at: 5.325707863s, client: c2, node: edge-1, append: s3, space: default, target: 3, keyed: true}
  - {at: 5.352875501s, client: c2, node: edge-1, append: s0, space: default, target: 7, batch: 1}
  - {at: 12.086198307s, client: c2, node: edge-2, patch: s0, space: default}
  - {at: 12.282454575s, client: c1, node: edge-1, add: s0, space: default, target: 5}
  - {at: 12.604236342s, client: c0, node: edge-2, append: s0, space: default, target: 3, batch: 1, if_match: true}
  - {at: 12.833325239s, client: c2, node: edge-2, add: s0, space: default, target: 4, keyed: true}
  - {at: 15.182811591s, client: c1, node: edge-1, append: s0, space: default, target: 4, batch: 2}
  - {at: 15.538789354s, client: c2, node: edge-2, append: s3, space: default, target: 4}
  - {at: 15.615319652s, client: c2, node: edge-2, patch: s0, space: default, target: 7, keyed: true}
  - {at: 16.655772381s, client: c0, node: edge-2, patch: s1, space: default, target: 1}
  - {at: 16.944861635s, client: c0, node: edge-2, insert: s0, space: default, target: 5}
  - {at: 18.583692284s, client: c0, node: edge-2, add: s2, space: default, target: 7}
  - {at: 20.110516884s, client: c2, node: edge-2, patch: s0, space: default, target: 6}
  - {at: 28.269078112s, client: c1, node: edge-1, edit: s0, space: default, target: 7}
faults:
  - {at: 1.589258399s, for: 21.733738107s, crash: {nodes: [core-3]}}
  - {at: 16.244967481s, for: 11.893918489s, stream_loss: {nodes: [core-1], count: 12, cut: true}}
  - {at: 21.429132681s, for: 100.430259ms, crash: {nodes: [core-1]}}
  - {at: 27.869144187s, for: 2.859138477s, lose_synced: {nodes: [edge-2], ago: 8.564010188s, silent: true}}
expect: {converge: true}
