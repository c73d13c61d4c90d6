# Written by the simulator.
drawn: true
name: ""
shows: ""
length: 1m26.871322702s
settle: 4m
required: 0
messages: true
budget: 1
whole_spaces: true
history: 8.148669505s
timing: {}
nodes:
  - {core: core-1, drift: -13.25ppm}
  - {core: core-2, drift: 10.75ppm}
  - {core: core-3, drift: 40.5ppm}
  - {edge: edge-1, guests: 28.24395026s, drift: 47.5ppm, ntp: true}
  - {edge: edge-2, guests: 4.536411859s, drift: 27ppm, ntp: true, compress: true}
  - {edge: edge-3, guests: 54.328365886s, drift: -25.5ppm, compress: true}
  - {edge: edge-4, drift: -28.25ppm, ntp: true}
  - {edge: edge-5, spaces: ["*"], drift: 33.75ppm, ntp: true, compress: true}
links:
  default: {delay: 100ms, jitter: 10.495692ms}
time: {poll: 12.710947531s, servers: [{name: ntp-2, delay: 21.098634ms, jitter: 536.4µs, conduct: lying, by: -45m18.782935558s, from: 8.132463126s, for: 17.703054468s}, {name: ntp-1, delay: 1.59898ms, jitter: 693.177µs, loss: 21.510664705633373%}, {name: ntp-3, delay: 43.446467ms, jitter: 1.394807ms}]}
workload: {clients: 2, sessions: 2, every: 6.41982768s, batch: 5, spaces: [default, store-42], roam: 24.919889944234352%, same: 27.88053418593255%, keyed: 100%, reuse: 29.45471053769237%, if_match: 14.920089997998495%, core: 12.70854249382713%, mix: {append: 150, edit: 5, redact: 1, patch: 15, add: 6, insert: 4, remove: 2, read: 12}}
calls:
  - {at: 71.623511ms, client: typist2, node: edge-3, text: s0, space: default, keyed: true}
  - {at: 1.154954623s, client: typist3, node: edge-4, text: s0, space: default, keyed: true}
  - {at: 2.013280367s, client: typist3, node: edge-4, text: s0, space: default, target: 1, keyed: true}
  - {at: 2.939559476s, client: typist1, node: edge-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 3.817442591s, client: typist2, node: edge-3, text: s0, space: default, target: 1, keyed: true}
  - {at: 4.467285316s, client: typist0, node: edge-1, text: s0, space: default, target: 1, keyed: true, retries: [{after: 8.302s, node: edge-5}]}
  - {at: 5.334169494s, client: typist2, node: edge-3, text: s0, space: default, keyed: true}
  - {at: 6.088850573s, client: typist1, node: edge-2, text: s0, space: default, keyed: true, retries: [{after: 2.186s}]}
  - {at: 7.858391758s, client: typist3, node: edge-4, text: s0, space: default, keyed: true}
  - {at: 8.967246047s, client: typist2, node: edge-3, text: s0, space: default, keyed: true}
  - {at: 9.712828912s, client: typist3, node: edge-4, text: s0, space: default, keyed: true}
  - {at: 11.033836216s, client: typist0, node: edge-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 12.085562079s, client: typist0, node: edge-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 12.871778327s, client: typist0, node: edge-1, text: s0, space: default, keyed: true}
  - {at: 14.01511466s, client: typist0, node: edge-1, text: s0, space: default, keyed: true}
  - {at: 14.812317707s, client: typist3, node: edge-4, text: s0, space: default, target: 1, keyed: true}
  - {at: 15.559582077s, client: typist1, node: edge-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 16.267785471s, client: typist3, node: edge-4, text: s0, space: default, target: 1, keyed: true, retries: [{after: 6.909s, node: edge-5, always: true}, {after: 10.416s, node: edge-5}]}
  - {at: 16.909913616s, client: typist1, node: edge-2, text: s0, space: default, keyed: true}
  - {at: 17.743816896s, client: typist0, node: edge-2, text: s0, space: default, keyed: true, retries: [{after: 7.811s, always: true}, {after: 11.277s}]}
  - {at: 19.444742252s, client: typist3, node: edge-4, text: s0, space: default, target: 1, keyed: true}
  - {at: 20.642442918s, client: typist3, node: edge-4, text: s0, space: default, keyed: true}
  - {at: 23.676010996s, client: typist3, node: edge-4, text: s0, space: default, target: 1, keyed: true, retries: [{after: 4.483s, node: edge-3}, {after: 5.825s, node: edge-2}]}
  - {at: 24.804143577s, client: typist2, node: edge-3, text: s0, space: default, target: 1, keyed: true}
  - {at: 25.956015827s, client: typist0, node: edge-2, text: s0, space: default, keyed: true}
  - {at: 27.159911244s, client: typist3, node: edge-4, text: s0, space: default, keyed: true}
  - {at: 28.024640786s, client: typist0, node: edge-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 28.873983206s, client: typist2, node: edge-3, text: s0, space: default, target: 1, keyed: true}
  - {at: 29.534556061s, client: typist1, node: edge-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 30.788819944s, client: typist3, node: edge-4, text: s0, space: default, keyed: true}
  - {at: 31.692916112s, client: typist0, node: edge-2, text: s0, space: default, keyed: true}
  - {at: 32.344500776s, client: typist0, node: edge-2, text: s0, space: default, keyed: true}
  - {at: 33.757129119s, client: typist1, node: edge-1, text: s0, space: default, target: 1, keyed: true, retries: [{after: 6.786s, always: true}, {after: 12.692s}]}
  - {at: 34.589296534s, client: typist2, node: edge-3, text: s0, space: default, target: 1, keyed: true}
  - {at: 36.346669823s, client: typist2, node: edge-3, text: s0, space: default, target: 1, keyed: true}
  - {at: 38.704596947s, client: typist0, node: edge-5, text: s0, space: default, target: 1, keyed: true}
  - {at: 39.375900031s, client: typist2, node: edge-3, text: s0, space: default, target: 1, keyed: true}
  - {at: 40.029332075s, client: typist1, node: edge-1, text: s0, space: default, keyed: true, retries: [{after: 892ms}]}
  - {at: 41.025999908s, client: typist3, node: edge-4, text: s0, space: default, target: 1, keyed: true}
  - {at: 42.032414513s, client: typist0, node: edge-5, text: s0, space: default, target: 1, keyed: true}
  - {at: 42.957994433s, client: typist3, node: edge-4, text: s0, space: default, keyed: true}
  - {at: 43.689580083s, client: typist2, node: edge-3, text: s0, space: default, target: 1, keyed: true}
  - {at: 44.552594014s, client: typist0, node: edge-5, text: s0, space: default, keyed: true}
  - {at: 45.229214751s, client: typist2, node: edge-3, text: s0, space: default, keyed: true}
  - {at: 45.92219641s, client: typist1, node: edge-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 47.046010085s, client: typist2, node: edge-4, text: s0, space: default, target: 1, keyed: true}
  - {at: 47.926013708s, client: typist3, node: edge-4, text: s0, space: default, target: 1, keyed: true, retries: [{after: 1.954s, node: edge-4}]}
  - {at: 48.638647267s, client: typist1, node: edge-1, text: s0, space: default, keyed: true}
  - {at: 49.361112085s, client: typist2, node: edge-4, text: s0, space: default, keyed: true}
  - {at: 50.704276336s, client: typist0, node: edge-5, text: s0, space: default, target: 1, keyed: true}
  - {at: 51.447321705s, client: typist3, node: edge-4, text: s0, space: default, target: 1, keyed: true}
  - {at: 52.329977191s, client: typist1, node: edge-3, text: s0, space: default, keyed: true}
  - {at: 53.573123074s, client: typist3, node: edge-4, text: s0, space: default, keyed: true}
  - {at: 54.283128671s, client: typist2, node: edge-4, text: s0, space: default, target: 1, keyed: true}
  - {at: 54.977165314s, client: typist2, node: edge-4, text: s0, space: default, target: 1, keyed: true}
  - {at: 55.642243739s, client: typist3, node: edge-4, text: s0, space: default, keyed: true}
  - {at: 56.964428761s, client: typist2, node: edge-4, text: s0, space: default, target: 1, keyed: true, retries: [{after: 6.32s}]}
  - {at: 57.782193922s, client: typist3, node: edge-4, text: s0, space: default, target: 1, keyed: true}
  - {at: 58.499988059s, client: typist1, node: edge-3, text: s0, space: default, target: 1, keyed: true}
  - {at: 59.541133666s, client: typist2, node: edge-4, text: s0, space: default, target: 1, keyed: true}
  - {at: 1m0.527029963s, client: typist2, node: edge-4, text: s0, space: default, keyed: true}
  - {at: 1m1.919639736s, client: typist1, node: edge-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 1m3.622686281s, client: typist2, node: edge-4, text: s0, space: default, target: 1, keyed: true}
  - {at: 1m4.542546322s, client: typist0, node: edge-5, text: s0, space: default, keyed: true}
  - {at: 1m5.375682562s, client: typist1, node: edge-2, text: s0, space: default, keyed: true}
  - {at: 1m6.725464937s, client: typist1, node: edge-2, text: s0, space: default, keyed: true}
  - {at: 1m7.455009289s, client: typist1, node: edge-2, text: s0, space: default, target: 1, keyed: true}
  - {at: 1m9.602964952s, client: typist2, node: edge-4, text: s0, space: default, keyed: true, retries: [{after: 2.835s, node: edge-3}, {after: 10.874s, node: edge-4}]}
  - {at: 1m10.407343043s, client: typist0, node: edge-5, text: s0, space: default, target: 1, keyed: true, retries: [{after: 8.501s, node: edge-5}, {after: 10.738s, node: edge-4}]}
  - {at: 1m11.701553492s, client: typist1, node: edge-2, text: s0, space: default, keyed: true}
  - {at: 1m12.5314147s, client: typist1, node: edge-5, text: s0, space: default, keyed: true}
  - {at: 1m14.198010032s, client: typist1, node: edge-5, text: s0, space: default, keyed: true}
  - {at: 1m15.448765545s, client: typist0, node: edge-5, text: s0, space: default, keyed: true}
  - {at: 1m16.578168111s, client: typist0, node: edge-5, text: s0, space: default, keyed: true, retries: [{after: 1.545s}, {after: 6.557s, always: true}]}
  - {at: 1m17.351585601s, client: typist3, node: edge-4, text: s0, space: default, keyed: true}
  - {at: 1m17.999627581s, client: typist0, node: edge-5, text: s0, space: default, keyed: true}
  - {at: 1m18.649487089s, client: typist2, node: edge-4, text: s0, space: default, keyed: true}
  - {at: 1m20.044189886s, client: typist2, node: edge-4, text: s0, space: default, keyed: true}
  - {at: 1m20.707886104s, client: typist2, node: edge-4, text: s0, space: default, target: 1, keyed: true}
  - {at: 1m21.374023254s, client: typist0, node: edge-5, text: s0, space: default, keyed: true}
  - {at: 1m22.209408348s, client: typist2, node: edge-4, text: s0, space: default, keyed: true}
  - {at: 1m23.874838186s, client: typist2, node: edge-4, text: s0, space: default, target: 1, keyed: true}
  - {at: 1m25.968464892s, client: typist2, node: edge-4, text: s0, space: default, target: 1, keyed: true}
  - {at: 1m26.730008311s, client: typist2, node: edge-4, text: s0, space: default, keyed: true}
faults:
  - {at: 5.044782371s, for: 152.59698ms, partition: {nodes: [edge-1, edge-2, edge-5], from: [edge-3], direction: from}}
  - {at: 10.603673995s, for: 25.022757931s, clog: {nodes: [core-2, core-3, edge-1, edge-3, edge-4, edge-5]}}
  - {at: 18.286382287s, for: 32.803370282s, partition: {nodes: [edge-1, edge-3]}}
  - {at: 43.330381718s, for: 123.858429ms, flap: {nodes: [core-1, core-2, core-3, edge-1, edge-3, edge-4, edge-5], up: 1.616756287s, down: 4.295949843s}}
  - {at: 56.039887582s, for: 7.801500819s, fsync_error: {nodes: [core-3]}}
  - {at: 1m4.746809256s, for: 15.499915208s, partition: {nodes: [core-1, core-2, edge-1, edge-3, edge-5]}}
  - {at: 1m18.768642501s, for: 1.860562545s, partition: {nodes: [core-1, edge-1, edge-4, edge-5], direction: from}}
expect: {converge: true}
