# Written by the simulator.
drawn: true
name: ""
shows: ""
length: 48.093192081s
settle: 4m
required: 0
messages: false
spread_leaders: true
whole_spaces: true
tool_calls: 1
timing: {}
nodes:
  - {core: core-3, drift: 35.25ppm}
  - {edge: edge-2, spaces: ["*"], drift: -20.75ppm, ntp: true}
links:
  default: {delay: 13.799157ms, jitter: 10.036594ms, reorder: 14.675757452418428%}
time: {poll: 2.625475984s, servers: [{name: ntp-1, delay: 2.43724ms, jitter: 604.206µs, loss: 11.309516744934076%}, {name: ntp-2, delay: 1.774762ms, jitter: 1.4398ms}, {name: ntp-3, delay: 45.222152ms, jitter: 2.615097ms, loss: 5.773231336512133%}, {name: ntp-4, delay: 21.649696ms, jitter: 10.625149ms}, {name: ntp-5, delay: 22.872845ms, jitter: 2.57498ms}]}
calls:
  - {at: 41.05787349s, client: c3, node: edge-2, open: s0, space: store-42, target: 2, order: turns}
  - {at: 41.131049695s, client: c6, node: edge-2, open: o0, space: default, target: 4, keyed: true, order: turns}
  - {at: 41.225826135s, client: c6, node: edge-2, append: s0, space: default, target: 5, batch: 2, reply: true, after: true}
  - {at: 41.258356522s, client: c5, node: edge-2, append: s0, space: store-42, target: 5, batch: 2, after: true, core: true, keyed: true, retries: [{after: 2.732s}, {after: 7.299s}]}
  - {at: 41.26361323s, client: c4, node: edge-2, open: s0, space: default, target: 3, core: true, order: turns}
  - {at: 41.393869474s, client: c0, node: edge-2, move: s0, space: default, target: 7, core: true, keyed: true, to: reopened, retries: [{after: 5.492s, always: true}]}
  - {at: 41.50680385s, client: c1, node: edge-2, open: s0, space: store-42, target: 7, order: turns}
  - {at: 41.812667302s, client: c5, node: edge-2, append: s0, space: store-42, target: 1, batch: 2, after: true, core: true}
  - {at: 41.897723734s, client: c5, node: edge-2, open: o2, space: store-42, target: 5, order: turns}
  - {at: 42.042357465s, client: c2, node: edge-2, insert: s0, space: default, target: 1, core: true, keyed: true, retries: [{after: 7.341s, node: edge-2, always: true}, {after: 9.956s, always: true}]}
  - {at: 42.074695778s, client: c4, node: edge-2, open: o0, space: default, target: 5, core: true, order: chat}
  - {at: 42.132632262s, client: c5, node: edge-2, append: s0, space: store-42, target: 6, batch: 1, after: true, core: true}
  - {at: 42.181236002s, client: c5, node: edge-2, open: o1, space: store-42, target: 7, order: turns}
  - {at: 42.215232121s, client: c3, node: edge-2, add: o1, space: store-42, target: 6, core: true}
  - {at: 42.393064157s, client: c3, node: edge-2, open: s0, space: store-42, target: 5, core: true, order: turns}
  - {at: 42.413904335s, client: c2, node: edge-2, read: s0, space: default, target: 6, keyed: true}
  - {at: 42.549376705s, client: c3, node: edge-2, append: s0, space: store-42, target: 4, batch: 1, after: true, keyed: true, retries: [{after: 7.865s}]}
  - {at: 42.718383332s, client: c1, node: edge-2, append: s0, space: store-42, target: 6, batch: 1, reply: true, after: true, core: true, keyed: true, retries: [{after: 5.821s}, {after: 13.336s, node: edge-2}]}
  - {at: 42.86470891s, client: c6, node: edge-2, read: s0, space: default, target: 4, keyed: true}
  - {at: 42.895349699s, client: c2, node: edge-2, open: o2, space: default, target: 6, core: true, order: chat}
  - {at: 43.042790211s, client: c5, node: edge-2, append: s0, space: store-42, target: 3, batch: 3, after: true}
  - {at: 43.062792594s, client: c0, node: edge-2, append: s0, space: default, target: 8, batch: 1, reply: true, after: true}
  - {at: 43.233773209s, client: c6, node: edge-2, append: s0, space: default, target: 9, batch: 3, reply: true, after: true, core: true, keyed: true, retries: [{after: 7.113s, always: true}]}
  - {at: 43.322923513s, client: c0, node: edge-2, open: o0, space: default, target: 7, core: true, keyed: true, order: turns, retries: [{after: 5.83s}]}
  - {at: 43.454759402s, client: c5, node: edge-2, read: s0, space: store-42, target: 5, keyed: true}
  - {at: 43.504722453s, client: c4, node: edge-2, open: o0, space: default, target: 3, keyed: true, order: turns, retries: [{after: 1.201s, node: edge-2, always: true}]}
  - {at: 43.533666513s, client: c0, node: edge-2, open: s0, space: default, order: turns}
  - {at: 43.747831176s, client: c3, node: edge-2, append: s0, space: store-42, batch: 1, after: true, core: true}
  - {at: 43.831336583s, client: c4, node: edge-2, append: s0, space: default, target: 8, batch: 1, reply: true, after: true, core: true, keyed: true}
  - {at: 43.945191158s, client: c3, node: edge-2, append: s0, space: store-42, target: 11, batch: 1, reply: true, after: true}
  - {at: 43.992836123s, client: c3, node: edge-2, open: o2, space: store-42, target: 2, order: turns}
  - {at: 44.055960284s, client: c6, node: edge-2, append: s0, space: default, target: 4, batch: 3, after: true, core: true}
  - {at: 44.061023242s, client: c4, node: edge-2, append: o2, space: default, target: 2, batch: 3, after: true, core: true}
  - {at: 44.288800754s, client: c3, node: edge-2, open: s0, space: store-42, target: 5, order: turns}
  - {at: 44.590587885s, client: c0, node: edge-2, open: s0, space: default, target: 1, core: true, order: turns}
  - {at: 44.59906892s, client: c6, node: edge-2, append: s0, space: default, target: 1, batch: 2, reply: true, after: true}
  - {at: 44.671970212s, client: c1, node: edge-2, open: o0, space: store-42, target: 6, core: true, keyed: true, order: turns, retries: [{after: 7.367s}]}
  - {at: 44.704451323s, client: c5, node: edge-2, read: s0, space: store-42}
  - {at: 44.717769725s, client: c3, node: edge-2, add: o1, space: store-42, target: 3}
  - {at: 44.736437686s, client: c0, node: edge-2, append: s0, space: default, target: 2, batch: 2, reply: true, after: true}
  - {at: 44.793826149s, client: c0, node: edge-2, append: s0, space: default, target: 3, batch: 1, after: true, core: true}
  - {at: 45.091438149s, client: c2, node: edge-2, open: s0, space: default, target: 6, core: true, order: turns}
  - {at: 45.370765631s, client: c1, node: edge-2, move: s0, space: store-42, target: 6, keyed: true, to: active, retries: [{after: 5.649s, always: true}]}
  - {at: 45.70660018s, client: c1, node: edge-2, append: s0, space: store-42, batch: 3, after: true}
  - {at: 45.739934888s, client: c2, node: edge-2, append: s0, space: default, batch: 1, reply: true, after: true, core: true}
  - {at: 46.134385847s, client: c1, node: edge-2, add: s0, space: store-42, target: 1, core: true, keyed: true, retries: [{after: 8.913s, node: edge-2}]}
  - {at: 46.178368849s, client: c1, node: edge-2, append: s0, space: store-42, target: 2, batch: 2, after: true, core: true}
  - {at: 46.274382082s, client: c1, node: edge-2, append: s0, space: store-42, batch: 3, after: true, core: true}
  - {at: 46.385219551s, client: c5, node: edge-2, open: o0, space: store-42, target: 4, order: chat}
  - {at: 46.513966035s, client: c1, node: edge-2, append: s0, space: store-42, target: 3, batch: 3, reply: true, after: true, core: true, keyed: true, retries: [{after: 1.769s, always: true}, {after: 1.911s}]}
  - {at: 46.588402702s, client: c0, node: edge-2, append: s0, space: default, target: 1, batch: 1, reply: true, after: true, core: true}
  - {at: 46.681523195s, client: c0, node: edge-2, open: o2, space: default, target: 4, keyed: true, order: chat}
  - {at: 46.698365631s, client: c6, node: edge-2, move: s0, space: default, target: 7, core: true, to: ended}
  - {at: 46.743861552s, client: c4, node: edge-2, move: s0, space: default, target: 7, to: paused}
  - {at: 46.797814102s, client: c3, node: edge-2, append: s0, space: store-42, target: 7, batch: 3, after: true}
  - {at: 47.180334891s, client: c4, node: edge-2, read: s0, space: default, target: 6}
  - {at: 47.440322447s, client: c6, node: edge-2, open: s0, space: default, target: 3, order: turns}
  - {at: 47.446721612s, client: c1, node: edge-2, open: o1, space: store-42, core: true, order: chat}
  - {at: 47.736605514s, client: c3, node: edge-2, append: s0, space: store-42, target: 7, batch: 3, after: true, keyed: true, retries: [{after: 7.782s}]}
  - {at: 47.838031497s, client: c4, node: edge-2, append: s0, space: default, target: 7, batch: 2, after: true, keyed: true, retries: [{after: 4.422s, always: true}, {after: 7.204s}]}
faults:
  - {at: 47.32824291s, for: 224.84413ms, restore: {nodes: [edge-2], ago: 2.820602401s, silent: true, memory: true, no_rtc: true}}
expect: {converge: true}
