# Written by the simulator.
drawn: true
whole_spaces: true
name: ""
shows: ""
length: 1m0.712303326s
settle: 4m
required: 0
messages: false
window: 2
timing: {}
nodes:
  - {core: core-1, drift: 17ppm}
  - {core: core-2, drift: -11.25ppm}
  - {edge: edge-1, spaces: ["*"], drift: -10.5ppm, ntp: true}
  - {edge: edge-2, spaces: ["*"], drift: -21ppm, ntp: true, join: 20.519021953s}
  - {edge: edge-3, spaces: ["*"], drift: -5.5ppm}
  - {edge: edge-4, spaces: ["*"], drift: 9.25ppm, ntp: true}
  - {edge: edge-5, spaces: ["*"], drift: -30.75ppm, compress: true}
links:
  default: {delay: 92.9896ms, jitter: 88.008047ms, corrupt: 1.313202367498169%}
time: {poll: 1.551766212s, servers: [{name: ntp-1, delay: 1.643633ms, jitter: 1.38667ms, loss: 2.287445417306313%}, {name: ntp-2, delay: 44.31049ms, jitter: 41.872257ms}, {name: ntp-3, delay: 18.725442ms, jitter: 16.144636ms, loss: 15.755868133840117%}, {name: ntp-4, delay: 92.599099ms, jitter: 20.462176ms}]}
calls:
  - {at: 2ms, client: opener, node: edge-4, open: s1, space: default, keyed: true, order: turns}
  - {at: 2ms, client: opener, node: edge-4, open: s1, space: store-42, keyed: true, order: turns}
  - {at: 4ms, client: opener, node: edge-4, open: s3, space: default, keyed: true, order: turns}
  - {at: 4ms, client: opener, node: edge-4, open: s3, space: store-42, keyed: true, order: turns}
  - {at: 5ms, client: opener, node: edge-2, open: s4, space: default, keyed: true, order: turns}
  - {at: 3.548354654s, client: c1, node: edge-4, append: s0, space: store-42, target: 6, batch: 1, core: true}
  - {at: 5.472286567s, client: c0, node: edge-4, append: s1, space: default, target: 6, batch: 1}
  - {at: 5.520967678s, client: c5, node: edge-2, patch: s0, space: store-42, target: 3, core: true}
  - {at: 6.062064971s, client: c4, node: edge-2, append: s3, space: default, target: 7, batch: 1, core: true}
  - {at: 11.091288051s, client: c0, node: edge-4, append: s1, space: default, target: 6, batch: 1, core: true}
  - {at: 11.231423212s, client: c5, node: edge-4, append: s3, space: store-42, target: 1, batch: 1}
  - {at: 11.235938087s, client: c1, node: edge-4, append: s0, space: store-42, target: 7, batch: 1}
  - {at: 34.438656549s, client: c3, node: edge-4, open: o2, space: store-42, target: 4, core: true, keyed: true, order: turns, retries: [{after: 7.831s}, {after: 16.553s}]}
  - {at: 34.472964593s, client: c4, node: edge-4, open: o2, space: default, core: true, order: turns}
  - {at: 35.051534378s, client: c4, node: edge-4, patch: o0, space: default, target: 4, core: true}
  - {at: 35.143391835s, client: c2, node: edge-4, append: o1, space: default, target: 4, batch: 1}
  - {at: 35.199145584s, client: c3, node: edge-4, read: s0, space: store-42, target: 5}
  - {at: 35.400024754s, client: c3, node: edge-4, append: s2, space: store-42, target: 4, batch: 1}
  - {at: 35.711309077s, client: c5, node: edge-2, read: s4, space: store-42, target: 6}
  - {at: 35.780178466s, client: c2, node: edge-4, append: s0, space: default, target: 2, batch: 1, core: true}
  - {at: 44.188007851s, client: c5, node: edge-4, append: s0, space: store-42, target: 7, batch: 1, core: true}
  - {at: 44.315095686s, client: c3, node: edge-2, append: o2, space: store-42, target: 2, batch: 1}
  - {at: 44.453038491s, client: c5, node: edge-4, read: s0, space: store-42, target: 6}
  - {at: 44.599213187s, client: c4, node: edge-4, redact: s0, space: default, target: 5, core: true}
  - {at: 44.604990414s, client: c5, node: edge-4, append: s0, space: store-42, target: 6, batch: 1, core: true, keyed: true}
  - {at: 44.741919329s, client: c2, node: edge-2, add: s0, space: default, target: 2, core: true, keyed: true, retries: [{after: 7.715s, node: edge-2}]}
  - {at: 44.846496742s, client: c5, node: edge-4, append: s0, space: store-42, target: 7, batch: 1}
  - {at: 44.971192436s, client: c3, node: edge-2, append: s0, space: store-42, target: 2, batch: 1, core: true}
  - {at: 45.067184977s, client: c1, node: edge-4, append: s0, space: store-42, target: 1, batch: 1}
  - {at: 45.370216267s, client: c2, node: edge-2, add: s0, space: default, target: 2}
  - {at: 45.480999362s, client: c4, node: edge-4, append: s0, space: default, target: 4, batch: 1, core: true}
  - {at: 45.484296039s, client: c4, node: edge-4, add: s3, space: default, target: 4, core: true, keyed: true, retries: [{after: 4.749s, always: true}, {after: 12.305s}]}
  - {at: 45.664713828s, client: c1, node: edge-2, append: s0, space: store-42, batch: 1}
  - {at: 45.80111245s, client: c4, node: edge-4, read: s4, space: default, target: 2, core: true}
  - {at: 45.914312877s, client: c0, node: edge-4, patch: s4, space: default, target: 3, core: true}
  - {at: 46.263174134s, client: c1, node: edge-2, open: o1, space: store-42, target: 7, order: chat}
  - {at: 46.352307763s, client: c2, node: edge-2, patch: s2, space: default, target: 1, core: true}
  - {at: 46.409613598s, client: c5, node: edge-4, read: o2, space: store-42, target: 1, core: true}
  - {at: 46.596336987s, client: c5, node: edge-4, append: s0, space: store-42, target: 2, batch: 1}
  - {at: 46.651412263s, client: c1, node: edge-4, read: s0, space: store-42, target: 4}
  - {at: 46.673478196s, client: c5, node: edge-4, append: o0, space: store-42, target: 7, batch: 1, core: true}
  - {at: 46.777314413s, client: c1, node: edge-4, append: s0, space: store-42, target: 1, batch: 1, core: true}
  - {at: 46.986668158s, client: c4, node: edge-4, add: s2, space: default, target: 5, core: true}
  - {at: 47.01088712s, client: c1, node: edge-2, append: s0, space: store-42, batch: 1, core: true}
  - {at: 47.0712747s, client: c0, node: edge-4, append: o0, space: default, target: 7, batch: 1, keyed: true, retries: [{after: 3.556s}, {after: 4.645s, node: edge-4}]}
  - {at: 47.108172402s, client: c1, node: edge-4, insert: s0, space: store-42, target: 7}
  - {at: 47.741922985s, client: c0, node: edge-4, patch: s0, space: default, target: 1, core: true}
  - {at: 47.752234046s, client: c3, node: edge-2, read: s0, space: store-42, target: 6, core: true}
  - {at: 47.7523098s, client: c5, node: edge-4, patch: o2, space: store-42, core: true}
  - {at: 47.956910296s, client: c5, node: edge-4, patch: s0, space: store-42, target: 7, keyed: true, if_match: true, retries: [{after: 4.34s}, {after: 12.874s, node: edge-4}]}
  - {at: 47.960922083s, client: c1, node: edge-4, append: s0, space: store-42, target: 4, batch: 1}
  - {at: 48.01020107s, client: c4, node: edge-2, append: s0, space: default, target: 2, batch: 1, keyed: true, retries: [{after: 1.007s, node: edge-2}, {after: 7.547s}]}
  - {at: 48.402278896s, client: c5, node: edge-4, read: s0, space: store-42, core: true, keyed: true}
  - {at: 48.445636605s, client: c1, node: edge-4, read: s0, space: store-42, target: 3, core: true}
  - {at: 48.45103696s, client: c0, node: edge-4, add: s0, space: default, target: 2, core: true}
  - {at: 48.451433153s, client: c2, node: edge-2, append: s0, space: default, target: 4, batch: 1, core: true}
  - {at: 48.762007854s, client: c1, node: edge-4, read: s3, space: store-42, target: 4, core: true}
  - {at: 48.957184874s, client: c1, node: edge-4, remove: s0, space: store-42, target: 6, core: true}
  - {at: 48.963732582s, client: c5, node: edge-4, append: s0, space: store-42, target: 4, batch: 1, keyed: true, retries: [{after: 8.157s, always: true}, {after: 11.031s}]}
  - {at: 49.001251592s, client: c4, node: edge-2, read: s1, space: default, target: 3}
  - {at: 49.099145611s, client: c0, node: edge-4, append: s0, space: default, target: 5, batch: 1, core: true}
  - {at: 49.341567203s, client: c1, node: edge-4, read: s0, space: store-42, target: 5}
  - {at: 49.586163875s, client: c5, node: edge-4, append: s4, space: store-42, target: 6, batch: 1, core: true}
  - {at: 49.594801802s, client: c5, node: edge-4, open: s0, space: store-42, target: 1, order: turns}
  - {at: 49.663727605s, client: c4, node: edge-2, patch: s0, space: default, target: 2, core: true, keyed: true}
  - {at: 49.909841727s, client: c1, node: edge-4, append: s1, space: store-42, target: 7, batch: 1, core: true}
  - {at: 49.936055657s, client: c1, node: edge-4, append: s0, space: store-42, target: 3, batch: 1, core: true}
  - {at: 50.009591804s, client: c5, node: edge-4, patch: s1, space: store-42, core: true}
  - {at: 50.54576659s, client: c0, node: edge-4, append: s0, space: default, target: 7, batch: 1}
  - {at: 50.643854068s, client: c2, node: edge-2, append: s0, space: default, target: 6, batch: 1}
  - {at: 50.805757355s, client: c0, node: edge-4, patch: s0, space: default, target: 6}
  - {at: 50.849110107s, client: c5, node: edge-4, read: s1, space: store-42, target: 1}
  - {at: 50.920997992s, client: c0, node: edge-4, remove: s0, space: default, target: 1}
  - {at: 53.327229661s, client: c2, node: edge-2, patch: s0, space: default, target: 6, core: true}
  - {at: 53.385392026s, client: c0, node: edge-4, append: s3, space: default, target: 6, batch: 1, core: true}
  - {at: 53.389000271s, client: c1, node: edge-4, move: s0, space: store-42, target: 2, to: active}
  - {at: 53.424209424s, client: c2, node: edge-2, patch: s0, space: default, target: 6, core: true}
  - {at: 53.43020669s, client: c0, node: edge-4, patch: o0, space: default, target: 1, core: true}
  - {at: 53.509783188s, client: c0, node: edge-4, append: s0, space: default, target: 6, batch: 1, core: true}
  - {at: 53.5477869s, client: c5, node: edge-4, append: s4, space: store-42, target: 2, batch: 1, keyed: true, retries: [{after: 2.724s, node: edge-4}, {after: 8.494s}]}
  - {at: 53.759710983s, client: c5, node: edge-4, move: s0, space: store-42, core: true, to: paused}
  - {at: 53.799888269s, client: c4, node: edge-2, append: s4, space: default, target: 3, batch: 1, core: true}
  - {at: 53.808946282s, client: c2, node: edge-2, open: s0, space: default, order: turns}
  - {at: 53.810213138s, client: c2, node: edge-2, read: s0, space: default, target: 6, keyed: true}
  - {at: 53.918534075s, client: c4, node: edge-2, append: s0, space: default, batch: 1}
  - {at: 53.930978718s, client: c4, node: edge-2, read: s1, space: default, target: 1, core: true}
  - {at: 53.961404849s, client: c2, node: edge-2, redact: s0, space: default, target: 7}
  - {at: 54.066161752s, client: c1, node: edge-4, append: s3, space: store-42, batch: 1, core: true}
  - {at: 54.254551685s, client: c4, node: edge-2, insert: s0, space: default, target: 2}
  - {at: 54.309287356s, client: c2, node: edge-2, append: o0, space: default, target: 3, batch: 1}
  - {at: 54.850481122s, client: c5, node: edge-4, append: s0, space: store-42, target: 5, batch: 1}
  - {at: 58.050508836s, client: c3, node: edge-4, append: s0, space: store-42, target: 5, batch: 1, core: true}
  - {at: 58.172264197s, client: c1, node: edge-4, append: s3, space: store-42, target: 1, batch: 1}
  - {at: 58.414165245s, client: c2, node: edge-4, append: s0, space: default, target: 7, batch: 1, core: true}
  - {at: 58.601669578s, client: c5, node: edge-4, append: s0, space: store-42, batch: 1, keyed: true, retries: [{after: 928ms}]}
  - {at: 58.674669758s, client: c3, node: edge-4, insert: s0, space: store-42, target: 6, core: true}
  - {at: 58.794544424s, client: c2, node: edge-2, insert: s0, space: default, target: 4, core: true, keyed: true, retries: [{after: 3.895s}, {after: 6.747s, always: true}]}
  - {at: 58.941999746s, client: c3, node: edge-2, patch: s2, space: store-42, target: 2, core: true}
  - {at: 59.02127283s, client: c5, node: edge-4, open: s0, space: store-42, order: turns}
  - {at: 59.094560595s, client: c1, node: edge-4, patch: s0, space: store-42, target: 3, core: true}
faults:
  - {at: 0s, for: 1m9.385489516s, slow_disk: {nodes: [edge-4], by: 3.407297906s}}
  - {at: 10.056136101s, for: 25.971388795s, partition: {nodes: [core-1, edge-1, edge-4], direction: to}}
  - {at: 27.121656039s, for: 30.544359317s, partition: {nodes: [core-1, edge-1, edge-3, edge-4, edge-5], from: [core-2]}}
  - {at: 35.073412524s, for: 28.383248224s, clone: {nodes: [edge-4], ago: 2.472171578s, silent: true}}
expect: {converge: true}
