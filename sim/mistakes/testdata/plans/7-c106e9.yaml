# Written by the simulator.
drawn: true
name: ""
shows: ""
length: 29.15040465s
settle: 4m
required: 0
messages: false
window: 3
pack_frames: true
whole_spaces: true
timing: {}
nodes:
  - {core: core-1, drift: 25.25ppm}
  - {core: core-2, drift: -46.75ppm}
  - {core: core-3, drift: -6.75ppm}
  - {edge: edge-1, drift: -6ppm, ntp: true, compress: true}
  - {edge: edge-2, spaces: ["*"], drift: 30ppm, ntp: true, compress: true}
  - {edge: edge-3, spaces: ["*"], drift: -39.5ppm}
  - {edge: edge-4, spaces: ["*"], drift: -31.5ppm, ntp: true}
  - {edge: edge-5, spaces: ["*"], drift: -2ppm}
links:
  default: {delay: 43.180605ms, jitter: 26.959228ms}
time: {poll: 1.554011994s, servers: [{name: ntp-1, delay: 89.110228ms, jitter: 70.448825ms, loss: 0.11101079425996363%}, {name: ntp-2, delay: 6.086483ms, jitter: 4.429057ms}, {name: ntp-3, delay: 22.223767ms, jitter: 8.136235ms, loss: 22.700079170136733%}, {name: ntp-4, delay: 54.027951ms, jitter: 30.420205ms}]}
workload: {clients: 5, sessions: 6, every: 500.876773ms, batch: 3, roam: 14.62331668627355%, same: 90%, keyed: 14.000228444702478%, reuse: 14.425869461349808%, if_match: 19.861193739862337%, core: 50%, mix: {open: 3, append: 50, edit: 5, redact: 12, patch: 15, insert: 4, remove: 2, move: 3, erase: 1, read: 12}, nodes: [edge-4]}
calls:
  - {at: 2.529296675s, client: typist3, node: edge-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 3.184072131s, client: typist0, node: core-1, text: s0, space: default, target: 1, keyed: true, retries: [{after: 2.243s}]}
  - {at: 3.312745753s, client: typist1, node: core-2, text: s0, space: default, keyed: true}
  - {at: 3.946046448s, client: typist0, node: core-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 4.341073648s, client: typist2, node: core-3, text: s0, space: default, keyed: true}
  - {at: 4.600545344s, client: typist1, node: core-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 4.740036591s, client: typist2, node: core-3, text: s0, space: default, target: 1, keyed: true}
  - {at: 5.258626173s, client: typist1, node: core-2, text: s0, space: default, keyed: true, retries: [{after: 5.087s, node: edge-2}]}
  - {at: 5.285621314s, client: typist1, node: core-2, text: s0, space: default, keyed: true}
  - {at: 5.411681589s, client: typist0, node: core-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 6.086792677s, client: typist3, node: edge-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 7.384945687s, client: typist2, node: core-3, text: s0, space: default, keyed: true}
  - {at: 7.847531468s, client: typist1, node: core-2, text: s0, space: default, keyed: true}
  - {at: 8.374656918s, client: typist1, node: core-2, text: s0, space: default, keyed: true}
  - {at: 9.011470297s, client: typist2, node: core-3, text: s0, space: default, target: 1, keyed: true}
  - {at: 9.618745602s, client: typist0, node: core-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 10.857745502s, client: typist3, node: edge-1, text: s0, space: default, target: 1, keyed: true, retries: [{after: 3.959s, always: true}]}
  - {at: 11.050302883s, client: typist2, node: core-3, text: s0, space: default, keyed: true}
  - {at: 12.472363373s, client: typist1, node: core-2, text: s0, space: default, keyed: true}
  - {at: 13.281279614s, client: typist2, node: core-3, text: s0, space: default, keyed: true, retries: [{after: 3.576s}, {after: 4.383s, node: edge-4}]}
  - {at: 15.029095094s, client: typist0, node: core-1, text: s0, space: default, keyed: true}
  - {at: 15.887112016s, client: typist1, node: core-2, text: s0, space: default, target: 1, keyed: true, retries: [{after: 5.421s}, {after: 9.854s, node: edge-4}]}
  - {at: 17.591306844s, client: typist2, node: core-3, text: s0, space: default, keyed: true, retries: [{after: 1.485s}, {after: 6.657s}]}
  - {at: 17.846544415s, client: typist2, node: edge-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 17.909999131s, client: typist0, node: core-1, text: s0, space: default, target: 1, keyed: true, retries: [{after: 8.238s}, {after: 10.446s}]}
  - {at: 17.920469094s, client: typist0, node: core-1, text: s0, space: default, target: 1, keyed: true, retries: [{after: 7.509s, always: true}]}
  - {at: 18.2880281s, client: typist2, node: edge-2, text: s0, space: default, keyed: true}
  - {at: 19.323007615s, client: typist3, node: edge-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 23.770733925s, client: typist0, node: core-1, text: s0, space: default, keyed: true}
  - {at: 23.998649208s, client: typist2, node: edge-2, text: s0, space: default, keyed: true}
  - {at: 25.527594817s, client: typist3, node: edge-1, text: s0, space: default, keyed: true}
  - {at: 27.36088588s, client: typist2, node: edge-2, text: s0, space: default, target: 1, keyed: true, retries: [{after: 2.575s, node: edge-1}]}
  - {at: 27.402766136s, client: typist0, node: core-1, text: s0, space: default, keyed: true, retries: [{after: 1.896s}, {after: 9.941s}]}
  - {at: 27.500605876s, client: typist0, node: core-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 27.574644494s, client: typist0, node: core-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 27.871238501s, client: typist1, node: core-2, text: s0, space: default, keyed: true}
  - {at: 28.120761947s, client: typist1, node: core-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 28.416115586s, client: typist0, node: core-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 28.418715208s, client: typist2, node: edge-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 28.663406459s, client: typist1, node: core-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 30.661446005s, client: typist0, node: edge-4, text: s0, space: default, target: 1, keyed: true}
  - {at: 34.716553587s, client: typist1, node: core-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 35.663468871s, client: typist1, node: core-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 35.788389741s, client: typist0, node: edge-4, text: s0, space: default, target: 1, keyed: true, retries: [{after: 557ms}]}
  - {at: 36.397363647s, client: typist1, node: core-2, text: s0, space: default, keyed: true}
  - {at: 36.677831621s, client: typist3, node: edge-1, text: s0, space: default, keyed: true}
  - {at: 36.832660702s, client: typist1, node: core-2, text: s0, space: default, target: 1, keyed: true, retries: [{after: 8.835s, always: true}]}
  - {at: 39.050332852s, client: typist1, node: core-2, text: s0, space: default, target: 1, keyed: true, retries: [{after: 3.542s, always: true}, {after: 9.996s, node: edge-3}]}
  - {at: 39.22395564s, client: typist3, node: edge-1, text: s0, space: default, keyed: true}
  - {at: 39.276090054s, client: typist0, node: edge-4, text: s0, space: default, keyed: true}
  - {at: 40.443732955s, client: typist0, node: edge-4, text: s0, space: default, keyed: true}
  - {at: 40.491265317s, client: typist3, node: edge-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 41.758099083s, client: typist2, node: edge-2, text: s0, space: default, keyed: true}
  - {at: 43.23943738s, client: typist0, node: edge-4, text: s0, space: default, target: 1, keyed: true}
  - {at: 43.28898211s, client: typist2, node: edge-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 44.267345424s, client: typist3, node: edge-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 46.099386673s, client: typist3, node: edge-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 47.49533806s, client: typist3, node: edge-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 47.982056914s, client: typist0, node: edge-4, text: s0, space: default, keyed: true, retries: [{after: 2.046s, always: true}]}
  - {at: 48.510387482s, client: typist1, node: core-2, text: s0, space: default, keyed: true}
  - {at: 48.759730502s, client: typist1, node: core-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 49.394883306s, client: typist2, node: edge-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 50.856198521s, client: typist1, node: core-2, text: s0, space: default, keyed: true}
  - {at: 52.61259787s, client: typist3, node: edge-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 55.462096324s, client: typist3, node: edge-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 56.414427417s, client: typist2, node: edge-2, text: s0, space: default, keyed: true}
  - {at: 57.407706875s, client: typist3, node: edge-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 57.440374212s, client: typist2, node: edge-2, text: s0, space: default, target: 1, keyed: true, retries: [{after: 8.649s, always: true}, {after: 13.175s}]}
  - {at: 57.484422738s, client: typist1, node: core-2, text: s0, space: default, keyed: true}
  - {at: 1m0.064825305s, client: typist0, node: edge-4, text: s0, space: default, keyed: true}
  - {at: 1m0.160741485s, client: typist1, node: core-2, text: s0, space: default, keyed: true}
  - {at: 1m1.144099078s, client: typist3, node: edge-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 1m2.525678412s, client: typist2, node: edge-2, text: s0, space: default, keyed: true}
  - {at: 1m4.39462791s, client: typist0, node: edge-4, text: s0, space: default, target: 1, keyed: true}
  - {at: 1m5.059452729s, client: typist1, node: core-2, text: s0, space: default, keyed: true}
  - {at: 1m5.995255362s, client: typist1, node: core-2, text: s0, space: default, keyed: true}
  - {at: 1m7.74342547s, client: typist3, node: edge-1, text: s0, space: default, keyed: true, retries: [{after: 2.157s}]}
  - {at: 1m7.828686006s, client: typist2, node: edge-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 1m8.208114068s, client: typist0, node: edge-4, text: s0, space: default, target: 1, keyed: true}
  - {at: 1m8.447605063s, client: typist0, node: edge-4, text: s0, space: default, keyed: true}
  - {at: 1m8.549638241s, client: typist0, node: edge-4, text: s0, space: default, keyed: true, retries: [{after: 9s, node: core-2}, {after: 12.225s}]}
  - {at: 1m10.083148306s, client: typist3, node: edge-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 1m10.164190412s, client: typist2, node: edge-2, text: s0, space: default, keyed: true, retries: [{after: 6.26s, node: core-1}, {after: 13.265s}]}
  - {at: 1m10.419111792s, client: typist2, node: edge-2, text: s0, space: default, keyed: true, retries: [{after: 2.656s}]}
  - {at: 1m10.643286905s, client: typist1, node: core-2, text: s0, space: default, keyed: true, retries: [{after: 6.677s, node: core-3}, {after: 13.646s, node: edge-4}]}
  - {at: 1m10.723005257s, client: typist2, node: edge-2, text: s0, space: default, keyed: true, retries: [{after: 8.363s, node: core-2}, {after: 15.66s, node: core-3, always: true}]}
  - {at: 1m12.966338853s, client: typist1, node: core-2, text: s0, space: default, keyed: true}
  - {at: 1m12.97998908s, client: typist0, node: edge-4, text: s0, space: default, keyed: true, retries: [{after: 2.809s}, {after: 7.234s}]}
faults:
  - {at: 7.805048482s, for: 29.15040465s, clone: {nodes: [edge-4], ago: 2.151408361s, silent: true}}
  - {at: 7.805048482s, for: 10.016578201s, partition: {nodes: [edge-4]}}
  - {at: 9.805048482s, for: 1s, stream_away: {}}
  - {at: 10.805048482s, for: 1s, crash: {nodes: [core-1, core-2, core-3]}}
expect: {converge: true}
