# Written by the simulator.
drawn: true
name: ""
shows: ""
length: 1m7.099972771s
settle: 4m
required: 0
messages: false
window: 3
whole_spaces: true
history: 1.592752891s
timing: {}
nodes:
  - {core: core-1, drift: 45.25ppm}
  - {core: core-2, drift: 10ppm}
  - {core: core-3, drift: -47.25ppm}
  - {edge: edge-1, spaces: ["*"], drift: 6.75ppm, ntp: true}
  - {edge: edge-2, spaces: ["*"], drift: -30.75ppm, join: 30.672794657s}
  - {edge: edge-3, spaces: ["*"], drift: 3.5ppm, clock: -632.844892ms}
  - {edge: edge-4, spaces: ["*"], drift: 35.75ppm}
  - {edge: edge-5, drift: 35.25ppm}
links:
  default: {delay: 14.902947ms, jitter: 103.963µs}
  between:
    - {nodes: [edge-4], delay: 279.18564ms, jitter: 227.08432ms, loss: 5.157628418127113%, bandwidth: 190562B/s}
    - {nodes: [edge-4], delay: 234.631771ms, jitter: 11.713092ms, loss: 8.663579466017585%, bandwidth: 48225B/s}
time: {poll: 1.482786955s, servers: [{name: ntp-1, delay: 10.488575ms, jitter: 10.488575ms, loss: 11.904850090050806%}, {name: ntp-2, delay: 125.296226ms, jitter: 1.339615ms}]}
workload: {clients: 2, sessions: 4, every: 1.753996507s, batch: 4, roam: 3.1177068002354657%, same: 18.448688447511485%, keyed: 58.27458512258865%, core: 34.84100501979785%, mix: {open: 3, append: 50, edit: 5, redact: 1, patch: 15, add: 6, insert: 4, read: 12}}
faults:
  - {at: 17.720730208s, for: 12.920743825s, lose_synced: {nodes: [edge-1], ago: 19.856034577s}}
  - {at: 36.107603529s, for: 18.914967247s, pause: {nodes: [core-1], suspend: true}}
  - {at: 51.645373138s, for: 804.943791ms, flap: {nodes: [core-3, edge-2], up: 5.767901651s, down: 1.189459108s}}
expect: {converge: true}
