# Attempts to use an erased name again, sent while the node slept, are all about the new session.
drawn: true
whole_spaces: true
name: ""
shows: ""
length: 1m3.941064572s
settle: 4m
required: 0
messages: true
budget: 3
timing: {}
nodes:
  - {core: core-3, drift: 8ppm}
  - {edge: edge-1, spaces: ["*"], drift: -47.5ppm, clock: -34.754633038s, ntp: true, compress: true}
  - {edge: edge-3, drift: 3.25ppm}
  - {edge: edge-5, spaces: ["*"], drift: 33.75ppm}
links:
  default: {delay: 1ms, jitter: 0s}
time: {poll: 2.450823052s, servers: [{name: ntp-3, delay: 42.031262ms, jitter: 26.206734ms, conduct: lying, by: -22h57m27.637520972s, from: 5.064946727s, for: 1m39.471103888s}, {name: ntp-5, delay: 20.921635ms, jitter: 20.795493ms, conduct: lying, by: 47.155033952s, from: 5.751847449s, for: 3.914555332s}, {name: ntp-1, delay: 5.779706ms, jitter: 4.53957ms}, {name: ntp-2, delay: 12.076989ms, jitter: 4.944998ms}, {name: ntp-4, delay: 7.262486ms, jitter: 3.70569ms}]}
calls:
  - {at: 10.750555413s, client: c2, node: edge-1, open: s0, space: default, target: 3, keyed: true, order: turns}
  - {at: 29.485698285s, client: c0, node: edge-5, erase: s0, space: default, target: 4, keyed: true}
  - {at: 31.546227184s, client: c0, node: edge-3, redact: s0, space: default, target: 5, keyed: true}
  - {at: 54.854587212s, client: c0, node: edge-3, open: s0, space: default, target: 1, keyed: true, order: turns, retries: [{after: 1.796s}, {after: 4.895s}]}
faults:
  - {at: 40.189472962s, for: 52.020345668s, pause: {nodes: [edge-3], suspend: true}}
expect: {converge: true}
