# A clone with memory kept its origin, and for a while did not show an edit that it had acknowledged.
drawn: true
name: ""
shows: ""
length: 22.198176433s
settle: 4m
required: 0
messages: false
ahead_ops: 1
timing: {}
nodes:
  - {core: core-2, drift: 44.75ppm}
  - {core: core-3, drift: -47.5ppm}
  - {edge: edge-1, spaces: ["*"], drift: -12.5ppm, clock: -430.535525ms}
  - {edge: edge-4, spaces: ["*"], drift: 15.75ppm}
  - {edge: edge-5, spaces: ["*"], drift: -8.75ppm, compress: true}
links:
  default: {delay: 1.073707ms, jitter: 913.293µs}
time: {poll: 1.203647079s, servers: [{name: ntp-1, delay: 121.70859ms, jitter: 28.950254ms}, {name: ntp-2, delay: 37.077758ms, jitter: 37.077758ms, loss: 11.6988251679533%, conduct: lying, by: -31.446322ms}, {name: ntp-3, delay: 10.019002ms, jitter: 10.019002ms, loss: 20.691074249752747%, conduct: mute, from: 49.914240817s, for: 1m31.989584871s}, {name: ntp-4, delay: 19.502582ms, jitter: 19.502582ms}]}
calls:
  - {at: 1ms, client: opener, node: edge-5, open: s0, space: default, keyed: true, order: turns}
  - {at: 1ms, client: opener, node: edge-5, open: s0, space: store-42, keyed: true, order: turns}
  - {at: 7.602669ms, client: c2, node: edge-5, append: s0, space: default, target: 6, batch: 2, keyed: true, retries: [{after: 6.838s, always: true}]}
  - {at: 2.118854246s, client: c0, node: edge-5, append: s0, space: default, target: 3, batch: 3, core: true, keyed: true}
  - {at: 2.155552017s, client: c0, node: edge-5, edit: s0, space: default, target: 5, core: true, keyed: true, retries: [{after: 6.296s, always: true}, {after: 7.279s, node: edge-5}]}
  - {at: 3.842331311s, client: c0, node: edge-5, append: s0, space: default, target: 2, batch: 1, keyed: true}
  - {at: 3.851010247s, client: c3, node: edge-5, append: s0, space: store-42, target: 2, batch: 3, core: true, keyed: true, retries: [{after: 7.972s, node: edge-5, always: true}]}
  - {at: 3.949598863s, client: c3, node: edge-5, append: s0, space: store-42, target: 5, batch: 2, keyed: true, retries: [{after: 3.117s}, {after: 4.318s, always: true}]}
  - {at: 4.324435975s, client: c2, node: edge-5, append: s0, space: default, target: 3, batch: 2, keyed: true}
  - {at: 4.444842575s, client: c0, node: edge-5, insert: s0, space: default, target: 2, keyed: true, retries: [{after: 4.328s, always: true}]}
  - {at: 5.333118009s, client: c2, node: edge-5, edit: s0, space: default, target: 7, keyed: true}
  - {at: 6.552017334s, client: c2, node: edge-5, append: s0, space: default, target: 5, batch: 2, core: true, keyed: true}
  - {at: 6.835051261s, client: c1, node: edge-5, edit: s0, space: store-42, target: 2, keyed: true, retries: [{after: 2.551s, node: edge-5}, {after: 9.696s, always: true}]}
  - {at: 7.030904631s, client: c3, node: edge-5, edit: s0, space: store-42, target: 7, keyed: true, retries: [{after: 8.108s, always: true}, {after: 14.685s}]}
  - {at: 7.124627014s, client: c2, node: edge-5, edit: s0, space: default, target: 1, core: true, keyed: true, retries: [{after: 7.321s}, {after: 9.03s, node: edge-5, always: true}]}
  - {at: 7.558037633s, client: c3, node: edge-5, append: s0, space: store-42, batch: 2, keyed: true, retries: [{after: 5.607s}]}
  - {at: 7.607731175s, client: c1, node: edge-5, append: s0, space: store-42, target: 1, batch: 1, keyed: true}
  - {at: 7.617563767s, client: c3, node: edge-5, changes: s0, space: store-42, target: 1, keyed: true}
  - {at: 7.636318422s, client: c0, node: edge-5, patch: s0, space: default, target: 4, core: true, keyed: true, retries: [{after: 3.197s}, {after: 3.375s, always: true}]}
  - {at: 8.105555221s, client: c2, node: edge-5, add: s0, space: default, target: 4, core: true, keyed: true, retries: [{after: 1.728s}]}
  - {at: 8.333448188s, client: c0, node: edge-5, append: s0, space: default, target: 7, batch: 2, core: true, keyed: true}
  - {at: 8.515300879s, client: c0, node: edge-5, add: s0, space: default, target: 1, core: true, keyed: true, retries: [{after: 827ms}, {after: 7.626s, node: edge-5, always: true}]}
  - {at: 8.762117425s, client: c3, node: edge-5, edit: s2, space: store-42, target: 3, core: true, keyed: true}
  - {at: 9.093898331s, client: c0, node: edge-5, edit: s0, space: default, target: 4, core: true, keyed: true, retries: [{after: 7.504s}]}
  - {at: 9.102424301s, client: c0, node: edge-5, append: s0, space: default, target: 5, batch: 2, keyed: true, retries: [{after: 8.995s}]}
  - {at: 9.369309219s, client: c3, node: edge-5, edit: s0, space: store-42, target: 7, core: true, keyed: true, retries: [{after: 8.978s}]}
  - {at: 9.701037369s, client: c1, node: edge-5, append: s0, space: store-42, target: 1, batch: 1, core: true, keyed: true}
  - {at: 9.75522537s, client: c3, node: edge-5, edit: s0, space: store-42, target: 5, core: true, keyed: true}
  - {at: 9.776337139s, client: c1, node: edge-5, edit: s0, space: store-42, target: 4, keyed: true}
  - {at: 10.136619553s, client: c1, node: edge-5, edit: s0, space: store-42, target: 6}
  - {at: 10.321590537s, client: c3, node: edge-5, append: s0, space: store-42, target: 2, batch: 3, core: true}
  - {at: 11.88478757s, client: c3, node: edge-5, edit: s0, space: store-42, target: 7, keyed: true}
  - {at: 11.934928303s, client: c0, node: edge-5, edit: s0, space: default, target: 5, core: true}
  - {at: 11.936981572s, client: c2, node: edge-5, patch: s0, space: default, target: 3}
  - {at: 11.949354584s, client: c2, node: edge-5, insert: s0, space: default, target: 7, keyed: true, retries: [{after: 3.504s, always: true}]}
  - {at: 12.002394341s, client: c3, node: edge-5, edit: s0, space: store-42, target: 2, core: true, keyed: true}
  - {at: 12.083847262s, client: c2, node: edge-5, edit: s0, space: default, target: 7, core: true}
  - {at: 12.139554011s, client: c0, node: edge-5, patch: s0, space: default, target: 1, keyed: true}
  - {at: 12.14396267s, client: c1, node: edge-5, append: s0, space: store-42, target: 7, batch: 2, core: true, keyed: true}
  - {at: 12.199887356s, client: c2, node: edge-5, insert: s0, space: default, keyed: true}
  - {at: 12.222650569s, client: c3, node: edge-5, append: s0, space: store-42, target: 1, batch: 2, core: true, keyed: true}
  - {at: 12.274684343s, client: c3, node: edge-5, edit: s0, space: store-42, target: 3, keyed: true, retries: [{after: 3.371s, node: edge-5}, {after: 10.305s}]}
  - {at: 12.297792212s, client: c3, node: edge-5, append: s0, space: store-42, target: 6, batch: 3, core: true, keyed: true, retries: [{after: 2.893s}]}
  - {at: 14.330177004s, client: c0, node: edge-5, append: s0, space: default, target: 2, batch: 4, keyed: true}
  - {at: 14.395836197s, client: c2, node: edge-5, read: s0, space: default, keyed: true}
  - {at: 14.567087489s, client: c2, node: edge-5, patch: s0, space: default, target: 2, core: true, keyed: true}
  - {at: 14.569233839s, client: c0, node: edge-5, edit: s0, space: default, target: 7, core: true, keyed: true, retries: [{after: 1.713s, node: edge-5, always: true}, {after: 6.087s, node: edge-5}]}
  - {at: 14.666386362s, client: c3, node: edge-5, edit: s0, space: store-42, target: 5, keyed: true}
  - {at: 14.825192685s, client: c2, node: edge-5, add: s0, space: default, core: true, keyed: true, retries: [{after: 2.001s}]}
  - {at: 14.86001575s, client: c3, node: edge-5, append: s0, space: store-42, target: 6, batch: 3, keyed: true, retries: [{after: 7.053s, node: edge-5, always: true}, {after: 10.656s, node: edge-5, always: true}]}
  - {at: 14.945419078s, client: c0, node: edge-5, append: s0, space: default, target: 6, batch: 2, keyed: true}
  - {at: 14.960679703s, client: c2, node: edge-5, edit: s0, space: default, target: 1, core: true, keyed: true}
  - {at: 14.961408596s, client: c0, node: edge-5, append: s0, space: default, target: 1, batch: 2, keyed: true, retries: [{after: 2.358s, node: edge-5}, {after: 2.58s, always: true}]}
  - {at: 15.070266211s, client: c3, node: edge-5, append: s0, space: store-42, target: 2, batch: 2, core: true}
  - {at: 15.244143626s, client: c0, node: edge-5, edit: s0, space: default, target: 6, keyed: true, retries: [{after: 4.082s}, {after: 4.8s, node: edge-5}]}
  - {at: 15.306338951s, client: c0, node: edge-5, edit: s0, space: default, target: 3, keyed: true}
  - {at: 15.334353924s, client: c2, node: edge-5, add: s0, space: default, target: 2, core: true, keyed: true}
  - {at: 15.338079643s, client: c2, node: edge-5, append: s0, space: default, target: 5, batch: 2}
  - {at: 15.445792738s, client: c1, node: edge-5, append: s0, space: store-42, target: 3, batch: 3, core: true, keyed: true, retries: [{after: 5.792s}, {after: 6.227s, node: edge-5}]}
  - {at: 15.538230789s, client: c2, node: edge-5, edit: s0, space: default, target: 6, keyed: true, retries: [{after: 8.542s}, {after: 12.624s}]}
  - {at: 15.55342893s, client: c3, node: edge-5, append: s0, space: store-42, target: 4, batch: 4, keyed: true, retries: [{after: 4.648s, node: edge-5, always: true}]}
  - {at: 15.685735021s, client: c2, node: edge-5, edit: s0, space: default, keyed: true, retries: [{after: 8.919s, node: edge-5}]}
  - {at: 15.820808125s, client: c3, node: edge-5, edit: s0, space: store-42, target: 3, keyed: true, retries: [{after: 2.158s, node: edge-5, always: true}]}
  - {at: 15.886112123s, client: c3, node: edge-5, edit: s0, space: store-42, target: 3, core: true, keyed: true, retries: [{after: 8.278s, node: edge-5}]}
  - {at: 15.901389296s, client: c1, node: edge-5, add: s0, space: store-42, keyed: true}
  - {at: 15.960691688s, client: c1, node: edge-5, append: s0, space: store-42, target: 5, batch: 4, core: true, keyed: true, retries: [{after: 6.657s, always: true}, {after: 14.565s}]}
  - {at: 16.110578031s, client: c0, node: edge-5, read: s0, space: default, target: 1, core: true, keyed: true}
  - {at: 16.120035965s, client: c0, node: edge-5, add: s0, space: default, target: 5}
  - {at: 16.21542705s, client: c0, node: edge-5, move: s0, space: default, target: 1, core: true, keyed: true, to: active, retries: [{after: 6.892s, always: true}, {after: 15.844s, node: edge-5}]}
  - {at: 16.461093688s, client: c1, node: edge-5, move: s0, space: store-42, target: 2, core: true, to: ended}
  - {at: 16.557402545s, client: c2, node: edge-5, edit: s0, space: default, target: 3, core: true, keyed: true}
  - {at: 16.564687004s, client: c1, node: edge-5, edit: s0, space: store-42, target: 2}
  - {at: 16.571807652s, client: c0, node: edge-5, append: s0, space: default, target: 5, batch: 4, keyed: true}
  - {at: 16.575560252s, client: c3, node: edge-5, move: s0, space: store-42, target: 2, keyed: true, to: active, retries: [{after: 4.634s}, {after: 13.286s}]}
  - {at: 16.602402507s, client: c2, node: edge-5, edit: s0, space: default, target: 7, keyed: true}
  - {at: 22.1008908s, client: c2, node: edge-5, read: s0, space: default, target: 7, core: true, keyed: true}
  - {at: 22.115161948s, client: c0, node: edge-5, edit: s0, space: default, target: 7, keyed: true, retries: [{after: 6.223s}, {after: 6.952s}]}
faults:
  - {at: 7.126020674s, for: 33.135470362s, clone: {nodes: [edge-5], ago: 1.870534089s, silent: true, memory: true}}
  - {at: 7.126020674s, for: 10.584772111s, partition: {nodes: [edge-5]}}
  - {at: 9.126020674s, for: 1s, stream_away: {}}
  - {at: 10.126020674s, for: 1s, crash: {nodes: [core-2, core-3]}}
expect: {converge: true}
