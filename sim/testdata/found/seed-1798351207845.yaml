# Written by the simulator.
drawn: true
name: ""
shows: "The leader of a stream lost a message that no store had read yet, and its author left. A follower had it, but only the leader was asked."
length: 1m4.215148466s
settle: 4m
required: 0
messages: true
ahead_ops: 1
timing: {}
nodes:
  - {core: core-1, drift: -42ppm}
  - {core: core-2, drift: 23.75ppm}
  - {core: core-3, drift: -22ppm}
  - {edge: edge-2, drift: -33ppm}
links:
  default: {delay: 6ms, jitter: 0s}
calls:
  - {at: 1ms, client: opener, node: core-1, open: s0, space: default, keyed: true, order: turns, ttl: 7.688420596s}
  - {at: 329.448139ms, client: c2, node: core-3, add: s0, space: default, target: 7}
  - {at: 8.229195376s, client: c3, node: core-3, append: s0, space: default, target: 7}
  - {at: 13.880601587s, client: c0, node: edge-2, patch: s0, space: default, target: 1}
  - {at: 21.628193412s, client: c0, node: edge-2, append: s0, space: default, target: 5}
  - {at: 22.726472134s, client: c1, node: core-2, append: s0, space: default, keyed: true}
  - {at: 30.80859946s, client: c0, node: edge-2, append: s0, space: default, target: 7}
  - {at: 35.952959339s, client: c0, node: core-1, append: s0, space: default, target: 2}
  - {at: 52.063770568s, client: c1, node: core-1, append: s0, space: default, target: 7}
  - {at: 55.883960495s, client: c0, node: edge-2, redact: s0, space: default, target: 1}
faults:
  - {at: 1.511932053s, for: 13.38505996s, crash: {nodes: [core-2]}}
  - {at: 43.44285153s, for: 40.839227594s, disk_full: {nodes: [core-3]}}
  - {at: 56.749568035s, for: 9.015881411s, stream_loss: {nodes: [core-1], count: 70}}
  - {at: 57.380210707s, for: 239.131772ms, permanent: true, leave: {nodes: [edge-2]}}
expect: {converge: true}
