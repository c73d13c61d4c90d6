# Written by the simulator.
drawn: true
whole_spaces: true
name: ""
shows: ""
length: 36.510729368s
settle: 4m
required: 0
messages: true
budget: 1
timing: {}
nodes:
  - {core: core-3, drift: -15.25ppm}
  - {edge: edge-1, spaces: ["*"], drift: -20.5ppm}
links:
  default: {delay: 46ms, jitter: 0s}
  between:
    - {nodes: [edge-1], delay: 531.884634ms, jitter: 527.207476ms, loss: 7.063819533334056%, bandwidth: 60191B/s}
time: {poll: 2.044693006s, servers: [{name: ntp-1, delay: 16.265736ms, jitter: 9.379839ms}, {name: ntp-2, delay: 70.899259ms, jitter: 6.857421ms}, {name: ntp-3, delay: 28.186103ms, jitter: 24.136527ms}, {name: ntp-4, delay: 36.417589ms, jitter: 6.733692ms}]}
calls:
  - {at: 1ms, client: opener, node: edge-1, open: s0, space: default, keyed: true, order: turns}
  - {at: 2ms, client: opener, node: edge-1, open: s1, space: default, keyed: true, order: turns}
  - {at: 3ms, client: opener, node: edge-1, open: s2, space: default, keyed: true, order: chat}
  - {at: 4ms, client: opener, node: edge-1, open: s3, space: default, keyed: true, order: turns}
  - {at: 5ms, client: opener, node: edge-1, open: s4, space: default, keyed: true, order: turns}
  - {at: 6ms, client: opener, node: edge-1, open: s5, space: default, keyed: true, order: chat}
  - {at: 2.043380824s, client: c1, node: edge-1, edit: s0, space: default, target: 5, keyed: true, retries: [{after: 3.024s}]}
  - {at: 2.467092553s, client: c3, node: edge-1, append: s4, space: default, target: 7, batch: 2, keyed: true, retries: [{after: 2.415s, node: edge-1}]}
  - {at: 3.246865293s, client: c5, node: edge-1, append: s0, space: default, target: 6, batch: 1, keyed: true}
  - {at: 4.371732095s, client: c1, node: edge-1, edit: s0, space: default, target: 4, core: true, keyed: true, retries: [{after: 4.378s}, {after: 9.475s}]}
  - {at: 5.611797028s, client: c5, node: edge-1, append: s4, space: default, target: 6, batch: 3, core: true, keyed: true, retries: [{after: 2.142s, node: edge-1, always: true}, {after: 11.122s, node: edge-1}]}
  - {at: 27.965343919s, client: c3, node: edge-1, append: s0, space: default, target: 5, keyed: true}
  - {at: 33.521649475s, client: c5, node: edge-1, append: s0, space: default, target: 1, keyed: true}
faults:
  - {at: 0s, for: 1m46.256641466s, slow_disk: {nodes: [edge-1], by: 2.327555729s}}
  - {at: 13.666759801s, for: 2.677132116s, lose_synced: {nodes: [edge-1], ago: 1.445859665s}}
  - {at: 34.788057752s, for: 3.842598895s, lose_synced: {nodes: [edge-1], ago: 1.685288133s, silent: true}}
expect: {converge: true}
