# The judge held the stamps of a copy against a clock that had been put back since the copy was taken.
drawn: true
whole_spaces: true
name: ""
shows: ""
length: 5.341472035s
settle: 4m
required: 0
messages: false
retention: 4.189870901s
timing: {}
nodes:
  - {core: core-3, drift: 30ppm}
  - {edge: edge-1, spaces: ["*"], drift: 9.5ppm, clock: 22m48.874619205s, ntp: true}
links:
  default: {delay: 36ms, jitter: 0s}
time: {poll: 5.655368709s, servers: [{name: ntp-2, delay: 1.745525ms, jitter: 1.186534ms, conduct: slowing, from: 6.880249838s, for: 2.207341634s}, {name: ntp-3, delay: 41.098621ms, jitter: 32.062818ms, loss: 25.265306031322077%}, {name: ntp-1, delay: 4.216039ms, jitter: 3.811373ms}]}
calls:
  - {at: 5ms, client: opener, node: edge-1, open: s4, space: default, keyed: true, order: turns}
  - {at: 5.177352382s, client: c6, node: edge-1, open: s1, space: default, target: 6, order: turns}
faults:
  - {at: 4.681192855s, for: 10.076980914s, clone: {nodes: [edge-1], ago: 4.642512811s}}
expect: {converge: true}
