# Written by the simulator.
drawn: true
name: ""
shows: ""
length: 2m14.640927667s
settle: 8m
required: 0
messages: true
identities: true
spread_leaders: true
labels: 20
timing: {}
nodes:
  - {core: eu-1, region: eu}
  - {core: eu-2, region: eu}
  - {core: eu-3, region: eu}
  - {core: us-1, region: us}
  - {core: us-2, region: us}
  - {core: us-3, region: us}
  - {core: ap-1, region: ap}
  - {edge: edge-1, spaces: [patients], region: eu}
  - {edge: edge-2, region: us}
  - {edge: edge-3, region: ap}
  - {edge: edge-4, compress: true, region: eu}
  - {edge: edge-5, region: us}
links:
  default: {delay: 38.786945ms, jitter: 13.48895ms}
workload: {clients: 6, sessions: 1, every: 4.03922783s, batch: 1, spaces: [default, store-42, patients], roam: 4.3300335678463954%, same: 69.23736871567112%, keyed: 32.013961579305583%, core: 46.36066995298331%, remote: 34.427999037629786%, large: 4.927776235817228%, mix: {append: 50, edit: 5, redact: 1, add: 6, insert: 4, remove: 2, move: 3, read: 12}, at_cores: true}
place:
  - {spaces: "*", in: [eu, ap, us]}
  - {spaces: patients, in: [eu], pin: true}
  - {spaces: "store-*", in: [us, ap, eu]}
  - {at: 25.326604121s, spaces: vault-7, in: [us], by: us}
  - {at: 25.326604121s, spaces: store-42, in: [us], by: us}
  - {at: 25.326604121s, spaces: archive, in: [us], by: us}
  - {at: 25.326604121s, spaces: hr, in: [us], pin: true, by: us}
  - {at: 25.326604121s, spaces: "vault-*", in: [us], by: us}
  - {at: 40.072596914s, remove: us}
  - {at: 40.072596914s, spaces: "vault-*", in: [eu], pin: true}
  - {at: 1m19.290802063s, spaces: "store-*", in: [us, eu]}
  - {at: 2m2.486606035s, spaces: store-42, in: [us, ap, eu]}
faults:
  - {at: 3.869789978s, for: 14.166519678s, crash: {nodes: [ap-1]}}
  - {at: 8.949152224s, for: 52.991139385s, stop: {nodes: [edge-1]}}
  - {at: 19.326604121s, for: 24.970710903s, partition: {nodes: [us-1, us-2, us-3], from: [eu-1, eu-2, eu-3, ap-1]}}
  - {at: 20.280783176s, for: 7.967425218s, pause: {nodes: [edge-4], suspend: true}}
  - {at: 20.377266072s, for: 22.399005334s, slow_disk: {nodes: [edge-1], by: 2.806300864s}}
  - {at: 24.474737584s, for: 15.98786484s, crash: {nodes: [edge-5]}}
  - {at: 45.35130626s, for: 162.12328ms, crash: {nodes: [edge-3]}}
  - {at: 59.619377285s, for: 13.587669716s, lose_synced: {nodes: [edge-1], ago: 34.782101035s}}
  - {at: 1m22.238333751s, for: 47.777260957s, pause: {nodes: [edge-2]}}
  - {at: 1m44.673798287s, for: 7.08077373s, crash: {nodes: [ap-1]}}
  - {at: 1m54.822586711s, for: 7.969106788s, crash: {nodes: [edge-5]}}
  - {at: 2m5.088956314s, for: 9.854606253s, stop: {nodes: [edge-5]}}
  - {at: 2m6.789154489s, for: 15.172191732s, slow_disk: {nodes: [ap-1], by: 231.672082ms}}
  - {at: 2m13.640927667s, leave: {nodes: [us-1, us-2, us-3]}}
expect: {converge: true}
