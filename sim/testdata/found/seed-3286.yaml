# Written by the simulator.
drawn: true
whole_spaces: true
name: ""
shows: ""
length: 4.584233514s
settle: 4m
required: 0
messages: true
window: 3
timing: {}
nodes:
  - {core: core-1, drift: -26.5ppm}
  - {core: core-2, drift: -5ppm}
  - {core: core-3, drift: 18.25ppm}
  - {edge: edge-1, guests: 17.832337842s, drift: -17.25ppm}
  - {edge: edge-2, guests: 32.189217028s, drift: 48ppm, ntp: true, compress: true}
  - {edge: edge-3, guests: 3.321423742s, drift: -32.5ppm, join: 21.808984804s}
  - {edge: edge-4, drift: -24.5ppm, clock: 15.028796279s}
  - {edge: edge-5, guests: 19.442247261s, drift: 42.25ppm}
links:
  default: {delay: 1.060394ms, jitter: 497.218µs}
time: {poll: 7.054850799s, servers: [{name: ntp-3, delay: 32.565897ms, jitter: 24.880049ms, conduct: slowing, from: 4.866596519s, for: 3.941858451s}, {name: ntp-1, delay: 25.397103ms, jitter: 6.176379ms}, {name: ntp-2, delay: 25.031443ms, jitter: 2.763449ms}, {name: ntp-4, delay: 8.117818ms, jitter: 6.412056ms, loss: 25.248992205831%}]}
calls:
  - {at: 1ms, client: opener, node: core-1, open: s0, space: default, keyed: true, order: turns}
  - {at: 1ms, client: opener, node: core-1, open: s0, space: store-42, keyed: true, order: turns}
  - {at: 2ms, client: opener, node: core-2, open: s1, space: default, keyed: true, order: turns}
  - {at: 2ms, client: opener, node: core-2, open: s1, space: store-42, keyed: true, order: turns}
  - {at: 3ms, client: opener, node: core-3, open: s2, space: default, keyed: true, order: chat}
  - {at: 3ms, client: opener, node: core-3, open: s2, space: store-42, keyed: true, order: chat}
  - {at: 4ms, client: opener, node: edge-1, open: s3, space: default, keyed: true, order: turns}
  - {at: 4ms, client: opener, node: edge-1, open: s3, space: store-42, keyed: true, order: turns}
  - {at: 5ms, client: opener, node: edge-2, open: s4, space: default, keyed: true, order: turns}
  - {at: 5ms, client: opener, node: edge-2, open: s4, space: store-42, keyed: true, order: turns}
  - {at: 299.385208ms, client: c3, node: core-2, remove: s0, space: store-42, target: 5, keyed: true}
  - {at: 306.097602ms, client: c0, node: core-1, append: s0, space: default, batch: 2, keyed: true, if_match: true, retries: [{after: 6.823s}]}
  - {at: 673.360273ms, client: c1, node: edge-1, append: s0, space: store-42, target: 2, batch: 2, keyed: true, retries: [{after: 1.157s, node: core-1}]}
  - {at: 1.167720831s, client: c4, node: core-3, append: s0, space: default, target: 7, batch: 1, keyed: true}
  - {at: 1.467510374s, client: c1, node: edge-2, append: s2, space: store-42, target: 6, batch: 2, core: true, keyed: true, if_match: true, retries: [{after: 4.187s}, {after: 13.247s}]}
  - {at: 1.491417453s, client: c1, node: edge-2, append: s0, space: store-42, batch: 2, core: true}
  - {at: 1.537548943s, client: c2, node: core-2, append: s0, space: default, target: 7, batch: 1}
  - {at: 1.847234428s, client: c0, node: core-2, append: s3, space: default, target: 2, batch: 1, keyed: true, retries: [{after: 1.996s, always: true}]}
  - {at: 2.194773872s, client: c3, node: edge-1, read: s1, space: store-42, target: 4, core: true, keyed: true}
  - {at: 2.679933768s, client: c0, node: core-2, move: s0, space: default, keyed: true, to: active, retries: [{after: 904ms}, {after: 3.227s, always: true}]}
  - {at: 2.689092741s, client: c0, node: core-2, move: s4, space: default, keyed: true, to: active}
  - {at: 2.780040612s, client: c0, node: core-2, remove: s2, space: default, keyed: true}
  - {at: 2.896789441s, client: c4, node: core-3, append: s0, space: default, target: 7, batch: 2, keyed: true, retries: [{after: 4.231s, always: true}, {after: 9.166s, node: core-2, always: true}]}
  - {at: 3.241290772s, client: c4, node: core-3, append: s0, space: default, target: 4, batch: 2, keyed: true, if_match: true, retries: [{after: 5.022s}, {after: 6.466s, node: core-2, always: true}]}
  - {at: 3.534095325s, client: c1, node: edge-2, append: s2, space: store-42, target: 3, batch: 2, keyed: true, retries: [{after: 7.419s}, {after: 14.823s}]}
  - {at: 3.806792641s, client: c1, node: edge-2, read: s0, space: store-42, target: 3, keyed: true}
  - {at: 3.843381134s, client: c1, node: edge-2, append: s3, space: store-42, target: 5, batch: 2, core: true, keyed: true, retries: [{after: 2.19s, node: edge-5}]}
  - {at: 3.98047043s, client: c2, node: core-2, read: s2, space: default, target: 4, core: true, keyed: true}
  - {at: 4.172941609s, client: c4, node: core-3, append: s0, space: default, target: 2, batch: 1, keyed: true}
  - {at: 4.537733257s, client: c4, node: core-3, append: s0, space: default, target: 4, batch: 2, keyed: true, retries: [{after: 3.962s, node: core-3}]}
faults:
  - {at: 4.453749127s, for: 144.780681ms, restore: {nodes: [edge-1], ago: 4.209910323s}}
expect: {converge: true}
