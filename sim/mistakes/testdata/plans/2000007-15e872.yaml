# Written by the simulator.
drawn: true
name: ""
shows: ""
length: 2m27.560259746s
settle: 8m
required: 0
messages: false
small_limits: true
identities: true
pack_frames: true
spread_leaders: true
mixed: 45
timing: {}
nodes:
  - {core: eu-1, region: eu}
  - {core: us-1, region: us}
  - {core: ap-1, region: ap}
  - {edge: edge-1, spaces: [patients], region: eu}
  - {edge: edge-2, spaces: [store-42], compress: true, region: us}
  - {edge: edge-3, spaces: [store-42], ntp: true, region: ap}
  - {edge: edge-4, spaces: [store-42], region: eu}
  - {edge: edge-5, spaces: ["*"], compress: true, region: us}
links:
  default: {delay: 9.036588ms, jitter: 4.927211ms}
time: {poll: 1.199148478s, servers: [{name: ntp-1, delay: 22.313687ms, jitter: 22.313687ms, conduct: mute, from: 1m6.825856816s, for: 2m13.64760351s}, {name: ntp-2, delay: 47.901302ms, jitter: 711.241µs, conduct: mute, from: 51.884262148s, for: 41.435904154s}, {name: ntp-3, delay: 130.913161ms, jitter: 130.913161ms, loss: 6.027827041422185%, conduct: lying, by: -166.200956ms}]}
workload: {clients: 5, sessions: 3, every: 3.689006493s, batch: 4, spaces: [default, store-42, patients], roam: 23.849858148835576%, same: 11.792483926865294%, keyed: 74.73546317201165%, core: 26.11622735919821%, remote: 85.72518748897247%, large: 4.6437198491750036%, mix: {append: 50, edit: 5, redact: 1, patch: 15, add: 6, insert: 4, remove: 2, erase: 1, read: 12, changes: 1}, at_cores: true}
place:
  - {spaces: "*", in: [ap, eu, us]}
  - {spaces: patients, in: [eu], pin: true}
  - {at: 42.049534281s, spaces: "vault-*", in: [us], by: us}
  - {at: 42.049534281s, spaces: store-42, in: [us], by: us}
  - {at: 42.049534281s, spaces: vault-7, in: [us], by: us}
  - {at: 42.049534281s, spaces: archive, in: [us], by: us}
  - {at: 49.209875514s, remove: us}
  - {at: 49.209875514s, spaces: "vault-*", in: [eu], pin: true}
faults:
  - {at: 7.766144942s, for: 11.765440614s, permanent: true, leave: {nodes: [edge-4]}}
  - {at: 9.998502267s, for: 1.601682827s, stop: {nodes: [edge-1]}}
  - {at: 31.349951813s, retire: {nodes: [edge-1]}}
  - {at: 36.049534281s, for: 43.706420415s, partition: {nodes: [us-1], from: [eu-1, ap-1]}}
  - {at: 51.335759137s, for: 1.678440625s, clog: {nodes: [edge-1, edge-3, us-1]}}
  - {at: 1m3.496116805s, for: 4.901522521s, fsync_error: {nodes: [edge-2]}}
  - {at: 1m21.124006397s, for: 1m12.248584464s, wipe: {nodes: [edge-5], ago: 32.91871088s, silent: true}}
  - {at: 2m5.011237826s, for: 13.318847288s, clog: {nodes: [edge-1, edge-2, edge-4, edge-5, us-1]}}
  - {at: 2m9.173729964s, for: 20.707159727s, stop: {nodes: [edge-3]}}
  - {at: 2m26.560259746s, leave: {nodes: [us-1]}}
expect: {converge: true}
