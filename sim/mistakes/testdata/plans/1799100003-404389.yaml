# Written by the simulator.
drawn: true
name: ""
shows: ""
length: 1m41.758901934s
settle: 4m
required: 0
messages: false
whole_spaces: true
wide: 1
history: 10.905153671s
retention: 2.844302837s
mixed: 115
timing: {}
nodes:
  - {core: core-1, drift: 35.75ppm}
  - {core: core-2, drift: -47.25ppm}
  - {core: core-3, drift: -20ppm}
  - {edge: edge-1, guests: 4.363540279s, drift: 5.5ppm, site: yard}
  - {edge: edge-2, spaces: ["*"], drift: 28.5ppm, clock: 2190h0m51.377289347s, site: yard}
  - {edge: edge-3, guests: 7.845510025s, drift: -6.25ppm, ntp: true, site: shop}
  - {edge: edge-4, guests: 3.337314722s, drift: -26.75ppm, site: yard}
  - {edge: edge-5, spaces: ["*"], drift: -7.5ppm, compress: true, site: yard}
links:
  default: {delay: 38.698265ms, jitter: 13.591987ms}
  between:
    - {nodes: [edge-2], direction: to, delay: 317.87469ms, jitter: 217.300719ms, loss: 0.21404820880755794%}
    - {nodes: [edge-5], direction: to, delay: 454.617716ms, jitter: 18.313463ms, loss: 8.189625624803164%}
time: {poll: 1.02521835s, servers: [{name: ntp-2, delay: 1.721845ms, jitter: 1.243494ms, conduct: lying, by: -48.627056408s, from: 18.496107872s, for: 11.543519939s}, {name: ntp-3, delay: 32.529021ms, jitter: 22.295296ms, conduct: slowing, from: 21.035248463s, for: 26.700444216s}, {name: ntp-5, delay: 34.17906ms, jitter: 27.363805ms, loss: 23.337885956956855%}, {name: ntp-1, delay: 76.930522ms, jitter: 75.800386ms, loss: 4.441014985130837%}, {name: ntp-4, delay: 94.862063ms, jitter: 54.027471ms}]}
workload: {clients: 6, sessions: 5, every: 3.148920632s, batch: 1, spaces: [default, store-42], roam: 29.547592584331306%, same: 7.296219124571102%, keyed: 80.08753891896672%, core: 47.826948897973537%, large: 7.318698219074478%, after: 50%, mix: {open: 6, append: 50, edit: 8, redact: 8, patch: 15, add: 0, move: 6, erase: 5, read: 12}, at_cores: true}
faults:
  - {at: 6.257114995s, for: 1.733954146s, move_link: {nodes: [edge-4], to: [core-3]}}
  - {at: 12.7388057s, for: 12.452102494s, flap: {nodes: [core-3, edge-1, edge-2, edge-3, edge-5], direction: to, up: 481.593678ms, down: 767.642361ms}}
  - {at: 19.746601294s, for: 4.480439216s, clog: {nodes: [edge-4], from: [edge-1]}}
  - {at: 20.60443779s, for: 3.205561045s, partition: {nodes: [edge-4], from: [core-1, core-2, core-3]}}
  - {at: 26.856201152s, for: 11.01637378s, partition: {nodes: [edge-5], direction: from}}
  - {at: 55.867977185s, for: 1.842391711s, crash: {nodes: [core-3]}}
  - {at: 57.00798218s, for: 1.331569727s, stream_loss: {count: 71, cut: true}}
  - {at: 57.247509219s, for: 36.906892406s, move_link: {nodes: [edge-3], to: [core-2]}}
  - {at: 58.643552173s, for: 6.288475176s, partition: {nodes: [edge-2]}}
  - {at: 1m1.094712147s, for: 58.765514797s, partition: {nodes: [edge-1, edge-2, edge-3, edge-4, edge-5], from: [core-1, core-2, core-3]}}
  - {at: 1m3.111890603s, for: 35.683936565s, partition: {nodes: [edge-1, edge-2, edge-3, edge-4], from: [core-1, core-2, core-3]}}
  - {at: 1m3.52891036s, for: 26.209367528s, partition: {nodes: [core-1, core-2, core-3], direction: to}}
  - {at: 1m22.74306986s, for: 4.429240535s, partition: {nodes: [edge-3], direction: to}}
  - {at: 1m28.056033584s, for: 2.841904312s, clog: {nodes: [core-3, edge-4], from: [edge-2], direction: from}}
  - {at: 1m31.834954947s, for: 2.61481041s, wipe: {nodes: [edge-2], ago: 52.659149304s, silent: true}}
expect: {converge: true}
