# Found: the checker demanded the causes of an erasure by label, which waits for none.
drawn: true
name: ""
shows: ""
length: 15.61298678s
settle: 4m
required: 0
messages: false
small_limits: true
ahead_ops: 1
wide: 2
history: 13.841190819s
erase_within: 13.260091344s
labels: 42
timing: {}
nodes:
  - {core: core-1, drift: -40ppm}
  - {edge: edge-1, drift: 17.75ppm, ntp: true, compress: true, site: kiosk}
  - {edge: edge-2, spaces: ["*"], drift: 47.5ppm, site: kiosk}
links:
  default: {delay: 14ms, jitter: 0s}
time: {poll: 1.320318992s, servers: [{name: ntp-4, delay: 38.740652ms, jitter: 27.300561ms, conduct: lying, by: -56m25.750259171s, for: 2.929389517s}, {name: ntp-3, delay: 73.357863ms, jitter: 57.054191ms, loss: 15.504701751335506%, conduct: lying, by: -56m25.750259171s, for: 2.929389517s}, {name: ntp-2, delay: 6.072994ms, jitter: 4.017333ms, conduct: lying, by: -56m25.750259171s, for: 2.929389517s}, {name: ntp-1, delay: 95.957374ms, jitter: 91.486425ms, loss: 2.28932819296345%, conduct: lying, by: -56m25.750259171s, for: 2.929389517s}]}
faults:
  - {at: 1.12091075s, for: 502.837624ms, crash: {nodes: [edge-1]}}
  - {at: 1.266936201s, for: 8.450924709s, partition: {nodes: [edge-1, edge-2]}}
  - {at: 7.574349795s, for: 2.067016124s, crash: {nodes: [core-1]}}
expect: {converge: true}
