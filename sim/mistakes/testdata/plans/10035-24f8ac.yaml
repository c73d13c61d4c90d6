# Written by the simulator.
drawn: true
name: ""
shows: ""
length: 1m7.606476532s
settle: 4m
required: 0
messages: false
whole_spaces: true
erase_within: 30.319767241s
mixed: 82
timing: {}
nodes:
  - {core: core-1, drift: -48.75ppm}
  - {core: core-2, drift: 1ppm}
  - {core: core-3, drift: -23.25ppm}
  - {edge: edge-1, spaces: ["*"], drift: 21.25ppm, ntp: true, compress: true}
  - {edge: edge-2, drift: 18.5ppm, ntp: true}
  - {edge: edge-3, spaces: ["*"], drift: -38.5ppm, ntp: true, compress: true, site: kiosk}
  - {edge: edge-4, drift: -44.75ppm, ntp: true, compress: true, site: kiosk}
  - {edge: edge-5, spaces: ["*"], drift: 4ppm, ntp: true}
links:
  default: {delay: 7.410715ms, jitter: 3.239444ms}
time: {poll: 1.426798443s, servers: [{name: ntp-3, delay: 3.429349ms, jitter: 3.078732ms, conduct: slowing, from: 11.526013837s, for: 13.376827129s}, {name: ntp-1, delay: 67.039858ms, jitter: 16.596086ms}, {name: ntp-2, delay: 17.58404ms, jitter: 7.283956ms}]}
workload: {clients: 4, sessions: 1, every: 1.615409054s, batch: 4, roam: 6.674992708827988%, same: 46.0628989594732%, keyed: 94.16873043000182%, if_match: 1.4133756051561884%, core: 15.976761463187777%, large: 12.62460275304828%, mix: {append: 50, edit: 5, redact: 12, add: 6, insert: 4, remove: 2, read: 12, changes: 1}}
calls:
  - {at: 392.878518ms, client: typist1, node: edge-5, text: s0, space: default, target: 1, keyed: true}
  - {at: 789.574831ms, client: typist1, node: edge-5, text: s0, space: default, target: 1, keyed: true}
  - {at: 828.163373ms, client: typist0, node: edge-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 1.032652356s, client: typist1, node: edge-5, text: s0, space: default, keyed: true}
  - {at: 1.048886637s, client: typist1, node: edge-5, text: s0, space: default, target: 1, keyed: true, retries: [{after: 3.443s, always: true}, {after: 7.833s}]}
  - {at: 1.861739591s, client: typist2, node: edge-3, text: s0, space: default, target: 1, keyed: true, retries: [{after: 6.562s}, {after: 13.712s}]}
  - {at: 3.077253452s, client: typist2, node: edge-3, text: s0, space: default, keyed: true, retries: [{after: 6.016s}]}
  - {at: 3.22826479s, client: typist0, node: edge-1, text: s0, space: default, target: 1, keyed: true, retries: [{after: 4.997s}]}
  - {at: 3.31004739s, client: typist0, node: edge-1, text: s0, space: default, keyed: true}
  - {at: 4.793056346s, client: typist2, node: edge-3, text: s0, space: default, keyed: true, retries: [{after: 2.582s}]}
  - {at: 5.133759407s, client: typist0, node: edge-1, text: s0, space: default, keyed: true}
  - {at: 6.471397218s, client: typist2, node: edge-3, text: s0, space: default, keyed: true}
  - {at: 7.079441451s, client: typist0, node: edge-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 7.119371992s, client: typist2, node: edge-3, text: s0, space: default, keyed: true}
  - {at: 8.595189953s, client: typist0, node: edge-1, text: s0, space: default, keyed: true}
  - {at: 8.845869496s, client: typist2, node: edge-3, text: s0, space: default, target: 1, keyed: true}
  - {at: 9.124166857s, client: typist0, node: edge-1, text: s0, space: default, keyed: true}
  - {at: 9.286417059s, client: typist1, node: edge-5, text: s0, space: default, keyed: true}
  - {at: 9.33092662s, client: typist0, node: edge-1, text: s0, space: default, keyed: true}
  - {at: 9.355742675s, client: typist1, node: edge-5, text: s0, space: default, target: 1, keyed: true}
  - {at: 9.368700927s, client: typist2, node: edge-3, text: s0, space: default, target: 1, keyed: true}
  - {at: 9.567867895s, client: typist2, node: edge-3, text: s0, space: default, target: 1, keyed: true}
  - {at: 11.333940996s, client: typist1, node: edge-5, text: s0, space: default, target: 1, keyed: true}
  - {at: 11.51129449s, client: typist0, node: edge-1, text: s0, space: default, keyed: true}
  - {at: 12.149930923s, client: typist1, node: edge-5, text: s0, space: default, keyed: true}
  - {at: 12.564446436s, client: typist1, node: edge-5, text: s0, space: default, target: 1, keyed: true}
  - {at: 12.89167532s, client: typist0, node: edge-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 13.401237843s, client: typist2, node: edge-3, text: s0, space: default, target: 1, keyed: true, retries: [{after: 3.023s}]}
  - {at: 13.825933254s, client: typist0, node: edge-1, text: s0, space: default, keyed: true, retries: [{after: 707ms}]}
  - {at: 14.934154103s, client: typist2, node: edge-3, text: s0, space: default, keyed: true}
  - {at: 15.918725525s, client: typist2, node: edge-3, text: s0, space: default, keyed: true, retries: [{after: 7.236s, node: edge-2}, {after: 14.712s}]}
  - {at: 16.404490596s, client: typist1, node: edge-5, text: s0, space: default, target: 1, keyed: true}
  - {at: 16.923603226s, client: typist0, node: edge-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 17.229731664s, client: typist1, node: edge-5, text: s0, space: default, target: 1, keyed: true, retries: [{after: 5.842s, always: true}]}
  - {at: 17.688083912s, client: typist2, node: edge-3, text: s0, space: default, target: 1, keyed: true}
  - {at: 17.693607681s, client: typist0, node: edge-1, text: s0, space: default, keyed: true}
  - {at: 18.608210307s, client: typist1, node: edge-5, text: s0, space: default, target: 1, keyed: true}
  - {at: 20.395723354s, client: kiosk, node: edge-3, open: kiosk, space: default}
  - {at: 20.464915119s, client: typist0, node: edge-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 20.975849253s, client: kiosk, node: edge-3, append: kiosk, space: default, bytes: 2474}
  - {at: 21.575468154s, client: kiosk, node: edge-3, append: kiosk, space: default, bytes: 6566}
  - {at: 21.955238818s, client: kiosk, node: edge-3, append: kiosk, space: default, bytes: 92}
  - {at: 23.091959238s, client: typist0, node: edge-1, text: s0, space: default, target: 1, keyed: true, retries: [{after: 2.954s}, {after: 10.097s, node: edge-5}]}
  - {at: 24.109778174s, client: typist1, node: edge-5, text: s0, space: default, target: 1, keyed: true}
  - {at: 24.583613969s, client: typist0, node: edge-1, text: s0, space: default, keyed: true}
  - {at: 24.697711954s, client: typist1, node: edge-5, text: s0, space: default, target: 1, keyed: true, retries: [{after: 2.352s, node: edge-2}]}
  - {at: 25.345689409s, client: typist1, node: edge-5, text: s0, space: default, keyed: true}
  - {at: 25.933646688s, client: typist0, node: edge-1, text: s0, space: default, keyed: true}
  - {at: 26.459984598s, client: typist2, node: edge-3, text: s0, space: default, keyed: true, retries: [{after: 6.266s, always: true}]}
  - {at: 26.826747974s, client: typist2, node: edge-3, text: s0, space: default, keyed: true}
  - {at: 27.01558788s, client: typist1, node: edge-5, text: s0, space: default, target: 1, keyed: true}
  - {at: 27.219207046s, client: typist0, node: edge-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 27.585679266s, client: typist2, node: edge-3, text: s0, space: default, target: 1, keyed: true}
  - {at: 27.617909425s, client: typist1, node: edge-5, text: s0, space: default, keyed: true}
  - {at: 27.772982555s, client: typist2, node: edge-3, text: s0, space: default, target: 1, keyed: true}
  - {at: 29.054133857s, client: typist2, node: edge-3, text: s0, space: default, keyed: true, retries: [{after: 4.024s}, {after: 9.308s, always: true}]}
  - {at: 29.111990351s, client: typist0, node: edge-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 29.998573448s, client: typist0, node: edge-1, text: s0, space: default, keyed: true}
  - {at: 31.394142577s, client: typist2, node: edge-3, text: s0, space: default, keyed: true, retries: [{after: 5.242s}, {after: 14.201s, node: edge-4}]}
  - {at: 31.696400926s, client: typist1, node: edge-5, text: s0, space: default, keyed: true, retries: [{after: 4.11s}]}
  - {at: 33.482112076s, client: typist1, node: edge-5, text: s0, space: default, keyed: true}
  - {at: 33.7003686s, client: typist2, node: edge-3, text: s0, space: default, target: 1, keyed: true, retries: [{after: 4.071s}, {after: 9.145s}]}
  - {at: 34.395527516s, client: typist2, node: edge-3, text: s0, space: default, keyed: true, retries: [{after: 1.401s}, {after: 5.688s, always: true}]}
  - {at: 34.906056866s, client: typist0, node: edge-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 35.175677553s, client: typist0, node: edge-1, text: s0, space: default, keyed: true}
  - {at: 35.606453961s, client: typist2, node: edge-3, text: s0, space: default, target: 1, keyed: true}
  - {at: 37.461170714s, client: typist1, node: edge-5, text: s0, space: default, keyed: true}
  - {at: 37.542597663s, client: typist1, node: edge-5, text: s0, space: default, keyed: true}
  - {at: 37.753351039s, client: typist1, node: edge-5, text: s0, space: default, target: 1, keyed: true}
  - {at: 38.536543297s, client: typist0, node: edge-1, text: s0, space: default, keyed: true}
  - {at: 39.243178789s, client: typist0, node: edge-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 40.283843443s, client: typist2, node: edge-3, text: s0, space: default, target: 1, keyed: true}
  - {at: 40.652886438s, client: typist0, node: edge-1, text: s0, space: default, keyed: true}
  - {at: 41.436161528s, client: typist0, node: edge-1, text: s0, space: default, keyed: true, retries: [{after: 273ms}]}
  - {at: 42.030058386s, client: typist0, node: edge-1, text: s0, space: default, keyed: true}
  - {at: 43.375554053s, client: typist2, node: edge-3, text: s0, space: default, target: 1, keyed: true}
  - {at: 43.469797008s, client: typist0, node: edge-1, text: s0, space: default, keyed: true}
  - {at: 45.577766606s, client: typist1, node: edge-5, text: s0, space: default, keyed: true}
  - {at: 45.89699854s, client: typist0, node: edge-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 45.901508993s, client: typist2, node: edge-3, text: s0, space: default, keyed: true}
  - {at: 46.985494173s, client: typist1, node: edge-5, text: s0, space: default, keyed: true}
  - {at: 48.033995043s, client: typist1, node: edge-5, text: s0, space: default, keyed: true}
  - {at: 48.445508952s, client: typist1, node: edge-5, text: s0, space: default, keyed: true}
  - {at: 48.842643529s, client: typist2, node: edge-3, text: s0, space: default, keyed: true}
  - {at: 50.179630893s, client: typist0, node: edge-2, text: s0, space: default, keyed: true}
  - {at: 50.296402515s, client: typist0, node: edge-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 50.558997333s, client: typist2, node: edge-3, text: s0, space: default, keyed: true}
  - {at: 51.050543767s, client: typist0, node: edge-2, text: s0, space: default, keyed: true, retries: [{after: 6.209s, always: true}, {after: 12.508s}]}
  - {at: 51.293129989s, client: typist0, node: edge-2, text: s0, space: default, keyed: true}
  - {at: 51.751995766s, client: typist0, node: edge-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 51.807727574s, client: typist1, node: edge-5, text: s0, space: default, keyed: true}
  - {at: 52.294297812s, client: typist2, node: edge-3, text: s0, space: default, target: 1, keyed: true}
  - {at: 53.294523818s, client: typist2, node: edge-3, text: s0, space: default, target: 1, keyed: true, retries: [{after: 666ms}]}
  - {at: 53.370796792s, client: typist0, node: edge-2, text: s0, space: default, keyed: true, retries: [{after: 7.617s}, {after: 8.82s}]}
  - {at: 53.747530675s, client: typist1, node: edge-5, text: s0, space: default, target: 1, keyed: true}
  - {at: 54.421185031s, client: typist0, node: edge-2, text: s0, space: default, keyed: true}
  - {at: 55.310546531s, client: typist1, node: edge-5, text: s0, space: default, target: 1, keyed: true}
  - {at: 55.861590559s, client: typist2, node: edge-3, text: s0, space: default, target: 1, keyed: true}
  - {at: 55.935757915s, client: typist1, node: edge-5, text: s0, space: default, target: 1, keyed: true}
  - {at: 56.130101611s, client: typist1, node: edge-5, text: s0, space: default, target: 1, keyed: true}
  - {at: 56.322450415s, client: typist1, node: edge-5, text: s0, space: default, target: 1, keyed: true}
  - {at: 57.213952487s, client: typist1, node: edge-5, text: s0, space: default, target: 1, keyed: true, retries: [{after: 5.874s, always: true}]}
  - {at: 57.62135628s, client: typist1, node: edge-5, text: s0, space: default, target: 1, keyed: true, retries: [{after: 518ms, always: true}]}
  - {at: 57.650739602s, client: typist1, node: edge-5, text: s0, space: default, target: 1, keyed: true}
  - {at: 57.789141658s, client: typist1, node: edge-5, text: s0, space: default, target: 1, keyed: true}
  - {at: 57.821816259s, client: typist1, node: edge-5, text: s0, space: default, target: 1, keyed: true}
  - {at: 58.006057862s, client: typist1, node: edge-5, text: s0, space: default, keyed: true}
  - {at: 58.143084956s, client: typist1, node: edge-5, text: s0, space: default, target: 1, keyed: true, retries: [{after: 7.111s}]}
  - {at: 58.641545328s, client: typist0, node: edge-2, text: s0, space: default, keyed: true}
  - {at: 58.850751791s, client: typist0, node: edge-2, text: s0, space: default, keyed: true}
  - {at: 59.443115234s, client: typist0, node: edge-2, text: s0, space: default, keyed: true}
  - {at: 1m0.248376503s, client: typist0, node: edge-2, text: s0, space: default, keyed: true}
  - {at: 1m1.117679334s, client: typist0, node: edge-2, text: s0, space: default, keyed: true, retries: [{after: 7.576s, always: true}]}
  - {at: 1m1.233608701s, client: typist2, node: edge-3, text: s0, space: default, keyed: true}
  - {at: 1m1.346990112s, client: typist1, node: edge-5, text: s0, space: default, keyed: true}
  - {at: 1m1.423204278s, client: typist2, node: edge-3, text: s0, space: default, target: 1, keyed: true}
  - {at: 1m2.688305851s, client: typist2, node: edge-3, text: s0, space: default, keyed: true}
  - {at: 1m3.244038935s, client: typist0, node: edge-2, text: s0, space: default, keyed: true}
  - {at: 1m3.341031432s, client: typist2, node: edge-3, text: s0, space: default, target: 1, keyed: true}
  - {at: 1m5.297866213s, client: typist2, node: edge-3, text: s0, space: default, keyed: true}
  - {at: 1m7.466999454s, client: typist1, node: edge-5, text: s0, space: default, keyed: true, retries: [{after: 7.224s}, {after: 7.797s, node: edge-5}]}
faults:
  - {at: 450.042573ms, for: 465.460929ms, disk_full: {nodes: [core-3]}}
  - {at: 1.736070951s, for: 32.501176057s, crash: {nodes: [core-2]}}
  - {at: 3.438277185s, for: 33.914892338s, partition: {nodes: [edge-3, edge-4]}}
  - {at: 9.164166983s, for: 30.036502252s, slow_disk: {nodes: [edge-5], by: 241.868607ms}}
  - {at: 20.299764883s, for: 14.072817165s, lose_synced: {nodes: [edge-2], ago: 7.218500369s}}
  - {at: 24.213546312s, for: 7.112472854s, fsync_error: {nodes: [core-1]}}
  - {at: 25.695008628s, for: 8.487517781s, disk_full: {nodes: [core-2]}}
  - {at: 29.299039972s, for: 29.419990009s, disk_reserve: {nodes: [edge-5]}}
  - {at: 32.2537864s, for: 7.296645226s, slow_disk: {nodes: [core-2], by: 547.433381ms}}
  - {at: 35.782162755s, for: 27.185770439s, clone: {nodes: [edge-1], ago: 5.479825148s}}
  - {at: 36.354678907s, for: 212.581609ms, disk_full: {nodes: [edge-5]}}
  - {at: 37.226653607s, leave: {nodes: [edge-3]}}
  - {at: 37.353169523s, for: 30.253307009s, degrade: {nodes: [edge-4], delay: 118.823002ms, jitter: 0s, bandwidth: 38485B/s}}
  - {at: 37.353169523s, retire: {nodes: [edge-4]}}
  - {at: 37.878313849s, for: 7.312876459s, crash: {nodes: [edge-1]}}
  - {at: 40.803767553s, for: 2.476487376s, crash: {nodes: [edge-4]}}
  - {at: 42.96603472s, for: 9.920979111s, lose_synced: {nodes: [edge-3], ago: 8.150470024s, silent: true}}
  - {at: 43.184189644s, for: 2.997770934s, crash: {nodes: [edge-4]}}
  - {at: 48.347120185s, for: 2.260826691s, slow_disk: {nodes: [edge-5], by: 169.873018ms}}
  - {at: 53.799953943s, for: 31.690051283s, partition: {nodes: [core-1, core-2, edge-1, edge-2, edge-3, edge-4, edge-5], from: [core-1]}}
  - {at: 55.716420998s, for: 209.326922ms, crash: {nodes: [core-3]}}
  - {at: 56.531379107s, for: 18.751071129s, crash: {nodes: [edge-4]}}
  - {at: 58.103196468s, for: 115.600534ms, slow_disk: {nodes: [edge-3], by: 1.100139107s}}
  - {at: 1m3.609664091s, for: 10.551761783s, disk_full: {nodes: [core-3]}}
  - {at: 1m4.452897583s, for: 372.905865ms, slow_disk: {nodes: [edge-1], by: 99.249328ms}}
  - {at: 1m5.730457529s, for: 26.39574324s, crash: {nodes: [edge-3]}}
expect: {converge: true}
