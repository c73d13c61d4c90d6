# Written by the simulator.
drawn: true
name: ""
shows: ""
length: 15.076377516s
settle: 4m
required: 0
messages: false
budget: 1
ahead_ops: 1
wide: 2
erase_within: 22.808682026s
tool_calls: 3
rollouts: 4
timing: {}
nodes:
  - {core: core-1, drift: 29.5ppm}
  - {edge: edge-1, spaces: ["*"], drift: 32ppm, site: kiosk}
  - {edge: edge-2, spaces: ["*"], drift: -26.5ppm, site: kiosk}
  - {edge: edge-3, spaces: ["*"], drift: 36.75ppm, clock: 288.906938ms, ntp: true, site: shop}
links:
  default: {delay: 2.415258ms, jitter: 531.283µs}
time: {poll: 1.329488262s, servers: [{name: ntp-1, delay: 63.993616ms, jitter: 36.81468ms, loss: 21.698196824144914%}, {name: ntp-2, delay: 9.606408ms, jitter: 3.344166ms}, {name: ntp-3, delay: 25.122784ms, jitter: 4.277649ms}]}
workload: {clients: 2, sessions: 1, every: 1.270716984s, batch: 3, roam: 20.13446240095535%, same: 62.2821005435692%, keyed: 90.64886444700891%, if_match: 9.941661525126046%, core: 39.16426207737548%, reply: 3.220659607164045%, after: 100%, mix: {append: 50, edit: 60, redact: 1, patch: 15, add: 6, insert: 4, remove: 2, move: 3, read: 12, changes: 1}}
calls:
  - {at: 4.95257246s, client: kiosk, node: edge-2, open: kiosk, space: default}
  - {at: 5.012748168s, client: kiosk, node: edge-2, append: kiosk, space: default, bytes: 2400}
  - {at: 5.114310406s, client: kiosk, node: edge-2, append: kiosk, space: default, bytes: 6295}
  - {at: 5.235482251s, client: kiosk, node: edge-2, append: kiosk, space: default, bytes: 3166}
  - {at: 5.31938347s, client: kiosk, node: edge-2, append: kiosk, space: default, bytes: 2179}
  - {at: 5.421451558s, client: kiosk, node: edge-2, append: kiosk, space: default, bytes: 6207}
  - {at: 5.490606899s, client: kiosk, node: edge-2, append: kiosk, space: default, bytes: 6935}
  - {at: 5.503010563s, client: kiosk, node: edge-2, append: kiosk, space: default, bytes: 1668}
  - {at: 8.269773598s, client: kiosk, node: edge-1, append: kiosk, space: default, core: true}
  - {at: 9.269773598s, client: kiosk, node: edge-1, append: kiosk, space: default, core: true}
  - {at: 10.269773598s, client: kiosk, node: edge-1, append: kiosk, space: default, core: true}
  - {at: 11.269773598s, client: kiosk, node: edge-1, append: kiosk, space: default, core: true}
faults:
  - {at: 1.635371323s, for: 6.634402275s, partition: {nodes: [edge-2, edge-1]}}
  - {at: 1.776934923s, for: 590.623076ms, degrade: {nodes: [core-1, edge-2, edge-3], to: [core-1], direction: from, delay: 1.237014641s, jitter: 827.913086ms, loss: {chance: 35.32248360497634%, correlation: 12.836767229467233%, keep_mean: true}}}
  - {at: 1.803210324s, for: 2.9650851s, crash: {nodes: [edge-2]}}
  - {at: 1.939782792s, for: 157.827799ms, partition: {nodes: [core-1, edge-1]}}
  - {at: 2.370185785s, for: 1.003957748s, crash: {nodes: [edge-1]}}
  - {at: 3.05827698s, for: 918.928892ms, clog: {nodes: [core-1, edge-2], from: [edge-2]}}
  - {at: 3.251678s, for: 211.667806ms, stop: {nodes: [edge-2]}}
  - {at: 4.850398765s, for: 2.553106076s, crash: {nodes: [edge-2]}}
  - {at: 7.010876271s, for: 7.816167992s, partition: {nodes: [edge-1, edge-2, edge-3], from: [core-1]}}
  - {at: 7.473514702s, leave: {nodes: [edge-2]}}
  - {at: 8.062467729s, for: 516.399595ms, crash: {nodes: [edge-2]}}
  - {at: 8.269773598s, for: 6.806603918s, degrade: {nodes: [edge-1], delay: 107.52991ms, jitter: 0s, bandwidth: 16825B/s}}
  - {at: 9.257446234s, for: 1.170303646s, partition: {nodes: [core-1]}}
  - {at: 10.321952247s, for: 166.393108ms, stop: {nodes: [edge-1]}}
  - {at: 10.418894157s, for: 683.040704ms, stop: {nodes: [edge-1]}}
  - {at: 10.95092158s, for: 2.087849424s, partition: {nodes: [core-1, edge-2, edge-3], from: [core-1], direction: to}}
  - {at: 11.233987474s, for: 7.485103955s, partition: {nodes: [edge-2], from: [edge-3], direction: from}}
  - {at: 11.814352928s, for: 921.276667ms, crash: {nodes: [edge-1]}}
  - {at: 11.983367943s, leave: {nodes: [edge-1, edge-2, edge-3]}}
  - {at: 12.048058998s, for: 197.153396ms, stop: {nodes: [edge-2]}}
  - {at: 12.623448177s, for: 2.775986164s, crash: {nodes: [edge-2]}}
  - {at: 12.848579566s, for: 158.62245ms, crash: {nodes: [edge-1]}}
  - {at: 13.402366207s, for: 936.375955ms, stop: {nodes: [edge-1]}}
  - {at: 13.878891469s, for: 1.826359835s, crash: {nodes: [edge-1]}}
  - {at: 14.477902516s, for: 751.787743ms, stop: {nodes: [edge-2]}}
  - {at: 14.778203632s, for: 723.900315ms, crash: {nodes: [edge-2]}}
  - {at: 14.994154556s, for: 1.455439696s, crash: {nodes: [edge-1]}}
expect: {converge: true}
