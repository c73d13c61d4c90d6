# Written by the simulator.
drawn: true
name: ""
shows: ""
length: 2m1.020354398s
settle: 8m
required: 0
messages: false
small_limits: true
identities: true
pack_frames: true
timing: {}
nodes:
  - {core: eu-1, region: eu}
  - {core: us-1, region: us}
  - {edge: edge-1, spaces: [patients], region: eu}
  - {edge: edge-2, spaces: ["*"], ntp: true, region: us}
  - {edge: edge-3, spaces: ["*"], compress: true, region: eu}
  - {edge: edge-4, spaces: [store-42], region: us}
  - {edge: edge-5, spaces: [store-42], ntp: true, region: eu}
links:
  default: {delay: 1.301079ms, jitter: 945.162µs}
time: {poll: 2.40596935s, servers: [{name: ntp-1, delay: 11.289461ms, jitter: 2.994813ms, loss: 13.70550202806374%}, {name: ntp-2, delay: 52.744196ms, jitter: 40.801707ms, loss: 2.3189530517321245%}, {name: ntp-3, delay: 45.597427ms, jitter: 9.230829ms}, {name: ntp-4, delay: 4.43667ms, jitter: 50.357µs}, {name: ntp-5, delay: 54.480285ms, jitter: 47.830241ms}]}
workload: {clients: 4, sessions: 4, every: 2.420407087s, batch: 1, spaces: [default, store-42, patients], roam: 9.935314532773398%, same: 66.4885773856497%, keyed: 82.15529474464263%, core: 34.020571967122815%, remote: 82.64518123671705%, mix: {append: 50, edit: 5, patch: 15, add: 6, remove: 2, move: 3, read: 12, changes: 1}, ttl: 46.152774229s, at_cores: true}
place:
  - {spaces: "*", in: [us, eu]}
  - {spaces: patients, in: [eu], pin: true}
  - {at: 36.710268194s, remove: us}
faults:
  - {at: 2.879225795s, for: 59.593144181s, crash: {nodes: [edge-3]}}
  - {at: 5.710847763s, for: 34.3470346s, partition: {nodes: [edge-1, edge-2, us-1], direction: from}}
  - {at: 22.979961915s, for: 18.941984151s, partition: {nodes: [edge-3, edge-4, edge-5], from: [edge-1]}}
  - {at: 28.421186876s, for: 771.719223ms, partition: {nodes: [edge-1, edge-2, edge-3, edge-5, us-1]}}
  - {at: 31.710156762s, leave: {nodes: [us-1]}}
  - {at: 35.536542061s, for: 18.996476924s, pause: {nodes: [edge-5]}}
  - {at: 37.577991033s, for: 1m23.219127205s, partition: {nodes: [us-1], from: [edge-1]}}
  - {at: 37.912161461s, for: 11.711904559s, stop: {nodes: [edge-3]}}
  - {at: 46.184268054s, for: 44.089826067s, stop: {nodes: [us-1]}}
  - {at: 1m13.610688671s, for: 26.213116816s, crash: {nodes: [edge-1]}}
  - {at: 1m26.229352412s, for: 2.763067578s, partition: {nodes: [edge-1, edge-2, edge-4, us-1], direction: from}}
  - {at: 1m38.369916996s, for: 38.899052774s, pause: {nodes: [us-1], suspend: true}}
  - {at: 1m55.186507525s, for: 13.640906057s, lose_synced: {nodes: [edge-4], ago: 2.615024762s}}
  - {at: 1m55.847400454s, for: 24.281852933s, crash: {nodes: [edge-1]}}
  - {at: 1m59.330267349s, for: 14.203437645s, restore: {nodes: [edge-4], ago: 9.073685112s}}
expect: {converge: true}
