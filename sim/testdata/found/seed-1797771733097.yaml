# A core node asks for a stream that has no leader yet, and sends nothing for a quarter of a minute.
drawn: true
whole_spaces: true
name: ""
shows: ""
length: 31.730527628s
settle: 15m
required: 0
messages: true
timing: {}
nodes:
  - {core: core-1, drift: 49ppm}
  - {core: core-3, drift: 14.75ppm}
  - {edge: edge-1, spaces: ["*"], drift: 24.25ppm}
  - {edge: edge-3, drift: 49.75ppm, compress: true}
links:
  default: {delay: 22ms, jitter: 0s}
calls:
  - {at: 1ms, client: opener, node: core-1, open: s0, space: default, keyed: true, order: turns}
  - {at: 19.028966825s, client: typist0, node: core-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 19.062215657s, client: c2, node: edge-3, add: s0, space: default, target: 5, core: true, keyed: true, retries: [{after: 4.497s}, {after: 5.937s, node: core-1, always: true}]}
faults:
  - {at: 11.429736777s, for: 478.393948ms, crash: {nodes: [core-1]}}
  - {at: 15.947963745s, for: 3.378553888s, crash: {nodes: [edge-3]}}
  - {at: 31.21363918s, permanent: true, leave: {nodes: [edge-3]}}
  - {at: 31.21363918s, for: 6.80983697s, wipe: {nodes: [core-1, core-3]}}
expect: {converge: true}
