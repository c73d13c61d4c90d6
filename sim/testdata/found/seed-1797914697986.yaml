# Written by the simulator.
drawn: true
whole_spaces: true
name: ""
shows: "All streams lose their end while a core node starts that has not read it, and nothing more is written: the node was never ready."
length: 15.10346889s
settle: 4m
required: 0
messages: false
spread_leaders: true
files: 16
timing: {}
nodes:
  - {core: core-1, drift: -37ppm}
  - {core: core-2, drift: -27ppm}
  - {core: core-3, drift: 5.5ppm}
links:
  default: {delay: 3ms, jitter: 0s}
time: {poll: 1.349276995s, servers: [{name: ntp-2, delay: 1.968551ms, jitter: 1.887217ms, conduct: denying, from: 6.369011392s, for: 13.879582561s}, {name: ntp-4, delay: 2.809037ms, jitter: 2.041244ms, conduct: lying, by: 16.781893ms, from: 3.035889041s, for: 14.60494506s}, {name: ntp-5, delay: 53.136355ms, jitter: 50.208209ms, loss: 15.363181351607724%}, {name: ntp-3, delay: 1.687607ms, jitter: 953.649µs}, {name: ntp-1, delay: 79.959207ms, jitter: 20.308337ms}]}
calls:
  - {at: 3ms, client: opener, node: core-3, open: s2, space: store-42, keyed: true, order: chat}
faults:
  - {at: 0s, for: 5.669701701s, crash: {nodes: [core-2]}}
  - {at: 4.781585086s, for: 1.981546947s, stream_loss: {nodes: [core-1, core-2, core-3], count: 4}}
  - {at: 14.037621687s, for: 1.486049795s, stream_loss: {count: 23, cut: true}}
expect: {converge: true}
