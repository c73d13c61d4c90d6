# A space moves away while an edge holds an op of it that no core has confirmed. The op stayed in the backlog for ever.
drawn: true
name: ""
shows: ""
length: 1m12.565721704s
settle: 8m
required: 0
messages: false
identities: true
spread_leaders: true
labels: 32
timing: {}
nodes:
  - {core: eu-1, region: eu}
  - {core: us-1, region: us}
  - {core: ap-3, region: ap}
  - {edge: edge-1, spaces: ["*"], ntp: true, compress: true, region: eu}
links:
  default: {delay: 99.637371ms, jitter: 12.204629ms, duplicate: 9.454037792633688%, corrupt: 0.9260669998471579%}
time: {poll: 11.351771838s, servers: [{name: ntp-1, delay: 49.812502ms, jitter: 18.458721ms}, {name: ntp-2, delay: 53.296344ms, jitter: 38.033109ms}, {name: ntp-3, delay: 21.821073ms, jitter: 17.289643ms}]}
place:
  - {spaces: "*", in: [eu, us, ap]}
  - {spaces: patients, in: [eu], pin: true}
  - {at: 24.036159875s, spaces: "store-*", in: [us]}
calls:
  - {at: 1ms, client: opener, node: eu-1, open: s0, space: default, keyed: true, order: turns}
  - {at: 1ms, client: opener, node: eu-1, open: s0, space: store-42, keyed: true, order: turns}
  - {at: 1ms, client: opener, node: eu-1, open: s0, space: patients, keyed: true, order: turns}
  - {at: 2ms, client: opener, node: us-1, open: s1, space: default, keyed: true, order: turns}
  - {at: 2ms, client: opener, node: us-1, open: s1, space: store-42, keyed: true, order: turns}
  - {at: 2ms, client: opener, node: us-1, open: s1, space: patients, keyed: true, order: turns}
  - {at: 1.174264904s, client: c0, node: eu-1, append: s2, space: default, target: 3, batch: 2, keyed: true, retries: [{after: 589ms}]}
  - {at: 4.605218664s, client: c2, node: eu-1, read: s1, space: patients, target: 5, core: true, remote: true, keyed: true}
  - {at: 5.729157955s, client: c3, node: us-1, insert: s2, space: default, target: 7, keyed: true, retries: [{after: 7.62s, always: true}]}
  - {at: 6.290354532s, client: c4, node: us-1, append: s2, space: store-42, target: 2, batch: 2, keyed: true, retries: [{after: 11.885s}]}
  - {at: 8.055191172s, client: c0, node: eu-1, changes: s2, space: default, target: 5, core: true}
  - {at: 10.402963236s, client: c0, node: eu-1, patch: s1, space: default, target: 2, core: true, keyed: true, if_match: true}
  - {at: 12.130563647s, client: c3, node: us-1, append: s2, space: default, target: 4, batch: 2, core: true, keyed: true, retries: [{after: 3.609s, always: true}]}
  - {at: 13.231685188s, client: c1, node: eu-1, append: s2, space: store-42, target: 1, batch: 2}
  - {at: 14.572396434s, client: c5, node: us-1, append: s0, space: patients, target: 7, batch: 2, keyed: true, retries: [{after: 1.05s}, {after: 2.663s}]}
  - {at: 14.73610653s, client: c1, node: eu-1, append: s0, space: store-42, target: 7, batch: 1, keyed: true, retries: [{after: 5.312s}]}
  - {at: 17.42704012s, client: c4, node: us-1, patch: s2, space: store-42, target: 7, keyed: true, retries: [{after: 6.339s}]}
  - {at: 19.324738414s, client: c5, node: us-1, append: s0, space: patients, target: 7, batch: 2, keyed: true}
  - {at: 19.327491996s, client: c5, node: us-1, remove: s0, space: patients, target: 6, keyed: true}
  - {at: 20.560466692s, client: c2, node: eu-1, append: s2, space: patients, target: 5, batch: 2, keyed: true}
  - {at: 20.631845966s, client: c1, node: eu-1, append: s0, space: store-42, target: 4, batch: 2, keyed: true, retries: [{after: 1.296s}]}
  - {at: 21.909127985s, client: c2, node: eu-1, changes: s1, space: patients, target: 5, keyed: true}
  - {at: 23.204308572s, client: c3, node: us-1, read: s2, space: default, keyed: true}
  - {at: 24.260774239s, client: c1, node: eu-1, move: s2, space: store-42, target: 5, keyed: true, to: active, retries: [{after: 4.791s, node: us-1}]}
  - {at: 25.324236052s, client: c3, node: us-1, remove: s2, space: default}
  - {at: 26.450236402s, client: c2, node: eu-1, patch: s1, space: patients, target: 1, keyed: true}
  - {at: 29.754046974s, client: c5, node: us-1, read: s2, space: patients, target: 2}
  - {at: 33.947891628s, client: c0, node: eu-1, append: s0, space: default, target: 3, batch: 2, core: true, keyed: true}
  - {at: 35.53838049s, client: c3, node: us-1, read: s1, space: default, target: 1, core: true, keyed: true}
  - {at: 36.185698022s, client: c3, node: us-1, append: s2, space: default, target: 5, batch: 1, keyed: true, retries: [{after: 2.857s, node: us-1}]}
  - {at: 40.430456023s, client: c1, node: eu-1, edit: s1, space: store-42, target: 1, keyed: true}
  - {at: 45.403247587s, client: c1, node: eu-1, append: s0, space: store-42, target: 4, batch: 1, keyed: true}
  - {at: 45.531579249s, client: c4, node: us-1, read: s1, space: store-42, target: 2, keyed: true}
  - {at: 47.914323763s, client: c1, node: eu-1, edit: s1, space: store-42, target: 6, core: true, remote: true, keyed: true, retries: [{after: 6.284s, always: true}]}
  - {at: 49.323315714s, client: c5, node: us-1, append: s1, space: patients, target: 6, batch: 2, keyed: true, retries: [{after: 622ms, always: true}]}
  - {at: 49.727017043s, client: c5, node: edge-1, remove: s2, space: patients, core: true, remote: true}
  - {at: 51.871098516s, client: c1, node: eu-1, move: s0, space: store-42, target: 4, keyed: true, to: paused}
  - {at: 57.458522449s, client: c3, node: us-1, read: s0, space: default, target: 3, core: true, remote: true, keyed: true}
  - {at: 57.69516295s, client: c3, node: us-1, append: s0, space: default, target: 2, batch: 2, keyed: true, retries: [{after: 4.128s}]}
  - {at: 57.934725936s, client: c4, node: us-1, append: s1, space: store-42, batch: 1, keyed: true, retries: [{after: 4.775s, always: true}]}
  - {at: 58.477340644s, client: c3, node: us-1, move: s0, space: default, target: 6, to: reopened}
  - {at: 58.518767849s, client: c3, node: us-1, append: s0, space: default, target: 7, batch: 2, keyed: true}
  - {at: 59.216883865s, client: c3, node: us-1, patch: s0, space: default, keyed: true, retries: [{after: 2.636s}]}
  - {at: 1m0.181049085s, client: c4, node: us-1, append: s0, space: store-42, target: 3, batch: 2, core: true, remote: true, keyed: true, retries: [{after: 6.929s, always: true}, {after: 12.777s}]}
  - {at: 1m0.225161346s, client: c5, node: edge-1, append: s1, space: patients, target: 2, batch: 2}
  - {at: 1m0.660772844s, client: c3, node: us-1, append: s0, space: default, target: 7, batch: 2, keyed: true, retries: [{after: 4.613s, node: us-1}]}
  - {at: 1m2.285337443s, client: c1, node: eu-1, patch: s1, space: store-42, target: 3, keyed: true, retries: [{after: 714ms, node: ap-3, always: true}]}
  - {at: 1m5.110270503s, client: c1, node: eu-1, append: s1, space: store-42, batch: 2}
  - {at: 1m6.29784826s, client: c1, node: eu-1, read: s0, space: store-42, target: 4, keyed: true}
  - {at: 1m9.959436537s, client: c5, node: eu-1, append: s2, space: patients, target: 1, batch: 2, keyed: true, retries: [{after: 3.278s, always: true}, {after: 3.382s}]}
  - {at: 1m12.394818074s, client: c3, node: us-1, append: s0, space: default, target: 3, batch: 2, keyed: true}
faults:
  - {at: 854.074922ms, for: 1m13.627992724s, crash: {nodes: [eu-1]}}
  - {at: 11.323161906s, for: 1m22.622847919s, partition: {nodes: [us-1], from: [ap-3]}}
  - {at: 35.996378422s, for: 1m11.666796474s, crash: {nodes: [us-1]}}
expect: {converge: true}
