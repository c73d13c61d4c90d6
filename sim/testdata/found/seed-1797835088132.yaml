# The core lost everything, and so did the last edge that had a session: what followed it in time to be at the core waits for ever.
drawn: true
whole_spaces: true
name: ""
shows: ""
length: 56.689069728s
settle: 4m
required: 0
messages: true
timing: {}
nodes:
  - {core: core-1, drift: -20.5ppm}
  - {core: core-3, drift: -44.5ppm}
  - {edge: edge-2, spaces: ["*"], drift: -1.5ppm}
links:
  default: {delay: 9ms, jitter: 0s}
time: {poll: 1.709337531s, servers: [{name: ntp-1, delay: 17.26914ms, jitter: 17.26914ms, conduct: lying, by: -11.323799ms}, {name: ntp-2, delay: 42.264944ms, jitter: 5.300696ms}, {name: ntp-3, delay: 48.489792ms, jitter: 48.489792ms}]}
calls:
  - {at: 1ms, client: opener, node: core-1, open: s0, space: default, keyed: true, order: turns}
  - {at: 22.098108448s, client: c0, node: core-3, append: s0, space: default, target: 3, batch: 2, core: true}
faults:
  - {at: 16.296366016s, for: 120.791139ms, crash: {nodes: [core-3]}}
  - {at: 38.691602235s, for: 1s, stream_away: {}}
  - {at: 38.691602235s, for: 1.20851478s, wipe: {nodes: [core-1, core-3]}}
  - {at: 48.706122397s, for: 1.244371857s, crash: {nodes: [core-1, core-3]}}
  - {at: 53.136665331s, permanent: true, revoke: {nodes: [edge-2]}}
expect: {converge: true}
