# Written by the simulator.
drawn: true
name: ""
shows: ""
length: 1m34.235829211s
settle: 4m
required: 0
messages: false
spread_leaders: true
whole_spaces: true
history: 2.307427074s
timing: {}
nodes:
  - {core: core-1, drift: -24.5ppm}
  - {core: core-2, drift: 23.25ppm}
  - {core: core-3, drift: 34.25ppm}
  - {edge: edge-1, spaces: ["*"], drift: 17.25ppm}
  - {edge: edge-2, spaces: ["*"], drift: -21ppm, clock: -15438h28m42.725332156s, ntp: true}
  - {edge: edge-3, spaces: ["*"], drift: -19.5ppm, compress: true}
  - {edge: edge-4, drift: 32ppm, ntp: true}
  - {edge: edge-5, spaces: ["*"], drift: -35ppm, compress: true}
links:
  default: {delay: 8.209662ms, jitter: 3.95954ms}
time: {poll: 7.934913679s, servers: [{name: ntp-1, delay: 47.214312ms, jitter: 37.828539ms, loss: 24.641543540406208%, conduct: lying, by: 194.679889ms, from: 45.886642345s, for: 29.889210901s}, {name: ntp-2, delay: 48.644621ms, jitter: 31.085174ms, loss: 24.072689596029892%}, {name: ntp-3, delay: 1.790248ms, jitter: 1.218393ms}]}
workload: {clients: 5, sessions: 8, every: 2.466636057s, batch: 2, roam: 3.507925160471296%, same: 99.09377388259278%, keyed: 50%, if_match: 10.782196224997782%, core: 23.908742175043513%, mix: {append: 50, edit: 8, redact: 8, add: 6, remove: 2, move: 3, erase: 5, read: 12, changes: 1}, ttl: 10.209916544s, at_cores: true}
faults:
  - {at: 7.313288698s, for: 21.964550652s, clog: {nodes: [core-2]}}
  - {at: 21.218556352s, for: 7.553643656s, stop: {nodes: [core-1, core-2, core-3]}}
  - {at: 27.138900421s, for: 10.635791287s, clock_drift: {nodes: [edge-1], ppm: 346ppm}}
  - {at: 38.657451573s, for: 1.540120038s, partition: {nodes: [core-2, edge-2, edge-3], direction: from}}
  - {at: 57.080350358s, for: 3.40738546s, upgrade: {nodes: [core-1]}}
  - {at: 1m3.055620398s, permanent: true, revoke: {nodes: [edge-4]}}
  - {at: 1m6.327584592s, for: 26.499578849s, stream_loss: {nodes: [core-2], count: 43}}
  - {at: 1m7.291950096s, for: 4.878337616s, pause: {nodes: [edge-5], suspend: true}}
  - {at: 1m22.465175469s, for: 15.070895188s, clog: {nodes: [core-2], from: [edge-1]}}
  - {at: 1m24.675268829s, for: 39.337908103s, move_link: {nodes: [edge-3], to: [core-2]}}
  - {at: 1m26.260960019s, for: 28.394842135s, stop: {nodes: [edge-4]}}
  - {at: 1m30.672719041s, for: 7.944594933s, stream_away: {}}
expect: {converge: true}
