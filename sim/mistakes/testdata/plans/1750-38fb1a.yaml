# Written by the simulator.
drawn: true
name: ""
shows: ""
length: 1m42.157121374s
settle: 4m
required: 0
messages: true
ahead_ops: 1
retention: 17.340855539s
timing: {}
nodes:
  - {core: core-1, drift: 48ppm}
  - {core: core-2, drift: -49.75ppm}
  - {core: core-3, drift: 47ppm}
  - {edge: edge-1, drift: -21ppm, site: shop}
  - {edge: edge-2, spaces: ["*"], drift: 48.25ppm, site: shop}
  - {edge: edge-3, spaces: ["*"], drift: 28.25ppm, compress: true, site: shop}
  - {edge: edge-4, spaces: ["*"], drift: 42ppm, clock: 4h24m43.405607054s, site: shop}
  - {edge: edge-5, spaces: ["*"], drift: 19ppm, site: shop}
links:
  default: {delay: 149.966184ms, jitter: 83.205722ms, corrupt: 1.7650750783495116%}
workload: {clients: 2, sessions: 1, every: 2.028184356s, batch: 1, roam: 17.76941744580843%, same: 16.139349652398327%, keyed: 6.338632252444576%, if_match: 23.293816286594662%, core: 29.38685774364212%, mix: {open: 6, append: 50, edit: 5, patch: 15, add: 6, remove: 2, move: 6, erase: 1, read: 12, changes: 1}, ttl: 17.070548005s}
faults:
  - {at: 3.448795673s, for: 10.646334947s, crash: {nodes: [core-1]}}
  - {at: 19.50171221s, for: 49.304476496s, bit_flip: {nodes: [core-3], class: session}}
  - {at: 20.514037297s, for: 10.116979507s, bit_flip: {nodes: [core-3], class: op}}
  - {at: 21.332889571s, for: 5.011713294s, partition: {nodes: [edge-1, edge-2, edge-3, edge-4, edge-5], from: [core-1, core-2, core-3]}}
  - {at: 23.476035119s, for: 27.665403581s, partition: {nodes: [core-2, core-3, edge-1, edge-2, edge-4], from: [core-3]}}
  - {at: 25.235375322s, for: 222.377859ms, bit_flip: {nodes: [core-3], class: op}}
  - {at: 34.685467604s, for: 4.101436014s, partition: {nodes: [core-1, core-2, core-3, edge-2, edge-3, edge-4, edge-5]}}
  - {at: 52.16522868s, for: 21.341106942s, partition: {nodes: [edge-1, edge-2, edge-3, edge-5], from: [core-1, core-2, core-3]}}
  - {at: 1m8.183048564s, for: 36.411738688s, partition: {nodes: [edge-2]}}
  - {at: 1m26.954723375s, for: 13.147381855s, bit_flip: {nodes: [edge-4], class: any}}
  - {at: 1m32.139111397s, for: 34.951459173s, bit_flip: {nodes: [edge-4], class: session}}
  - {at: 1m32.901520563s, for: 14.136460304s, partition: {nodes: [core-1, core-2, edge-1, edge-2, edge-3, edge-4, edge-5], direction: to}}
  - {at: 1m33.859225874s, for: 1.378909019s, bit_flip: {nodes: [edge-5], class: op}}
  - {at: 1m34.602027366s, for: 45.110194638s, bit_flip: {nodes: [edge-5], class: any}}
  - {at: 1m37.708737076s, for: 2.433970102s, crash: {nodes: [core-3]}}
expect: {converge: true}
