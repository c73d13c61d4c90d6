# An op stayed damaged at the only node of a region, because a repair did not ask other regions.
drawn: true
name: ""
shows: ""
length: 1m4.526864934s
settle: 8m
required: 0
messages: false
identities: true
wide: 2
tool_calls: 4
timing: {}
nodes:
  - {core: eu-3, region: eu}
  - {core: us-2, region: us}
links:
  default: {delay: 1ms, jitter: 0s}
time: {poll: 1.985458903s, servers: [{name: ntp-4, delay: 96.28159ms, jitter: 73.38785ms, conduct: slowing, from: 36.497396266s, for: 1m14.890583781s}, {name: ntp-3, delay: 1.171671ms, jitter: 487.231µs}, {name: ntp-1, delay: 63.302822ms, jitter: 3.606896ms}, {name: ntp-2, delay: 16.039683ms, jitter: 14.044091ms}]}
place:
  - {spaces: "*", in: [eu, us]}
  - {spaces: patients, in: [eu], pin: true}
  - {at: 1m31.294988306s, spaces: store-42, in: [us]}
faults:
  - {at: 1m2.636541179s, for: 9.156154037s, bit_flip: {nodes: [eu-3], class: op}}
expect: {converge: true}
