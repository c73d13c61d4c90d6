# Found: the checker wanted level core behind a backlog that went up in frames which the plan had shrunk to one op.
drawn: true
name: ""
shows: ""
length: 9.173229458s
settle: 4m
required: 0
messages: true
frame_ops: 1
open_batches: 1
pack_frames: true
ahead_ops: 1
wide: 1
mixed: 36
rollouts: 3
timing: {}
nodes:
  - {core: core-1, drift: 13ppm}
  - {core: core-2, drift: -22.25ppm}
  - {core: core-3, drift: -20.75ppm}
  - {edge: edge-1, guests: 2.041221654s, drift: -38.75ppm, compress: true}
  - {edge: edge-2, guests: 6.746027425s, drift: 31.5ppm, ntp: true, compress: true}
  - {edge: edge-3, guests: 6.330913541s, drift: 27ppm}
links:
  default: {delay: 143.49015ms, jitter: 130.892813ms, burst: {enter: 0.43619229676097%, leave: 30.09209934995716%, bad: 35.970790441313794%, good: 0%}, duplicate: 4.13832251826803%}
time: {poll: 4.229510202s, servers: [{name: ntp-1, delay: 1.03698ms, jitter: 278.403µs, conduct: lying, by: -126.983923ms, from: 2.229027708s, for: 1.752703017s}, {name: ntp-5, delay: 95.306689ms, jitter: 46.19606ms, loss: 29.708820400862457%, conduct: denying, from: 3.792687913s, for: 2.729340943s}, {name: ntp-2, delay: 82.247552ms, jitter: 4.884766ms, loss: 0.4928342350402037%}, {name: ntp-3, delay: 73.138485ms, jitter: 13.01946ms}, {name: ntp-4, delay: 34.021922ms, jitter: 16.347587ms}]}
workload: {clients: 4, sessions: 11, every: 4s, batch: 1, spaces: [default, store-42], roam: 25.82267513046368%, same: 65.57355069806647%, keyed: 95.95238469940854%, reuse: 5.0223178334525664%, core: 39.36066263621488%, reply: 4.3935228422830534%, after: 100%, mix: {append: 50, redact: 1, patch: 15, add: 6, insert: 4, remove: 2, read: 12}, ttl: 18.974267636s, at_cores: true}
calls:
  - {at: 566.834291ms, client: typist2, node: core-3, text: s0, space: default, keyed: true}
  - {at: 1.99192394s, client: typist3, node: edge-1, text: s0, space: default, keyed: true}
  - {at: 2.803179978s, client: typist0, node: core-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 6.928390908s, client: typist0, node: core-1, text: s0, space: default, keyed: true}
faults:
  - {at: 0s, for: 9.173229458s, slow_disk: {nodes: [edge-1, edge-2, edge-3], by: 554.521982ms}}
  - {at: 483.600531ms, for: 761.92056ms, partition: {nodes: [core-1, core-3, edge-1, edge-2, edge-3], from: [core-1], direction: to}}
  - {at: 1.646008263s, for: 4.586614729s, partition: {nodes: [edge-1, edge-2, edge-3]}}
  - {at: 1.763524464s, for: 183.514313ms, pause: {nodes: [edge-1]}}
  - {at: 2.495283963s, for: 1.009034925s, fsync_error: {nodes: [edge-3]}}
  - {at: 2.761754832s, for: 2.146653682s, partition: {nodes: [edge-2]}}
  - {at: 3.700451099s, for: 876.76992ms, stop: {nodes: [edge-3]}}
  - {at: 3.772240007s, for: 3.326741576s, disk_full: {nodes: [core-2]}}
  - {at: 3.908408514s, for: 16.854051531s, crash: {nodes: [edge-2]}}
  - {at: 3.908408514s, for: 529.373739ms, stop: {nodes: [edge-3]}}
  - {at: 3.983777807s, for: 2.317407736s, partition: {nodes: [edge-1], direction: to}}
  - {at: 4.663399255s, for: 1.033991765s, crash: {nodes: [edge-2]}}
  - {at: 5.44289776s, for: 847.881596ms, crash: {nodes: [edge-2]}}
  - {at: 5.963215053s, for: 100.423287ms, stop: {nodes: [edge-2]}}
  - {at: 6.232622992s, for: 2.293307364s, degrade: {nodes: [edge-1, edge-2, edge-3], bandwidth: 6811B/s}}
  - {at: 6.262637668s, for: 1.57692631s, partition: {nodes: [core-2, edge-1, edge-2, edge-3], from: [core-3], direction: to}}
  - {at: 6.312178145s, for: 613.138724ms, stop: {nodes: [edge-1]}}
  - {at: 7.715644929s, for: 598.746605ms, stop: {nodes: [edge-1]}}
  - {at: 8.400393325s, for: 161.537126ms, crash: {nodes: [edge-1]}}
  - {at: 8.449287681s, for: 591.221757ms, crash: {nodes: [edge-3]}}
  - {at: 8.939884101s, for: 567.930237ms, crash: {nodes: [edge-3]}}
expect: {converge: true}
