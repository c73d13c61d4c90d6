# The core was taken to have what an edge wrote into a space that it does not carry.
drawn: true
whole_spaces: true
name: ""
shows: ""
length: 50.332899739s
settle: 15m
required: 0
messages: false
budget: 1
timing: {}
nodes:
  - {core: core-1, drift: -33.5ppm}
  - {edge: edge-1, drift: -46.25ppm}
links:
  default: {delay: 117ms, jitter: 0s}
time: {poll: 2.06363595s, servers: [{name: ntp-1, delay: 22.795984ms, jitter: 22.795984ms, loss: 2.9671390634402293%}, {name: ntp-2, delay: 26.700592ms, jitter: 26.700592ms, conduct: lying, by: -35.945501ms}, {name: ntp-3, delay: 20.502908ms, jitter: 20.502908ms, conduct: mute, from: 919.417734ms, for: 30.227920514s}]}
calls:
  - {at: 1ms, client: opener, node: edge-1, open: s0, space: store-42, keyed: true, order: turns}
  - {at: 3ms, client: opener, node: edge-1, open: s2, space: store-42, keyed: true, order: chat}
  - {at: 48.255968681s, client: c1, node: edge-1, append: s0, space: store-42, target: 7, batch: 1}
faults:
  - {at: 34.060771936s, for: 1.289264477s, stream_loss: {nodes: [core-1], count: 71, cut: true}}
expect: {converge: true}
