# Found: the checker took a message that was written again after a clearing for the one that had been seen.
drawn: true
name: ""
shows: ""
length: 1m55.828772033s
settle: 4m
required: 0
messages: true
whole_spaces: true
retention: 2.421647156s
mixed: 63
labels: 48
timing: {}
nodes:
  - {core: core-1, drift: 36.25ppm}
  - {core: core-2, drift: -48.75ppm}
  - {core: core-3, drift: -47.5ppm}
  - {edge: edge-1, spaces: ["*"], drift: 43.75ppm, site: shop}
  - {edge: edge-2, drift: 42.75ppm, site: shop}
  - {edge: edge-3, spaces: ["*"], drift: 24.75ppm, site: shop}
  - {edge: edge-4, drift: 31.25ppm, compress: true, site: shop}
  - {edge: edge-5, spaces: ["*"], drift: 19.25ppm, compress: true, site: shop}
links:
  default: {delay: 35.56293ms, jitter: 9.323724ms}
  between:
    - {nodes: [edge-3], direction: from, delay: 313.843633ms, jitter: 101.757469ms, loss: 7.54300607170038%, bandwidth: 151125B/s}
    - {nodes: [edge-4], direction: from, delay: 428.466939ms, jitter: 174.339162ms, loss: 2.799460470199814%, bandwidth: 114312B/s}
workload: {clients: 6, sessions: 3, every: 1.202826325s, batch: 2, roam: 13.569714267045047%, same: 79.44593354879897%, keyed: 72.8230262028553%, if_match: 5.716828627827414%, core: 22.430211952016832%, mix: {open: 6, append: 50, edit: 5, redact: 1, patch: 15, add: 6, insert: 4, move: 6, read: 12}}
faults:
  - {at: 1.217069225s, for: 1.830653579s, stop: {nodes: [edge-5]}}
  - {at: 7.354572018s, for: 5.902553346s, crash: {nodes: [core-3]}}
  - {at: 10.788432893s, for: 8.903145694s, partition: {nodes: [edge-1, edge-2, edge-3, edge-4, edge-5], from: [core-1, core-2, core-3]}}
  - {at: 25.431643674s, for: 39.968506564s, degrade: {nodes: [edge-3], delay: 1.450170997s, jitter: 938.505176ms, loss: {chance: 2.5971044251818343%, correlation: 47.58756233049168%, keep_mean: true}}}
  - {at: 35.800715152s, for: 3.718602033s, partition: {nodes: [edge-1, edge-4], from: [core-1, core-2, core-3]}}
  - {at: 42.213177532s, for: 518.243102ms, crash: {nodes: [core-2]}}
  - {at: 48.58385799s, for: 1.177343668s, stop: {nodes: [edge-5]}}
  - {at: 1m4.947040362s, for: 5.01817307s, partition: {nodes: [core-2, core-3, edge-1, edge-3, edge-4, edge-5], direction: from}}
  - {at: 1m16.995476041s, for: 2.761164184s, stop: {nodes: [edge-5]}}
  - {at: 1m19.182339848s, for: 6.79480768s, crash: {nodes: [edge-4]}}
  - {at: 1m19.900395325s, for: 2.908899713s, stop: {nodes: [edge-5]}}
  - {at: 1m20.424418579s, for: 1s, restore: {nodes: [edge-5], ago: 3s, silent: true, memory: true}}
  - {at: 1m30.47989349s, for: 1.693515262s, stop: {nodes: [edge-5]}}
  - {at: 1m31.895524797s, for: 40.321377354s, partition: {nodes: [edge-1], from: [edge-5]}}
  - {at: 1m43.955787823s, for: 14.338068375s, partition: {nodes: [edge-1], from: [core-1, core-2, core-3]}}
expect: {converge: true}
