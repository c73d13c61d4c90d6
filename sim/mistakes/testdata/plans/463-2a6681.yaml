# Written by the simulator.
drawn: true
name: ""
shows: ""
length: 51.887603261s
settle: 4m
required: 0
messages: false
whole_spaces: true
timing: {}
nodes:
  - {core: core-1, drift: -37.25ppm}
  - {core: core-2, drift: 26.75ppm}
  - {core: core-3, drift: -15ppm}
  - {edge: edge-1, spaces: ["*"], drift: 2ppm, compress: true}
  - {edge: edge-2, spaces: ["*"], drift: 47.75ppm, clock: -3266h57m55.541806405s, ntp: true, join: 33.694533359s, compress: true}
  - {edge: edge-3, spaces: ["*"], drift: -5.25ppm, clock: 33.562137024s, ntp: true}
  - {edge: edge-4, drift: 15.25ppm}
  - {edge: edge-5, spaces: ["*"], drift: -25.5ppm}
links:
  default: {delay: 3.492929ms, jitter: 2.150538ms, loss: 0.9846713928666297%, duplicate: 1.9929017089764935%, corrupt: 1.9622008260676577%}
time: {poll: 6.338229074s, servers: [{name: ntp-1, delay: 4.346541ms, jitter: 681.386µs, loss: 5.582575652678916%}, {name: ntp-2, delay: 18.583102ms, jitter: 10.450901ms}]}
workload: {clients: 3, sessions: 4, every: 2.12006809s, batch: 4, roam: 9.346027468853285%, same: 8.183087627111463%, keyed: 4.6893421641361566%, if_match: 7.013976301519105%, core: 20.617539516330036%, mix: {append: 50, edit: 5, patch: 15, add: 6, insert: 4, remove: 2, move: 3, read: 12, changes: 1}, at_cores: true}
calls:
  - {at: 496.558196ms, client: typist1, node: core-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 1.725516202s, client: typist2, node: core-3, text: s0, space: default, keyed: true}
  - {at: 3.091168183s, client: typist1, node: core-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 3.13564346s, client: typist2, node: core-3, text: s0, space: default, keyed: true}
  - {at: 3.149691135s, client: typist1, node: core-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 3.488417931s, client: typist1, node: core-2, text: s0, space: default, keyed: true}
  - {at: 4.229588751s, client: typist2, node: core-3, text: s0, space: default, keyed: true}
  - {at: 7.344999596s, client: typist1, node: core-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 9.079255485s, client: typist1, node: core-2, text: s0, space: default, keyed: true}
  - {at: 9.227186072s, client: typist1, node: core-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 11.179304722s, client: typist2, node: core-3, text: s0, space: default, keyed: true}
  - {at: 12.507803253s, client: typist2, node: core-3, text: s0, space: default, keyed: true}
  - {at: 12.801390228s, client: typist2, node: core-3, text: s0, space: default, target: 1, keyed: true}
  - {at: 15.529502143s, client: typist1, node: core-2, text: s0, space: default, keyed: true}
  - {at: 16.984451187s, client: typist0, node: core-1, text: s0, space: default, target: 1, keyed: true, retries: [{after: 1.893s, node: core-1}, {after: 10.605s, node: edge-3}]}
  - {at: 18.413728865s, client: typist2, node: core-3, text: s0, space: default, target: 1, keyed: true}
  - {at: 18.587469031s, client: typist0, node: core-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 19.74291294s, client: typist1, node: core-2, text: s0, space: default, keyed: true}
  - {at: 23.563621413s, client: typist2, node: core-3, text: s0, space: default, target: 1, keyed: true}
  - {at: 23.984144714s, client: typist0, node: core-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 25.182083466s, client: typist1, node: core-2, text: s0, space: default, keyed: true}
  - {at: 26.512052429s, client: typist1, node: core-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 29.268794017s, client: typist1, node: core-2, text: s0, space: default, keyed: true, retries: [{after: 1.946s, node: edge-2}]}
  - {at: 29.824288527s, client: typist0, node: core-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 29.901760299s, client: typist1, node: core-2, text: s0, space: default, keyed: true}
  - {at: 32.602268312s, client: typist0, node: core-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 32.716733413s, client: typist2, node: core-1, text: s0, space: default, keyed: true, retries: [{after: 3.661s, node: edge-2}]}
  - {at: 33.886152465s, client: typist1, node: core-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 35.42482302s, client: typist2, node: core-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 36.267180775s, client: typist0, node: core-1, text: s0, space: default, keyed: true, retries: [{after: 6.03s, node: edge-5, always: true}, {after: 7.192s}]}
  - {at: 37.81841537s, client: typist0, node: core-1, text: s0, space: default, keyed: true, retries: [{after: 1.227s, always: true}, {after: 3.212s}]}
  - {at: 39.408999568s, client: typist0, node: core-1, text: s0, space: default, keyed: true}
  - {at: 40.26071068s, client: typist1, node: core-2, text: s0, space: default, target: 1, keyed: true, retries: [{after: 5.8s, node: core-2}]}
  - {at: 45.391740554s, client: typist2, node: core-1, text: s0, space: default, keyed: true}
  - {at: 46.340134677s, client: typist1, node: core-2, text: s0, space: default, keyed: true}
  - {at: 48.064961726s, client: typist1, node: core-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 48.737659526s, client: typist1, node: core-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 48.951306979s, client: typist2, node: core-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 49.325759038s, client: typist2, node: core-1, text: s0, space: default, keyed: true, retries: [{after: 5.711s, node: edge-4}, {after: 12.662s, node: edge-4}]}
faults:
  - {at: 2.456252084s, for: 316.507563ms, clock_step: {nodes: [edge-4], by: -8620h2m1.234504637s}}
  - {at: 4.313785202s, for: 23.045091148s, lose_synced: {nodes: [core-1], ago: 6.605925803s}}
  - {at: 5.960252866s, for: 15.884365052s, clog: {nodes: [edge-1]}}
  - {at: 7.746936562s, for: 521.422426ms, move_link: {nodes: [edge-4], to: [core-2]}}
  - {at: 10.997676197s, for: 25.011869642s, clog: {nodes: [edge-2, edge-5]}}
  - {at: 14.548881723s, for: 636.608196ms, crash: {nodes: [core-1, core-2, core-3]}}
  - {at: 19.395310755s, for: 702.460061ms, partition: {nodes: [core-3, edge-2]}}
  - {at: 20.560686874s, for: 173.419045ms, slow_disk: {nodes: [core-3], by: 576.683705ms}}
  - {at: 28.100489126s, for: 24.635485889s, crash: {nodes: [edge-1]}}
  - {at: 28.836769122s, clock_step: {nodes: [edge-4], by: 8620h2m1.234504637s}}
  - {at: 39.915010454s, for: 7.520425269s, crash: {nodes: [edge-3]}}
  - {at: 41.36151091s, for: 146.005092ms, move_link: {nodes: [edge-2], to: [core-1]}}
  - {at: 42.639877237s, for: 457.050594ms, slow_disk: {nodes: [core-1], by: 648.568965ms}}
expect: {converge: true}
