# A clock that is far ahead stamps the opening of a session, and that op is given up. Later ops of the session have
# borrowed their stamps from it, which its stand-in does not show.
drawn: true
name: ""
shows: ""
length: 5.994958245s
settle: 4m
required: 0
messages: true
pack_frames: true
wide: 1
files: 18
tool_calls: 14
timing: {}
nodes:
  - {core: core-3, drift: -39.5ppm}
  - {edge: edge-3, spaces: ["*"], drift: 9.25ppm, compress: true}
  - {edge: edge-4, drift: 12.75ppm, clock: 18288h40m40.116355927s, ntp: true}
links:
  default: {delay: 109ms, jitter: 0s}
time: {poll: 1.12235815s, servers: [{name: ntp-1, delay: 11.082769ms, jitter: 11.082769ms, conduct: slowing, from: 9.869499874s, for: 11.106365926s}, {name: ntp-5, delay: 149.666935ms, jitter: 149.666935ms, conduct: lying, by: 248.982055ms, from: 6.660422516s, for: 6.472723904s}, {name: ntp-4, delay: 12.099912ms, jitter: 44.664055ms, loss: 19.970396350998013%}, {name: ntp-2, delay: 47.306596ms, jitter: 47.306596ms}, {name: ntp-3, delay: 18.880155ms, jitter: 2.099801ms, conduct: lying, by: -8.192745ms}]}
faults:
  - {at: 1.556728717s, for: 8.8619882s, partition: {nodes: [edge-4], from: [core-3]}}
  - {at: 5.987722817s, bit_flip: {nodes: [edge-4], class: unsent}}
expect: {converge: true}
