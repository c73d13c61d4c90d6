# Written by the simulator.
drawn: true
name: ""
shows: ""
length: 1m25.214121679s
settle: 4m
required: 0
messages: false
pack_frames: true
ahead_ops: 1
retention: 2.223655414s
mixed: 39
timing: {}
nodes:
  - {core: core-1, drift: -19.25ppm}
  - {core: core-2, drift: -23.75ppm}
  - {core: core-3, drift: 24.75ppm}
  - {edge: edge-3, drift: 40.25ppm, ntp: true, join: 9.185039123s}
  - {edge: edge-4, spaces: ["*"], drift: 21.5ppm, ntp: true, compress: true}
links:
  default: {delay: 142.925103ms, jitter: 97.850612ms, burst: {enter: 1.7258581177139926%, leave: 29.65710735875704%, bad: 80.88125103764785%, good: 0%}, duplicate: 0.669869537081822%, corrupt: 0.5012864039205307%}
time: {poll: 14.5892188s, servers: [{name: ntp-3, delay: 12.672443ms, jitter: 10.475581ms, conduct: slowing, from: 5.364732383s, for: 1m7.926332172s}, {name: ntp-2, delay: 25.798251ms, jitter: 13.234659ms, conduct: denying, from: 35.306394547s, for: 1.536460039s}, {name: ntp-1, delay: 21.009294ms, jitter: 8.874825ms}, {name: ntp-4, delay: 24.529706ms, jitter: 7.650578ms}, {name: ntp-5, delay: 2.605322ms, jitter: 1.551781ms}]}
calls:
  - {at: 1ms, client: opener, node: core-1, open: s0, space: default, keyed: true, order: turns, ttl: 49.318626995s}
  - {at: 1ms, client: opener, node: core-1, open: s0, space: store-42, keyed: true, order: turns, ttl: 49.318626995s}
  - {at: 22.020254907s, client: c4, node: core-2, append: s0, space: default}
  - {at: 27.111377911s, client: c0, node: edge-4, redact: s0, space: default, target: 6, keyed: true}
  - {at: 1m10.503963855s, client: c4, node: edge-3, edit: s0, space: default, target: 6}
faults:
  - {at: 23.547653622s, for: 54.131175699s, partition: {nodes: [core-2, edge-3], direction: to}}
expect: {converge: true}
