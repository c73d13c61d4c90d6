# Found: an edge got an edit without its text, and went on showing the text that the edit had replaced.
drawn: true
name: ""
shows: ""
length: 1m12.451947396s
settle: 4m
required: 0
messages: false
frame_ops: 4
open_batches: 1
whole_spaces: true
mixed: 62
files: 2
tool_calls: 4
timing: {}
nodes:
  - {core: core-1, drift: 27ppm}
  - {core: core-2, drift: -17.75ppm}
  - {core: core-3, drift: -3.5ppm}
  - {edge: edge-1, spaces: ["*"], drift: 14.25ppm, clock: 266.952402ms, ntp: true}
links:
  default: {delay: 57.990273ms, jitter: 56.715227ms, burst: {enter: 1.3724962363106712%, leave: 10.340005069660203%, bad: 37.33187659761484%, good: 0%}}
time: {poll: 2.438710504s, servers: [{name: ntp-1, delay: 3.838534ms, jitter: 1.016331ms}, {name: ntp-2, delay: 36.392302ms, jitter: 3.926886ms, loss: 26.503750427192574%}, {name: ntp-3, delay: 20.86508ms, jitter: 92.324µs, loss: 3.1264403021328886%}, {name: ntp-4, delay: 12.810596ms, jitter: 1.632473ms}]}
calls:
  - {at: 1ms, client: opener, node: core-1, open: s0, space: default, keyed: true, order: turns}
  - {at: 2ms, client: opener, node: core-2, open: s1, space: default, keyed: true, order: turns}
  - {at: 3ms, client: opener, node: core-3, open: s2, space: default, keyed: true, order: chat}
  - {at: 4ms, client: opener, node: edge-1, open: s3, space: default, keyed: true, order: turns}
  - {at: 6ms, client: opener, node: core-1, open: s5, space: default, keyed: true, order: chat}
  - {at: 545.013279ms, client: c0, node: core-1, patch: s0, space: default, target: 2, core: true}
  - {at: 803.21315ms, client: c5, node: core-1, append: s0, space: default, target: 6, batch: 3, after: true, core: true}
  - {at: 857.900253ms, client: c5, node: core-1, append: s0, space: default, target: 5, batch: 3, after: true, core: true, reuse: true}
  - {at: 23.842794488s, client: c2, node: core-1, patch: s0, space: default, if_match: true}
  - {at: 24.028487414s, client: c3, node: core-3, append: s0, space: default, target: 1, batch: 3, after: true, core: true, reuse: true}
  - {at: 24.126655658s, client: c5, node: core-1, append: s0, space: default, target: 7, batch: 1, reply: true, after: true, core: true}
  - {at: 24.39387638s, client: c4, node: core-2, insert: s0, space: default, target: 7, core: true}
  - {at: 24.413541709s, client: c3, node: core-3, edit: s0, space: default, target: 5}
  - {at: 24.738285153s, client: c4, node: core-2, append: s0, space: default, target: 6, batch: 2, reply: true, after: true}
  - {at: 25.040757891s, client: c2, node: core-1, append: s0, space: default, target: 10, batch: 3, reply: true, after: true, core: true}
  - {at: 25.397576904s, client: c5, node: core-2, edit: s0, space: default, target: 7, core: true}
  - {at: 25.485489442s, client: c0, node: core-1, read: s0, space: default, target: 4, core: true}
  - {at: 25.63313447s, client: c4, node: core-2, move: s0, space: default, target: 2, core: true, if_match: true, to: reopened}
  - {at: 25.643357482s, client: c0, node: core-1, append: s0, space: default, target: 9, batch: 1, reply: true, after: true, keyed: true, retries: [{after: 7.08s, node: core-2}, {after: 13.896s}]}
  - {at: 25.839078466s, client: c4, node: core-2, append: s0, space: default, target: 2, batch: 1, reply: true, after: true, reuse: true}
  - {at: 25.977458349s, client: c0, node: core-1, patch: s0, space: default, target: 2, core: true, reuse: true}
  - {at: 26.278725922s, client: c0, node: core-1, patch: s0, space: default, target: 7}
  - {at: 26.388600282s, client: c2, node: core-1, append: s0, space: default, target: 5, batch: 2, after: true}
  - {at: 26.529459718s, client: c5, node: core-2, append: s0, space: default, target: 4, batch: 2, after: true, core: true}
  - {at: 28.249056729s, client: c3, node: core-2, add: s0, space: default, target: 3, keyed: true, retries: [{after: 343ms}]}
  - {at: 28.264491207s, client: c5, node: core-2, patch: s0, space: default, target: 5}
  - {at: 28.286115911s, client: c2, node: core-1, append: s0, space: default, target: 2, batch: 2, large: true, after: true}
  - {at: 28.34998034s, client: c4, node: core-2, append: s0, space: default, target: 7, batch: 2, after: true, core: true, reuse: true}
  - {at: 28.424238376s, client: c4, node: core-2, edit: s0, space: default, core: true, keyed: true}
  - {at: 28.50159535s, client: c2, node: core-1, patch: s0, space: default, target: 1, core: true}
  - {at: 28.600606833s, client: c3, node: core-2, read: s1, space: default, target: 5, core: true}
  - {at: 29.193823992s, client: c2, node: core-1, edit: s4, space: default}
  - {at: 29.263281599s, client: c0, node: core-3, append: s0, space: default, target: 2, batch: 3, after: true}
  - {at: 29.51837254s, client: c5, node: core-2, append: s0, space: default, target: 1, batch: 3, after: true}
  - {at: 29.558873458s, client: c5, node: core-2, append: s0, space: default, target: 4, batch: 2, after: true, core: true}
  - {at: 29.626816959s, client: c0, node: core-3, patch: s0, space: default, target: 1, if_match: true}
  - {at: 29.689865186s, client: c5, node: core-2, append: s0, space: default, target: 1, batch: 2, after: true}
  - {at: 29.71338311s, client: c0, node: core-3, redact: s0, space: default}
  - {at: 29.749075586s, client: c3, node: core-2, patch: s0, space: default, target: 3, core: true}
  - {at: 30.228268712s, client: c2, node: core-1, read: s0, space: default, target: 3, core: true}
  - {at: 30.431462303s, client: c0, node: core-3, append: s0, space: default, target: 1, batch: 1, after: true, core: true, reuse: true}
  - {at: 30.48690418s, client: c2, node: edge-1, append: s0, space: default, target: 7, batch: 3, after: true}
  - {at: 30.576142206s, client: c0, node: core-3, patch: s0, space: default, target: 4, core: true}
  - {at: 30.723929503s, client: c5, node: edge-1, append: s0, space: default, target: 6, batch: 3, after: true, reuse: true, if_match: true}
  - {at: 31.046559495s, client: c0, node: core-3, append: s0, space: default, target: 1, batch: 2, reply: true, after: true, core: true}
  - {at: 31.245458799s, client: c3, node: core-2, append: s3, space: default, target: 9, batch: 1, reply: true, after: true, reuse: true}
  - {at: 31.246776785s, client: c0, node: core-3, append: s0, space: default, target: 1, batch: 3, after: true, core: true, reuse: true}
  - {at: 31.513652027s, client: c5, node: edge-1, append: s0, space: default, target: 1, batch: 1, after: true}
  - {at: 31.547239719s, client: c3, node: core-2, append: s0, space: default, target: 6, batch: 3, after: true, core: true}
  - {at: 31.78275735s, client: c3, node: core-2, append: s0, space: default, target: 6, batch: 3, after: true, if_match: true}
  - {at: 31.789806475s, client: c0, node: core-3, append: s0, space: default, target: 3, batch: 1, after: true, core: true}
  - {at: 31.86554516s, client: c3, node: core-2, append: s0, space: default, target: 6, batch: 2, reply: true, after: true, core: true, keyed: true, retries: [{after: 7.729s}]}
  - {at: 31.916334705s, client: c3, node: core-2, patch: s0, space: default, target: 5, if_match: true}
  - {at: 31.953194004s, client: c0, node: core-3, append: s0, space: default, target: 4, batch: 3, after: true, core: true}
  - {at: 32.162885595s, client: c5, node: edge-1, append: s0, space: default, target: 7, batch: 1, reply: true, after: true}
  - {at: 32.165973137s, client: c3, node: core-2, add: s0, space: default, target: 7}
  - {at: 38.01383512s, client: c1, node: edge-1, append: s0, space: default, target: 1, batch: 3, reply: true, after: true, core: true}
  - {at: 38.040121178s, client: c2, node: edge-1, read: s0, space: default, target: 5, core: true}
  - {at: 38.15542675s, client: c1, node: edge-1, append: s0, space: default, batch: 1, after: true, core: true, keyed: true, retries: [{after: 8.057s, node: core-2, always: true}, {after: 9.018s, node: edge-1, always: true}]}
  - {at: 38.366544007s, client: c1, node: edge-1, append: s0, space: default, target: 5, batch: 1, after: true, core: true}
  - {at: 38.533208093s, client: c5, node: edge-1, append: s1, space: default, target: 4, batch: 3, after: true}
  - {at: 38.598997751s, client: c1, node: edge-1, patch: s3, space: default, target: 1, core: true}
  - {at: 39.100064021s, client: c3, node: core-3, append: s0, space: default, target: 3, batch: 3, after: true, core: true}
  - {at: 39.373103314s, client: c1, node: core-1, append: s0, space: default, target: 1, batch: 2, after: true}
  - {at: 39.419638437s, client: c5, node: edge-1, edit: s0, space: default, target: 5}
  - {at: 40.964175846s, client: c0, node: edge-1, append: s1, space: default, target: 6, batch: 3, after: true}
  - {at: 41.039213928s, client: c0, node: edge-1, append: s0, space: default, target: 6, batch: 3, after: true, core: true}
  - {at: 41.131464817s, client: c2, node: edge-1, append: s0, space: default, target: 2, batch: 2, large: true, after: true, core: true, keyed: true, retries: [{after: 1.746s, node: core-1}, {after: 6.215s, node: edge-1}]}
  - {at: 41.197212995s, client: c1, node: core-1, patch: s0, space: default, target: 3, core: true}
  - {at: 41.498994474s, client: c3, node: core-3, append: s0, space: default, target: 3, batch: 2, reply: true, after: true}
  - {at: 41.803135042s, client: c1, node: core-1, read: s0, space: default}
  - {at: 41.83269575s, client: c3, node: core-3, append: s0, space: default, target: 3, batch: 3, reply: true, after: true, core: true}
  - {at: 41.891204584s, client: c1, node: core-1, append: s0, space: default, target: 1, batch: 1, after: true, core: true}
  - {at: 42.507086247s, client: c5, node: edge-1, append: s0, space: default, target: 6, batch: 3, after: true, if_match: true}
  - {at: 42.559494126s, client: c4, node: edge-1, add: s0, space: default, target: 3, if_match: true}
  - {at: 43.395851353s, client: c2, node: edge-1, append: s5, space: default, target: 6, batch: 1, after: true}
  - {at: 43.479328673s, client: c3, node: core-3, append: s0, space: default, batch: 1, reply: true, after: true}
  - {at: 43.553794131s, client: c3, node: core-3, patch: s0, space: default, target: 4, core: true}
  - {at: 43.63118491s, client: c0, node: edge-1, append: s0, space: default, target: 2, batch: 3, after: true, core: true}
  - {at: 43.700696736s, client: c1, node: core-1, patch: s0, space: default, target: 1}
  - {at: 45.946791426s, client: c2, node: edge-1, edit: s0, space: default, target: 4}
  - {at: 46.013092891s, client: c3, node: core-3, append: s0, space: default, target: 3, batch: 3, after: true, core: true, reuse: true}
  - {at: 46.095259388s, client: c5, node: edge-1, append: s0, space: default, target: 3, batch: 1, after: true, core: true}
  - {at: 46.317303869s, client: c1, node: core-1, append: s0, space: default, target: 2, batch: 3, after: true, core: true}
  - {at: 46.424722971s, client: c1, node: core-1, append: s0, space: default, target: 1, batch: 3, reply: true, after: true, reuse: true}
  - {at: 46.474683493s, client: c1, node: core-1, add: s0, space: default, target: 1}
  - {at: 46.684880582s, client: c1, node: core-1, append: s0, space: default, target: 2, batch: 3, after: true, reuse: true}
  - {at: 46.714365853s, client: c5, node: edge-1, patch: s0, space: default, target: 4, if_match: true}
  - {at: 46.866537348s, client: c1, node: core-1, append: s0, space: default, target: 1, batch: 3, reply: true, after: true, core: true}
  - {at: 47.032749763s, client: c3, node: core-3, append: s0, space: default, target: 5, batch: 3, after: true}
  - {at: 47.071873848s, client: c2, node: edge-1, move: s0, space: default, to: ended}
  - {at: 47.105063377s, client: c2, node: edge-1, append: s0, space: default, target: 4, batch: 2, after: true, core: true, if_match: true}
  - {at: 47.165753854s, client: c0, node: core-2, append: s0, space: default, target: 5, batch: 1, after: true}
  - {at: 47.215586063s, client: c0, node: core-2, append: s0, space: default, batch: 2, reply: true, after: true}
  - {at: 47.269374949s, client: c0, node: edge-1, insert: s0, space: default, target: 2, core: true, if_match: true}
  - {at: 47.404269687s, client: c5, node: edge-1, read: s0, space: default, core: true}
  - {at: 47.470590693s, client: c3, node: core-3, append: s0, space: default, target: 5, batch: 2, reply: true, after: true}
  - {at: 47.581412449s, client: c5, node: edge-1, patch: s0, space: default, target: 2}
  - {at: 47.884852246s, client: c0, node: edge-1, append: s0, space: default, target: 5, batch: 2, reply: true, after: true, core: true, if_match: true}
  - {at: 47.912756903s, client: c2, node: edge-1, append: s0, space: default, target: 7, batch: 3, after: true, core: true, reuse: true}
  - {at: 48.066193784s, client: c1, node: core-1, patch: s2, space: default, target: 1}
  - {at: 48.110918782s, client: c2, node: edge-1, append: s0, space: default, target: 7, batch: 1, after: true, core: true}
  - {at: 48.506047302s, client: c3, node: core-3, append: s0, space: default, target: 2, batch: 1, after: true}
  - {at: 48.582625952s, client: c2, node: edge-1, append: s0, space: default, target: 5, batch: 2, after: true}
  - {at: 48.599548627s, client: c2, node: edge-1, append: s2, space: default, target: 1, batch: 1, reply: true, after: true, core: true}
  - {at: 48.917732961s, client: c3, node: core-3, append: s0, space: default, target: 5, batch: 3, after: true, core: true}
  - {at: 49.293254369s, client: c2, node: core-2, redact: s0, space: default, target: 5}
  - {at: 49.61334204s, client: c3, node: core-3, patch: s0, space: default, target: 3, core: true}
  - {at: 49.660335507s, client: c3, node: edge-1, add: s0, space: default, target: 3, core: true, if_match: true}
  - {at: 49.666849819s, client: c2, node: core-2, append: s0, space: default, target: 4, batch: 2, after: true, if_match: true}
  - {at: 1m9.468356003s, client: c2, node: core-1, patch: s0, space: default}
  - {at: 1m9.705767103s, client: c3, node: edge-1, read: s0, space: default, core: true}
  - {at: 1m9.984223744s, client: c4, node: core-1, read: s0, space: default, target: 6, core: true}
faults:
  - {at: 13.406857155s, for: 41.401112798s, partition: {nodes: [edge-1]}}
  - {at: 54.807969953s, for: 20.700556399s, degrade: {nodes: [edge-1], bandwidth: 11148B/s}}
expect: {converge: true}
