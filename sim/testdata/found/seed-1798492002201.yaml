# One try of an edit replaces a value, and a later edit replaces the other try. The checker took the value for lost.
drawn: true
name: ""
shows: ""
length: 34.12514547s
settle: 4m
required: 0
messages: true
pack_frames: true
whole_spaces: true
wide: 1
timing: {}
nodes:
  - {core: core-2, drift: -15.5ppm}
  - {core: core-3, drift: 44.5ppm}
  - {edge: edge-1, spaces: ["*"], drift: 0.75ppm, ntp: true, compress: true}
  - {edge: edge-3, spaces: ["*"], drift: -14.75ppm, ntp: true}
  - {edge: edge-4, spaces: ["*"], drift: -40.75ppm}
links:
  default: {delay: 50.008756ms, jitter: 46.69129ms, burst: {enter: 1.3765729243132595%, leave: 33.553184752517057%, bad: 30.53457854338218%, good: 0%}, reorder: 16.492344274433335%, reorder_gap: 6, corrupt: 0.5880051047074686%}
  between:
    - {nodes: [edge-1], direction: from, delay: 215.840749ms, jitter: 112.894621ms, loss: 1.469449808320762%}
time: {poll: 2.524149486s, servers: [{name: ntp-1, delay: 23.700079ms, jitter: 19.2414ms, conduct: lying, by: -33.887792ms, from: 5.122374395s, for: 4.373118235s}, {name: ntp-3, delay: 43.335454ms, jitter: 33.009251ms}, {name: ntp-2, delay: 3.975201ms, jitter: 1.863091ms}]}
calls:
  - {at: 1ms, client: opener, node: edge-1, open: s0, space: default, keyed: true, order: turns}
  - {at: 1ms, client: opener, node: edge-1, open: s0, space: store-42, keyed: true, order: turns}
  - {at: 3ms, client: opener, node: edge-3, open: s2, space: default, keyed: true, order: chat}
  - {at: 4ms, client: opener, node: edge-4, open: s3, space: default, keyed: true, order: turns}
  - {at: 4ms, client: opener, node: edge-4, open: s3, space: store-42, keyed: true, order: turns}
  - {at: 614.123029ms, client: typist0, node: edge-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 789.267936ms, client: typist0, node: edge-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 10.0963583s, client: typist2, node: edge-3, text: s0, space: default, target: 1, keyed: true}
  - {at: 10.730865361s, client: typist0, node: edge-4, text: s0, space: default, target: 1, keyed: true}
  - {at: 10.735068481s, client: typist0, node: edge-4, text: s0, space: default, keyed: true}
  - {at: 13.941660572s, client: typist2, node: edge-3, text: s0, space: default, target: 1, keyed: true, retries: [{after: 6.947s, always: true}, {after: 10.349s, always: true}]}
  - {at: 15.029503034s, client: typist2, node: edge-3, text: s0, space: default, keyed: true}
  - {at: 15.415693991s, client: c1, node: edge-4, append: s0, space: store-42, target: 1, batch: 1, core: true}
  - {at: 16.19700192s, client: typist1, node: edge-1, text: s0, space: default, keyed: true}
  - {at: 18.825334069s, client: typist0, node: edge-4, text: s0, space: default, target: 1, keyed: true}
  - {at: 20.287506867s, client: typist0, node: edge-1, text: s0, space: default, keyed: true}
  - {at: 20.290285888s, client: typist0, node: edge-1, text: s0, space: default, keyed: true}
  - {at: 20.741570919s, client: typist2, node: edge-3, text: s0, space: default, target: 1, keyed: true}
  - {at: 21.532907211s, client: c1, node: edge-4, edit: s0, space: store-42, target: 7, core: true}
  - {at: 23.560505032s, client: typist2, node: edge-3, text: s0, space: default, keyed: true, retries: [{after: 3.716s, node: edge-4}]}
  - {at: 23.64463537s, client: c1, node: edge-4, edit: s0, space: store-42, target: 1, core: true}
  - {at: 23.933319548s, client: typist0, node: edge-1, text: s0, space: default, keyed: true, retries: [{after: 2.964s}]}
  - {at: 24.480508633s, client: typist2, node: edge-4, text: s0, space: default, target: 1, keyed: true, retries: [{after: 3.725s, node: edge-3, always: true}, {after: 4.387s}]}
  - {at: 28.578280835s, client: typist1, node: edge-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 30.292131401s, client: c1, node: edge-4, edit: s0, space: store-42, target: 4, core: true, keyed: true, retries: [{after: 1.662s, node: edge-1}]}
  - {at: 30.374293991s, client: typist1, node: edge-1, text: s0, space: default, keyed: true}
  - {at: 30.541414633s, client: c1, node: edge-1, append: s0, space: store-42, batch: 1}
  - {at: 32.191957879s, client: c1, node: edge-1, edit: s0, space: store-42}
faults:
  - {at: 0s, for: 39.000166252s, slow_disk: {nodes: [core-2, core-3], by: 1.863060618s}}
  - {at: 1.787285607s, for: 3.676900034s, pause: {nodes: [edge-1]}}
  - {at: 11.206711682s, for: 1.746647997s, stop: {nodes: [edge-4]}}
  - {at: 14.818525046s, for: 53.596922ms, lose_synced: {nodes: [core-3], ago: 17.861481781s}}
expect: {converge: true}
