# Written by the simulator.
drawn: true
name: ""
shows: ""
length: 1m28.757131968s
settle: 4m
required: 0
messages: true
window: 2
pack_frames: true
whole_spaces: true
retention: 12.026835038s
timing: {}
nodes:
  - {core: core-1, drift: -30.75ppm}
  - {core: core-2, drift: 44ppm}
  - {core: core-3, drift: -19.75ppm}
  - {edge: edge-1, spaces: ["*"], drift: -44.25ppm, clock: -1h54m58.147796428s, ntp: true}
  - {edge: edge-2, spaces: ["*"], drift: -27.75ppm, compress: true}
  - {edge: edge-3, spaces: ["*"], drift: 4.25ppm}
  - {edge: edge-4, spaces: ["*"], drift: -46.5ppm, ntp: true}
  - {edge: edge-5, spaces: ["*"], drift: 32.5ppm}
links:
  default: {delay: 24.474285ms, jitter: 11.407067ms, loss: 5.401117334383172%, reorder: 5.870275545075818%, reorder_gap: 4, corrupt: 1.1822736451764683%}
time: {poll: 1.000008155s, servers: [{name: ntp-1, delay: 45.023402ms, jitter: 43.273781ms}, {name: ntp-2, delay: 8.968739ms, jitter: 4.608191ms}, {name: ntp-3, delay: 22.799891ms, jitter: 9.494581ms}, {name: ntp-4, delay: 7.702066ms, jitter: 2.73958ms, loss: 3.660412754792275%}]}
workload: {clients: 6, sessions: 2, every: 7.526047616s, batch: 4, spaces: [default, store-42], roam: 27.415061232673305%, same: 80.50562899570044%, keyed: 77.38445538044704%, core: 39.71145374045917%, mix: {open: 6, append: 50, edit: 5, redact: 1, add: 6, insert: 4, remove: 2, move: 36, read: 12}}
faults:
  - {at: 596.279589ms, for: 35.047770306s, bit_flip: {nodes: [edge-5], class: any}}
  - {at: 11.337413621s, for: 14.68687583s, partition: {nodes: [core-2, edge-2, edge-3, edge-4], from: [edge-5]}}
  - {at: 12.721315667s, for: 3.649492953s, bit_flip: {nodes: [core-2], class: op}}
  - {at: 16.058573288s, for: 31.922375192s, bit_flip: {nodes: [core-2], class: session}}
  - {at: 21.540508866s, for: 134.570524ms, clock_step: {nodes: [edge-4], by: 36.06952ms}}
  - {at: 22.247562075s, for: 3.25474632s, bit_flip: {nodes: [edge-5], class: op}}
  - {at: 29.949424634s, for: 38.057156997s, bit_flip: {nodes: [edge-4], class: op}}
  - {at: 35.761761428s, for: 20.063294289s, bit_flip: {nodes: [core-2], class: session}}
  - {at: 36.374426879s, for: 10.118381524s, bit_flip: {nodes: [edge-3], class: op}}
  - {at: 36.76524563s, for: 13.618532346s, bit_flip: {nodes: [edge-2], class: session}}
  - {at: 47.051434475s, for: 426.019261ms, bit_flip: {nodes: [edge-5], class: session}}
  - {at: 48.472922392s, for: 9.484321826s, bit_flip: {nodes: [edge-4], class: session}}
  - {at: 50.284728899s, for: 104.164798ms, bit_flip: {nodes: [edge-3], class: session}}
  - {at: 58.463852745s, for: 156.815097ms, bit_flip: {nodes: [edge-3], class: session}}
  - {at: 58.780761098s, for: 3.009582137s, bit_flip: {nodes: [edge-4], class: session}}
  - {at: 58.890962781s, for: 1.629857999s, bit_flip: {nodes: [edge-3], class: session}}
  - {at: 59.109126338s, for: 13.211698826s, crash: {nodes: [core-1, core-2, core-3]}}
  - {at: 1m0.839471825s, for: 1.346814634s, bit_flip: {nodes: [edge-3], class: session}}
  - {at: 1m2.535914734s, for: 9.01201943s, restore: {nodes: [edge-2], ago: 18.494962649s, silent: true, memory: true, no_rtc: true}}
  - {at: 1m8.431052799s, for: 29.613919734s, crash: {nodes: [edge-5]}}
  - {at: 1m9.063171318s, for: 3.736211741s, bit_flip: {nodes: [edge-4], class: session}}
  - {at: 1m9.167516423s, for: 946.56415ms, bit_flip: {nodes: [edge-3], class: op}}
  - {at: 1m10.016180085s, for: 11.384690962s, partition: {nodes: [core-1, core-3, edge-1, edge-2, edge-3, edge-4, edge-5], direction: to}}
  - {at: 1m10.377372425s, for: 3.120846934s, move_link: {nodes: [edge-1], to: [core-3]}}
  - {at: 1m11.114563498s, for: 17.161381016s, bit_flip: {nodes: [core-2], class: session}}
  - {at: 1m18.036343878s, for: 6.355583281s, bit_flip: {nodes: [edge-2], class: session}}
  - {at: 1m18.638968487s, for: 3.640473382s, disk_reserve: {nodes: [edge-5]}}
  - {at: 1m20.199468321s, for: 11.636659301s, bit_flip: {nodes: [edge-5], class: session}}
  - {at: 1m20.438179765s, for: 34.211525001s, clock_step: {nodes: [edge-2], by: 57.960696541s}}
  - {at: 1m24.816658507s, clock_step: {nodes: [edge-2], by: -57.960696541s}}
expect: {converge: true}
