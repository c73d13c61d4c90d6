# The only sound copy of an op went with its author, beside a neighbour whose record of it was damaged.
drawn: true
whole_spaces: true
name: ""
shows: ""
length: 39.468240504s
settle: 4m
required: 0
messages: false
timing: {}
nodes:
  - {core: core-1, drift: -1.25ppm, clock: -990.943194ms}
  - {edge: edge-1, spaces: ["*"], drift: -6ppm, clock: -18.27421808s, ntp: true, site: yard}
  - {edge: edge-2, spaces: ["*"], drift: -4.25ppm, clock: 736.235515ms, site: yard}
links:
  default: {delay: 6ms, jitter: 0s}
time: {poll: 1.06015621s, servers: [{name: ntp-1, delay: 13.476227ms, jitter: 13.476227ms}, {name: ntp-2, delay: 74.508243ms, jitter: 8.092516ms, loss: 17.275206726082395%}, {name: ntp-3, delay: 33.843777ms, jitter: 628.019µs}, {name: ntp-4, delay: 80.331738ms, jitter: 80.331738ms}, {name: ntp-5, delay: 131.110937ms, jitter: 4.668779ms, conduct: lying, by: -40.403055ms}]}
calls:
  - {at: 27.582750291s, client: c0, node: edge-1, open: o0, space: default, target: 5, keyed: true, order: chat}
faults:
  - {at: 14.347275532s, for: 27.389319273s, partition: {nodes: [edge-1, edge-2], from: [core-1]}}
  - {at: 35.817951874s, for: 25.864934791s, bit_flip: {nodes: [edge-2], class: op}}
  - {at: 37.339439775s, for: 1.042690343s, wipe: {nodes: [edge-1], ago: 24.465975935s}}
expect: {converge: true}
