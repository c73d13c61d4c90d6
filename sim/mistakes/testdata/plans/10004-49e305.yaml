# Written by the simulator.
drawn: true
name: ""
shows: ""
length: 1m34.676437671s
settle: 4m
required: 0
messages: true
whole_spaces: true
retention: 8.124696427s
mixed: 88
timing: {}
nodes:
  - {core: core-1, drift: -43.5ppm}
  - {core: core-2, drift: -8ppm}
  - {core: core-3, drift: 43ppm}
  - {edge: edge-1, spaces: ["*"], drift: -23.5ppm, ntp: true, site: yard}
  - {edge: edge-2, spaces: ["*"], drift: 30ppm, ntp: true, site: shop}
  - {edge: edge-3, spaces: ["*"], drift: 8.25ppm, site: shop}
  - {edge: edge-4, spaces: ["*"], drift: -44.5ppm, join: 19.386528649s, site: shop}
  - {edge: edge-5, spaces: ["*"], drift: 4.5ppm, ntp: true, site: yard}
links:
  default: {delay: 2.191898ms, jitter: 1.867955ms, loss: 8.844250913239862%, duplicate: 7.537492611693067%, reorder: 13.24398469763764%, reorder_gap: 5}
time: {poll: 1.419879416s, servers: [{name: ntp-2, delay: 69.773682ms, jitter: 46.605025ms, conduct: lying, by: -15661h52m46.959025272s, from: 26.587737394s, for: 36.211386502s}, {name: ntp-1, delay: 99.817025ms, jitter: 9.620804ms}, {name: ntp-3, delay: 71.433442ms, jitter: 70.139447ms, loss: 5.042743896204067%}]}
workload: {clients: 6, sessions: 4, every: 2.486925988s, batch: 1, spaces: [default, store-42], roam: 27.62701734390852%, same: 98.52196863887398%, keyed: 54.22270996315084%, reuse: 27.681088478891647%, core: 37.736269874562445%, large: 10.033643512605254%, mix: {open: 6, append: 50, redact: 1, patch: 15, insert: 4, remove: 2, move: 6, read: 12, changes: 1}, ttl: 6.698803759s, at_cores: true}
faults:
  - {at: 4.445286595s, for: 12.97066675s, partition: {nodes: [core-2, core-3, edge-2]}}
  - {at: 8.535287123s, for: 51.527510173s, partition: {nodes: [edge-1, edge-4, edge-5], from: [core-1, core-2, core-3]}}
  - {at: 12.726020961s, for: 24.185245695s, partition: {nodes: [edge-1, edge-2, edge-4], from: [core-1, core-2, core-3]}}
  - {at: 17.044140037s, for: 29.017688968s, crash: {nodes: [edge-2]}}
  - {at: 29.190072064s, for: 8.923761898s, pause: {nodes: [core-1], suspend: true}}
  - {at: 31.797369752s, for: 508.014295ms, wipe: {nodes: [edge-2], ago: 18.836182981s}}
  - {at: 32.149558398s, for: 10.121093951s, crash: {nodes: [core-1, core-2, core-3]}}
  - {at: 33.97371602s, for: 46.345927215s, crash: {nodes: [edge-1]}}
  - {at: 50.169622982s, for: 7.71816811s, flap: {nodes: [edge-1], direction: to, up: 4.830446603s, down: 253.10826ms}}
  - {at: 52.339874699s, for: 20.327395146s, partition: {nodes: [edge-1]}}
  - {at: 1m4.998420786s, for: 33.434318204s, pause: {nodes: [edge-2]}}
  - {at: 1m9.240465621s, for: 38.386104223s, crash: {nodes: [edge-5]}}
  - {at: 1m9.517411708s, for: 8.704474813s, degrade: {nodes: [edge-1, edge-3], direction: from, delay: 95.395834ms, jitter: 514.883715ms, loss: {chance: 37.93414503767861%, correlation: 9.80685181262041%, keep_mean: true}, bandwidth: 92925B/s}}
  - {at: 1m14.695554377s, for: 4.326818721s, clock_step: {nodes: [core-2], by: 13h35m16.009854725s}}
  - {at: 1m15.625542509s, for: 6.262001751s, partition: {nodes: [edge-1, edge-2, edge-3, edge-4, edge-5], from: [core-1, core-2, core-3]}}
  - {at: 1m15.676498381s, clock_step: {nodes: [core-2], by: -13h35m16.009854725s}}
  - {at: 1m21.1010471s, for: 12.083550866s, degrade: {nodes: [edge-1, edge-3, edge-5], delay: 1.990235484s, jitter: 600.818034ms, loss: {chance: 6.821723762250365%, correlation: 23.903711081042167%, keep_mean: true}, bandwidth: 43623B/s}}
expect: {converge: true}
