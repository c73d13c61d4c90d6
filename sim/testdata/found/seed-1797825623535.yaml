# A core node was put back to an older copy, and visited its peer before that had stored what it had been sent.
drawn: true
whole_spaces: true
name: ""
shows: ""
length: 27.62282888s
settle: 4m
required: 0
messages: true
budget: 1
timing: {}
nodes:
  - {core: core-1, drift: 15ppm}
  - {core: core-2, drift: 38.5ppm}
links:
  default: {delay: 6ms, jitter: 0s}
time: {poll: 1.125026868s, servers: [{name: ntp-1, delay: 61.757653ms, jitter: 2.059599ms}, {name: ntp-2, delay: 95.985166ms, jitter: 1.643468ms}, {name: ntp-3, delay: 61.075799ms, jitter: 39.83741ms}, {name: ntp-4, delay: 42.295759ms, jitter: 8.427742ms}, {name: ntp-5, delay: 75.888706ms, jitter: 6.024034ms}]}
calls:
  - {at: 1ms, client: opener, node: core-1, open: s0, space: default, keyed: true, order: turns}
  - {at: 2ms, client: opener, node: core-2, open: s1, space: default, keyed: true, order: turns}
  - {at: 19.623859117s, client: c1, node: core-2, append: s0, space: default, target: 6}
  - {at: 23.069853242s, client: c4, node: core-2, append: s0, space: default, target: 6, keyed: true}
faults:
  - {at: 0s, for: 27.62282888s, slow_disk: {nodes: [core-1, core-2], by: 6.65685186s}}
  - {at: 19.983257247s, for: 7.651159584s, stream_away: {}}
  - {at: 27.486516583s, for: 604.023775ms, wipe: {nodes: [core-2], ago: 3.457983159s}}
expect: {converge: true}
