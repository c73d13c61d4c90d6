# Written by the simulator.
drawn: true
name: ""
shows: ""
length: 36.400543578s
settle: 4m
required: 0
messages: false
ahead_ops: 1
timing: {}
nodes:
  - {core: core-1, drift: -23.75ppm}
  - {core: core-2, drift: 17ppm}
  - {core: core-3, drift: 3.5ppm}
  - {edge: edge-1, spaces: ["*"], drift: 37.5ppm, clock: 9.785785147s, ntp: true}
  - {edge: edge-2, drift: 6.25ppm, ntp: true}
  - {edge: edge-3, spaces: ["*"], drift: 20.25ppm}
  - {edge: edge-4, spaces: ["*"], drift: 32.25ppm, ntp: true}
  - {edge: edge-5, spaces: ["*"], drift: 43.75ppm, ntp: true, compress: true}
links:
  default: {delay: 72.678914ms, jitter: 36.115182ms, loss: 8.751712039128864%, duplicate: 6.349422464380676%, reorder: 0.6945788863856661%, reorder_gap: 2}
  between:
    - {nodes: [edge-4], direction: from, delay: 360.858942ms, jitter: 351.256465ms, loss: 12.583165956398307%}
time: {poll: 4.426583178s, servers: [{name: ntp-1, delay: 39.477012ms, jitter: 27.105267ms, loss: 13.648694821552224%}, {name: ntp-2, delay: 39.423091ms, jitter: 36.135219ms}]}
workload: {clients: 3, sessions: 1, every: 3.746550466s, batch: 4, roam: 18.85066044665679%, same: 10.023160005334741%, keyed: 4.629597872839042%, reuse: 8.265579029880112%, core: 26.003363453199246%, mix: {append: 50, edit: 5, redact: 1, patch: 15, add: 6, insert: 4, move: 3, read: 12, changes: 1}}
calls:
  - {at: 2.132009388s, client: typist1, node: edge-2, text: s0, space: default, keyed: true}
  - {at: 2.254475067s, client: typist0, node: edge-3, text: s0, space: default, keyed: true}
  - {at: 2.963608298s, client: typist2, node: edge-3, text: s0, space: default, keyed: true}
  - {at: 3.795652695s, client: typist1, node: edge-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 4.131659524s, client: typist0, node: edge-3, text: s0, space: default, keyed: true}
  - {at: 4.899426022s, client: typist3, node: edge-4, text: s0, space: default, target: 1, keyed: true}
  - {at: 6.717371391s, client: typist1, node: edge-2, text: s0, space: default, keyed: true, retries: [{after: 8.119s}]}
  - {at: 7.082881771s, client: typist2, node: edge-3, text: s0, space: default, keyed: true}
  - {at: 7.163703603s, client: typist1, node: edge-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 8.419776882s, client: typist2, node: edge-3, text: s0, space: default, target: 1, keyed: true, retries: [{after: 3.813s, node: edge-2}]}
  - {at: 8.877000489s, client: typist3, node: edge-4, text: s0, space: default, target: 1, keyed: true, retries: [{after: 7.928s}, {after: 12.756s}]}
  - {at: 11.501222373s, client: typist0, node: edge-3, text: s0, space: default, target: 1, keyed: true}
  - {at: 11.880324299s, client: typist1, node: edge-2, text: s0, space: default, keyed: true}
  - {at: 12.106726422s, client: typist0, node: edge-3, text: s0, space: default, keyed: true}
  - {at: 12.660461311s, client: typist3, node: edge-4, text: s0, space: default, target: 1, keyed: true}
  - {at: 13.500218601s, client: typist2, node: edge-3, text: s0, space: default, target: 1, keyed: true}
  - {at: 13.980891373s, client: typist3, node: edge-4, text: s0, space: default, keyed: true, retries: [{after: 6.832s, node: edge-3}]}
  - {at: 14.225823956s, client: typist2, node: edge-3, text: s0, space: default, keyed: true}
  - {at: 14.412731531s, client: typist0, node: edge-3, text: s0, space: default, keyed: true, retries: [{after: 7.295s}]}
  - {at: 14.515811515s, client: typist0, node: edge-3, text: s0, space: default, target: 1, keyed: true}
  - {at: 16.591547738s, client: typist2, node: edge-4, text: s0, space: default, keyed: true}
  - {at: 17.558778678s, client: typist1, node: edge-2, text: s0, space: default, keyed: true}
  - {at: 17.991731501s, client: typist3, node: edge-4, text: s0, space: default, target: 1, keyed: true}
  - {at: 19.099107473s, client: typist3, node: edge-4, text: s0, space: default, target: 1, keyed: true}
  - {at: 21.825082164s, client: typist1, node: edge-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 22.379356022s, client: typist1, node: edge-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 23.309976968s, client: typist2, node: edge-4, text: s0, space: default, keyed: true}
  - {at: 24.266651609s, client: typist2, node: edge-4, text: s0, space: default, keyed: true}
  - {at: 25.812056182s, client: typist1, node: edge-3, text: s0, space: default, target: 1, keyed: true}
  - {at: 26.171433738s, client: typist2, node: edge-4, text: s0, space: default, keyed: true}
  - {at: 26.246953682s, client: typist3, node: edge-4, text: s0, space: default, keyed: true, retries: [{after: 8.277s}, {after: 12.776s, always: true}]}
  - {at: 26.411041867s, client: typist0, node: edge-3, text: s0, space: default, keyed: true}
  - {at: 26.584600164s, client: typist1, node: edge-3, text: s0, space: default, keyed: true, retries: [{after: 6.547s}]}
  - {at: 27.395108081s, client: typist1, node: edge-3, text: s0, space: default, keyed: true, retries: [{after: 1.469s}]}
  - {at: 27.553276113s, client: typist3, node: edge-4, text: s0, space: default, target: 1, keyed: true}
  - {at: 27.55449484s, client: typist2, node: edge-4, text: s0, space: default, target: 1, keyed: true, retries: [{after: 2.849s, node: edge-3}, {after: 9.61s}]}
  - {at: 28.792846002s, client: typist2, node: edge-4, text: s0, space: default, keyed: true}
  - {at: 28.825345699s, client: typist3, node: edge-4, text: s0, space: default, keyed: true}
  - {at: 29.180314759s, client: typist2, node: edge-4, text: s0, space: default, keyed: true}
  - {at: 31.08559214s, client: typist3, node: edge-5, text: s0, space: default, keyed: true}
  - {at: 32.315592725s, client: typist2, node: edge-4, text: s0, space: default, keyed: true}
  - {at: 32.319938637s, client: typist2, node: edge-4, text: s0, space: default, target: 1, keyed: true}
faults:
  - {at: 12.081259542s, for: 2.176692625s, fsync_error: {nodes: [edge-1]}}
  - {at: 17.907438381s, trespass: {nodes: [edge-3]}}
  - {at: 23.653923947s, for: 1s, stream_away: {}}
  - {at: 23.653923947s, for: 2.945346998s, wipe: {nodes: [core-1, core-2, core-3]}}
  - {at: 34.728795043s, for: 2.881413183s, clock_drift: {nodes: [core-1], ppm: -988ppm}}
expect: {converge: true}
