# Written by the simulator.
drawn: true
name: ""
shows: ""
length: 1m54.63108837s
settle: 4m
required: 0
messages: false
window: 1
whole_spaces: true
erase_within: 13.071169858s
timing: {}
nodes:
  - {core: core-1, drift: -37.25ppm}
  - {core: core-2, drift: -49ppm}
  - {core: core-3, drift: -31.75ppm}
  - {edge: edge-1, drift: 20.25ppm, ntp: true}
  - {edge: edge-2, spaces: ["*"], drift: 18.75ppm}
  - {edge: edge-3, drift: -26ppm}
  - {edge: edge-4, drift: 36ppm, ntp: true}
  - {edge: edge-5, drift: -12.5ppm, ntp: true, join: 12.653255566s, compress: true}
links:
  default: {delay: 58.026487ms, jitter: 39.294629ms, loss: 3.652370647583219%, duplicate: 8.299920214992235%, corrupt: 1.6700610878400815%}
time: {poll: 1.031624973s, servers: [{name: ntp-3, delay: 56.01489ms, jitter: 64.775108ms, conduct: lying, by: 63.615726ms, from: 52.797127672s, for: 1m14.765083453s}, {name: ntp-2, delay: 116.936926ms, jitter: 116.936926ms}, {name: ntp-1, delay: 39.383205ms, jitter: 6.033115ms, conduct: mute, from: 37.541616359s, for: 16.536702926s}]}
workload: {clients: 4, sessions: 4, every: 2.450095392s, batch: 1, spaces: [default, store-42], roam: 18.277630588200763%, same: 57.06725432650596%, keyed: 28.97500045122837%, if_match: 17.959853429467806%, core: 36.17878594566025%, mix: {append: 50, redact: 1, patch: 15, add: 6, remove: 2, move: 3, read: 12}}
faults:
  - {at: 143.259088ms, for: 2.245287337s, clock_step: {nodes: [edge-2], by: -46.727215314s}}
  - {at: 11.454041021s, for: 56.953377888s, clock_step: {nodes: [core-2], by: 23h42m31.076927567s}}
  - {at: 51.115631919s, permanent: true, revoke: {nodes: [edge-5], from: [core-1]}}
  - {at: 56.755374989s, for: 11.958269023s, fsync_error: {nodes: [core-2]}}
  - {at: 1m5.686056419s, for: 1s, stream_away: {}}
  - {at: 1m5.686056419s, for: 3.192734351s, wipe: {nodes: [core-1, core-2, core-3]}}
  - {at: 1m32.164128437s, clock_step: {nodes: [edge-2], by: 46.727215314s}}
  - {at: 1m34.437860473s, for: 6.367524963s, upgrade: {nodes: [edge-1]}}
  - {at: 1m48.557516074s, for: 16.706871827s, disk_reserve: {nodes: [core-1]}}
expect: {converge: true}
