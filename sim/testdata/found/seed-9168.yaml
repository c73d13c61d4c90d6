# Written by the simulator.
drawn: true
whole_spaces: true
name: ""
shows: ""
length: 43.43830646s
settle: 4m
required: 0
messages: false
timing: {}
nodes:
  - {core: core-3, drift: -44.75ppm}
  - {edge: edge-4, drift: -27ppm}
links:
  default: {delay: 124ms, jitter: 0s}
time: {poll: 5.761893251s, servers: [{name: ntp-5, delay: 3.881141ms, jitter: 2.308724ms, conduct: slowing, from: 37.316681304s, for: 41.204242471s}, {name: ntp-2, delay: 2.445671ms, jitter: 2.308379ms, conduct: lying, by: -9h6m55.501327931s, from: 37.770047686s, for: 42.077933376s}, {name: ntp-3, delay: 3.888122ms, jitter: 3.240356ms, loss: 0.21860066369514875%}, {name: ntp-4, delay: 85.886504ms, jitter: 15.77332ms}, {name: ntp-1, delay: 84.760543ms, jitter: 62.49358ms, loss: 1.4201358897983206%}]}
calls:
  - {at: 1ms, client: opener, node: edge-4, open: s0, space: store-42, keyed: true, order: turns}
  - {at: 3ms, client: opener, node: edge-4, open: s2, space: store-42, keyed: true, order: chat}
  - {at: 35.162589452s, client: c1, node: edge-4, append: s0, space: store-42, target: 7, batch: 1, keyed: true}
  - {at: 36.848972446s, client: c1, node: edge-4, append: s2, space: store-42, target: 6, batch: 1, keyed: true}
  - {at: 38.07121658s, client: c1, node: edge-4, append: s0, space: store-42, target: 6, keyed: true}
faults:
  - {at: 37.32762019s, for: 167.499831ms, restore: {nodes: [edge-4], ago: 2.253833227s, silent: true}}
expect: {converge: true}
