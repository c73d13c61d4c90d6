# Written by the simulator.
drawn: true
name: ""
shows: ""
length: 44.944463386s
settle: 4m
required: 0
messages: true
ahead_ops: 1
tool_calls: 19
timing: {}
nodes:
  - {core: core-3, drift: 12.75ppm}
  - {edge: edge-3, spaces: ["*"], drift: 37.75ppm, site: kiosk}
  - {edge: edge-4, spaces: ["*"], drift: -9.25ppm}
links:
  default: {delay: 6.270614ms, jitter: 3.510056ms, duplicate: 4.823828959074331%, corrupt: 1.1924491673921409%}
time: {poll: 2.893339343s, servers: [{name: ntp-1, delay: 70.039023ms, jitter: 10.272829ms, loss: 14.3407718790286%}, {name: ntp-2, delay: 64.294807ms, jitter: 32.369589ms}]}
calls:
  - {at: 1.86960124s, client: c0, node: edge-3, open: s0, space: default, target: 5, keyed: true, order: turns, ttl: 51.274184579s, retries: [{after: 5.705s}]}
  - {at: 2.33139081s, client: typist1, node: edge-3, text: s0, space: default, target: 1, keyed: true}
  - {at: 2.981228322s, client: c0, node: edge-3, append: s0, space: default, target: 5, batch: 1, keyed: true}
  - {at: 3.081382418s, client: c0, node: edge-3, append: s2, space: default, target: 1, batch: 1, core: true, keyed: true}
  - {at: 3.696284767s, client: c1, node: edge-4, append: s0, space: default, target: 3, batch: 1, core: true, keyed: true, retries: [{after: 2.657s, always: true}, {after: 6.355s}]}
  - {at: 4.21562134s, client: typist3, node: edge-4, text: s0, space: default, keyed: true}
  - {at: 5.578085365s, client: c0, node: edge-3, append: s1, space: default, target: 5, batch: 1, core: true, keyed: true, retries: [{after: 9.028s}]}
  - {at: 5.670623678s, client: c1, node: edge-4, append: s0, space: default, target: 4, batch: 1}
  - {at: 6.211986892s, client: typist1, node: edge-3, text: s0, space: default, keyed: true}
  - {at: 6.24632268s, client: c0, node: edge-3, append: s0, space: default, target: 5, batch: 1, core: true, keyed: true}
  - {at: 23.22833562s, client: c1, node: edge-4, patch: s1, space: default, target: 2, core: true, keyed: true}
  - {at: 23.979842897s, client: c1, node: edge-4, edit: s0, space: default, target: 3, keyed: true, retries: [{after: 5.89s, node: edge-3}]}
  - {at: 35.470806541s, client: typist0, node: edge-4, text: s0, space: default, keyed: true}
  - {at: 35.543641329s, client: c0, node: edge-4, patch: s0, space: default, keyed: true, retries: [{after: 6.303s}, {after: 9.226s, node: edge-4}]}
  - {at: 35.955779407s, client: c0, node: edge-4, patch: s0, space: default, keyed: true, retries: [{after: 1.136s, node: edge-3, always: true}, {after: 9.655s, node: edge-3}]}
  - {at: 36.494790134s, client: kiosk, node: edge-3, open: kiosk, space: default}
  - {at: 41.04381458s, client: c1, node: edge-3, append: o0, space: default, batch: 1, keyed: true, retries: [{after: 2.709s}]}
  - {at: 41.099861174s, client: c1, node: edge-3, patch: s0, space: default, core: true}
  - {at: 42.475212701s, client: c0, node: edge-3, append: s1, space: default, target: 3, batch: 1, keyed: true, retries: [{after: 5.553s}]}
  - {at: 42.625319044s, client: c0, node: edge-3, remove: s1, space: default, target: 7, keyed: true, retries: [{after: 7.244s, node: edge-3, always: true}]}
  - {at: 42.662526191s, client: typist0, node: edge-4, text: s0, space: default, keyed: true, retries: [{after: 4.804s, always: true}]}
  - {at: 42.843674787s, client: c1, node: edge-3, read: s0, space: default, target: 5, core: true, keyed: true}
  - {at: 43.382197995s, client: c1, node: edge-3, edit: s0, space: default, target: 3, keyed: true}
faults:
  - {at: 6.725915566s, for: 59.537749136s, partition: {nodes: [edge-3]}}
expect: {converge: true}
