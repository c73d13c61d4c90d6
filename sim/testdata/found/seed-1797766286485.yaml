# Written by the simulator.
drawn: true
whole_spaces: true
name: ""
shows: ""
length: 40.975531814s
settle: 4m
required: 0
messages: true
timing: {}
nodes:
  - {core: core-1, drift: 24.75ppm}
  - {core: core-2, drift: -36.75ppm}
  - {core: core-3, drift: -34.75ppm}
  - {edge: edge-1, spaces: ["*"], drift: -6.5ppm, compress: true}
  - {edge: edge-2, drift: -33ppm, ntp: true, compress: true}
  - {edge: edge-3, spaces: ["*"], drift: 27ppm, clock: 20361h45m9.248787149s}
  - {edge: edge-4, spaces: ["*"], drift: -12.25ppm, join: 46.688392773s}
  - {edge: edge-5, spaces: ["*"], drift: -27.75ppm, compress: true}
links:
  default: {delay: 1.254828ms, jitter: 286.829µs}
time: {poll: 10.431010609s, servers: [{name: ntp-4, delay: 20.75793ms, jitter: 2.632837ms, conduct: lying, by: 246.063014ms, from: 18.857872365s, for: 3.084176095s}, {name: ntp-3, delay: 70.818959ms, jitter: 39.366231ms}, {name: ntp-1, delay: 4.334646ms, jitter: 2.111809ms}, {name: ntp-2, delay: 15.482851ms, jitter: 10.056999ms}]}
calls:
  - {at: 1ms, client: opener, node: edge-1, open: s0, space: default, keyed: true, order: turns}
  - {at: 2ms, client: opener, node: edge-2, open: s1, space: default, keyed: true, order: turns}
  - {at: 5ms, client: opener, node: edge-5, open: s4, space: default, keyed: true, order: turns}
  - {at: 6ms, client: opener, node: edge-1, open: s5, space: default, keyed: true, order: chat}
  - {at: 2.521857871s, client: c4, node: edge-3, append: s0, space: default, batch: 1, keyed: true}
  - {at: 3.714087592s, client: c3, node: edge-4, add: s0, space: default, target: 1, keyed: true, retries: [{after: 7.585s, node: edge-2}, {after: 12.608s, always: true}]}
  - {at: 3.936110582s, client: c5, node: edge-1, edit: s0, space: default}
  - {at: 21.507150435s, client: c4, node: edge-3, append: s4, space: default, target: 6, batch: 1, core: true, keyed: true}
  - {at: 22.183127641s, client: c3, node: edge-4, add: s0, space: default, target: 2, keyed: true, retries: [{after: 7.791s}]}
  - {at: 22.86964374s, client: c0, node: edge-1, append: s0, space: default, target: 6, batch: 1, core: true}
  - {at: 23.863396382s, client: c3, node: edge-4, read: s0, space: default, target: 6}
  - {at: 26.650192152s, client: c1, node: edge-2, append: s0, space: default, target: 7, batch: 1, core: true}
  - {at: 26.774332971s, client: c3, node: edge-4, append: s0, space: default, target: 7, batch: 1}
  - {at: 27.117043687s, client: c5, node: edge-1, read: s2, space: default, target: 6, core: true}
  - {at: 27.887186448s, client: c4, node: edge-3, append: s0, space: default, batch: 1}
  - {at: 28.194090732s, client: c5, node: edge-1, read: s0, space: default, keyed: true}
  - {at: 31.034780705s, client: c5, node: edge-1, read: s0, space: default, target: 3, keyed: true}
  - {at: 31.039045499s, client: c4, node: edge-3, patch: s0, space: default, target: 1}
  - {at: 31.797017798s, client: c3, node: edge-4, append: s0, space: default, target: 2, batch: 1, core: true, keyed: true, retries: [{after: 1.857s, always: true}, {after: 5.734s, node: edge-2, always: true}]}
  - {at: 31.817021951s, client: c2, node: edge-3, append: s3, space: default, target: 7, batch: 1}
  - {at: 31.934346375s, client: c2, node: edge-3, append: s0, space: default, target: 1, batch: 1, keyed: true, retries: [{after: 7.48s}, {after: 10.027s}]}
  - {at: 32.103935849s, client: c3, node: edge-4, read: s0, space: default, target: 5}
  - {at: 32.206962551s, client: c5, node: edge-1, append: s0, space: default, target: 4, batch: 1, keyed: true, if_match: true, retries: [{after: 5.258s}, {after: 9.031s}]}
  - {at: 32.724328147s, client: c4, node: edge-2, edit: s0, space: default, target: 7, keyed: true, retries: [{after: 8.598s, always: true}, {after: 15.581s}]}
  - {at: 33.857711411s, client: c5, node: edge-1, patch: s0, space: default, target: 1, core: true, if_match: true}
  - {at: 34.331997264s, client: c2, node: edge-3, read: s0, space: default, target: 5, core: true}
  - {at: 36.924403356s, client: c5, node: edge-1, remove: s0, space: default, target: 3, core: true}
  - {at: 36.997096572s, client: c1, node: edge-3, erase: s0, space: default, target: 7}
faults:
  - {at: 7.023303401s, for: 8.271445751s, degrade: {nodes: [core-2, core-3], direction: to, delay: 1.801778695s, jitter: 8.583792ms, loss: {chance: 14.712159841068279%, correlation: 30.60745978775648%, keep_mean: true}}}
  - {at: 10.757425979s, for: 2.920697568s, partition: {nodes: [core-1, core-2, edge-2]}}
  - {at: 28.630837565s, for: 13.070243449s, crash: {nodes: [core-3]}}
  - {at: 32.152056096s, for: 7.554874487s, bit_flip: {nodes: [core-3], class: op}}
expect: {converge: true}
