# Written by the simulator.
drawn: true
name: ""
shows: ""
length: 1m9.351240893s
settle: 4m
required: 0
messages: true
budget: 1
pack_frames: true
whole_spaces: true
erase_within: 56.416104998s
timing: {}
nodes:
  - {core: core-1, drift: 7ppm}
  - {core: core-2, drift: 20.75ppm}
  - {core: core-3, drift: -46.25ppm}
  - {edge: edge-1, spaces: ["*"], drift: -11.75ppm, compress: true}
  - {edge: edge-2, spaces: ["*"], drift: -19.25ppm, ntp: true}
  - {edge: edge-3, spaces: ["*"], drift: -23.25ppm}
  - {edge: edge-4, spaces: ["*"], drift: 34ppm}
  - {edge: edge-5, spaces: ["*"], drift: -5.25ppm, ntp: true, compress: true}
links:
  default: {delay: 100ms, jitter: 46.767554ms}
time: {poll: 4.417653833s, servers: [{name: ntp-2, delay: 66.673521ms, jitter: 32.50609ms, loss: 15.885722586400927%, conduct: slowing, from: 2.990677427s, for: 8.124284422s}, {name: ntp-1, delay: 64.97428ms, jitter: 3.543984ms, loss: 20.015513378481323%}, {name: ntp-3, delay: 3.511295ms, jitter: 315.477µs, loss: 4.269377020672608%}]}
workload: {clients: 3, sessions: 1, every: 14.167263888s, batch: 6, roam: 28.847853581841193%, same: 5.47818982087106%, keyed: 100%, core: 14.068404896950082%, mix: {append: 150, edit: 5, redact: 1, patch: 15, add: 6, insert: 48, move: 3, erase: 1, read: 12, changes: 1}, at_cores: true}
calls:
  - {at: 159.784482ms, client: typist2, node: core-3, text: s0, space: default, keyed: true}
  - {at: 1.079785531s, client: typist2, node: core-3, text: s0, space: default, target: 1, keyed: true}
  - {at: 1.906241673s, client: typist0, node: core-3, text: s0, space: default, target: 1, keyed: true, retries: [{after: 3.596s}]}
  - {at: 2.794462859s, client: typist1, node: core-2, text: s0, space: default, keyed: true, retries: [{after: 2.085s, node: edge-4, always: true}, {after: 9.43s, node: core-2, always: true}]}
  - {at: 3.922311137s, client: typist2, node: core-3, text: s0, space: default, keyed: true}
  - {at: 4.88007374s, client: typist1, node: core-2, text: s0, space: default, keyed: true}
  - {at: 5.790199832s, client: typist1, node: core-2, text: s0, space: default, keyed: true}
  - {at: 6.630040531s, client: typist2, node: core-3, text: s0, space: default, keyed: true}
  - {at: 7.426013965s, client: typist1, node: core-2, text: s0, space: default, keyed: true}
  - {at: 8.267610311s, client: typist1, node: core-2, text: s0, space: default, keyed: true}
  - {at: 9.056539657s, client: typist0, node: core-3, text: s0, space: default, keyed: true}
  - {at: 10.102835515s, client: typist2, node: core-3, text: s0, space: default, target: 1, keyed: true}
  - {at: 11.074957536s, client: typist1, node: core-2, text: s0, space: default, target: 1, keyed: true, retries: [{after: 936ms, node: edge-2}, {after: 8.492s, node: edge-1, always: true}]}
  - {at: 12.011408219s, client: typist2, node: core-3, text: s0, space: default, target: 1, keyed: true, retries: [{after: 2.221s, node: core-3}]}
  - {at: 13.093741954s, client: typist1, node: core-1, text: s0, space: default, keyed: true}
  - {at: 13.974731175s, client: typist1, node: core-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 14.900417086s, client: typist1, node: core-1, text: s0, space: default, keyed: true}
  - {at: 15.694418453s, client: typist2, node: core-3, text: s0, space: default, target: 1, keyed: true}
  - {at: 16.50323455s, client: typist0, node: core-3, text: s0, space: default, target: 1, keyed: true, retries: [{after: 2.054s, node: core-1}, {after: 3.138s, node: core-1}]}
  - {at: 17.746684973s, client: typist3, node: edge-3, text: s0, space: default, keyed: true}
  - {at: 18.73432871s, client: typist3, node: edge-3, text: s0, space: default, keyed: true}
  - {at: 19.729747718s, client: typist3, node: edge-3, text: s0, space: default, target: 1, keyed: true}
  - {at: 20.889350376s, client: typist1, node: core-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 21.803000192s, client: typist0, node: core-3, text: s0, space: default, keyed: true}
  - {at: 22.71696632s, client: typist0, node: core-3, text: s0, space: default, target: 1, keyed: true}
  - {at: 23.84485757s, client: typist3, node: edge-2, text: s0, space: default, target: 1, keyed: true, retries: [{after: 854ms}, {after: 4.887s, node: edge-4, always: true}]}
  - {at: 24.759871282s, client: typist3, node: edge-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 25.578592408s, client: typist3, node: edge-2, text: s0, space: default, keyed: true, retries: [{after: 8.309s, always: true}, {after: 11.978s}]}
  - {at: 26.42822046s, client: typist2, node: edge-3, text: s0, space: default, keyed: true}
  - {at: 27.42288866s, client: typist0, node: core-3, text: s0, space: default, target: 1, keyed: true}
  - {at: 28.213935627s, client: typist1, node: core-1, text: s0, space: default, keyed: true}
  - {at: 29.090492665s, client: typist1, node: core-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 29.985560665s, client: typist1, node: core-1, text: s0, space: default, keyed: true, retries: [{after: 8.983s}, {after: 14.858s, always: true}]}
  - {at: 30.797283766s, client: typist1, node: core-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 31.671515443s, client: typist1, node: core-1, text: s0, space: default, keyed: true}
  - {at: 32.633184349s, client: typist1, node: core-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 33.478257466s, client: typist2, node: edge-3, text: s0, space: default, target: 1, keyed: true}
  - {at: 34.297497264s, client: typist2, node: edge-3, text: s0, space: default, keyed: true}
  - {at: 35.138204224s, client: typist1, node: core-1, text: s0, space: default, keyed: true}
  - {at: 36.263639474s, client: typist1, node: core-1, text: s0, space: default, keyed: true}
  - {at: 37.205284844s, client: typist1, node: core-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 38.124509356s, client: typist2, node: edge-1, text: s0, space: default, target: 1, keyed: true, retries: [{after: 1.921s}, {after: 5.961s, node: core-1, always: true}]}
  - {at: 38.956837061s, client: typist1, node: edge-3, text: s0, space: default, target: 1, keyed: true, retries: [{after: 3.404s, node: edge-2, always: true}]}
  - {at: 40.452447887s, client: typist2, node: edge-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 41.479330682s, client: typist1, node: edge-3, text: s0, space: default, keyed: true}
  - {at: 42.428812427s, client: typist2, node: core-1, text: s0, space: default, keyed: true}
  - {at: 43.245360647s, client: typist3, node: edge-3, text: s0, space: default, keyed: true, retries: [{after: 507ms}, {after: 4.648s}]}
  - {at: 44.130493659s, client: typist3, node: edge-3, text: s0, space: default, keyed: true}
  - {at: 45.086840033s, client: typist1, node: edge-3, text: s0, space: default, keyed: true}
  - {at: 45.909886247s, client: typist2, node: core-1, text: s0, space: default, keyed: true}
  - {at: 46.744831326s, client: typist0, node: core-3, text: s0, space: default, keyed: true, retries: [{after: 3.457s, always: true}, {after: 7.72s, node: core-1}]}
  - {at: 47.672851732s, client: typist0, node: core-3, text: s0, space: default, target: 1, keyed: true, retries: [{after: 2.579s, node: edge-5, always: true}, {after: 7.796s}]}
  - {at: 48.573182954s, client: typist2, node: core-1, text: s0, space: default, keyed: true, retries: [{after: 4.853s}]}
  - {at: 49.363815612s, client: typist2, node: core-1, text: s0, space: default, target: 1, keyed: true, retries: [{after: 1.703s}]}
  - {at: 50.274378876s, client: typist3, node: edge-1, text: s0, space: default, keyed: true}
  - {at: 51.301867831s, client: typist1, node: edge-3, text: s0, space: default, target: 1, keyed: true}
  - {at: 52.276412502s, client: typist0, node: edge-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 53.11954529s, client: typist2, node: core-1, text: s0, space: default, target: 1, keyed: true, retries: [{after: 7.799s, node: core-3, always: true}]}
  - {at: 54.348944325s, client: typist0, node: edge-2, text: s0, space: default, keyed: true, retries: [{after: 6.659s}]}
  - {at: 55.772001868s, client: typist3, node: edge-1, text: s0, space: default, target: 1, keyed: true, retries: [{after: 7.502s, node: edge-1, always: true}]}
  - {at: 56.815400314s, client: typist2, node: core-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 57.678285036s, client: typist0, node: edge-2, text: s0, space: default, keyed: true}
  - {at: 58.619221872s, client: typist1, node: edge-3, text: s0, space: default, keyed: true}
  - {at: 59.537543425s, client: typist3, node: edge-3, text: s0, space: default, keyed: true, retries: [{after: 5.505s, node: core-3, always: true}, {after: 7.294s}]}
  - {at: 1m0.398780002s, client: typist0, node: edge-2, text: s0, space: default, keyed: true, retries: [{after: 1.561s}]}
  - {at: 1m1.187925764s, client: typist3, node: edge-3, text: s0, space: default, target: 1, keyed: true}
  - {at: 1m1.985962931s, client: typist1, node: core-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 1m2.978063089s, client: typist0, node: edge-2, text: s0, space: default, keyed: true}
  - {at: 1m4.478577079s, client: typist1, node: core-1, text: s0, space: default, keyed: true, retries: [{after: 3.262s}, {after: 5.456s}]}
  - {at: 1m5.675557491s, client: typist3, node: core-3, text: s0, space: default, keyed: true}
  - {at: 1m6.665976487s, client: typist2, node: core-2, text: s0, space: default, keyed: true}
  - {at: 1m7.552549255s, client: typist1, node: core-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 1m8.538830121s, client: typist1, node: core-1, text: s0, space: default, target: 1, keyed: true}
faults:
  - {at: 923.24716ms, for: 1.819737809s, partition: {nodes: [core-1, edge-2, edge-5], from: [core-3]}}
  - {at: 1.081412498s, for: 1.18034957s, flap: {nodes: [core-1, edge-1, edge-2, edge-5], from: [core-3], up: 614.176198ms, down: 8.606994671s}}
  - {at: 29.392826544s, for: 120.702451ms, partition: {nodes: [edge-1, edge-2, edge-5], direction: from}}
  - {at: 30.347009691s, for: 21.389553083s, crash: {nodes: [core-1, core-2, core-3]}}
  - {at: 33.131899558s, for: 1.140418247s, partition: {nodes: [core-1, core-3, edge-2, edge-4], direction: from}}
  - {at: 35.597993394s, for: 15.805201578s, pause: {nodes: [edge-5]}}
  - {at: 37.793146852s, for: 11.373774332s, partition: {nodes: [core-1, core-2, core-3, edge-1, edge-2, edge-3, edge-4], from: [edge-2], direction: from}}
  - {at: 55.42933277s, for: 7.264004117s, partition: {nodes: [core-3, edge-1, edge-2, edge-4, edge-5], direction: to}}
  - {at: 58.874574329s, for: 232.255466ms, pause: {nodes: [core-3], suspend: true}}
  - {at: 1m5.331825273s, for: 3.702529503s, disk_reserve: {nodes: [edge-3]}}
expect: {converge: true}
