# An edge resumes unnoticed from a memory snapshot, and hears of its later ops before it writes again.
drawn: true
name: ""
shows: ""
length: 1m57.940368279s
settle: 4m
required: 0
messages: false
window: 1
commit_ops: 4
whole_spaces: true
history: 4.155400618s
retention: 2.531686582s
timing: {}
nodes:
  - {core: core-1, drift: -8.25ppm}
  - {core: core-2, drift: -32.5ppm}
  - {core: core-3, drift: -27.25ppm}
  - {edge: edge-1, spaces: ["*"], drift: -12ppm, ntp: true, compress: true}
  - {edge: edge-2, spaces: ["*"], drift: -4.75ppm, ntp: true}
  - {edge: edge-3, spaces: ["*"], drift: -6.5ppm, ntp: true}
  - {edge: edge-4, drift: -38ppm, ntp: true, compress: true}
  - {edge: edge-5, spaces: ["*"], drift: 16.75ppm}
links:
  default: {delay: 8.254035ms, jitter: 2.537491ms, loss: 8.524795144587412%, duplicate: 2.769626404092329%}
time: {poll: 4.259794368s, servers: [{name: ntp-1, delay: 8.485788ms, jitter: 7.57805ms}, {name: ntp-2, delay: 10.087624ms, jitter: 9.440334ms}, {name: ntp-3, delay: 4.491728ms, jitter: 3.156063ms}, {name: ntp-4, delay: 1.974217ms, jitter: 783.995µs}]}
workload: {clients: 7, sessions: 4, every: 2.695989915s, batch: 2, roam: 15.396617365680035%, same: 0.07479417615442463%, keyed: 68.23674883052349%, core: 2.728940053466994%, mix: {open: 6, append: 50, redact: 1, insert: 4, remove: 24, move: 6, read: 12, changes: 1}}
faults:
  - {at: 15.725691479s, for: 52.080203847s, clock_drift: {nodes: [edge-2], ppm: 481ppm}}
  - {at: 55.006251576s, for: 37.829457452s, wipe: {nodes: [core-3], ago: 28.489805394s}}
  - {at: 1m4.303279442s, for: 157.60218ms, fsync_error: {nodes: [edge-3]}}
  - {at: 1m15.789984873s, for: 52.550714733s, restore: {nodes: [edge-2], ago: 38.674002316s, silent: true, memory: true, no_rtc: true}}
  - {at: 1m20.435819768s, for: 7.501745673s, pause: {nodes: [edge-1], suspend: true}}
expect: {converge: true}
