# A damaged op could be mended when another record was, and waited half a minute for its next try.
drawn: true
whole_spaces: true
name: ""
shows: ""
length: 23.983462174s
settle: 4m
required: 0
messages: true
timing: {}
nodes:
  - {core: core-1, drift: -39ppm}
  - {core: core-2, drift: 47.25ppm}
  - {core: core-3, drift: -29.75ppm}
  - {edge: edge-1, spaces: ["*"], drift: 44.25ppm, ntp: true}
  - {edge: edge-2, spaces: ["*"], drift: -33.25ppm, ntp: true}
  - {edge: edge-3, drift: -28.75ppm, ntp: true, join: 24.974380967s, compress: true}
links:
  default: {delay: 97ms, jitter: 0s}
time: {poll: 2.972101732s, servers: [{name: ntp-1, delay: 15.048521ms, jitter: 5.480842ms, conduct: lying, by: 24.585743ms}, {name: ntp-2, delay: 23.125031ms, jitter: 34.002665ms}, {name: ntp-3, delay: 108.101087ms, jitter: 108.101087ms}, {name: ntp-4, delay: 48.319597ms, jitter: 48.319597ms, conduct: mute, from: 4.138339556s, for: 35.488985861s}]}
calls:
  - {at: 1ms, client: opener, node: edge-1, open: s0, space: default, keyed: true, order: turns, ttl: 8.267188164s}
  - {at: 2ms, client: opener, node: edge-2, open: s1, space: default, keyed: true, order: turns, ttl: 8.267188164s}
  - {at: 1.485680702s, client: c1, node: edge-2, append: s1, space: default, batch: 1, core: true, keyed: true, retries: [{after: 5.193s, always: true}]}
  - {at: 2.009458118s, client: c0, node: edge-1, patch: s0, space: default}
  - {at: 2.236889727s, client: c1, node: edge-2, append: s0, space: default, target: 6}
  - {at: 2.611712891s, client: c1, node: edge-2, append: s0, space: default, target: 6, keyed: true}
  - {at: 3.730876869s, client: c1, node: edge-2, erase: s0, space: default, target: 6, keyed: true}
  - {at: 3.932372591s, client: c0, node: edge-1, append: s0, space: default, target: 1, keyed: true}
  - {at: 3.937798119s, client: c5, node: edge-3, append: s0, space: default, target: 4, batch: 1, core: true, keyed: true, retries: [{after: 3.407s}, {after: 4.332s, node: edge-1}]}
  - {at: 4.681126704s, client: c1, node: edge-2, append: s0, space: default, target: 4, keyed: true}
  - {at: 8.888976353s, client: c3, node: edge-1, patch: s0, space: default, target: 6, keyed: true}
  - {at: 9.820810784s, client: c2, node: edge-3, append: s0, space: default, batch: 1, keyed: true, retries: [{after: 8.412s, node: edge-2}, {after: 9.618s, always: true}]}
  - {at: 11.234636104s, client: c4, node: edge-2, append: s0, space: default, target: 4, keyed: true}
  - {at: 11.521626804s, client: c3, node: edge-1, append: s1, space: default, target: 7}
  - {at: 12.912792372s, client: c3, node: edge-1, add: s0, space: default, target: 4, keyed: true}
  - {at: 13.971086099s, client: c4, node: edge-2, append: s0, space: default, target: 6}
  - {at: 14.967708097s, client: c1, node: edge-2, append: s1, space: default, target: 1}
  - {at: 17.265454911s, client: c1, node: edge-2, insert: s0, space: default, target: 4}
  - {at: 17.400005455s, client: c1, node: edge-2, patch: s1, space: default, target: 1, keyed: true}
faults:
  - {at: 2.124209949s, for: 12.104345002s, crash: {nodes: [core-2]}}
  - {at: 7.562887307s, for: 527.231702ms, crash: {nodes: [edge-1]}}
  - {at: 7.656516083s, for: 121.598509ms, bit_flip: {nodes: [edge-2], class: any}}
  - {at: 12.795336076s, for: 2.977572845s, bit_flip: {nodes: [edge-1], class: session}}
  - {at: 18.131628371s, for: 9.777390651s, bit_flip: {nodes: [edge-2], class: op}}
  - {at: 18.61775134s, for: 17.438013368s, bit_flip: {nodes: [edge-2], class: any}}
expect: {converge: true}
