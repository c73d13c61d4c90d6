# Written by the simulator.
drawn: true
name: ""
shows: ""
length: 1m21.678588067s
settle: 4m
required: 0
messages: false
spread_leaders: true
whole_spaces: true
retention: 2.051897627s
timing: {}
nodes:
  - {core: core-1, drift: 16.5ppm}
  - {core: core-2, drift: -40.25ppm}
  - {core: core-3, drift: 41.75ppm}
  - {edge: edge-1, guests: 2.182024161s, drift: 11.75ppm, ntp: true}
  - {edge: edge-2, guests: 6.725403148s, drift: -15.5ppm, ntp: true, compress: true}
  - {edge: edge-3, guests: 3.164716064s, drift: -1.75ppm, clock: 19546h40m11.723298562s, ntp: true, join: 43.212491516s}
  - {edge: edge-4, guests: 55.805517541s, drift: -40.75ppm, ntp: true, join: 1m5.566311466s, compress: true}
  - {edge: edge-5, drift: 9ppm, ntp: true, compress: true}
links:
  default: {delay: 104.249963ms, jitter: 77.538492ms}
  between:
    - {nodes: [edge-3], direction: from, delay: 167.789699ms, jitter: 81.46203ms, loss: 6.631543710689905%}
    - {nodes: [edge-4], direction: from, delay: 575.099899ms, jitter: 311.294814ms, loss: 8.208371862623925%, bandwidth: 93214B/s}
time: {poll: 11.57113316s, servers: [{name: ntp-1, delay: 88.861388ms, jitter: 58.517744ms}, {name: ntp-2, delay: 1.352535ms, jitter: 1.181153ms}, {name: ntp-3, delay: 49.641504ms, jitter: 12.896945ms}]}
workload: {clients: 3, sessions: 6, every: 6.307554056s, batch: 3, spaces: [default, store-42], roam: 40.52474241664763%, same: 89.36969517087262%, keyed: 5.916574329851054%, reuse: 6.908703948093602%, core: 9.49998131917913%, mix: {open: 6, append: 50, edit: 5, patch: 15, add: 6, insert: 4, move: 6, read: 12, changes: 1}, ttl: 20.09243962s}
faults:
  - {at: 4.557599532s, for: 9.209095395s, bit_flip: {nodes: [core-1], class: op}}
  - {at: 12.58635342s, for: 10.801274602s, pause: {nodes: [edge-3]}}
  - {at: 27.014880229s, for: 789.35768ms, stream_away: {}}
  - {at: 31.331972467s, for: 5.7464298s, slow_disk: {nodes: [edge-4], by: 706.362391ms}}
  - {at: 39.147201762s, for: 7.671178422s, clock_drift: {nodes: [core-3], ppm: 659ppm}}
  - {at: 50.852772768s, for: 38.098179218s, wipe_streams: {nodes: [core-1], ago: 40.283555242s}}
  - {at: 50.981491637s, for: 37.485972121s, stop: {nodes: [edge-3]}}
  - {at: 51.494465562s, for: 9.925163366s, partition: {nodes: [core-2], from: [edge-1], direction: to}}
  - {at: 55.270804821s, for: 385.78871ms, slow_disk: {nodes: [core-3], by: 2.576286709s}}
  - {at: 1m3.506291944s, for: 24.608338878s, clog: {nodes: [edge-2], from: [edge-2], direction: from}}
  - {at: 1m3.908233518s, for: 29.166038304s, partition: {nodes: [core-1, core-3, edge-1, edge-2, edge-3, edge-4, edge-5]}}
  - {at: 1m4.09419543s, for: 1.211605896s, stop: {nodes: [edge-1]}}
  - {at: 1m10.445452483s, for: 5.896913939s, partition: {nodes: [edge-2]}}
expect: {converge: true}
