# Written by the simulator.
drawn: true
name: ""
shows: "An edge is wiped while only a stream has its op. A fault cuts the leader's copy short, and the last copy follows it later. The judge did not count the op as destroyed."
length: 1m22.554441364s
settle: 4m
required: 0
messages: false
commit_ops: 2
spread_leaders: true
whole_spaces: true
timing: {}
nodes:
  - {core: core-1, drift: -12ppm}
  - {core: core-2, drift: 0.25ppm}
  - {edge: edge-1, spaces: ["*"], drift: 20.5ppm}
  - {edge: edge-4, guests: 51.568113272s, drift: 40ppm, ntp: true, compress: true}
  - {edge: edge-5, guests: 44.346489269s, drift: 12.25ppm, ntp: true}
links:
  default: {delay: 10ms, jitter: 0s}
time: {poll: 1.399703903s, servers: [{name: ntp-1, delay: 21.190671ms, jitter: 15.883304ms}, {name: ntp-2, delay: 94.81884ms, jitter: 32.09339ms}, {name: ntp-3, delay: 70.545955ms, jitter: 33.523393ms}]}
calls:
  - {at: 1ms, client: opener, node: core-1, open: s0, space: default, keyed: true, order: turns}
  - {at: 3.371452374s, client: typist1, node: core-2, text: s0, space: default, keyed: true, retries: [{after: 8.183s}, {after: 13.923s}]}
  - {at: 10.887132777s, client: c0, node: edge-4, append: s0, space: default, target: 2, batch: 1}
  - {at: 16.444963895s, client: typist1, node: core-2, text: s0, space: default, keyed: true}
  - {at: 17.453442909s, client: typist0, node: edge-4, text: s0, space: default, target: 1, keyed: true}
  - {at: 18.360838564s, client: typist1, node: core-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 24.401699391s, client: c2, node: edge-4, edit: s0, space: default, target: 7}
  - {at: 25.276925081s, client: typist1, node: core-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 25.616299679s, client: typist1, node: core-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 26.126095825s, client: c2, node: edge-5, append: s0, space: default, batch: 2}
  - {at: 26.159270492s, client: c2, node: core-2, edit: s0, space: default, target: 6}
  - {at: 28.907409794s, client: typist1, node: core-2, text: s0, space: default, keyed: true}
  - {at: 29.869160965s, client: typist1, node: core-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 29.988880087s, client: typist1, node: core-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 30.848860585s, client: c2, node: edge-1, edit: s0, space: default, target: 4}
  - {at: 32.499094003s, client: c2, node: core-2, edit: s0, space: default, target: 7}
  - {at: 32.687407029s, client: c2, node: core-2, edit: s0, space: default, target: 5}
  - {at: 33.147797859s, client: typist1, node: core-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 33.458731298s, client: c0, node: edge-4, edit: s0, space: default, target: 1}
  - {at: 34.989178951s, client: typist0, node: edge-4, text: s0, space: default, keyed: true}
  - {at: 36.119094352s, client: typist1, node: core-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 37.593930912s, client: typist1, node: core-2, text: s0, space: default, keyed: true}
  - {at: 38.350815415s, client: typist1, node: core-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 38.48579773s, client: typist1, node: core-2, text: s0, space: default, keyed: true}
  - {at: 38.515964589s, client: c2, node: core-2, append: s0, space: default, target: 4, batch: 1}
  - {at: 41.887473125s, client: c2, node: edge-1, edit: s0, space: default, target: 2}
faults:
  - {at: 0s, for: 1m34.347932988s, slow_disk: {nodes: [core-1, core-2], by: 3.079047416s}}
  - {at: 46.861548842s, for: 8.283867928s, wipe_streams: {nodes: [core-2], ago: 3.463553684s}}
  - {at: 55.942107743s, for: 4.684745575s, wipe: {nodes: [edge-1], ago: 28.105000879s, silent: true}}
  - {at: 1m9.307090911s, for: 6.555279313s, crash: {nodes: [core-2]}}
  - {at: 1m15.695152609s, for: 3.483174397s, stream_loss: {count: 97, cut: true}}
expect: {converge: true}
