# A copy of an edge wrote while its attach was under way: it did not see that the core had other content there, and took what followed it.
drawn: true
whole_spaces: true
name: ""
shows: ""
length: 17.816369261s
settle: 4m
required: 0
messages: true
retention: 2.034930962s
files: 16
timing: {}
nodes:
  - {core: core-1, drift: -31.5ppm}
  - {edge: edge-1, spaces: ["*"], drift: 6ppm, clock: 23m40.943378683s, ntp: true, compress: true}
  - {edge: edge-2, spaces: ["*"], drift: 27.75ppm, ntp: true}
  - {edge: edge-3, spaces: ["*"], drift: 1.75ppm}
links:
  default: {delay: 14.132458ms, jitter: 6.067741ms}
  between:
    - {nodes: [edge-2], delay: 54.499212ms, jitter: 26.269021ms, loss: 0.4373843826026303%, bandwidth: 61477B/s}
    - {nodes: [edge-3], delay: 190.566339ms, jitter: 134.531942ms, loss: 6.855162788776889%, bandwidth: 150574B/s}
time: {poll: 1.171893169s, servers: [{name: ntp-3, delay: 51.054688ms, jitter: 51.054688ms, conduct: mute, from: 7.214322918s, for: 14.683922015s}, {name: ntp-2, delay: 31.388952ms, jitter: 578.421µs}, {name: ntp-4, delay: 17.922443ms, jitter: 28.492435ms, loss: 5.244277996183785%, conduct: mute, from: 4.981345176s, for: 16.587384641s}, {name: ntp-1, delay: 45.442444ms, jitter: 45.442444ms}]}
calls:
  - {at: 1ms, client: opener, node: core-1, open: s0, space: default, keyed: true, order: turns, ttl: 5.462051916s}
  - {at: 1ms, client: opener, node: core-1, open: s0, space: store-42, keyed: true, order: turns, ttl: 5.462051916s}
  - {at: 2ms, client: opener, node: edge-1, open: s1, space: default, keyed: true, order: turns, ttl: 5.462051916s}
  - {at: 2ms, client: opener, node: edge-1, open: s1, space: store-42, keyed: true, order: turns, ttl: 5.462051916s}
  - {at: 423.793176ms, client: typist0, node: core-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 430.657355ms, client: typist3, node: core-1, text: s0, space: default, target: 1, keyed: true, retries: [{after: 1.013s, node: core-1}]}
  - {at: 450.387429ms, client: typist0, node: core-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 469.051216ms, client: typist3, node: core-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 575.847862ms, client: typist1, node: edge-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 612.092838ms, client: typist1, node: edge-3, text: s0, space: default, keyed: true}
  - {at: 3.689182742s, client: typist0, node: core-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 3.732734824s, client: typist3, node: edge-3, text: s0, space: default, keyed: true}
  - {at: 3.742935906s, client: typist1, node: core-1, text: s0, space: default, target: 1, keyed: true, retries: [{after: 8.442s}, {after: 14.339s, node: edge-1, always: true}]}
  - {at: 3.790446746s, client: typist2, node: edge-2, text: s0, space: default, keyed: true}
  - {at: 3.871104873s, client: typist2, node: edge-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 4.000365303s, client: typist0, node: core-1, text: s0, space: default, keyed: true}
  - {at: 4.181287013s, client: typist2, node: edge-2, text: s0, space: default, keyed: true}
  - {at: 4.20491297s, client: typist0, node: core-1, text: s0, space: default, keyed: true}
  - {at: 4.240827872s, client: typist2, node: edge-2, text: s0, space: default, keyed: true}
  - {at: 4.253985781s, client: typist2, node: edge-2, text: s0, space: default, keyed: true}
  - {at: 4.396457987s, client: typist2, node: edge-2, text: s0, space: default, keyed: true}
  - {at: 4.496942007s, client: typist0, node: core-1, text: s0, space: default, keyed: true}
  - {at: 4.498217719s, client: typist2, node: edge-2, text: s0, space: default, keyed: true}
faults:
  - {at: 3.861179766s, for: 6.893515773s, clone: {nodes: [edge-2], ago: 171.294638ms, silent: true}}
expect: {converge: true}
