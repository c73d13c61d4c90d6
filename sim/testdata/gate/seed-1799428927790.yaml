# Found: the breaker stayed open although the core answered claims with "wait".
drawn: true
name: ""
shows: ""
length: 50.507591583s
settle: 4m
required: 0
messages: true
ahead_ops: 1
wide: 1
history: 8.248486248s
files: 7
tool_calls: 18
timing: {}
nodes:
  - {core: core-1, drift: 16ppm}
  - {core: core-2, drift: -17.5ppm}
  - {core: core-3, drift: 48.75ppm}
  - {edge: edge-1, spaces: ["*"], drift: 28ppm, clock: -22h33m40.87806507s, compress: true, site: shop}
  - {edge: edge-2, drift: 43.75ppm, ntp: true, site: shop}
  - {edge: edge-3, drift: 17.5ppm, compress: true, site: shop}
  - {edge: edge-4, spaces: ["*"], drift: -37.25ppm, clock: 47m34.063476051s, ntp: true, compress: true, site: shop}
  - {edge: edge-5, spaces: ["*"], drift: -12.25ppm, site: shop}
links:
  default: {delay: 100.086993ms, jitter: 86.411485ms, corrupt: 0.2782053428835609%}
time: {poll: 3.135726752s, servers: [{name: ntp-2, delay: 26.222337ms, jitter: 26.112254ms, conduct: mute, from: 613.679282ms, for: 1.505581347s}, {name: ntp-4, delay: 54.975109ms, jitter: 434.921µs, conduct: lying, by: 116.914407ms, from: 18.400678318s, for: 26.562166777s}, {name: ntp-3, delay: 1.653315ms, jitter: 1.249973ms, loss: 20.939451346765095%}, {name: ntp-1, delay: 19.23351ms, jitter: 13.469823ms, loss: 23.236296124521574%}]}
workload: {clients: 6, sessions: 4, every: 1.481196853s, batch: 3, roam: 3.754828459337218%, same: 62.32517237234619%, keyed: 49.791684042484086%, core: 14.032909879706068%, after: 100%, mix: {append: 50, redact: 1, patch: 15, insert: 4, move: 3, read: 12, changes: 1}}
calls:
  - {at: 169.298904ms, client: typist0, node: edge-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 5.244068839s, client: typist0, node: edge-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 6.245331613s, client: typist0, node: edge-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 6.364339077s, client: typist1, node: edge-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 6.563008153s, client: typist1, node: edge-1, text: s0, space: default, target: 1, keyed: true, retries: [{after: 8.441s, node: edge-5}]}
  - {at: 19.50785335s, client: typist1, node: edge-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 19.666457646s, client: typist0, node: edge-1, text: s0, space: default, target: 1, keyed: true, retries: [{after: 2.983s, node: edge-3, always: true}]}
  - {at: 27.003297479s, client: typist0, node: edge-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 27.379561008s, client: typist1, node: edge-1, text: s0, space: default, keyed: true}
  - {at: 27.840765557s, client: typist0, node: edge-1, text: s0, space: default, keyed: true}
  - {at: 30.80346384s, client: typist0, node: edge-1, text: s0, space: default, keyed: true, retries: [{after: 2.666s, always: true}]}
  - {at: 33.049554442s, client: typist0, node: edge-1, text: s0, space: default, keyed: true, retries: [{after: 6.783s}, {after: 14.263s}]}
  - {at: 36.864540628s, client: typist1, node: edge-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 38.28778766s, client: typist1, node: edge-1, text: s0, space: default, keyed: true}
  - {at: 39.117009094s, client: typist1, node: edge-1, text: s0, space: default, keyed: true}
  - {at: 42.694152628s, client: typist1, node: edge-1, text: s0, space: default, keyed: true, retries: [{after: 1.917s, node: edge-3}]}
  - {at: 45.460833043s, client: typist1, node: edge-1, text: s0, space: default, target: 1, keyed: true, retries: [{after: 657ms}, {after: 4.186s}]}
  - {at: 47.220804476s, client: typist0, node: edge-1, text: s0, space: default, target: 1, keyed: true}
  - {at: 48.538187899s, client: typist1, node: edge-1, text: s0, space: default, target: 1, keyed: true}
faults:
  - {at: 0s, for: 50.507591583s, slow_disk: {nodes: [core-1, core-2, core-3], by: 4.487687422s}}
  - {at: 320.648524ms, for: 4.351898364s, partition: {nodes: [edge-1, edge-2, edge-3, edge-4, edge-5], from: [core-1, core-2, core-3]}}
  - {at: 2.819205816s, for: 745.469179ms, stop: {nodes: [edge-4]}}
  - {at: 6.093914357s, for: 679.297286ms, crash: {nodes: [edge-4]}}
  - {at: 6.316751062s, for: 1.335165904s, restore: {nodes: [core-1], ago: 1.630994096s}}
  - {at: 10.189054162s, for: 2.920315379s, partition: {nodes: [core-1, edge-1, edge-2, edge-4, edge-5], from: [core-1]}}
  - {at: 10.675826131s, for: 2.071635069s, restore: {nodes: [edge-3], ago: 13.210143848s, silent: true, memory: true}}
  - {at: 11.53261793s, for: 13.442832161s, clone: {nodes: [edge-1], ago: 3s, silent: true, memory: true}}
  - {at: 12.358585119s, for: 7.313448947s, partition: {nodes: [edge-4]}}
  - {at: 13.023230825s, for: 1.040168985s, stop: {nodes: [edge-2]}}
  - {at: 18.672034066s, for: 15.593946933s, crash: {nodes: [edge-4]}}
  - {at: 18.672034066s, for: 268.943243ms, crash: {nodes: [edge-3]}}
  - {at: 19.384372257s, for: 1.00929241s, crash: {nodes: [edge-3]}}
  - {at: 19.553596762s, for: 419.239781ms, stop: {nodes: [edge-3]}}
  - {at: 20.102373162s, for: 5.053903895s, pause: {nodes: [edge-4]}}
  - {at: 21.73619063s, for: 393.968287ms, crash: {nodes: [edge-3]}}
  - {at: 27.955884267s, for: 121.656442ms, stop: {nodes: [edge-5]}}
  - {at: 35.900860052s, for: 984.214336ms, crash: {nodes: [edge-2]}}
  - {at: 37.281098408s, for: 3.000462376s, partition: {nodes: [edge-1, edge-2, edge-3, edge-4, edge-5], from: [core-1, core-2, core-3]}}
  - {at: 46.375356229s, for: 1.993219277s, pause: {nodes: [core-1]}}
expect: {converge: true}
